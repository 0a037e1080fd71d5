#include "history/json_log.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/json_text.hpp"
#include "base/text.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::history {
namespace {

std::string dumped_value(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

void add_log_fields(const nlohmann::json& object, const std::string& path, LogFields& fields) {
  static const scenario::Pattern time(
      R"(^(?:@?[tT]ime(?:stamp|Stamp|Millis)?|@?t|ts|T|date(?:time)?|asctime)$)");
  for (const auto& [key, value] : object.items())
    if (path.empty() && time.is_in(key))
      continue;
    else if (value.is_object())
      add_log_fields(value, path + step_to_key(key), fields);
    else
      fields[path + step_to_key(key)] = {value.is_string() ? value.get<std::string>() : dumped_value(value),
                                         dumped_value(value)};
}

}  // namespace

std::string step_to_key(const std::string& key) {
  static const scenario::Pattern plain(R"(^[A-Za-z_]\w*$)");
  return '.' + (plain.is_in(key) ? key : dumped_value(key));
}

LogFields fields_of_line(std::string_view line) {
  constexpr std::size_t kMaxDepth = 20;
  line = trimmed(line);
  if (!line.starts_with('{') || !line.ends_with('}') || extent_of_json(line).depth > kMaxDepth) return {};
  LogFields fields;
  if (const auto object = nlohmann::json::parse(line, nullptr, false); object.is_object())
    add_log_fields(object, "", fields);
  return fields;
}

std::string path_of_message(const LogFields& fields) {
  for (const char* const path : {".msg", ".message", R"(."@message")", ".fields.message", ".M", ".event"})
    if (fields.contains(path)) return path;
  return "";
}

std::string readable_line(std::string_view line) {
  static const scenario::Pattern level(R"~(^\."?@?(?:level(?:name)?|severity|L)"?$)~");
  const LogFields fields = fields_of_line(line);
  if (fields.empty()) return std::string(line);
  const std::string message = path_of_message(fields);
  std::string head;
  std::string rest;
  for (const auto& [path, field] : fields) {
    std::string name = path.substr(1);
    std::erase(name, '"');
    const bool is_word = !field.text.empty() && field.text.find_first_of(" \t\n=") == std::string::npos;
    if (level.is_in(path))
      head = '[' + field.text + "] ";
    else if (path != message)
      rest += ' ' + name + '=' + (is_word ? field.text : field.json);
  }
  std::string text = head + (message.empty() ? "" : fields.at(message).text) + rest;
  std::ranges::replace(text, '\n', ' ');
  return std::string(trimmed(text));
}

}  // namespace hearsay::history
