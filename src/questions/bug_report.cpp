#include "questions/bug_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/shown.hpp"
#include "faults/played.hpp"
#include "programs/checks/flaws.hpp"
#include "programs/checks/signature.hpp"
#include "results/report/markdown.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::questions {
namespace {

using measure::Journal;
using report::markdown_block;
using report::markdown_text;

std::string as_block(const std::string& text) {
  return markdown_block(printable(text, "\t\n") + (text.ends_with('\n') ? "" : "\n"));
}

class BugReport {
 public:
  BugReport(const report::Result& result, const verdict::Failure& failure)
      : result_(result),
        scenario_(result.scenario),
        failure_(failure),
        finding_(failure.finding),
        journal_(*result.outcome.programs.value().journal),
        end_(finding_.ending ? finding_.at : result.outcome.duration),
        steps_(faults::instructions_for(journal_, scenario_, end_)) {}

  std::string text(const std::string& hearsay) const {
    std::string text = fmt::format("# {}\n\n- Program: {}\n- Found by: {}, with seed {}\n",
                                   markdown_text(failure_.signature()), markdown_text(result_.program),
                                   markdown_text(hearsay), scenario_.seed);
    text += fmt::format(
        "\n## Expected\n\n{}.\n\n## Seen\n\n{}.\n",
        markdown_text(capitalized(finding_.flaw.should.empty() ? "that " + failure_.expectation.that
                                                               : finding_.flaw.should)),
        markdown_text(capitalized(failure_.text())));
    if (const std::vector<Frame> stack = finding_.ending ? finding_.ending->stack : std::vector<Frame>();
        !stack.empty()) {
      std::string frames;
      for (std::size_t i = 0; i < stack.size(); ++i) frames += fmt::format("#{} {}\n", i, stack[i].text());
      text += fmt::format("\nThe stack of node {} at that moment:\n{}", finding_.node, as_block(frames));
    }
    if (finding_.figure == checks::kReports)
      text += "\nThe report of the detector:\n" + as_block(fmt::format("{}", fmt::join(finding_.log, "\n")));
    return text + stacks() + cluster() + steps() + logs() + repeat();
  }

 private:
  /// An empty line ends the stack of a thread. Those that wait for a lock come first.
  std::string stacks() const {
    constexpr std::size_t kMostThreads = 40;
    static const scenario::Pattern locks(
        R"(semacquire|sync\.(?:RW)?Mutex|chan send|mutex_lock|rwlock|BLOCKED|acquire_lock)");
    std::string text;
    for (const auto& [node, lines] : journal_.stacks) {
      std::vector<std::string> threads(1);
      for (const std::string& line : lines)
        line.empty() ? threads.emplace_back() : threads.back().append(line) += '\n';
      std::erase(threads, "");
      if (threads.empty()) continue;
      std::ranges::stable_partition(threads, [](const std::string& each) { return locks.is_in(each); });
      const std::string which =
          threads.size() > kMostThreads ? fmt::format("{} of its {}", kMostThreads, threads.size()) : "its";
      threads.resize(std::min(threads.size(), kMostThreads));
      text += fmt::format("\nNode {} runs, but no longer answers in the end. The stacks of {} threads:\n{}",
                          node, which, as_block(fmt::format("{}", fmt::join(threads, "\n"))));
    }
    return text;
  }

  std::string cluster() const {
    std::string commands;
    for (const Journal::Start& start : journal_.starts)
      commands += fmt::format("# node {}\n{}\n", start.node, start.command);
    const DurationModel latency = scenario_.network.latency.value_or(DurationModel{});
    std::string text = fmt::format("\n## The cluster\n\nIt has {}. A message between two takes {}{}.\n{}",
                                   shown_count(scenario_.cluster.nodes, "node"), format_duration(latency.low),
                                   latency.high == latency.low ? ""
                                   : latency.high == kNever    ? " or more"
                                                               : " to " + format_duration(latency.high),
                                   as_block(commands));
    if (!scenario_.programs.server || journal_.starts.empty()) return text;
    std::set<std::pair<const scenario::Server*, std::string>> shown;  // each file of each group
    for (const Journal::Start& start : journal_.starts)
      for (const auto& [name, content] : start.files)
        if ((name.starts_with('/') || start.command.find(name) != std::string::npos) &&
            shown.emplace(&scenario::server_of(scenario_.programs, start.node), name).second)
          text += fmt::format("\nThe file {} of node {}:\n{}", markdown_text(name), start.node,
                              as_block(content));
    return text + requests(*scenario_.programs.server);
  }

