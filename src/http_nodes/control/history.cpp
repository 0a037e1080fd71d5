#include "http_nodes/control/history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>
#include <utility>

#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "faults/restarts.hpp"
#include "faults/selection.hpp"
#include "faults/window.hpp"
#include "scenario/written.hpp"

namespace hearsay::control {
namespace {

using scenario::Array;
using scenario::Effect;
using scenario::Node;
using scenario::Selector;
using scenario::Table;
using scenario::Text;

void put_span(Table& table, std::string key, Duration span) {
  table.set_text(std::move(key), format_duration(span));
}

/// Makes the `ramp` of `rule`, which changes a parameter linearly over time, start at the value that it has
/// reached after the time `passed`.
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

scenario::NodeValue list_of(std::span<const NodeId> nodes) {
  if (nodes.size() == 1) return std::int64_t{nodes.front()};
  Array all;
  for (const NodeId node : nodes) all.push_back({{}, std::int64_t{node}});
  return all;
}

/// Returns one side of a partition as a list of `nodes`. "*" and "initiator" stay as they are, since a list
/// cannot include the initiator.
Node side_of(const Selector& written, std::span<const NodeId> nodes) {
  if (written.kind == Selector::Kind::all) return {{}, Text{"*", {}}};
  if (written.kind == Selector::Kind::initiator) return {{}, Text{"initiator", {}}};
  return {{}, list_of(nodes)};
}

/// Replaces each random selector in the rule by the nodes that it drew for this opening. Returns false if the
/// fault then has nothing to hit.
bool name_drawn_nodes(Table& rule, const faults::Context& context, std::uint64_t opening) {
  const scenario::Fault& fault = context.rule;
  faults::LinkEnds ends(context);
  if (fault.from.random()) rule.set("from", list_of(ends.from.nodes(opening)));
  if (fault.to.random()) rule.set("to", list_of(ends.to.nodes(opening)));
  if (fault.has("nodes") && fault.get<Selector>("nodes").random())
    rule.set("nodes",
             list_of(faults::NodeSelection(fault.get<Selector>("nodes"), context, "nodes").nodes(opening)));
  if (!fault.has("between")) return true;
  const auto& written = fault.get<std::vector<scenario::PartitionSides>>("between");
  const auto drawn = faults::sides_of(fault, context.seed, context.nodes, opening);
  Array pairs;
  for (std::size_t i = 0; i < drawn.size(); ++i)
    if (!drawn[i][1].empty() || !written[i].b.random())
      pairs.push_back({{}, Array{side_of(written[i].a, drawn[i][0]), side_of(written[i].b, drawn[i][1])}});
  const bool cuts = !pairs.empty();
  rule.set("between", std::move(pairs));
  return cuts;
}

Table rule_of(const OutageLog::Period& outage, std::span<const NodeId> nodes, Effect effect) {
  const bool kills = effect == Effect::stops;
  const std::string kind = kills ? "kill" : "pause";
  Table rule;
  rule.set_text("name", nodes.size() == 1 ? fmt::format("{} node {}", kind, nodes.front())
                                          : fmt::format("{} {} nodes", kind, nodes.size()));
  rule.set_text("kind", kind).set("nodes", list_of(nodes));
  if (kills && !outage.wipes) rule.set_text("state", "keep");
  if (outage.until != kNever)
    put_span(rule, std::string(kills ? faults::kRestart : "for"), outage.until - outage.from);
  return rule;
}

bool shares_a_limit(const scenario::Fault& fault) { return fault.limit && fault.window.every > 0; }

bool is_logged(Effect effect) { return effect == Effect::stops || effect == Effect::pauses; }

}  // namespace

/// The faults of the saved scenario.
class ControlHistory::RuleList {
 public:
  /// Keeps `add_renamed` from using `name`. A fault's random numbers are derived from its name, so a rule
  /// that must reproduce them has to keep its name.
  void reserve(const std::string& name) { names_.insert(name); }

  void add(Table rule, Tick at) {
    put_span(rule, "at", at);
    rules.push_back({{}, std::move(rule)});
    last_begin = std::max(last_begin, at);
  }

  /// Adds a rule under a unique name: "split", "split 2", … A name has at most 64 characters.
  void add_renamed(Table rule, Tick at) {
    const std::string name = rule["name"].text();
    std::string free = name;
    for (int i = 2; !names_.insert(free).second; ++i) free = fmt::format("{:.60} {}", name, i);
    rule.set_text("name", free);
    add(std::move(rule), at);
  }

  bool has_too_many() const { return rules.size() > scenario::kMaxFaults; }

  Array rules;
  Tick last_begin = 0;

