#include "harness/maelstrom/silence.hpp"

#include <fmt/format.h>

#include <sstream>

#include "base/formatting.hpp"
#include "base/inherited_variables.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "harness/maelstrom/protocol.hpp"

namespace hearsay::harness {
namespace {

/// Whether `lines` contains a message that is spread over several lines, or has no final newline. No complete
/// line in `lines` is a message by itself.
bool has_spread_message(std::string_view lines) try {
  const std::size_t begin = lines.starts_with('{') ? 0 : lines.find("\n{");
  if (begin == std::string_view::npos) return false;
  std::istringstream rest{std::string(lines.substr(begin))};
  Json first;
  rest >> first;
  return first.contains("body");
} catch (const Json::exception&) {
  return false;
}

/// Describes the protocol error that the node's output shows, or returns an empty string.
std::string protocol_error_in_output(const Symptoms& seen) {
  if (has_spread_message(seen.malformed_lines + seen.unfinished))
    return seen.malformed_lines.contains('{')
               ? "it writes its JSON over several lines; each message must be one line, so do not indent it"
               : "it wrote JSON without a newline; each message must end with one";
  if (!seen.misdirected.empty()) return seen.misdirected;
  if (seen.responds_at_exit)
    return "its answer came only when its input ended; it must read line by line, and flush its output after "
           "each message";
  return "";
}

}  // namespace

Silence explain_silence(std::string_view program, const Symptoms& seen) {
  const std::string request = quote(seen.request);
  const std::string log = seen.log.empty() ? "" : fmt::format("; it says: \"{}\"", printable(seen.log));
  if (seen.port != 0)
    return {fmt::format("{} listens on port {}: it is an HTTP or TCP server; Hearsay tests a server only in "
                        "virtual time, and only with a description in [nodes]",
                        program, seen.port),
            true};
  if (!seen.refusal.empty())
    return {fmt::format("{} answered {} with the error {}", program, request, shortened(seen.refusal)), true};
  const std::string protocol_error = protocol_error_in_output(seen);
  if (!protocol_error.empty())
    return {fmt::format("{} did not answer {}: {}", program, request, protocol_error), true};
  if (!seen.ended.empty())
    return {fmt::format("{} {} before it answered {}{}\n{}", program, seen.ended, request, log,
                        kHowToPassVariables),
            false};
  const std::string_view line =
      std::string_view(seen.malformed_lines).substr(0, seen.malformed_lines.find('\n'));
  const std::string_view wrote = line.empty() ? std::string_view(seen.unfinished) : line;
  std::string text =
      fmt::format("{} did not answer {} within {}", program, request, format_duration(seen.waited));
  if (!wrote.empty())
    text += fmt::format(", but wrote {}, which is not JSON with \"dest\" and \"body\"", quoted_output(wrote));
  text += log;
  if (wrote.empty() && seen.request == "init")
    text += "; it must write each answer at once: does it flush its output?";
  return {text, wrote.starts_with('{')};
}

}  // namespace hearsay::harness
