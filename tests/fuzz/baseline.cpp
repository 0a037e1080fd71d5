// Any text is a baseline, or gives an InputError that says something. A baseline that was read survives being
// written and read again, as `check --update` does with the scenarios that it does not measure.

#include "store/baseline/baseline.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/errors.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace baseline = hearsay::baseline;
  baseline::Baseline read;
  try {
    read = baseline::read_text(std::string(data, data + size), "fuzz.json");
  } catch (const hearsay::InputError& error) {
    if (std::string_view(error.what()).empty()) std::abort();
    return 0;
  }
  const std::string written = baseline::to_text(read);
  if (baseline::to_text(baseline::read_text(written, "written.json")) != written) std::abort();
  return 0;
}
