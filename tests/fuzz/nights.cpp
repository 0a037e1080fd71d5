// Any text is a file of nights, or gives an InputError. A file that was read can be shown, and survives being
// written and read again.

#include "results/report/nights.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "base/errors.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace report = hearsay::report;
  report::Nights read;
  try {
    read = report::parse_nights(std::string(data, data + size), "fuzz.json");
  } catch (const hearsay::InputError&) {
    return 0;
  }
  if (report::to_text(read, 80).empty() != read.trends().empty() || report::to_html(read, {}).empty())
    std::abort();
  const std::string written = report::to_json(read);
  if (report::to_json(report::parse_nights(written, "written.json")) != written) std::abort();
  return 0;
}
