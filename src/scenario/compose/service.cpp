#include "scenario/compose/service.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/container.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::scenario::compose {
namespace {

std::vector<std::string> arguments_in(const Yaml& value) {
  if (value.is == Yaml::Type::scalar) return words_of(value.text, value.where);
  std::vector<std::string> words;
  for (const Yaml& each : list_of(value)) words.push_back(text_of(each));
  return words;
}

/// Returns the value of an entry of `environment`. Like Compose, this normalizes an unquoted number or
/// boolean, so 0x10 becomes "16" and True becomes "true".
std::string value_of_variable(const Yaml& entry) {
  static const Pattern truth("^(?:True|TRUE|False|FALSE)$");
  static const Pattern whole(R"(^[-+]?(?:0x[\da-fA-F_]{1,15}|0[0-7_]{0,18}|[1-9][\d_]{0,17})$)");
  static const Pattern fraction(R"(^[-+]?(?:\d{1,6}\.\d{1,9}|\d(?:\.\d+)?[eE]\+?[0-5])$)");
  std::string text = text_of(entry);
  if (!entry.is_plain) return text;
  if (truth.is_in(text)) return lower_case(text);
  if (fraction.is_in(text)) return fmt::to_string(std::stod(text));
  if (!whole.is_in(text)) return text;
  std::erase(text, '_');
  return std::to_string(std::stoll(text, nullptr, 0));
}

/// The `environment` of a service. A name without a value takes it from Hearsay's environment or from .env,
/// and stays unset if neither has it.
using OwnVariables = std::map<std::string, std::optional<std::string>>;
OwnVariables own_variables_of(const Yaml& service, const Project& project) {
  OwnVariables all;
  for (const Yaml& entry : entries_of(service["environment"])) {
    const std::size_t sign = entry ? std::string::npos : entry.key.find('=');
    all[entry.key.substr(0, sign)] = entry                       ? value_of_variable(entry)
                                     : sign != std::string::npos ? entry.key.substr(sign + 1)
                                                                 : project.variable(entry.key);
  }
  return all;
}

/// Returns the variables from the service's `env_file` entries. Later files override earlier ones. A $NAME in
/// a line is looked up in Hearsay's environment and .env, then in `own`, and then in earlier lines.
Variables variables_in_files_of(const Yaml& service, const OwnVariables& own, const Project& project) {
  Variables all;
  const Lookup lookup = [&](const std::string& name) {
    std::optional<std::string> value = project.variable(name);
    if (!value && own.contains(name)) value = own.at(name);
    return value || !all.contains(name) ? value : all.at(name);
  };
  std::vector<std::string> sources = {kFromEnvironment, project.path_of(".env")};
  for (const Yaml& entry : list_of(service["env_file"])) {
    const Yaml& path = entry.is == Yaml::Type::map ? entry["path"] : entry;
    if (entry["format"]) fail(entry["format"].where, R"(Hearsay cannot read an "env_file" with "format")");
    if (std::error_code error; entry["required"] && !is_true(entry["required"]) &&
                               !std::filesystem::exists(project.path_of(text_of(path)), error))
      continue;
    sources.insert(sources.begin(), project.path_of(path.text));
    for (const auto& [name, value] : variables_in(project.read(path), project.path_of(path.text), lookup)) {
      all[name] = value;
      project.note_outer({name, value, sources});
    }
  }
  return all;
}

/// Sets `env` and `unset` in `container`. `environment` overrides `env_file`. A name without a value also
/// removes the image's variable of that name.
void add_environment(const Yaml& service, const Project& project, Table& container) {
  const OwnVariables own = own_variables_of(service, project);
  Table set;
  Array unset;
  for (const auto& [name, value] : variables_in_files_of(service, own, project))
    if (!own.contains(name)) set.set_text(name, value, service.where);
  for (const auto& [name, value] : own)
    if (value)
      set.set_text(name, *value, service.where);
    else
      unset.push_back({service.where, Text{name, service.where}});
  if (!set.members.empty()) container.set("env", std::move(set), service.where);
  if (!unset.empty()) container.set("unset", std::move(unset), service.where);
}

std::string restart_policy_of(const Yaml& service) {
  const Yaml& policy = service["deploy"]["restart_policy"];
  if (!policy) return service["restart"].text == "false" ? "no" : service["restart"].text;
  static const Pattern known("^(?:none|on-failure|any|)$");
  if (!known.is_in(policy["condition"].text))
    fail(policy["condition"].where, R"("condition" must be none, on-failure or any)");
  const Yaml& max = policy["max_attempts"];
  return policy["condition"].text == "none"         ? "no"
         : policy["condition"].text == "on-failure" ? "on-failure" + (max ? ':' + text_of(max) : "")
                                                    : "always";
}

/// Adds the unsupported subkeys of partly supported keys, such as `deploy`, to `ignored`.
void note_unread_parts(const Yaml& service, std::set<std::string>& ignored) {
  note_unread(service["deploy"], "deploy", {"replicas", "restart_policy"}, ignored);
  const Yaml& policy = service["deploy"]["restart_policy"];
  note_unread(policy, "deploy.restart_policy",
              {"condition", policy["condition"].text == "on-failure" ? "max_attempts" : ""}, ignored);
  if (policy && service["restart"]) ignored.insert("restart beside deploy.restart_policy");
  note_unread(service["healthcheck"], "healthcheck", {"test", "disable"}, ignored);
  for (const Yaml& entry : service["depends_on"].items)
    note_unread(entry, "depends_on", {"condition", is_true(entry["required"]) ? "required" : ""}, ignored);
  for (const Yaml& entry : service["networks"].items)
    note_unread(entry, "networks", {"aliases", "ipv4_address"}, ignored);
}

std::string literal_word(const std::string& word) {
  static const Pattern plain(R"(^[\w/.:=@,+-]+$)");
  return plain.is_in(word) ? word : '\'' + for_single_quotes(word) + '\'';
}

std::string command_of(std::vector<std::string> words) {
  std::ranges::transform(words, words.begin(), literal_word);
  return fmt::to_string(fmt::join(words, " "));
}

}  // namespace

