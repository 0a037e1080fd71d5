#include "harness/maelstrom/rpc.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::harness {
namespace {

/// Returns why Maelstrom's schema would reject `body` as the reply to a request of type `request`, or an
/// empty string if it would not. `result` is the key that the reply must have, if any.
std::string against_schema(const Json& body, std::string_view request, std::string_view result) {
  if (type_of(body) != fmt::format("{}_ok", request))
    return fmt::format("its type is not \"{}_ok\"", request);
  for (const auto& [key, value] : body.get_ref<const Json::object_t&>()) {
    const bool is_result = !result.empty() && key == result;
    if (!is_result && key != "type" && key != "in_reply_to" && key != "msg_id")
      return fmt::format("it has the extra key {}", quoted_output(key));
    if (is_result ? value.is_number_float() : key == "msg_id" && !value.is_number_integer())
      return fmt::format("its \"{}\" is not an integer", key);
  }
  return result.empty() || body.contains(result) ? "" : fmt::format("it lacks the key \"{}\"", result);
}

}  // namespace

Rpc::Rpc(const scenario::Scenario& scenario, Send send)
    : words_(workload::kind_of(scenario).words), scenario_(scenario), send_(std::move(send)) {}

void Rpc::send(const Open& open, Json body) {
  const std::string client = fmt::format("c{}", open.operation.client);
  const std::int64_t id = ++last_ids_[open.operation.client];
  body["msg_id"] = id;
  open_[{client, id}] = open;
  send_(client, open.operation.node, body);
}

void Rpc::introduce(NodeId node) {
  send({Open::Category::init, {.function = history::Operation::Function::read, .node = node, .client = node}},
       init(node, scenario_.cluster.nodes));
}

std::string_view Rpc::owed(NodeId node) const {
  const auto is_its_topology = [node](const auto& open) {
    return open.second.of == Open::Category::topology && open.second.operation.node == node;
  };
  return std::ranges::any_of(open_, is_its_topology) ? "topology" : "init";
}

void Rpc::ask(const history::Operation& operation) {
  Json body = Json::object();
  body["type"] = operation.writes() ? words_.write : "read";
  if (operation.writes()) body[words_.value] = operation.value;
  send({Open::Category::workload, operation}, std::move(body));
}

std::vector<history::Operation> Rpc::forget(NodeId node) {
  std::vector<history::Operation> lost;
  std::erase_if(open_, [&](const auto& each) {
    const Open& open = each.second;
    if (open.operation.node == node && open.of == Open::Category::workload) lost.push_back(open.operation);
    return open.operation.node == node;
  });
  std::ranges::sort(lost, {}, &history::Operation::number);
  return lost;
}

Rpc::ParsedReply Rpc::on_reply(NodeId node, const std::string& client, const Json& body) {
  const Json id = body.is_object() ? body.value("in_reply_to", Json()) : Json();
  const auto found = id.is_number_integer() ? open_.find({client, id.get<std::int64_t>()}) : open_.end();
  if (found == open_.end() || found->second.operation.node != node) {
    if (!strays_.contains(node))
      strays_[node] = fmt::format("{} with \"in_reply_to\" {} to {}", quoted_output(type_of(body)),
                                  id.dump().substr(0, 100), client.substr(0, 100));
    return {ParsedReply::Type::nothing_new};
  }
  const Open open = open_.extract(found).mapped();
  check_schema(open, body);
  if (open.of == Open::Category::workload) return {ParsedReply::Type::answer, open.operation};
  if (open.of == Open::Category::init && type_of(body) != "init_ok") return {ParsedReply::Type::refused_init};
  if (open.of == Open::Category::topology || !words_.topology) return {ParsedReply::Type::ready};
  send({Open::Category::topology, open.operation},
       topology(scenario_.programs.topology, scenario_.cluster.nodes));
  return {ParsedReply::Type::nothing_new};
}

void Rpc::check_schema(const Open& open, const Json& body) {
  if (malformed_ || type_of(body) == "error") return;
  const bool reads = open.of == Open::Category::workload && !open.operation.writes();
  std::string_view request = reads ? "read" : words_.write;
  if (open.of != Open::Category::workload) request = open.of == Open::Category::init ? "init" : "topology";
  const std::string why = against_schema(body, request, reads ? words_.result : "");
  if (why.empty()) return;
  malformed_ = {.text = fmt::format("Maelstrom would refuse the answer of node {} to \"{}\", since {}: {}",
                                    open.operation.node, request, why, quoted_output(body.dump())),
                .kind = checks::kMalformed,
                .node = open.operation.node};
}

std::string Rpc::stray(NodeId node) const {
  const auto found = strays_.find(node);
  return found == strays_.end()
             ? ""
             : "; it sent " + found->second + ", but that client has no open request with that \"msg_id\"";
}

}  // namespace hearsay::harness
