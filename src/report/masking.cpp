#include "report/masking.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "report/csv_field.hpp"
#include "report/markdown.hpp"
#include "scenario/given_secrets.hpp"

namespace hearsay::report {
namespace {

using scenario::SecretMask;

constexpr std::size_t kNowhere = std::string_view::npos;

/// Copies a text, and changes some parts of it. They must come in order.
class MaskedCopy {
 public:
  explicit MaskedCopy(std::string_view text) : rest_(text) { copy_.reserve(text.size()); }

  void replace(std::string_view part, std::string_view by) {
    const auto skipped = static_cast<std::size_t>(part.data() - rest_.data());
    copy_.append(rest_, 0, skipped).append(by);
    rest_.remove_prefix(skipped + part.size());
  }

  std::string finish() { return std::move(copy_.append(rest_)); }

 private:
  std::string_view rest_;
  std::string copy_;
};

/// What a string of JSON is.
enum class StringRole : std::uint8_t {
  text,
  word,     ///< mostly one of Hearsay's own words
  name,     ///< Programs compare it.
  command,  ///< It gets references.
  input,    ///< Hearsay runs or opens it.
  hex,
  all_text,  ///< These two also hold for all that an object has.
  all_names,
};

/// Only what programs read back is listed. All else is text.
StringRole role_of_member(std::string_view key) {
  static const std::map<std::string_view, StringRole> roles = [] {
    std::map<std::string_view, StringRole> all = {
        {"hex", StringRole::hex}, {"body", StringRole::all_text}, {"settings", StringRole::all_names}};
    for (const char* each : {"type", "event", "result", "verdict", "status", "reason", "world", "workload"})
      all[each] = StringRole::word;
    for (const char* each :
         {"schema",  "signature",  "same_as",  "found",  "bugs",    "kind",  "name",  "test",
          "row",     "stands_for", "check",    "figure", "metric",  "that",  "fault", "faults",
          "request", "by",         "symptoms", "end",    "urgency", "pairs", "label"})
      all[each] = StringRole::name;
    for (const char* each : {"repeat", "options", "against"}) all[each] = StringRole::command;
    for (const char* each : {"scenario", "file", "folder", "program", "maker", "build", "conditions", "mark",
                             "frame", "old_signatures"})
      all[each] = StringRole::input;
    return all;
  }();
  const auto found = roles.find(key);
  return found == roles.end() ? StringRole::text : found->second;
}

bool is_own_word(std::string_view text) {
  return std::ranges::all_of(text, [](char each) { return (each >= 'a' && each <= 'z') || each == '_'; });
}

std::string masked_hex(std::string_view digits, const SecretMask& mask) {
  std::string bytes(digits.size() / 2, '\0');
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    unsigned char byte = 0;
    std::from_chars(digits.data() + 2 * i, digits.data() + 2 * i + 2, byte, 16);
    bytes[i] = static_cast<char>(byte);
  }
  const std::string masked = mask.bytes(bytes);
  std::string result(digits);
  for (std::size_t i = 0; i < bytes.size(); ++i)
    if (masked[i] != bytes[i]) result.replace(2 * i, 2, "2a");
  return result;
}

std::string masked_string(std::string_view text, StringRole role, const SecretMask& mask) {
  switch (role) {
    case StringRole::text:
    case StringRole::all_text:
      return mask.text(text);
    case StringRole::word:
      return is_own_word(text) ? std::string(text) : mask.text(text);
    case StringRole::name:
    case StringRole::all_names:
      return is_own_word(text) ? std::string(text) : mask.name(text);
    case StringRole::command:
      return scenario::concealed_options(text);
    case StringRole::hex:
      return masked_hex(text, mask);
    case StringRole::input:
      break;
  }
  return std::string(text);
}

/// Returns the string that begins at this quote, with both quotes.
std::string_view json_string_at(std::string_view json, std::size_t begin) {
  std::size_t end = begin + 1;
  while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2U : 1U;
  return json.substr(begin, end + 1 - begin);
}

/// Changes only strings, so numbers and the layout stay. It also takes lines of JSON.
std::string masked_json(std::string_view json, const SecretMask& mask) {
  MaskedCopy copy(json);
  std::vector outer = {StringRole::text};
  StringRole role = StringRole::text;  // of the next value
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] == '{' || json[at] == '[') outer.push_back(role);
    if ((json[at] == '}' || json[at] == ']') && outer.size() > 1) {
      role = outer.back();
      outer.pop_back();
    }
    if (json[at] != '"') continue;
    const std::string_view quoted = json_string_at(json, at);
    at += quoted.size() - 1;
    std::string_view text = quoted.substr(1, quoted.size() - 2);
    StringRole own = role;
    if (json.substr(at + 1).starts_with(':')) {
      role = outer.back() >= StringRole::all_text ? outer.back() : role_of_member(text);
      own = outer.back() == StringRole::all_text ? StringRole::text : StringRole::name;
    }
    std::string unescaped;
    if (text.contains('\\')) text = unescaped = nlohmann::json::parse(quoted).get<std::string>();
    if (const std::string masked = masked_string(text, own, mask); masked != text)
      copy.replace(quoted,
                   nlohmann::json(masked).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  }
  return copy.finish();
}

/// Its cells are numbers and names.
std::string masked_csv(std::string_view csv, const SecretMask& mask) {
  MaskedCopy copy(csv);
  for (std::size_t begin = 0, end = 0; begin < csv.size(); begin = ++end) {
    std::string text;
    for (bool is_quoted = false;
         end < csv.size() && (is_quoted || !std::string_view(",\r\n").contains(csv[end])); ++end) {
      if (csv[end] == '"') is_quoted = !is_quoted;
      if (csv[end] != '"' || (is_quoted && end > begin)) text += csv[end];
    }
    if (text.find_first_not_of("0123456789.-") == kNowhere) continue;
    if (const std::string masked = masked_string(text, StringRole::name, mask); masked != text)
      copy.replace(csv.substr(begin, end - begin), csv_field(masked));
  }
  return copy.finish();
}

