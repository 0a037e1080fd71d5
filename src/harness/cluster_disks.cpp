// The part of `Cluster` that manages disks: the files that a node has when it starts, and the data that a
// wipe or a power failure destroys.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "harness/cluster.hpp"
#include "host/mounts.hpp"

namespace hearsay::harness {
namespace {

std::vector<std::filesystem::path> canonical_shared_paths(const scenario::ProgramConfig& programs) {
  std::vector<std::filesystem::path> paths;
  for (const std::string& path : programs.shared) {
    std::error_code error;
    paths.push_back(std::filesystem::canonical(path, error));
    if (error)
      throw CannotRun(fmt::format("\"shared\" in [nodes] names {}: {}. Make it before the run", quote(path),
                                  error.message()));
  }
  std::ranges::sort(paths);
  return paths;
}

}  // namespace

/// Returns how nodes are isolated from the real file system. If `shared` in [nodes] includes "/", they need
/// no mount namespace.
host::IsolationLevel Cluster::privacy() const {
  return std::ranges::contains(programs_.shared, "/") ? host::IsolationLevel::none
                                                      : host::supported_isolation_level();
}

host::NodeDirectory Cluster::directory_of(NodeId node) const {
  const Machine& machine = of(node);
  if (machine.container) return machine.container->prepare(machine.directory);
  if (machine.disk) return machine.disk->directory();
  const scenario::Group* const group = scenario::group_of(programs_, node);
  const std::string start = programs_.in_checkout(
      scenario::filled(group != nullptr ? group->directory : programs_.directory, placeholders_of(node, {})));
  std::error_code is_missing;  // Ignored: starting the program will report a missing directory.
  host::Areas areas = host::areas_for(
      privacy(), {scenario::value_of_here(programs_), std::filesystem::canonical(start, is_missing)},
      canonical_shared_paths(programs_));
  // Only Maelstrom programs see the real machine's sockets. A server reaches only those of its simulated
  // machine.
  if (!options_.has_network) host::show_real_sockets(areas);
  return host::NodeDirectory(machine.directory,
                             programs_.server ? server(node).private_paths : std::vector<std::string>(), "/",
                             std::move(areas));
}

/// Returns the mounts that isolate the node's files, or null if it needs none. Where no private mounts are
/// available, a run in virtual time still protects the real machine's files, since the host refuses system
/// calls that would change them (host/fence.hpp). A run in real time has no such protection, so it needs an
/// `Isolation` even then.
std::unique_ptr<const host::Isolation> Cluster::isolation_of(NodeId node,
                                                             const host::NodeDirectory& directory) {
  Machine& machine = of(node);
  if (machine.container) return machine.container->root_for(directory, ++machine.mounts);
  if (privacy() != host::IsolationLevel::none || !directory.private_paths().empty())
    return std::make_unique<host::Isolation>(directory, ++machine.mounts);
  if (is_virtual() || directory.area_of("/") == host::Area::shared) return nullptr;
  return std::make_unique<host::Isolation>(directory, std::filesystem::path(machine.log->source()));
}

/// Creates and mounts the node's disk before a start, and writes the `files` of the description. The program
/// may have modified such a file, so it is rewritten only if it is missing or its configured text has
/// changed. A container gets fresh mounts at each start, as in Docker.
void Cluster::prepare_disk(NodeId node) {
  static const scenario::Server kNone;
  Machine& machine = of(node);
  if (machine.disk && machine.disk->cache() != nullptr) machine.disk->cache()->pass_time(now());
  const host::NodeDirectory directory = directory_of(node);
  if (!machine.disk)
    machine.disk = std::make_unique<host::Disk>(directory, fmt::format("node {}", node), file_times_);
  host::Disk& disk = *machine.disk;
  std::vector<std::filesystem::path> made = directory.make();
  for (const auto& [name, pattern] : (programs_.server ? server(node) : kNone).files) {
    const std::string text = scenario::filled_file(pattern, placeholders_of(node, {}));
    if (std::exchange(machine.files[name], text) != text || !directory.has(name))
      made.append_range(directory.write(name, text));
  }
  const host::Nanos date_of_node = (kUsualDate + machine.clock_step + clock_of(node)) * 1000;
  for (const std::filesystem::path& path : made) {
    if (disk.cache() != nullptr) disk.cache()->sync(path);
    if (host::FileTimes::Times* const times = file_times_.of(path, false))
      *times = {date_of_node, date_of_node, date_of_node, date_of_node};
  }
  if (machine.container || !disk.is_mounted()) disk.isolate(isolation_of(node, directory));
  if (options_.may_lose_power && is_virtual()) disk.follow_syncs(now());
}

void Cluster::set_disk_fault(NodeId node, const DiskFault& fault, bool begins) {
  Machine& machine = of(node);
  begins ? machine.disk_faults->add(fault) : machine.disk_faults->remove(fault.name);
  if (machine.runs) machine.program->end_delays_of_calls();
}

std::string Cluster::power_off(NodeId node, bool syncs_first, bool tears) {
  Machine& machine = of(node);
  if (machine.stack) machine.stack->set_power(false);
  kill(node, false);
  if (machine.stack) machine.stack->forget_connections();
  machine.has_power = false;
  if (machine.disk && !syncs_first) record_surviving_files(machine);
  machine.keeps_unsynced |= !is_virtual() && options_.may_lose_power && !syncs_first;
  std::optional<RandomKey> tearing;
  if (tears && is_virtual()) tearing = randomness().with("torn writes").with(node).with(machine.incarnations);
  return machine.disk ? machine.disk->lose_power(now(), syncs_first, tearing) : "";
}

DataFiles Cluster::data_files_of(const Machine& machine) {
  return machine.disk ? data_files_on(*machine.disk, machine.files) : DataFiles();
}

bool Cluster::has_data_files(NodeId node) const {
  return std::ranges::any_of(data_files_of(of(node)),
                             [](const auto& each) { return each.second != Fingerprint(); });
}

std::set<std::string> Cluster::changed_files_of(const Machine& machine) {
  return machine.first_files ? changes_between(*machine.first_files, data_files_of(machine))
                             : std::set<std::string>();
}

std::set<std::string> Cluster::changed_files() const {
  std::set<std::string> all = changed_files_;
  for (const Machine& machine : all_) all.insert_range(changed_files_of(machine));
  return all;
}

bool Cluster::is_synced(const std::string& file) const {
  const std::string name = std::filesystem::path(file).filename();
  return std::ranges::any_of(all_, [&](const Machine& machine) {
    return machine.disk && machine.disk->uses.synced_names.contains(name);
  });
}

/// Records the files that a wipe or a power failure leaves in place because they are shared with other nodes,
/// although they may hold this node's writes. Only a file that has changed since time 0 can hold a write.
/// Hearsay cannot see which container changed a shared file, so each container is assumed to have changed all
/// that it can write to.
void Cluster::record_surviving_files(Machine& machine) {
  if (machine.container)
    machine.disk->uses.changed_shared.insert_range(machine.container->shared_files(machine.directory));
  for (const std::filesystem::path& path : machine.disk->uses.changed_shared)
    if (const auto first = machine.first_shared.find(path);
        std::filesystem::is_regular_file(status_of_name(path)) &&
        (first == machine.first_shared.end() || first->second != fingerprint_of(path)))
      machine.surviving_shared_files.insert(path);
  machine.disk->uses.read_names.clear();
}

std::optional<std::string> Cluster::why_data_survived_faults() const {
  for (NodeId node = 0; programs_.durable && node < all_.size(); ++node)
    if (all_[node].keeps_unsynced)
      return fmt::format(
          "node {} has lost power, but kept all of its files, since Hearsay sees no syncs in real time. Use "
          "the fault \"kill\". Or set durable = false in [nodes], if the node need not keep its writes",
          node);
  for (NodeId node = 0; programs_.durable && node < all_.size(); ++node)
    for (const std::filesystem::path& path : all_[node].surviving_shared_files)
      if (const std::set<std::string>& read = all_[node].disk->uses.read_names;
          read.contains(path.filename()) || read.contains(path.parent_path().filename()))
        return fmt::format(
            "node {} should have lost data, but read {} again, which no fault takes, since {}", node,
            printable(all_[node].container ? path.filename().string() : host::short_name_of(path)),
            all_[node].container ? "several containers mount its folder. Give each a volume of its own"
                                 : R"("shared" in [nodes] names it. Let it keep that file in {dir})");
  return std::nullopt;
}

}  // namespace hearsay::harness
