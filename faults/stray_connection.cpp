// The fault `stray-connection`: a client outside the cluster connects to servers and sends nothing, as health
// checks and port scanners do. harness/servers/stray_clients.cpp carries it out.

#include <fmt/format.h>

#include "faults/lasting.hpp"

namespace hearsay::faults {
namespace {

class StrayConnection final : public LastingFault {
 public:
  explicit StrayConnection(const Context& context)
      : LastingFault(context, "to"),
        client_{.name = context.rule.name, .interval = context.rule.get<Duration>("interval")} {
    if (const auto* const port = context.rule.find<std::uint64_t>("port"))
      client_.port = static_cast<std::uint16_t>(*port);
    if (context.rule.is("how", "reset")) client_.ending = StrayClient::Ending::reset;
    if (context.rule.is("how", "silent")) client_.ending = StrayClient::Ending::silent;
  }

 private:
  void begin(NodeId node, NodeControl& control) override { control.set_stray_client(node, client_, true); }
  void end(NodeId node, NodeControl& control) override { control.set_stray_client(node, client_, false); }

  StrayClient client_;
};

Templates templates_of_stray_connection(const scenario::Fault& rule) {
  const std::string where =
      fmt::format("to {} of {{to}}", rule.has("port") ? "port {port}" : "each TCP port");
  if (rule.is("how", "silent"))
    return {"Connect " + where + " from outside the cluster, and stay silent",
            "a client outside the cluster connects " + where + ", and stays silent"};
  return {
      "Connect " + where + " from outside the cluster every {interval}, and {how} the connection",
      "a client outside the cluster connects " + where + " every {interval}, only to {how} the connection"};
}

}  // namespace

Kind stray_connection() {
  return {
      .known = {.declaration =
                    {.name = "stray-connection",
                     .summary = "lets a client outside the cluster connect to servers and send nothing, as a "
                                "health check or a port scanner does",
                     .parameters = {{"to", ParameterType::nodes, "*", "the nodes to which it connects"},
                                    Parameter::count("port", "none", {1, 65'535}, "the TCP port; none: each on which the node listens"),
                                    Parameter::choice("how", {"close", "reset", "silent"},
                                                      "what it does once it is connected; silent: it keeps the "
                                                      "connection open until the fault ends"),
                                    Parameter::duration("interval", "1s", {kMillisecond},
                                                        "how often it connects; silent: if the server has closed the connection")},
                     .worlds = "servers"},
                .on_messages = false,
                .lasting = true,
                .effect = Effect::connects},
      .generators = {{.name = "port scan",
                      .noun = "stray connections",
                      .keys =
                          [](const RandomSource& random, const GeneratorContext& context) {
                            return fmt::format("to = {}\nhow = \"{}\"", context.focus,
                                               random.one_of("how", {"close", "reset", "silent"}));
                          },
                      .min_nodes = 1,
                      .needs = metrics::Activity::listens_on_tcp}},
      .why_unsupported = "other nodes have no ports on a simulated network",
      .templates_of = templates_of_stray_connection,
      .implied_keys = {"how"},
      .on_nodes = new_fault<StrayConnection>};
}

}  // namespace hearsay::faults
