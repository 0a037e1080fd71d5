#pragma once

// The entry points of this module, which read a TOML file or text into a validated `Scenario`.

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

/// A Maelstrom workload that `workload` in [nodes] may name.
struct KnownWorkload {
  std::string_view name;
  /// For a counter workload, the maximum number of writes with `deltas = "distinct"`, where each adds a
  /// different power of two. 0 for other workloads.
  std::uint64_t max_distinct = 0;
};

/// Everything that a scenario may refer to by name, and the callbacks that the reader needs. Higher modules
/// fill it in, so that this module does not depend on them.
struct Registry {
  std::vector<FaultKind> faults;
  std::vector<Declaration> protocols;
  std::vector<std::string_view> worlds;
  /// Whether versions are published forever, as in `hearsay up`. `versions` is then ignored, and `interval`
  /// must be above 0.
  bool endless = false;
  std::vector<Preset> presets = {};
  std::vector<KnownWorkload> workloads = {};
  std::vector<Parameter> keys_of_checks = {};  ///< The keys of [nodes] that checks declare.

  /// Returns the metrics that are expected to be 0 by default in this scenario.
  std::vector<const MetricSpec*> (*zero_metrics)(const Scenario& scenario) = nullptr;
  std::vector<const MetricSpec*> metrics = {};  ///< The metrics of all checks.

  /// The known servers that `extends` may name.
  std::vector<std::string_view> servers = {};

  /// Returns the TOML description of the known server with this name or path, or nothing if there is none.
  /// With `needs_program`, throws `CannotRun` if the server is not installed.
  std::optional<std::string> (*describe_server)(const std::string& program, bool needs_program) = nullptr;

  /// Adds to `tree` the keys that must be discovered from its container images, such as ports. `read` is the
  /// scenario as read so far. Returns notes to show beside the verdict, for `Scenario::caveats`.
  std::vector<std::string> (*complete_images)(Table& tree, const Scenario& read) = nullptr;

  /// Shows a notice to the user, such as which keys of a Compose file are ignored.
  void (*notify)(const std::string& sentence) = nullptr;
};

/// Reads the file at `path`, merged over the file that it `extends`, and applies `settings` on top. A setting
/// has the form of --set, such as "gossip.fanout=4" or "fault.bad wifi.probability=0.5".
///
/// The path in `extends` is relative to the file that names it. An extended file may extend another file or a
/// known server, and its `name` is ignored. See `merge` for how keys are combined. `beneath` is a TOML text
/// with defaults for missing keys.
///
/// Throws `InputError` with every problem found, each with its location. For a TOML syntax error, only the
/// first is reported. The file name in a location is "the environment" for `beneath`, and "--set
/// gossip.fanout=4" for a setting.
Scenario read(const std::filesystem::path& path, const Registry& known,
              const std::vector<std::string>& settings = {}, std::string_view beneath = {});

/// Reads additional faults for a cluster that runs `scenario`. `rules` are tables as in [[fault]], and their
/// values are normalized in place, so "DROP" becomes "drop". Throws as `read` does.
std::vector<Fault> read_faults(Array& rules, const Scenario& scenario, const Registry& known);

/// Returns the file, all that it extends, and `settings` as one self-contained TOML text, which includes the
/// scenario's name. `read_text` reads the same scenario from the result, except for locations. If `text` is
/// set, it is used instead of the file's contents.
std::string effective_toml(const std::filesystem::path& path, const Registry& known,
                           const std::vector<std::string>& settings,
                           const std::optional<std::string>& text = {});

/// Like `read`, but from a tree that extends nothing, such as `Scenario::written`.
Scenario read_tree(Table tree, const std::string& file, const Registry& known,
                   const std::vector<std::string>& settings = {});

/// Like `read`, but from a text in memory, for which errors use the name `file`. `extends` is not allowed.
Scenario read_text(std::string_view text, const std::string& file, const Registry& known,
                   const std::vector<std::string>& settings = {});

}  // namespace hearsay::scenario
