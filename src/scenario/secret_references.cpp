#include "scenario/secret_references.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <functional>
#include <map>
#include <ranges>
#include <span>
#include <utility>

#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "scenario/compose/service.hpp"
#include "scenario/compose/variables.hpp"
#include "scenario/pattern.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::scenario {
namespace {

constexpr const char* kKeyOfSecrets = "secrets";
constexpr std::size_t kMaxSources = 16;
constexpr std::size_t kMinReplacedLength =
    8;  // A secret of this length is not part of another word by chance.

std::optional<std::string> inherited_variable(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

/// Returns the value of `name` from the first of `sources` that has it. A line in a file may refer to
/// variables from the environment and from later sources.
std::optional<std::string> value_from(std::span<const std::string> sources, const std::string& name) {
  if (sources.empty()) return {};
  const auto outer = [&](const std::string& other) {
    return inherited_variable(other) ? inherited_variable(other) : value_from(sources.subspan(1), other);
  };
  if (sources.front() == kFromEnvironment) return outer(name);
  const compose::Variables all =
      compose::variables_in(text_of_secret_file(sources.front()), sources.front(), outer);
  return all.contains(name) ? all.at(name) : value_from(sources.subspan(1), name);
}

/// Returns the matches of `pattern` in `file`, ignoring comment lines.
std::vector<std::string> matches_in_file(const std::string& file, const std::string& pattern) {
  static const Pattern comment(R"((?m)^[ \t]*#.*)");
  const std::string text = comment.replaced(text_of_secret_file(file), "");
  const std::vector<std::string_view> matches = Pattern(pattern).all_in(text);
  return {matches.begin(), matches.end()};
}

struct ListedSecret {
  std::string key;  ///< The key in `secrets`. "TOKEN/2" is a second variable TOKEN, with other sources.
  std::optional<std::string> value;
  InputProblem if_missing;
  bool is_variable;
};

[[noreturn]] void refuse_secrets(const Location& where) {
  fail(
      where,
      R"("secrets" must be a table such as { API_TOKEN = ["environment", ".env"] }, with at most 16 sources for each; an entry may also be { file = "redis.conf", match = 'requirepass (\S+)', index = 0 })");
}

ListedSecret read_secret(const Member& entry) {
  const std::string name = entry.key.substr(0, entry.key.find('/'));
  std::vector<std::string> sources;
  std::optional<std::string> value;
  const auto place = entry.node.as<Table>();
  if (place != nullptr) {
    const auto file = place->find_text("file");
    const auto pattern = place->find_text("match");
    const auto index = entry.node["index"].as<std::int64_t>();
    if (file == nullptr || pattern == nullptr || index == nullptr || *index < 0 ||
        place->members.size() > 3 || Pattern(pattern->text).syntax_error())
      refuse_secrets(entry.where);
    sources = {file->text};
    if (const auto all = matches_in_file(file->text, pattern->text); *index < std::ssize(all))
      value = all[static_cast<std::size_t>(*index)];
  } else {
    if (!entry.node.is_array_of<Text>() || entry.node.array().size() > kMaxSources)
      refuse_secrets(entry.where);
    for (const Node& source : entry.node.array()) sources.push_back(source.text());
    value = value_from(sources, name);
  }
  return {entry.key,
          value,
          {entry.where,
           fmt::format(
               "the secret {} is missing, and this file does not hold its value; set it in one of these: {}",
               name, fmt::join(sources, ", "))},
          place == nullptr};
}

std::vector<std::string> unlisted_in(const Table& tree, const std::string& text) {
  static const Pattern reference(R"(<secret:(\w+)(?::\w+)?>)");
  std::vector<std::string> names;
  for (const std::string_view name : reference.all_in(text))
    if (can_name_secret(tree, std::string(name))) names.emplace_back(name);
  return names;
}

template <typename AnyNode, typename Visit>
void visit_references(AnyNode& node, const Visit& visit) {
  if (auto* const text = std::get_if<Text>(&node.value);
      text != nullptr && (!text->concealed.empty() || text->text.contains("<secret:")))
    visit(*text);
  if (auto* const array = std::get_if<Array>(&node.value))
    for (auto& each : *array) visit_references(each, visit);
  if (auto* const table = std::get_if<Table>(&node.value))
    for (auto& each : table->members) visit_references(each.node, visit);
}

/// Calls `visit` for each string that contains a reference to a secret ("<secret:NAME>"), or is saved with
/// one (`Text::concealed`).
template <typename AnyTable, typename Visit>
void for_each_reference(AnyTable& tree, const Visit& visit) {
  for (const char* const key : kSectionsWithSecrets)
    if (auto* const section = tree.find(key)) visit_references(section->node, visit);
}

/// Looks up the value of each secret that the table `secrets` in [nodes] lists, and of each secret that a
/// string refers to although the table does not list it.
std::vector<ListedSecret> listed_secrets(const Table& tree) {
  std::vector<ListedSecret> all;
  for_each_reference(tree, [&](const Text& text) {
    for (const std::string& name : unlisted_in(tree, text.text + text.concealed)) {
      const std::optional<std::string> value = unlisted_secret(name);
      if (std::ranges::contains(all, name, &ListedSecret::key) ||
          (!value && unlisted_in(tree, text.text).empty()))
        continue;
      all.push_back({name,
                     value,
                     {text.first, fmt::format("the secret {0} is missing; set the environment variable {0}, "
                                              "or give this key again with --set",
                                              name)},
                     true});
    }
  });
  const Member* const listed = tree["nodes"].table().find(kKeyOfSecrets);
  if (listed == nullptr) return all;
  const auto table = listed->node.as<Table>();
  if (table == nullptr) refuse_secrets(listed->node.where);
  std::ranges::transform(table->members, std::back_inserter(all), read_secret);
  return all;
}

struct SecretSpelling {
  std::string reference;
  std::string text;
};

/// Returns each form in which a secret may appear, with its reference, longest first. Besides the plain
/// value, a healthcheck may have it escaped for single quotes, and a command may split it into words.
std::vector<SecretSpelling> spellings_in(const std::vector<ListedSecret>& secrets) {
  static const Pattern word(R"([^\s"'\\]+)");
  std::vector<SecretSpelling> all;
  for (const ListedSecret& secret : secrets) {
    if (!secret.value) continue;
    const std::string& key = secret.key;
    const std::string& value = *secret.value;
    all.push_back({fmt::format("<secret:{}>", key), value});
    all.push_back({fmt::format("<secret:{}:quoted>", key), compose::for_single_quotes(value)});
    const std::vector<std::string_view> words = word.all_in(value);
    for (auto [i, part] : std::views::enumerate(words))
      if (part.size() >= kMinSecret)
        all.push_back({fmt::format("<secret:{}:{}>", key, i + 1), std::string(part)});
  }
  std::ranges::stable_sort(all, std::greater(), [](const SecretSpelling& each) { return each.text.size(); });
  return all;
}

/// Calls `visit` for each string that is passed to the program, together with its key.
void for_each_text(Node& node, std::string_view key, bool reaches_program,
                   const std::function<void(std::string_view key, Text&)>& visit) {
  if (auto* const text = std::get_if<Text>(&node.value); text != nullptr && reaches_program)
    visit(key, *text);
  if (auto* const array = std::get_if<Array>(&node.value))
    for (Node& each : *array) for_each_text(each, key, reaches_program, visit);
  if (auto* const table = std::get_if<Table>(&node.value))
    for (Member& each : table->members)
      for_each_text(each.node, each.key, reaches_program || is_for_program(each.key), visit);
}

/// Converts between secrets and their references, in one pass. For each entry of `all`, replaces the
/// occurrences of its member `from` in `text` with its member `to`. A short string matches only as a whole
/// word.
std::string respelled(std::string_view text, const std::vector<SecretSpelling>& all,
                      std::string SecretSpelling::* from, std::string SecretSpelling::* to) {
  const auto is_of_word = [&](std::size_t at) {
    return at < text.size() &&
           (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '-' || text[at] == '_');
  };
  std::string result;
  for (std::size_t at = 0; at < text.size();) {
    const auto found = std::ranges::find_if(all, [&](const SecretSpelling& each) {
      const std::size_t size = (each.*from).size();
      return size > 0 && text.substr(at).starts_with(each.*from) &&
             (size >= kMinReplacedLength || (!is_of_word(at - 1) && !is_of_word(at + size)));
    });
    result += found == all.end() ? text.substr(at, 1) : (*found).*to;
    at += found == all.end() ? 1 : ((*found).*from).size();
  }
  return result;
}

}  // namespace

bool is_for_program(std::string_view key) {
  static const Pattern of_program(
      "^(?:command|env|args|entrypoint|text|run|http|send|stdin|body|headers|values|files)$");
  return of_program.is_in(key);
}

void declare_secrets(Table& tree, const std::vector<ExternalVariable>& variables) {
  std::vector<std::string> by_use;
  std::string arguments;
  for_each_text(tree.find("nodes")->node, "", false, [&](std::string_view key, const Text& text) {
    std::ranges::move(secrets_in_variable(key, text.text), std::back_inserter(by_use));
    if (key == "args" || key == "entrypoint") arguments += ' ' + text.text;
  });
  std::ranges::move(secrets_in(arguments), std::back_inserter(by_use));
  for (const Node& group : tree.table_at("nodes")["group"].array())
    if (const Node& mounts = group["container"]["mounts"]; mounts.is_array_of<Table>())
      for (const Node& mount : mounts.array())
        if (const Table& keys = mount.table();
            keys.find("secret") != nullptr && keys.find_text("text") != nullptr)
          by_use.push_back(keys["text"].text());

  std::map<std::string, int> uses;
  for (const ExternalVariable& variable : variables) {
    const auto has_it = [&](const std::string& secret) {
      return secret == variable.value ||
             (variable.value.size() >= kMinSecret && secret.contains(variable.value));
    };
    if (variable.value.empty() ||
        (secrets_in_variable(variable.name, variable.value).empty() && std::ranges::none_of(by_use, has_it)))
      continue;
    // Skips a variable whose sources now give another value, since a saved reference would not restore this
    // one.
    if (value_from(variable.sources, variable.name) != variable.value) continue;
    Array sources;
    for (const std::string& source : variable.sources) sources.push_back({{}, Text{source, {}}});
    const int number = ++uses[variable.name];
    tree.table_at("nodes")
        .table_at(kKeyOfSecrets)
        .set(number == 1 ? variable.name : fmt::format("{}/{}", variable.name, number), std::move(sources));
  }
}

void conceal_secrets(Table& tree) {
  std::vector<ListedSecret> secrets = listed_secrets(tree);
  std::erase_if(secrets, [](const ListedSecret& each) { return !each.is_variable; });
  const std::vector<SecretSpelling> all = spellings_in(secrets);
  if (all.empty()) return;
  for_each_text(tree.find("nodes")->node, "", false, [&](std::string_view, Text& text) {
    if (std::string concealed = respelled(text.text, all, &SecretSpelling::text, &SecretSpelling::reference);
        concealed != text.text)
      text.concealed = std::move(concealed);
  });
}

bool refer_to_file(Table& secrets, const std::string& name, const std::string& file,
                   const std::string& pattern, Text& text) {
  const std::vector<std::string> all = matches_in_file(file, pattern);
  const auto found = std::ranges::find(all, text.text);
  if (found == all.end()) return false;
  secrets.table_at(name)
      .set_text("file", file)
      .set_text("match", pattern)
      .set("index", std::int64_t{found - all.begin()});
  text.concealed = fmt::format("<secret:{}>", name);
  return true;
}

std::vector<InputProblem> reveal_secrets(Table& tree) {
  const std::vector<ListedSecret> secrets = listed_secrets(tree);
  if (secrets.empty()) return {};
  const std::vector<SecretSpelling> all = spellings_in(secrets);
  for_each_reference(tree, [&](Text& text) {
    if (std::string plain = respelled(text.text, all, &SecretSpelling::reference, &SecretSpelling::text);
        text.concealed.empty() && plain != text.text)
      text.concealed = std::exchange(text.text, std::move(plain));
  });
  std::vector<InputProblem> missing;
  for (const ListedSecret& each : secrets)
    if (!each.value) missing.push_back(each.if_missing);
  return missing;
}

std::set<std::string> unlisted_references(const Table& tree) {
  std::set<std::string> names;
  for_each_reference(tree, [&](const Text& text) {
    for (const std::string& name : unlisted_in(tree, text.text + text.concealed)) names.insert(name);
  });
  return names;
}

bool can_name_secret(const Table& tree, const std::string& name) {
  return tree["nodes"][kKeyOfSecrets].table().find(name) == nullptr;
}

std::string with_references(std::string_view text, const NamedSecrets& secrets) {
  std::vector<SecretSpelling> all;
  for (const auto& [name, value] : secrets) all.push_back({fmt::format("<secret:{}>", name), value});
  std::ranges::stable_sort(all, std::greater(), [](const SecretSpelling& each) { return each.text.size(); });
  return respelled(text, all, &SecretSpelling::text, &SecretSpelling::reference);
}

Table with_given_secrets(Table tree) {
  for_each_reference(tree, [&](Text& text) {
    if (!unlisted_in(tree, text.concealed).empty()) text.concealed.clear();
  });
  return tree;
}

std::vector<std::string> referenced_secrets(const Table& tree) {
  std::vector<std::string> values;
  for (const ListedSecret& each : listed_secrets(tree))
    if (each.value) values.push_back(*each.value);
  return values;
}

}  // namespace hearsay::scenario
