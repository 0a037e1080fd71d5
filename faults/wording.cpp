#include "faults/wording.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "base/formatting.hpp"
#include "faults/kinds.hpp"
#include "faults/restarts.hpp"
#include "faults/selection.hpp"
#include "faults/window.hpp"
#include "scenario/fault_writer.hpp"
#include "scenario/written.hpp"

namespace hearsay::faults {
namespace {

using scenario::Selector;

// In a larger cluster, it is too expensive to draw nodes or to check connectivity just for a description.
constexpr NodeId kMaxNodesToName = 1'000;

constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kPhrases = {
    {{"target", ", with {} as its target"},
     {"from", " from {}"},
     {"to", " to {}"},
     {"protocol", " over {}"},
     {"port", " on port {}"},
     {"opened_by", ", only on connections that {} opened"},
     {"limit", ", but at most {} in all"}}};

/// Returns the nodes that a selector of the fault selects in one opening.
std::vector<NodeId> nodes_of_field(const Selector& selector, const Context& context, std::string_view field,
                                   std::uint64_t opening) {
  if (&selector == &context.rule.from) return LinkEnds(context).from.nodes(opening);
  if (&selector == &context.rule.to) return LinkEnds(context).to.nodes(opening);
  return NodeSelection(selector, context, field).nodes(opening);
}

/// Returns a text such as "node 3" or "nodes 0..9, 12 and 14".
std::string ranges_in_words(const std::vector<scenario::NodeRange>& ranges) {
  constexpr std::size_t kMaxParts = 12;
  constexpr NodeId kMaxInARow = 4;
  std::vector<std::string> parts;
  NodeId all = 0;
  NodeId unnamed = 0;
  for (auto range = ranges.begin(); range != ranges.end(); ++range) {
    const NodeId first = range->first;
    while (range + 1 != ranges.end() && range[1].first == range->last + 1) ++range;
    const NodeId count = range->last - first + 1;
    all += count;
    if (parts.size() >= kMaxParts)
      unnamed += count;
    else if (count > kMaxInARow)
      parts.push_back(fmt::format("{}..{}", first, range->last));
    else
      for (NodeId node = first; node <= range->last; ++node) parts.push_back(fmt::to_string(node));
  }
  if (unnamed > 0) parts.push_back(fmt::format("{} more", unnamed));
  if (parts.empty()) return "no node";
  if (parts.size() == 1) return (all == 1 ? "node " : "nodes ") + parts.front();
  return fmt::format("nodes {} and {}", fmt::join(parts.begin(), parts.end() - 1, ", "), parts.back());
}

std::string span_in_words(Duration min, Duration more) {
  return format_duration(min) + (more == 0 ? "" : ".." + format_duration(min + more));
}

bool ends_with_its_round(const scenario::Fault& rule, const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.faults, [&rule](const scenario::Fault& other) {
    return other.effect == Effect::settles && other.window.at >= rule.window.at &&
           other.window.at - rule.window.at < rule.window.length;
  });
}

/// Says when the fault acts, such as "At 1s", "During the whole run" or "From 2s until the recovery period".
std::string time_in_words(const scenario::Fault& rule, const scenario::Scenario& scenario, bool is_one_run) {
  const bool varies = rule.spread && !is_one_run;
  std::string start =
      varies ? span_in_words(rule.spread->earliest.at, rule.spread->at) : format_duration(rule.window.at);
  bool is_first = rule.window.at == 0 && !varies;
  const bool is_postponed = std::ranges::any_of(scenario.faults, [&rule](const scenario::Fault& other) {
    return other.effect == Effect::settles && other.window.at < rule.window.at;
  });
  const bool ends_with_round = ends_with_its_round(rule, scenario);
  if (is_postponed) start += " (plus the waits of earlier rounds)";
  if (const std::optional<scenario::LogTrigger>& when = rule.when) {
    start = fmt::format(
        "{} after the first log line{}{} that matches {}", format_duration(when->after),
        when->on == Selector() ? "" : " of " + FaultWording(rule, scenario, false).words_for(when->on, ""),
        is_first ? "" : " since " + start, quote(when->log));
    if (when->within != kNever) start += " (if that comes within " + format_duration(when->within) + ")";
    is_first = false;
  }
  if (!is_lasting(rule) || (rule.window.length != kNever && !ends_with_round)) return "At " + start;
  if (scenario.programs.command.empty())
    return is_first ? "During the whole run" : "From " + start + " to the end";
  return fmt::format("From {} until {}", is_first ? "the start" : start,
                     ends_with_round ? "the round ends" : "the recovery period");
}

}  // namespace

