#pragma once

// Some programs seed their random numbers with their process id. So each program gets an id from the seed,
// which is too large for the kernel. We translate it in the calls that take it.

#include <sys/types.h>

#include <string>

#include "host/machine.hpp"

namespace hearsay::host {

/// Call this when a process begins a program. A process that only forked keeps its real id, which its parent
/// knows it by.
void give_lasting_id(const Machine& machine, Process& process);

/// Whether the id is too large for the kernel.
bool is_lasting_id(pid_t id);

/// The kernel's id for a process id, and the kernel's path for a path that may name a process in /proc.
pid_t real_id(const Machine& machine, pid_t id);
std::string real_path(const Machine& machine, const std::string& path);

/// Call this when we send a signal to a thread in the name of its own process.
void note_sender(Machine& machine, pid_t thread, int signal);

}  // namespace hearsay::host
