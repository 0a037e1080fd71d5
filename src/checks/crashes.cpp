// Checks that nodes keep running. It also reports the violations that clients and transports have detected by
// themselves.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/crashes.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/traces/causes.hpp"
#include "checks/traces/crash_report.hpp"
#include "checks/traces/printed.hpp"

namespace hearsay::checks {
namespace {

class Crashes final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (const auto* message = std::get_if<history::Message>(&record)) note(*message);
    if (const auto* finding = std::get_if<metrics::Finding>(&record)) add(*finding);
    if (const std::optional<history::PrintedLine> line = printed_in(record, context_.scenario))
      panics_[line->node].add(line->thread, line->text);

    if (const auto* change = std::get_if<history::NodeChange>(&record);
        change != nullptr && change->exit && !change->is_supervised_exit() && !is_of_description(*change))
      add(finding_of(*change));
    if (const auto* change = std::get_if<history::NodeChange>(&record);
        change != nullptr && change->what == history::NodeChange::Type::starts)
      panics_.erase(change->node);
    const auto* operation = std::get_if<history::Operation>(&record);
    // A client has just sent the node a request. That is a likelier cause of a crash than the last message
    // from a peer, so that message is forgotten.
    if (operation != nullptr && operation->result == history::Operation::Result::open &&
        history_.is_virtual())
      last_.erase(operation->node);
  }

 private:
  /// The last message that a node received. If the node crashes, that message may be the cause.
  struct Last {
    NodeId from = 0;
    std::string line = {};
    Tick at = 0;
    bool is_again = false;
  };

  void add(metrics::Finding finding) {
    if (finding.exit) name(finding, *finding.exit);
    context_.run_result.findings.push_back(std::move(finding));
  }

  /// Sets the signature of a crash from what its process printed, or else from how it ended. Also links
  /// related findings: a forbidden log line inside the crash report becomes a part of the crash, and a crash
  /// that quotes a failed assertion becomes a part of that assertion's finding.
  void name(metrics::Finding& crash, const ProcessExit& exit) {
    const std::vector<std::string_view> log = history_.last_lines(crash.node).before(crash.at);
    crash.mark = exit.words;
    std::set<std::string> reported;
    std::vector<ErrorName> chain;
    if (const std::optional<CrashReport> report = crash_report_of(exit, log)) {
      chain = report->chain;
      crash.mark = report->reason;
      crash.frame = report->frame;
      quote(*report, crash);
      if (context_.scenario.programs.checks.has("forbid"))
        for (const std::string_view line : report->lines) reported.insert(masked(line));
      reported.erase("");
    }
    // A Rust thread may end the program by propagating an earlier panic with `resume_unwind`, which prints
    // nothing. That looks the same as a plain exit with status 101. So in this case the signature names both
    // the exit and the earlier panic.
    const bool is_passed_on = LastPanicOfRust::passes_on(crash.mark);
    if (is_passed_on || (exit.has_status(kStatusOfRust) && !crash.frame))
      if (const std::optional<Trace> cause = panics_[crash.node].cause()) {
        chain.push_back({crash.mark, crash.frame.value_or("")});
        crash.mark =
            is_passed_on ? cause->reason : fmt::format("{}{}{}", exit.words, kBeforeCause, cause->reason);
        crash.frame = cause->frame;
      }
    keep_guarded_name(crash, chain, context_.scenario);
    const std::vector<std::string_view> own = exit.output ? exit.output->lines() : log;
    for (metrics::Finding& other : context_.run_result.findings) {
      if (other.node != crash.node || crash.at - other.at >= kSecond) continue;
      const auto ends_mark = [&](const std::string& line) { return other.mark.ends_with(line); };
      const auto has_mark = [&](std::string_view line) { return line.contains(other.mark); };
      if (other.metric == kForbidden && std::ranges::any_of(reported, ends_mark))
        other.part_of.emplace(kCrashes, crash.node);
      if (other.metric == kViolations && may_have_trace(exit) && std::ranges::any_of(own, has_mark))
        crash.part_of.emplace(kViolations, crash.node);
    }
  }

