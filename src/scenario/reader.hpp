#pragma once

// From a TOML file to a Scenario.

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/parameter.hpp"
#include "scenario/fault_kind.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// A workload that programs may solve.
struct KnownWorkload {
  std::string_view name;
  std::uint64_t max_distinct = 0;  ///< how many distinct deltas it has; 0: it has no deltas
};

/// What a scenario may name.
struct Registry {
  std::vector<FaultKind> faults;
  std::vector<Declaration> protocols;
  std::vector<std::string_view> worlds;
  bool endless = false;  ///< it publishes for ever, whatever `versions` says, and so not all at once
  std::vector<Preset> presets = {};
  std::vector<KnownWorkload> workloads = {};
  std::vector<Parameter> keys_of_checks = {};  ///< in [nodes]

  /// The metrics of programs that must be 0, unless the scenario expects something else of them.
  std::vector<const MetricSpec*> (*zero_metrics)(const Scenario& scenario) = nullptr;
  std::vector<const MetricSpec*> metrics = {};  ///< of all checks

  /// The servers that `extends` may name.
  std::vector<std::string_view> servers = {};

  /// Returns the description of the server with this name or path as TOML, or nothing if it is no known one.
  /// With `needs_program`, throws CannotRun if the server is not installed.
  std::optional<std::string> (*describe_server)(const std::string& program, bool needs_program) = nullptr;

  /// Adds to a description what only its images can tell. `read` is what it says so far. It returns
  /// Scenario::caveats.
  std::vector<std::string> (*complete_images)(Table& tree, const Scenario& read) = nullptr;

  /// Tells the user about a compose file, such as what in it has no effect.
  void (*notify)(const std::string& sentence) = nullptr;
};

/// Reads the file at `path`, merged over the file that it `extends`, and applies `settings` on top
/// ("gossip.fanout=4", "fault.bad wifi.probability=0.5", as --set takes them). The path in `extends` is
/// relative to the file that names it, and an extended file may extend another, or a known server. A key of
/// the file replaces that of the extended file. Tables are merged key by key. An array of tables replaces the
/// whole array. The `name` of an extended file is ignored.
///
/// `beneath` is a TOML text with defaults for keys that the file lacks. Its problems are placed at the file
/// `the environment`.
///
/// Throws InputError with every problem found, each at its place: what is wrong, and what is allowed. If a
/// text is not TOML, only the first error is known. A problem of a setting is placed at the file `--set
/// gossip.fanout=4`.
Scenario read(const std::filesystem::path& path, const Registry& known,
              const std::vector<std::string>& settings = {}, std::string_view beneath = {});

/// Reads faults from `rules`, tables as in [[fault]], for a cluster that runs `scenario`. Gives their values
/// the usual spelling: "DROP" becomes "drop". Throws as `read` does.
std::vector<Fault> read_faults(Array& rules, const Scenario& scenario, const Registry& known);

/// Returns the file, all that it extends, and `settings` as one TOML text. `read_text` reads the same
/// scenario from this text, except for places. The text has the scenario's name. `text`, if any, takes the
/// place of the file.
std::string text_in_force(const std::filesystem::path& path, const Registry& known,
                          const std::vector<std::string>& settings,
                          const std::optional<std::string>& text = {});

/// Like `read`, but from a tree that extends nothing, such as Scenario::written.
Scenario read_tree(Table tree, const std::string& file, const Registry& known,
                   const std::vector<std::string>& settings = {});

/// Like `read`, but from a text in memory, which errors call `file`. `extends` is an error.
Scenario read_text(std::string_view text, const std::string& file, const Registry& known,
                   const std::vector<std::string>& settings = {});

}  // namespace hearsay::scenario
