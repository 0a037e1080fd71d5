#include "harness/images/build.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <tuple>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "harness/images/image.hpp"
#include "harness/images/sources.hpp"
#include "harness/images/tool.hpp"
#include "host/temp_directory.hpp"

namespace hearsay::images {
namespace {

namespace fs = std::filesystem;

std::string end_of_output(std::string_view output) {
  constexpr std::size_t kMaxBytes = 2'000;
  output = trimmed(output);
  if (output.size() > kMaxBytes) {
    output.remove_prefix(output.size() - kMaxBytes);
    output.remove_prefix(output.find('\n') + 1);
  }
  return printable(output, "\n\t");
}

fs::path dockerfile_of(const scenario::ImageBuild& build) {
  const fs::path context = build.context;
  if (!build.dockerfile.empty()) return context / build.dockerfile;
  for (const char* const name : {"Dockerfile", "dockerfile", "Containerfile"})
    if (std::error_code error; fs::exists(context / name, error)) return context / name;
  return context / "Dockerfile";
}

/// Whether `docker build` uses Buildx. A Buildx builder may not export the image to the engine unless it gets
/// --load, but the classic builder rejects that option.
bool uses_buildx() {
  const char* const wanted = secure_getenv("DOCKER_BUILDKIT");
  return (wanted == nullptr || (std::string_view(wanted) != "0" && lower_case(wanted) != "false")) &&
         run_tool({"docker", "buildx", "version"}).has_succeeded;
}

constexpr std::string_view kWithoutBuild =
    "To test an image that exists already, add --set nodes.build=false";

[[noreturn]] void refuse_build(const std::string& name, const std::string& why) {
  throw CannotRun(
      printable(fmt::format("the image {} cannot be built, since {}. {}", name, why, kWithoutBuild)));
}

/// Runs the build with `engine`, which is "docker" or "podman". Podman gets --format=docker, since it drops
/// the healthcheck from an image in OCI format.
void build_with(const std::string& engine, const std::vector<std::string>& names,
                const scenario::ImageBuild& build) {
  const std::string& name = names.front();
  const bool is_remote = scenario::ImageBuild::is_remote(build.context);
  const host::TempDirectory scratch;
  const std::string file = build.text  ? scratch.path() + "/Dockerfile"
                           : is_remote ? build.dockerfile
                                       : fs::absolute(dockerfile_of(build)).string();
  if (build.text && !(std::ofstream(file) << *build.text << std::flush))
    throw CannotRun(file + ": cannot be written; is the disk full?");
  std::vector<std::string> words = {engine, "build"};
  for (const std::string& each : names) words.insert(words.end(), {"--tag", each});
  if (engine == "docker" && uses_buildx()) words.emplace_back("--load");
  if (engine == "podman") words.emplace_back("--format=docker");
  if (!file.empty()) words.insert(words.end(), {"--file", file});
  words.append_range(build.options);
  words.push_back(is_remote ? build.context : fs::absolute(build.context).string());
  fmt::print(stderr, "building {} with {}\n", printable(name), engine);
  if (const ToolResult result = run_tool(words, ToolUse::build); !result.has_succeeded)
    throw CannotRun(fmt::format("{} cannot build {}. {}. The build ends with:\n{}", engine, printable(name),
                                kWithoutBuild, end_of_output(result.output)));
}

}  // namespace

void build_image(const std::vector<std::string>& names, const scenario::ImageBuild& build) {
  for (const scenario::ImageBuild& base : build.bases) build_image({base.name}, base);
  static std::map<std::string, scenario::ImageBuild> built;
  if (std::ranges::all_of(names, [&](const std::string& name) {
        return built.contains(name) && is_same_build(built.at(name), build);
      }))
    return;
  for (const std::string& name : names)
    if (file_named(name)) refuse_build(name, "its name is that of a file");
  const fs::path needed = build.text ? fs::path(build.context) : dockerfile_of(build);
  if (std::error_code error; !scenario::ImageBuild::is_remote(build.context) && !fs::exists(needed, error))
    refuse_build(names.front(), needed.lexically_normal().string() + " is missing");
  for (const char* const engine : {"docker", "podman"})
    if (run_tool({engine, "info"}).has_succeeded) {
      build_with(engine, names, build);
      note_built(engine, names);
      for (const std::string& name : names) {
        built[name] = build;
        forget_image(name);
      }
      return;
    }
  refuse_build(names.front(), "neither Docker nor Podman answers");
}

bool is_same_build(const scenario::ImageBuild& one, const scenario::ImageBuild& other) {
  const auto inputs_of = [](const scenario::ImageBuild& build) {
    return std::tuple((fs::path(build.context) / "").lexically_normal(),
                      dockerfile_of(build).lexically_normal(), build.text, build.options);
  };
  return inputs_of(one) == inputs_of(other);
}

}  // namespace hearsay::images
