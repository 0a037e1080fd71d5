#pragma once

#include "report/run/trace.hpp"
#include "runner/listening.hpp"

namespace hearsay::runner {

/// An observer that writes the events of one run to a trace. It interrupts the run if the trace cannot be
/// written.
class Tracing final : public EventObserver {
 public:
  Tracing(engine::Observer& observer, report::TraceWriter& writer)
      : EventObserver(observer, writer), writer_(writer) {}

  bool interrupted() override { return writer_.failed() || EventObserver::interrupted(); }

 private:
  report::TraceWriter& writer_;
};

}  // namespace hearsay::runner
