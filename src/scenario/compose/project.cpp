#include "scenario/compose/project.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::scenario::compose {
namespace {

[[noreturn]] void refuse_form(const Yaml& value, std::string_view form) {
  fail(value.where, fmt::format("{} must be {}", value.key.empty() ? "this entry" : quote(value.key), form));
}

}  // namespace

Project::Project(const std::string& text, const std::filesystem::path& path, ReadFile read)
    : root_(parse_yaml(text, path.string())), directory_(path.parent_path()), read_(std::move(read)) {
  if (root_["apiVersion"])
    fail({path.string()},
         "is a manifest of Kubernetes. Hearsay reads compose files, and descriptions in TOML");
  if (root_["services"].is != Yaml::Type::map && !root_["include"])
    fail({path.string()},
         "is no compose file: it has no \"services\". In a file of version 1, move the services below that "
         "key. Any other description must be TOML");
  if (std::error_code error; std::filesystem::is_regular_file(directory_ / ".env", error))
    of_file_ = variables_in(read_(directory_ / ".env", {path.string()}), directory_ / ".env",
                            [this](const std::string& name) { return variable(name); });
  for (Yaml& part : root_.items)
    if (part.key == "name") interpolate(part);
  of_file_["COMPOSE_PROJECT_NAME"] = name();
  for (Yaml& part : root_.items)
    if (part.key != "name" && !part.key.starts_with("x-")) interpolate(part);
}

void Project::interpolate(Yaml& value) {
  constexpr std::size_t kMaxBytes = 16 << 20;
  value.is_plain &= !value.text.contains('$');
  value.text = interpolated(
      value.text, [this](const std::string& name) { return variable(name); }, value.where, unset_);
  bytes_ += value.text.size();
  if (bytes_ > kMaxBytes) fail(value.where, "with its variables, the file has more than 16 MiB");
  for (Yaml& item : value.items) interpolate(item);
}

std::string Project::name() const {
  static const Pattern odd("^[_-]+|[^a-z0-9_-]");
  const std::string directory =
      std::filesystem::weakly_canonical(std::filesystem::absolute(directory_ / "file"))
          .parent_path()
          .filename();
  std::string name = variable("COMPOSE_PROJECT_NAME").value_or("");
  if (name.empty()) name = root_["name"].text.empty() ? directory : root_["name"].text;
  return odd.replaced(lower_case(name), "");
}

std::optional<std::string> Project::variable(const std::string& name) const {
  const char* const inherited = std::getenv(name.c_str());
  if (inherited == nullptr && !of_file_.contains(name)) return {};
  std::string value = inherited != nullptr ? inherited : of_file_.at(name);
  note_outer({name, value, {kFromEnvironment, (directory_ / ".env").lexically_normal()}});
  return value;
}

std::filesystem::path Project::path_of(const std::string& written) const {
  const bool is_at_home = written == "~" || written.starts_with("~/");
  return (directory_ / (is_at_home ? variable("HOME").value_or("") + written.substr(1) : written))
      .lexically_normal();
}

const std::string& text_of(const Yaml& value) {
  if (value.is != Yaml::Type::scalar) refuse_form(value, "a text");
  return value.text;
}

bool is_true(const Yaml& value) {
  static const Pattern yes("(?i)^(?:true|yes|y|on)$");
  static const Pattern no("(?i)^(?:false|no|n|off)$");
  if (value && !yes.is_in(value.text) && !no.is_in(value.text)) refuse_form(value, "true or false");
  return yes.is_in(value.text);
}

void note_unread(const Yaml& map, std::string_view prefix, std::initializer_list<std::string_view> read,
                 std::set<std::string>& ignored) {
  for (const Yaml& entry : map.items)
    if (map.is == Yaml::Type::map && !entry.key.starts_with("x-") && !std::ranges::contains(read, entry.key))
      ignored.insert(fmt::format("{}.{}", prefix, entry.key));
}

std::vector<Yaml> list_of(const Yaml& value) {
  if (value.is == Yaml::Type::map) refuse_form(value, "a list");
  return value.is == Yaml::Type::scalar ? std::vector{value} : value.items;
}

std::vector<Yaml> entries_of(const Yaml& value) {
  if (value.is == Yaml::Type::scalar) refuse_form(value, "a list or a map");
  std::vector<Yaml> all = value.items;
  for (Yaml& each : all)
    if (value.is == Yaml::Type::list) each = {.where = each.where, .key = text_of(each)};
  return all;
}

}  // namespace hearsay::scenario::compose
