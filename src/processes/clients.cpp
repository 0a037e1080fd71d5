#include "processes/clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "processes/common.hpp"
#include "processes/flaws.hpp"

namespace hearsay::processes {

Clients::Clients(const scenario::Programs& programs, Nodes& nodes, History& history)
    : programs_(programs),
      workload_(workload_named(programs.workload)),
      nodes_(nodes),
      history_(history),
      answered_(nodes.count(), true) {}

void Clients::ask(const Request& request, Json body) {
  body["msg_id"] = ++last_id_;
  requests_[last_id_] = request;
  nodes_.send(request.node, message(kClient, name_of(request.node), body));
}

void Clients::introduce(NodeId node) { ask({Request::What::init, node}, init(node, nodes_.count())); }

void Clients::write(Slot slot, NodeId node) {
  ask({Request::What::write, node, slot}, workload_.write(Version{slot} + 1));
}

bool Clients::all_written() const {
  return std::ranges::none_of(
      requests_, [](const auto& request) { return request.second.what == Request::What::write; });
}

void Clients::forget(NodeId node) {
  std::erase_if(requests_, [node](const auto& request) { return request.second.node == node; });
}

void Clients::read_all() {
  for (const NodeId node : nodes_.all_up()) {
    answered_[node] = false;
    ask({Request::What::read, node}, {{"type", "read"}});
  }
}

bool Clients::all_answered() const {
  for (const NodeId node : nodes_.all_up())
    if (!answered_[node]) return false;
  return true;
}

Clients::Heard Clients::hear(NodeId node, const Json& body, Tick now) {
  const Json id = body.value("in_reply_to", Json());
  const auto found = id.is_number_integer() ? requests_.find(id.get<std::int64_t>()) : requests_.end();
  if (found == requests_.end() || found->second.node != node) {
    strays_.emplace(
        node, fmt::format("{} with \"in_reply_to\" {}", shown(body["type"].get<std::string>()), id.dump()));
    return Heard::nothing_new;
  }
  const Request request = found->second;
  requests_.erase(found);
  const std::string type = body["type"];
  switch (request.what) {
    case Request::What::init:
      if (type != "init_ok") return Heard::refused;
      if (!workload_.has_topology) break;
      ask({Request::What::topology, node}, topology(programs_.topology, nodes_.count()));
      return Heard::nothing_new;
    case Request::What::topology:
      break;
    case Request::What::write:
      if (type == workload_.written)
        history_.acknowledged(request.slot, now);
      else if (refusal_.empty())
        refusal_ = fmt::format(
            "node {} answered {} with {}", node, workload_.write(request.slot + 1)["type"].dump(),
            type == "error" ? shown(body.value("text", Json()).dump())
                            : fmt::format("{}, not with {}", shown(body.dump()), workload_.written));
      return Heard::nothing_new;
    case Request::What::read: {
      answered_[node] = true;
      if (!wrong_in_answer(workload_, body).empty()) return Heard::unreadable;
      const std::vector<Version> held = versions_read(workload_, body, history_.versions());
      history_.read(node, held, now);
      if (workload_.is_sum) history_.read_sum(node, body.at(std::string(workload_.values)), now);
      const bool is_wrong = !workload_.is_sum && !wrong_in_set(held, history_.versions()).empty();
      return is_wrong ? Heard::wrong : Heard::nothing_new;
    }
  }
  answered_[node] = true;
  return Heard::ready;
}

std::string Clients::stray(NodeId node) const {
  const auto found = strays_.find(node);
  return found == strays_.end() ? ""
                                : "; it sent " + found->second + ", but no open request has that \"msg_id\"";
}

void Clients::note_unwritten(std::vector<measure::Finding>& findings) const {
  const auto is_unanswered = [](const auto& request) { return request.second.what == Request::What::write; };
  const auto first = std::ranges::find_if(requests_, is_unanswered);
  if (first != requests_.end()) {
    const auto more = std::ranges::count_if(requests_, is_unanswered) - 1;
    const std::string stray = this->stray(first->second.node);
    findings.push_back({.text = fmt::format("node {} never answered the client that sent it version {}{}{}",
                                            first->second.node, first->second.slot + 1, stray,
                                            more == 0 ? "" : fmt::format("; {} more like this", more)),
                        .flaw = stray.empty() ? kWriteUnanswered : kWrongReplyId});
  } else if (!refusal_.empty() && history_.none_acknowledged()) {
    findings.push_back({.text = "no node accepted any version: " + refusal_, .flaw = kWritesRefused});
  }
}

}  // namespace hearsay::processes
