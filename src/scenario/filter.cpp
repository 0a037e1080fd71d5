#include "scenario/filter.hpp"

extern "C" {
#include <jq.h>
}
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <stdexcept>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "scenario/worker_process.hpp"

namespace hearsay::scenario {
namespace {

constexpr WorkerProcess::Limits kFilterLimits = {.processor_time = 2 * kSecond,
                                                 .memory_bytes = std::size_t{1} << 30};
constexpr std::size_t kMaxFilteredBytes = std::size_t{16} << 20;

/// The jq code that is prepended to each filter, on the same line. It disables the builtins that access the
/// outside world, and turns the abort of `implode` on bad input into an ordinary error. It also prevents
/// module imports, which must come first.
constexpr std::string_view kPrelude =
    "def _outside: error(\"a filter has no clock, no time zone, no files and no further input\"); "
    "def now: _outside; def localtime: _outside; def strflocaltime(f): _outside; def input: _outside; "
    "def inputs: _outside; def input_filename: _outside; def input_line_number: _outside; "
    "def modulemeta: _outside; def get_search_list: _outside; def get_jq_origin: _outside; "
    "def get_prog_origin: _outside; def env: {}; def stderr: .; def halt: empty; def halt_error: error; "
    "def halt_error(code): error; def _implode: implode; "
    "def implode: if all(type == \"number\") then _implode else error(\"implode needs numbers\") end; "
    "{} as $ENV | ";

/// Returns `value` as text, and frees it. A string is returned without quotes.
std::string text_of_jv(jv value) {
  if (jv_get_kind(value) != JV_KIND_STRING) value = jv_dump_string(value, 0);
  std::string text(jv_string_value(value), static_cast<std::size_t>(jv_string_length_bytes(jv_copy(value))));
  jv_free(value);
  return text;
}

/// Returns the error message of an invalid value, and frees the value. The message is empty at the normal end
/// of a stream.
std::string message_of_jv(jv invalid) {
  if (jv_invalid_has_msg(jv_copy(invalid)) != 0) return text_of_jv(jv_invalid_get_msg(invalid));
  jv_free(invalid);
  return "";
}

/// Puts quotes around each integer beyond 2^53, in JSON or in a filter.
std::string with_exact_integers(std::string_view json) {
  constexpr std::string_view kGreatestExact = "9007199254740992";
  const auto is_digit = [](char letter) { return letter >= '0' && letter <= '9'; };
  const auto is_of_name = [](char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_';
  };
  std::string exact;
  std::size_t done = 0;
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] == '"') {
      for (++at; at < json.size() && json[at] != '"'; ++at) at += json[at] == '\\' ? 1 : 0;
    } else if (is_of_name(json[at]) && !is_digit(json[at])) {
      while (at + 1 < json.size() && is_of_name(json[at + 1])) ++at;
    } else if (json[at] == '-' || is_digit(json[at])) {
      const std::string_view number = json.substr(at, json.find_first_not_of("0123456789+-.eE", at) - at);
      const std::string_view digits = number.substr(number.front() == '-' ? 1 : 0);
      if (std::pair(digits.size(), digits) > std::pair(kGreatestExact.size(), kGreatestExact) &&
          digits.find_first_not_of("0123456789") == std::string_view::npos) {
        exact.append(json.substr(done, at - done)).append("\"").append(number) += '"';
        done = at + number.size();
      }
      at += number.size() - 1;
    }
  }
  return exact.append(json.substr(done));
}

/// A compiled jq program. It is used only inside a worker process.
class CompiledFilter {
 public:
  explicit CompiledFilter(const std::string& filter) : state_(jq_init()) {
    if (state_ == nullptr) throw std::bad_alloc();
    jq_set_error_cb(state_, record_error, &error_message_);
    if (jq_compile(state_, (std::string(kPrelude) + filter).c_str()) == 0 && error_message_.empty())
      error_message_ = "it does not compile";
  }
  ~CompiledFilter() { jq_teardown(&state_); }
  CompiledFilter(const CompiledFilter&) = delete;
  CompiledFilter& operator=(const CompiledFilter&) = delete;

  const std::string& syntax_error() const { return error_message_; }

  FilterOutput apply(std::string_view text) {
    const std::string json = with_exact_integers(text);
    const std::unique_ptr<jv_parser, void (*)(jv_parser*)> parser(jv_parser_new(0), jv_parser_free);
    jv_parser_set_buf(parser.get(), json.data(), static_cast<int>(json.size()), 0);
    FilterOutput made;
    bytes_ = 0;
    for (bool is_first = true;; is_first = false) {
      const jv value = jv_parser_next(parser.get());
      if (jv_get_kind(value) != JV_KIND_INVALID) {
        // Parsing continues after an error, to detect invalid JSON.
        made.error.empty() ? run(value, made) : jv_free(value);
      } else if (const std::string why = message_of_jv(value); is_first || !why.empty()) {
        return {.is_json = false, .error = why.empty() ? "it is empty" : why};
      } else {
        break;
      }
    }
    if (!made.error.empty() && json != text)
      made.error +=
          " (an integer beyond 2^53 is a string here, so that it keeps its digits; `tonumber` rounds it)";
    return made;
  }

 private:
  /// The error callback of jq. Keeps only the first message, and strips its position, which includes the
  /// prelude.
  static void record_error(void* syntax_error, jv message) {
    constexpr std::string_view kLead = "jq: error: ";
    std::string text = text_of_jv(message);
    text.erase(0, text.starts_with(kLead) ? kLead.size() : 0);
    text.erase(
        std::min({text.find(" (Unix shell"), text.find(" at <top-level>"), text.find('\n'), text.size()}));
    if (auto& first = *static_cast<std::string*>(syntax_error); first.empty()) first = std::move(text);
  }

