#include "programs/host/python_runtime.hpp"

#include <algorithm>

#include "programs/host/backtrace.hpp"
#include "programs/host/proc.hpp"
#include "programs/host/process.hpp"

namespace hearsay::host {

/// Only `sys.exit` leads to Py_Exit, which never returns. So its address on the stack is proof enough, and
/// the stack need not be unwound.
bool is_in_sys_exit(const Thread& thread, std::string_view program) {
  constexpr std::size_t kWords = 64;
  if (!program.substr(program.rfind('/') + 1).starts_with("python")) return false;
  Backtrace words(kWords);
  thread.process->read(stack_pointer_of(thread.id), words.data(), kWords * sizeof(Backtrace::value_type));
  for (std::uint64_t& word : words) --word;  // The call is the last instruction of its function.
  return std::ranges::any_of(frames_of(thread.id, words),
                             [](const Frame& frame) { return frame.function == "Py_Exit"; });
}

}  // namespace hearsay::host
