// Compares the commit counter with a simple model that checks all its sets in each instant.

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <set>
#include <vector>

#include "metrics/commit_counter.hpp"

namespace hearsay::metrics {
namespace {

constexpr NodeId kNodes = 4;
constexpr Duration kShortDeadline = 25;

class Model {
 public:
  explicit Model(RequiredNodes required) : required_(required) {
    for (NodeId node = 0; node < kNodes; ++node) up_.insert(node);
  }

  void open(Tick published) { versions_.push_back({.published = published}); }
  bool is_up(NodeId node) const { return up_.contains(node); }
  bool holds(VersionIndex slot, NodeId node) const { return versions_[slot].holders.contains(node); }

  void learn(VersionIndex slot, NodeId node) { versions_[slot].holders.insert(node); }
  void wipe(NodeId node) {
    for (Entry& version : versions_) version.holders.erase(node);
  }
  void turn(NodeId node) {
    if (up_.erase(node) == 0) up_.insert(node);
  }

  void commit(Tick at) {
    for (Entry& version : versions_)
      if (version.committed == kNever && at <= version.published + kShortDeadline && required() > 0 &&
          holding(version) == required())
        version.committed = at;
  }

  double coverage(VersionIndex slot) const {
    if (required() == 0) return static_cast<double>(versions_[slot].holders.size()) / kNodes;
    return static_cast<double>(holding(versions_[slot])) / static_cast<double>(required());
  }

  void expect(VersionIndex slot, const VersionRecord& record) const {
    RC_ASSERT(record.committed == versions_[slot].committed);
    RC_ASSERT((record.end == VersionEnd::committed) == (record.committed != kNever));
    RC_ASSERT(record.required == required());
    RC_ASSERT(record.holding == holding(versions_[slot]));
    RC_ASSERT(record.coverage.value() == coverage(slot));
  }

 private:
  struct Entry {
    Tick published = 0;
    Tick committed = kNever;
    std::set<NodeId> holders = {};
  };

  bool must_hold(NodeId node) const { return required_ == RequiredNodes::every_node || is_up(node); }
  std::size_t required() const { return required_ == RequiredNodes::every_node ? kNodes : up_.size(); }
  std::size_t holding(const Entry& version) const {
    std::size_t count = 0;
    for (const NodeId node : version.holders) count += must_hold(node) ? 1 : 0;
    return count;
  }

  RequiredNodes required_;
  std::set<NodeId> up_;
  std::vector<Entry> versions_;
};

/// The ledger and the model, with the same input.
class Both {
 public:
  explicit Both(RequiredNodes required) : ledger_(kNodes, required, kShortDeadline), model_(required) {}

  void open(Tick now) {
    ledger_.open(static_cast<Version>(ledger_.count_opened()) + 1, now);
    model_.open(now);
  }

  void tell(VersionIndex slot, NodeId node, Tick now) {
    if (!model_.is_up(node) || model_.holds(slot, node) || ledger_.is_settled(slot)) return;
    ledger_.record_delivery(slot, node, now);
    model_.learn(slot, node);
    model_.commit(now);
  }

  void turn(NodeId node) {
    model_.is_up(node) ? ledger_.record_down(node) : ledger_.record_up(node);
    model_.turn(node);
  }

  void wipe(NodeId node) {
    ledger_.record_wipe(node);
    model_.wipe(node);
  }

  void changed(Tick now) {
    ledger_.commit_due(now);
    model_.commit(now);
  }

  void release(VersionIndex slot, Tick now) {
    ledger_.settle(slot, now);
    ledger_.release(slot, true);
  }

  void expect_equal_coverage(Tick now) {
    Outcome outcome;
    ledger_.close(now, false, outcome);
    for (VersionIndex slot = 0; slot < outcome.versions.size(); ++slot)
      RC_ASSERT(outcome.versions[slot].coverage.value() == model_.coverage(slot));
  }

  void expect_equal(Tick now) {
    Outcome outcome;
    ledger_.close(now, false, outcome);
    for (VersionIndex slot = 0; slot < outcome.versions.size(); ++slot)
      model_.expect(slot, outcome.versions[slot]);
  }

 private:
  CommitCounter ledger_;
  Model model_;
};

void step(Both& both, Tick now) {
  const auto node = *rc::gen::inRange<NodeId>(0, kNodes);
  switch (*rc::gen::weightedElement<int>({{8, 0}, {2, 1}, {1, 2}, {1, 3}})) {
    case 0:
      return both.tell(*rc::gen::inRange<VersionIndex>(0, 2), node, now);
    case 1:
      both.turn(node);
      break;
    case 2:
      both.wipe(node);
      break;
    default:
      both.turn(node);
      both.turn((node + 1) % kNodes);
      break;
  }
  both.changed(now);
}

RC_GTEST_PROP(Ledger, CommitsAsAModelOfPlainSetsDoes, ()) {
  Both both(*rc::gen::element(RequiredNodes::every_node, RequiredNodes::nodes_up));
  both.open(0);
  both.open(5);
  const Tick end = *rc::gen::inRange(1, 60);
  for (Tick now = 6; now < end; ++now) step(both, now);
  both.expect_equal(end);
}

RC_GTEST_PROP(Ledger, CoverageOfReleasedVersionsFollowsTheNodesToTheEnd, ()) {
  Both both(*rc::gen::element(RequiredNodes::every_node, RequiredNodes::nodes_up));
  both.open(0);
  both.open(5);
  const VersionIndex first = *rc::gen::inRange<VersionIndex>(0, 2);
  for (Tick now = 6; now < 36; ++now) {
    if (now == 20) both.release(first, now);
    if (now == 28) both.release(1 - first, now);
    step(both, now);
  }
  both.expect_equal_coverage(36);
}

}  // namespace
}  // namespace hearsay::metrics
