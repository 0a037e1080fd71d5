#include "report/page/traffic.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/unicode.hpp"
#include "checks/kinds.hpp"
#include "faults/fault.hpp"
#include "faults/kinds.hpp"
#include "faults/limit.hpp"
#include "faults/played.hpp"
#include "faults/selection.hpp"
#include "faults/window.hpp"
#include "history/json_log.hpp"
#include "metrics/run_log.hpp"
#include "report/page/objects.hpp"

namespace hearsay::page {
namespace {

using metrics::RunLog;

/// Interns strings: numbers each distinct string in order of first use.
class Numbering {
 public:
  std::size_t operator()(const std::string& word) {
    const auto [found, is_new] = numbers_.try_emplace(word, words_.size());
    if (is_new) words_.push_back(word);
    return found->second;
  }

  const std::vector<std::string>& words() const { return words_; }

 private:
  std::map<std::string, std::size_t> numbers_;
  std::vector<std::string> words_;
};

/// Returns the greatest length at which the member `text` of all `items` can be truncated so that the total
/// fits into `kMaxBodyBytes`.
template <typename Item>
std::size_t length_that_fits(const std::vector<Item>& items, std::string Item::* text) {
  std::vector<std::size_t> sizes;
  sizes.reserve(items.size());
  for (const Item& item : items) sizes.push_back((item.*text).size());
  std::ranges::sort(sizes);
  std::size_t space = kMaxBodyBytes;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    if (const std::size_t share = space / (sizes.size() - i); sizes[i] > share) return share;
    space -= sizes[i];
  }
  return kMaxBodyBytes;
}

void add_messages(Json& traffic, const RunLog& run_log, NodeId nodes) {
  const std::vector<RunLog::Message>& messages = run_log.messages;
  for (const RunLog::Message* event : run_log.connection_events())
    traffic["connections"].push_back(
        {event - messages.data() + 1, event->connection.verb(), event->connection.words(event->to)});
  Numbering names;
  Numbering types;
  for (NodeId node = 0; node < nodes; ++node) names("n" + std::to_string(node));
  const std::size_t max = length_that_fits(messages, &RunLog::Message::body);
  Json rows = Json::array();
  Tick before = 0;
  for (const RunLog::Message& message : messages) {
    const std::size_t from = names(message.from);
    rows.push_back({message.sent - std::exchange(before, message.sent),
                    message.ended == kNever ? -1 : message.ended - message.sent, from, names(message.to),
                    types(message.type), static_cast<int>(message.end), message.fault - 1,
                    message.is_copy ? 1 : 0, message.body.size(),
                    as_characters(std::string_view(message.body).substr(0, max)), message.versions});
  }
  traffic["names"] = names.words();
  traffic["types"] = types.words();
  traffic["messages"] = std::move(rows);
}

Json line_rows(const std::vector<RunLog::Line>& lines) {
  const std::size_t max = length_that_fits(lines, &RunLog::Line::text);
  Json rows = Json::array();
  for (const auto& [at, node, logged] : lines) {
    const std::string text = history::readable_line(logged);
    auto& row = rows.emplace_back(Json::array()).get_ref<Json::array_t&>();
    row.reserve(3);
    row.emplace_back(at);
    row.emplace_back(node);
    row.emplace_back(text.size() > max ? text.substr(0, max) + "…" : text);
  }
  return rows;
}

/// Returns the findings as JSON, the most severe first, with at most twenty for each metric.
Json finding_objects(const metrics::ProgramResult& found, Tick end) {
  constexpr std::size_t kMax = 20;
  constexpr std::array kTimelines = {"version", "moment", "members", "usage"};
  std::vector<const checks::MetricSpec*> metrics = checks::metric_specs();
  std::ranges::stable_sort(metrics, {}, [](const checks::MetricSpec* metric) { return -metric->priority; });
  metrics.push_back(nullptr);
  Json all = Json::array();
  for (const checks::MetricSpec* metric : metrics) {
    std::vector<metrics::Finding> findings = found.findings_of(metric == nullptr ? "" : metric->name);
    findings.resize(std::min(findings.size(), kMax));
    for (const metrics::Finding& finding : findings)
      all.push_back({{"figure", finding.metric},
                     {"is_mistake", metric != nullptr && metric->counts_findings()},
                     {"story", metric == nullptr ? "moment"
                                                 : kTimelines.at(static_cast<std::size_t>(metric->timeline))},
                     {"title", checks::title_of(finding)},
                     {"text", finding.text},
                     {"version", finding.version},
                     {"node", finding.node == kInitiator ? -1 : std::int64_t{finding.node}},
                     {"at_us", finding.at == kNever ? Json() : Json(finding.at)},
                     {"ends_us", finding.killed_holders},
                     {"shows_us", checks::shows_at(finding, end)},
                     {"quoted", finding.quoted ? Json::array({finding.quoted->from, finding.quoted->arrived})
                                               : Json()}});
  }
  return all;
}

/// Returns an array [begin, end, node, fault] for each interval in which a fault paused, slowed or stalled a
/// node, or skewed its clock. Covers the first thousand openings of each fault.
Json hold_rows(const scenario::Scenario& scenario, const metrics::Outcome& run) {
  constexpr std::uint64_t kMax = 1'000;
  Json rows = Json::array();
  for (const RunLog::Step& step : run.programs.value().run_log->steps) {
    const std::size_t index = step.fault - 1U;
    const scenario::Fault fault = faults::rule_of(step, scenario);
    using scenario::Effect;
    const bool holds = fault.effect == Effect::pauses || fault.effect == Effect::slows ||
                       fault.effect == Effect::stalls || fault.effect == Effect::skews ||
                       fault.effect == Effect::hinders_disks;
    if (!holds || run.faults.at(index).off) continue;
    const faults::Window window(fault.window);
    faults::NodeSelection chosen(*fault.traits().nodes, faults::context_of(fault, run.seed, run.nodes),
                                 "nodes");
    faults::NodeLimit limit(fault.limit);
    for (std::uint64_t opening = 0; opening < std::min(window.first_from(run.duration + 1), kMax); ++opening)
      for (const NodeId node : chosen.nodes(opening)) {
        if (limit.spent()) break;
        limit.count();
        const Tick begin = window.begin(opening);
        rows.push_back({begin, std::min(window.change_after(begin), run.duration), node, index});
      }
  }
  return rows;
}

}  // namespace

