#include "cli/command_line.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <new>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/memory.hpp"
#include "cli/commands/commands.hpp"
#include "cli/heartbeat.hpp"
#include "cli/help/help.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/examples.hpp"
#include "cli/input/unknown_word.hpp"
#include "cli/output/annotate.hpp"
#include "cli/print.hpp"
#include "faults/kinds.hpp"
#include "gossip/protocol/protocols.hpp"
#include "runner/memory.hpp"

namespace hearsay::cli {
namespace {

#if defined(__clang__)
constexpr const char* kCompiler = "clang " __clang_version__;
#else
constexpr const char* kCompiler = "g++ " __VERSION__;
#endif

/// Returns `lines` without its trailing newline.
std::string without_end(std::string lines) {
  if (lines.ends_with('\n')) lines.pop_back();
  return lines;
}

/// Returns the arguments in reverse order, as CLI11 expects them. Rewrites `help COMMAND` to `--help
/// COMMAND`.
std::vector<std::string> reversed_arguments(int argc, char** argv) {
  std::vector<std::string> words(argv + 1, argv + argc);
  if (words.front() == "help") words.front() = "--help";
  std::ranges::reverse(words);
  return words;
}

void parse(CLI::App& app, int argc, char** argv) {
  try {
    app.parse(reversed_arguments(argc, argv));
  } catch (const CLI::ParseError& error) {
    std::ostringstream out;
    std::ostringstream err;
    const bool asked_for = app.exit(error, out, err) == 0;
    if (!asked_for) {
      const bool is_missing_arguments = dynamic_cast<const CLI::RequiredError*>(&error) != nullptr;
      throw InputError(unknown_word(app).value_or(is_missing_arguments ? missing_arguments_error(app)
                                                                       : without_end(err.str())));
    }
    if (const std::optional<std::string> unknown = unknown_word(app);
        unknown && app.get_subcommands().empty())
      throw InputError(*unknown);
    print(wrapped_help(out.str()));
  }
}

int run_command(int argc, char** argv, const char* version, const char* commit) {
  if (argc < 2) {
    print_notice(wrapped_help(overview()));
    return kBadUsage;
  }
  CLI::App app("Fault-injection chaos testing for gossip protocols", program_name());
  set_own_release(fmt::format("hearsay {} ({})", version, commit));
  app.set_version_flag("--version", fmt::format("hearsay {} ({}, {})", version, commit, kCompiler));
  app.require_subcommand(1);
  shape_help(app);
  app.failure_message(CLI::FailureMessage::simple);
  app.footer(
      "Exit codes: 0 pass, 1 fail, 2 inconclusive, 64 bad usage or scenario, 69 cannot run here, 70 a bug in "
      "hearsay, 130 interrupted.");
  int exit_code = kPass;
  add_run(app, exit_code);
  add_check(app, exit_code);
  add_compare(app, exit_code);
  group_commands(app, "Run scenarios, guard CI, compare loss rates");
  add_try(app, exit_code);
  add_init(app, exit_code);
  add_up(app, exit_code);
  group_commands(app, "Get started");
  add_explain(app, exit_code);
  add_shrink(app, exit_code);
  add_keep_command(app, exit_code);
  add_limit(app, exit_code);
  add_sweep(app, exit_code);
  add_report(app, exit_code);
  add_merge(app, exit_code);
  add_test(app, exit_code);
  add_list(app, exit_code);
  group_commands(app, "Other commands");
  find_examples(app);
  read_integers_as_decimal(app);
  parse(app, argc, argv);
  return exit_code;
}

[[noreturn]] void end_without_memory() {
  std::fputs("cannot run here: out of memory\n", stderr);
  std::_Exit(kCannotRun);
}

[[noreturn]] void end_at_memory_limit(const std::string& why) {
  progress_line().progress("");
  print_error("cannot run here: " + why + "\n");
  std::_Exit(kCannotRun);
}

void warn_of_memory(const std::string& why) { print_error("warning: " + why + "\n"); }

/// Builds the static tables of faults and protocols up front, and exits if memory runs out meanwhile. If
/// `std::bad_alloc` were thrown from their nested initializers, the code that GCC 16 generates would free
/// memory twice.
void make_tables() {
  std::set_new_handler(end_without_memory);
  faults::kinds();
  protocol::protocols();
  std::set_new_handler(nullptr);
}

/// The terminate handler. It reports an exception that cannot be caught, such as one from a destructor that
/// needs memory, and exits.
[[noreturn]] void exit_immediately() {
  if (!std::current_exception()) std::abort();
  try {
    const Failure thrown = failure();
    print_error(thrown.why + "\n");
    std::_Exit(thrown.exit_code);
  } catch (const std::bad_alloc&) {
    end_without_memory();
  }
}

/// Opens /dev/null in place of each closed standard stream, so that no other file gets its descriptor. For
/// stdout it is opened read-only, so that writes still fail.
void reserve_closed_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    if (fcntl(stream, F_GETFD) < 0) open("/dev/null", stream == STDERR_FILENO ? O_WRONLY : O_RDONLY);
}

/// Resets the signals that the parent process may have blocked or ignored. If SIGCHLD were ignored, the exit
/// codes of children would be lost. SIGTERM must arrive, since it is how Hearsay learns that one of the
/// processes that clean up after it (host/guard.hpp) was killed.
///
/// Ignores SIGPIPE and SIGXFSZ, so that a closed pipe or a file size limit only fails one write, instead of
/// killing the process.
void set_up_signals() {
  for (const int number : {SIGCHLD, SIGTERM}) std::signal(number, SIG_DFL);
  for (const int number : {SIGPIPE, SIGXFSZ}) std::signal(number, SIG_IGN);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
}

}  // namespace

int run_command_line(int argc, char** argv, const char* version, const char* commit) {
  reserve_closed_streams();
  set_up_signals();
  retain_freed_memory();
  std::set_terminate(exit_immediately);
  make_tables();
  runner::set_memory_alarm({.end = end_at_memory_limit, .warn = warn_of_memory});
  if (argc > 0) set_program_name(argv[0]);
  int exit_code = kPass;
  try {
    heartbeat().start();
    exit_code = run_command(argc, argv, version, commit);
  } catch (...) {
    const Failure thrown = failure();
    print_error(thrown.why + "\n");
    print_notice(annotations_of_failure());
    exit_code = thrown.exit_code;
  }
  heartbeat().stop();
  return exit_code_of_output(exit_code);
}

}  // namespace hearsay::cli
