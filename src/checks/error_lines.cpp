#include "checks/error_lines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include "base/error_words.hpp"
#include "base/formatting.hpp"
#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/traces/printed.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using metrics::Finding;

constexpr std::size_t kMaxBytes = 1'000;  // The longest quoted line.

/// Whether `line` is the heading of a Python traceback. Other runtimes have no heading: they print the
/// reason, and then the stack.
bool begins_traceback(std::string_view line) { return line.contains("Traceback (most recent"); }

bool is_frame(std::string_view line) {
  static const scenario::Pattern frame(R"(^\s|\.[a-z]{1,5}(:|", line )\d)");
  return frame.is_in(line);
}

/// Drops the lines after a stack trace. The line after the last frame is kept, since it may hold the reason.
std::vector<std::string> until_end_of_trace(std::vector<std::string> lines) {
  const auto frame = std::ranges::find_if(lines.rbegin(), lines.rend(), is_frame);
  if (frame != lines.rbegin()) lines.erase(std::next(frame.base()), lines.end());
  return lines;
}

/// Whether a line reports an error. Fields such as `err=nil` and counts such as `0 failed` are ignored.
bool is_error(std::string_view line) {
  static const scenario::Pattern none(R"(\w+"?(?:=|: ?)(?:0|nil|<nil>|null|None)(?:$|[^.\w])|\b0 \w+)");
  return has_error_word(line) && has_error_word(none.replaced(line, " "));
}

bool has_frames(const Logged::Printed& trace) { return std::ranges::any_of(trace.lines, is_frame); }

/// Sets `form` to `line`, with each word that has a digit replaced by "0". This runs on every log line of
/// every run, for which the more thorough normalization by `masked` (evaluation/signature.hpp) would be too
/// expensive.
void make_form(std::string_view line, std::string& form) {
  form.clear();
  std::size_t word = 0;
  bool is_number = false;
  for (const char letter : line.substr(0, kMaxBytes)) {
    const auto byte = static_cast<unsigned char>(letter);
    if (std::isalnum(byte) == 0) {
      form += letter;
      word = form.size();
      is_number = false;
    } else if (!is_number && std::isdigit(byte) != 0) {
      form.replace(word, std::string::npos, "0");
      is_number = true;
    } else if (!is_number) {
      form += letter;
    }
  }
}

/// Selects log messages by comparing one run with its control runs, and failing nodes with healthy ones.
class Contrast {
 public:
  /// `failing` has all nodes that some failure is about.
  Contrast(const Logged& logged, std::span<const LoggedControl* const> controls, std::set<NodeId> failing)
      : logged_(logged), controls_(controls), failing_(std::move(failing)) {}

  /// Adds the best quote to `failure`. In order of preference, that is an uncaught exception of any node, or
  /// a line from the node of the failure, from the other nodes that fail with it, or from the node that
  /// received the write in question.
  void quote(Finding& failure) {
    const Tick seen = failure.scope.until == kNever ? failure.at : failure.scope.until;
    std::vector<NodeId> nodes = nodes_of(failure, logged_.nodes);
    if (failure.node != kInitiator) nodes.push_back(failure.node);
    if (failure.version > 0 && failure.version <= std::ssize(logged_.writers))
      nodes.push_back(logged_.writers[failure.version - 1]);
    std::vector<std::pair<Tick, NodeId>> uncaught;
    for (const auto& [node, traces] : logged_.traces)
      if (has_frames(traces.uncaught) && traces.uncaught.at <= seen)
        uncaught.emplace_back(traces.uncaught.at, node);
    if (!uncaught.empty()) {
      const NodeId node = std::ranges::min(uncaught).second;
      return quote_trace(node, logged_.traces.at(node).uncaught, failure);
    }
    for (std::set<NodeId> asked; const NodeId node : nodes) {
      if (!asked.insert(node).second) continue;
      const auto is_relevant_line = [&](const std::string& line) { return is_relevant(line, node, failure); };
      if (const auto own = logged_.traces.find(node);
          own != logged_.traces.end() && has_frames(own->second.caught) && own->second.caught.at <= seen &&
          std::ranges::any_of(until_end_of_trace(own->second.caught.lines), is_relevant_line))
        return quote_trace(node, own->second.caught, failure);
      if (quote_messages(node, seen, failure)) return;
    }
  }

  /// Returns the nodes that `failure` is about, or all nodes if it names none. First comes the node of the
  /// finding, or of the finding that it is a part of.
  static std::vector<NodeId> nodes_of(const Finding& failure, NodeId count) {
    std::vector<NodeId> nodes = {failure.part_of ? failure.part_of->second : failure.node};
    if (!failure.scope.sides.empty()) nodes.append_range(failure.scope.sides.back());
    std::erase(nodes, kInitiator);
    if (nodes.empty()) nodes.append_range(std::views::iota(NodeId{0}, count));
    return nodes;
  }

 private:
  using Printers = std::map<std::string, std::set<NodeId>>;  // By message: the nodes that logged it.

