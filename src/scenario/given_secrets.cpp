#include "scenario/given_secrets.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <ranges>

#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/pattern.hpp"
#include "scenario/secret_references.hpp"
#include "scenario/secrets.hpp"
#include "scenario/settings.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"

namespace hearsay::scenario {
namespace {

struct SecretsOfProcess {
  std::recursive_mutex mutex;
  NamedSecrets all;
};

SecretsOfProcess& secrets_of_process() {
  static SecretsOfProcess secrets;
  return secrets;
}

std::string with_masked_references(std::string_view text) {
  static const Pattern reference(R"(<secret:[^<>\s]+>)");
  return reference.replaced(text, "***");
}

/// A string or number in the tree that may contain a secret. `reaches_program` says whether the value is
/// passed to the program under test.
struct SecretSite {
  std::string key;
  std::string text;
  Node* node;
  bool reaches_program;
};

constexpr std::size_t kMinDistinctiveLength =
    12;  // A secret of this length does not occur in a setting by chance.

/// Returns the smallest number that counts as a secret under `key`. Except for passwords, a small number is
/// probably a size or a count.
std::int64_t min_secret_number(const std::string& key) {
  static const Pattern of_password("(?i)(?:passw(?:or)?d|passphrase|pwd)$");
  return of_password.is_in(key) ? 0 : 100'000;
}

/// Whether `text` is a fraction or a small integer that --set stored as a string to keep its spelling, such
/// as 1.10. Such a value is not a secret.
bool is_typed_number(const Node& node, const std::string& key, const std::string& text) {
  if (!is_setting(node.where) || !respelled_by_toml("nodes.env.", text)) return false;
  const Node number = parse_value(text, {}).value();
  const auto whole = number.as<std::int64_t>();
  return !whole || *whole < min_secret_number(key);
}

void collect_secret_sites(Node& node, const std::string& key, bool reaches, std::vector<SecretSite>& all) {
  if (const auto text = node.as<Text>(); text != nullptr && !is_typed_number(node, key, text->text))
    all.push_back({key, text->text, &node, reaches});
  if (const auto number = node.as<std::int64_t>();
      number != nullptr && reaches && *number >= min_secret_number(key))
    all.push_back({key, fmt::to_string(*number), &node, reaches});
  if (auto* const array = std::get_if<Array>(&node.value)) {
    std::string option;  // The previous element. If it is an option, the current one is its value.
    for (Node& each : *array) {
      collect_secret_sites(each, option.starts_with('-') && !option.contains('=') ? option : key, reaches,
                           all);
      option = !each.is<Text>() ? "" : each.text();
    }
  }
  if (auto* const table = std::get_if<Table>(&node.value))
    for (Member& each : table->members)
      if (reaches || each.key != "secrets")
        collect_secret_sites(each.node, each.key, reaches || is_for_program(each.key), all);
}

std::vector<SecretSite> secret_sites_in(Table& tree) {
  std::vector<SecretSite> all;
  if (tree.find("nodes") == nullptr) return all;
  for (const char* const key : kSectionsWithSecrets)
    if (Member* const section = tree.find(key)) collect_secret_sites(section->node, key, false, all);
  return all;
}

std::vector<std::string> secrets_at(const SecretSite& spot) {
  if (!spot.reaches_program) return {};
  std::vector<std::string> all = secrets_in_variable(spot.key, with_masked_references(spot.text));
  std::erase_if(all, [&](const std::string& each) { return !spot.text.contains(each); });
  return all;
}

/// Whether some text uses the placeholder of `value` where a secret would be, as in "--password {word}".
bool is_used_as_secret(const SecretSite& value, const std::vector<SecretSite>& all) {
  const std::string placeholder = '{' + value.key + '}';
  return std::ranges::any_of(all, [&](SecretSite user) {
    if (!user.text.contains(placeholder)) return false;
    for (std::size_t at = 0; (at = user.text.find(placeholder, at)) != std::string::npos;
         at += value.text.size())
      user.text.replace(at, placeholder.size(), value.text);
    return std::ranges::contains(secrets_at(user), value.text);
  });
}

/// Gives `secret` a name for its reference "<secret:NAME>", and adds it to `named`, unless it is there
/// already. The name comes from the key at which the secret was found: API_TOKEN if the secret is the whole
/// value, or DB_URL_SECRET if it is a part.
void name_secret(const SecretSite& spot, const std::string& secret, const Table& tree, NamedSecrets& named) {
  for (const auto& [name, value] : named)
    if (value == secret && can_name_secret(tree, name)) return;
  std::string stem;
  for (const unsigned char letter : spot.key)
    if (!stem.empty() || std::isalpha(letter) != 0)
      stem += std::isalnum(letter) != 0 ? static_cast<char>(std::toupper(letter)) : '_';
  if (secret != spot.text || stem.empty()) stem += "_SECRET";
  std::string name = stem;
  for (int number = 2; named.contains(name) || !can_name_secret(tree, name); ++number)
    name = fmt::format("{}_{}", stem, number);
  named[name] = secret;
}

/// Replaces each secret of `named` in `spot` with its reference "<secret:NAME>", and returns whether there
/// were any. A short secret may also be an ordinary word. So it is replaced only if it is the whole value, if
/// it is a whole word with a digit, or if its context marks it as a secret.
bool conceal_site(const SecretSite& spot, const Table& tree, NamedSecrets named) {
  std::erase_if(named, [&](const auto& each) {
    const std::string& secret = each.second;
    const bool is_complete =
        secret == spot.text || (secret.find_first_of("0123456789") != std::string::npos &&
                                (' ' + spot.text + ' ').contains(' ' + secret + ' '));
    return !spot.text.contains(secret) || !can_name_secret(tree, each.first) ||
           (secret.size() < kMinDistinctiveLength && !(spot.reaches_program && is_complete) &&
            !std::ranges::contains(secrets_at(spot), secret));
  });
  if (named.empty()) return false;
  if (!spot.node->is<Text>()) spot.node->value = Text{"", spot.node->where};
  std::get<Text>(spot.node->value).text = with_references(spot.text, named);
  return true;
}

/// Returns the secret environment variables that a shell may have expanded into a setting, as in --set
/// "KEY=$TOKEN". Short values are skipped, since they may match by chance.
NamedSecrets long_secrets_of_environment(const Table& tree) {
  const Node& listed = tree["nodes"]["pass_env"];
  NamedSecrets all;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string name(*variable, std::strcspn(*variable, "="));
    const char* const value = std::getenv(name.c_str());
    if (value == nullptr || std::strlen(value) < kMinDistinctiveLength) continue;
    const bool is_passed = listed.text() == name || std::ranges::contains(listed.array(), name, &Node::text);
    if (is_passed ? is_passed_secret(name, value)
                  : std::ranges::contains(secrets_in_variable(name, value), value))
      all[name] = value;
  }
  return all;
}

/// Returns `setting` with each secret replaced by a reference "<secret:NAME>", and adds those secrets to
/// `named`.
std::string conceal_setting(const std::string& setting, NamedSecrets& named) {
  static const Pattern part(R"([^.\s]+)");
  const std::string key = setting.substr(0, setting.find('='));
  const std::vector<std::string_view> path = part.all_in(key);
  if (key == setting || path.empty() || !std::ranges::contains(kSectionsWithSecrets, path.front()))
    return setting;
  const std::string_view typed = after_space(std::string_view(setting).substr(key.size() + 1));
  std::optional<Node> value = parse_value(typed, {});
  if (!value) return setting;
  const bool is_bare = value->is<Text>() && value->text() == typed;
  std::vector<SecretSite> spots;
  collect_secret_sites(*value, std::string(path.back()), std::ranges::any_of(path, is_for_program), spots);
  bool has_secret = false;
  for (const SecretSite& spot : spots) {
    for (const std::string& secret : secrets_at(spot)) name_secret(spot, secret, {}, named);
    has_secret |= conceal_site(spot, {}, named);
  }
  return has_secret ? key + '=' + (is_bare ? value->text() : toml_value(*value)) : setting;
}

/// Replaces each of `secrets` in `setting` with a reference that is named after the secret's checksum, such
/// as "<secret:SECRET_1A2B>". So values of --vary that differ only in a secret stay different. The checksum
/// has only 16 bits, too few to confirm a guess of the secret.
std::string with_checksums(const std::string& setting, const NamedSecrets& secrets) {
  const std::size_t equals = setting.find('=');
  if (equals == std::string::npos ||
      !std::ranges::contains(kSectionsWithSecrets, trimmed(setting.substr(0, setting.find('.')))))
    return setting;
  std::string value = setting.substr(equals + 1);
  NamedSecrets renamed;
  for (const auto& [name, secret] : secrets)
    if (value.contains(secret))
      renamed[fmt::format("SECRET_{:04X}", XXH32(secret.data(), secret.size(), 0) & 0xFFFF)] = secret;
  return setting.substr(0, equals + 1) + with_references(value, renamed);
}

std::string conceal_options(std::string_view command, NamedSecrets& named) {
  std::string text;
  std::size_t done = 0;
  const std::vector<PrintedWord> words = printed_words(command);
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string& option = words[i - 1].text;
    if (option != "--set" && option != "--vary" && option != "--reference") continue;
    text.append(command, done, words[i].begin - done)
        .append(shell_word(option == "--set" ? conceal_setting(words[i].text, named)
                                             : with_checksums(words[i].text, named)));
    done = words[i].end;
  }
  return text.append(command, done);
}

