#include "scenario/values_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "scenario/declared/nodes.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/settings.hpp"

namespace hearsay::scenario {
namespace {

/// Validates the placeholders in each text that it inspects, and records which ones are used.
class PlaceholderCheck {
 public:
  PlaceholderCheck(const ProgramConfig& programs, std::vector<InputProblem>& problems)
      : problems_(problems), has_identities_(has_identities(programs)) {
    if (programs.server) names_ = placeholders_of_servers();
    if (has_identities_) names_.push_back(kIdentity);
    for (const auto& [name, value] : programs.values) names_.push_back(name);
    for (const Group& group : programs.groups)
      for (const auto& [name, value] : group.values) names_.push_back(name);
  }

  void inspect(std::string_view text, std::string_view key, const Location& where, bool is_command) try {
    for (const std::string_view word : words_in_braces(text, is_command)) {
      const auto refuse = [&](const std::string& why) {
        // Reports each error once, although every [[nodes.group]] inherits the text.
        if (refused_.emplace(where, word).second)
          problems_.push_back({where, fmt::format("{} in [nodes] has {{{}}}{}", quote(key), word, why)});
      };
      if (word == kTarget && !std::ranges::contains(names_, word)) {
        if (key == "join" || key == "leave" || key.starts_with("roles.") || key.starts_with("invariants."))
          refuse(", but only \"remove\" and actions have a target");
      } else if (std::ranges::contains(names_, word)) {
        used_.emplace(word);
        if (word == kIdentity && key == "hostname" && has_identities_)
          refuse(", but a machine has its name before it starts");
        if (word == "version" && key != "write") refuse(", but only \"write\" has a version");
      } else if (const std::string_view meant = intended_placeholder(word, names_); !meant.empty()) {
        used_.emplace(meant);
        refuse(fmt::format(", which is no placeholder; did you mean {{{}}}?", meant));
      }
    }
  } catch (const InputError& error) {
    fail(where, fmt::format("in {} of [nodes], {}", quote(key), error.what()));
  }

  void inspect(const std::optional<RequestSpec>& request, std::string_view key) {
    if (!request) return;
    inspect(request->text, key, request->where, request->form == RequestSpec::Form::run);
    inspect(request->body, key, request->where, false);
    inspect(request->names, key, request->where, false);
    inspect(request->text_of_within, key, request->where, false);
    for (const auto& [name, value] : request->headers) inspect(value, key, request->where, false);
  }

  /// Inspects the key `command` of each table in the array `tables`, which may be null.
  void inspect_commands(const Member* tables) {
    if (tables == nullptr) return;
    for (const Node& each : tables->node.array())
      if (const auto command = each.table().find_text("command"))
        inspect(command->text, "command", command->first, true);
  }

  bool is_used(std::string_view name) const { return used_.contains(name); }
  void forget(const std::string& name) { used_.erase(name); }

