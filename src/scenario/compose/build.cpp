#include "scenario/compose/build.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "scenario/compose/service.hpp"
#include "scenario/container.hpp"

namespace hearsay::scenario::compose {
namespace {

/// Returns the entries of a map, or of a list of NAME=value. A name without a value takes it from the
/// environment or from .env.
Variables assignments_in(const Yaml& written, const Project& project) {
  Variables all;
  for (const Yaml& entry : entries_of(written)) {
    const std::size_t sign = entry ? std::string::npos : entry.key.find('=');
    const std::optional<std::string> value = entry                       ? text_of(entry)
                                             : sign != std::string::npos ? entry.key.substr(sign + 1)
                                                                         : project.variable(entry.key);
    if (value) all[entry.key.substr(0, sign)] = *value;
  }
  return all;
}

std::string context_at(const std::string& written, const Project& project) {
  return ImageBuild::is_remote(written) ? written : project.path_of(written.empty() ? "." : written).string();
}

std::string secret_option(const Yaml& entry, const Project& project) {
  const std::string& name = text_of(entry.is == Yaml::Type::map ? entry["source"] : entry);
  const Yaml& given = project["secrets"][name];
  return fmt::format("id={},{}", entry["target"] ? entry["target"].text : name,
                     given["file"] ? "src=" + project.path_of(given["file"].text).string()
                                   : "env=" + given["environment"].text);
}

/// Returns the service that a context such as "service:base" names, or null for any other context.
const Yaml* service_of_context(const std::string& context, const Yaml& entry, const Project& project) {
  constexpr std::string_view kPrefix = "service:";
  if (!context.starts_with(kPrefix)) return nullptr;
  const Yaml& service = project["services"][context.substr(kPrefix.size())];
  if (!service)
    fail(entry.where, fmt::format("there is no service {}", quote(context.substr(kPrefix.size()))));
  return &service;
}

/// Translates one `build`, without the images that it depends on.
Table own_build_of(const Yaml& build, const Project& project, std::set<std::string>& ignored) {
  Table written;
  written.set_text("context",
                   context_at(build.is == Yaml::Type::map ? build["context"].text : text_of(build), project),
                   build.where);
  Array options;
  const auto add = [&](std::string_view option, const std::string& value) {
    options.push_back({build.where, Text{fmt::format("--{}={}", option, value), build.where}});
  };
  for (const Yaml& entry : build.items) {
    if (!entry || entry.key == "context") continue;
    if (entry.key == "dockerfile" || entry.key == "dockerfile_inline") {
      written.set_text(entry.key == "dockerfile" ? "dockerfile" : "text", text_of(entry), entry.where);
    } else if (entry.key == "target" || entry.key == "network") {
      add(entry.key, text_of(entry));
    } else if (entry.key == "no_cache" || entry.key == "pull") {
      if (is_true(entry)) add(entry.key == "pull" ? "pull" : "no-cache", "true");
    } else if (entry.key == "args") {
      for (const auto& [name, value] : assignments_in(entry, project))
        add("build-arg", fmt::format("{}={}", name, value));
    } else if (entry.key == "additional_contexts") {
      for (const auto& [name, value] : assignments_in(entry, project)) {
        const Yaml* const base = service_of_context(value, entry, project);
        add("build-context", name + '=' +
                                 (base == nullptr ? context_at(value, project)
                                                  : "docker-image://" + image_of(*base, project)));
      }
    } else if (entry.key == "secrets") {
      for (const Yaml& each : list_of(entry)) add("secret", secret_option(each, project));
    } else if (entry.key == "tags") {
      for (const Yaml& each : list_of(entry)) add("tag", text_of(each));
    } else if (entry.key == "ssh") {
      for (const Yaml& each : entries_of(entry)) add("ssh", each ? each.key + '=' + each.text : each.key);
    } else {
      ignored.insert("build." + entry.key);
    }
  }
  if (!options.empty()) written.set("args", std::move(options), build.where);
  return written;
}

/// Appends to `bases` each service whose image `build` uses as a context, dependencies first. `chain` is the
/// path of services that led here, for cycle detection.
void add_bases(const Yaml& build, const Project& project, std::vector<const Yaml*>& chain,
               std::vector<const Yaml*>& bases) {
  const Yaml& contexts = build["additional_contexts"];
  for (const auto& [name, value] : assignments_in(contexts, project)) {
    const Yaml* const base = service_of_context(value, contexts, project);
    if (base == nullptr || !(*base)["build"] || std::ranges::contains(bases, base)) continue;
    if (std::ranges::contains(chain, base))
      fail(contexts.where, fmt::format("the build of {} needs its own image", quote(base->key)));
    chain.push_back(base);
    add_bases((*base)["build"], project, chain, bases);
    chain.pop_back();
    bases.push_back(base);
  }
}

}  // namespace

Table build_of(const Yaml& build, const Project& project, std::set<std::string>& ignored) {
  std::vector<const Yaml*> chain;
  std::vector<const Yaml*> services;
  add_bases(build, project, chain, services);
  Array bases;
  for (const Yaml* each : services)
    bases.push_back({each->where, own_build_of((*each)["build"], project, ignored)
                                      .set_text("name", image_of(*each, project), each->where)});
  Table written = own_build_of(build, project, ignored);
  if (!bases.empty()) written.set("bases", std::move(bases), build.where);
  return written;
}

}  // namespace hearsay::scenario::compose
