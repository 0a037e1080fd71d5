#include "harness/maelstrom/protocol.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/formatting.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "harness/maelstrom/services.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::harness {
namespace {

bool are_neighbours(std::string_view shape, NodeId a, NodeId b, NodeId nodes) {
  if (a > b) std::swap(a, b);
  if (shape == "total") return true;
  if (shape == "line") return a + 1 == b;
  if (shape == "grid") {
    const auto side = static_cast<NodeId>(std::ceil(std::sqrt(nodes)));
    return a + side == b || (a + 1 == b && a / side == b / side);
  }
  // The shape is "treeN", with N children per node.
  const auto children = static_cast<NodeId>(shape.back() - '0');
  return (b - 1) / children == a;
}

bool is_deeper(const Json& json, int levels) {
  if (!json.is_structured()) return false;
  return levels == 0 ||
         std::ranges::any_of(json, [levels](const Json& item) { return is_deeper(item, levels - 1); });
}

std::optional<NodeId> node_called(std::string_view name, NodeId nodes) {
  if (!name.starts_with('n')) return {};
  const std::optional<NodeId> node = parse_number<NodeId>(name.substr(1));
  return node && *node < nodes ? node : std::nullopt;
}

bool is_client(std::string_view name) {
  return name.size() > 1 && name[0] == 'c' &&
         name.find_first_not_of("0123456789", 1) == std::string_view::npos;
}

/// Returns the string under `key` in a JSON object, or null if there is no such string.
const std::string* text_at(const Json& object, std::string_view key) {
  const auto found = object.find(key);
  return found == object.end() ? nullptr : found->get_ptr<const std::string*>();
}

}  // namespace

std::string name_of(NodeId node) { return scenario::name_of_node(node); }

std::string line_of(std::string_view from, std::string_view to, const Json& body, std::uint64_t id) {
  return fmt::format(R"({{"id":{},"src":"{}","dest":"{}","body":{}}})", id, from, to, body.dump());
}

std::string with_id(std::string_view line, std::uint64_t id) {
  if (line.contains("\"id\""))
    if (Json message = parse(line); message.contains("id")) {
      message["id"] = id;
      return message.dump();
    }
  return fmt::format("{{\"id\":{},{}", id, line.substr(line.find('{') + 1));
}

std::string type_of(const Json& body) {
  const std::string* type = text_at(body, "type");
  return type == nullptr ? "" : *type;
}

Json parse(std::string_view line) {
  constexpr int kMaxLevels = 100;  // Limits the stack depth, since copying JSON recurses once per level.
  Json json = Json::parse(line, nullptr, false);
  if (json.is_discarded() || is_deeper(json, kMaxLevels)) return {};
  return json;
}

Envelope open_envelope(std::string_view line, NodeId sender, NodeId nodes) {
  constexpr std::size_t kMaxShown = 100;
  Json message = parse(line);
  const std::string* to = text_at(message, "dest");
  if (to == nullptr || !message.contains("body")) {
    const std::string text =
        fmt::format("wrote a line to standard output that is not a message: {}; write logs to standard error",
                    quoted_output(line));
    return {.protocol_error = metrics::Finding{.text = text, .kind = checks::kStrayOutput}};
  }
  Envelope envelope = {
      .name = *to, .type = type_of(message["body"]).substr(0, kMaxShown), .body = std::move(message["body"])};
  if (const std::optional<NodeId> node = node_called(*to, nodes)) {
    envelope.to = Envelope::To::node;
    envelope.node = *node;
  } else if (is_client(*to)) {
    envelope.to = Envelope::To::client;
  } else if (Services::is_service(*to)) {
    envelope.to = Envelope::To::service;
  } else {
    envelope.protocol_error = {
        .text = fmt::format("sent a message to {}, but there is no such node", quoted_output(*to)),
        .kind = checks::kUnknownDestination};
  }
  if (const std::string* from = text_at(message, "src"); from == nullptr || !node_called(*from, nodes))
    envelope.protocol_error = {
        .text = fmt::format("sent a message with \"src\" {}, not \"{}\"",
                            message["src"].dump().substr(0, kMaxShown), name_of(sender)),
        .kind = checks::kWrongSource};
  return envelope;
}

Json init(NodeId node, NodeId nodes) {
  Json names = Json::array();
  for (NodeId each = 0; each < nodes; ++each) names.push_back(name_of(each));
  return {{"type", "init"}, {"node_id", name_of(node)}, {"node_ids", std::move(names)}};
}

Json topology(std::string_view shape, NodeId nodes) {
  Json all = Json::object();
  for (NodeId a = 0; a < nodes; ++a) {
    Json neighbours = Json::array();
    for (NodeId b = 0; b < nodes; ++b)
      if (a != b && are_neighbours(shape, a, b, nodes)) neighbours.push_back(name_of(b));
    all[name_of(a)] = std::move(neighbours);
  }
  return {{"type", "topology"}, {"topology", std::move(all)}};
}

}  // namespace hearsay::harness
