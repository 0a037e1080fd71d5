// Reports the panics and uncaught exceptions that a program survives. For example, Go recovers from a panic
// in a handler of net/http, and an exception may end only one thread. That is a bug, but the program may
// still do its job, so it only warns.

#include <fmt/format.h>

#include <cstdlib>
#include <map>
#include <set>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "checks/check.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/traces/causes.hpp"
#include "checks/traces/printed.hpp"
#include "checks/traces/trace.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kPanics = "panics";

class Panics final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (const std::optional<history::PrintedLine> line = printed_in(record, context_.scenario)) take(*line);
    if (open_.empty()) return;
    if (const auto* step = std::get_if<history::InstantEnd>(&record))
      std::erase_if(open_, [&](const auto& each) {
        const bool has_continued = std::abs(step->at - each.second.at) >= kSecond;
        if (has_continued) add(each.first.first, each.second);
        return has_continued;
      });
    if (const auto* change = history::going_down(record); change != nullptr && change->exit)
      note_end(change->node, *change->exit);
    if (const auto* finding = std::get_if<metrics::Finding>(&record); finding != nullptr && finding->exit)
      note_end(finding->node, *finding->exit);
  }

  void finish(metrics::ProgramResult& /*found*/) const override {
    for (const auto& [writer, open] : open_) add(writer.first, open);
  }

 private:
  /// What a thread has printed since a line that may begin a panic.
  struct Pending {
    Tick at;
    bool is_early;  // Whether that line came before the load.
    std::vector<std::string> lines = {};
  };

  void take(const history::PrintedLine& line) {
    constexpr std::size_t kMaxLineBytes = 1'000;
    const std::pair writer(line.node, line.thread);
    const bool begins = begins_panic(line.text);
    if (begins) open_.try_emplace(writer, Pending{line.at, !context_.history.has_begun()});
    const auto open = open_.find(writer);
    if (open == open_.end()) return;
    // Long lines are truncated, unless their end matters. For example, Ruby ends a line with the class of the
    // exception.
    const std::string_view text = line.text.substr(0, kMaxLineBytes);
    const bool is_needed_whole = text.contains(":in ") || (begins && !begins_panic(text));
    open->second.lines.emplace_back(is_needed_whole ? line.text : text);
  }

  /// Discards the pending panics of `node` if a panic has ended its process. crashes.cpp reports that as a
  /// crash.
  void note_end(NodeId node, const ProcessExit& exit) {
    if (exit.is_panic || exit.has_signal(SIGABRT))
      std::erase_if(open_, [node](const auto& each) { return each.first.first == node; });
  }

  void add(NodeId node, const Pending& open) const {
    const std::vector<std::string_view> lines(open.lines.begin(), open.lines.end());
    for (const Trace& trace : survived_traces_in(lines)) {
      const std::string frame = printable(trace.frame);
      metrics::Finding finding = {
          .text = fmt::format("node {} went on after a panic or an uncaught exception {}{}{}: {}", node,
                              open.is_early ? "while it started" : "at " + format_time(open.at),
                              frame.empty() ? "" : ", in ", frame, quoted_output(trace.reason)),
          .kind = {"survived-panic", "a node should handle its errors"},
          .node = node,
          .at = open.is_early ? 0 : open.at,
          .mark = trace.reason,
          .frame = frame};
      keep_guarded_name(finding, trace.chain, context_.scenario);
      if (signatures_.insert(signature_of(finding)).second)
        context_.run_result.add(kPanics, std::move(finding));
    }
  }

  std::map<std::pair<NodeId, int>, Pending> open_;  // By node and thread.
  mutable std::set<std::string> signatures_;
};

}  // namespace

Kind panics() {
  return {.name = "panics",
          .metrics = {advisory(kPanics, "distinct panics and uncaught exceptions that a node has survived",
                               "no node panics", "Node {node} survives a panic")},
          .applies = [](const scenario::Scenario&) { return true; },
          .make = make<Panics>};
}

}  // namespace hearsay::checks
