#include "cli/input/examples.hpp"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <filesystem>
#include <mutex>
#include <set>
#include <system_error>

#include "base/own_path.hpp"
#include "cli/print.hpp"

namespace hearsay::cli {

std::string resolve_example_path(const std::string& path) {
  namespace fs = std::filesystem;
  const fs::path plain = fs::path(path).lexically_normal();
  const std::string directory = plain.empty() ? "" : plain.begin()->string();
  std::error_code error;
  if ((directory != "scenarios" && directory != "examples") ||
      fs::exists(fs::symlink_status(directory, error)))
    return path;
  const fs::path share = hearsay_executable().parent_path().parent_path() / "share/hearsay";
  if (!fs::exists(share / plain, error)) return path;
  static std::mutex mutex;
  static std::set<std::string> notes;
  if (const std::scoped_lock lock(mutex); notes.insert(directory).second)
    print_notice(
        fmt::format("there is no folder \"{}\" here; using {}\n", directory, (share / directory).string()));
  return (share / plain).string();
}

void find_examples(CLI::App& app) {
  for (CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
    for (CLI::Option* option : command->get_options())
      if (option->get_positional() && option->get_name().starts_with("scenario"))
        option->transform(resolve_example_path);
}

}  // namespace hearsay::cli
