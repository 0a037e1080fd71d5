// The known servers, whose descriptions are compiled into Hearsay from scenarios/servers.
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::discovery {

struct KnownServer {
  std::string_view program;
  std::string_view verb;  // The subcommand that starts a node, such as "agent". Users may omit it.
  /// A hint on how to install the server.
  std::string_view install;
  std::string_view like = program;   // The name of the shipped description that it uses.
  std::string_view runs = program;   // The executable that its nodes run.
  std::string_view upstream = runs;  // The upstream name of that executable, if Debian renames it.
};

inline constexpr std::array kKnownServers = {
    KnownServer{"serf", "agent", "on Debian and Ubuntu: apt install serf"},
    KnownServer{"consul", "agent", "HashiCorp and conda-forge have builds"},
    KnownServer{"nomad", "agent", "HashiCorp and conda-forge have builds"},
    KnownServer{"redis-server", "", "on Debian and Ubuntu: apt install redis-server"},
    KnownServer{"valkey-server", "", "Valkey's makers and conda-forge have builds", "redis-server"},
    KnownServer{"redis-sentinel", "", "on Debian and Ubuntu: apt install redis-server", "redis-sentinel",
                "redis-server"},
    KnownServer{"valkey-sentinel", "", "Valkey's makers and conda-forge have builds", "redis-sentinel",
                "valkey-server"},
    KnownServer{"nats-server", "", "on Debian and Ubuntu: apt install nats-server"},
    KnownServer{"prometheus-alertmanager", "", "on Debian and Ubuntu: apt install prometheus-alertmanager",
                "prometheus-alertmanager", "prometheus-alertmanager", "alertmanager"}};

/// Returns the text of a file below scenarios/servers, such as "serf.toml", or an empty string if there is
/// none.
std::string_view shipped_file(std::string_view name);

/// Parses the shipped description with this name, such as "serf", and resolves the files that it includes.
scenario::Table shipped_tree(std::string_view name);

/// Maps a common name to its program, such as "redis" to "redis-server". Returns any other word unchanged.
std::string_view program_called(std::string_view word);

/// Returns the known servers that a process with this name may be. There can be several: redis-server may be
/// a cluster node or a Sentinel. The name may be truncated to 15 bytes, as the kernel does.
std::vector<const KnownServer*> servers_for_process(std::string_view process);

/// Returns the description of a known server, merged with its overrides in scenarios/servers/images. Each
/// knob is fixed at its first value.
scenario::Table description_in_image(const KnownServer& known);

}  // namespace hearsay::discovery
