#include "harness/servers/own_messages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "workload/generator.hpp"

namespace hearsay::harness {

OwnMessages::OwnMessages(const scenario::Scenario& scenario, const Cluster& cluster, Requests& requests,
                         history::History& history, std::function<void()> on_write)
    : scenario_(scenario),
      cluster_(cluster),
      history_(history),
      on_write_(std::move(on_write)),
      watcher_("write", Watcher::single(&scenario::Server::write), cluster, requests,
               {.saw = [this](const Matches& matches) {
                 for (const std::string& name : matches.found) take(matches.node, name);
               }}) {}

std::optional<VersionIndex> OwnMessages::find(const std::string& name) const {
  const auto message = messages_by_name_.find(name);
  return message == messages_by_name_.end() ? std::nullopt : message->second.index;
}

bool OwnMessages::wants_more() const {
  return history_.phase().phase <= history::Phase::load &&
         history_.observed_versions().versions() < scenario_.publish.versions;
}

/// Handles a message name in a node's log. The same incarnation may log a name several times, such as once
/// per peer, which is still one message.
void OwnMessages::take(NodeId node, const std::string& name) {
  const Tick incarnation = history_.lifecycles().of(node).started;
  if (const auto known = messages_by_name_.find(name); known != messages_by_name_.end()) {
    if (known->second.origin != node || known->second.incarnation != incarnation)
      note_reused_name(node, name, known->second);
    return;
  }
  if (!wants_more()) return;
  Message& message = messages_by_name_.emplace(name, Message{node, incarnation}).first->second;
  if (history_.has_begun() && !history_.is_waiting()) adopt(node, name, message);
  early_.erase(name);
}

void OwnMessages::adopt(NodeId node, const std::string& name, Message& message) {
  const VersionIndex index = message.index.emplace(history_.observed_versions().versions());
  const Tick now = cluster_.run_time();
  history::Operation write = {.function = history::Operation::Function::write,
                              .node = node,
                              .client = cluster_.nodes() + node,
                              .number = history_.operations() + 1,
                              .version = Version{index} + 1,
                              .value = Version{index} + 1,
                              .invoked = now,
                              .name = name};
  history_.add(write);
  write.completed = now;
  write.result = history::Operation::Result::ok;
  history_.add(write);
  for (const NodeId reader : early_[name]) history_.add(history::Sample{now, reader, {index}, false});
  on_write_();
  if (!wants_more()) note_missed_fault(now);
}

/// Handles a message name that another node, or a later incarnation, uses again. The second message cannot be
/// tracked, and its delivery may hide the loss of the first, so the run cannot tell whether writes were lost
/// (`history::Ambiguity`). But many programs restart their numbering after a restart. So if the same node
/// reuses a name after the first message has reached all nodes, that gives only a warning.
void OwnMessages::note_reused_name(NodeId node, const std::string& name, const Message& first) {
  if (history_.phase().phase >= history::Phase::end) return;
  const bool may_hide_loss =
      first.index && !history_.required_writes().has_reached(*first.index, history_.readable_nodes());
  const std::string text = fmt::format(
      "node {} made a message {}, and {}used that name again{}. The pattern of \"write\" in "
      "[nodes] must find a name that is unique in the cluster, also after a restart",
      first.origin, quoted_output(name), node == first.origin ? "" : fmt::format("node {} ", node),
      history_.has_begun() ? " at " + format_time(cluster_.run_time()) : "");
  if (may_hide_loss || (first.origin != node && wants_more()))
    history_.add(history::Ambiguity{text});
  else if (wants_more() && !std::exchange(has_warned_, true))
    history_.add(metrics::Finding{
        .text = text + ". Hearsay has not checked that message, and peers may drop it as a duplicate",
        .kind = {"reused-name", "a node should not reuse the name of a message"},
        .node = node});
}

/// Records that the run cannot prove a pass (`history::Ambiguity`) if the last write, at time `last`, came
/// before a fault that was meant to overlap the writes. The program may generate messages faster than the
/// scenario planned, or may have stopped.
void OwnMessages::note_missed_fault(Tick last) {
  const Duration planned = static_cast<Duration>(scenario_.publish.versions) * scenario_.publish.interval;
  const auto missed = std::ranges::find_if(scenario_.faults, [&](const scenario::Fault& fault) {
    return last < fault.window.at && fault.window.at < planned;
  });
  if (missed == scenario_.faults.end()) return;
  const VersionIndex made = history_.observed_versions().versions();
  const Duration pace = scenario::time_between_messages(made, last) / kMillisecond * kMillisecond;
  history_.add(history::Ambiguity{fmt::format(
      "the program made its {} by {}, before {} began. {}", format_count(made, "message"), format_time(last),
      quote(missed->name),
      made < scenario_.publish.versions
          ? "It made no more. Let it make messages during the faults"
          : fmt::format(
                R"(To count messages for {}, set "versions" in [publish] to about {}, and "interval" to "{}")",
                format_duration(planned), planned / pace, format_duration(pace)))});
}

void OwnMessages::note_early(NodeId node, const std::string& name) {
  constexpr std::size_t kMaxNames = 10'000;
  if (!wants_more() || messages_by_name_.contains(name)) return;
  if (early_.size() == kMaxNames) early_.clear();
  if (std::vector<NodeId>& readers = early_[name]; !std::ranges::contains(readers, node))
    readers.push_back(node);
}

/// If one process hosts all nodes (`one_process`), this does nothing. The messages then come from a publisher
/// inside that process, which is not a node.
void OwnMessages::credit_origins(const Watcher& read) {
  const history::ObservedVersions& observed = history_.observed_versions();
  for (; shown_ < observed.versions() && !scenario::has_one_process(scenario_); ++shown_)
    if (const NodeId origin = observed.write(shown_).node;
        read.follows(origin) && observed.trail(shown_, origin).seen == kNever)
      history_.add(history::Sample{.at = cluster_.run_time(),
                                   .node = origin,
                                   .versions = {shown_},
                                   .is_complete = false,
                                   .is_implied = true});
}

void OwnMessages::note_done() {
  const history::ObservedVersions& observed = history_.observed_versions();
  const VersionIndex made = observed.versions();
  const Tick last = made == 0 ? 0 : observed.write(made - 1).asked;
  if (made >= scenario_.publish.versions ||
      cluster_.run_time() < last + workload::wait_for_message(scenario_))
    return;
  if (made > 0) note_missed_fault(last);
  history_.add(metrics::Finding{
      .text =
          fmt::format("after time 0, the program made {} of the {} that the run waits for. It was silent "
                      "from {} to {}. {}",
                      made == 0 ? "none" : fmt::format("only {}", made),
                      format_count(scenario_.publish.versions, "message"), format_time(last),
                      format_time(cluster_.run_time()),
                      scenario_.faults.empty() ? "\"versions\" in [publish] sets that number"
                                               : "If it makes more without faults, they have silenced it"),
      .kind = checks::kFewMessages,
      .version = made});
}

std::string OwnMessages::why_none() const {
  const std::string wait = format_duration(workload::wait_for_message(scenario_));
  if (messages_by_name_.empty())
    return fmt::format(
        "the program made no message in {}, which a longer \"interval\" in [publish] raises: {}", wait,
        watcher_.why_nothing("a message"));
  return fmt::format(
      "the program made {} before the cluster had formed, and none in the {} after that. Only later messages "
      "count, so let it make one every few seconds; {}",
      format_count(messages_by_name_.size(), "message"), wait, scenario::kOtherKindsOfProgram);
}

}  // namespace hearsay::harness