  const std::string& message_of(std::string_view line) {
    std::string form;
    make_form(line, form);
    const auto [known, is_new] = messages_.try_emplace(form);
    if (is_new) known->second = masked(form);
    return known->second;
  }

  const Printers& printers_in(const Logged& run) {
    const auto [known, is_new] = printers_.try_emplace(&run);
    if (is_new)
      for (const auto& [form, nodes] : run.messages)
        known->second[message_of(form)].insert_range(nodes | std::views::keys);
    return known->second;
  }

  /// Whether the message in `line` correlates with the failure: exactly the control runs that show the
  /// failure have logged it, and no healthy node other than `node` has.
  bool is_relevant(const std::string& line, NodeId node, const Finding& failure) {
    const std::string& message = message_of(line);
    const Printers& printers = printers_in(logged_);
    if (const auto all = printers.find(message);
        all != printers.end() && std::ranges::any_of(all->second, [&](NodeId each) {
          return each != node && !failing_.contains(each);
        }))
      return false;
    return std::ranges::all_of(controls_, [&](const LoggedControl* each) {
      const ControlResult& result = each->result;
      const bool fails = result.counterpart_of(failure) != nullptr;
      return !result.has_run || printers_in(each->logged).contains(message) == fails;
    });
  }

  /// Whether some control run does not have the failure, and was still recording messages at time `at`.
  bool has_passed(const Finding& failure, Tick at) const {
    return std::ranges::any_of(controls_, [&](const LoggedControl* each) {
      return each->result.reproduction_of(failure) == ControlResult::Reproduction::failure_gone &&
             at <= each->logged.until;
    });
  }

  static void quote_trace(NodeId node, const Logged::Printed& trace, Finding& failure) {
    failure.heading_of_log =
        fmt::format("Node {} logged this {}", node,
                    trace.at == kBeforeAllTime ? "while it started" : "at " + format_time(trace.at));
    failure.log = until_end_of_trace(trace.lines);
  }

  /// Quotes the most relevant messages of `node`, and returns whether there were any. Errors rank first, and
  /// then the messages nearest to the time of the failure. Without a passing control run, only errors
  /// qualify; if no node is healthy either, they must also repeat.
  bool quote_messages(NodeId node, Tick seen, Finding& failure) {
    constexpr std::int64_t kRepeats = 3;
    constexpr std::size_t kMaxMessages = 3;
    const std::int64_t min = failing_.size() < logged_.nodes ? 1 : kRepeats;
    std::map<std::tuple<bool, Duration, std::size_t>, const Logged::Message*> ranked;
    for (const auto& nodes : logged_.messages | std::views::values) {
      const auto own = nodes.find(node);
      if (own == nodes.end() || own->second.count == 0 || own->second.first > seen) continue;
      const Logged::Message& message = own->second;
      const bool is_trouble = is_error(message.lines.front());
      if (!has_passed(failure, message.first) && !(is_trouble && message.count >= min)) continue;
      if (!is_relevant(message.lines.front(), node, failure)) continue;
      const Tick at = std::min(failure.at, logged_.until);
      const Duration distance = std::abs(at - std::clamp(at, message.first, message.last));
      ranked.emplace(std::tuple(!is_trouble, distance, message.order), &message);
    }
    if (ranked.empty()) return false;

    std::set<std::string> shown;
    std::map<std::size_t, std::vector<std::string>> quoted;  // Keyed by their order in the log.
    for (const Logged::Message* message : ranked | std::views::values) {
      if (quoted.size() == kMaxMessages || shown.contains(message_of(message->lines.front()))) continue;
      for (const std::string& line : message->lines)
        if (!trimmed(line).empty() && (continues_log_line(line) || is_relevant(line, node, failure)) &&
            shown.insert(message_of(line)).second)
          quoted[message->order].push_back(line);
    }
    const Logged::Message& best = *ranked.begin()->second;
    failure.log = quoted | std::views::values | std::views::join | std::ranges::to<std::vector>();
    failure.heading_of_log =
        has_passed(failure, best.first)
            ? fmt::format("Node {} logged this, which a passing run with fewer faults lacks", node)
        : quoted.size() > 1 ? fmt::format("Node {} logged errors such as these", node)
        : best.count > 1    ? fmt::format("Node {} logged {} lines such as this", node, best.count)
                            : fmt::format("Node {} logged this at {}", node, format_time(best.first));
    return true;
  }

  const Logged& logged_;
  std::span<const LoggedControl* const> controls_;
  std::set<NodeId> failing_;
  // By form (see `make_form`): the message as `masked` has normalized it. A cache.
  std::map<std::string, std::string> messages_;
  std::map<const Logged*, Printers> printers_;
};

/// Masks the secrets in the log lines of `findings`. A line is truncated only after masking, so that no part
/// of a secret survives.
void hide_secrets(std::span<Finding> findings) {
  const SecretMask mask = secret_mask();
  for (Finding& finding : findings)
    for (std::string& line : finding.log)
      line = mask.text(line).substr(0, finding.heading_of_log.empty() ? std::string::npos : kMaxBytes);
}

}  // namespace

