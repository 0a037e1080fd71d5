#include "scenario/secrets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <sstream>

#include "base/inherited_variables.hpp"
#include "base/read_file.hpp"
#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/decode.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/secret_references.hpp"

namespace hearsay::scenario {
namespace {

/// Whether a name ends in a word for a credential, as API_TOKEN does.
bool names_a_credential(std::string_view name) {
  static const Pattern ends(
      R"((?i)(?:authorization|auth|token|secrets?|pass|passw(?:or)?d|passphrase|_pwd|cookie|credentials?|encrypt|)"
      R"((?:[-_.]|api|auth|access|secret|private|shared)key|(?-i:[a-z]Key))(?:[-_.]?(?:id|value|base|\d+))?$)");
  return ends.is_in(name);
}

/// Whether `value` is a switch, a path, an option or a variable reference. Such a value is not a secret,
/// whatever its name.
bool is_plain_setting(std::string_view value) {
  static const Pattern plain(
      "(?i:^(?:true|false|none|null|enabled?|disabled?|bearer|basic|pass|fail|failure|error|name|message|"
      "optional|"
      "required?|mandatory|prefer(?:red)?|allow(?:ed)?|deny|denied|forbid(?:den)?|strict|permissive|always|"
      "never|"
      "auto(?:matic)?|manual|enforced?|ignored?|skip)$)"
      R"(|^\.{0,2}/[a-z\d_./{}-]*$|^[a-z][a-z\d_/-]*/[a-z\d_{}-]+\.[a-z]{2,4}$|^\{(?:dir|here)\})"
      R"(|^--?[a-z-]+(?:=|$)|^\$(?:[A-Z_]+$|[{(]))");
  return plain.is_in(value);
}

/// Whether NAME=VALUE selects a mode, as AUTH=ldap does, or addresses data, as partition_key=region does.
bool is_mode_or_data_key(std::string_view name, std::string_view value) {
  static const Pattern setting(
      "(?i)(?:auth|authorization|encrypt)=(?:want|need|request|default|anonymous|noauth|open|trust|(?:in)?"
      "secure|"
      "simple|plain(?:text)?|static|local|internal|external|file|password|token|opportunistic|verify(?:-ca|-"
      "full)?|"
      "mutual|mtls|sasl(?:_[a-z]+)?|ldap|oauth2?|oidc|saml|kerberos|gssapi|digest|hmac|(?:client-)?cert(?:"
      "ificate)?|"
      "scram(?:-sha-[0-9]+)?|aes-?[0-9]{3})$"
      "|(?:^|[^a-z])(?:partition(?:ing)?|shard(?:ing)?|rout(?:e|ing)|sort|range|hash|row|column|primary|"
      "foreign|"
      "unique|index|lookup|cache|lock|leader|group(?:ing)?|dedup[a-z]*|idempotency|ordering|record|message|"
      "map|tag|"
      "label|topology|affinity|topic|counter)[-_.]?key=[a-z_.:/,-]{1,32}[0-9]{0,3}$");
  return setting.is_in(fmt::format("{}={}", name, value));
}

/// Collects the values that heuristics identify as secrets.
class SecretFinder {
 public:
  void add_verbatim(std::string_view value) {
    if (trimmed(value).size() >= kMinSecret) all_.emplace(trimmed(value));
  }

  /// Adds `value` as a secret, unless `is_plain_setting` says that it is none. If it has placeholders, the
  /// literal parts between them are added instead.
  void add(std::string_view value) {
    constexpr std::size_t kMinPart = 2 * kMinSecret;  // A shorter part is probably a prefix, such as "node-".
    static const Pattern placeholder(R"(\{\w+(?:[:(+].*)?\})");
    value = trimmed(value);
    if (is_plain_setting(value)) return;
    std::istringstream parts(placeholder.replaced(value, std::string_view("\0", 1)));
    for (std::string part; std::getline(parts, part, '\0');)
      if (part == value || part.size() >= kMinPart)
        add_verbatim(part);
      else if (!part.empty() && value.size() >= kMinPart)  // The braces may be part of a password.
        add_verbatim(value);
  }

