#include "cli/output/output.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <deque>
#include <expected>
#include <filesystem>
#include <set>
#include <system_error>
#include <thread>

#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "base/unicode.hpp"
#include "cli/exit_code.hpp"
#include "cli/output/protected_files.hpp"
#include "host/used_files.hpp"
#include "report/masking.hpp"
#include "report/table.hpp"
#include "runner/interrupt.hpp"

namespace hearsay::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* kStdout = "-";

std::string why() { return std::generic_category().message(errno); }

/// If `name` refers to an open descriptor, as /dev/stderr or /dev/fd/3 does, returns that descriptor, and
/// otherwise -1. Hearsay's caller also writes to such a file, so it must be neither replaced nor truncated.
int descriptor_named(fs::path name) {
  std::error_code error;
  for (; fs::exists(name, error) && fs::is_symlink(name, error);
       name = name.parent_path() / fs::read_symlink(name, error))
    if (fs::equivalent(name.parent_path(), "/proc/self/fd", error)) return std::stoi(name.filename());
  return -1;
}

std::string with_dash_for_stdout(const std::string& name) {
  return descriptor_named(name) == STDOUT_FILENO ? kStdout : name;
}

/// Opens a file for writing. For a named pipe, waits until there is a reader or an interruption. Returns null
/// and sets `errno` on failure.
File open_to_write(const std::string& name) {
  if (name == kStdout) return {stdout, &std::fflush};
  if (const int inherited = descriptor_named(name); inherited >= 0)
    return {fdopen(fcntl(inherited, F_DUPFD_CLOEXEC, 0), "w"), &std::fclose};
  constexpr auto kRetryInterval = std::chrono::milliseconds(20);
  constexpr int kHow = O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NONBLOCK;
  int descriptor = -1;
  while ((descriptor = ::open(name.c_str(), kHow, 0666)) < 0 && errno == ENXIO && !runner::interrupted())
    std::this_thread::sleep_for(kRetryInterval);
  if (descriptor < 0) return {nullptr, &std::fclose};
  fcntl(descriptor, F_SETFL, 0);
  return {fdopen(descriptor, "w"), &std::fclose};
}

bool is_or_gets_regular(const std::string& name) {
  std::error_code error;
  const fs::file_type type = fs::status(name, error).type();
  return (type == fs::file_type::regular && descriptor_named(name) < 0) || type == fs::file_type::not_found;
}

/// Writes `text` to the file, and replaces a regular file atomically. The error is the reason for a failure.
std::expected<void, std::string> write_file(const std::string& name, const std::string& text) {
  if (is_or_gets_regular(name)) return replace_file(name, text);
  const File file = open_to_write(name);
  const bool written = file != nullptr &&
                       std::fwrite(text.data(), 1, text.size(), file.get()) == text.size() &&
                       std::fflush(file.get()) == 0;
  if (!written) return std::unexpected(why());
  return {};
}

/// Checks that a file can be written, without changing it, and throws `InputError` if it cannot. A file that
/// does not exist is created, and the destructor removes it again.
class Trial {
 public:
  explicit Trial(const std::string& name) {
    std::error_code error;
    const fs::file_status status = fs::status(name, error);
    // A pipe is not opened, since its reader would then see an end of file.
    const bool is_pipe = status.type() == fs::file_type::fifo;
    const File file(is_pipe ? nullptr : std::fopen(name.c_str(), "a"), &std::fclose);
    if (is_pipe ? access(name.c_str(), W_OK) != 0 : file == nullptr)
      throw InputError(fmt::format("{}: cannot be written: {}", name, why()));
    if (status.type() == fs::file_type::not_found) made_ = fs::canonical(name, error);
  }
  ~Trial() {
    std::error_code error;
    if (!made_.empty()) fs::remove(made_, error);
  }
  Trial(const Trial&) = delete;
  Trial& operator=(const Trial&) = delete;

 private:
  fs::path made_;
};

std::string named(const std::string& file) { return file.empty() ? "needs the name of a file, or -" : ""; }

using Name = std::vector<std::string>::const_iterator;

/// Whether one of the names refers to the same file as `file`, even by another path.
bool any_is_same(Name begin, Name end, const std::string& file) {
  std::error_code error;
  return file != kStdout && std::any_of(begin, end, [&](const std::string& other) {
           return fs::equivalent(file, other, error);
         });
}

}  // namespace

void Outputs::add_to(CLI::App& command, std::string_view format, std::string_view summary) {
  const auto take = [this, index = formats_.size()](const std::vector<std::string>& names) {
    files_[index] = names.back();
    std::set<fs::path> taken = {fs::path(names.back()).lexically_normal()};
    for (const std::string& name : names)
      if (taken.insert(fs::path(name).lexically_normal()).second) copies_.emplace(index, name);
  };
  formats_.emplace_back(format);
  files_.emplace_back();
  command
      .add_option_function<std::vector<std::string>>(fmt::format("--{}", format), take,
                                                     fmt::format("Write {}; - for standard output", summary))
      ->expected(1)
      ->allow_extra_args(false)
      // --html cannot be repeated, since a page has relative links to the files beside it.
      ->multi_option_policy(format == "html" ? CLI::MultiOptionPolicy::Throw
                                             : CLI::MultiOptionPolicy::TakeAll)
      ->type_name("FILE")
      ->group("Results")
      ->transform(with_dash_for_stdout)
      ->check(named);
}

