#include "cli/help/keys.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>

#include "runner/load.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

using scenario::toml_string;  // Its output is also a valid JSON string.
using ListedTables = std::vector<scenario::ListedTable>;

std::string schema_of(const scenario::ListedKey& listed, const ListedTables& all);

/// Returns the JSON Schema keywords that allow the keys of a table, and no others.
std::string properties_of(const scenario::ListedTable& table, std::string_view variant,
                          const ListedTables& all) {
  std::vector<std::string> keys;
  for (const scenario::ListedKey& each : table.keys)
    if (each.key.is_in(variant))
      keys.push_back(fmt::format("{}: {}", toml_string(each.key.name), schema_of(each, all)));
  return fmt::format("\"additionalProperties\": false, \"properties\": {{\n{}}}", fmt::join(keys, ",\n"));
}

std::string schema_of(const scenario::ListedTable& table, const ListedTables& all) {
  const std::string object = fmt::format(R"({{"type": "object", {}}})", properties_of(table, "", all));
  return table.repeats ? fmt::format(R"({{"type": "array", "items": {}}})", object) : object;
}

/// Returns the schema of one key. The schema of a request has no "type", since its value can be a table, or
/// `false` to disable the request.
std::string schema_of(const scenario::ListedKey& listed, const ListedTables& all) {
  const scenario::KeyDocumentation& about = listed.key.about;
  const auto inner =
      about.holds.empty() ? all.end() : std::ranges::find(all, about.holds, &scenario::ListedTable::path);
  if (listed.meanings.empty()) return inner == all.end() ? "{}" : schema_of(*inner, all);
  std::string text =
      "{\"description\": " + toml_string(fmt::format("{}", fmt::join(described(listed), "\n")));
  if (inner != all.end()) {
    const std::string keys = properties_of(*inner, about.variant, all);
    text += about.is_by_name ? fmt::format(", \"additionalProperties\": {{{}}}", keys) : ", " + keys;
  }
  std::string words;
  for (const std::string_view word : listed.allowed.words)
    words += (words.empty() ? "" : ", ") + toml_string(word);
  return text + (words.empty() ? "" : fmt::format(", \"enum\": [{}]", words)) + '}';
}

}  // namespace

std::string heading(const scenario::ListedTable& table) {
  if (table.path == "request") return "A request, such as \"write\" or an action in [nodes]";
  return table.repeats ? fmt::format("[[{}]]", table.path) : fmt::format("[{}]", table.path);
}

std::vector<std::string> described(const scenario::ListedKey& key) {
  std::vector<std::string> lines;
  lines.reserve(key.meanings.size() + 1);
  for (const scenario::KeyMeaning& meaning : key.meanings)
    lines.push_back(fmt::format("{}{}{}; {}", meaning.of, meaning.of.empty() ? "" : ": ", meaning.text,
                                meaning.fallback.empty() ? "required" : "default: " + meaning.fallback));
  lines.push_back("takes " + key.allowed.text);
  return lines;
}

std::string schema_of_scenarios() {
  const ListedTables all = scenario::listed_tables(runner::known());
  return schema_of(all.front(), all) + '\n';
}

}  // namespace hearsay::cli
