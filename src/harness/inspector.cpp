#include "harness/inspector.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <ranges>
#include <utility>
#include <variant>

#include "base/formatting.hpp"
#include "base/secret_mask.hpp"
#include "workload/generator.hpp"

namespace hearsay::harness {
namespace {

/// Waits briefly for one character on standard input. Returns true on a newline or at the end of the input.
bool user_continues() {
  constexpr int kMilliseconds = 10;
  pollfd input = {STDIN_FILENO, POLLIN, 0};
  char letter = 0;
  return poll(&input, 1, kMilliseconds) > 0 && (read(STDIN_FILENO, &letter, 1) <= 0 || letter == '\n');
}

/// Masks secrets in a history of JSON lines, but only in the fields whose text comes from nodes.
std::string masked_history(std::string_view history, const SecretMask& mask) {
  std::string masked;
  for (const auto each : std::views::split(history, '\n')) {
    const std::string_view line(each);
    const bool is_log = line.contains(R"("type":"log")");
    const auto is_data = [is_log](std::string_view key) {
      return key == "error" || key == "matches" || (is_log && key == "text");
    };
    if (!line.empty()) masked += mask.json(line, SecretMask::Scope::data, is_data) + '\n';
  }
  return masked;
}

/// Masks secrets in all node data of the run log, from which reports, HTML pages and saved files quote. This
/// cannot affect a verdict, since no check reads the run log.
void mask_run_log(metrics::RunLog& log) {
  const SecretMask mask = secret_mask();
  if (mask.is_empty()) return;
  const auto mask_text = [&mask](std::string& text) { text = mask.text(text); };
  for (metrics::RunLog::Message& message : log.messages) {
    mask_text(message.type);
    message.body = log.has_packets ? mask.bytes(message.body)
                                   : mask.json(message.body, SecretMask::Scope::data,
                                               [](std::string_view) { return true; });
  }
  for (metrics::RunLog::Line& line : log.lines) mask_text(line.text);
  for (metrics::RunLog::Request& request : log.requests) {
    mask_text(request.operation);
    mask_text(request.answer);
  }
  for (metrics::RunLog::Start& start : log.starts) {
    mask_text(start.command);
    std::ranges::for_each(std::views::values(start.files), mask_text);
  }
  for (auto& [node, lines] : log.stacks) std::ranges::for_each(lines, mask_text);
  std::ranges::for_each(std::views::values(log.files), mask_text);
  log.history = masked_history(log.history, mask);
}

}  // namespace

Inspector::Inspector(const scenario::Scenario& scenario, std::function<std::vector<host::Node*>()> programs)
    : programs_(std::move(programs)),
      stop_(scenario.plan.stop),
      run_log_(scenario.plan.keeps_run_log || stop_ ? std::make_shared<metrics::RunLog>() : nullptr) {
  if (is_on()) run_log_->schedule.is_aimed = workload::aims_at_writes(scenario);
}

void Inspector::begin(Tick now) {
  has_begun_ = true;
  if (!is_on()) return;
  for (Message& message : run_log_->messages) {
    message.sent -= now;
    if (message.ended != kNever) message.ended -= now;
  }
  for (metrics::RunLog::Line& line : run_log_->lines) line.at -= now;
  for (metrics::RunLog::Request& request : run_log_->requests) request.at -= now;
  for (metrics::RunLog::ProcessRun& incarnation : run_log_->processes)
    for (Tick* const time : {&incarnation.starts, &incarnation.ready, &incarnation.ends})
      if (*time != kNever) *time -= now;
}

bool Inspector::has_space(std::size_t& used, std::size_t more) {
  if (!is_on()) return false;
  used += more;
  run_log_->is_complete &= used <= metrics::RunLog::kMaxBytes;
  return used <= metrics::RunLog::kMaxBytes;
}

std::uint64_t Inspector::add(Message message) {
  // Packets are saved as hex digits.
  const std::size_t written = (run_log_ && run_log_->has_packets ? 2 : 1) * message.body.size();
  if (!has_space(bytes_of_messages_, sizeof message + written + sizeof(Version) * message.versions.size()))
    return 0;
  run_log_->messages.push_back(std::move(message));
  return run_log_->messages.size();
}

void Inspector::ended(std::uint64_t number, Tick now, Message::End end, FaultId fault) {
  if (number == 0) return;
  Message& message = run_log_->messages[number - 1];
  message.ended = now;
  message.end = end;
  message.fault = fault;
}

void Inspector::add(metrics::RunLog::Line line) {
  if (has_space(bytes_of_lines_, sizeof line + line.text.size())) run_log_->lines.push_back(std::move(line));
}

void Inspector::add(metrics::RunLog::Request request) {
  if (has_space(bytes_of_requests_, sizeof request + request.operation.size() + request.answer.size()))
    run_log_->requests.push_back(std::move(request));
}

void Inspector::add(metrics::RunLog::Change change) {
  if (has_space(bytes_of_lines_, sizeof change + change.words.size()))
    run_log_->changes.push_back(std::move(change));
}

void Inspector::add(metrics::RunLog::Step step) {
  if (has_space(bytes_of_lines_, sizeof step)) run_log_->steps.push_back(std::move(step));
}

void Inspector::add(metrics::RunLog::Start start) {
  if (is_on() && !std::ranges::contains(run_log_->starts, start) &&
      has_space(bytes_of_lines_, sizeof start + start.command.size()))
    run_log_->starts.push_back(std::move(start));
}

void Inspector::add(const metrics::ResourceUsage& usage) {
  if (has_space(bytes_of_lines_, sizeof usage)) run_log_->usage.push_back(usage);
}

void Inspector::follow(const history::HistoryEvent& record) {
  if (!is_on()) return;
  if (const auto* change = std::get_if<history::NodeChange>(&record)) follow_incarnation(*change);
  if (const auto* round = std::get_if<history::Round>(&record); round != nullptr && !round->is_settling)
    run_log_->schedule.rounds.push_back(round->at);
  if (const auto* write = std::get_if<history::Operation>(&record);
      write != nullptr && write->writes() && write->result == history::Operation::Result::open &&
      write->purpose == history::Purpose::load)
    run_log_->schedule.writes.push_back({write->invoked, write->node});
}

void Inspector::follow_incarnation(const history::NodeChange& change) {
  using Type = history::NodeChange::Type;
  std::vector<metrics::RunLog::ProcessRun>& process_runs = run_log_->processes;
  const auto last = std::ranges::find(process_runs.rbegin(), process_runs.rend(), change.node,
                                      &metrics::RunLog::ProcessRun::node);
  if (last == process_runs.rend() || last->ends != kNever) {
    if (change.what == Type::starts) process_runs.push_back({change.node, change.at});
  } else if (change.goes_down()) {
    last->ends = change.at;
  } else if (change.what == Type::ready) {
    last->ready = std::min(last->ready, change.at);
  }
}

void Inspector::add_to_pcap(const std::string& bytes) {
  if (std::size_t used = is_on() ? run_log_->pcap.size() : 0; has_space(used, bytes.size()))
    run_log_->pcap += bytes;
  if (is_on()) run_log_->has_packets = true;
}

void Inspector::stop_if_due(Tick now) {
  if (!stop_) return;
  const std::vector<Message>& messages = run_log_->messages;
  const std::uint64_t number = stop_->message;
  if (number == 0 ? now < next() : number > messages.size() || messages[number - 1].ended > now) return;
  stop_.reset();
  std::string text = has_begun_ ? "stopped at " + format_time(now) : "stopped while nodes start";
  if (number != 0)
    text += fmt::format(", at message {} from {} to {}", number, messages[number - 1].from,
                        messages[number - 1].to);
  text += ". In another terminal, attach a debugger, set breakpoints, and continue there:\n";
  const std::vector<host::Node*> programs = programs_();
  for (std::size_t node = 0; node < programs.size(); ++node)
    if (programs[node] != nullptr && programs[node]->runs())
      text += fmt::format("  n{}  gdb -p {}\n", node, programs[node]->process());
  fmt::print(stderr, "{}Then press Enter here to go on.\n", text);
  while (!user_continues())
    for (host::Node* program : programs)
      if (program != nullptr) program->serve_debugger();
}

std::shared_ptr<const metrics::RunLog> Inspector::finish(const history::JsonLines* history) {
  if (stop_)
    fmt::print(stderr, "the run ended before --stop-at; it had {} messages\n", run_log_->messages.size());
  if (is_on()) std::ranges::stable_sort(run_log_->lines, {}, &metrics::RunLog::Line::at);
  if (is_on() && history != nullptr) {
    run_log_->history = history->text();
    run_log_->is_complete &= history->is_complete();
  }
  if (is_on()) mask_run_log(*run_log_);
  return std::move(run_log_);
}

}  // namespace hearsay::harness