NamedSecrets given_secrets() {
  const std::scoped_lock lock(secrets_of_process().mutex);
  return secrets_of_process().all;
}

}  // namespace

void take_given_secrets(Table& tree) {
  const std::vector<SecretSite> all = secret_sites_in(tree);
  const NamedSecrets of_environment = long_secrets_of_environment(tree);
  const std::scoped_lock lock(secrets_of_process().mutex);
  NamedSecrets& named = secrets_of_process().all;
  // Looks up the secrets to which `tree` already refers, so that no new secret takes one of their names.
  for (const std::string& name : unlisted_references(tree)) unlisted_secret(name);
  for (const SecretSite& spot : all) {
    if (!is_setting(spot.node->where)) continue;
    for (const auto& [name, value] : of_environment)
      if (spot.text.contains(value)) named.try_emplace(name, value);
    if (is_used_as_secret(spot, all)) name_secret(spot, spot.text, tree, named);
    for (const std::string& secret : secrets_at(spot)) name_secret(spot, secret, tree, named);
  }
  for (const SecretSite& spot : all)
    if (is_setting(spot.node->where)) conceal_site(spot, tree, named);
  // Has the secrets masked in all output, since an error message may quote one.
  register_secrets(std::views::values(named) | std::ranges::to<std::vector>());
}

