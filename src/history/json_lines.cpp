#include "history/json_lines.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <string_view>
#include <variant>

namespace hearsay::history {
namespace {

using Fields = nlohmann::ordered_json;

std::string timed_line(Tick at, std::string_view object) {
  return fmt::format("{{\"t_us\":{},{}\n", at, object.substr(1));
}

/// Formats a log line as a JSON object. Logs can be long, so a line that needs no escaping bypasses the JSON
/// library.
std::string object_of(const LogLine& line) {
  const auto is_plain = [](char letter) {
    return letter >= ' ' && letter <= '~' && letter != '"' && letter != '\\';
  };
  if (std::ranges::all_of(line.text, is_plain))
    return fmt::format(R"({{"type":"log","node":{},"text":"{}"}})", line.node, line.text);
  return fmt::format(R"({{"type":"log","node":{},"text":{}}})", line.node,
                     Fields(line.text).dump(-1, ' ', false, Fields::error_handler_t::replace));
}

std::string_view event_of(const NodeChange& change) {
  constexpr std::array kWays = {"killed", "stopped", "powered-off"};
  constexpr std::array kWhats = {"starts",  "ready",  "crashed", "hung",   "",      "",       "paused",
                                 "resumed", "leaves", "joins",   "joined", "asked", "stepped"};
  if (change.is_supervised_exit()) return "exited";
  return change.is_killed() ? kWays.at(static_cast<std::size_t>(change.stop_mode))
                            : kWhats.at(static_cast<std::size_t>(change.what));
}

}  // namespace

JsonLines::JsonLines(const scenario::Scenario& scenario) : scenario_(scenario) {
  text_ = Fields{{"type", "run"},
                 {"format", kFormat},
                 {"workload", scenario.programs.workload},
                 {"nodes", scenario.cluster.nodes},
                 {"seed", scenario.seed}}
              .dump() +
          '\n';
}

void JsonLines::add(Tick at, const Fields& fields) {
  add_object(at, fields.dump(-1, ' ', false, Fields::error_handler_t::replace));
}

void JsonLines::add_object(Tick at, std::string object) {
  bytes_ += object.size();
  if (!is_complete()) return;
  if (phase_ < Phase::load)
    early_.emplace_back(at, std::move(object));
  else
    text_ += timed_line(at, object);
}

void JsonLines::observe(const HistoryEvent& record) {
  if (phase_ >= Phase::end || !is_complete()) return;
  if (const auto* operation = std::get_if<Operation>(&record)) take(*operation);
  if (const auto* sample = std::get_if<Sample>(&record)) take(*sample);
  if (const auto* change = std::get_if<NodeChange>(&record)) take(*change);
  if (const auto* change = std::get_if<PhaseChange>(&record)) take(*change);
  if (const auto* peer_view = std::get_if<ViewChange>(&record))
    add(peer_view->at, {{"type", "belief"},
                        {"node", peer_view->node},
                        {"about", peer_view->about},
                        {"alive", peer_view->is_alive}});
  if (const auto* said = std::get_if<AgreementReply>(&record))
    add(said->at, {{"type", "agree"}, {"node", said->node}, {"matches", said->matches}});
  if (const auto* line = std::get_if<LogLine>(&record)) add_object(line->at, object_of(*line));
  if (const auto* step = std::get_if<InstantEnd>(&record); step != nullptr && phase_ < Phase::load)
    began_ = step->at;
}

/// Records a write. Reads are skipped here, since the `Sample` with the response is their only line.
void JsonLines::take(const Operation& operation) {
  constexpr std::array kResults = {"invoke", "ok", "fail", "unknown"};
  if (!operation.writes()) return;
  const bool begins = operation.result == Operation::Result::open;
  if (begins) values_.push_back(operation.value), keys_.push_back(operation.key);
  Fields fields = {{"type", operation.deletes ? "delete" : "write"},
                   {"node", operation.node},
                   {"result", kResults.at(static_cast<std::size_t>(operation.result))},
                   {"version", operation.version}};
  if (operation.key != 0) fields["key"] = operation.key;
  if (!operation.deletes) fields["value"] = operation.value;
  if (!operation.error.empty()) fields["error"] = operation.error;
  add(begins ? operation.invoked : operation.completed, fields);
}

void JsonLines::take(const Sample& sample) {
  if (sample.is_complete && sample.purpose == Purpose::probe && phase_ != Phase::read && !sample.sum) {
    const auto [last, is_first] = probed_.try_emplace(sample.node, sample.versions);
    if (!is_first && std::exchange(last->second, sample.versions) == sample.versions) return;
  }
  Fields fields = {{"type", sample.is_complete ? "read" : "news"}, {"node", sample.node}};
  if (sample.is_complete) fields["took_us"] = sample.at - sample.asked;
  if (sample.sum) fields["sum"] = *sample.sum;
  for (const VersionIndex index : sample.versions) {
    if (sample.sum) break;
    fields["values"].push_back(values_[index]);
    if (keys_[index] != 0) fields["keys"].push_back(keys_[index]);
  }
  if (!sample.sum) fields.emplace("values", Fields::array());
  if (scenario::is_map(scenario_)) fields.emplace("keys", Fields::array());
  add(sample.at, fields);
}

void JsonLines::take(const NodeChange& change) {
  if (change.goes_down()) probed_.erase(change.node);
  Fields fields = {{"type", "node"}, {"node", change.node}, {"event", event_of(change)}};
  if (const bool is_wiped = change.what == NodeChange::Type::wiped; is_wiped || fields["event"] == "killed")
    fields["wiped"] = is_wiped;
  if (change.by != kNoFault) fields["fault"] = scenario_.faults.at(change.by - 1U).name;
  if (change.exit || !change.words.empty())
    fields["text"] = (change.exit ? change.exit->words : "") + change.words;
  add(change.at, fields);
}

void JsonLines::take(const PhaseChange& change) {
  constexpr std::array kPhases = {"", "formed", "load", "done", "quiet", "read", "end"};
  if (phase_ < Phase::load && change.phase >= Phase::load)
    for (const auto& [at, object] : std::exchange(early_, {})) text_ += timed_line(at - began_, object);
  phase_ = change.phase;
  add(change.at, {{"type", "phase"}, {"phase", kPhases.at(static_cast<std::size_t>(change.phase))}});
}

}  // namespace hearsay::history