void check_keys_of(const Yaml& service, std::set<std::string>& ignored) {
  static const Pattern read(
      "^(?:x-.*|image|build|entrypoint|command|environment|env_file|user|working_dir|hostname|domainname|"
      "container_"
      "name|volumes|"
      "tmpfs|configs|secrets|restart|scale|deploy|profiles|init|links|extra_hosts|networks|depends_on|"
      "healthcheck|read_only|"
      "stop_signal|stop_grace_period)$");
  static const Pattern harmless(
      "^(?:ports|expose|labels?(?:_file)?|annotations|logging|mem\\w*|cpu\\w*|blkio_config|oom_\\w+|"
      "pids_limit|"
      "shm_size|ulimits|cap_add|cap_drop|privileged|security_opt|group_add|sysctls|tty|stdin_open|"
      "attach|"
      "pull_policy|platform|develop|dns\\w*|mac_address|cgroup\\w*|storage_opt|userns_mode|runtime|isolation)"
      "$");
  if (service.is != Yaml::Type::map)
    fail(service.where, fmt::format("the service {} must be a map with an \"image\"", quote(service.key)));
  for (const Yaml& entry : service.items)
    if (harmless.is_in(entry.key) || (entry.key == "network_mode" && entry.text == "bridge"))
      ignored.insert(entry.key);
    else if (!read.is_in(entry.key))
      fail(entry.where,
           fmt::format("Hearsay cannot follow {} of the service {}, and a run without it might give a wrong "
                       "verdict. {}",
                       quote(entry.key), quote(service.key),
                       entry.key == "extends"
                           ? "`docker compose config` writes a file without it"
                           : fmt::format("Remove the key, or leave the service out: a description "
                                         "that extends this file takes services.{} = false",
                                         service.key)));
  note_unread_parts(service, ignored);
}

