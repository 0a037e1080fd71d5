// Any text is a file of nights, or gives an InputError. A file that was read can be shown, and survives being
// written and read again.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "base/errors.hpp"
#include "report/search/result.hpp"
#include "store/record/files.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace record = hearsay::record;
  record::Nights read;
  try {
    read = record::parse_nights(std::string(data, data + size), "fuzz.json");
  } catch (const hearsay::InputError&) {
    return 0;
  }
  const std::vector<record::NightHistory> histories = record::histories_of(read);
  if ((hearsay::report::to_text(histories, 80) + hearsay::report::to_html(read, histories, "")).empty())
    std::abort();
  const std::string written = record::to_json(read);
  if (record::to_json(record::parse_nights(written, "written.json")) != written) std::abort();
  return 0;
}
