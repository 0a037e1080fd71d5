#include "scenario/secrets.hpp"

#include <unistd.h>

#include <algorithm>
#include <functional>
#include <set>

#include "base/text.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::scenario {
namespace {

bool suggests_a_secret(std::string_view name) {
  static const Pattern ends(
      R"((?i)(?:authorization|auth|token|secrets?|pass|passw(?:or)?d|passphrase|_pwd|cookie|credentials?|encrypt|)"
      R"((?:[-_.]|api|access|secret|private|shared)key)(?:[-_.]?(?:id|value|\d+))?$)");
  return ends.is_in(name);
}

class SecretFinder {
 public:
  /// Short texts, paths and switches are no secrets. Neither is a text that still has a placeholder.
  void add(std::string_view value, std::size_t least = 4) {
    static const Pattern harmless(
        R"((?i)^(?:true|false|none|null|enabled|disabled|bearer|basic)$|^(?:\.{0,2}/|-)|^\$|\{\w+[:}])");
    value = trimmed(value);
    if (value.size() >= least && !harmless.is_in(value)) all_.emplace(value);
  }

  /// A value such as "Bearer 123" may also show without its first word.
  void add_named(std::string_view name, std::string_view value, std::size_t least = 4) {
    if (!suggests_a_secret(name)) return add_text(value);
    static const Pattern after_scheme(R"((?i)^(?:bearer|basic|token|apikey) +(\S+)$)");
    const std::string_view own = after_scheme.first_in(value);
    add(own.empty() ? value : own, least);
    add_text(value);
  }

  void add_variable(std::string_view variable, std::size_t least = 4) {
    const std::size_t sign = std::min(variable.find('='), variable.size());
    add_named(variable.substr(0, sign), variable.substr(std::min(sign + 1, variable.size())), least);
  }

  /// Looks for NAME=VALUE, "NAME": "VALUE", NAME VALUE and the like. Each word may be such a name.
  void add_text(std::string_view text) {
    static const Pattern name(R"([\w.-]+)");
    static const Pattern value(
        R"re(^["']?(?:[ \t]*[=:][ \t]*|[ \t]+)["']?(?i:(?:bearer|basic) +)?(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"',;&]+)))re");
    static const Pattern in_url(R"(://[^\s/:@]*:([^\s/@]+)@)");
    for (const std::string_view word : name.all_in(text))
      if (suggests_a_secret(word))
        add(value.first_in({word.data() + word.size(), text.data() + text.size()}));
    for (const std::string_view password : in_url.all_in(text)) add(password);
  }

  void add_ask(const Ask& ask, const Values& values) {
    add_text(filled(ask.text + '\n' + ask.body, {values}));
    for (const auto& [name, value] : ask.headers) add_named(name, filled(value, {values}));
    if (ask.effect) add_ask(*ask.effect, values);
  }

  void add_service(const std::string& command, const std::vector<std::string>& environment,
                   const Values& values, const std::optional<Server>& server) {
    add_text(filled(command, {values}));
    for (const auto& [name, value] : values) add_named(name, value);
    for (const std::string& variable : environment) add_variable(filled(variable, {values}));
    if (!server) return;
    for (const auto& [name, value] : server->headers) add_named(name, filled(value, {values}));
    for (const auto& [name, text] : server->files) add_text(filled(text, {values}));
    for (const auto& [key, ask] : kSingleAsks)
      if (const std::optional<Ask>& own = (*server).*ask) add_ask(*own, values);
    for (const Asks* asks : {&server->actions, &server->roles, &server->invariants})
      for (const auto& [name, ask] : *asks) add_ask(ask, values);
  }

  std::vector<std::string> all() const {
    std::vector<std::string> sorted(all_.begin(), all_.end());
    std::ranges::stable_sort(sorted, std::greater(), &std::string::size);
    return sorted;
  }

 private:
  std::set<std::string> all_;
};

}  // namespace

std::vector<std::string> secrets_of(const Scenario& scenario) {
  constexpr std::size_t kLeastOfInherited = 8;
  const Programs& programs = scenario.programs;
  if (programs.command.empty()) return {};
  SecretFinder finder;
  finder.add_service(programs.command, programs.environment, programs.values,
                     programs.ungrouped ? programs.ungrouped : programs.server);
  for (const Group& group : programs.groups)
    finder.add_service(group.command, group.environment,
                       programs.groups_differ ? group.values : programs.values, group.server);
  for (const Fault& fault : scenario.faults)
    if (fault.has("command")) finder.add_text(filled(fault.get<std::string>("command"), {programs.values}));
  for (char** variable = environ; *variable != nullptr; ++variable)
    finder.add_variable(*variable, kLeastOfInherited);
  return finder.all();
}

std::vector<std::string> secrets_in(std::string_view command) {
  SecretFinder finder;
  finder.add_text(command);
  return finder.all();
}

std::string without_secrets(std::string text, const std::vector<std::string>& secrets) {
  for (const std::string& secret : secrets) {
    std::string masked;
    std::size_t done = 0;
    for (std::size_t at = text.find(secret); at != std::string::npos; at = text.find(secret, done)) {
      masked.append(text, done, at - done).append("***");
      done = at + secret.size();
    }
    if (done > 0) text = masked.append(text, done);
  }
  return text;
}

}  // namespace hearsay::scenario
