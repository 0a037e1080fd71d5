#include "results/report/journal.hpp"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <nlohmann/json.hpp>

#include "base/unicode.hpp"

namespace hearsay::report {

std::string message_lines(const measure::Journal& journal, const scenario::Scenario& scenario) {
  constexpr std::array kEnds = {"under way", "delivered", "dropped", "failed"};
  std::string text;
  for (std::size_t number = 0; const measure::Journal::Message& message : journal.messages) {
    nlohmann::ordered_json line = {
        {"number", ++number},   {"t_us", message.sent},
        {"from", message.from}, {"to", message.to},
        {"type", message.type}, {"end", kEnds.at(static_cast<std::size_t>(message.end))}};
    if (message.ended != kNever) line["end_us"] = message.ended;
    if (message.fault != kGoesOn) line["fault"] = scenario.faults.at(message.fault - 1U).name;
    if (message.is_copy) line["copy"] = true;
    if (message.connection.is_event()) line["connection"] = message.connection.verb();
    if (!journal.has_packets) {
      line["body"] = nlohmann::ordered_json::parse(message.body, nullptr, false);
    } else if (printable(message.body, "\r\n\t") == message.body) {
      line["text"] = message.body;
    } else {
      std::string hex;
      for (const char byte : message.body) hex += fmt::format("{:02x}", static_cast<unsigned char>(byte));
      line["hex"] = hex;
    }
    text += line.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + '\n';
  }
  return text;
}

std::string timed_log(const measure::Journal& journal, NodeId node) {
  std::string text;
  for (const measure::Journal::Line& line : journal.lines)
    if (line.node == node)
      text += fmt::format("{:12.6f}  {}\n", static_cast<double>(line.at) / kSecond, line.text);
  return text;
}

}  // namespace hearsay::report
