#include "scenario/old_settings.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <optional>

#include "scenario/deployment_reader.hpp"
#include "scenario/pattern.hpp"
#include "scenario/settings.hpp"

namespace hearsay::scenario {
namespace {

/// The address of the first node of this [nodes].
std::string first_address(const Table& server) {
  const Member* const written = server.find("subnet");
  const std::optional<Subnet> subnet =
      written == nullptr ? std::nullopt : private_subnet().read(written->node).value;
  if (!subnet) return "127.0.1.1";
  const std::uint32_t bits = subnet->first + subnet->skipped + 1;
  return fmt::format("{}.{}.{}.{}", bits >> 24U, bits >> 16U & 255U, bits >> 8U & 255U, bits & 255U);
}

}  // namespace

/// In 0.7, `--set nodes.members.match` saw only the bare addresses of the routes
/// of NATS. In the other releases, it sees the whole answer. No one text serves both, since a loose pattern
/// takes a counter in the answer for the id of a node. So a pattern that takes a bare address gets the filter
/// of 0.7.
void upgrade_old_settings(Table& tree) {
  Member* const nodes = tree.find("nodes");
  Table* const server = nodes == nullptr ? nullptr : std::get_if<Table>(&nodes->node.value);
  Member* const members = server == nullptr ? nullptr : server->find("members");
  Table* const request = members == nullptr ? nullptr : std::get_if<Table>(&members->node.value);
  if (request == nullptr || request->find("jq") != nullptr || request->find("json") != nullptr) return;
  const auto http = request->find_text("http");
  const auto match = request->find_text("match");
  if (http == nullptr || !http->text.starts_with("GET /routez") || match == nullptr) return;
  const Location where = request->find("match")->where;
  if (!is_setting(where)) return;
  const std::string address = first_address(*server);
  if (const Pattern pattern(match->text); pattern.mistake().empty() && pattern.first_in(address) == address)
    request->set_text("jq", ".routes[]?.ip", where);
}

}  // namespace hearsay::scenario
