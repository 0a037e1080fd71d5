// Matches the entries of a baseline with the current scenarios, and reports how their keys differ.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/errors.hpp"
#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "compare/check_sides.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/groups.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::compare {
namespace {

using baseline::Baseline;
using baseline::BaselineEntry;
using scenario::Scenario;

/// Whether two values mean the same, such as "20%" and "0.2".
bool says_the_same(const std::string& a, const std::string& b) {
  const std::optional<double> share = parse_share(a);
  return a == b || (share && share == parse_share(b));
}

/// Whether a key differs only because a Compose project has another name. Compose names images and hosts
/// after the project's directory. So images are compared by id, and host names by the nodes that they stand
/// for.
bool is_only_renamed(const std::string& key, const Keys& before, const Keys& now) {
  constexpr std::string_view kNames = "nodes.names.";
  const auto named_nodes = [&](const Keys& keys) {
    std::multiset<std::string> all;
    for (const auto& [name, nodes] : keys)
      if (name.starts_with(kNames)) all.insert(nodes);
    return all;
  };
  if (!before.contains(key) || !now.contains(key))
    return key.starts_with(kNames) && named_nodes(before) == named_nodes(now);
  const auto id_in = [&key](const Keys& keys) { return keys.at(key).substr(keys.at(key).rfind('#') + 1); };
  return key.ends_with(".image") && id_in(before) == id_in(now);
}

/// Returns an old key's value for display, with secrets masked. The usual masking knows only the secrets of
/// the current scenarios, so this also looks for secrets that only the baseline contains.
std::string format_without_secrets(const std::string& key, const Keys& before) {
  const std::string& value = before.at(key);
  if (value.contains("<secret:")) return shortened(value);
  std::set<std::string> secrets(std::from_range, scenario::secrets_in_variable(key, value));
  // If another key uses this value through a placeholder, as in "--password {word}", that use can also show
  // the value to be a secret.
  const std::string placeholder = '{' + key.substr(key.rfind('.') + 1) + '}';
  for (const auto& [other, use] : before)
    if (const std::size_t at = use.find(placeholder); at != std::string::npos)
      secrets.insert_range(
          scenario::secrets_in_variable(other, std::string(use).replace(at, placeholder.size(), value)));
  return shortened(masked_report(SecretMask(secrets).text(value)));
}

void report_build_changes(const BaselineEntry& before, const std::string& program, CheckJob& work) {
  if (before.program != program)
    work.notes.push_back(fmt::format("{} {}, this is {}",
                                     work.against ? "the other program is" : "the baseline was measured by",
                                     before.program, program));
  std::set<std::string> names;
  for (const auto& [key, value] : before.keys) names.insert(key);
  for (const auto& [key, value] : work.keys) names.insert(key);
  for (const std::string& key : names) {
    const auto value_in = [&](const Keys& keys) {
      const auto found = keys.find(key);
      return found == keys.end() ? "not set" : found->second;
    };
    if (says_the_same(value_in(before.keys), value_in(work.keys))) continue;
    if (scenario::has_containers(work.scenario.programs) && is_only_renamed(key, before.keys, work.keys))
      continue;
    const std::string was = before.keys.contains(key) ? format_without_secrets(key, before.keys) : "not set";
    const std::string now = shortened(masked_report(value_in(work.keys)));
    work.notes.push_back(was == now ? fmt::format("{} has changed, and still begins with {}", key, now)
                                    : fmt::format("{} was {}, and is now {}", key, was, now));
  }
}

}  // namespace

void compare_keys(BaselineEntry& before, const CheckTerms& terms, CheckJob& work) {
  for (auto& [key, value] : before.keys)
    if (work.keys.contains(key) && scenario::differ_only_in_secrets(value, work.keys.at(key)))
      value = work.keys.at(key);
  report_build_changes(before, terms.program, work);
}

void attach(BaselineEntry before, const CheckTerms& terms, CheckJob& work) {
  compare_keys(before, terms, work);
  work.runs = std::min(work.runs, static_cast<std::uint32_t>(before.samples.runs()));
  work.before = std::move(before);
}

std::string time_of(const metrics::Outcome& outcome) {
  if (!outcome.programs) return "";
  return outcome.lag ? "real" : "virtual";
}

baseline::BaselineEntry entry_of_baseline(const CheckJob& work, const metrics::Outcome& outcome,
                                          const CheckTerms& terms) {
  const Scenario& scenario = work.older ? *work.older : work.scenario;
  return {.program = terms.program,
          .world = scenario.world,
          .commit = regression::scale_of(scenario).at("cluster.commit"),
          .keys = work.older_keys.value_or(work.keys),
          .samples = regression::samples_of(scenario, outcome),
          .time = time_of(outcome)};
}

std::vector<std::string> mismatches(const BaselineEntry& before, const Scenario& scenario) {
  std::vector<std::string> all;
  const bool follows_faults = scenario.publish.has_default_versions && !scenario.programs.command.empty();
  const Keys then =
      regression::scale_of(before.world, before.samples.nodes, before.commit, before.samples.versions);
  for (const auto& [key, now] : regression::scale_of(scenario))
    if (then.at(key) != now && !(key == "publish.versions" && follows_faults))
      all.push_back(fmt::format("{} is {} and was {}", key, now, then.at(key)));
  return all;
}

void attach_baseline(const Baseline& baseline, const CheckTerms& terms, std::vector<CheckJob>& all) {
  std::vector<InputProblem> problems;
  for (CheckJob& work : all) {
    const auto found = baseline.find(work.scenario.name);
    if (found == baseline.end()) continue;
    attach(found->second, terms, work);
    for (const std::string& why : mismatches(found->second, work.scenario))
      problems.push_back(
          {{work.scenario.file},
           fmt::format("{} in {}: these cannot be compared; measure a new baseline with --update", why,
                       terms.baseline)});
  }
  if (!problems.empty()) throw InputError(std::move(problems));
}

}  // namespace hearsay::compare
