#include "faults/played.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "base/shown.hpp"
#include "faults/kinds.hpp"
#include "faults/restarts.hpp"
#include "faults/selection.hpp"
#include "scenario/written.hpp"

namespace hearsay::faults {
namespace {

/// Puts one rule into words. Each key is told once.
class Wording {
 public:
  Wording(const scenario::Fault& rule, const scenario::Scenario& scenario)
      : rule_(rule),
        kind_(kind_of(rule)),
        context_(context_of(rule, scenario.seed, scenario.cluster.nodes)) {}

  /// `text` has {name} in the place of a parameter.
  std::string in(std::string text) {
    if (const std::size_t at = text.find("{is}"); at != std::string::npos)
      text.replace(at, 4,
                   Selection(rule_.get<scenario::Selector>("nodes"), context_, "nodes").nodes(0).size() == 1
                       ? "is"
                       : "are");
    for (const Parameter& parameter : kind_.known.declaration.parameters)
      if (const std::size_t at = text.find(fmt::format("{{{}}}", parameter.name)); at != std::string::npos)
        text.replace(at, parameter.name.size() + 2, take(parameter.name));
    for (const auto& [key, form] : kPhrases)
      if (rule_.written.find(key) != nullptr && !told_.contains(key))
        text += fmt::format(fmt::runtime(form), take(key));
    if (says("direction", "one-way")) text += ", only in this direction";
    if (is_lasting(rule_) && rule_.window.length != kNever)
      text +=
          (text.find(',') == std::string::npos ? " for " : ", for ") + format_duration(rule_.window.length);
    if (rule_.window.every != 0) text += ", every " + format_duration(rule_.window.every);
    text += restart();
    scenario::Table rest = rule_.written;
    std::erase_if(rest.members, [this](const scenario::Member& each) { return told_.contains(each.key); });
    std::vector<std::string> others;
    others.reserve(rest.members.size());
    for (const scenario::Member& each : rest.members)
      others.emplace_back(trimmed(scenario::toml_lines({{each}})));
    return text + (others.empty() ? "" : fmt::format(" ({})", fmt::join(others, ", ")));
  }

 private:
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kPhrases = {
      {{"target", ", with {} as its target"},
       {"from", " from {}"},
       {"to", " to {}"},
       {"protocol", " over {}"},
       {"port", " on port {}"},
       {"opened_by", ", only on connections that {} opened"},
       {"limit", ", but only the first {}"}}};

  bool says(std::string_view key, std::string_view word) {
    told_.emplace(key);
    return rule_.has(key) && rule_.is(key, word);
  }

  std::string restart() {
    const bool wipes = says("state", "wipe");
    const bool moves = says("address", "new");
    if (!rule_.has(kRestart)) return kind_.takes_down != nullptr ? ", for good" : "";
    return fmt::format(". Start again after {}, with {} folder{}", take(kRestart),
                       wipes ? "an empty" : "the same", moves ? ", at a new address" : "");
  }

  std::string words_for(const scenario::Selector& selector, std::string_view field) const {
    if (selector.kind == scenario::Selector::Kind::all) return "all nodes";
    const std::vector<NodeId> nodes = Selection(selector, context_, field).nodes(0);
    if (selector.drawn_anew() && rule_.window.every != 0) return shown_count(nodes.size(), "random node");
    return nodes.empty() ? "no node" : nodes_in_words(nodes);
  }

  std::string take(std::string_view key) {
    told_.emplace(key);
    if ((key == "from" || key == "to") && !rule_.has(key))
      return words_for(key == "to" ? rule_.to : rule_.from, key);
    if (key == "opened_by") return words_for(rule_.opened_by, "opener");
    if (key == "between") return sides();
    if (rule_.has(key))
      if (const auto* selector = std::get_if<scenario::Selector>(&rule_.parameters.find(key)->second))
        return words_for(*selector, key);
    if (const scenario::Member* written = rule_.written.find(key))
      return written->node.as<scenario::Text>() != nullptr && key != "do"
                 ? written->node.as<scenario::Text>()->text
                 : scenario::describe(written->node);
    return rule_.ramps(key)
               ? "a changing amount"
               : std::string(
                     std::ranges::find(kind_.known.declaration.parameters, key, &Parameter::name)->fallback);
  }

  std::string sides() const {
    std::vector<std::string> pairs;
    for (const auto& [one, other] : sides_of(rule_, context_.seed, context_.nodes))
      if (!one.empty() && !other.empty())
        pairs.push_back(
            fmt::format("{} on one side and {} on the other", nodes_in_words(one), nodes_in_words(other)));
    return fmt::format("{}", fmt::join(pairs, ", and between "));
  }

  const scenario::Fault& rule_;
  const Kind& kind_;
  Context context_;
  std::set<std::string, std::less<>> told_ = {"name",  "kind",  "at",       "for",
                                              "until", "every", "optional", "when"};
};

}  // namespace

scenario::Fault rule_of(const measure::Journal::Step& step, const scenario::Scenario& scenario) {
  scenario::Fault rule = scenario.faults.at(step.fault - 1U);
  rule.window.at = step.at;
  rule.when.reset();
  if (step.chosen.empty()) return rule;
  rule.window.every = 0;
  rule.role.clear();
  const std::vector<scenario::Selector*> selectors = scenario::selectors_in(rule);
  for (const auto& [place, nodes] : step.chosen) *selectors.at(place) = scenario::Selector::of_nodes(nodes);
  return rule;
}

std::string narration_of(const scenario::Fault& rule, const scenario::Scenario& scenario) {
  const Kind& kind = kind_of(rule);
  if (kind.instruction.empty()) return fmt::format("a fault {}", kind.known.declaration.summary);
  return kind.narration.empty() || rule.effect == scenario::Effect::steps
             ? ""
             : Wording(rule, scenario).in(std::string(kind.narration));
}

std::vector<Instruction> instructions_for(const measure::Journal& journal, const scenario::Scenario& scenario,
                                          Tick end) {
  std::vector<Instruction> all;
  for (const measure::Journal::Step& step : journal.steps) {
    if (step.at > end) continue;
    const scenario::Fault rule = rule_of(step, scenario);
    const Kind& kind = kind_of(rule);
    std::string text = Wording(rule, scenario)
                           .in(kind.instruction.empty() ? fmt::format("Apply {}, which {}", rule.kind,
                                                                      kind.known.declaration.summary)
                                                        : std::string(kind.instruction)) +
                       '.';
    if (const std::optional<scenario::When>& when = scenario.faults.at(step.fault - 1U).when)
      text += fmt::format(" This begins {} after a line of a log that matches {}.",
                          format_duration(when->after), quote(when->log));
    all.push_back({step.at, rule.name, std::move(text)});
  }
  std::ranges::stable_sort(all, {}, &Instruction::at);
  return all;
}

}  // namespace hearsay::faults