  /// Replaces the log excerpt of `crash` by the report if the excerpt does not have it. A wrapper script may
  /// have kept the report out of the log.
  static void quote(const CrashReport& report, metrics::Finding& crash) {
    constexpr std::size_t kMaxLines = 20;
    const auto has_heading = [&](const std::string& line) { return line.contains(report.lines.front()); };
    if (std::ranges::any_of(crash.log, has_heading) || report.lines.size() < 2) return;
    const Lines first = Lines(report.lines).first(std::min(report.lines.size(), kMaxLines));
    crash.log.assign(first.begin(), first.end());
  }

  /// Whether `end` points to a wrong description, and not to a bug: the command exited before its node was
  /// ever ready. The client reports that case.
  bool is_of_description(const history::NodeChange& end) const {
    return !history_.has_formed() && !end.was_up && !end.exit.value().is_crash();
  }

  /// Remembers `message` as the possible cause of a crash of its receiver. A message that repeats a write is
  /// a likelier cause than any other. So other messages replace it only once it is too old to have caused a
  /// crash (`History::crash_within`).
  void note(const history::Message& message) {
    if (message.line.empty()) return;
    Last& last = last_[message.to];
    const bool is_again =
        !message.carried.empty() &&
        history_.observed_versions().trail(message.carried.back(), message.to).is_sent_again;
    if (is_again || !last.is_again || message.at - last.at >= history_.crash_within())
      last = {message.from, std::string(message.line), message.at, is_again};
  }

  /// Returns the finding for a crash. Its text quotes the message that the node received just before, if
  /// there was one.
  metrics::Finding finding_of(const history::NodeChange& crash) const {
    metrics::Finding finding = finding_of_end(history_, "", crash);
    finding.takes_out = crash.node;

    if (const auto found = last_.find(crash.node);
        found != last_.end() && crash.at - found->second.at < history_.crash_within()) {
      const Last& last = found->second;
      const nlohmann::json body = nlohmann::json::parse(last.line)["body"];
      finding.text +=
          fmt::format(", after node {} {} {}", last.from,
                      body.contains("in_reply_to") ? "answered it:" : "sent it", quoted_output(body.dump()));
      finding.quoted = metrics::Finding::Quoted{last.from, last.at};
    }
    finding.text += crash.last_words;
    return finding;
  }

  std::map<NodeId, Last> last_;
  std::map<NodeId, LastPanicOfRust> panics_;
};

}  // namespace

/// An exit soon after the start also counts as a failed start, since a server may begin to listen before it
/// reads its files.
metrics::Finding finding_of_end(const history::History& history, std::string_view who,
                                const history::NodeChange& end) {
  constexpr Duration kToRead = 10 * kSecond;
  const ProcessExit& exit = end.exit.value();
  const std::string when = history.has_begun() ? "at " + format_time(end.at) : "before clients began";
  metrics::Finding finding = {
      .text = exit.by == ProcessExit::Cause::hang
                  ? fmt::format("{}node {} hung {}: it {}", who, end.node, when, exit.words)
                  : fmt::format("{}node {} {} {}", who, end.node, exit.words, when),
      .kind = exit.by == ProcessExit::Cause::hang ? kHang : kCrash,
      .node = end.node,
      .at = history.has_begun() ? end.at : 0,
      .log = end.log,
      .metric = std::string(kCrashes),
      .scope = {{exit.is_crash() ? metrics::Symptom::crash : metrics::Symptom::exit}},
      .exit = exit};
  if (exit.by == ProcessExit::Cause::hang && !history.has_begun())
    finding.text +=
        ". If a thread only waits in an empty loop, let it sleep, since virtual time stands still while a "
        "node computes";
  if (!end.was_up || end.at < history.lifecycles().of(end.node).started + kToRead)
    finding.scope.symptoms.push_back(metrics::Symptom::failed_start);
  return finding;
}

void name_by_stack(metrics::Finding& crash) {
  const ProcessExit& exit = crash.exit.value();
  if (crash.frame) return;
  if (std::string location = place_of(exit); !location.empty()) crash.frame = std::move(location);
}

Kind crashes() {
  return {.name = "crashes",
          .metrics = {{.name = kCrashes,
                       .meaning = "nodes that crashed, exited, hung, did not answer at the end of the run, "
                                  "or violated their protocol",
                       .plain = "no node crashed or hung",
                       .priority = 9,
                       .title = "Node {node} fails"}},
          .applies = [](const scenario::Scenario&) { return true; },
          .make = make<Crashes>,
          .subject = "crashes"};
}

}  // namespace hearsay::checks
