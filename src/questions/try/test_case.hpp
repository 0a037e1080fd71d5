#pragma once

// One run of `hearsay try`, in a form that is easy to vary. It becomes a scenario file that users can run.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "faults/drawing.hpp"
#include "measure/outcome.hpp"
#include "questions/try/subject.hpp"
#include "scenario/scenario.hpp"
#include "verdict/failure.hpp"

namespace hearsay::questions {

inline constexpr NodeId kUsualNodes = 5;
inline constexpr Duration kUsualDeadline = 10 * kSecond;
inline constexpr Duration kUsualQuiet = 10 * kSecond;  ///< as in Maelstrom
inline constexpr const char* kFastLinks = "1ms..5ms";
inline constexpr std::string_view kMixed = "mixed faults";  ///< a fixed row whose faults depend on the seed

struct PlannedFault {
  std::string name;
  std::string kind;
  std::string noun;  ///< for sentences: "a one-way partition"
  /// Its other keys, as lines of TOML, for a cluster of this size and for its length.
  std::function<std::string(NodeId nodes, Duration length)> keys;
  std::optional<Duration> at = {};
  std::optional<Duration> length =
      {};  ///< of a kill: until the restart; of an upgrade: for all nodes. Nothing: until the deadline
  NodeId least_nodes = 1;  ///< smaller clusters go without it
  bool maelstrom_has_it = false;
  double of_timeout =
      0;  ///< it lasts so many times a timeout of the program, if one is known; 0: it keeps its length

  /// The release that it gives to nodes.
  enum class Installs { nothing, new_release, old_release };
  Installs installs = Installs::nothing;
};

/// The fault with this name, as its kind draws it. `draw` decides its strength and its nodes.
PlannedFault planned(std::string_view name, const faults::Draw& draw, Duration at, Duration length);

/// A fault whose other keys are these lines of TOML.
PlannedFault written(std::string name, std::string kind, std::string noun, std::string keys, Duration at,
                     std::optional<Duration> length = {});

struct TestCase {
  std::string name;
  std::string about;  ///< a comment for the scenario file
  std::uint64_t seed = 1;
  NodeId nodes = kUsualNodes;
  std::string topology = {};  ///< empty: the default
  std::string latency = kFastLinks;
  std::uint64_t versions = 0;
  std::uint32_t keys = 0;  ///< of a map, unless the user has chosen; 0: the default
  Duration interval = 20 * kMillisecond;
  Duration deadline =
      kUsualDeadline;  ///< without `length`, the scenario gets a later one if its faults need that
  scenario::Clients clients = {};
  bool needs_virtual_time = false;
  std::vector<PlannedFault> faults = {};
  Duration length = 0;       ///< faults act at least so long, also without versions; 0: until the deadline
  std::string if_idle = {};  ///< what a correct program sent if the fault had nothing to hit: "no datagrams"

  /// An extra row costs as much as many others. It comes last, and the verdict does not need it.
  bool is_extra = false;
  bool may_shrink = true;  ///< with fewer writes and shorter faults it still tests something

  std::string remark = {};  ///< for the end of its row

  bool is_durable = true;  ///< false: only the versions after the last kill or start are judged
  bool only_crashes_fail = false;
  bool only_warns = false;  ///< its cluster may be larger than the program allows
  bool may_not_apply =
      false;  ///< its cluster may not form, or it may judge nothing. That is no doubt about the program
  std::string why_not = {};  ///< it does not apply to this description; empty: it may

  /// Which nodes begin with the old release. They are the first ones.
  enum class Old { none, one, half, all_but_one, all };
  Old old = Old::none;

  bool rolls() const;
  bool has_late_nodes() const;  ///< the others may form no cluster without them
};

/// About when the writes are over, and all faults have healed.
Duration busy_until(const TestCase& test);

/// "length" in [run] of a test that has one.
Duration length_of_run(const TestCase& test);

/// About how many seconds of a node it simulates.
std::uint64_t size_of(const TestCase& test);

/// With a quarter of the writes, the times and the lengths.
TestCase quarter_of(TestCase test);

/// Gives its faults the lengths that `of_timeout` asks for. Clients write on at the same pace.
void aim_at_timeout(TestCase& test, Duration timeout);

/// The text of its scenario file.
std::string toml_of(const TestCase& test, const Subject& subject);

scenario::Scenario scenario_of(const TestCase& test, const Subject& subject);

/// A run of a test, and what the judge says of it.
struct TestResult {
  TestResult(const TestCase& test, const Subject& subject, measure::Outcome of_run);

  const measure::Programs& found() const { return outcome.programs.value(); }
  bool fails() const { return judgement.verdict == verdict::Verdict::fail; }

  /// Whether the run had something to judge: versions, beliefs, or answers to `agree`.
  bool is_judged() const;
  bool has_judged_versions() const;

  /// Whether an acknowledged version did not reach all nodes. For some programs that is no failure.
  bool loses_versions() const;

  /// How many mistakes make the run fail, if more time might mend them all. Else 0.
  std::uint64_t lacking() const;

  measure::Outcome outcome;
  bool is_durable;
  verdict::Judgement judgement;
  std::vector<verdict::Failure> failures;
};

}  // namespace hearsay::questions
