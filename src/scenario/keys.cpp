#include "scenario/keys.hpp"

#include <fmt/format.h>

#include <utility>

#include "scenario/decode.hpp"
#include "scenario/fault_defaults.hpp"
#include "scenario/fault_reader.hpp"
#include "scenario/load.hpp"
#include "scenario/settings.hpp"

namespace hearsay::scenario {
namespace {

using Keys = std::map<std::string, std::string>;

std::string value_text(const Node& node) {
  const auto array = node.as<Array>();
  const auto table = node.as<Table>();
  if (array == nullptr && table == nullptr) {
    const auto text = node.as<Text>();
    if (text == nullptr) return describe(node);
    if (!text->concealed.empty()) return text->concealed;
    return text->is_latin1 ? from_latin1(text->text) : text->text;
  }
  std::string inside;
  const auto add = [&](const std::string& item) { inside += (inside.empty() ? "" : ", ") + item; };
  if (array != nullptr) {
    for (const Node& item : *array) add(value_text(item));
    return "[" + inside + "]";
  }
  for (const Member& member : table->members) add(member.key + " = " + value_text(member.node));
  return "{" + inside + "}";
}

void collect(const Table& table, const std::string& prefix, Keys& keys);

void collect(const Node& node, const std::string& key, Keys& keys) {
  if (const auto table = node.as<Table>(); table != nullptr && !table->members.empty())
    return collect(*table, key + ".", keys);
  if (!node.is_array_of<Table>()) {
    keys[key] = value_text(node);
    return;
  }
  for (std::size_t i = 0; i < node.array().size(); ++i) {
    const Table& item = node.array()[i].table();
    const auto name = item.find_text("name");
    collect(item, fmt::format("{}.{}.", key, name != nullptr ? name->text : fmt::to_string(i + 1)), keys);
  }
}

void collect(const Table& table, const std::string& prefix, Keys& keys) {
  for (const Member& member : table.members) collect(member.node, prefix + member.key, keys);
}

}  // namespace

std::map<std::string, std::string> keys_of(const Table& tree) {
  Keys keys;
  collect(tree, "", keys);
  return keys;
}

std::map<std::string, std::string> keys_of(const std::filesystem::path& path, const Registry& known,
                                           const std::vector<std::string>& settings) {
  std::vector<InputProblem> problems;
  // When a file selects another gossip protocol, `load` normally drops the inherited parameters that no
  // longer apply. Baselines record those parameters too, so this passes a registry without protocols, which
  // makes `load` keep them.
  Registry servers;
  servers.describe_server = known.describe_server;
  Table tree = load(path, servers).tree;
  apply(settings, tree, problems);
  if (!problems.empty()) throw InputError(std::move(problems));
  name_faults(tree);
  spell_out_http_delays(tree);
  return keys_of(tree);
}

}  // namespace hearsay::scenario