 private:
  std::set<std::string> names_;
};

void ControlHistory::replace_faults(const Array& rules, const std::vector<scenario::Fault>& faults,
                                    Tick now) {
  needs_hits_ = std::ranges::any_of(faults, shares_a_limit);
  std::vector<std::size_t> places;  // The index of each rule in `installed_`.
  for (std::size_t i = 0; i < rules.size(); ++i) {
    std::string written = scenario::to_toml(rules[i].table());
    const auto continues = [&](const InstalledRule& done) {
      return done.until == kNever && done.written == written;
    };
    const auto place =
        static_cast<std::size_t>(std::ranges::find_if(installed_, continues) - installed_.begin());
    if (place == installed_.size())
      installed_.push_back({rules[i].table(), std::move(written), faults.at(i), now});
    // Simultaneous faults act in the order of the rules. So if a user has reordered them, the rules alone no
    // longer reproduce the run.
    if (!places.empty() && place < std::ranges::max(places)) interfere(faults[i].effect);
    places.push_back(place);
  }
  for (std::size_t place = 0; place < installed_.size(); ++place) {
    InstalledRule& done = installed_[place];
    if (done.until == kNever && !std::ranges::contains(places, place)) done.until = now;
    if (!done.is_intact() && done.fault.window.at <= done.until) interfere(done.fault.effect);
  }
}

void ControlHistory::count_hits(const std::vector<metrics::FaultHits>& hits, Tick now) {
  for (const metrics::FaultHits& each : hits) {
    const std::uint64_t more = each.hit - std::exchange(hits_[each.name], each.hit);
    if (more == 0) continue;
    for (InstalledRule& done : installed_)
      if (done.until == kNever && done.fault.name == each.name && shares_a_limit(done.fault))
        done.hits[faults::Window(done.fault.window).first_from(now + 1) - 1] += more;
  }
}

/// Adds to `rules` what the changed or removed rule `done` actually did: one fault for each of its openings,
/// with the `limit` that was left at that point. If all later openings are alike, one repeating fault stands
/// for them. If the rule was installed in the middle of an opening, and acts throughout its window, only the
/// rest of that opening is added.
void ControlHistory::add_openings(const InstalledRule& done, Tick now, RuleList& rules) const {
  if (done.until <= done.from) return;
  const scenario::Fault& fault = done.fault;
  const faults::Window window(fault.window);
  const bool lasts = faults::is_lasting(fault);
  const bool draws = std::ranges::any_of(scenario::selectors_in(fault), &Selector::random);
  const std::uint64_t next = window.first_from(done.from);
  std::uint64_t limit_left = fault.limit.value_or(0);
  for (std::uint64_t k = lasts ? window.opening(done.from).value_or(next) : next;
       window.begin(k) < std::min(done.until, now + 1) && !rules.has_too_many(); ++k) {
    const Tick opened = window.begin(k);
    const Tick begin = std::max(opened, done.from);
    const Tick end =
        std::min(fault.window.length == kNever ? kNever : opened + fault.window.length, done.until);
    const bool repeats = fault.window.every > 0 && done.until == kNever && opened == begin && !draws;
    Table rule = done.rule;
    if (shares_a_limit(fault)) {
      if (limit_left == 0) return;
      rule.set("limit", static_cast<std::int64_t>(limit_left));
      if (const auto hit = done.hits.find(k); hit != done.hits.end())
        limit_left -= std::min(limit_left, hit->second);
    }
    if (draws && !name_drawn_nodes(rule, faults::context_of(fault, seed_, nodes_), k)) continue;
    if (fault.ramp && begin > opened) advance_ramp(rule, *fault.ramp, begin - opened);
    if (!repeats) rule.erase("every");
    if (lasts && end != kNever) {
      rule.erase("until");
      put_span(rule, "for", end - begin);
    }
    rules.add_renamed(std::move(rule), begin);
    if (repeats) return;
  }
}

/// Writes the versions published so far into the table `publish`. A run ends when its last version settles.
/// So if no version came after `last_change`, one is added at `now`, to make the run include that change.
void ControlHistory::set_versions(Table& publish, std::uint64_t scheduled, Tick last_change, Tick now) const {
  scenario::PublishConfig config = publish_;
  std::erase_if(config.extra, [now](Tick at) { return at > now; });
  config.extra.append_range(requested_);
  std::ranges::sort(config.extra);
  std::uint64_t versions = scheduled + requested_.size();
  if (versions == 0 || config.time_of(versions) < last_change) {
    config.extra.push_back(now);
    ++versions;
  }
  publish.set("versions", static_cast<std::int64_t>(versions));
  Array extra;
  for (const Tick at : config.extra) extra.push_back({{}, Text{format_duration(at), {}}});
  if (extra.empty())
    publish.erase("extra");
  else
    publish.set("extra", std::move(extra));
}

std::optional<std::string> ControlHistory::to_toml(Tick now, std::uint64_t scheduled,
                                                   const OutageLogs& logs) const {
  const auto is_by_log = [this](Effect effect) { return is_logged(effect) && disturbed_.contains(effect); };
  std::vector<const InstalledRule*> begun;
  for (const InstalledRule& done : installed_)
    if (done.fault.window.at <= now && !is_by_log(done.fault.effect)) begun.push_back(&done);
  RuleList rules;
  for (const InstalledRule* done : begun)
    if (done->is_intact()) rules.reserve(done->fault.name);
  for (const InstalledRule* done : begun)
    done->is_intact() ? rules.add(done->rule, done->fault.window.at) : add_openings(*done, now, rules);
  for (const auto& [effect, log] : {std::pair(Effect::stops, &logs.kills), {Effect::pauses, &logs.pauses}})
    if (is_by_log(effect))
      for (const auto& [outage, nodes] : log->outages())
        rules.add_renamed(rule_of(outage, nodes, effect), outage.from);
  if (rules.has_too_many()) return {};

  Table tree = *scenario_;
  // `hearsay up` evaluates no expectations, and one may refer to a fault that was removed.
  tree.erase("expect");
  // `run.settle` would end faults some time before publishing ends. That never happened in the live run,
  // which published without an end.
  if (tree.find("run") != nullptr) tree.table_at("run").erase("settle");
  tree.table_at("cluster").erase("start_port");  // The running cluster may still occupy those ports.
  set_versions(tree.table_at("publish"), scheduled,
               std::max({rules.last_begin, logs.kills.last_change(), logs.pauses.last_change()}), now);
  if (rules.rules.empty())
    tree.erase("fault");
  else
    tree.set("fault", std::move(rules.rules));
  return scenario::to_toml(tree);
}

}  // namespace hearsay::control
