#include "workload/clients.hpp"

#include <fmt/format.h>

#include <utility>

#include "workload/maelstrom.hpp"
#include "workload/shown.hpp"

namespace hearsay::workload {

Clients::Clients(const Words& words, const scenario::Scenario& scenario, Send send)
    : words_(words), scenario_(scenario), send_(std::move(send)) {}

void Clients::send(const Open& open, Json body) {
  body["msg_id"] = ++last_id_;
  open_[last_id_] = open;
  send_(open.request.node, line_of(kClient, name_of(open.request.node), body));
}

void Clients::introduce(NodeId node) {
  send({Open::Of::init, {Request::What::read, node}}, init(node, scenario_.cluster.nodes));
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

Clients::Heard Clients::hear(NodeId node, Json body, Workload& workload) {
  const Json id = body.value("in_reply_to", Json());
  const auto found = id.is_number_integer() ? open_.find(id.get<std::int64_t>()) : open_.end();
  if (found == open_.end() || found->second.request.node != node) {
    strays_.emplace(
        node, fmt::format("{} with \"in_reply_to\" {}", shown(body["type"].get<std::string>()), id.dump()));
    return Heard::nothing_new;
  }
  const Open open = open_.extract(found).mapped();
  if (open.of == Open::Of::workload) {
    workload.hear(answer_to(open.request, std::move(body)));
    return Heard::nothing_new;
  }
  if (open.of == Open::Of::init && body["type"] != "init_ok") return Heard::refused;
  if (open.of == Open::Of::topology || !words_.topology) return Heard::ready;
  send({Open::Of::topology, open.request}, topology(scenario_.programs.topology, scenario_.cluster.nodes));
  return Heard::nothing_new;
}

Answer Clients::answer_to(const Request& request, Json body) const {
  const std::string type = body["type"];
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
  return found == strays_.end() ? ""
                                : "; it sent " + found->second + ", but no open request has that \"msg_id\"";
}

}  // namespace hearsay::workload
