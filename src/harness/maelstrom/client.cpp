#include "harness/maelstrom/client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string_view>
#include <utility>
#include <variant>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "host/errors.hpp"
#include "workload/sums.hpp"

namespace hearsay::harness {

using history::Operation;

MaelstromClient::MaelstromClient(const scenario::Scenario& scenario, history::History& history,
                                 const workload::Generator& generator, Nodes nodes)
    : scenario_(scenario),
      kind_(workload::kind_of(scenario)),
      history_(history),
      generator_(generator),
      nodes_(std::move(nodes)),
      is_timed_(workload::is_timed(kind_, scenario)),
      rpc_(scenario, nodes_.send),
      sampler_(scenario, history.is_virtual()),
      readers_(history.nodes()) {}

// ---- Nodes start and end.

void MaelstromClient::observe(const history::HistoryEvent& record) {
  if (const auto* change = std::get_if<history::NodeChange>(&record)) take(*change);
  if (const auto* message = std::get_if<history::Message>(&record);
      message != nullptr && message->what == history::Message::Type::delivered)
    saw_activity(message->to);
  if (history::enters(record, history::Phase::end)) add_hints();
}

void MaelstromClient::take(const history::NodeChange& change) {
  const NodeId node = change.node;
  if (change.what == history::NodeChange::Type::starts) rpc_.introduce(node);
  if (!change.goes_down()) return;
  if (history_.is_virtual() && change.last_words.contains("no new privileges"))
    throw host::NotVirtual("it runs sudo");
  if (!history_.has_formed() && !change.was_up && !change.is_killed())
    throw CannotRun(fmt::format("node {} {} before it answered \"{}\"{}", node,
                                change.exit ? change.exit->words : "", rpc_.owed(node), change.last_words));
  for (const Operation& open : rpc_.forget(node)) complete(open, Operation::Result::unknown);
}

void MaelstromClient::add_hints() {
  for (NodeId node = 0; node < history_.nodes(); ++node)
    if (std::string text = rpc_.stray(node); !text.empty())
      history_.add(
          history::Hint{node, history::Hint::About::answers, std::move(text), checks::kWrongReplyId});
  if (rpc_.malformed()) history_.add(*rpc_.malformed());
}

std::string MaelstromClient::why_not_formed() const {
  NodeId node = 0;
  while (!history_.is_starting(node)) ++node;
  return fmt::format("node {} did not answer \"{}\" within {}{}{}", node, rpc_.owed(node),
                     format_duration(scenario_.programs.start_within), rpc_.stray(node),
                     nodes_.last_words(node));
}

std::string MaelstromClient::why_not_back(NodeId node) const {
  return fmt::format("node {0} did not answer \"{1}\" with \"{1}_ok\" after a restart{2}", node,
                     rpc_.owed(node), nodes_.last_words(node));
}

// ---- Clients send requests.

void MaelstromClient::saw_activity(NodeId node) {
  if (history_.has_begun()) sampler_.saw_activity(node, nodes_.now());
}

bool MaelstromClient::wants_sample(NodeId node) const {
  const history::ObservedVersions& observed = history_.observed_versions();
  return !is_last_read() && observed.holder(node).held < observed.versions() && history_.is_up(node);
}

Tick MaelstromClient::next() const {
  Tick next = kNever;
  for (NodeId node = 0; is_timed_ && node < history_.nodes(); ++node)
    if (wants_sample(node)) next = std::min(next, sampler_.due(node));
  return next;
}

void MaelstromClient::prepare() {
  for (NodeId node = 0; is_timed_ && node < history_.nodes(); ++node)
    if (wants_sample(node) && sampler_.due(node) <= nodes_.now()) read(node, history::Purpose::probe);
}

void MaelstromClient::read(NodeId node, history::Purpose purpose) {
  invoke({.function = Operation::Function::read,
          .node = node,
          .purpose = purpose,
          .client = node,
          .number = history_.operations() + 1,
          .invoked = nodes_.now()});
}

void MaelstromClient::invoke(const Operation& operation) {
  if (operation.writes()) {
    sampler_.wrote(operation.invoked);
    sampler_.saw_activity(operation.node, operation.invoked);
  } else {
    sampler_.asked(operation.node, operation.number, operation.invoked);
  }
  history_.add(operation);
  rpc_.ask(operation);
}

void MaelstromClient::ask_all() {
  for (NodeId node = 0; node < history_.nodes(); ++node)
    if (history_.is_up(node)) read(node, history::Purpose::probe);
}

void MaelstromClient::ask_last() {
  for (NodeId node = 0; node < history_.nodes(); ++node) {
    if (!owes_state(node)) continue;
    readers_[node].has_refused = readers_[node].has_spoken = false;
    read(node, history::Purpose::last);
  }
}

bool MaelstromClient::has_last_responses() const {
  for (NodeId node = 0; node < history_.nodes(); ++node)
    if (owes_state(node)) return false;
  return true;
}

void MaelstromClient::end_last_read() {
  for (NodeId node = 0; node < history_.nodes(); ++node) {
    if (!owes_state(node)) continue;
    history_.add(history::Silence{node, history::Silence::About::versions});
    if (readers_[node].has_refused) continue;  // The check `answers` reports refused reads.
    const std::string_view what = readers_[node].has_spoken ? "still sends messages, but did not answer"
                                                            : "writes nothing any more, and did not answer";
    history_.add(metrics::Finding{
        .text = fmt::format("node {} {} the last read{}", node, what, nodes_.last_words(node)),
        .kind = checks::kReadUnanswered,
        .node = node,
        .at = nodes_.now(),
        .metric = std::string(checks::kCrashes),
        .scope = {{metrics::Symptom::silence}}});
  }
}

// ---- Nodes reply.

void MaelstromClient::on_reply(NodeId node, const std::string& client, const Json& body) {
  using Type = Rpc::ParsedReply::Type;
  const Rpc::ParsedReply parsed = rpc_.on_reply(node, client, body);
  if (parsed.what == Type::answer)
    return parsed.operation.writes() ? on_write_reply(parsed.operation, body)
                                     : on_read_reply(parsed.operation, body);
  if (parsed.what == Type::refused_init) {
    const std::string refusal = "refused \"init\": " + quoted_output(body.dump());
    if (!history_.has_begun()) throw CannotRun(fmt::format("node {} {}", node, refusal));
    nodes_.report_violation(node, refusal, checks::kInitRefused);
  }
  if (parsed.what != Type::ready) return;
  readers_[node] = {};
  if (history_.operations() > 0) sampler_.reset(node, nodes_.now());
  history_.add(history::NodeChange{nodes_.now(), node, history::NodeChange::Type::ready});
}

void MaelstromClient::complete(Operation operation, Operation::Result result, std::string error) {
  operation.completed = nodes_.now();
  operation.result = result;
  operation.error = std::move(error);
  history_.add(std::move(operation));
}

void MaelstromClient::on_write_reply(const Operation& write, const Json& body) {
  // The acknowledgement comes too late to count, since the final reads may have preceded the write.
  if (is_last_read() && write.purpose == history::Purpose::load)
    return complete(write, Operation::Result::unknown);
  const std::string type = type_of(body);
  const std::string written = std::string(kind_.words.write) + "_ok";
  if (type == written) return complete(write, Operation::Result::ok);
  complete(
      write, Operation::Result::failed,
      fmt::format("answered \"{}\" with {}", kind_.words.write,
                  type == "error" ? quoted_output(body.value("text", Json()).dump())
                                  : fmt::format("{}, not with {}", quoted_output(body.dump()), written)));
}

/// Returns what is wrong with the reply to a read, or nothing if it is valid. `result` is the reply's result
/// field. A null or absent result is usually accepted: Go encodes an empty list as null, and omits a 0 under
/// `omitempty`.
std::optional<std::string> MaelstromClient::wrong_in(const Operation& read, const Json& body,
                                                     const Json& result) const {
  const bool says_nothing = read.purpose == history::Purpose::last &&
                            history_.observed_versions().acknowledged() > 0 && !kind_.is_sum() &&
                            !body.contains(kind_.words.result);
  const bool is_readable =
      !says_nothing && (result.is_null() || (kind_.is_sum() ? result.is_number() : result.is_array()));
  const Json* number = &result;
  if (is_readable && result.is_array())
    if (const auto other = std::ranges::find_if_not(result, &Json::is_number); other != result.end())
      number = &*other;
  if (number->is_string()) return "with a text where a number should be";
  if (!is_readable) return "without saying what it holds";
  return std::nullopt;
}

void MaelstromClient::on_read_reply(const Operation& read, const Json& body) {
  static const Json kNothing;
  const NodeId node = read.node;
  const bool is_error = type_of(body) == "error";
  complete(read, is_error ? Operation::Result::failed : Operation::Result::ok,
           is_error ? quoted_output(body.dump()) : "");
  Reader& reader = readers_[node];
  if (reader.is_final) return;
  const Json& result = body.contains(kind_.words.result) ? body[kind_.words.result] : kNothing;
  if (const std::optional<std::string> wrong = wrong_in(read, body, result); is_error || wrong) {
    sampler_.refused(node, read.number);
    reader.has_refused |= read.purpose == history::Purpose::last;
    if (!is_error)
      nodes_.report_violation(node,
                              fmt::format("answered \"read\" {}: {}", *wrong, quoted_output(body.dump())),
                              checks::kUnreadable);
    return;
  }
  const Tick now = nodes_.now();
  history::Sample sample = {.at = now,
                            .node = node,
                            .versions = {},
                            .is_complete = true,
                            .purpose = read.purpose,
                            .asked = read.invoked,
                            .unchanged_until = sampler_.unchanged_until(node, read.invoked, now),
                            .follows = read.number > reader.answered_at,
                            .is_late = read.number < reader.newest};
  if (kind_.is_sum()) {
    sample.sum = result.is_null() ? 0 : result.get<double>();
    const bool is_final =
        read.purpose == history::Purpose::last || (kind_.only_grows() && generator_.is_done());
    sample.versions = workload::versions_in(
        {*sample.sum, workload::has_distinct_deltas(kind_, scenario_), kind_.only_grows(), is_final},
        history_.observed_versions());
  } else {
    sample.versions = versions_in(node, result);
  }
  const bool is_late = sample.is_late;
  history_.add(std::move(sample));
  if (is_late) return;
  reader.newest = read.number;
  reader.answered_at = history_.operations();
  reader.is_final = read.purpose == history::Purpose::last;
  sampler_.answered(node, read.number, read.invoked, history_.observed_versions().change().is_news);
}

std::vector<VersionIndex> MaelstromClient::versions_in(NodeId node, const Json& list) const {
  constexpr std::size_t kMaxShown = 100;
  std::vector<bool> is_shown(history_.observed_versions().versions());
  std::vector<VersionIndex> versions;
  std::string wrong;
  for (const Json& value : list) {
    const std::optional<VersionIndex> index = version_index_of(value, history_.observed_versions());
    if (index && !is_shown[*index]) {
      is_shown[*index] = true;
      versions.push_back(*index);
    } else if (wrong.empty()) {
      wrong = value.dump().substr(0, kMaxShown) + (index ? " more than once" : ", which nobody wrote");
    }
  }
  if (!wrong.empty())
    nodes_.report_violation(node, "answered \"read\" with a list that has " + wrong, checks::kWrongValue);
  return versions;
}

std::optional<VersionIndex> version_index_of(const Json& value, const history::ObservedVersions& observed) {
  if (!value.is_number()) return {};
  const auto number = value.get<double>();
  if (number < 0 || number >= observed.versions() || number != std::floor(number)) return {};
  return static_cast<VersionIndex>(number);
}

}  // namespace hearsay::harness
