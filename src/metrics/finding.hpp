#pragma once

// What a program of the user did wrong in a run. Checks make findings, and the judge rules on them.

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

/// A kind of mistake that programs make.
struct FindingKind {
  std::string name = {};    ///< its name, such as "not-retried". Compare kinds, never sentences
  std::string should = {};  ///< what a program without this kind of finding does
};

/// What kind of trouble a finding shows. An excuse explains only some kinds.
enum class Symptom : std::uint8_t {
  other,
  missing_data,  ///< nodes lack data of each other
  order,         ///< a write lost against an older one
  peer_view,     ///< nodes are wrong about who is alive
  refusal,       ///< nodes take no writes
  silence,       ///< a node runs, but does not answer
  exit,          ///< a node exited with a status
  failed_start,  ///< a node did not come up again
  not_ready,     ///< the same, though it runs
  crash,         ///< a fatal signal, a hang or a flood
};

/// Where and when a finding lies. That decides which excuses may explain it.
struct FindingScope {
  std::vector<Symptom> symptoms = {Symptom::other};

  /// The groups of nodes that differ from each other. kInitiator stands for a node that is not known. Empty:
  /// the finding is about its own node alone.
  std::vector<std::vector<NodeId>> sides = {};

  Tick since = kNever;  ///< it may have begun this early; kNever: it began at `until`
  Tick until = kNever;  ///< when it was seen; kNever: at the moment of the finding

  /// A running peer has the data that a node lacks. So no loss of power explains it.
  bool is_repairable = false;

  /// What came after the write that the finding is about.
  enum class Predates : std::uint8_t {
    nothing,
    end,     ///< A node of a program that is not durable went down or came back.
    rejoin,  ///< Such a node had just restarted, and may have met its peers only later.
    wipe,    ///< Each node that lacks the write came back with an empty disk.
  } predates = Predates::nothing;
  std::string why_behind = {};  ///< For `rejoin`: the words before those of the finding, if it only warns.

  /// Whether only a run without the ends of nodes can show that the finding is a bug.
  bool may_need_an_end() const { return predates == Predates::end || predates == Predates::rejoin; }
};

/// Something that a program of the user did wrong.
struct Finding {
  std::uint32_t run = 0;  ///< the index of the run in a merged result
  std::string text = {};  ///< a sentence without a full stop
  FindingKind kind = {};
  Version version = 0;       ///< the version that a node lacks; 0: none
  NodeId node = kInitiator;  ///< the node that lacks it, or made the mistake; kInitiator: no single one
  Tick at = kNever;          ///< the moment that matters; kNever: there is none
  std::vector<std::string> log =
      {};  ///< the end of the log at a crash, or a detector's report. Stores do not keep it
  std::string heading_of_log = {};  ///< It is set if `log` is only a hint: see checks/error_lines.hpp.

  /// The metric that counts it, or whose worst case it tells. Empty: it is a plain warning, which no
  /// expectation judges. A run has at most one of those for each kind of finding and each request.
  std::string metric = {};

  /// The message to `node` that the text quotes. Stores do not keep it.
  struct Quoted {
    NodeId from;
    Tick arrived;
  };
  std::optional<Quoted> quoted = {};

  /// If kills took all copies of the version: each node that had one, and when. Stores do not keep it.
  std::vector<std::pair<NodeId, Tick>> ends_of_copies = {};

  // Of the following, stores keep what store/details.cpp declares.
  FindingScope scope = {};
  std::uint64_t missing = 0;                 ///< its part of ProgramResult::lacking
  std::set<FaultId> attributed_faults = {};  ///< the faults that its text names
  bool has_untested_attribution =
      false;                   ///< Its kind may name faults that it does not need. Its text names none.
  bool has_new_kind = false;   ///< The test of its blame has changed its kind.
  std::string counts_as = {};  ///< findings that share this count as one; empty: it counts by itself
  std::string request = {};    ///< It names the invariant that is broken, or the late action.
  std::optional<ProcessExit> exit = {};  ///< of the process that crashed or hung

  // The parts of its signature: see checks/evaluation/signature.hpp.
  std::string mark = {};  ///< what tells it from other bugs of its kind

  /// The function that crashed or is blocked. Empty if the mark already names the place.
  std::optional<std::string> frame = {};

  /// The entries of [[known]] that name it although their text differs: a secret in the signature is masked.
  std::set<std::string> accepted_by = {};

  std::optional<bool> needs_a_fault = {};  ///< of a symptom

  // What it causes, or what has caused it.
  std::optional<NodeId> takes_out = {};  ///< the cluster has lost this node by it

  /// The metric and the node of the finding that this one only accompanies.
  std::optional<std::pair<std::string, NodeId>> part_of = {};

  /// What the finding was before an excuse turned it into a warning.
  struct Tolerated {
    std::string metric;
    std::string kind;
    std::vector<std::string> faults;
  };
  std::optional<Tolerated> tolerated = {};

  std::string observed =
      {};  ///< Its text without the faults that it blames. It is empty if only the whole text is known.
  std::set<std::string> places =
      {};  ///< Each pair of lines between which a race with this signature happened.

  bool is_missing_frame() const { return exit && !frame; }
};

/// Counts findings as their metric does.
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
