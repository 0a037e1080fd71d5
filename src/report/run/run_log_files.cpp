#include "report/run/run_log_files.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <nlohmann/json.hpp>

#include "base/unicode.hpp"

namespace hearsay::report {
namespace {

/// Appends the member "hex" to the object at the end of `json`. This bypasses the JSON library, which would
/// needlessly check each digit for escaping.
void add_hex_member(std::string_view bytes, std::string& json) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  json.back() = ',';
  json += R"("hex":")";
  std::size_t at = json.size();
  json.resize(at + 2 * bytes.size());
  for (const char byte : bytes) {
    json[at++] = kDigits[static_cast<unsigned char>(byte) / 16];
    json[at++] = kDigits[static_cast<unsigned char>(byte) % 16];
  }
  json += "\"}";
}

}  // namespace

std::string message_lines(const metrics::RunLog& run_log, const scenario::Scenario& scenario) {
  std::string text;
  for (std::size_t number = 0; const metrics::RunLog::Message& message : run_log.messages) {
    nlohmann::ordered_json line = {{"number", ++number},   {"t_us", message.sent},
                                   {"from", message.from}, {"to", message.to},
                                   {"type", message.type}, {"end", message.end_in_words()}};
    if (message.ended != kNever) line["end_us"] = message.ended;
    if (message.fault != kNoFault) line["fault"] = scenario.faults.at(message.fault - 1U).name;
    if (message.is_copy) line["copy"] = true;
    if (message.connection.is_event()) line["connection"] = message.connection.verb();
    const bool is_binary = run_log.has_packets && !is_printable(message.body, "\r\n\t");
    if (!run_log.has_packets)
      line["body"] = nlohmann::ordered_json::parse(message.body, nullptr, false);
    else if (!is_binary)
      line["text"] = message.body;
    text += line.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
    if (is_binary) add_hex_member(message.body, text);
    text += '\n';
  }
  return text;
}

std::string timed_log(const metrics::RunLog& run_log, NodeId node) {
  std::string text;
  for (const metrics::RunLog::Line& line : run_log.lines)
    if (line.node == node)
      text += fmt::format("{:12.6f}  {}\n", static_cast<double>(line.at) / kSecond, line.text);
  return text;
}

}  // namespace hearsay::report
