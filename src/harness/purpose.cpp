#include "harness/purpose.hpp"

#include <array>

namespace hearsay::harness {
namespace {

/// The value of one field of `RunShortcuts` for a purpose.
enum class Cell : std::uint8_t {
  no,
  yes,
  server,  ///< It is true for servers.
  other,   ///< It is true for other programs. Their longer waits are further runs, which verify the causes.
  same,    ///< It is inherited.
};

/// How a run relates to the one that it asks about.
enum class Relation : std::uint8_t {
  own,        ///< It inherits only what its row says.
  repeat,     ///< It also inherits the ending, the wanted signature and the bound of a hang.
  variation,  ///< It also inherits the bound of a hang.
  yardstick,  ///< It has no faults, no expectations and no checker.
};

struct PurposeRow {
  std::string_view name;
  Relation relation;
  Cell is_second_run;
  Cell is_in_search;
  Cell has_patience;
  Cell ends_at_failure;
  Cell trusts_causes;
  Cell defers_blame;
  Cell reuses_answers;
};

constexpr auto kPurposes = [] {
  using enum Cell;
  using enum Relation;
  // clang-format off
  return std::to_array<PurposeRow>({
      // name            relation   second search patience ends  causes defers  reuses
      {"plain",          own,       no,    no,    no,      no,   no,    no,     no},
      {"row",            own,       no,    no,    no,      no,   no,    yes,    no},
      {"calm_test",      own,       no,    yes,   server,  no,   no,    no,     no},
      {"fixed_test",     own,       no,    yes,   server,  no,   other, no,     no},
      {"generated",      own,       no,    yes,   server,  yes,  other, server, yes},
      {"full_ending",    own,       no,    yes,   server,  no,   other, server, yes},
      {"confirm_hang",   repeat,    no,    same,  same,    same, yes,   same,   same},
      {"longer_wait",    own,       no,    same,  no,      no,   no,    same,   same},
      {"one_release",    own,       no,    no,    no,      no,   no,    no,     no},
      {"original",       own,       no,    yes,   no,      no,   no,    no,     no},
      {"candidate",      own,       no,    yes,   no,      yes,  yes,   no,     no},
      {"smallest",       own,       no,    yes,   no,      no,   no,    no,     no},
      {"smallest_hang",  own,       no,    yes,   no,      yes,  no,    no,     no},
      {"nearest_pass",   own,       yes,   no,    no,      yes,  no,    no,     no},
      {"untimed",        repeat,    same,  same,  same,    same, same,  same,   same},
      {"longer_quiet",   repeat,    same,  same,  same,    same, same,  same,   same},
      {"replay",         repeat,    same,  same,  same,    same, same,  same,   same},
      {"calm_traffic",   yardstick, yes,   no,    no,      no,   no,    no,     no},
      {"calm_writers",   yardstick, yes,   no,    no,      no,   no,    no,     no},
      {"calm_writes",    yardstick, yes,   no,    no,      no,   no,    no,     no},
      {"calm_reads",     yardstick, yes,   no,    no,      no,   no,    no,     no},
      {"calm_numbers",   yardstick, yes,   no,    no,      no,   no,    no,     no},
      {"calm_files",     yardstick, yes,   no,    no,      no,   no,    no,     no},
      {"without_excuse", variation, yes,   same,  same,    no,   no,    no,     no},
      {"without_blamed", variation, yes,   same,  same,    no,   no,    no,     no},
      {"stacks",         repeat,    yes,   same,  same,    same, same,  same,   same},
  });
  // clang-format on
}();
static_assert(kPurposes.size() == static_cast<std::size_t>(Purpose::stacks) + 1);

}  // namespace

std::string_view name_of(Purpose purpose) { return kPurposes.at(static_cast<std::size_t>(purpose)).name; }

scenario::Scenario prepare(scenario::Scenario scenario, const RunRequest& request) {
  const PurposeRow& row = kPurposes.at(static_cast<std::size_t>(request.purpose));
  scenario::ProgramConfig& programs = scenario.programs;
  const scenario::RunShortcuts before = programs.shortcuts;
  const auto value = [&programs](Cell cell, bool inherited) {
    return cell == Cell::same ? inherited
                              : cell == Cell::yes || cell == (programs.server ? Cell::server : Cell::other);
  };
  const bool repeats = row.relation == Relation::repeat;
  programs.purpose = request.purpose;
  programs.is_second_run = value(row.is_second_run, programs.is_second_run);
  programs.shortcuts = {
      .is_in_search = value(row.is_in_search, before.is_in_search),
      .trusts_causes = value(row.trusts_causes, before.trusts_causes),
      .has_short_hangs = request.has_short_hangs ||
                         (before.has_short_hangs && (repeats || row.relation == Relation::variation)),
      .confirms_hang_of = request.hung_node,
      .defers_blame = value(row.defers_blame, before.defers_blame),
      .only_counts_losses = request.purpose == Purpose::fixed_test,
      .reuses_answers = value(row.reuses_answers, before.reuses_answers),
      .ends_once_settled = repeats ? before.ends_once_settled : request.ending != RunEnding::full,
      .waits_for_news = repeats ? before.waits_for_news : request.ending == RunEnding::brief_unless_news,
      .trusts_workload = repeats ? before.trusts_workload : request.trusts_workload,
      .ends_at_failure = value(row.ends_at_failure, before.ends_at_failure),
      .wanted = repeats ? before.wanted : request.wanted,
      .patience = value(row.has_patience, before.patience.has_value()) ? std::optional(kWorkOfPatience)
                                                                       : std::nullopt};

  if (row.is_second_run == Cell::yes) {
    programs.logs.clear();
    programs.keeps_run_log = false;
    programs.stop.reset();
    programs.traffic_limit.reset();
    scenario.clients.traffic_limit.reset();
    programs.is_checked = false;
  }
  if (row.relation == Relation::yardstick) {
    scenario.faults.clear();
    scenario.expectations.clear();
    scenario.run = {};
    programs.follows.reset();
    programs.checks.parameters.erase("check");
  }
  return scenario;
}

}  // namespace hearsay::harness
