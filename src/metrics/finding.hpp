#pragma once

// Findings: what the user's program did wrong in a run. Checks produce them, and src/checks/evaluation
// decides whether each one fails the run or is tolerated. "Not stored" means that the store of a sweep does
// not save a field.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/process_exit.hpp"
#include "base/time.hpp"

namespace hearsay::metrics {

/// A class of bug that programs have.
struct FindingKind {
  /// An identifier, such as "not-retried". Code compares these names, never the texts.
  std::string name = {};
  std::string should = {};  ///< A description of what a correct program does instead.
};

/// The kind of trouble that a finding shows. Each tolerance covers only some symptoms.
enum class Symptom : std::uint8_t {
  other,
  missing_data,  ///< Some nodes are missing data that others have.
  order,         ///< An older write has won over a newer one.
  peer_view,     ///< Nodes are wrong about which peers are alive.
  refusal,       ///< Nodes accept no writes.
  silence,       ///< A node is running, but does not respond.
  exit,          ///< A node exited with a status.
  failed_start,  ///< A node did not come up again.
  not_ready,     ///< A restarted node is running, but never became ready.
  crash,         ///< A fatal signal, a hang, or nodes that flood each other with packets.
};

/// The nodes and the time that a finding involves. They decide which tolerances can apply to it.
struct FindingScope {
  std::vector<Symptom> symptoms = {Symptom::other};

  /// The groups of nodes that disagree with each other. `kInitiator` stands for an unknown node. Empty if the
  /// finding is only about `Finding::node`.
  std::vector<std::vector<NodeId>> sides = {};

  /// The earliest time at which the problem may have begun. `kNever` if it began at `until`.
  Tick since = kNever;
  Tick until = kNever;  ///< When the problem was observed. `kNever` stands for `Finding::at`.

  /// Whether a running peer has the missing data, and so could send it again. The finding is then not
  /// tolerated as the effect of a power loss.
  bool is_repairable = false;

  /// An event that came after the write in the finding, and that may explain why the write is missing.
  enum class Predates : std::uint8_t {
    nothing,
    end,     ///< A node of a program that is not durable went down or restarted.
    rejoin,  ///< A node of such a program had just restarted, and may have rejoined its peers only later.
    wipe,    ///< Each node that is missing the write came back with an empty disk.
  } predates = Predates::nothing;
  /// For `Predates::rejoin`: an explanation to put before the finding's text, if the finding becomes a
  /// warning.
  std::string rejoin_explanation = {};

  /// Whether the finding may just be the result of a node going down. Only a control run in which no node
  /// goes down can show that it is a bug.
  bool may_need_node_down() const { return predates == Predates::end || predates == Predates::rejoin; }
};

/// One violation of a check by the user's program.
struct Finding {
  std::uint32_t run = 0;  ///< The index of the run in a merged result.
  std::string text = {};  ///< A sentence without a full stop.
  FindingKind kind = {};
  Version version = 0;  ///< The version that a node is missing, or 0.
  /// The node that is missing the version or that misbehaved. `kInitiator` if there is no single one.
  NodeId node = kInitiator;
  Tick at = kNever;  ///< The time that the finding refers to, or `kNever` if there is none.
  /// The end of the node's log at a crash, or the report of a detector such as a sanitizer. Not stored.
  std::vector<std::string> log = {};
  /// If `log` is only a hint at the cause, the heading to show above it; otherwise empty. See
  /// checks/error_lines.hpp.
  std::string heading_of_log = {};

  /// The metric that counts the finding, or whose worst case the finding describes. Empty for a plain
  /// warning, which no expectation evaluates. A run has at most one plain warning for each kind of finding
  /// and each request.
  std::string metric = {};

  /// The message to `node` that the text quotes. Not stored.
  struct Quoted {
    NodeId from;
    Tick arrived;
  };
  std::optional<Quoted> quoted = {};

  /// If kills destroyed all copies of the version: each node that had a copy, and when it was killed. Not
  /// stored.
  std::vector<std::pair<NodeId, Tick>> killed_holders = {};

  // Of the following fields, only those that store/details.cpp declares are stored.
  FindingScope scope = {};
  std::uint64_t missing = 0;                 ///< This finding's contribution to `ProgramResult::missing`.
  std::set<FaultId> attributed_faults = {};  ///< The faults that `text` names as the cause.
  /// Whether no control run has tested that the faults in question caused the finding. `kind` may then
  /// suggest faults without which the finding would occur too, and `text` names no fault.
  bool has_untested_attribution = false;
  /// Whether `kind` was changed after a control run tested which faults cause the finding.
  bool has_new_kind = false;
  /// Findings with the same value here count as one. If it is empty, the finding counts by itself.
  std::string counts_as = {};
  std::string request = {};  ///< The name of the violated invariant, or of the action that was late.
  std::optional<ProcessExit> exit = {};  ///< How the process ended, if it crashed or hung.

  // The parts of the finding's signature: see checks/evaluation/signature.hpp.
  std::string mark = {};  ///< What distinguishes this bug from others of the same kind.

  /// The function that crashed or is blocked. The string is empty if the field `mark` already names the place
  /// in the code, and unset if the function has not been determined.
  std::optional<std::string> frame = {};

  /// The signatures in `[[known]]` entries that accept this finding without being equal to its signature.
  /// They differ from it only because a secret in the finding's signature is masked.
  std::set<std::string> accepted_by = {};

  /// For a signature that names only a symptom: whether the finding appears only in runs with faults.
  std::optional<bool> needs_a_fault = {};

  // Causal links to other findings.
  /// The node that this finding has put out of service, as a crash does.
  std::optional<NodeId> takes_out = {};

  /// If this finding is only a side effect of another one: the metric and the node of that other finding.
  std::optional<std::pair<std::string, NodeId>> part_of = {};

  /// What the finding was before a tolerance turned it into a warning.
  struct Tolerated {
    std::string metric;
    std::string kind;
    std::vector<std::string> faults;
  };
  std::optional<Tolerated> tolerated = {};

  /// The finding's text without the attributed faults. Empty if only the whole text is known.
  std::string observed = {};
  /// For a data race: each pair of source lines between which a race with this signature happened.
  std::set<std::string> places = {};

  bool is_missing_frame() const { return exit && !frame; }
};

/// Counts findings as their metric does: those with the same `Finding::counts_as` count once.
class FindingCount {
 public:
  void add(const Finding& finding) {
    if (finding.counts_as.empty() || shared_.insert(finding.counts_as).second) ++value_;
  }
  std::uint64_t value() const { return value_; }

 private:
  std::set<std::string> shared_;
  std::uint64_t value_ = 0;
};

}  // namespace hearsay::metrics
