// The servers whose descriptions come with Hearsay.
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::discovery {

struct KnownServer {
  std::string_view program;
  std::string_view verb;  // its first argument, which users may leave out
  std::string_view install;
  std::string_view like = program;   // whose description it has
  std::string_view runs = program;   // the program of its nodes
  std::string_view upstream = runs;  // Its makers call that program so.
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

/// The text of a file below scenarios/servers, such as "serf.toml". Empty if there is none.
std::string_view shipped_file(std::string_view name);

/// Returns the description with this name, such as "serf", with the files that it includes.
scenario::Table shipped_tree(std::string_view name);

/// Returns "redis-server" for "redis", and so on. It returns any other word as it is.
std::string_view program_called(std::string_view word);

/// Returns the known servers that a process with this name may be: Redis may be a cluster or a Sentinel. The
/// name may be cut to 15 bytes.
std::vector<const KnownServer*> servers_behind(std::string_view process);

/// Returns the description of a known server as it holds in an image. Its knobs have become values.
scenario::Table description_in_image(const KnownServer& known);

}  // namespace hearsay::discovery
