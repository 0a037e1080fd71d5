#include "http_nodes/control/history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>
#include <utility>

#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "faults/restarts.hpp"
#include "faults/selection.hpp"
#include "faults/window.hpp"
#include "scenario/fault_times.hpp"
#include "scenario/written.hpp"

namespace hearsay::control {
namespace {

using scenario::Array;
using scenario::Node;
using scenario::Table;
using scenario::Text;

void put_span(Table& table, std::string key, Duration span) {
  table.set_text(std::move(key), format_duration(span));
}

/// Makes a fault last as long as `span`. One that acts at one moment keeps its nodes down at most that long.
void end_after(Table& rule, Duration span, bool lasts, Duration longest_downtime) {
  if (lasts) {
    rule.erase("until");
    return put_span(rule, "for", span);
  }
  if (span < longest_downtime) put_span(rule, std::string(faults::kRestart), span);
}

/// Lets the ramp of `rule` begin at the value that it has after `passed`.
void advance_ramp(Table& rule, const scenario::Ramp& ramp, Duration passed) {
  Table& written = std::get<Table>(rule.find("ramp")->node.value);
  const double share = std::min(static_cast<double>(passed) / static_cast<double>(ramp.over), 1.0);
  const double value = std::lerp(ramp.from, ramp.to, share);
  if (const auto to = written.find_text("to"); to != nullptr && parse_duration(to->text))
    put_span(written, "from", std::llround(value));
  else
    written.set("from", value);
  if (passed < ramp.over) put_span(written, "over", ramp.over - passed);
}

struct Opening {
  Tick opened;  // may lie before `begin`
  Tick begin;
  Tick end;
  bool repeats;  // it stands for all later openings, too
};

/// The openings of a window between two instants, but not more than a scenario can have. A fault that lasts
/// may be open already at `from`. If a fault with `every` was changed or removed, each repetition becomes a
/// fault of its own, with the whole `limit`.
std::vector<Opening> openings(const scenario::Window& times, bool lasts, Tick from, Tick until) {
  std::vector<Opening> all;
  if (until <= from) return all;
  const faults::Window window(times);
  const std::uint64_t next = window.first_from(from);
  for (std::uint64_t k = lasts ? window.opening(from).value_or(next) : next;
       window.begin(k) < until && all.size() <= scenario::kMaxFaults; ++k) {
    const Tick begin = window.begin(k);
    const Tick end = times.length == kNever ? kNever : begin + times.length;
    const bool repeats = times.every > 0 && until == kNever && begin >= from;
    all.push_back({begin, std::max(begin, from), std::min(end, until), repeats});
    if (repeats) break;
  }
  return all;
}

/// Makes the rule's name unique: "split", "split 2", … A name has at most 64 letters.
void rename(Table& rule, std::set<std::string>& names) {
  const std::string name = rule["name"].text();
  std::string free = name;
  for (int i = 2; !names.insert(free).second; ++i) free = fmt::format("{:.60} {}", name, i);
  rule.set_text("name", free);
}

}  // namespace

void ControlHistory::replace_faults(const Array& rules, const std::vector<scenario::Fault>& faults,
                                    Tick now) {
  std::set<std::string> in_force;
  for (const Node& rule : rules) in_force.insert(scenario::to_toml(rule.table()));
  std::set<std::string> old;
  for (Done& done : done_) {
    if (done.until != kNever || !done.fault) continue;
    old.insert(done.written);
    if (!in_force.contains(done.written)) done.until = now;
  }
  for (std::size_t i = 0; i < rules.size(); ++i)
    if (std::string written = scenario::to_toml(rules[i].table()); !old.contains(written))
      done_.push_back({rules[i].table(), std::move(written), faults.at(i).window,
                       faults::is_lasting(faults[i]), now, kNever, faults[i]});
}

void ControlHistory::act_on_node(NodeId node, std::string_view verb, bool wipes, Tick now) {
  if (verb == "restart") return end("kill", node, now);
  if (verb == "resume") return end("pause", node, now);
  Table rule;
  rule.set_text("name", fmt::format("{} node {}", verb, node));
  rule.set_text("kind", std::string(verb));
  rule.set("nodes", std::int64_t{node});
  if (verb == "kill" && !wipes) rule.set_text("state", "keep");
  done_.push_back({std::move(rule), "", {.at = now}, verb != "kill", now, kNever, {}, node});
}

/// If the last opening of a fault has hit the node, each of its nodes gets an entry. So one can end alone.
void ControlHistory::split(std::string_view kind, NodeId node, Tick now) {
  std::vector<Done> parts;
  for (Done& whole : done_) {
    if (whole.until != kNever || !whole.fault || whole.node || whole.fault->kind != kind) continue;
    const faults::Window window(whole.window);
    const std::uint64_t next = window.first_from(now + 1);
    if (next == 0 || (whole.lasts ? !window.opening(now) : window.begin(next - 1) < whole.from)) continue;
    const std::vector<NodeId> victims =
        faults::NodeSelection(whole.fault->get<scenario::Selector>("nodes"),
                              faults::context_of(*whole.fault, seed_, nodes_), "nodes")
            .nodes(next - 1);
    if (!std::ranges::contains(victims, node)) continue;
    const Tick begin = std::max(window.begin(next - 1), whole.from);
    for (const NodeId victim : victims) {
      Done& part = parts.emplace_back(whole);
      part.rule.set("nodes", std::int64_t{victim});
      part.window = {.at = window.begin(next - 1), .length = whole.window.length};
      part.from = begin;
      part.node = victim;
    }
    parts.emplace_back(whole).from = window.begin(next);  // the later openings
    whole.until = begin;
  }
  std::ranges::move(parts, std::back_inserter(done_));
}

/// Ends all that keeps the node down, or paused.
void ControlHistory::end(std::string_view kind, NodeId node, Tick now) {
  split(kind, node, now);
  for (Done& done : done_)
    if (done.until == kNever && done.node == node && done.rule["kind"].text() == kind) done.until = now;
}

std::optional<std::string> ControlHistory::to_toml(std::uint64_t versions) const {
  Table tree = *scenario_;
  std::set<std::string> names;
  Array rules;
  for (const Done& done : done_)
    for (const auto& [opened, begin, end, repeats] :
         openings(done.window, done.lasts, done.from, done.until)) {
      Table rule = done.rule;
      rename(rule, names);
      if (begin > 0) put_span(rule, "at", begin);
      if (done.fault && done.fault->ramp && begin > opened)
        advance_ramp(rule, *done.fault->ramp, begin - opened);
      if (!repeats) rule.erase("every");
      if (end != kNever)
        end_after(rule, end - begin, done.lasts,
                  done.fault ? scenario::longest_downtime(*done.fault).value_or(kNever) : kNever);
      rules.push_back({{}, std::move(rule)});
    }
  if (rules.size() > scenario::kMaxFaults) return {};
  tree.erase("expect");  // `up` judges nothing, and the phase of an expectation may be gone
  if (rules.empty())
    tree.erase("fault");
  else
    tree.set("fault", std::move(rules));
  Table& publish = tree.table_at("publish");
  publish.set("versions", static_cast<std::int64_t>(std::max<std::uint64_t>(versions + published_, 1)));
  Array extra;
  for (const Tick at : extra_) extra.push_back({{}, Text{format_duration(at), {}}});
  if (!extra.empty()) publish.set("extra", std::move(extra));
  return scenario::to_toml(tree);
}

}  // namespace hearsay::control
