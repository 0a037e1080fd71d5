#include "cli/help/keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "runner/load.hpp"
#include "scenario/reader.hpp"

namespace hearsay::cli {
namespace {

/// A table, and the lines that it must have.
struct Place {
  std::string table;
  bool repeats = false;
  std::vector<std::string> lines = {};
};

/// The text of a scenario that is valid, except for `line` at this place.
std::string text_with(const Place& place, const std::string& line) {
  const std::string key = line.substr(0, line.find(' ') + 1);
  std::string text = place.table.empty() ? line + '\n' : "";
  if (place.table != "cluster" && !text.starts_with("cluster")) text += "cluster.nodes = 3\n";
  if (place.table.empty()) return text;
  if (place.table == "nodes.group") text += "nodes.command = \"true\"\nnodes.port = 1\n";
  text += heading(place.table, place.repeats) + '\n';
  for (const std::string& other : place.lines)
    if (!other.starts_with(key)) text += other + '\n';
  return text + line + '\n';
}

/// What the reader's error says is allowed instead of `line`.
std::string allowed_for(const Place& place, const std::string& line) {
  const std::string key = quote(line.substr(0, line.find(' ')));
  try {
    static_cast<void>(scenario::read_text(text_with(place, line), "", runner::known()));
  } catch (const InputError& error) {
    for (const Problem& problem : error.problems())
      if (problem.what.find(key) != std::string::npos && !problem.what.starts_with("missing"))
        return problem.allowed;
  }
  return "";
}

/// The words in quotes.
std::vector<std::string> words_in(std::string_view text) {
  std::vector<std::string> words;
  for (std::size_t begin = text.find('"'); begin != std::string_view::npos; begin = text.find('"')) {
    text.remove_prefix(begin + 1);
    const std::size_t end = std::min(text.find('"'), text.size());
    words.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

/// Whether the key takes one of several words: `"all" or "alive"`.
bool is_choice(const std::string& takes) {
  const std::size_t last = takes.rfind('"');
  return takes.starts_with('"') && last + 1 == takes.size() && takes.find(" such ") == std::string::npos;
}

/// Learns the keys from the reader's errors. An unknown key makes the reader list all keys of the table. Then
/// each key gets a date, which no key takes, and the error says what the key takes. Several kinds of fault
/// may give one key different words.
void add_keys(const Place& place, std::vector<Key>& keys) {
  for (const std::string& name : words_in(allowed_for(place, "no-such-key = 0"))) {
    std::string takes(values_of_key(place.table, name));
    if (takes.empty()) takes = allowed_for(place, name + " = 1979-05-27");
    const auto same = std::ranges::find(keys, name, &Key::name);
    if (same == keys.end()) {
      keys.push_back({name, std::move(takes), meanings_of(place.table, name)});
    } else if (is_choice(same->takes) && is_choice(takes)) {
      std::vector<std::string> words = words_in(same->takes);
      for (const std::string& word : words_in(takes))
        if (std::ranges::count(words, word) == 0) words.push_back(word);
      same->takes = listed({words.begin(), words.end()}, "or");
    }
  }
}

std::vector<Place> places() {
  std::vector<Place> all = {{""},
                            {"cluster", false, {"nodes = 3"}},
                            {"network"},
                            {"network.group", true, {"nodes = \"*\"", "latency = \"1ms\""}},
                            {"publish"},
                            {"run"},
                            {"nodes", false, {"command = \"true\""}},
                            {"nodes.group", true, {"nodes = \"*\"", "command = \"true\"", "port = 2"}},
                            {"clients"}};
  all.push_back({"gossip"});
  for (const Declaration& protocol : runner::known().protocols)
    all.push_back({"gossip", false, {fmt::format("protocol = \"{}\"", protocol.name)}});
  for (const scenario::FaultKind& kind : runner::known().faults)
    all.push_back({"fault", true, {"name = \"it\"", fmt::format("kind = \"{}\"", kind.declaration.name)}});
  all.push_back({"expect", true, {"that = \"lost == 0\""}});
  all.push_back({"search"});
  all.push_back({"known", true, {"signature = \"crash\"", "why = \"it is reported\""}});
  return all;
}

std::string in_json(std::string_view text) {
  std::string quoted = "\"";
  for (const char letter : text) {
    if (letter == '"' || letter == '\\') quoted += '\\';
    quoted += letter;
  }
  return printable(quoted) + '"';
}

std::string schema_of(const Key& key) {
  if (!key.is_listed) return "{}";
  std::string text = "{\"description\": " + in_json(fmt::format("{}", fmt::join(described(key), "\n")));
  if (!is_choice(key.takes)) return text + '}';
  std::string words;
  for (const std::string& word : words_in(key.takes)) words += (words.empty() ? "" : ", ") + in_json(word);
  return text + fmt::format(", \"enum\": [{}]}}", words);
}

/// `all` has all tables, since some of them are inside this one.
std::string schema_of(const KeysOfTable& table, const std::vector<KeysOfTable>& all) {
  const std::string path = table.table.empty() ? "" : table.table + '.';
  std::string keys;
  for (const Key& key : table.keys) {
    const auto inner = std::ranges::find(all, path + key.name, &KeysOfTable::table);
    keys += fmt::format("{}{}: {}", keys.empty() ? "" : ",\n", in_json(key.name),
                        inner == all.end() ? schema_of(key) : schema_of(*inner, all));
  }
  const std::string object = fmt::format(
      "{{\"type\": \"object\", \"additionalProperties\": false, \"properties\": {{\n{}}}}}", keys);
  return table.repeats ? fmt::format("{{\"type\": \"array\", \"items\": {}}}", object) : object;
}

}  // namespace

std::string heading(std::string_view table, bool repeats) {
  return repeats ? fmt::format("[[{}]]", table) : fmt::format("[{}]", table);
}

std::vector<std::string> described(const Key& key) {
  std::vector<std::string> lines;
  lines.reserve(key.meanings.size() + 1);
  for (const Meaning& meaning : key.meanings)
    lines.push_back(fmt::format("{}{}{}; {}", meaning.of, meaning.of.empty() ? "" : ": ", meaning.text,
                                meaning.fallback));
  lines.push_back("takes " + key.takes);
  return lines;
}

std::vector<KeysOfTable> keys_of_scenarios() {
  std::vector<KeysOfTable> tables;
  for (const Place& place : places()) {
    if (tables.empty() || tables.back().table != place.table)
      tables.push_back({place.table, place.repeats, {}});
    add_keys(place, tables.back().keys);
  }
  tables.front().keys.push_back(
      {"extends", std::string(values_of_key("", "extends")), meanings_of("", "extends")});
  for (KeysOfTable& table : tables)
    for (Key& key : table.keys) {
      const std::string path = table.table.empty() ? key.name : table.table + '.' + key.name;
      const bool is_retired = path == "expect.confidence" || path == "expect.indifference";
      key.is_listed = !is_retired && std::ranges::find(tables, path, &KeysOfTable::table) == tables.end();
    }
  return tables;
}

std::string schema_of_scenarios() {
  const std::vector<KeysOfTable> all = keys_of_scenarios();
  return schema_of(all.front(), all) + '\n';
}

}  // namespace hearsay::cli
