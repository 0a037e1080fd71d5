// Checks that nodes respond to client requests. A request without a response may or may not have taken
// effect, so it only warns. But a program fails if it accepts no write at all in a run without faults.

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "workload/generator.hpp"

namespace hearsay::checks {
namespace {

class ResponseCheck final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    const auto* operation = std::get_if<Operation>(&record);
    if (operation == nullptr) return;
    const bool has_failed = operation->result == Operation::Result::failed;
    if (operation->purpose == history::Purpose::last)
      last_errors_[operation->node] = has_failed ? operation->error : "";
    if (operation->purpose != history::Purpose::load) return;
    if (operation->result == Operation::Result::open)
      open_.emplace(operation->number, *operation);
    else
      open_.erase(operation->number);
    if (has_failed && operation->writes() && refusal_.empty())
      refusal_ = fmt::format("node {} {}", operation->node, operation->error);
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    const auto is_first = [&] { return run_result.count_of(kCrashes) == 0; };
    const bool has_none = history_.observed_versions().acknowledged() == 0;
    const std::string_view of_writes =
        has_none && context_.scenario.faults.empty() && is_first() ? kCrashes : kWarning;
    add_unanswered(true, of_writes, run_result);
    add_unanswered(false, kWarning, run_result);
    if (has_none && !refusal_.empty() && is_first())
      run_result.add(of_writes, {.text = "no node accepted any write: " + refusal_, .kind = kWritesRefused});
    for (const auto& [node, error] : last_errors_)
      if (!error.empty() && history_.is_up(node) &&
          history_.observed_versions().holder(node).unobserved_until == kNever)
        run_result.add(
            kCrashes,
            {.text = fmt::format("node {} answered the last read, again and again, with {}", node, error),
             .kind = kUnreadable,
             .node = node,
             .at = history_.phase().at,
             .scope = {{metrics::Symptom::silence}},
             .counts_as = kUnreadable.name});
  }

 private:
  using Operation = history::Operation;

  void add_unanswered(bool writes, std::string_view metric, metrics::ProgramResult& run_result) const {
    const auto is_unanswered = [&](const auto& each) {
      return each.second.writes() == writes &&
             history_.phase().at - each.second.invoked >= workload::kClientWaits;
    };
    const auto count = static_cast<std::uint64_t>(std::ranges::count_if(open_, is_unanswered));
    if (count == 0) return;
    const Operation& first = std::ranges::find_if(open_, is_unanswered)->second;
    const history::Hint* stray = writes ? history_.hint(first.node, history::Hint::About::answers) : nullptr;
    const metrics::FindingKind& kind = writes ? kWriteUnanswered : kReadUnanswered;
    run_result.add(
        metric,
        {.text = fmt::format("{} never got an answer. {} went to node {} at {}{}",
                             format_count(count, writes ? "write" : "read"), count == 1 ? "It" : "The first",
                             first.node, format_time(first.invoked), stray == nullptr ? "" : stray->text),
         .kind = stray == nullptr ? kind : stray->kind,
         .node = first.node,
         .at = first.invoked});
  }

  std::map<std::uint64_t, Operation> open_;  // The operations without a response, by `Operation::number`.
  std::string refusal_;                      // Describes the first response that refused a write.
  // By node: the error of its latest attempt at the final read, or "".
  std::map<NodeId, std::string> last_errors_;
};

}  // namespace

Kind answers() { return {.name = "answers", .make = make<ResponseCheck>}; }

}  // namespace hearsay::checks