FaultWording::FaultWording(scenario::Fault rule, const scenario::Scenario& scenario, bool is_one_run)
    : rule_(std::move(rule)),
      kind_(kind_of(rule_)),
      context_(context_of(rule_, scenario.seed, scenario.cluster.nodes)),
      has_programs_(!scenario.programs.command.empty()),
      has_servers_(scenario.programs.server.has_value()),
      has_initiator_(!has_programs_ && scenario.publish.entries == 0),
      is_one_run_(is_one_run) {
  rule_.written = scenario::table_of(rule_, kind_.known);  // Use the parsed values, not the user's spelling.
}

std::string FaultWording::instruction() { return in(templates_of(rule_).instruction); }

std::string FaultWording::in(std::string text) {
  const auto fill = [&text](std::string_view name, const auto& words) {
    if (const std::size_t at = text.find(fmt::format("{{{}}}", name)); at != std::string::npos)
      text.replace(at, name.size() + 2, words());
  };
  fill("is", [this] {
    return NodeSelection(rule_.get<Selector>("nodes"), context_, "nodes").nodes(0).size() == 1 ? "is" : "are";
  });
  fill("signal", [this] { return has_programs_ ? " with SIGKILL" : ""; });
  fill("sharing", [this] {
    return says("scope", "to")     ? "separately for each receiver"
           : says("scope", "from") ? "separately for each sender"
           : says("scope", "link") ? "separately for each link"
                                   : "for all links together";
  });
  fill("dropped", [this] {
    return says("what", "response") ? "responses to the messages"
           : says("what", "both")   ? "messages (and of their responses)"
           : has_servers_ && !rule_.spares_a_protocol() && rule_.protocol != "any" ? "packets"
                                                                                   : "messages";
  });
  if (!rule_.spares_a_protocol() || rule_.traits().drops_responses) described_keys_.emplace("protocol");
  described_keys_.insert_range(kind_.implied_keys);
  for (const Parameter& parameter : kind_.known.declaration.parameters)
    fill(parameter.name, [&] { return take(parameter.name); });
  const std::string repeats =
      rule_.limit && !is_lasting(rule_) ? ", for at most " + format_count(*rule_.limit, "hit") : "";
  if (!repeats.empty()) described_keys_.emplace("limit");
  for (const auto& [key, form] : kPhrases)
    if (rule_.written.find(key) != nullptr && !described_keys_.contains(key))
      text += fmt::format(fmt::runtime(form), take(key));
  if (says("direction", "one-way")) text += ", only in this direction";
  if (is_lasting(rule_) && rule_.window.length != kNever)
    text += (!text.contains(',') ? " " : ", ") + length();
  if (rule_.window.every != 0)
    text +=
        (rule_.effect == Effect::joins ? ", one every " : ", every ") + format_duration(rule_.window.every);
  text += repeats + restart();

  std::vector<std::string> others;
  for (const scenario::Member& each : rule_.written.members)
    if (!described_keys_.contains(each.key))
      others.push_back(is_of_type(each.key, ParameterType::rate)
                           ? each.key + " = " + take(each.key)
                           : std::string(trimmed(scenario::toml_lines({{each}}))));
  return text + (others.empty() ? "" : fmt::format(" ({})", fmt::join(others, ", ")));
}

bool FaultWording::is_of_type(std::string_view key, ParameterType type) const {
  return std::ranges::any_of(kind_.known.declaration.parameters,
                             [&](const Parameter& each) { return each.name == key && each.type == type; });
}

bool FaultWording::says(std::string_view key, std::string_view word) {
  described_keys_.emplace(key);
  return rule_.has(key) && rule_.is(key, word);
}

std::string FaultWording::length() const {
  if (is_one_run_ || !rule_.spread) return "for " + format_duration(rule_.window.length);
  const scenario::RandomTimes& spread = *rule_.spread;
  return spread.keeps_end
             ? "until " + span_in_words(spread.earliest.at + spread.earliest.length, spread.length)
             : "for " + span_in_words(spread.earliest.length, spread.length);
}