void Outputs::add_trace_to(CLI::App& command) {
  command.add_option("--trace", trace_, fmt::format("Write {}; - for standard output", kTraceSummary))
      ->type_name("FILE")
      ->group("Results")
      ->transform(with_dash_for_stdout)
      ->check(named);
}

void Outputs::add_details_to(CLI::App& command, const std::string& meaning) {
  command.add_flag("--details", has_details_, meaning)->group("Results");
}

std::vector<std::string> Outputs::asked_for() const {
  std::vector<std::string> names(files_.begin(), files_.end());
  for (const auto& [format, name] : copies_) names.push_back(name);
  names.push_back(trace_);
  std::erase(names, "");
  return names;
}

void Outputs::check(const std::vector<std::string>& inputs) const {
  const std::vector<std::string> names = asked_for();
  if (std::count(names.begin(), names.end(), kStdout) > 1)
    throw InputError("only one output can go to standard output (-)");
  std::deque<Trial> trials;
  for (auto name = names.begin(); name != names.end(); ++name) {
    if (*name != kStdout) trials.emplace_back(*name);
    host::leave_out_of_build(*name);
    if (any_is_same(inputs.begin(), inputs.end(), *name))
      throw InputError(fmt::format(
          "{}: this command needs this file, and the output would replace it; write to another file", *name));
    if (const std::optional<std::string_view> kind =
            *name == kStdout ? std::nullopt : protected_file_kind(*name))
      throw InputError(fmt::format(
          "{}: is {}, and the output would replace it; write to another file, or delete this one first",
          *name, *kind));
    if (any_is_same(names.begin(), name, *name))
      throw InputError(fmt::format("{}: two outputs cannot go to the same file", *name));
  }
}

bool Outputs::to_stdout() const { return std::ranges::contains(asked_for(), kStdout); }

bool Outputs::is_regular(std::size_t format) const {
  return files_.at(format) != kStdout && is_or_gets_regular(files_.at(format));
}

std::string Outputs::trace_name() const { return trace_ == kStdout ? "to standard output" : trace_; }

File Outputs::open_trace() const {
  File file = open_to_write(trace_);
  if (file == nullptr) throw CannotRun(fmt::format("cannot write {}: {}", trace_name(), why()));
  return file;
}

void Outputs::say(const std::string& text) const { say(VerbatimText{harmless(text, style().colour)}); }

void Outputs::say(const VerbatimText& verbatim) const {
  to_stdout() ? print_notice(verbatim) : print(verbatim);
}

void Outputs::say_line(const std::string& sentence) const {
  say(report::wrapped(printable(sentence, "\n"), 2, style().width) + '\n');
}

int Outputs::write(const std::function<std::string(std::size_t)>& text) const {
  int exit_code = kPass;
  for (std::size_t i = 0; i < files_.size(); ++i) {
    if (files_[i].empty()) continue;
    const std::string written = report::masked_file(formats_[i], text(i));
    if (written.empty()) continue;  // Nothing was measured, so do not overwrite an earlier file.
    has_written_ = true;
    std::vector names = {files_[i]};
    for (const auto& [format, name] : copies_)
      if (format == i) names.push_back(name);
    for (const std::string& name : names)
      if (name == kStdout) {
        print(VerbatimText{written});
      } else if (const auto result = write_file(name, written); !result) {
        print_error(fmt::format("cannot write {}: {}\n", name, result.error()));
        exit_code = kCannotRun;
      }
  }
  return exit_code;
}

int Outputs::reporting_errors(const std::vector<std::string>& inputs,
                              const std::function<int()>& command) const try {
  return command();
} catch (...) {
  const Failure failed = failure();
  if (has_written_ || failed.exit_code == kBadUsage || failed.exit_code == kInterrupted) throw;
  check(inputs);
  report::MissingResult missing = {.why = failed.why};
  missing.scenario.file = missing.scenario.name = inputs.empty() ? "" : inputs.front();
  const report::Results results = {{}, {missing}};
  const report::Conclusion conclusion = report::conclude(results);
  write([&](std::size_t format) {
    const std::string& name = formats_[format];
    return name == "json"   ? report::to_json(missing)
           : name == "html" ? report::index_page(results, {}, {conclusion})
           : name == "csv"  ? ""
                            : text_of(format, report::formats(), results, conclusion);
  });
  throw;
}

int Outputs::text_descriptor() const { return to_stdout() ? STDERR_FILENO : STDOUT_FILENO; }

report::TextStyle Outputs::style() const {
  report::TextStyle style = {.colour = takes_colours(text_descriptor())};
  style.width = std::max(style.width, columns_of(text_descriptor()));
  style.is_terminal = isatty(text_descriptor()) == 1;
  style.has_details = has_details_;
  return style;
}

}  // namespace hearsay::cli
