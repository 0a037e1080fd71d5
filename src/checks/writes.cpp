// Checks that nodes accept writes. They may refuse writes while faults are active. Afterwards, as many nodes
// must accept writes as in a run without faults.

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "checks/request_results.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kStaysReadOnly = "read_only";

class Writes final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    using Result = history::Operation::Result;
    const auto* write = std::get_if<history::Operation>(&record);
    if (write == nullptr || !write->writes()) return;
    if (write->purpose == history::Purpose::after) {
      if (write->result == Result::ok) accepting_nodes_.insert(write->node);
      if (std::string& error = errors_[write->node]; write->result == Result::failed) error = write->error;
      last_ = write->invoked;
      return;
    }
    if (write->result == Result::ok) taken_[write->node] = write->invoked;
    if (write->deletes && write->result == Result::ok) has_deleted_ = true;
    if (write->result == Result::failed && write->deletes) {
      failed_deletes_.push_back(*write);
      had_to_delete_ |= !history_.disturbances().has_any() && serves_key_of(*write);
    } else if (write->result == Result::failed && !first_refusal_) {
      first_refusal_ = *write;
    }
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    if (context_.scenario.publish.versions == 0) return;
    const std::uint64_t taken = history_.observed_versions().acknowledged();
    run_result.unanswered = context_.scenario.publish.versions - taken;
    // Failed deletes do not count, since the key may have been absent.
    const std::uint64_t all = context_.scenario.publish.versions - failed_deletes_.size();
    if (has_deleted_)
      note_request_succeeded(run_result, "delete");
    else if ((had_to_delete_ || failed_deletes_.size() > 3) && taken > 0)
      note_request_failed(
          run_result, "delete",
          fmt::format("\"delete\" in [nodes] failed {}, and never succeeded: {}",
                      format_count(failed_deletes_.size(), "time"), failed_deletes_.back().error));
    run_result.measure(kRefused) = {all, static_cast<std::int64_t>(all - taken), taken == 0 ? 1 : 0,
                                    taken < all ? 1 : 0};
    if (taken == all) return;
    metrics::Finding finding = {.text = fmt::format("nodes acknowledged {} of {} writes", taken, all),
                                .kind = kWritesRefused};
    if (first_refusal_) {
      finding.text +=
          fmt::format(". The first failed at node {}: {}", first_refusal_->node, first_refusal_->error);
      finding.node = first_refusal_->node;
      finding.at = first_refusal_->invoked;
    }
    if (observed_.versions() < context_.scenario.publish.versions)
      finding.text += fmt::format(". Clients had the time to send only {}", observed_.versions());
    run_result.add(kRefused, finding);
    finding.text = "without any fault, " + finding.text;
    if (taken > 0 && first_refusal_ && context_.scenario.faults.empty()) run_result.add(kWarning, finding);
  }

  /// Only the number of nodes that accept writes counts, since a failover may have changed which nodes do.
  void finish(metrics::ProgramResult& run_result) const override {
    if (history_.phase().phase != history::Phase::after || errors_.empty() || run_result.cut_short ||
        context_.scenario.faults.empty()) {
      for (const std::string_view metric : {kStaysReadOnly, kFewerWriters})
        run_result.cannot_evaluate(metric, run_result.cut_short ? why_cut_short(run_result)
                                           : context_.scenario.faults.empty()
                                               ? "the run has no faults"
                                               : "clients did not write again");
      return;
    }
    const NodeId before = history_.phase().writers;
    if (before == 0 && accepting_nodes_.empty())
      run_result.add(kWarning,
                     {.text = fmt::format("no node takes the last writes, and none does without faults: {}",
                                          why(errors_.begin()->second)),
                      .kind = kWritesRefused});
    const std::size_t expected = std::min<std::size_t>(before, errors_.size());
    std::size_t missing = expected - std::min(expected, accepting_nodes_.size());
    for (const auto& [node, error] : errors_) {
      if (missing == 0 || accepting_nodes_.contains(node)) continue;
      --missing;
      run_result.add(kStaysReadOnly,
                     {.text = fmt::format("node {} still accepts no write at {}: {}. Writes now "
                                          "succeed at {}; without faults, they succeed at {}",
                                          node, format_time(last_), why(error),
                                          format_count(accepting_nodes_.size(), "node"), before),
                      .kind = kReadOnly,
                      .node = node,
                      .scope = {{metrics::Symptom::refusal},
                                {{accepting_nodes_.empty() ? kInitiator : node}},
                                taken_.contains(node) ? taken_.at(node) : 0,
                                last_}});
    }
  }

 private:
  bool serves_key_of(const history::Operation& write) const {
    const auto key = history_.entries().keys().find(write.key);
    return key != history_.entries().keys().end() &&
           !history::Entries::served(key->second, write.node).empty();
  }

  static std::string why(const std::string& error) { return error.empty() ? "no answer comes" : error; }

  std::optional<history::Operation> first_refusal_;
  std::vector<history::Operation> failed_deletes_;
  bool has_deleted_ = false;
  bool had_to_delete_ = false;    // Whether a delete failed before any fault, at a node that served its key.
  std::map<NodeId, Tick> taken_;  // By node: when it last accepted a write.

  // The next fields describe the new writes, which clients make after the final read.
  std::set<NodeId> accepting_nodes_;
  std::map<NodeId, std::string> errors_;
  Tick last_ = 0;
};

}  // namespace

Kind writes() {
  return {
      .name = "writes",
      .metrics = {{.name = kRefused,
                   .meaning = "the fraction of the writes that no node acknowledged",
                   .plain = "failed writes",
                   .unit = MetricSpec::Unit::share,
                   .zero = MetricSpec::Zero::never,
                   .title = "The first write that failed"},
                  {.name = kStaysReadOnly,
                   .meaning = "how many fewer nodes take writes long after the faults than without faults",
                   .plain = "nodes take writes after the faults",
                   .may_recover = true,
                   .title = "Node {node} takes no writes",
                   .is_optional = true},
                  advisory(kFewerWriters,
                           "the same as \"read_only\", if it happens only while a node is permanently down",
                           "a dead node blocks no writes",
                           "Node {node} takes no writes while another is dead")},
      .applies = scenario::has_last_writes,
      .make = make<Writes>,
      .subject = "writes after the faults",
      .request = "write"};
}

}  // namespace hearsay::checks