/// If `image` names an archive file, its path is relative to the Compose file, like all other paths.
std::string image_of(const Yaml& service, const Project& project) {
  if (!service["image"]) return lower_case(project.name() + '-' + service.key);
  const std::string& name = text_of(service["image"]);
  const std::filesystem::path file = project.path_of(name);
  std::error_code error;
  const bool is_file = name.contains('.') && std::filesystem::is_regular_file(file, error);
  return is_file && file != std::filesystem::path(name).lexically_normal() ? file.string() : name;
}

Table group_of_service(const Yaml& service, const Project& project) {
  if (!service["image"] && !service["build"])
    fail(service.where, fmt::format("the service {} has no \"image\"", quote(service.key)));
  Table group;
  group.set_text("name", service.key, service.where)
      .set_text("image", image_of(service, project),
                service["image"] ? service["image"].where : service.where)
      .set("member", true, service.where);
  if (const std::string policy = restart_policy_of(service); !policy.empty())
    group.set_text("restart", policy, service.where);
  const Yaml& health = service["healthcheck"];
  const Yaml& test = health["test"];
  if (is_true(health["disable"]) || test) {
    const std::vector<std::string> words = is_true(health["disable"]) ? std::vector<std::string>()
                                           : test.is == Yaml::Type::scalar
                                               ? std::vector<std::string>{"CMD-SHELL", test.text}
                                               : arguments_in(test);
    const Node invariant = invariant_of_health(words, health.where);
    if (invariant.is<bool>() && !words.empty() && words.front() != "NONE")
      fail(test.where,
           R"("test" must be a command, or a list that begins with "CMD", "CMD-SHELL" or "NONE")");
    group.set("invariants", Table().set(std::string(kHealthcheck), invariant.value, health.where),
              health.where);
  }
  return group;
}

Table container_of_service(const Yaml& service, const Project& project) {
  Table container;
  for (const auto& [theirs, ours] : {std::pair("entrypoint", "entrypoint"), {"command", "args"}})
    if (const Yaml& value = service[theirs]) {
      Array words;
      for (const std::string& word : arguments_in(value))
        words.push_back({value.where, Text{word, value.where}});
      container.set(ours, std::move(words), value.where);
    }
  for (const auto& [theirs, ours] : {std::pair("user", "user"),
                                     {"working_dir", "working_dir"},
                                     {"stop_signal", "stop_signal"},
                                     {"stop_grace_period", "stop_grace"}})
    if (const Yaml& value = service[theirs]; value && !text_of(value).empty())
      container.set_text(ours, value.text, value.where);
  for (const char* const key : {"init", "read_only"})
    if (is_true(service[key])) container.set(key, true, service[key].where);
  add_environment(service, project, container);
  return container;
}

Node invariant_of_health(const std::vector<std::string>& test, const Location& where) {
  if (test.size() < 2 || (test.front() != "CMD" && test.front() != "CMD-SHELL")) return {where, false};
  const auto first = test.begin() + (test.front() == "CMD" ? 1 : 0);
  return {where, Table().set_text("run", command_of({first, test.end()}), where)};
}

void set_shell_of_health(Table& group, const std::vector<std::string>& shell) {
  constexpr std::string_view kStandIn = "CMD-SHELL ";
  if (!group["invariants"][kHealthcheck]["run"].is<Text>()) return;
  Table& healthcheck = group.table_at("invariants").table_at(std::string(kHealthcheck));
  Text& run = std::get<Text>(healthcheck.find("run")->node.value);
  for (std::string* const text : {&run.text, &run.concealed})
    if (text->starts_with(kStandIn))
      text->replace(0, kStandIn.size(), (shell.empty() ? "/bin/sh -c" : command_of(shell)) + ' ');
}

std::string for_single_quotes(const std::string& text) {
  std::string escaped;
  for (const char letter : text)
    escaped += letter == '\'' ? R"('"'"')" : letter == '{' ? "{''" : std::string(1, letter);
  return escaped;
}

}  // namespace hearsay::scenario::compose
