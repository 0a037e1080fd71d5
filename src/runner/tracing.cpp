#include "runner/tracing.hpp"

#include <utility>

#include "report/run/trace.hpp"
#include "runner/listening.hpp"

namespace hearsay::runner {
namespace {

/// Ends a run whose trace cannot be written.
class Tracing final : public EventObserver {
 public:
  Tracing(engine::Observer& observer, report::TraceWriter& writer)
      : EventObserver(observer, writer), writer_(writer) {}

  bool interrupted() override { return writer_.failed() || EventObserver::interrupted(); }

 private:
  report::TraceWriter& writer_;
};

}  // namespace

Run traced(Run run, TraceFile trace, std::optional<std::uint64_t> first_seed) {
  return [run = std::move(run), trace = std::move(trace), first_seed](const scenario::Scenario& scenario,
                                                                      engine::Observer& observer) {
    std::optional<std::uint32_t> number;
    if (first_seed) number = static_cast<std::uint32_t>(scenario.seed - *first_seed);
    report::TraceWriter writer(trace.file, trace.name, scenario, number);
    Tracing tracing(observer, writer);
    metrics::Outcome outcome;
    try {
      outcome = run(scenario, tracing);
    } catch (...) {
      writer.flush();
      throw;
    }
    writer.finish();
    return outcome;
  };
}

}  // namespace hearsay::runner