/// Masks the text of an element or of an attribute. Entities stay whole.
void mask_markup_text(std::string_view part, bool is_prose, const SecretMask& mask, MaskedCopy& copy) {
  static constexpr std::array<std::pair<char, std::string_view>, 7> kEntities = {{{'&', "&amp;"},
                                                                                  {'<', "&lt;"},
                                                                                  {'>', "&gt;"},
                                                                                  {'"', "&quot;"},
                                                                                  {'\n', "&#10;"},
                                                                                  {'\r', "&#13;"},
                                                                                  {'\t', "&#09;"}}};
  std::string text;
  std::string escaped;  // the letters that the part has as entities
  for (std::string_view rest = part; !rest.empty();) {
    const auto* const entity = std::ranges::find_if(
        kEntities, [&](const auto& each) { return rest.front() == '&' && rest.starts_with(each.second); });
    const bool is_entity = entity != kEntities.end();
    text += is_entity ? entity->first : rest.front();
    if (is_entity && !escaped.contains(entity->first)) escaped += entity->first;
    rest.remove_prefix(is_entity ? entity->second.size() : 1);
  }
  const std::string masked = is_prose ? mask.prose(text) : mask.name(text);
  if (masked == text) return;
  std::string written;
  for (const char letter : masked)
    if (escaped.contains(letter))
      written += std::ranges::find(kEntities, letter, [](const auto& each) { return each.first; })->second;
    else
      written += letter;
  copy.replace(part, written);
}

/// XML, SVG and HTML. Tags, links, styles and scripts stay. Most attributes are names or coordinates.
std::string masked_markup(std::string_view markup, const SecretMask& mask) {
  constexpr std::array<std::string_view, 4> kWithProse = {"name=", "message=", "value=", "title="};
  MaskedCopy copy(markup);
  for (std::size_t at = 0; at < markup.size(); ++at) {
    const std::size_t tag = std::min(markup.find('<', at), markup.size());
    mask_markup_text(markup.substr(at, tag - at), true, mask, copy);
    at = tag;
    for (const std::string_view code : {"style", "script"})
      if (tag < markup.size() && markup.substr(tag + 1).starts_with(code))
        at = markup.find("</" + std::string(code), tag);
    while ((at = markup.find_first_of("\">", at)) != kNowhere && markup[at] == '"') {
      const auto is_of = [&](std::string_view attribute) {
        return markup.substr(0, at).ends_with(attribute);
      };
      const std::size_t end = std::min(markup.find('"', at + 1), markup.size());
      if (!is_of("href=") && !is_of("file="))
        mask_markup_text(markup.substr(at + 1, end - at - 1), std::ranges::any_of(kWithProse, is_of), mask,
                         copy);
      at = end + 1;
    }
    if (at == kNowhere) break;
  }
  return copy.finish();
}

/// Outside of blocks of code, the stars are escaped.
std::string masked_markdown(std::string_view text, const SecretMask& mask) {
  std::string masked;
  while (!text.empty()) {
    const std::size_t begin = std::min(text.find("\n```"), text.size());
    const std::string fence(text.substr(begin, text.find('\n', begin + 1) - begin));
    const std::size_t last = text.find(fence + '\n', begin + 1);
    const std::size_t end = last == kNowhere ? text.size() : last + fence.size();
    masked += mask.prose(text.substr(0, begin), markdown_text(SecretMask::kStars));
    masked += mask.prose(text.substr(begin, end - begin));
    text.remove_prefix(end);
  }
  return masked;
}

/// Overwrites only the payloads of UDP and TCP. The file has raw IP, in network order, and no checksums of
/// payloads.
std::string masked_pcap(std::string pcap, const SecretMask& mask) {
  constexpr std::size_t kFileHeader = 24;
  constexpr std::size_t kRecordHeader = 16;
  constexpr std::size_t kUdp = 17;
  const auto byte = [&](std::size_t at) -> std::size_t { return static_cast<unsigned char>(pcap.at(at)); };
  for (std::size_t ip = kFileHeader + kRecordHeader; ip < pcap.size();) {
    const std::size_t end = ip + (byte(ip - 7) << 16 | byte(ip - 6) << 8 | byte(ip - 5));
    const bool is_v4 = byte(ip) >> 4 == 4;
    std::size_t at = ip + (is_v4 ? 20 : 40);
    at += byte(ip + (is_v4 ? 9 : 6)) == kUdp ? 8 : 4 * (byte(at + 12) >> 4);
    pcap.replace(at, end - at, mask.bytes(std::string_view(pcap).substr(at, end - at)));
    ip = end + kRecordHeader;
  }
  return pcap;
}

}  // namespace

std::string masked_file(std::string_view format, std::string text, const SecretMask& mask) {
  if (mask.is_empty() || format == "toml" || format == "orig") return text;
  if (format == "json" || format == "jsonl") return masked_json(text, mask);
  if (format == "junit" || format == "xml" || format == "html" || format == "svg")
    return masked_markup(text, mask);
  if (format == "markdown" || format == "md") return masked_markdown(text, mask);
  if (format == "csv") return masked_csv(text, mask);
  if (format == "pcap") return masked_pcap(std::move(text), mask);
  return format == "digest" ? mask.name(text) : mask.text(text);
}

}  // namespace hearsay::report
