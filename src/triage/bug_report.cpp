#include "triage/bug_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/formatting.hpp"
#include "base/secret_mask.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "faults/played.hpp"
#include "report/markdown.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/written.hpp"
#include "triage/report_excerpts.hpp"

namespace hearsay::triage {
namespace {

using metrics::RunLog;

/// Returns the first clause of a failure's text, capitalized.
std::string title_of(const std::string& text) {
  return capitalized(text.substr(0, std::min({text.find(": "), text.find("; "), text.find(". ")})));
}

class BugReport {
 public:
  BugReport(const report::Result& result, const verdict::Failure& failure, const FailureDetails& examined)
      : result_(result),
        examined_(examined),
        scenario_(result.scenario),
        failure_(failure),
        finding_(failure.finding),
        run_log_(*result.outcome.programs.value().run_log),
        end_(finding_.exit ? finding_.at : result.outcome.duration),
        steps_(faults::instructions_for(run_log_, scenario_, end_)),
        evidence_{scenario_,
                  run_log_,
                  finding_,
                  examined.passing,
                  steps_.empty() ? kNever : steps_.front().at,
                  checks::shows_at(finding_, end_)} {}

  std::string text(const std::string& hearsay) const {
    std::string text = fmt::format(
        "# {}\n\n- Program: {}\n- Signature: {}\n- Found by: {}, with seed {}\n",
        report::markdown_text(title_of(failure_.text())), report::markdown_text(result_.program),
        report::markdown_text(failure_.signature()), report::markdown_text(hearsay), scenario_.seed);
    text += fmt::format("\n## Expected\n\n{}.\n\n## Seen\n\n{}.\n",
                        report::markdown_text(capitalized(!finding_.kind.should.empty() ? finding_.kind.should
                                                          : failure_.expectation.that.empty()
                                                              ? "no warning"
                                                              : "that " + failure_.expectation.that)),
                        report::markdown_text(capitalized(failure_.text())));
    for (const verdict::Failure& other : verdict::bugs_of(scenario_, result_.outcome))
      if (other.signature() != failure_.signature())
        text += fmt::format("\nThe same run also shows {}: {}.\n", report::markdown_text(other.signature()),
                            report::markdown_text(other.text()));
    if (const std::vector<Frame> stack = finding_.exit ? finding_.exit->stack : std::vector<Frame>();
        !stack.empty()) {
      std::string frames;
      for (std::size_t i = 0; i < stack.size(); ++i) frames += fmt::format("#{} {}\n", i, stack[i].text());
      text += fmt::format("\nThe stack of node {} at that moment:\n{}", finding_.node, quoted_block(frames));
    }
    if (finding_.metric == checks::kReports)
      text +=
          "\nThe report of the detector:\n" + quoted_block(fmt::format("{}", fmt::join(finding_.log, "\n")));
    text += other_races() + stacks() + steps() + evidence_.operations() + thresholds() + evidence_.answers() +
            evidence_.lines() + cluster() + repeat();
    if (scenario_.written && spells_out_a_secret(*scenario_.written))
      text += "\n`scenario.toml` has what looks like a secret, since the description spells it out.\n";
    return text;
  }

 private:
  static bool spells_out_a_secret(const scenario::Table& written) {
    const std::string toml = scenario::to_toml(written);
    return masked_report(toml) != toml;
  }

  std::string other_races() const {
    std::set<std::string> places = examined_.races;
    for (const metrics::Finding& each : result_.outcome.programs.value().findings)
      if (each.counts_as == finding_.counts_as) places.insert_range(each.places);
    if (places.size() < 2) return "";
    std::string text = "\nThe races with this signature name several lines, so they may be several bugs:\n\n";
    for (const std::string& each : places) text += fmt::format("- {}\n", report::markdown_text(each));
    return text;
  }

