// Measures how long clients wait for the response to a write.

#include "checks/check.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kWriteLatency = "write_latency";

class WriteLatency final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    const auto* const write = std::get_if<history::Operation>(&record);
    if (write != nullptr && write->writes() && write->purpose == history::Purpose::load &&
        write->result != history::Operation::Result::open && write->completed != kNever)
      times_.add(write->completed - write->invoked);
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    if (times_.count > 0) run_result.measure(kWriteLatency) = times_;
  }

 private:
  metrics::MetricStats times_;
};

}  // namespace

Kind write_latency() {
  return {.name = "write latency",
          .metrics = {{.name = kWriteLatency,
                       .meaning = "the longest time until a write is acknowledged, is refused, or times out",
                       .plain = "time to acknowledge a write",
                       .unit = MetricSpec::Unit::time,
                       .total = MetricSpec::Total::max,
                       .zero = MetricSpec::Zero::never,
                       .none = "no write has ended",
                       .is_optional = true,
                       .is_compared = false}},
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario.programs.server && scenario.publish.versions > 0 &&
                       !scenario::generates_own_writes(scenario);
              },
          .make = make<WriteLatency>};
}

}  // namespace hearsay::checks
