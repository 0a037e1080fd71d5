#include "questions/contrast.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/text.hpp"
#include "base/units.hpp"
#include "programs/checks/signature.hpp"
#include "results/verdict/failure.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "search/shrink/shrink.hpp"

namespace hearsay::questions {
namespace {

using Milder = std::vector<std::pair<std::string, search::TestCase>>;  // each with its change in words

Milder milder_than(const search::TestCase& test, const std::vector<search::Threshold>& thresholds) {
  Milder all;
  if (test.steps.empty()) return all;
  for (const search::Threshold& each : thresholds) {
    search::TestCase shorter = test;
    const auto step = std::ranges::find(shorter.steps, each.step, &search::Step::name);
    if (each.of != search::Threshold::Of::length || !each.passes || step == shorter.steps.end() ||
        step->length() <= each.passes || !all.empty())
      continue;
    step->set_length(*each.passes);
    all.emplace_back(
        fmt::format("in which the step {} lasts only {}", quote(each.step), format_duration(*each.passes)),
        shorter);
  }
  search::TestCase fewer = test;
  fewer.steps.pop_back();
  if (!thresholds.empty() && !fewer.steps.empty())
    all.emplace_back("without the step " + quote(test.steps.back().name), fewer);
  fewer.steps.clear();
  all.emplace_back("without any fault", fewer);
  return all;
}

/// The nodes that a line names, by their names or addresses.
std::string nodes_in(const std::string& line) {
  static const scenario::Pattern node(R"(\bn\d+\b|\b\d+\.\d+\.\d+\.\d+\b)");
  const std::vector<std::string_view> names = node.all_in(line);
  return fmt::format("{}", fmt::join(std::set(names.begin(), names.end()), " "));
}

/// The kinds of line that all nodes printed as they first started, unless they tell of a peer.
std::set<std::string> banner_in(const measure::Journal& journal) {
  constexpr Duration kToStart = 100 * kMillisecond;
  std::map<NodeId, Tick> started;
  std::map<std::string, std::set<NodeId>> printers;
  std::map<std::pair<std::string, NodeId>, std::set<std::string>> named;
  for (const measure::Journal::Line& line : journal.lines) {
    if (line.at > 0) break;
    const std::string kind = checks::masked(line.text);
    if (line.at < started.try_emplace(line.node, line.at).first->second + kToStart)
      printers[kind].insert(line.node);
    named[{kind, line.node}].insert(nodes_in(line.text));
  }
  std::set<std::string> banner;
  for (const auto& [kind, nodes] : printers)
    if (nodes.size() == started.size() && std::ranges::all_of(nodes, [&, &own = kind](NodeId node) {
          return named[{own, node}].size() == 1;
        }))
      banner.insert(kind);
  return banner;
}

std::map<std::string, std::vector<Happened>> by_kind(const std::vector<Happened>& all) {
  std::map<std::string, std::vector<Happened>> kinds;
  for (const Happened& each : all)
    kinds[checks::masked(each.text) + ' ' + nodes_in(each.text)].push_back(each);
  return kinds;
}

/// Adds those of `own` that `other` lacks until `end`. A frequent kind differs only if it comes far more
/// often.
void add_surplus(const std::vector<Happened>& own, const std::vector<Happened>& other, Tick end, char sign,
                 std::vector<Happened>& found) {
  constexpr std::size_t kFew = 3;
  const auto count = [end](const std::vector<Happened>& all) {
    return static_cast<std::size_t>(
        std::ranges::count_if(all, [end](const Happened& each) { return each.at <= end; }));
  };
  const std::size_t shared = count(other);
  const std::size_t more = other.empty() ? own.size() : count(own) - std::min(count(own), shared);
  if (shared > kFew && more < 2 * shared) return;
  for (std::size_t i = 0; i < std::min(more, kFew); ++i) found.emplace_back(own[shared + i]).sign = sign;
  if (more > kFew) found.back().text += fmt::format("  (and {} more like this)", more - kFew);
}

}  // namespace

std::optional<PassingRun> nearest_passing(runner::Runner& runner, const scenario::Scenario& failing,
                                          const std::string& signature,
                                          const std::vector<search::Threshold>& thresholds) {
  for (const auto& [change, test] : milder_than(search::TestCase::of(failing), thresholds)) {
    std::optional<scenario::Scenario> scenario = variant_of(failing, test);
    if (!scenario) continue;
    scenario->programs.keeps_journal = true;
    scenario->programs.haste.trusts_causes = true;
    runner::Watch watch;
    const runner::Runs run = runner.run({*scenario}, watch);
    const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
    if (outcome == nullptr || outcome->interrupted) continue;
    const auto is_same = [&](const measure::Finding& each) {
      return signature.starts_with(checks::stem_of(each)) || checks::is_named_by(each, signature);
    };
    if (std::ranges::none_of(outcome->programs.value().findings, is_same) &&
        std::ranges::count(verdict::bugs_of(*scenario, *outcome), signature, &verdict::Failure::signature) ==
            0)
      return PassingRun{change, outcome->programs->journal, outcome->duration};
  }
  return {};
}

std::vector<Happened> happenings_of(const measure::Journal& journal, NodeId node, Tick since) {
  const std::set<std::string> banner = banner_in(journal);
  std::vector<Happened> all;
  for (const measure::Journal::Line& line : journal.lines)
    if (line.node == node && line.at >= since && !trimmed(line.text).empty() &&
        !banner.contains(checks::masked(line.text)))
      all.push_back({line.at, line.text});
  for (const measure::Journal::Message* message : journal.connection_events())
    if (message->sent >= since && message->from == scenario::name_of_node(node))
      all.push_back({message->sent,
                     fmt::format("({} {}, port {})", message->from, message->connection.words(message->to),
                                 message->connection.port),
                     true});
  std::ranges::stable_sort(all, {}, &Happened::at);
  return all;
}

std::vector<Happened> differences_of(const measure::Journal& failing, const PassingRun& passing, NodeId node,
                                     Tick since) {
  constexpr std::size_t kMostEvents = 12;
  auto failed = by_kind(happenings_of(failing, node, since));
  auto passed = by_kind(happenings_of(*passing.journal, node, since));
  std::vector<Happened> found;
  for (const auto& [kind, own] : failed) add_surplus(own, passed[kind], passing.end, '+', found);
  for (const auto& [kind, own] : passed) add_surplus(own, failed[kind], passing.end, '-', found);
  std::ranges::stable_sort(found, {}, &Happened::at);
  std::vector<Happened> kept;
  for (std::size_t events = 0; const Happened& each : found)
    if (!each.is_of_connection || ++events <= kMostEvents) kept.push_back(each);
  return kept;
}

}  // namespace hearsay::questions
