#include "report/masking.hpp"

#include "base/secret_mask.hpp"

namespace hearsay::report {

std::string masked_file(std::string_view format, std::string text) {
  // Leave scenario files ("toml", "orig") alone: they must still run, so they have references to secrets
  // instead of masks. Packets in a pcap file were already masked on capture.
  const SecretMask mask = secret_mask();
  if (mask.is_empty() || format == "toml" || format == "orig" || format == "pcap") return text;
  if (format != "json" && format != "jsonl") return mask.text(text, SecretMask::Scope::report);
  // Do not mask the values of these keys, since Hearsay reads them back to compare or run them.
  return mask.json(text, SecretMask::Scope::report,
                   [](std::string_view key) { return key != "scenario" && key != "mark" && key != "frame"; });
}

}  // namespace hearsay::report