  /// Returns the thread stacks of the nodes that no longer respond. In the input, an empty line ends each
  /// thread. Threads that wait for a lock are shown first.
  std::string stacks() const {
    constexpr std::size_t kMaxThreads = 40;
    static const scenario::Pattern locks(
        R"(semacquire|sync\.(?:RW)?Mutex|chan send|mutex_lock|rwlock|BLOCKED|acquire_lock)");
    std::string text;
    for (const auto& [node, lines] : run_log_.stacks) {
      std::vector<std::string> threads(1);
      for (const std::string& line : lines)
        line.empty() ? threads.emplace_back() : threads.back().append(line) += '\n';
      std::erase(threads, "");
      if (threads.empty()) continue;
      std::ranges::stable_partition(threads, [](const std::string& each) { return locks.is_in(each); });
      const std::string which =
          threads.size() > kMaxThreads ? fmt::format("{} of its {}", kMaxThreads, threads.size()) : "its";
      threads.resize(std::min(threads.size(), kMaxThreads));
      text += fmt::format("\nNode {} runs, but no longer answers at the end. The stacks of {} threads:\n{}",
                          node, which, quoted_block(fmt::format("{}", fmt::join(threads, "\n"))));
    }
    return text;
  }

  std::string cluster() const {
    std::string commands;
    for (const RunLog::Start& start : run_log_.starts)
      commands += fmt::format("# node {}\n{}\n", start.node, start.command);
    const DurationModel latency = scenario_.network.latency.value_or(DurationModel{});
    std::string text =
        fmt::format("\n## The cluster\n\nIt has {}. A message between two takes {}{}.\n{}",
                    format_count(scenario_.cluster.nodes, "node"), format_duration(latency.low),
                    latency.high == latency.low ? ""
                    : latency.high == kNever    ? " or more"
                                                : " to " + format_duration(latency.high),
                    quoted_block(commands));
    if (!scenario_.programs.server || run_log_.starts.empty()) return text;
    // Nodes of one `[[nodes.group]]` share their configuration, so each file is shown for only one of them.
    std::set<std::pair<const scenario::Server*, std::string>> shown;
    for (const RunLog::Start& start : run_log_.starts)
      for (const auto& [name, content] : start.files)
        if ((name.starts_with('/') || start.command.contains(name)) &&
            shown.emplace(&scenario::server_of(scenario_.programs, start.node), name).second)
          text += fmt::format("\nThe file {} of node {}:\n{}", report::markdown_text(name), start.node,
                              quoted_block(content));
    return text;
  }

  std::string thresholds() const {
    std::string text = examined_.thresholds.empty() ? "" : "\n## Failure threshold\n\n";
    for (const std::string& line : examined_.thresholds)
      text += fmt::format("- {}.\n", report::markdown_text(capitalized(line)));
    return examined_.timeline.empty()
               ? text
               : text + "\n## Timeline\n" +
                     quoted_block(fmt::format("{}", fmt::join(examined_.timeline, "\n")));
  }

  std::string steps() const {
    std::string text =
        "\n## Steps\n\nTimes count from the moment at which the cluster has formed.\n\n" +
        report::markdown_line({"time", "step", "its name"}) +
        report::markdown_rule({report::Align::right, report::Align::left, report::Align::left});
    std::multimap<Tick, std::pair<std::string, std::string>> rows;
    for (const faults::Instruction& step : steps_) rows.insert({step.at, {step.text, step.name}});
    if (const scenario::PublishConfig& publish = scenario_.publish; publish.versions > 0)
      rows.insert(
          {publish.interval,
           {scenario::generates_own_writes(scenario_)
                ? fmt::format("Watch the next {} of the program.", format_count(publish.versions, "message"))
                : fmt::format("Make {}, one every {}.", format_count(publish.versions, "write"),
                              format_duration(publish.interval)),
            ""}});
    rows.insert({evidence_.shows, {"The failure shows.", ""}});

    for (const auto& [at, row] : rows)
      text += report::markdown_line({format_time(at), row.first, row.second});
    return text;
  }

  std::string repeat() const {
    return fmt::format(
        "\n## To reproduce\n{}\n{} `page.html` shows every message.\n", quoted_block(result_.command),
        result_.outcome.lag
            ? "This program runs in real time, so another run may differ."
            : "Hearsay runs the unmodified program in virtual time, so the same seed gives the same run.");
  }

  const report::Result& result_;
  const FailureDetails& examined_;
  const scenario::Scenario& scenario_;
  const verdict::Failure& failure_;
  const metrics::Finding& finding_;
  const RunLog& run_log_;
  Tick end_;
  std::vector<faults::Instruction> steps_;
  ReportExcerpts evidence_;
};

}  // namespace

std::string report_on(const report::Result& result, const verdict::Failure& failure,
                      const FailureDetails& examined, const std::string& hearsay) {
  return BugReport(result, failure, examined).text(hearsay);
}

}  // namespace hearsay::triage
