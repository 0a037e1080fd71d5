#pragma once

// What `hearsay try` does for a kind of program, as data: its fixed tests, and the time scales of its search.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "questions/try/test_case.hpp"

namespace hearsay::questions {

/// The ranges from which one lap of the search draws.
struct Lap {
  Duration fault;
  Duration begin;  ///< of the main fault
  Duration quiet;
  std::uint64_t writes;
  NodeId nodes;
  std::uint64_t budget = 0;  ///< steps of work; 0: it grows with the time of a run
};

/// The faults of a search, by the names of their drawings.
struct FaultMenu {
  std::vector<std::array<std::string_view, 2>> mains;  ///< each lap has one run for each of these
  std::vector<std::string_view> others;
};

struct Profile {
  std::string_view speaks;  ///< the key of [nodes]; empty: such programs have none, and no workload to choose
  std::string (*title)(const Subject& subject);

  /// The first has no fault. Then come the cheap ones that find most, and the extra ones last.
  std::vector<TestCase> (*fixed_tests)(const Subject& subject, std::uint64_t seed);

  Duration quiet;    ///< between the faults and the last read, at least
  Duration turn;     ///< what a node needs to come back, and to be of use again
  bool never_rests;  ///< its work grows with time, and not only with writes
  bool has_clients;  ///< [clients] may set how many there are, and how they read

  /// What a failing test does that the users' usual tool does not, as a sentence. Null: there is no such
  /// tool.
  std::string (*beyond)(const std::vector<PlannedFault>& faults) = nullptr;

  // The search.
  std::vector<Lap> laps;               ///< the last one stays
  std::optional<Lap> short_runs = {};  ///< two of three runs have these ranges instead
  FaultMenu faults;
  FaultMenu faults_of_one_process = {};
  /// The changes of the cluster that take turns with the main faults. Null: there are none.
  std::vector<std::string_view> (*changes)(const Subject& subject) = nullptr;
  std::string_view kill;
  NodeId least_nodes;
  std::uint64_t least_rounds;  ///< that are made even if the usual time is over
  bool has_extremes;           ///< some runs have very many nodes or writes, or another topology
};

Profile maelstrom_profile();
Profile server_profile();

const Profile& profile_of(scenario::Transport transport);

}  // namespace hearsay::questions
