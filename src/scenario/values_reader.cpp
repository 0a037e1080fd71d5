#include "scenario/values_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::scenario {
namespace {

/// Looks at the words in braces of each text.
class PlaceholderCheck {
 public:
  PlaceholderCheck(const Programs& programs, std::vector<Problem>& problems) : problems_(problems) {
    if (programs.server) names_ = placeholders_of_servers();
    for (const auto& [name, value] : programs.values) names_.push_back(name);
  }

  void look_at(std::string_view text, std::string_view key, const Location& where, bool is_command) {
    for (const std::string_view word : words_in_braces(text, is_command)) {
      const auto refuse = [&](const std::string& why) {
        problems_.push_back({where, fmt::format("{} in [nodes] has {{{}}}{}", quote(key), word, why)});
      };
      if (word == kTarget && std::ranges::count(names_, word) == 0) {
        if (key == "join" || key == "leave" || key.starts_with("actions."))
          refuse(", but only \"remove\" has a target");
      } else if (std::ranges::count(names_, word) > 0) {
        used_.emplace(word);
        if (word == "version" && key != "write") refuse(", but only \"write\" has a version");
      } else if (const std::string_view meant = placeholder_meant(word, names_); !meant.empty()) {
        used_.emplace(meant);
        refuse(fmt::format(", which is no placeholder; did you mean {{{}}}?", meant));
      }
    }
  }

  void look_at(const std::optional<Ask>& ask, std::string_view key) {
    if (!ask) return;
    look_at(ask->text, key, ask->where, ask->form == Ask::Form::run);
    look_at(ask->body, key, ask->where, false);
    look_at(ask->names, key, ask->where, false);
    for (const auto& [name, value] : ask->headers) look_at(value, key, ask->where, false);
  }

  /// Looks at the key "command" of each of these tables.
  void look_at_commands(const Member* tables) {
    const Array* all = tables == nullptr ? nullptr : tables->node.as<Array>();
    if (all == nullptr) return;
    for (const Node& each : *all)
      if (const Table* table = each.as<Table>())
        if (const Text* command = table->find_text("command"))
          look_at(command->text, "command", command->first, true);
  }

  bool is_used(std::string_view name) const { return used_.contains(name); }

 private:
  std::vector<Problem>& problems_;
  std::vector<std::string_view> names_;
  std::set<std::string, std::less<>> used_;
};

}  // namespace

Values read_values(Fields& nodes, std::vector<Problem>& problems) {
  const Member* member = nodes.find("values");
  if (member == nullptr) return {};
  const Table* table = member->node.as<Table>();
  if (table == nullptr) {
    nodes.refuse(*member, "must be a table of strings and numbers, such as { timeout = \"60s\" }");
    return {};
  }
  static const Pattern word(R"(^[A-Za-z]\w{0,63}$)");
  Values values;
  for (const Member& value : table->members) {
    const auto refuse = [&](std::string_view why) {
      problems.push_back({value.where, fmt::format("value {} in [nodes.values] {}", quote(value.key), why)});
    };
    const Node& node = value.node;
    const Text* text = node.as<Text>();
    if (!word.is_in(value.key))
      refuse("must have a name of 1 to 64 letters, digits and _ that begins with a letter");
    else if (std::ranges::count(placeholders_of_servers(), value.key) > 0)
      refuse("has the name of a placeholder; choose another name");
    else if (node.as<Array>() != nullptr || node.as<Table>() != nullptr || node.as<Date>() != nullptr)
      refuse(mismatch("a string, a number, true or false", node));
    else if (text != nullptr && text->text.find('\0') != std::string::npos)
      refuse("cannot have the character U+0000");
    else
      values[value.key] = text != nullptr ? text->text : describe(node);
  }
  return values;
}

void check_placeholders(const Programs& programs, Fields& nodes, Fields& top,
                        std::vector<Problem>& problems) {
  const auto place = [&](std::string_view key) {
    const Member* member = nodes.find(key);
    return member == nullptr ? nodes.where() : member->node.where;
  };
  PlaceholderCheck check(programs, problems);
  check.look_at(programs.command, "command", place("command"), true);
  if (programs.checks.has("check"))
    check.look_at(programs.checks.get<std::string>("check"), "check", place("check"), true);
  check.look_at(programs.folder, "dir", place("dir"), false);
  check.look_at_commands(nodes.find("group"));
  check.look_at_commands(top.find("fault"));
  for (const std::string& variable : programs.environment)
    check.look_at(variable, "env", place("env"), false);
  if (const std::optional<Server>& server = programs.server) {
    for (const auto& [name, text] : server->files) check.look_at(text, "files", place("files"), false);
    check.look_at(server->ready, "ready");
    check.look_at(server->setup, "setup");
    check.look_at(server->write, "write");
    check.look_at(server->erase, "delete");
    check.look_at(server->read, "read");
    check.look_at(server->agree, "agree");
    check.look_at(server->members, "members");
    check.look_at(server->join, "join");
    check.look_at(server->leave, "leave");
    for (const auto& [name, action] : server->actions)
      check.look_at(action, name == kRemove ? name : "actions." + name);
    if (server->write && !check.is_used("version") && problems.empty())
      problems.push_back({server->write->where, "\"write\" in [nodes] must have the placeholder {version}"});
  }
  for (const auto& [name, value] : programs.values)
    if (!check.is_used(name))
      problems.push_back({nodes.find("values")->node.as<Table>()->find(name)->where,
                          fmt::format("no text in [nodes] uses the value {}; write {{{}}} where it belongs",
                                      quote(name), name)});
}

}  // namespace hearsay::scenario