  void run(jv value, FilterOutput& made) {
    jq_start(state_, value, 0);
    jv result = jq_next(state_);
    for (; jv_get_kind(result) != JV_KIND_INVALID && bytes_ <= kMaxFilteredBytes; result = jq_next(state_))
      add(result, made);
    made.error = jv_get_kind(result) == JV_KIND_INVALID ? message_of_jv(result) : text_of_jv(result);
    // This ends the worker process.
    if (bytes_ > kMaxFilteredBytes) throw std::length_error("too much output");
  }

  void add(jv result, FilterOutput& made) {
    bytes_ += 1;
    made.has_null |= jv_get_kind(result) == JV_KIND_NULL;
    if (jv_get_kind(result) == JV_KIND_NULL) return;
    const std::string text = text_of_jv(result);
    for (std::size_t begin = 0, end = 0; end < text.size() || begin == 0; begin = end + 1) {
      end = std::min(text.find('\n', begin), text.size());
      bytes_ += sizeof(std::string) + made.lines.emplace_back(text, begin, end - begin).size();
    }
  }

  jq_state* state_;
  std::string error_message_;
  std::size_t bytes_ = 0;
};

/// Handles one request in a worker. The request is the filter and, optionally, its input. The response is the
/// result lines, the error, and two flag bytes. Compiling takes far longer than running a filter, so compiled
/// filters are cached.
WorkerProcess::Message handle_filter_call(const WorkerProcess::Message& request) {
  static std::map<std::string, CompiledFilter> compiled;
  CompiledFilter& filter = compiled.try_emplace(request[0], request[0]).first->second;
  FilterOutput made =
      request.size() == 1 ? FilterOutput{.error = filter.syntax_error()} : filter.apply(request[1]);
  made.lines.push_back(made.error);
  made.lines.push_back({static_cast<char>(made.has_null), static_cast<char>(made.is_json)});
  return std::move(made.lines);
}

FilterOutput read_filter_response(WorkerProcess::Message answer) {
  const std::size_t lines = answer.size() - 2;
  FilterOutput made = {
      .has_null = answer.back()[0] != 0, .is_json = answer.back()[1] != 0, .error = answer[lines]};
  answer.resize(lines);
  made.lines = std::move(answer);
  return made;
}

/// A pool of worker processes, which grows to the number of threads that filter concurrently.
class FilterWorkers {
 public:
  /// Returns an idle worker, or starts a new one. Idle workers may be dead, because a real-time run kills all
  /// child processes when it ends.
  std::unique_ptr<WorkerProcess> take() {
    const std::lock_guard lock(mutex_);
    while (!idle_.empty() && idle_.back()->has_ended()) idle_.pop_back();
    if (idle_.empty()) return std::make_unique<WorkerProcess>(handle_filter_call, kFilterLimits);
    std::unique_ptr<WorkerProcess> worker = std::move(idle_.back());
    idle_.pop_back();
    return worker;
  }

  void give_back(std::unique_ptr<WorkerProcess> worker) {
    const std::lock_guard lock(mutex_);
    idle_.push_back(std::move(worker));
  }

 private:
  std::mutex mutex_;
  std::vector<std::unique_ptr<WorkerProcess>> idle_;
};

/// Sends `request` to a worker. Returns nothing if the worker crashed or exceeded a limit.
std::optional<FilterOutput> call_filter_worker(const WorkerProcess::Message& request) {
  static FilterWorkers workers;
  std::unique_ptr<WorkerProcess> worker = workers.take();
  std::optional<WorkerProcess::Message> answer = worker->call(request);
  if (!answer) return std::nullopt;
  workers.give_back(std::move(worker));
  return read_filter_response(*std::move(answer));
}

std::string why_filter_stopped() {
  return fmt::format("it took more than {} s or {} GiB of memory, gave more than {} MiB, or crashed jq",
                     kFilterLimits.processor_time / kSecond, kFilterLimits.memory_bytes >> 30,
                     kMaxFilteredBytes >> 20);
}

}  // namespace

std::optional<std::string> syntax_error_in_filter(const std::string& filter) {
  if (filter.contains('\0')) return "it has the character U+0000";
  if (with_exact_integers(filter) != filter)
    return "it has an integer beyond 2^53. Put that in quotes, since such an integer reaches the filter as a "
           "string";
  const std::optional<FilterOutput> compiled = call_filter_worker({filter});
  if (!compiled) return why_filter_stopped();
  if (!compiled->error.empty()) return compiled->error;
  return std::nullopt;
}

std::string_view release_of_jq() {
  return syntax_error_in_filter("if . then . end") ? "1.6"
         : syntax_error_in_filter("trim")          ? "1.7"
                                                   : "1.8 or later";
}

FilterOutput filtered(const std::string& filter, std::string_view text) {
  std::optional<FilterOutput> made = call_filter_worker({filter, std::string(text)});
  if (!made)
    throw CannotRun(
        fmt::format("the jq filter '{}' was stopped: {}", shortened(filter), why_filter_stopped()));
  return *std::move(made);
}

FilterOutput filtered_line(const std::string& filter, std::string_view line) {
  line = trimmed(line);
  if (!line.starts_with('{') && !line.starts_with('[')) return {.is_json = false};
  FilterOutput made = filtered(filter, line);
  return made.is_json ? made : FilterOutput{.is_json = false};
}

}  // namespace hearsay::scenario
