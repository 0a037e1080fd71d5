#include "tools/study/protocols.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "cli/print.hpp"
#include "gossip/protocol/protocols.hpp"
#include "report/table.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"

namespace hearsay::study {
namespace {

constexpr int kLosses[] = {0, 10, 30, 50};  // percent

/// Runs of one version each, merged.
metrics::Outcome outcome_of(std::string_view protocol, NodeId nodes, int loss) {
  const scenario::Scenario scenario =
      runner::load_text(fmt::format("world = \"sim\"\ncluster.nodes = {}\ngossip.protocol = \"{}\"\n"
                                    "publish = {{ versions = 1, deadline = \"60s\" }}\n"
                                    "[[fault]]\nname = \"loss\"\nkind = \"drop\"\nprobability = \"{}%\"\n",
                                    nodes, protocol, loss),
                        "cluster.toml", {});
  const auto runs = std::clamp<std::uint32_t>(200'000 / nodes, 20, 200);
  runner::LocalRunner local;
  return runner::run_merged(local, scenario, runs).value();
}

std::string seconds(const std::optional<Duration>& latency) {
  return latency ? fmt::format("{:.1f}", static_cast<double>(*latency) / kSecond) : "lost";
}

/// "95%, 7.1 / 9.8": the commit rate, then the median and the 99 % quantile of the latency, in seconds.
std::string reach(const metrics::Summary& summary) {
  const std::uint64_t rate = 100 * summary.committed / summary.published;
  const auto middle = metrics::latency(summary, 0.5);
  if (!middle) return fmt::format("{}%", rate);
  return fmt::format("{}%, {} / {}", rate, seconds(middle), seconds(metrics::latency(summary, 0.99)));
}

/// "15" or "12..19"
std::string range(double a, double b) {
  const std::string low = fmt::format("{:.0f}", std::min(a, b));
  const std::string high = fmt::format("{:.0f}", std::max(a, b));
  return low == high ? low : low + ".." + high;
}

}  // namespace

void run_protocols(const std::vector<NodeId>& clusters) {
  using report::Align;
  std::vector<report::Table::Column> columns = {{"nodes", Align::right}, {"protocol", Align::left}};
  for (const int loss : kLosses) columns.push_back({fmt::format("{}% loss", loss), Align::right});
  columns.insert(columns.end(), {{"messages per node", Align::right}, {"bytes per node", Align::right}});
  report::Table table(columns);
  for (const NodeId nodes : clusters)
    for (const protocol::Kind& kind : protocol::protocols()) {
      std::vector<std::string> row = {fmt::to_string(nodes), std::string(kind.declaration.name)};
      std::vector<double> messages;
      std::vector<double> bytes;
      for (const int loss : kLosses) {
        const metrics::Outcome outcome = outcome_of(kind.declaration.name, nodes, loss);
        row.push_back(reach(metrics::summarize(outcome)));
        const double of_each = static_cast<double>(outcome.runs) * nodes;
        messages.push_back(static_cast<double>(outcome.messages.sent) / of_each);
        bytes.push_back(static_cast<double>(outcome.messages.bytes) / of_each);
      }
      row.push_back(range(messages.front(), messages.back()));
      row.push_back(range(bytes.front(), bytes.back()));
      table.add(std::move(row));
    }
  cli::print(table.markdown());
}

}  // namespace hearsay::study
