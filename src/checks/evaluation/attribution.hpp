#pragma once

// Explains why nodes are missing an acknowledged write, from what the history shows. It names a cause only if
// the run shows it. Hearsay guesses from the contents of messages which writes they carry; these guesses are
// used only if they are consistent with all reads.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checks/check.hpp"

namespace hearsay::checks {

class LossAttribution {
 public:
  /// The history in `context` must be complete.
  explicit LossAttribution(const Context& context);

  /// Returns the finding for a write that no node has at the end.
  metrics::Finding why_gone(VersionIndex index) const;

  /// Returns the finding for a write that the nodes in `missing` do not have, although other nodes do.
  metrics::Finding why_missing(VersionIndex index, const std::vector<NodeId>& missing) const;

 private:
  /// One explanation: a clause for the text of the finding, its kind, and the time of the decisive event.
  struct Seen {
    std::string text;
    metrics::FindingKind kind;
    Tick at;
    std::set<FaultId> attributed_faults = {};
  };

  NodeId first_missing_node(VersionIndex index, const std::vector<NodeId>& missing) const;
  bool forgets_all() const;
  Seen what_was_seen(VersionIndex index, NodeId node) const;
  Seen forgotten(VersionIndex index, NodeId node) const;
  Seen sent_without_effect(VersionIndex index, NodeId node) const;
  Seen never_sent(VersionIndex index, NodeId node) const;
  Seen unexplained(VersionIndex index, NodeId node) const;
  bool has_spread(VersionIndex index) const;
  bool may_be_owned(VersionIndex index) const;
  std::string losses_of(VersionIndex index, NodeId node, std::set<FaultId>& attributed_faults) const;
  std::string describe_writer(const history::ObservedVersions::Write& write) const;
  std::string name_of(VersionIndex index, std::string_view noun_of_number = "write") const;
  metrics::Finding finding(const std::string& text, const Seen& seen, VersionIndex index, NodeId node) const;

  const scenario::ProgramConfig& programs_;
  const history::History& history_;
  const history::ObservedVersions& observed_;
  const history::Outages& outages_;
  bool hints_fit_;
  bool forgets_all_;
  bool has_initiator_;
};

/// Describes when `node` showed a write, and names each fault that hit it or the writer in the meantime. `at`
/// is `kNever` if the node never showed the write.
std::string arrival_in_words(const Context& context, VersionIndex index, NodeId node, Tick at);

}  // namespace hearsay::checks
