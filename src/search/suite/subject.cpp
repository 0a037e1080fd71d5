#include "search/suite/subject.hpp"

#include <array>
#include <string_view>

#include "base/text.hpp"
#include "checks/flaws.hpp"
#include "checks/kinds.hpp"
#include "search/suite/profile.hpp"
#include "verdict/verdict.hpp"
#include "workload/kinds.hpp"

namespace hearsay::search {
namespace {

using Zero = checks::Figure::Zero;

const scenario::Table* table_in(const scenario::Table& table, std::string_view key) {
  const scenario::Member* member = table.find(key);
  return member == nullptr ? nullptr : member->node.as<scenario::Table>();
}

/// The sum of a counter does not show whose writes have arrived, so a counter must deliver all.
bool may_lose_without_faults(const Subject& subject) {
  return !subject.is_known_server && !workload::kind_named(subject.workload).is_sum();
}

bool expects_only_a_warning(const Subject& subject, std::string_view figure) {
  return std::ranges::any_of(subject.expectations, [figure](const scenario::Expectation& each) {
    return each.severity == scenario::Severity::warn && each.condition.figure->name == figure;
  });
}

void sort_expectations(const scenario::Scenario& scenario, Subject& subject) {
  std::vector<const checks::Figure*> of_calm = checks::figures_that_are(Zero::without_faults, scenario);
  for (const scenario::Expectation& each : scenario.expectations) {
    const checks::Figure* const figure = each.during.empty() ? each.condition.figure : nullptr;
    if (figure == nullptr || !figure->counts_findings()) subject.left_out.push_back(each.that);
    if (figure == nullptr || figure->zero == Zero::never) continue;
    std::erase(of_calm, figure);
    if (each.source == scenario::Expectation::Source::written) subject.expectations.push_back(each);
  }
  for (const checks::Figure* figure : of_calm)
    subject.expectations.push_back(scenario::expectation_of_none(*figure));
}

}  // namespace

const Profile& Subject::profile() const {
  static const std::array table = {maelstrom_profile(), server_profile()};
  return table.at(static_cast<std::size_t>(file.programs.transport));
}

Duration Subject::quiet() const { return std::max(profile().quiet, file.clients.quiet.value_or(0)); }

bool Subject::promises_delivery() const { return !expects_only_a_warning(*this, checks::kMissing); }

Subject subject_of(const scenario::Scenario& scenario) {
  const scenario::Programs& programs = scenario.programs;
  Subject subject = {.command = programs.command, .workload = programs.workload, .file = scenario};
  if (const scenario::Table* nodes = table_in(*scenario.written, "nodes")) subject.keys = *nodes;
  subject.crash = programs.durable && subject.keys.find("durable") != nullptr;
  for (const std::string_view key : {"command", "speaks", "workload", "logs", "durable"})
    subject.keys.erase(key);
  const scenario::Table* const cluster = table_in(*scenario.written, "cluster");
  if ((cluster != nullptr && cluster->find("nodes") != nullptr) || !programs.groups.empty() ||
      !scenario.cluster.groups.empty())
    subject.nodes = scenario.cluster.nodes;
  sort_expectations(scenario, subject);
  return subject;
}

std::vector<scenario::Expectation> expectations_of(const Subject& subject, bool has_faults,
                                                   bool has_versions) {
  std::vector<scenario::Expectation> all = subject.expectations;
  std::erase_if(all, [&](const scenario::Expectation& each) {
    const checks::Figure& figure = *each.condition.figure;
    if (!has_versions && (figure.story == checks::Figure::Story::version)) return true;
    if (figure.is_loss)
      return !has_faults && each.severity == scenario::Severity::warn && !may_lose_without_faults(subject);
    return has_faults && figure.zero == Zero::without_faults;
  });
  return all;
}

std::vector<const scenario::Figure*> demands_of(const Subject& subject, bool has_faults) {
  const bool allows_losses =
      !subject.promises_delivery() || expects_only_a_warning(subject, checks::kDiverged);
  std::vector<const scenario::Figure*> all;
  if (has_faults ? subject.server().has_value() : allows_losses && may_lose_without_faults(subject))
    all.push_back(checks::figure_named(checks::kUndelivered));
  if (subject.crash && subject.file.programs.owned) all.push_back(checks::figure_named(checks::kForgotten));
  return all;
}

}  // namespace hearsay::search