std::string FaultWording::restart() {
  const bool wipes = says("state", "wipe");
  const bool moves = says("address", "new");
  if (!rule_.has(kRestart) && !rule_.ramps(kRestart))
    return kind_.takes_down != nullptr ? ", permanently" : "";
  return fmt::format(". Start again after {}, with {} {}{}", take(kRestart), wipes ? "an empty" : "the same",
                     has_programs_ ? "data directory" : "state", moves ? ", at a new address" : "");
}

/// Whether the text can list the selector's nodes: they must be known, and the same in each opening.
bool FaultWording::can_name(const Selector& selector) const {
  if (selector.kind == Selector::Kind::role || context_.nodes > kMaxNodesToName) return false;
  return !selector.random() || (is_one_run_ && (!selector.drawn_anew() || rule_.window.every == 0));
}

std::string FaultWording::words_for(const Selector& selector, std::string_view field) const {
  if (selector.kind == Selector::Kind::all) return "all nodes";
  if (selector.kind == Selector::Kind::initiator)
    return has_servers_ ? "the writing clients" : "the initiator";
  if (can_name(selector))
    return ranges_in_words(Selector::of_nodes(nodes_of_field(selector, context_, field, 0)).ranges);
  if (selector.kind == Selector::Kind::role)
    return fmt::format("{} with the role {}{}",
                       selector.count == 0 ? "the nodes" : format_count(selector.count, "node"),
                       quote(selector.role), selector.of ? fmt::format(" of node {}", *selector.of) : "");
  if (selector.drawn_anew())
    return format_count(NodeSelection(selector, context_, field).size(selector.count, selector.share),
                        "random node");
  std::vector<std::string> parts;
  if (!selector.ranges.empty()) parts.push_back(ranges_in_words(selector.ranges));
  for (const scenario::RandomGroup& group : selector.groups)
    parts.push_back("the random group " + quote(group.name));
  return fmt::format("{}", fmt::join(parts, " and "));
}

std::string FaultWording::take(std::string_view key) {
  described_keys_.emplace(key);
  if ((key == "from" || key == "to") && !rule_.has(key))
    return words_for(key == "to" ? rule_.to : rule_.from, key);
  if (key == "opened_by") return words_for(rule_.opened_by, "opener");
  if (key == "between") return sides();
  if (rule_.ramps(key)) return ramp();
  if (const auto* selector = rule_.find<Selector>(key)) return words_for(*selector, key);
  const scenario::Member* written = rule_.written.find(key);
  if (written == nullptr)
    return std::string(
        std::ranges::find(kind_.known.declaration.parameters, key, &Parameter::name)->fallback);
  if (is_of_type(key, ParameterType::rate)) return fmt::format("{}/s", rule_.get<double>(key));
  const auto text = written->node.as<scenario::Text>();
  return text != nullptr && key != "do" ? text->text : scenario::toml_value(written->node);
}

/// Describes the rule's ramp, such as "0% (rising to 60% within 10s)".
std::string FaultWording::ramp() {
  described_keys_.emplace("ramp");
  const scenario::Ramp& ramp = rule_.ramp.value();
  const bool is_share = is_of_type(ramp.parameter, ParameterType::share);
  const auto amount = [is_share](double value) {
    return is_share ? format_share(value) : format_duration(static_cast<Duration>(value));
  };
  return fmt::format("{} ({} to {} within {})", amount(ramp.from), ramp.to < ramp.from ? "falling" : "rising",
                     amount(ramp.to), format_duration(ramp.over));
}

