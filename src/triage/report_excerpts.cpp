#include "triage/report_excerpts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/formatting.hpp"
#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "history/json_log.hpp"
#include "report/markdown.hpp"
#include "scenario/filter.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "triage/contrast.hpp"

namespace hearsay::triage {
namespace {

using metrics::RunLog;

std::string timed_line(Tick at, std::string_view text) {
  constexpr std::size_t kMaxBytes = 300;
  return fmt::format("{:9.3f}  {}\n", static_cast<double>(at) / kSecond, text.substr(0, kMaxBytes));
}

/// Returns the nodes that the finding concerns, starting with the one at fault.
std::vector<NodeId> nodes_concerned(const metrics::Finding& finding) {
  std::vector<NodeId> all = {finding.node};
  for (const std::vector<NodeId>& side : finding.scope.sides)
    if (!side.empty() && !std::ranges::contains(all, side.front())) all.push_back(side.front());
  std::erase(all, kInitiator);
  return all;
}

/// Returns the requests whose responses are relevant to a finding, each with its key in the description. The
/// first one is the request that shows the finding.
std::vector<std::pair<std::string, const scenario::RequestSpec*>> requests_about(
    const metrics::Finding& finding, const scenario::Server& server) {
  const checks::MetricSpec* const metric =
      checks::metric_named(finding.tolerated ? finding.tolerated->metric : finding.metric);
  std::vector<std::pair<std::string, const scenario::RequestSpec*>> all;
  if (metric == nullptr) return all;
  if (server.invariants.contains(finding.request))
    all.emplace_back("invariants." + finding.request, &server.invariants.at(finding.request));
  if (server.agree && metric->name == checks::kDisagreements) all.emplace_back("agree", &*server.agree);
  if (server.read && metric->timeline == checks::MetricSpec::TimelineKind::version)
    all.emplace_back("read", &*server.read);
  if (server.members && (!all.empty() || metric->timeline == checks::MetricSpec::TimelineKind::members))
    all.emplace_back("members", &*server.members);
  return all;
}

/// Returns a node's last response to a request between `since` and `until`, under a heading that includes
/// `when`. For a request that watches the log, it returns the last matching lines.
std::string answer_of(const RunLog& run_log, NodeId node, const std::string& key,
                      const scenario::RequestSpec& request, Tick since, Tick until, std::string_view when) {
  constexpr std::size_t kMaxLines = 12;
  if (request.form == scenario::RequestSpec::Form::log) {
    const scenario::Pattern match(request.list.empty() ? request.match : request.list);
    const scenario::Pattern gone(request.gone);
    const auto fits = [&](std::string_view text) {
      return match.is_in(text) || (!request.gone.empty() && gone.is_in(text));
    };
    const auto is_seen = [&](std::string_view text) {
      return request.jq.empty() ? fits(text)
                                : std::ranges::any_of(scenario::filtered_line(request.jq, text).lines, fits);
    };
    std::vector<std::string> lines;
    for (const RunLog::Line& line : run_log.lines)
      if (line.node == node && line.at >= since && line.at <= until && is_seen(line.text))
        lines.push_back(timed_line(line.at, history::readable_line(line.text)));
    if (lines.size() > kMaxLines) lines.erase(lines.begin(), lines.end() - kMaxLines);
    return fmt::format(
        "# node {}, {}\n{}", node, when,
        lines.empty() ? "(no such line in this time)\n" : fmt::format("{}", fmt::join(lines, "")));
  }
  const auto last =
      std::find_if(run_log.requests.rbegin(), run_log.requests.rend(), [&](const RunLog::Request& each) {
        return each.node == node && each.key == key && each.operation.empty() && each.at >= since &&
               each.at <= until;
      });
  if (last == run_log.requests.rend()) return "";
  const std::string_view answer = trimmed(last->answer);
  return fmt::format("# node {}, {}, at {:.3f}\n{}\n", node, when, static_cast<double>(last->at) / kSecond,
                     !answer.empty()         ? answer
                     : last->failure.empty() ? "(nothing)"
                                             : std::string_view(last->failure));
}

/// Returns the last response, up to `until`, that a node of a Maelstrom program gave to a client's read.
std::string last_read_of(const RunLog& run_log, NodeId node, Tick until, std::string_view when) {
  const auto last =
      std::find_if(run_log.messages.rbegin(), run_log.messages.rend(), [&](const RunLog::Message& each) {
        return each.from == scenario::name_of_node(node) && each.to.starts_with('c') &&
               each.type == "read_ok" && each.sent <= until;
      });
  return last == run_log.messages.rend()
             ? ""
             : fmt::format("# node {}, {}\n{}", node, when, timed_line(last->sent, last->body));
}

/// Formats the events, and omits the middle of a long list.
std::string excerpt_of(const std::vector<LogEvent>& all, bool has_signs) {
  constexpr std::size_t kMaxAtEachEnd = 20;
  std::string text;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (i < kMaxAtEachEnd || i + kMaxAtEachEnd >= all.size())
      text += (has_signs ? std::string(1, all[i].sign) : "") + timed_line(all[i].at, all[i].text);
    else if (i == kMaxAtEachEnd)
      text += fmt::format("({} more)\n", all.size() - 2 * kMaxAtEachEnd);
  return text;
}

}  // namespace

std::string quoted_block(const std::string& text) {
  return report::markdown_block(printable(text, "\t\n") + (text.ends_with('\n') ? "" : "\n"));
}

std::string ReportExcerpts::answers() const {
  const std::vector<NodeId> nodes = nodes_concerned(finding);
  const bool has_steps = first_step != kNever;
  std::string text;
  if (!scenario.programs.server) {
    for (const NodeId node : finding.exit ? std::vector<NodeId>() : nodes)
      text += (has_steps ? last_read_of(run_log, node, first_step, "before the first step") : "") +
              last_read_of(run_log, node, shows, "at the end");
    return text.empty()
               ? ""
               : "\n## Answers\n\nClients send `read`. These are the answers.\n" + quoted_block(text);
  }
  for (const auto& [key, ask] :
       requests_about(finding, nodes.empty() ? *scenario.programs.server
                                             : scenario::server_of(scenario.programs, nodes.front()))) {
    std::string answers;
    for (const NodeId node : nodes) {
      if (has_steps)
        answers +=
            answer_of(run_log, node, key, *ask, kBeforeAllTime, first_step - 1, "before the first step");
      answers +=
          answer_of(run_log, node, key, *ask, has_steps ? first_step : kBeforeAllTime, shows, "at the end");
      if (passing && ask->every > 0 && text.empty())
        answers += answer_of(*passing->run_log, node, key, *ask, kBeforeAllTime, kNever,
                             "at the end of the run that passes");
    }
    std::string request =
        secret_mask().text(scenario::filled(ask->text + ' ' + ask->body, {scenario.programs.values}));
    std::erase(request, '\r');
    const std::string how = ask->text.empty() ? "watches for lines that match" : "makes this request";
    text += fmt::format(
        "\nFor `{}`, Hearsay {}:\n{}{}", key, how,
        quoted_block(std::string(trimmed(ask->text.empty() ? ask->match + '\n' + ask->gone : request)) +
                     (ask->jq.empty() ? "" : "\n# with this filter of jq: " + ask->jq)),
        answers.empty() ? "" : quoted_block(answers));
  }
  return text.empty() ? "" : "\n## Answers\n" + text;
}

/// Lists the requests that Hearsay made as an operator. One that repeats with the same response appears once.
std::string ReportExcerpts::operations() const {
  constexpr std::size_t kMaxBytes = 400;
  std::map<std::string, std::vector<Tick>> times;
  for (const RunLog::Request& each : run_log.requests) {
    if (each.operation.empty() || each.at > shows) continue;
    std::string text = fmt::format("node {}, {}\n{}\n", each.node, each.key, trimmed(each.operation));
    if (!trimmed(each.answer).empty())
      text += fmt::format("→ {}\n", trimmed(each.answer).substr(0, kMaxBytes));
    if (!each.failure.empty()) text += fmt::format("→ it failed: {}\n", each.failure);
    std::erase(text, '\r');
    times[text].push_back(each.at);
  }
  std::multimap<Tick, std::string> in_order;
  for (const auto& [text, at] : times)
    in_order.emplace(at.front(),
                     fmt::format("# at {:.3f}{}: {}", static_cast<double>(at.front()) / kSecond,
                                 at.size() == 1 ? ""
                                                : fmt::format(", and {} until {:.3f}",
                                                              format_count(at.size() - 1, "more time"),
                                                              static_cast<double>(at.back()) / kSecond),
                                 text));
  std::string text;
  for (const auto& [at, each] : in_order) text += each;
  return text.empty() ? ""
                      : "\nHearsay made these requests as an operator. `scenario.toml` has the files in the "
                        "folders `n0`, `n1` and so on.\n" +
                            quoted_block(text);
}

/// Quotes the relevant log lines. What a node logged as it crashed is quoted in full, up to `kMaxLast` lines.
std::string ReportExcerpts::lines() const {
  constexpr std::size_t kMaxNodes = 4;
  constexpr std::size_t kMaxLast = 60;
  std::vector<NodeId> nodes = nodes_concerned(finding);
  const auto add = [&](NodeId node) {
    if (!std::ranges::contains(nodes, node)) nodes.push_back(node);
  };
  for (const RunLog::Change& change : run_log.changes) add(change.node);
  for (const RunLog::ProcessRun& incarnation : run_log.processes)
    if (incarnation.starts > 0) add(incarnation.node);
  for (NodeId node = 0; node < scenario.cluster.nodes; ++node) add(node);

  Contrast contrast(run_log, first_step == kNever ? -kNever : first_step, finding.exit ? shows - 1 : shows);
  const auto blocks_of = [&](bool has_signs, const auto& lines_of_node) {
    std::string blocks;
    std::size_t left = kMaxNodes;
    for (auto node = nodes.begin(); node != nodes.end() && left > 0; ++node) {
      const std::vector<LogEvent> all = lines_of_node(*node, blocks.empty());
      if (all.empty()) continue;
      blocks += fmt::format("\nNode {}:\n{}", *node, quoted_block(excerpt_of(all, has_signs)));
      --left;
    }
    return blocks;
  };
  std::string text =
      passing ? blocks_of(true, [&](NodeId node, bool) { return contrast.differences(*passing, node); }) : "";
  // If the report shows differences from a passing run, the last log lines are added only for the first node
  // listed and for the nodes that restarted.
  const std::string context = blocks_of(false, [&](NodeId node, bool is_first) {
    return is_first || text.empty() || contrast.has_started(node) ? contrast.last_lines(node)
                                                                  : std::vector<LogEvent>();
  });
  if (passing)
    text.insert(0, fmt::format("\nThe same run {} passes. {}\n", report::markdown_text(passing->change),
                               text.empty() ? "It has the same kinds of line."
                                            : "Only the run that fails has the lines with `+`, and only the "
                                              "one that passes has those with `-`."));
  if (!context.empty())
    text +=
        "\nThese are the last lines of the run that fails, and the first after a restart, with at most three "
        "of a kind.\n" +
        context;
  std::string last;
  for (std::size_t count = 0; const RunLog::Line& line : run_log.lines)
    if (finding.exit && line.node == finding.node && line.at == shows && ++count <= kMaxLast)
      last += timed_line(line.at, history::readable_line(line.text));
  if (!last.empty())
    text.insert(0, fmt::format("\nNode {} wrote this as it ended:\n{}", finding.node, quoted_block(last)));
  return text.empty() ? "" : "\n## Relevant log lines\n" + text + "\n`n0.log` and so on have all lines.\n";
}

}  // namespace hearsay::triage
