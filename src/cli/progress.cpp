#include "cli/progress.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cmath>

#include "cli/interrupt.hpp"
#include "cli/print.hpp"

namespace hearsay::cli {
namespace {

double seconds(Tick at) { return static_cast<double>(at) / kSecond; }

}  // namespace

std::string in_words(double seconds) {
  const auto whole = static_cast<std::int64_t>(std::ceil(seconds));
  if (whole < 60) return fmt::format("{} s", whole);
  if (whole < 3600) return fmt::format("{} min {} s", whole / 60, whole % 60);
  return fmt::format("{} h {} min", whole / 3600, whole % 3600 / 60);
}

ProgressLine::ProgressLine(bool show) : show_(show && isatty(STDERR_FILENO) == 1) {}

ProgressLine::~ProgressLine() {
  if (shown_) tell_progress("");
}

// Limits the rate of updates, since short runs end too fast for a terminal.
void ProgressLine::say(const std::string& text, double done) {
  constexpr auto kShowEvery = std::chrono::milliseconds(50);
  if (!show_ || (shown_ && Clock::now() < *shown_ + kShowEvery)) return;
  shown_ = Clock::now();
  tell_progress(text + (done > 0 ? fmt::format(", {} left", stopwatch_.time_for(1 - done, done)) : ""));
}

Progress::Progress(bool show, std::optional<Duration> limit, std::uint32_t runs, const std::string& what)
    : line_(show), what_(what.empty() ? "" : what + ": "), runs_(runs) {
  if (limit) until_ = std::chrono::steady_clock::now() + std::chrono::microseconds(*limit);
  if (runs > 1) done(0);
}

void Progress::progress(const run::Progress& progress) {
  if (runs_ > 1) return;
  line_.say(fmt::format("{}{:.1f} s of at most {:.1f} s, {} versions published, {} committed, {} messages",
                        what_, seconds(progress.now), seconds(progress.end), progress.published,
                        progress.committed, progress.sent));
}

void Progress::done(std::uint32_t runs) {
  if (runs_ > 1)
    line_.say(fmt::format("{}{} of {} runs done", what_, runs, runs_), static_cast<double>(runs) / runs_);
}

bool Progress::interrupted() {
  return cli::interrupted() || (until_ && std::chrono::steady_clock::now() >= *until_);
}

}  // namespace hearsay::cli
