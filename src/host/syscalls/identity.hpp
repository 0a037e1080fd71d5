#pragma once

// Translates process ids. A process has up to three:
//
// - Its *real* id, in Hearsay's PID namespace. Hearsay uses only this one in its own system calls.
// - Its *local* id, in the PID namespace of its machine. Without a `ProcessTable`, that is the real id.
// - An *alias*, which `getpid` returns instead, and which the kernel does not know. Hearsay makes each call
//   that names an alias on behalf of the program. The first process of a container has the alias 1. Without a
//   `ProcessTable`, each program gets an alias from the seed, since some seed a random number generator with
//   their id.

#include <sys/types.h>

#include <string>
#include <vector>

#include "host/machine.hpp"

namespace hearsay::host {

/// The id that a node's first process sees as its parent. With a parent id of 1, it would consider itself an
/// orphan.
inline constexpr pid_t kAliasOfHearsay = 1'005'000'000;

/// Assigns an alias if the process needs one. Call this when a process executes a program. A process that has
/// only forked keeps its local id, by which its parent knows it.
void give_alias(const Machine& machine, Process& process);

/// Returns the processes of `machine`. If it runs a command with which Hearsay queries a server, they include
/// the processes of that server.
std::vector<Process*> processes_of_node(const Machine& machine);

/// `is_alias` returns whether `id` is an alias. `real_id` converts an alias or a local id to the real id. For
/// an id that is not in the machine's PID namespace, it returns one that no process has. In both functions, a
/// negative id names a process group.
bool is_alias(const Machine& machine, pid_t id);
pid_t real_id(const Machine& machine, pid_t id);

/// `real_thread_id` converts the local id of a thread to its real id, and `local_id_of` does the reverse.
pid_t real_thread_id(const Machine& machine, pid_t id);
pid_t local_id_of(const Machine& machine, pid_t real);

/// If `path` is below /proc/ALIAS, returns the same path with the real id. Otherwise returns `path`.
std::string real_path(const Machine& machine, const std::string& path);

/// Call this when Hearsay sends a signal to a thread on behalf of the thread's own process. `thread` is a
/// real id. The C library ignores its internal signals unless their sender equals `getpid()`, so the thread's
/// next `getpid` must then return Hearsay's id.
void note_sender(Machine& machine, pid_t thread, int signal);

}  // namespace hearsay::host
