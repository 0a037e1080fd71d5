#include "cli/exit_code.hpp"

#include <algorithm>
#include <exception>
#include <iterator>
#include <new>
#include <string_view>
#include <system_error>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "runner/interrupt.hpp"

namespace hearsay::cli {
namespace {

std::ptrdiff_t rank(int exit_code) {
  constexpr int kRanks[] = {kPass, kInconclusive, kFailed, kBadUsage, kCannotRun, kBug, kInterrupted};
  return std::find(std::begin(kRanks), std::end(kRanks), exit_code) - std::begin(kRanks);
}

/// Escapes control characters. A file name in a message may contain some that a terminal would interpret.
std::string on_a_terminal(std::string_view text) { return printable(text, "\n"); }

Failure cannot_run(std::string_view why) { return {kCannotRun, "cannot run here: " + on_a_terminal(why)}; }

}  // namespace

int worse(int one, int other) { return rank(one) < rank(other) ? other : one; }

int exit_code_of(const report::Conclusion& conclusion) {
  if (conclusion.has_bug) return kBug;
  if (conclusion.verdict == verdict::Verdict::fail) return kFailed;
  return conclusion.verdict == verdict::Verdict::inconclusive ? kInconclusive : kPass;
}

Failure failure() {
  try {
    throw;
  } catch (const InputError& error) {
    return {kBadUsage, on_a_terminal(error.what())};
  } catch (const runner::Interrupted&) {
    if (!runner::was_signalled())
      return {kInconclusive, "the time of --for ran out before there was a result"};
    return {kInterrupted, "interrupted before there was a result"};
  } catch (const CannotRun& error) {
    return cannot_run(error.what());
  } catch (const std::system_error& error) {
    return cannot_run(error.what());
  } catch (const std::bad_alloc&) {
    return cannot_run("out of memory");
  } catch (const std::exception& error) {
    return {kBug, on_a_terminal(bug_report(error.what()))};
  }
}

}  // namespace hearsay::cli