  /// Adds `value` if `name` suggests a secret. For a value such as "Bearer 123", only the token is added,
  /// since it may also appear alone.
  void add_named(std::string_view name, std::string_view value) {
    static const Pattern after_scheme(R"((?i)^(?:bearer|basic|token|apikey) +(\S+)$)");
    const std::string_view own = after_scheme.first_in(value);
    if (may_name_a_secret(name) && !is_mode_or_data_key(name, value)) add(own.empty() ? value : own);
    add_text(value);
  }

  void add_variable(std::string_view variable) {
    const std::size_t sign = std::min(variable.find('='), variable.size());
    add_named(variable.substr(0, sign), variable.substr(std::min(sign + 1, variable.size())));
  }

  /// Adds the secrets in free text: NAME=VALUE, "NAME": "VALUE", and passwords in URLs and after --user. The
  /// form NAME VALUE counts only for an option, at the start of a line, and for Redis settings, which scripts
  /// often write with echo.
  void add_text(std::string_view text) {
    static const Pattern name(
        R"((?i)[\w.-]*(?:auth|token|secret|pass|pwd|cookie|credential|encrypt|key)[\w.-]*)");
    static const Pattern value(
        R"re(^["']?(?:[ \t]*[=:][ \t]*|[ \t]+)["']?(?i:(?:bearer|basic) +)?(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"',;]+)))re");
    static const Pattern is_assigned(R"(^["']?[ \t]*[=:])");
    static const Pattern in_url(R"(://[^\s/:@]*:([^\s/@]+)@|://([^\s/:@]{12,})@)");
    static const Pattern after_user(R"((?:^|\s)(?:-u|--[\w-]*user)[= ]["']?([^\s:"'/]+):([^\s"']+))");
    for (const std::string_view word : name.all_in(text)) {
      if (!names_a_credential(word)) continue;
      const std::string_view before(text.begin(), word.begin());
      const std::string_view after(word.end(), text.end());
      const bool is_in_query = before.ends_with('?') || before.ends_with('&');
      const std::string_view found = value.first_in(is_in_query ? after.substr(0, after.find('&')) : after);
      if (!is_mode_or_data_key(word, found) &&
          (word.starts_with('-') || is_assigned.is_in(after) || lower_case(word) == "requirepass" ||
           lower_case(word) == "masterauth" || trimmed(before.substr(before.rfind('\n') + 1)).empty()))
        add(found);
    }
    for (const std::string_view password : in_url.all_in(text)) add(password);
    for (const std::vector<std::string_view>& parts : after_user.groups_in(text))
      if (parts[0] != parts[1]) add(parts[1]);  // "redis:redis" is a user and its group.
  }

  void add_request(const RequestSpec& request, const Values& values) {
    add_text(filled(request.text + '\n' + request.body, {values}));
    for (const auto& [name, value] : request.headers) add_named(name, filled(value, {values}));
    if (request.effect) add_request(*request.effect, values);
  }

  /// Adds a text that the scenario explicitly marks as a secret, such as a secret mount. Also adds any
  /// password inside it, since a node may log either.
  void add_declared(const std::string& text) {
    add_verbatim(text);
    add_text(text);
  }

  void add_container(const Container& container) {
    for (const std::string& variable : container.environment) add_variable(variable);
    for (const auto* words : {&container.entrypoint, &container.arguments})
      if (*words) add_text(fmt::format("{}", fmt::join(**words, " ")));
    for (const Mount& mount : container.mounts)
      if (mount.is_secret || mount.path.starts_with("/run/secrets/"))
        add_declared(mount.text.value_or(text_of_secret_file(mount.from)));
      else if (mount.text)
        add_text(*mount.text);
  }

  void add_service(const std::string& command, const std::vector<std::string>& environment,
                   const Values& values, const std::optional<Server>& server) {
    add_text(filled(command, {values}));
    for (const auto& [name, value] : values) add_named(name, value);
    for (const std::string& variable : environment) add_variable(filled(variable, {values}));
    if (!server) return;
    if (const std::optional<Container>& container = server->container) add_container(*container);
    for (const auto& [name, value] : server->headers) add_named(name, filled(value, {values}));
    for (const auto& [name, text] : server->files) add_text(filled_file(text, {values}));
    for (const auto& [key, ask] : kSingleRequests)
      if (const std::optional<RequestSpec>& own = (*server).*ask) add_request(*own, values);
    for (const RequestSpecs* requests : {&server->actions, &server->roles, &server->invariants})
      for (const auto& [name, ask] : *requests) add_request(ask, values);
  }

  std::vector<std::string> all() const { return {all_.begin(), all_.end()}; }

 private:
  std::set<std::string> all_;
};

}  // namespace

std::vector<std::string> secrets_of(const Scenario& scenario) {
  const ProgramConfig& programs = scenario.programs;
  if (programs.command.empty()) return {};
  SecretFinder finder;
  finder.add_service(programs.command, programs.environment, programs.values,
                     programs.ungrouped ? programs.ungrouped : programs.server);
  for (const Group& group : programs.groups)
    finder.add_service(group.command, group.environment,
                       programs.groups_differ ? group.values : programs.values, group.server);
  for (const Fault& fault : scenario.faults)
    if (const std::string* const command = fault.traits().command)
      finder.add_text(filled(*command, {programs.values}));
  if (scenario.written)
    for (const std::string& value : referenced_secrets(*scenario.written)) finder.add_declared(value);
  for (const std::string& name : programs.passed_variables)
    if (const char* const value = std::getenv(name.c_str());
        value != nullptr && is_passed_secret(name, value))
      finder.add_verbatim(value);
  for (char** variable = environ; *variable != nullptr; ++variable) finder.add_variable(*variable);
  return finder.all();
}

void register_secrets_of(const Scenario& scenario) { register_secrets(secrets_of(scenario)); }

std::vector<std::string> secrets_in(std::string_view command) {
  SecretFinder finder;
  finder.add_text(command);
  return finder.all();
}

std::vector<std::string> secrets_in_variable(std::string_view name, std::string_view value) {
  SecretFinder finder;
  // A name that only mentions a credential may be that of a setting, as in TOKEN_BUCKET=fast.
  const bool may_be_setting = !names_a_credential(name) && trimmed(value).size() < 2 * kMinSecret;
  finder.add_named(may_be_setting ? "" : name, value);
  return finder.all();
}

bool may_name_a_secret(std::string_view name) {
  static const Pattern mentions("(?i)passw(?:or)?d|secret|token|api_?key|webhook");
  static const Pattern of_setting(
      "(?i)(?:file|path|dir|name|type|mode|method|header|ttl|timeout|enabled|store|provider|askpass)$");
  return (names_a_credential(name) || mentions.is_in(name)) && !of_setting.is_in(name);
}

bool is_passed_secret(const std::string& name, const std::string& value) {
  static const Pattern plain(R"((?i)^(?:true|false|null|none|[\d.]{1,5}(?:[a-z%]|[mu]s|[kmg]i?b)?)$)");
  std::error_code error;
  const bool is_path = value.contains('/') && std::filesystem::exists(value, error);
  return !is_path && !std::ranges::contains(inherited_variables("", {}), name + '=' + value) &&
         (may_name_a_secret(name) || !plain.is_in(value));
}

std::string text_of_secret_file(const std::string& path) {
  constexpr std::uintmax_t kMaxBytesOfSecret = 1 << 20;
  std::error_code error;
  if (std::filesystem::file_size(path, error) > kMaxBytesOfSecret) return "";
  return as_text(read_file(path, error)).value_or("");
}

bool is_masked_form(std::string_view masked, std::string_view text) {
  constexpr std::string_view kMask = "***";
  if (!masked.contains(kMask)) return masked == text;
  std::string pattern = "^";
  for (; !masked.empty(); masked.remove_prefix(masked.starts_with(kMask) ? kMask.size() : 1))
    if (masked.starts_with(kMask))
      pattern += R"(\S+)";
    else
      pattern.append(std::ispunct(static_cast<unsigned char>(masked.front())) != 0 ? "\\" : "") +=
          masked.front();
  return Pattern(pattern + '$').is_in(text);
}

std::vector<PrintedWord> printed_words(std::string_view command) {
  static const Pattern word(R"((?:'[^']*'|\\'|[^\s'])+)");
  static const Pattern piece(R"('([^']*)'|\\(')|([^']))");
  std::vector<PrintedWord> all;
  for (const std::string_view each : word.all_in(command)) {
    const auto begin = static_cast<std::size_t>(each.data() - command.data());
    all.push_back({fmt::to_string(fmt::join(piece.all_in(each), "")), begin, begin + each.size()});
  }
  return all;
}

}  // namespace hearsay::scenario