std::string as_characters(std::string_view bytes) {
  std::string text;
  for (const char letter : bytes) {
    const unsigned code = static_cast<unsigned char>(letter);
    append_character(text, code < ' ' && code != '\n' ? code + 0x100 : code);
  }
  return text;
}

Json traffic_of(const scenario::Scenario& scenario, const metrics::Outcome& run, const Recorder& recorder) {
  if (!run.programs || !run.programs->run_log) return nullptr;
  const RunLog& run_log = *run.programs->run_log;
  const bool has_members = scenario::has_members(scenario);
  Json traffic = {{"servers", run_log.has_packets},
                  {"whole", run_log.is_complete},
                  {"findings", finding_objects(*run.programs, run.duration)},
                  {"holds", hold_rows(scenario, run)},
                  {"lines", nullptr},
                  {"changes", Json::array()},
                  {"connections", Json::array()},
                  {"starts", Json::array()},
                  {"late", Json::array()},
                  {"usage", Json::array()},
                  {"beliefs", has_members ? Json::array() : Json()}};
  for (const auto& [at, node, words, by, is_leave] : run_log.changes)
    traffic["changes"].push_back({at, node, words, by - 1, is_leave ? 1 : 0});
  for (const auto& [node, starts, ready, ends] : run_log.processes)
    if (starts >= 0 && ready > starts)
      traffic["starts"].push_back(
          {node, starts, std::min({ready, ends, run.duration}), ready == kNever ? 0 : 1});
  for (const metrics::ResourceUsage& own : run_log.usage)
    traffic["usage"].push_back(
        {own.at, own.node, own.packets, own.largest, own.sockets, own.files, own.threads, own.memory});
  for (const faults::LateNode& late : faults::late_nodes(scenario)) traffic["late"].push_back(late.node);
  if (has_members)
    for (const auto& [at, node, about, is_alive] : recorder.view_changes())
      traffic["beliefs"].push_back({at, node, about, is_alive ? 1 : 0});
  add_messages(traffic, run_log, run.nodes);
  // Add this last, since `ordered_json` copies its values when an object grows.
  traffic["lines"] = line_rows(run_log.lines);
  return traffic;
}

}  // namespace hearsay::page