void ErrorLines::observe(const history::HistoryEvent& record) {
  constexpr std::size_t kMaxLines = 100;
  constexpr std::size_t kMaxKept = 8 * kMaxBytes;
  static const scenario::Pattern stack(R"(^\s+at \S|^goroutine \d+ \[)");
  const auto* const whole = std::get_if<history::LogLine>(&record);
  if (whole == nullptr) return;
  history::LogLine line = *whole;
  line.text = line.text.substr(0, kMaxKept);
  const Tick at = history_.has_begun() ? line.at : kBeforeAllTime;
  Writing& writing = writing_[line.node];
  if (writing.trace != nullptr && (writing.trace->at == kBeforeAllTime) == (at == kBeforeAllTime) &&
      std::abs(line.at - writing.opened) < 100 * kMillisecond) {
    if (writing.trace->lines.size() < kMaxLines) writing.trace->lines.emplace_back(line.text);
    return count(line, true, writing);
  }
  writing.trace = nullptr;
  const std::string_view text = line.text.substr(0, kMaxBytes);
  const bool is_uncaught = begins_panic(text);
  const bool follows_reason = stack.is_in(text);
  Logged::Traces& traces = logged_.traces[line.node];
  // Skip the exceptions that a program catches during its startup. They seldom cause a later failure.
  if (Logged::Printed& trace = is_uncaught ? traces.uncaught : traces.caught;
      (is_uncaught || (at != kBeforeAllTime && (follows_reason || begins_traceback(text)))) &&
      !has_frames(trace)) {
    trace = {at, {std::string(line.text)}};
    if (follows_reason) trace.lines.insert(trace.lines.begin(), writing.last_line);
    writing.trace = &trace;
    writing.opened = line.at;
  }
  count(line, writing.trace != nullptr, writing);
  writing.last_line = line.text;
}

/// Counts `line` under its form. The first line of each form also keeps the lines that directly follow it,
/// since a heading such as "=ERROR REPORT====" says nothing by itself.
void ErrorLines::count(const history::LogLine& line, bool is_in_trace, Writing& writing) {
  constexpr std::size_t kMaxForms = 2'000;
  constexpr std::size_t kMaxLines = 5;
  std::erase_if(writing.new_messages, [&](const Logged::Message* each) {
    return line.at > each->first + kMillisecond || each->lines.size() == kMaxLines;
  });
  for (Logged::Message* const each : writing.new_messages) each->lines.emplace_back(line.text);
  make_form(line.text, form_);
  if (logged_.messages.size() == kMaxForms && !logged_.messages.contains(form_)) {
    logged_.until = std::min(logged_.until, history_.has_begun() ? line.at : 0);
    return;
  }
  Logged::Message& message = logged_.messages[form_][line.node];
  if (!history_.has_begun() || is_in_trace || line.is_about_reads || continues_log_line(line.text)) return;
  message.last = line.at;
  if (++message.count > 1) return;
  message = {1, lines_++, line.at, line.at, {std::string(line.text)}};
  writing.new_messages.push_back(&message);
}

Logged ErrorLines::take(Tick now) {
  const history::ObservedVersions& observed = history_.observed_versions();
  for (VersionIndex index = 0; index < observed.versions(); ++index)
    logged_.writers.push_back(observed.write(index).node);
  logged_.nodes = history_.nodes();
  logged_.until = std::min(logged_.until, now);
  writing_.clear();
  return std::exchange(logged_, {});
}

void add_quotes(const scenario::Scenario& scenario, const Logged& logged,
                std::span<const LoggedControl* const> controls, std::vector<Finding>& findings) {
  std::set<std::string> metrics;
  std::set<NodeId> failing;
  bool has_log = false;
  for (const Finding& failure : evaluate(scenario, findings).failures()) {
    has_log |= !failure.log.empty();
    metrics.insert(failure.metric);
    failing.insert_range(Contrast::nodes_of(failure, logged.nodes));
  }
  Contrast contrast(logged, controls, std::move(failing));
  for (Finding& finding : findings)
    if (!has_log && metrics.erase(finding.metric) > 0) contrast.quote(finding);
  hide_secrets(findings);
}

void add_quote(const Logged& logged, Finding& failure) {
  Contrast(logged, {}, Contrast::nodes_of(failure, logged.nodes) | std::ranges::to<std::set>())
      .quote(failure);
  hide_secrets({&failure, 1});
}

std::vector<std::string> shorten_log(std::vector<std::string> lines, bool is_quote) {
  constexpr std::ptrdiff_t kFirst = 4;
  constexpr std::ptrdiff_t kLast = 6;
  if (std::ssize(lines) <= kFirst + kLast + 1) return lines;
  const auto trace = std::ranges::find_if(
      lines, [](const std::string& line) { return begins_trace(line) || begins_traceback(line); });
  if (!is_quote) lines.erase(lines.begin(), trace == lines.end() ? lines.end() - kFirst - kLast : trace);
  if (std::ssize(lines) > kFirst + kLast + 1)
    lines.insert(lines.erase(lines.begin() + kFirst, lines.end() - kLast), "…");
  return lines;
}

}  // namespace hearsay::checks
