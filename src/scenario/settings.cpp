#include "scenario/settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/fault_reader.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/toml.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

constexpr std::string_view kPlace = "--set ";
constexpr std::string_view kForm = "write KEY=VALUE, such as gossip.fanout=4 or fault.NAME.probability=30%";

/// Thrown for a setting that cannot be applied.
struct InvalidSetting {
  std::string why;
};

/// Returns the table at `key`, and creates it if it is missing.
Table& section(Table& tree, std::string_view key, const Location& where) {
  if (tree.find(key) == nullptr) tree.put({std::string(key), where, {where, Table{}}});
  Table* table = std::get_if<Table>(&tree.find(key)->node.value);
  if (table == nullptr) throw InvalidSetting{fmt::format("{} is not a table; {}", quote(key), kForm)};
  return *table;
}

Table& fault_named(Table& tree, std::string_view name) {
  Member* faults = tree.find("fault");
  Array* array = faults != nullptr ? std::get_if<Array>(&faults->node.value) : nullptr;
  if (array == nullptr || array->empty()) {
    throw InvalidSetting{fmt::format("no fault is called {}: the scenario has no faults", quote(name))};
  }
  std::vector<std::string_view> names;
  for (Node& fault : *array) {
    names.push_back(fault["name"].text());
    if (names.back() == name && !name.empty()) return std::get<Table>(fault.value);
  }
  throw InvalidSetting{
      fmt::format("no fault is called {}; the scenario has {}", quote(name), listed(names, "and"))};
}

/// Whether a setting must add a fault called loss, because there is none yet.
bool adds_loss(const Table& tree, const std::vector<std::string_view>& path) {
  if (path.size() != 3 || path[0] != "fault" || path[1] != "loss") return false;
  const auto is_loss = [](const Node& fault) { return fault["name"].text() == "loss"; };
  return tree.find("fault") == nullptr ||
         (tree["fault"].is<Array>() && std::ranges::none_of(tree["fault"].array(), is_loss));
}

/// Adds a fault called loss that drops messages from start to end.
Table& added_loss(Table& tree, const Location& where) {
  if (tree.find("fault") == nullptr) tree.put({"fault", where, {where, Array{}}});
  auto& faults = std::get<Array>(tree.find("fault")->node.value);
  faults.push_back(*parse_value(R"({ name = "loss", kind = "drop" })", where));
  return std::get<Table>(faults.back().value);
}

/// Adds an empty entry to [[expect]].
Table& added_expectation(Table& tree, const Location& where) {
  if (tree.find("expect") == nullptr) tree.put({"expect", where, {where, Array{}}});
  auto* const all = std::get_if<Array>(&tree.find("expect")->node.value);
  if (all == nullptr) throw InvalidSetting{"\"expect\" is not a list of tables"};
  return std::get<Table>(all->emplace_back(Node{where, Table{}}).value);
}

/// Returns the table that holds the last part of `path`.
Table& place_of(Table& tree, const std::vector<std::string_view>& path, const Location& where) {
  if (path.size() == 1) return tree;
  if (path == std::vector<std::string_view>{"expect", "that"}) return added_expectation(tree, where);
  if (adds_loss(tree, path)) return added_loss(tree, where);
  if (path.size() == 3 && path[0] == "fault") return fault_named(tree, path[1]);
  if (path.size() == 2 && path[0] != "fault") return section(tree, path[0], where);
  if (path.size() == 3 && path[0] == "nodes") return section(section(tree, path[0], where), path[1], where);
  if (path.size() > 3 && path[0] == "nodes")
    throw InvalidSetting{
        fmt::format("a key has at most three parts; set the whole table, as in nodes.{}.{}={{ {} = ... }}",
                    path[1], path[2], fmt::join(path.begin() + 3, path.end(), "."))};
  throw InvalidSetting{std::string(kForm)};
}

/// Parses a value as TOML, or else as plain text. A value in `nodes.values` or `nodes.env` keeps its
/// spelling.
std::optional<Node> value_of_setting(std::string_view key, std::string_view typed, const Location& where) {
  if (respelled_by_toml(key, typed)) return Node{where, Text{std::string(trimmed(typed)), where}};
  return parse_value(typed, where);
}

void apply_one(const std::string& setting, Table& tree, std::vector<InputProblem>& problems) {
  const Location where{std::string(kPlace) + shortened(setting)};
  name_faults(tree);
  try {
    const std::size_t equals = setting.find('=');
    if (equals == std::string::npos) throw InvalidSetting{std::string(kForm)};
    const std::string_view key = trimmed(std::string_view(setting).substr(0, equals));
    const std::vector<std::string_view> path = split(key, '.');
    std::optional<Node> value =
        value_of_setting(key, after_space(std::string_view(setting).substr(equals + 1)), where);
    if (!value) throw InvalidSetting{"the value is neither TOML nor plain text"};
    if (path.front() == "loss")
      throw InvalidSetting{"loss has its own option; write --loss, and then what follows the ="};
    if (path.front() == "extends") throw InvalidSetting{"\"extends\" cannot be set"};
    place_of(tree, path, where).put({std::string(path.back()), where, *std::move(value)});
  } catch (const InvalidSetting& misplaced) {
    problems.push_back({where, misplaced.why});
  }
}

}  // namespace

void apply(const std::vector<std::string>& settings, Table& tree, std::vector<InputProblem>& problems) {
  for (const std::string& setting : settings) apply_one(setting, tree, problems);
  if (!settings.empty()) take_given_secrets(tree);
}

/// A number with underscores, such as 10_000, is clearly meant as a TOML number, so its spelling is not kept.
std::optional<std::string> respelled_by_toml(std::string_view key, std::string_view typed) {
  if (!key.starts_with("nodes.values.") && !key.starts_with("nodes.env.")) return {};
  const std::optional<Node> value = parse_value(typed, {});
  if (!value || value->is<Text>() || value->is<Array>() || value->is<Table>() || typed.contains('_') ||
      describe(*value) == trimmed(typed))
    return {};
  return describe(*value);
}

bool is_setting(const Location& where) { return where.file.starts_with(kPlace); }

}  // namespace hearsay::scenario
