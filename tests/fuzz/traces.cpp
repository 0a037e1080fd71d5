// Whatever a program prints as it crashes, the reader of traces stays within those lines.

#include <csignal>
#include <cstdlib>
#include <string_view>

#include "checks/traces/crash_report.hpp"
#include "tests/fuzz/lines.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using hearsay::ProcessExit;
  const std::vector<std::string> lines = lines_of_input(data, size);
  const std::vector<std::string_view> views(lines.begin(), lines.end());
  for (const ProcessExit& ending :
       {ProcessExit{ProcessExit::Cause::status, "", 1}, ProcessExit{ProcessExit::Cause::status, "", 2},
        ProcessExit{ProcessExit::Cause::status, "", 101},
        ProcessExit{ProcessExit::Cause::signal, "", SIGABRT}})
    if (const auto report = hearsay::checks::crash_report_of(ending, views); report && report->lines.empty())
      std::abort();
  for (const hearsay::checks::Trace& trace : hearsay::checks::survived_traces_in(views))
    if (trace.first_line >= lines.size()) std::abort();
  return 0;
}
