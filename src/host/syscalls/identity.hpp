#pragma once

// Process ids. A process has up to three:
//
// - Its *real* id, in Hearsay's PID namespace. Hearsay uses only this one in its own system calls.
// - Its *local* id, in the namespace of its machine. Without a ProcessTable, that is the real id.
// - An *alias*, which getpid returns instead, and which the kernel does not know. Hearsay makes each call
//   that names an alias on behalf of the program. The first process of a container has the alias 1. Without
//   a ProcessTable, each program gets an alias from the seed, since some seed a generator with their id.

#include <sys/types.h>

#include <string>
#include <vector>

#include "host/machine.hpp"

namespace hearsay::host {

/// The parent of a node's first process. With the id 1, a node would take itself for an orphan.
inline constexpr pid_t kAliasOfHearsay = 1'005'000'000;

/// Call this when a process begins a program. A process that only forked keeps its local id, which its parent
/// knows it by.
void give_alias(const Machine& machine, Process& process);

/// The processes of a program. For the command of a request, they include those of its server.
std::vector<Process*> processes_of_node(const Machine& machine);

/// In these two, a negative id names a process group. For an id that is not in the process table, `real_id`
/// returns one that no process has.
bool is_alias(const Machine& machine, pid_t id);
pid_t real_id(const Machine& machine, pid_t id);

/// The real id of the thread with this local id, and the reverse.
pid_t real_thread_id(const Machine& machine, pid_t id);
pid_t local_id_of(const Machine& machine, pid_t real);

/// If the path names an alias in /proc, returns Hearsay's path for that file. Otherwise returns `path`.
std::string real_path(const Machine& machine, const std::string& path);

/// Call this when we send a signal to a thread in the name of its own process. `thread` is a real id.
void note_sender(Machine& machine, pid_t thread, int signal);

}  // namespace hearsay::host