std::optional<std::string> unlisted_secret(const std::string& name) {
  const std::scoped_lock lock(secrets_of_process().mutex);
  NamedSecrets& named = secrets_of_process().all;
  if (const char* const inherited = std::getenv(name.c_str())) named.try_emplace(name, inherited);
  return named.contains(name) ? std::optional(named.at(name)) : std::nullopt;
}

void conceal_commands(Table& tree) {
  const NamedSecrets named = given_secrets();
  if (named.empty()) return;
  for (const SecretSite& spot : secret_sites_in(tree))
    if (spot.key == "command") conceal_site(spot, tree, named);
}

std::string concealed_setting(const std::string& setting) {
  NamedSecrets named = given_secrets();
  return conceal_setting(setting, named);
}

std::string concealed_variation(const std::string& setting) {
  NamedSecrets named = given_secrets();
  conceal_setting(setting, named);
  return with_checksums(setting, named);
}

Settings concealed_row(Settings row) {
  for (auto& [key, value] : row)
    value = concealed_variation(fmt::format("{}={}", key, value)).substr(key.size() + 1);
  return row;
}

std::string concealed_options(std::string_view command) {
  NamedSecrets named = given_secrets();
  return conceal_options(command, named);
}

std::string concealed_scenario(const std::string& toml, std::string_view options) try {
  NamedSecrets named;
  conceal_options(options, named);
  if (named.empty()) return toml;
  Table tree = parse_toml(toml, "");
  bool has_secret = false;
  for (const SecretSite& spot : secret_sites_in(tree)) has_secret |= conceal_site(spot, tree, named);
  return has_secret ? to_readable_toml(tree) : toml;
} catch (const InputError&) {
  return toml;  // The command that runs the scenario reports the syntax error.
}

std::string new_notes_on_given_secrets() {
  static std::set<std::string> reported;
  std::string notes;
  for (const auto& [name, value] : given_secrets())
    if (reported.insert(name).second)
      notes += fmt::format(
          "the secret {0} is not saved; give the same --set again, or set the environment variable "
          "{0} for a scenario that has <secret:{0}>. If it is no secret, write it into the scenario\n",
          name);
  return notes;
}

std::set<std::string> references_in(std::string_view text) {
  static const Pattern reference(R"(<secret:(\w+)>)");
  const std::vector<std::string_view> names = reference.all_in(text);
  return {names.begin(), names.end()};
}

bool differ_only_in_secrets(const std::string& one, const std::string& other) {
  const auto stands_for = [](const std::string& saved, const std::string& plain) {
    const std::string masked = with_masked_references(saved);
    return masked != saved && (masked == "***" || is_masked_form(masked, plain));
  };
  return one == other || stands_for(one, other) || stands_for(other, one);
}

}  // namespace hearsay::scenario
