#include "http_nodes/control/api.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "http_nodes/control/json_tree.hpp"
#include "http_nodes/control/replies.hpp"

namespace hearsay::control {
namespace {

using scenario::Array;
using scenario::Effect;
using scenario::Member;
using scenario::Node;
using scenario::Table;
using scenario::Text;

constexpr std::string_view kRules = "/faults";
constexpr std::string_view kNodes = "/nodes/";

// The parameters that GET /kinds adds, since the kinds of fault do not declare them: `from` and `to` for
// faults on messages, and `for` for faults that have a duration.
const Parameter kFrom = {"from", ParameterType::nodes, "*", "which senders"};
const Parameter kTo = {"to", ParameterType::nodes, "*", "which receivers"};
const Parameter kFor = {"for", ParameterType::duration, "never", "how long it lasts"};

std::string_view name_of(ParameterType type) {
  constexpr std::string_view kNames[] = {"share",   "duration", "duration_range", "count", "number",
                                         "rate",    "factor",   "nodes",          "sides", "choice",
                                         "command", "pattern",  "step",           "name",  "domains"};
  return kNames[static_cast<std::size_t>(type)];
}

/// The error location that stands for the whole request body.
Location whole_body() { return {.file = "/"}; }

/// Returns `rule` as a tree node whose errors point to `location` in the request body. If the rule has no
/// `at`, sets that to `now`.
Node opening_at(Table rule, const Location& location, Tick now) {
  const Location where{.file = (location == whole_body() ? "" : location.file) + "/at"};
  if (rule.find("at") == nullptr) rule.put({"at", where, {where, Text{fmt::format("{}us", now), where}}});
  return {location, std::move(rule)};
}

void refuse_unknown_keys(const Table& table, std::string_view allowed) {
  for (const Member& member : table.members)
    if (member.key != allowed)
      refuse(to_string(member.where), fmt::format("unknown key \"{}\"", member.key),
             fmt::format("\"{}\"", allowed));
}

Response not_allowed(const Request& request, std::string allowed) {
  Response response = error(405, request.method + " is not allowed here", request.path, allowed);
  response.allow = std::move(allowed);
  return response;
}

Response nothing_there(const Request& request) {
  return error(404, "unknown path", request.path,
               "/status, /metrics, /kinds, /scenario, /faults, /faults/NAME, /faults:replace, "
               "/nodes/ID/kill, /nodes/ID/restart, "
               "/nodes/ID/pause, /nodes/ID/resume, /publish");
}

Response no_such_fault(std::string_view name) {
  return error(404, "there is no fault with this name", name, "a name that GET /faults shows");
}

Json account(const metrics::MessageCounts& messages) {
  return {
      {"sent", messages.sent},       {"delivered", messages.delivered}, {"dropped", messages.dropped},
      {"failed", messages.failed},   {"in_flight", messages.in_flight}, {"duplicated", messages.duplicated},
      {"delayed", messages.delayed}, {"rejected", messages.rejected},   {"foreign", messages.foreign}};
}

Json quantiles_in_ms(const metrics::CommitLatencies& latencies) {
  Json all;
  for (const auto& [name, share] : metrics::kLatencyQuantiles) {
    const std::optional<Duration> time = latencies.at(share);
    all[std::string(name)] = time ? Json(milliseconds(*time)) : Json();
  }
  return all;
}

/// Formats the commit latencies as an OpenMetrics histogram. Lost versions are left out, and have a separate
/// counter: a single one would make the sum permanently infinite.
std::string histogram_of(const metrics::CommitLatencies& latencies) {
  constexpr std::string_view kName = "hearsay_commit_latency_seconds";
  const auto in_seconds = [](Duration time) { return Json(static_cast<double>(time) / kSecond).dump(); };
  std::string text = fmt::format(
      "# HELP {0} Time from publishing to commit. hearsay_versions_total counts the lost versions.\n"
      "# TYPE {0} histogram\n# UNIT {0} seconds\n",
      kName);
  for (Duration decade = kMillisecond; decade <= 10 * kSecond; decade *= 10)
    for (const Duration bound : {decade, decade * 5 / 2, decade * 5})
      text += fmt::format("{}_bucket{{le=\"{}\"}} {}\n", kName, in_seconds(bound),
                          latencies.committed_within(bound));
  return text + fmt::format("{0}_bucket{{le=\"+Inf\"}} {1}\n{0}_sum {2}\n{0}_count {1}\n", kName,
                            latencies.committed(), in_seconds(latencies.sum()));
}

/// Whether a kill wipes the node. It does, unless the body says "keep".
bool wipes(std::string_view body) {
  if (body.empty()) return true;
  const Table table = parse_object(body);
  refuse_unknown_keys(table, "state");
  if (table.find("state") == nullptr) return true;
  const auto state = table.find_text("state");
  if (state == nullptr || (state->text != "wipe" && state->text != "keep"))
    refuse("/state", "\"state\" must be \"wipe\" or \"keep\"", "\"wipe\" or \"keep\"");
  return state->text == "wipe";
}

/// Rejects a body with any key, for requests that take no parameters. Ignoring the key would suggest to the
/// user that it has an effect.
void refuse_any_key(std::string_view body) {
  if (body.empty()) return;
  const Table table = parse_object(body);
  for (const Member& member : table.members)
    refuse(to_string(member.where), fmt::format("unknown key \"{}\"", member.key), "no body, or {}");
}

template <bool (ControlledCluster::*act)(NodeId)>
bool without_parameters(ControlledCluster& cluster, NodeId node, std::string_view body) {
  refuse_any_key(body);
  return (cluster.*act)(node);
}

/// An action on a node, and the error if the node is in that state already.
struct Verb {
  std::string_view name;
  Effect effect;  // The effect that the action begins or ends.
  std::string_view refusal;
  bool (*act)(ControlledCluster& cluster, NodeId node, std::string_view body);
};

constexpr Verb kVerbs[] = {
    {"kill", Effect::stops, "is down already",
     [](ControlledCluster& cluster, NodeId node, std::string_view body) {
       return cluster.kill(node, wipes(body));
     }},
    {"restart", Effect::stops, "is up already", without_parameters<&ControlledCluster::restart>},
    {"pause", Effect::pauses, "is paused or down already", without_parameters<&ControlledCluster::pause>},
    {"resume", Effect::pauses, "is not paused", without_parameters<&ControlledCluster::resume>},
};

}  // namespace

Api::Api(const scenario::Scenario& scenario, const scenario::Registry& known, std::string token,
         ControlledCluster& cluster)
    : scenario_(scenario), known_(known), token_(std::move(token)), cluster_(cluster), history_(scenario) {
  for (const scenario::Fault& fault : scenario.faults) rules_.push_back({fault.where, fault.written});
  history_.replace_faults(rules_, scenario.faults, 0);
}

Response Api::answer(const Request& request) {
  if (auto refusal = refusal_of(request, token_)) return *std::move(refusal);
  if (request.body.size() > kMaxBody)
    return error(413, "the body is too long", "body", fmt::format("at most {} bytes", kMaxBody));
  try {
    return route(request);
  } catch (const InputError& wrong) {
    return bad_input(wrong.problems());
  }
}

Response Api::route(const Request& request) {
  const std::string_view path = request.path;
  const bool get = request.method == "GET" || request.method == "HEAD";
  const bool post = request.method == "POST";
  if (path == "/status") return get ? status() : not_allowed(request, "GET, HEAD");
  if (path == "/metrics") return get ? metrics() : not_allowed(request, "GET, HEAD");
  if (path == "/scenario") return get ? as_scenario() : not_allowed(request, "GET, HEAD");
  if (path == "/kinds") return get ? kinds() : not_allowed(request, "GET, HEAD");
  if (path == "/publish") return post ? publish(request.body) : not_allowed(request, "POST");
  if (path == "/faults:replace") return post ? replace_faults(request.body) : not_allowed(request, "POST");
  if (path == kRules) {
    if (get) return faults();
    return post ? add_fault(request.body) : not_allowed(request, "GET, HEAD, POST");
  }
  if (path.starts_with("/faults/")) {
    const std::string_view name = path.substr(kRules.size() + 1);
    if (request.method == "PATCH") return change_fault(name, request.body);
    return request.method == "DELETE" ? remove_fault(name) : not_allowed(request, "PATCH, DELETE");
  }
  const std::size_t verb = path.rfind('/');
  if (!path.starts_with(kNodes) || verb < kNodes.size()) return nothing_there(request);
  if (!post) return not_allowed(request, "POST");
  return act_on_node(path.substr(kNodes.size(), verb - kNodes.size()), path.substr(verb + 1), request.body);
}

Response Api::status() {
  const Status now = cluster_.status();
  const metrics::CommitLatencies& latencies = cluster_.latencies();
  return ok(
      {{"now_ms", milliseconds(now.now)},
       {"nodes", {{"count", now.nodes}, {"down", now.down}, {"paused", now.paused}}},
       {"versions", {{"published", now.published}, {"committed", now.committed}, {"lost", latencies.lost()}}},
       {"commit_latency_ms", quantiles_in_ms(latencies)},
       {"messages", account(now.messages)}});
}

Response Api::kinds() const {
  Json all = Json::array();
  for (const scenario::FaultKind& kind : known_.faults) {
    if (!kind.declaration.worlds.contains("live")) continue;
    std::vector<Parameter> parameters = kind.declaration.parameters;
    std::erase_if(parameters, [](const Parameter& each) { return each.needs != Parameter::Needs::nothing; });
    if (kind.on_messages && kind.on_links) parameters.insert(parameters.end(), {kFrom, kTo});
    if (kind.lasting) parameters.push_back(kFor);
    all.push_back({{"name", kind.declaration.name},
                   {"summary", kind.declaration.summary},
                   {"on_messages", kind.on_messages},
                   {"parameters", Json::array()}});
    for (const Parameter& parameter : parameters)
      all.back()["parameters"].push_back(
          {{"name", parameter.name},
           {"type", name_of(parameter.type)},
           {"default", parameter.fallback.empty() ? Json() : Json(parameter.fallback)},
           {"summary", parameter.meaning},
           {"choices", parameter.choices}});
  }
  return ok(all);
}

Response Api::metrics() {
  const Status now = cluster_.status();
  const metrics::CommitLatencies& latencies = cluster_.latencies();
  std::string text;
  const auto add = [&text](std::string_view name, std::string_view type, std::string_view help,
                           const auto& samples) {
    text += fmt::format("# HELP hearsay_{0} {1}\n# TYPE hearsay_{0} {2}\n", name, help, type);
    for (const auto& [labels, value] : samples)
      text += fmt::format("hearsay_{}{}{} {}\n", name, type == "counter" ? "_total" : "", labels, value);
  };
  using Samples = std::vector<std::pair<std::string, std::uint64_t>>;
  add("nodes", "gauge", "Nodes of the cluster.",
      Samples{{"{state=\"all\"}", now.nodes},
              {"{state=\"down\"}", now.down.size()},
              {"{state=\"paused\"}", now.paused.size()}});
  add("versions", "counter", "Versions, including those of outside clients.",
      Samples{{"{state=\"published\"}", now.published},
              {"{state=\"committed\"}", now.committed},
              {"{state=\"lost\"}", latencies.lost()}});
  Samples messages;
  Json counts = account(now.messages);
  counts.erase("in_flight");  // `in_flight` can decrease, which a Prometheus counter must not.
  for (const auto& [name, count] : counts.items())
    messages.emplace_back(fmt::format("{{fate=\"{}\"}}", name), count.get<std::uint64_t>());
  add("messages", "counter", "Messages by outcome.", messages);
  add("messages_in_flight", "gauge", "Messages on their way.", Samples{{"", now.messages.in_flight}});
  Samples hits;
  for (const metrics::FaultHits& fault : cluster_.fault_hits())
    hits.emplace_back(
        fmt::format("{{fault={}}}", Json(fault.name).dump(-1, ' ', false, Json::error_handler_t::replace)),
        fault.hit);
  add("fault_hits", "counter", "How often each fault hit.", hits);
  text += histogram_of(latencies);
  return {.body = text + "# EOF\n", .type = "application/openmetrics-text; version=1.0.0; charset=utf-8"};
}

Response Api::as_scenario() {
  const Status now = cluster_.status();
  std::optional<std::string> toml = history_.to_toml(now.now, now.on_schedule, cluster_.outage_logs());
  if (toml) return {.body = *std::move(toml), .type = "application/toml"};
  return error(507, "the faults changed too often for one scenario", "/scenario",
               fmt::format("at most {} faults", scenario::kMaxFaults));
}

Response Api::faults() {
  Json all = Json::array();
  const std::vector<metrics::FaultHits> hits = cluster_.fault_hits();
  for (const Node& rule : rules_) {
    Json shown = to_json(rule.table());
    for (const metrics::FaultHits& seen : hits)
      if (seen.name == rule["name"].text())
        shown["evidence"] = {{"eligible", seen.eligible}, {"hit", seen.hit}, {"off", seen.off}};
    all.push_back(std::move(shown));
  }
  return ok({{"faults", std::move(all)}});
}

Response Api::add_fault(std::string_view body) {
  const Tick now = cluster_.status().now;
  Table rule = parse_object(body);
  refuse_taken_name(rule, rules_.size());
  Array rules = rules_;
  rules.push_back(opening_at(std::move(rule), whole_body(), now));
  install_rules(std::move(rules), now);
  return ok(to_json(rules_.back().table()), 201);
}

Response Api::change_fault(std::string_view name, std::string_view body) {
  const std::size_t index = find(name);
  if (index == rules_.size()) return no_such_fault(name);
  const Tick now = cluster_.status().now;
  std::vector<std::string> removed;
  Table changes = parse_object(body, &removed);
  refuse_taken_name(changes, index);
  Array rules = rules_;
  auto& rule = std::get<Table>(rules[index].value);
  for (const std::string& key : removed) rule.erase(key);
  for (Member& change : changes.members) rule.put(std::move(change));
  rules[index].where = whole_body();
  install_rules(std::move(rules), now);
  return ok(to_json(rules_[index].table()));
}

Response Api::remove_fault(std::string_view name) {
  const std::size_t index = find(name);
  if (index == rules_.size()) return no_such_fault(name);
  const Tick now = cluster_.status().now;
  Array rules = rules_;
  rules.erase(rules.begin() + static_cast<std::ptrdiff_t>(index));
  install_rules(std::move(rules), now);
  return ok({{"removed", name}});
}

Response Api::replace_faults(std::string_view body) {
  Table table = parse_object(body);
  refuse_unknown_keys(table, "faults");
  Member* written = table.find("faults");
  Array* given = written != nullptr ? std::get_if<Array>(&written->node.value) : nullptr;
  if (given == nullptr) refuse("/faults", "\"faults\" must be an array of faults", "an array of objects");
  const Tick now = cluster_.status().now;
  Array rules;
  for (Node& rule : *given) {
    if (!rule.is<Table>())
      refuse(to_string(rule.where), "must be an object, not " + describe(rule), "an object");
    rules.push_back(opening_at(std::move(std::get<Table>(rule.value)), rule.where, now));
  }
  install_rules(std::move(rules), now);
  return faults();
}

Response Api::act_on_node(std::string_view id, std::string_view verb, std::string_view body) {
  const NodeId nodes = scenario_.cluster.nodes;
  const NodeId node = parse_number<NodeId>(id).value_or(nodes);
  if (node >= nodes)
    return error(404, "there is no such node", id, fmt::format("a node from 0 to {}", nodes - 1));
  for (const Verb& known : kVerbs) {
    if (known.name != verb) continue;
    if (!known.act(cluster_, node, body))
      return error(409, fmt::format("node {} {}", node, known.refusal), id, "another node");
    history_.interfere(known.effect);
    return ok({{"node", node}, {"done", verb}});
  }
  return error(404, "unknown action for a node", verb, "kill, restart, pause or resume");
}

Response Api::publish(std::string_view body) {
  refuse_any_key(body);
  const std::optional<Version> version = cluster_.publish();
  if (!version)
    return error(507, "this cluster can take no more versions", "/publish",
                 fmt::format("{} versions", kMaxVersions));
  history_.publish(cluster_.status().now);
  return ok({{"version", *version}});
}

/// Replaces the cluster's faults by `rules`. All rules are validated before any takes effect.
void Api::install_rules(Array rules, Tick now) {
  scenario::Scenario next = scenario_;
  next.faults = scenario::read_faults(rules, scenario_, known_);
  if (auto problems = faults::problems(next); !problems.empty()) throw InputError(std::move(problems));
  history_.count_hits(cluster_.fault_hits(), now);
  cluster_.replace_faults(next.faults, now);
  scenario_ = std::move(next);
  rules_ = std::move(rules);
  history_.replace_faults(rules_, scenario_.faults, now);
}

std::size_t Api::find(std::string_view name) const {
  std::size_t index = 0;
  while (index < rules_.size() && rules_[index]["name"].text() != name) ++index;
  return index;
}

/// Throws if the name of `rule` is already used by a current rule other than `rules_[own]`. The error points
/// to the name in the request body, since the other rule is not part of the request.
void Api::refuse_taken_name(const Table& rule, std::size_t own) const {
  const auto name = rule.find_text("name");
  const std::size_t index = name != nullptr ? find(name->text) : own;
  if (index == own || index == rules_.size()) return;
  refuse("/name", fmt::format("another fault is called {} already", quote(name->text)),
         "a name that no other fault has");
}

}  // namespace hearsay::control
