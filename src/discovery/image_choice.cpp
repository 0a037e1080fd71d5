#include "discovery/image_choice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "base/unicode.hpp"
#include "harness/container.hpp"
#include "harness/images/build.hpp"
#include "harness/images/image.hpp"
#include "host/isolation.hpp"
#include "scenario/compose/service.hpp"
#include "scenario/fault_writer.hpp"
#include "scenario/groups.hpp"

namespace hearsay::discovery {
namespace {

/// Returns the container of a node. Its image name may end in a *pin*, "#sha256:…", which selects one exact
/// image. With `nodes.pinned = false`, the pin is removed, so that the current image of that name is used.
scenario::Container wanted_container(const scenario::Scenario& read, NodeId node) {
  scenario::Container container = container_of(read, node);
  if (!read.programs.pins_images && images::has_pin(container.image))
    container.image.erase(container.image.rfind('#'));
  return container;
}

/// Builds all images. This happens before any image is resolved, since a service may use the image that a
/// later service builds. Identical builds give one image, under the first of their names. Returns a map from
/// each name to that first name.
std::map<std::string, std::string> build_all(const scenario::Scenario& read) {
  using Named = std::pair<scenario::ImageBuild, std::vector<std::string>>;
  std::vector<Named> all;
  const auto add = [&all](const scenario::ImageBuild& build, const std::string& name) {
    auto same = std::ranges::find_if(
        all, [&](const Named& each) { return images::is_same_build(each.first, build); });
    if (same == all.end()) same = all.insert(same, {build, {}});
    if (!std::ranges::contains(same->second, name)) same->second.push_back(name);
  };
  for (const NodeId node : nodes_with_images(read)) {
    const scenario::Container own = wanted_container(read, node);
    if (!own.build || !read.programs.builds_images || images::has_pin(own.image)) continue;
    for (const scenario::ImageBuild& base : own.build->bases) add(base, base.name);
    add(*own.build, own.image);
  }
  std::map<std::string, std::string> built_as;
  for (const auto& [build, names] : all) {
    images::build_image(names, build);
    for (const std::string& name : names) built_as[name] = names.front();
  }
  return built_as;
}

/// Returns a caveat if the image may be out of date. The text continues a sentence that starts with the
/// image's name.
std::optional<std::string> caveat_for(const scenario::Container& container, const images::Image& image) {
  // The images whose pins this process added itself. Those pins are up to date, so they cause no warning if
  // the description is loaded again with them.
  static std::set<std::string> chosen;
  if (!images::has_pin(container.image)) {
    chosen.insert(image.pinned());
    if (image.why_cached.empty()) return std::nullopt;
    return "may be old. Hearsay takes the cached copy, since " + image.why_cached;
  }
  if (chosen.contains(image.pinned())) return std::nullopt;
  constexpr std::string_view kSuggestion = "add --set nodes.pinned=false";
  if (images::is_replaced(image))
    return fmt::format("has changed, but this scenario runs the earlier image. To run the new one, {}",
                       kSuggestion);
  if (!container.build) return std::nullopt;
  return fmt::format("is pinned, so it lacks your later edits. To build and run those, {}", kSuggestion);
}

void add_healthcheck_of(const images::Image& image, scenario::Table& service) {
  const scenario::Node invariant = scenario::compose::invariant_of_health(image.healthcheck, {image.name});
  if (!invariant.is<bool>())
    service.table_at("invariants").set_missing(std::string(scenario::kHealthcheck), invariant.value);
}

}  // namespace

CompletedDescription with_images(scenario::Table tree, const scenario::Scenario& read) {
  host::Isolation::check_for_images();
  const std::map<std::string, std::string> built_as = build_all(read);
  // Remove `pinned = false`. Otherwise a scenario saved from this run would ignore its pins, and might run
  // other images.
  tree.table_at("nodes").erase("pinned");
  std::set<std::string> caveats;
  for (const NodeId node : nodes_with_images(read)) {
    scenario::Container container = wanted_container(read, node);
    if (built_as.contains(container.image)) container.image = built_as.at(container.image);
    const images::Image& image = images::image_named(container.image);
    if (const std::optional<std::string> caveat = caveat_for(container, image))
      caveats.insert(printable(fmt::format("The image {} {}", image.name, *caveat)));
    scenario::Table& service = table_of_node(tree, read, node);
    (service.find("image") != nullptr ? service : tree.table_at("nodes")).find("image")->node.value =
        scenario::node_of(image.pinned()).value;
    if (container.needs_first_run) add_healthcheck_of(image, service);
    scenario::compose::set_shell_of_health(service, image.shell);
  }
  return {.tree = std::move(tree), .caveats = {caveats.begin(), caveats.end()}};
}

HasProgram programs_of_images(const scenario::Scenario& read) {
  return [&read](NodeId node, const std::string& program) {
    return harness::Container(scenario::server_of(read.programs, node), "").has_program(program);
  };
}

}  // namespace hearsay::discovery
