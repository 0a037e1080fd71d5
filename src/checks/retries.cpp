// Warns about retries that never end, in Maelstrom programs. It inspects the second half of the recovery
// period, when all nodes have long had all writes. By then, heartbeats and anti-entropy repeat at most a few
// identical messages on each link. A node whose retries never end repeats many.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <unordered_map>
#include <utility>
#include <variant>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

class Retries final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    constexpr Duration kMinQuiet = 10 * kSecond;
    const history::PhaseChange& phase = history_.phase();
    const auto* message = std::get_if<history::Message>(&record);
    if (message == nullptr || message->body == nullptr || phase.until == kNever) return;
    recovery_period_ = phase.until - phase.at;
    if (recovery_period_ < kMinQuiet || message->at <= phase.until - recovery_period_ / 2 ||
        !history_.is_up(message->to) || message->body->contains("in_reply_to"))
      return;
    nlohmann::json body = *message->body;
    if (body.is_object()) body.erase("msg_id");  // A retry may have a new id.
    Link& link = links_[{message->from, message->to}];
    if (++link.times[std::hash<nlohmann::json>()(body)] == kTimes) ++link.repeated;
  }

  /// There is no warning if the run fails, since the program may then have a reason to keep retrying.
  void conclude(metrics::ProgramResult& run_result) const override {
    const auto link =
        std::ranges::find_if(links_, [](const auto& each) { return each.second.repeated >= kMany; });
    if (link == links_.end() || evaluate(context_.scenario, run_result.findings).has_new_failure()) return;
    const auto [from, to] = link->first;
    run_result.add(kWarning, {.text = fmt::format(
                                  "retries do not end: after {} without faults and clients, node {} still "
                                  "sends node {} the same {} messages again and again",
                                  format_time(recovery_period_), from, to, link->second.repeated),
                              .kind = kEndlessRetries,
                              .node = from});
  }

 private:
  static constexpr std::uint32_t kTimes = 3;
  static constexpr std::uint32_t kMany = 8;

  struct Link {
    // How often each message body was sent, by its hash. The map is never iterated, so its order does not
    // matter.
    std::unordered_map<std::size_t, std::uint32_t> times;
    std::uint32_t repeated = 0;  // The number of bodies that were sent at least `kTimes` times.
  };

  Duration recovery_period_ = 0;
  std::map<std::pair<NodeId, NodeId>, Link> links_;
};

}  // namespace

Kind retries() { return {.name = "retries", .make = make<Retries>}; }

}  // namespace hearsay::checks