std::string FaultWording::sides() const {
  const auto& written = rule_.get<std::vector<scenario::PartitionSides>>("between");
  const auto drawn = context_.nodes > kMaxNodesToName ? decltype(sides_of(rule_, 0, 0))()
                                                      : sides_of(rule_, context_.seed, context_.nodes);
  std::vector<std::string> pairs;
  for (std::size_t i = 0; i < written.size(); ++i) {
    const auto& [a, b] = written[i];
    const bool is_known = can_name(a) && can_name(b) && b.kind != Selector::Kind::initiator;
    const bool is_rest = b.kind == Selector::Kind::all;
    const bool has_initiator = has_initiator_ && is_rest && a.kind != Selector::Kind::initiator;
    const std::string one = a.drawn_anew() && can_name(a)
                                ? ranges_in_words(Selector::of_nodes(drawn[i][0]).ranges)
                                : words_for(a, fmt::format("a{}", i));
    const std::string other = is_known  ? ranges_in_words(Selector::of_nodes(drawn[i][1]).ranges)
                              : is_rest ? "all other nodes"
                              : b.drawn_anew() && a.kind != Selector::Kind::role && !drawn.empty()
                                  ? format_count(drawn[i][1].size(), "random node")
                                  : words_for(b, fmt::format("b{}", i));
    const bool is_link = is_known && !is_rest && drawn[i][0].size() == 1 && drawn[i][1].size() == 1;
    pairs.push_back(is_link ? fmt::format("{} and {}", one, other)
                            : fmt::format("{} on one side and {}{} on the other", one, other,
                                          has_initiator ? " with the initiator" : ""));
  }
  return fmt::format("{}", fmt::join(pairs, ", and between "));
}

bool cuts_without_splitting(const scenario::Fault& rule, const scenario::Scenario& scenario) {
  const std::size_t nodes = scenario.cluster.nodes;
  const auto is_unknown = [](const Selector* each) {
    return each->random() || each->kind == Selector::Kind::role;
  };
  if (nodes > kMaxNodesToName || std::ranges::any_of(scenario::selectors_in(rule), is_unknown)) return false;
  std::vector<bool> is_cut(nodes * nodes);
  for (const auto& [ones, others] : sides_of(rule, scenario.seed, scenario.cluster.nodes))
    for (const NodeId one : ones)
      for (const NodeId other : others) is_cut[one * nodes + other] = is_cut[other * nodes + one] = true;
  std::vector<std::size_t> reached = {0};
  std::vector<bool> is_reached(nodes);
  for (std::size_t i = 0; i < reached.size(); ++i)
    for (std::size_t next = 1; next < nodes; ++next)
      if (!is_reached[next] && !is_cut[reached[i] * nodes + next]) {
        is_reached[next] = true;
        reached.push_back(next);
      }
  return reached.size() == nodes && std::ranges::contains(is_cut, true);
}

std::string description_of(const scenario::Fault& rule, const scenario::Scenario& scenario, bool is_one_run) {
  scenario::Fault played = rule;
  if (is_lasting(rule) && ends_with_its_round(rule, scenario)) played.window.length = kNever;
  std::string what = FaultWording(std::move(played), scenario, is_one_run).instruction();
  what.front() = static_cast<char>(std::tolower(what.front()));
  if (!rule.role.empty()) what += ". This hits only nodes with the role " + quote(rule.role);
  if (rule.effect == Effect::separates && cuts_without_splitting(rule, scenario))
    what += ". These links alone do not split the cluster";
  return fmt::format("{}: {}.", time_in_words(rule, scenario, is_one_run), what);
}

std::string choices_in_words(const scenario::Fault& rule, const scenario::Scenario& scenario, Tick end) {
  constexpr std::uint64_t kMaxTurns = 8;
  const NodeId nodes = scenario.cluster.nodes;
  if (nodes > kMaxNodesToName || scenario::has_trigger(rule)) return "";
  const Context context = context_of(rule, scenario.seed, nodes);
  const auto named = [](const std::vector<NodeId>& some) {
    return ranges_in_words(Selector::of_nodes(some).ranges);
  };
  const std::uint64_t turns = Window(rule.window).first_from(end);
  std::vector<std::string> all;
  for (std::uint64_t turn = 0; turn < std::min(turns, kMaxTurns); ++turn) {
    std::vector<std::string> parts;
    for (const auto& [one, other] : sides_of(rule, scenario.seed, nodes, turn))
      parts.push_back(named(one) + " against " + named(other));
    for (const auto& [selector, field] :
         {std::pair(&rule.from, "from"), {&rule.to, "to"}, {&rule.opened_by, "opener"}})
      if (selector->drawn_anew())
        parts.push_back(fmt::format("{} {}", field, named(nodes_of_field(*selector, context, field, turn))));
    all.push_back(fmt::format("{}", fmt::join(parts, ", ")));
  }
  if (turns > kMaxTurns) all.emplace_back("…");
  return fmt::format("{}", fmt::join(all, "; "));
}

}  // namespace hearsay::faults