  /// Those that set the cluster up, that a step makes, or that show the failure.
  std::string requests(const scenario::Server& server) const {
    std::string lines;
    const auto add = [&](const std::string& name, const scenario::Ask& ask) {
      lines += fmt::format("# {}\n{}\n", name,
                           trimmed(scenario::filled(ask.text + ' ' + ask.body, {scenario_.programs.values})));
    };
    if (server.setup)
      add(server.setup->on_first ? "setup, on the first node" : "setup, on each node", *server.setup);
    for (const auto& [name, action] : server.actions)
      if (std::ranges::any_of(scenario_.faults, [&, &own = name](const scenario::Fault& each) {
            return each.effect == scenario::Effect::asks && scenario::action_of(each) == own;
          })) {
        add("the action " + quote(name), action);
        if (action.effect) add("its effect", *action.effect);
      }
    if (!finding_.request.empty())
      add("the invariant " + quote(finding_.request),
          scenario::server_of(scenario_.programs, finding_.node).invariants.at(finding_.request));
    if (server.agree && finding_.figure == checks::kDisagreements)
      add("what all nodes must answer alike", *server.agree);
    std::erase(lines, '\r');
    return lines.empty() ? ""
                         : "\nHearsay makes these requests. `{address}` is the address of a node, and "
                           "`{dir}` its folder. `scenario.toml` has all files in that folder.\n" +
                               as_block(lines);
  }

  std::string steps() const {
    std::string text =
        "\n## Steps\n\nTimes count from the moment at which the cluster has formed.\n\n" +
        report::markdown_line({"time", "step", "its name"}) +
        report::markdown_rule({report::Align::right, report::Align::left, report::Align::left});
    std::multimap<Tick, std::pair<std::string, std::string>> rows;
    for (const faults::Instruction& step : steps_) rows.insert({step.at, {step.text, step.name}});
    if (const scenario::Publish& publish = scenario_.publish; publish.versions > 0)
      rows.insert({publish.interval,
                   {fmt::format("Write {}, one every {}.", shown_count(publish.versions, "version"),
                                format_duration(publish.interval)),
                    ""}});
    // What time may mend shows only in the end. Its moment is that of its cause.
    const bool shows_late =
        finding_.at == kNever || (failure_.figure != nullptr && failure_.figure->may_mend);
    rows.insert(
        {shows_late ? std::min(end_, finding_.scope.until) : finding_.at, {"The failure shows.", ""}});
    for (const auto& [at, row] : rows) text += report::markdown_line({shown_time(at), row.first, row.second});
    return text;
  }

  /// The node of the finding comes first. Of the others, those that steps act on matter most.
  std::string logs() const {
    constexpr std::size_t kMostNodes = 3;
    std::vector<NodeId> nodes;
    const auto add = [&](NodeId node) {
      if (node != kInitiator && nodes.size() < kMostNodes && std::ranges::count(nodes, node) == 0)
        nodes.push_back(node);
    };
    add(finding_.node);
    for (const Journal::Change& change : journal_.changes) add(change.node);
    for (const std::vector<NodeId>& side : finding_.scope.sides)
      add(side.empty() ? kInitiator : side.front());
    std::string text;
    for (const NodeId node : nodes)
      if (const std::string lines = log_of(node); !lines.empty())
        text += fmt::format("\nNode {}:\n{}", node, as_block(lines));
    return text.empty() ? ""
                        : "\n## Logs\n\nThese are the lines from the first step on. A kind of line stands at "
                          "most twice. `n0.log` and so on have all.\n" +
                              text;
  }

  /// What a node wrote as it ended is kept whole, up to a limit.
  std::string log_of(NodeId node) const {
    constexpr std::size_t kMostLines = 30;
    constexpr std::size_t kMostLast = 60;
    constexpr std::size_t kMostBytes = 300;
    std::map<std::string, int> times;
    std::vector<std::string> earlier;
    std::vector<std::string> last;
    for (const Journal::Line& line : journal_.lines) {
      const bool is_last = finding_.ending && node == finding_.node && line.at == end_;
      if (line.node != node || line.at > end_ || trimmed(line.text).empty() ||
          (!is_last && !steps_.empty() && line.at < steps_.front().at))
        continue;
      if (is_last ? last.size() < kMostLast : ++times[checks::masked(line.text)] <= 2)
        (is_last ? last : earlier)
            .push_back(fmt::format("{:9.3f}  {}\n", static_cast<double>(line.at) / kSecond,
                                   line.text.substr(0, kMostBytes)));
    }
    if (earlier.size() > kMostLines) earlier.erase(earlier.begin(), earlier.end() - kMostLines);
    return fmt::format("{}{}", fmt::join(earlier, ""), fmt::join(last, ""));
  }

  std::string repeat() const {
    return fmt::format(
        "\n## To repeat\n{}\n{} `page.html` shows every message.\n", report::markdown_code(result_.command),
        result_.outcome.lag
            ? "This program runs in real time, so another run may differ."
            : "Hearsay runs the unmodified program in virtual time, so the same seed gives the same run.");
  }

  const report::Result& result_;
  const scenario::Scenario& scenario_;
  const verdict::Failure& failure_;
  const measure::Finding& finding_;
  const Journal& journal_;
  Tick end_;
  std::vector<faults::Instruction> steps_;
};

}  // namespace

std::string report_on(const report::Result& result, const verdict::Failure& failure,
                      const std::string& hearsay) {
  return BugReport(result, failure).text(hearsay);
}

}  // namespace hearsay::questions
