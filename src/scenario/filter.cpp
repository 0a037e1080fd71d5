#include "scenario/filter.hpp"

extern "C" {
#include <jq.h>
}
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "scenario/time_limit.hpp"

namespace hearsay::scenario {
namespace {

constexpr Duration kLongestFilter = 2 * kSecond;
constexpr std::size_t kMostFilteredBytes = std::size_t{16} << 20;

/// This stands before each filter, on its first line. It hides what would look outside, and guards `implode`,
/// which would abort. A filter behind it cannot import a module.
constexpr std::string_view kPrelude =
    "def _outside: error(\"a filter has no clock, no time zone, no files and no further input\"); "
    "def now: _outside; def localtime: _outside; def strflocaltime(f): _outside; def input: _outside; "
    "def inputs: _outside; def input_filename: _outside; def input_line_number: _outside; "
    "def modulemeta: _outside; def get_search_list: _outside; def get_jq_origin: _outside; "
    "def get_prog_origin: _outside; def env: {}; def stderr: .; def halt: empty; def halt_error: error; "
    "def halt_error(code): error; def _implode: implode; "
    "def implode: if all(type == \"number\") then _implode else error(\"implode needs numbers\") end; "
    "{} as $ENV | ";

/// Returns the text of a value, which this frees. A string has no quotes.
std::string text_of_jv(jv value) {
  if (jv_get_kind(value) != JV_KIND_STRING) value = jv_dump_string(value, 0);
  std::string text(jv_string_value(value), static_cast<std::size_t>(jv_string_length_bytes(jv_copy(value))));
  jv_free(value);
  return text;
}

/// Returns the message of an invalid value, which this frees. It is empty at a normal end.
std::string message_of_jv(jv invalid) {
  if (jv_invalid_has_msg(jv_copy(invalid)) != 0) return text_of_jv(jv_invalid_get_msg(invalid));
  jv_free(invalid);
  return "";
}

/// Puts quotes around each integer beyond 2^53.
std::string with_exact_integers(std::string_view json) {
  constexpr std::string_view kGreatestExact = "9007199254740992";
  std::string exact;
  std::size_t done = 0;
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] == '"') {
      for (++at; at < json.size() && json[at] != '"'; ++at) at += json[at] == '\\' ? 1 : 0;
    } else if (json[at] == '-' || (json[at] >= '0' && json[at] <= '9')) {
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

class CompiledFilter {
 public:
  explicit CompiledFilter(const std::string& filter) : filter_(filter), state_(jq_init()) {
    if (state_ == nullptr) throw std::bad_alloc();
    jq_set_error_cb(state_, note_mistake, &mistake_);
    if (jq_compile(state_, (std::string(kPrelude) + filter).c_str()) == 0 && mistake_.empty())
      mistake_ = "it does not compile";
  }
  ~CompiledFilter() { jq_teardown(&state_); }
  CompiledFilter(const CompiledFilter&) = delete;
  CompiledFilter& operator=(const CompiledFilter&) = delete;

  const std::string& mistake() const { return mistake_; }

  Filtered apply(std::string_view text) {
    const std::string json = with_exact_integers(text);
    const std::unique_ptr<jv_parser, void (*)(jv_parser*)> parser(jv_parser_new(0), jv_parser_free);
    jv_parser_set_buf(parser.get(), json.data(), static_cast<int>(json.size()), 0);
    Filtered made;
    bytes_ = 0;
    for (bool is_first = true; made.error.empty(); is_first = false) {
      const jv value = jv_parser_next(parser.get());
      if (jv_get_kind(value) != JV_KIND_INVALID) {
        run(value, made);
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
  /// Keeps the first message, without its place in the prelude.
  static void note_mistake(void* mistake, jv message) {
    constexpr std::string_view kLead = "jq: error: ";
    std::string text = text_of_jv(message);
    text.erase(0, text.starts_with(kLead) ? kLead.size() : 0);
    text.erase(
        std::min({text.find(" (Unix shell"), text.find(" at <top-level>"), text.find('\n'), text.size()}));
    if (auto& first = *static_cast<std::string*>(mistake); first.empty()) first = std::move(text);
  }

  void run(jv value, Filtered& made) {
    jq_start(state_, value, 0);
    TimeLimit limit(kLongestFilter, [this] { jq_halt(state_, jv_invalid(), jv_invalid()); });
    jv result = jq_next(state_);
    for (; jv_get_kind(result) != JV_KIND_INVALID && bytes_ <= kMostFilteredBytes; result = jq_next(state_))
      add(result, made);
    made.error = jv_get_kind(result) == JV_KIND_INVALID ? message_of_jv(result) : text_of_jv(result);
    if (limit.end() || bytes_ > kMostFilteredBytes)
      throw CannotRun(
          fmt::format("the jq filter '{}' was stopped: it took more than {} s, or gave more than {} MiB",
                      shortened(filter_), kLongestFilter / kSecond, kMostFilteredBytes >> 20));
  }

  void add(jv result, Filtered& made) {
    bytes_ += 1;
    made.has_null |= jv_get_kind(result) == JV_KIND_NULL;
    if (jv_get_kind(result) == JV_KIND_NULL) return;
    const std::string text = text_of_jv(result);
    for (std::size_t begin = 0, end = 0; end < text.size() || begin == 0; begin = end + 1) {
      end = std::min(text.find('\n', begin), text.size());
      bytes_ += sizeof(std::string) + made.lines.emplace_back(text, begin, end - begin).size();
    }
  }

  std::string filter_;
  jq_state* state_;
  std::string mistake_;
  std::size_t bytes_ = 0;
};

/// Compiling takes far longer than a run of a filter. So each is compiled once for each thread that needs it
/// at the same time as others.
class BorrowedFilter {
 public:
  explicit BorrowedFilter(const std::string& filter) {
    std::unique_lock lock(pool().mutex);
    idle_ = &pool().idle[filter];
    if (idle_->empty()) {
      lock.unlock();
      compiled_ = std::make_unique<CompiledFilter>(filter);
    } else {
      compiled_ = std::move(idle_->back());
      idle_->pop_back();
    }
  }
  ~BorrowedFilter() {
    const std::lock_guard lock(pool().mutex);
    idle_->push_back(std::move(compiled_));
  }
  BorrowedFilter(const BorrowedFilter&) = delete;
  BorrowedFilter& operator=(const BorrowedFilter&) = delete;

  CompiledFilter* operator->() const { return compiled_.get(); }

 private:
  using Idle = std::vector<std::unique_ptr<CompiledFilter>>;
  struct Pool {
    std::mutex mutex;
    std::map<std::string, Idle> idle;
  };
  static Pool& pool() {
    static Pool all;
    return all;
  }

  Idle* idle_;
  std::unique_ptr<CompiledFilter> compiled_;
};

}  // namespace

std::string mistake_in_filter(const std::string& filter) {
  if (filter.find('\0') != std::string::npos) return "it has the character U+0000";
  if (with_exact_integers(filter) != filter)
    return "it has an integer beyond 2^53. Put that in quotes, since such an integer reaches the filter as a "
           "string";
  return BorrowedFilter(filter)->mistake();
}

std::string_view release_of_jq() {
  return !mistake_in_filter("if . then . end").empty() ? "1.6"
         : !mistake_in_filter("trim").empty()          ? "1.7"
                                                       : "1.8 or later";
}

Filtered filtered(const std::string& filter, std::string_view text) {
  return BorrowedFilter(filter)->apply(text);
}

Filtered filtered_line(const std::string& filter, std::string_view line) {
  line = trimmed(line);
  if (!line.starts_with('{') && !line.starts_with('[')) return {.is_json = false};
  Filtered made = filtered(filter, line);
  return made.is_json ? made : Filtered{.is_json = false};
}

}  // namespace hearsay::scenario
