#include "report/masking.hpp"

#include "base/secret_mask.hpp"

namespace hearsay::report {

std::string masked_file(std::string_view format, std::string text) {
  // A scenario must still run, so it has references instead. Packets are masked when they are captured.
  const SecretMask mask = secret_mask();
  if (mask.is_empty() || format == "toml" || format == "orig" || format == "pcap") return text;
  if (format != "json" && format != "jsonl") return mask.text(text, SecretMask::Scope::report);
  // Hearsay reads these values back, and compares or runs them.
  return mask.json(text, SecretMask::Scope::report,
                   [](std::string_view key) { return key != "scenario" && key != "mark" && key != "frame"; });
}

}  // namespace hearsay::report
