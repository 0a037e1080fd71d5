#pragma once

// Says from a history what was seen of a version that was acknowledged, and that nodes lack. It names a cause
// only if the run shows it. It uses the hints of messages only if they agree with all reads.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checks/check.hpp"

namespace hearsay::checks {

class LossAttribution {
 public:
  /// The history must be complete.
  explicit LossAttribution(const Context& context);

  /// For a version that no node holds in the end.
  metrics::Finding why_gone(VersionIndex index) const;

  /// For a version that these nodes lack, though others hold it.
  metrics::Finding why_missing(VersionIndex index, const std::vector<NodeId>& missing) const;

 private:
  /// What was seen, as a clause, and the moment that matters.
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
  std::string who_took(const history::ObservedVersions::Write& write) const;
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

/// Tells when a node showed a version, and names each fault that hit it or the writer meanwhile. With kNever,
/// it never did.
std::string arrival_in_words(const Context& context, VersionIndex index, NodeId node, Tick at);

}  // namespace hearsay::checks
