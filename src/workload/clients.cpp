#include "workload/clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "workload/flaws.hpp"
#include "workload/maelstrom.hpp"
#include "workload/shown.hpp"

namespace hearsay::workload {
namespace {

/// Why Maelstrom would refuse the answer to a request of this type; empty if it would not. `result` is the
/// key that the answer must have, if any.
std::string against_schema(const Json& body, std::string_view request, std::string_view result) {
  if (type_of(body) != fmt::format("{}_ok", request))
    return fmt::format("its type is not \"{}_ok\"", request);
  for (const auto& [key, value] : body.get_ref<const Json::object_t&>()) {
    const bool is_result = !result.empty() && key == result;
    if (!is_result && key != "type" && key != "in_reply_to" && key != "msg_id")
      return fmt::format("it has the extra key {}", shown(key));
    if (is_result ? value.is_number_float() : key == "msg_id" && !value.is_number_integer())
      return fmt::format("its \"{}\" is not an integer", key);
  }
  return result.empty() || body.contains(result) ? "" : fmt::format("it lacks the key \"{}\"", result);
}

}  // namespace

Clients::Clients(const Words& words, const scenario::Scenario& scenario, Send send)
    : words_(words), scenario_(scenario), send_(std::move(send)) {}

void Clients::send(const Open& open, Json body) {
  const std::string client = fmt::format("c{}", open.request.client);
  const std::int64_t id = ++last_ids_[open.request.client];
  body["msg_id"] = id;
  open_[{client, id}] = open;
  send_(client, open.request.node, body);
}

void Clients::introduce(NodeId node) {
  send({Open::Of::init, {Request::What::read, node, node}}, init(node, scenario_.cluster.nodes));
}

std::string_view Clients::owed(NodeId node) const {
  const auto is_its_topology = [node](const auto& open) {
    return open.second.of == Open::Of::topology && open.second.request.node == node;
  };
  return std::ranges::any_of(open_, is_its_topology) ? "topology" : "init";
}

void Clients::ask(const Request& request) {
  Json body = Json::object();
  const bool writes = request.what == Request::What::write;
  body["type"] = writes ? words_.write : "read";
  if (writes) body[words_.value] = request.value;
  send({Open::Of::workload, request}, std::move(body));
}

void Clients::forget(NodeId node) {
  std::erase_if(open_, [node](const auto& open) { return open.second.request.node == node; });
}

Clients::Heard Clients::hear(NodeId node, const std::string& client, Json body, Workload& workload) {
  const Json id = body.is_object() ? body.value("in_reply_to", Json()) : Json();
  const auto found = id.is_number_integer() ? open_.find({client, id.get<std::int64_t>()}) : open_.end();
  if (found == open_.end() || found->second.request.node != node) {
    if (!strays_.contains(node))
      strays_[node] = fmt::format("{} with \"in_reply_to\" {} to {}", shown(type_of(body)),
                                  id.dump().substr(0, 100), client.substr(0, 100));
    return Heard::nothing_new;
  }
  const Open open = open_.extract(found).mapped();
  check_schema(open, body);
  if (open.of == Open::Of::workload) {
    workload.hear(answer_to(open.request, std::move(body)));
    return Heard::nothing_new;
  }
  if (open.of == Open::Of::init && type_of(body) != "init_ok") return Heard::refused;
  if (open.of == Open::Of::topology || !words_.topology) return Heard::ready;
  send({Open::Of::topology, open.request}, topology(scenario_.programs.topology, scenario_.cluster.nodes));
  return Heard::nothing_new;
}

void Clients::check_schema(const Open& open, const Json& body) {
  if (malformed_ || type_of(body) == "error") return;
  const bool reads = open.of == Open::Of::workload && open.request.what == Request::What::read;
  std::string_view request = reads ? "read" : words_.write;
  if (open.of != Open::Of::workload) request = open.of == Open::Of::init ? "init" : "topology";
  const std::string why = against_schema(body, request, reads ? words_.result : "");
  if (why.empty()) return;
  malformed_ = {.text = fmt::format("Maelstrom would refuse the answer of node {} to \"{}\", since {}: {}",
                                    open.request.node, request, why, shown(body.dump())),
                .flaw = kMalformed,
                .node = open.request.node};
}

Answer Clients::answer_to(const Request& request, Json body) const {
  const std::string type = type_of(body);
  Answer answer = {.request = request, .is_error = type == "error"};
  if (request.what == Request::What::read)
    answer.result = body.value(words_.result, Json());
  else if (const std::string written = std::string(words_.write) + "_ok"; type != written)
    answer.refusal =
        fmt::format("answered \"{}\" with {}", words_.write,
                    answer.is_error ? shown(body.value("text", Json()).dump())
                                    : fmt::format("{}, not with {}", shown(body.dump()), written));
  answer.whole = std::move(body);
  return answer;
}

std::string Clients::stray(NodeId node) const {
  const auto found = strays_.find(node);
  return found == strays_.end()
             ? ""
             : "; it sent " + found->second + ", but that client has no open request with that \"msg_id\"";
}

}  // namespace hearsay::workload
