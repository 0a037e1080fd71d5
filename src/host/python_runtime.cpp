#include "host/python_runtime.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <sstream>
#include <string>

#include "host/backtrace.hpp"
#include "host/proc.hpp"
#include "host/process.hpp"

namespace hearsay::host {

namespace {

/// Whether Python was started with the option -m.
bool runs_a_module(pid_t process) {
  std::istringstream words(read_small_file(fmt::format("/proc/{}/cmdline", process)));
  std::string word;
  std::getline(words, word, '\0');
  while (std::getline(words, word, '\0') && word.starts_with('-')) {
    if (word.starts_with("-m") || (!word.starts_with("--") && word.ends_with('m'))) return true;
    // Skips the option's value.
    if (word.ends_with('W') || word.ends_with('X')) std::getline(words, word, '\0');
  }
  return false;
}

}  // namespace

bool is_python(std::string_view program) {
  return program.substr(program.rfind('/') + 1).starts_with("python");
}

/// In a script, only `sys.exit` leads to `Py_Exit`, which never returns. So finding its address on the stack
/// is sufficient, and the stack need not be unwound. With -m, the output decides instead: only an uncaught
/// exception prints the frames of Python's own module runner.
bool is_in_sys_exit(const Thread& thread, Nanos now) {
  constexpr std::size_t kWords = 64;
  if (runs_a_module(thread.process->id())) {
    const LastOutput output = thread.process->output.lines(now, thread.id);
    return std::ranges::none_of(output.lines(), [](std::string_view line) {
      return line.ends_with(", in _run_module_as_main") || line.contains(", in _bootstrap");
    });
  }
  Backtrace words(kWords);
  thread.process->read(stack_pointer_of(thread.id), words.data(), kWords * sizeof(Backtrace::value_type));
  // A return address may lie just past the end of the calling function.
  for (std::uint64_t& word : words) --word;
  return std::ranges::any_of(frames_of(thread.id, words),
                             [](const Frame& frame) { return frame.function == "Py_Exit"; });
}

}  // namespace hearsay::host