 private:
  std::vector<InputProblem>& problems_;
  bool has_identities_;
  std::vector<std::string_view> names_;
  std::set<std::string, std::less<>> used_;
  std::set<std::pair<Location, std::string>> refused_;
};

/// Returns why `name` is invalid for a value or a knob, or nothing if it is valid.
std::optional<std::string> why_invalid_name(const std::string& name) {
  static const Pattern word(R"(^[A-Za-z]\w{0,63}$)");
  if (!word.is_in(name)) return "must have a name of 1 to 64 letters, digits and _ that begins with a letter";
  if (std::ranges::contains(placeholders_of_servers(), name))
    return "has the name of a placeholder; choose another name";
  return std::nullopt;
}

/// Validates all choices of a knob, and returns the first, which is its default.
ParsedValue<std::string> text_of_knob(const Node& node) {
  constexpr std::size_t kMaxChoices = 100;
  const Array& choices = node.array();
  if (choices.empty() || choices.size() > kMaxChoices)
    return bad_value(mismatch("a list of 1 to 100 choices, such as [15000, 500]", node));
  for (const Node& choice : choices)
    if (const ParsedValue<std::string> one = text_of_value(choice); !one)
      return bad_value("has a choice that " + one.error().why);
  return text_of_value(choices.front());
}

/// How to read [nodes.knobs] or [nodes.values]. Values come later in `kTablesOfValues`, so they override
/// knobs.
struct TableOfValues {
  std::string_view key;
  std::string_view noun;
  std::string_view form;
  ParsedValue<std::string> (*read)(const Node& node);
};
constexpr std::array kTablesOfValues = {
    TableOfValues{"knobs", "knob", "lists, such as { timeout = [15000, 500] }", text_of_knob},
    TableOfValues{"values", "value", "strings and numbers, such as { timeout = \"60s\" }", text_of_value}};

/// Whether --set has changed `member`, or a key within it.
bool has_setting(const Member& member) {
  return is_setting(member.where) || std::ranges::any_of(member.node.table().members, has_setting);
}

/// Whether --set has replaced a key of [nodes] other than `values` and `knobs`. The replaced text may have
/// held the only use of a placeholder.
bool has_texts_from_settings(Fields& nodes) {
  return std::ranges::any_of(nodes.known(), [&](std::string_view key) {
    const Member* const member = nodes.find(key);
    return member != nullptr && key != "values" && key != "knobs" && has_setting(*member);
  });
}

/// Handles the entries of [nodes.values] and [nodes.knobs] whose placeholder is never used: removes the
/// inherited ones, and reports the others. An entry counts as inherited if it comes from a file that `file`
/// extends. It also does if it comes from `file` itself, and --set has replaced a text that may have used it.
/// A knob also counts as inherited if it comes from another file than `command` does.
void check_unused(const PlaceholderCheck& check, Values& values, Fields& nodes, const std::string& file,
                  std::vector<InputProblem>& problems) {
  const bool is_overridden = has_texts_from_settings(nodes);
  const Member* const command = nodes.find("command");
  for (const TableOfValues& kind : kTablesOfValues) {
    Member* const member = nodes.find(kind.key);
    Table* const table = member == nullptr ? nullptr : std::get_if<Table>(&member->node.value);
    if (table == nullptr) continue;
    const auto is_inherited = [&](const Location& where) {
      return (!is_setting(where) && (where.file != file || is_overridden)) ||
             (kind.key == "knobs" && command != nullptr && where.file != command->node.where.file);
    };
    std::erase_if(table->members,
                  [&](const Member& each) { return !check.is_used(each.key) && is_inherited(each.where); });
    for (const Member& each : table->members)
      if (values.contains(each.key) && !check.is_used(each.key))
        problems.push_back(
            {each.where, fmt::format("no text in [nodes] uses the {} {}; write {{{}}} where it belongs",
                                     kind.noun, quote(each.key), each.key)});
  }
  std::erase_if(values, [&](const auto& each) { return !check.is_used(each.first); });
}

}  // namespace

ParsedValue<std::string> text_of_value(const Node& node) {
  const auto text = node.as<Text>();
  if (node.is<Array>() || node.is<Table>() || node.is<Date>())
    return bad_value(mismatch("a string, a number, true or false", node));
  if (text != nullptr && text->text.contains('\0')) return bad_value("cannot have the character U+0000");
  return text != nullptr ? text->text : describe(node);
}

Values valid_values(const Fields& nodes) {
  Values values;
  for (const TableOfValues& kind : kTablesOfValues)
    if (const Member* const member = nodes.find(kind.key))
      for (const Member& each : member->node.table().members)
        if (ParsedValue<std::string> text = kind.read(each.node); text && !why_invalid_name(each.key))
          values[each.key] = *std::move(text);
  return values;
}

Values read_values(Fields& nodes, std::vector<InputProblem>& problems) {
  for (const auto& [key, noun, form, read] : kTablesOfValues) {
    const Member* member = nodes.take(*declared<NodesKeys>().find(key));
    const auto table = member == nullptr ? nullptr : member->node.as<Table>();
    if (member != nullptr && table == nullptr)
      nodes.refuse(*member, fmt::format("must be a table of {}", form));
    if (table == nullptr) continue;
    for (const Member& each : table->members) {
      const std::optional<std::string> of_name = why_invalid_name(each.key);
      const ParsedValue<std::string> text = read(each.node);
      if (of_name || !text)
        problems.push_back({each.where, fmt::format("{} {} in [nodes.{}] {}", noun, quote(each.key), key,
                                                    of_name ? *of_name : text.error().why)});
    }
  }
  return valid_values(nodes);
}

void check_placeholders(ProgramConfig& programs, Fields& nodes, Fields& top,
                        std::vector<InputProblem>& problems) {
  const auto place = [&](std::string_view key) {
    const Member* member = nodes.find(key);
    return member == nullptr ? nodes.where() : member->node.where;
  };
  PlaceholderCheck check(programs, problems);
  check.inspect(programs.command, "command", place("command"), true);
  if (programs.checks.has("check"))
    check.inspect(programs.checks.get<std::string>("check"), "check", place("check"), true);
  check.inspect(programs.directory, "dir", place("dir"), false);
  check.inspect_commands(nodes.find("group"));
  check.inspect_commands(top.find("fault"));
  for (const std::string& variable : programs.environment)
    check.inspect(variable, "env", place("env"), false);
  for (const Group& group : programs.groups) {
    if (group.directory != programs.directory) check.inspect(group.directory, "dir", place("group"), false);
    for (const std::string& variable : group.environment)
      if (!std::ranges::contains(programs.environment, variable))
        check.inspect(variable, "env", place("group"), false);
  }
  for (const Server* server : servers_in(programs)) {
    check.forget("version");  // Each group's `write` must use {version} itself.
    for (const auto& [name, text] : server->files) check.inspect(text, "files", place("files"), true);
    for (const auto& [name, text] : server->headers) check.inspect(text, "headers", place("headers"), false);
    check.inspect(server->hostname, "hostname", server->where_hostname, false);
    for (const auto& [key, ask] : kSingleRequests) check.inspect(server->*ask, key);
    for (const auto& [name, action] : server->actions) {
      const std::string key = name == kRemove ? name : "actions." + name;
      check.inspect(action, key);
      if (action.effect) check.inspect(*action.effect, key + ".effect");
    }
    for (const auto& [name, role] : server->roles) check.inspect(role, "roles." + name);
    for (const auto& [name, invariant] : server->invariants) check.inspect(invariant, "invariants." + name);
    if (server->write && !generates_own_writes(*server) && !check.is_used("version") && problems.empty())
      problems.push_back({server->write->where, "\"write\" in [nodes] must have the placeholder {version}"});
  }
  if (has_identities(programs) && programs.values.contains(kIdentity))
    problems.push_back({programs.server->identity->where,
                        R"(the request "identity" gives {identity}, and so does a value; rename the value)"});
  check_unused(check, programs.values, nodes, top.where().file, problems);
}

}  // namespace hearsay::scenario
