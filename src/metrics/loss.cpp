#include "metrics/loss.hpp"

namespace hearsay::metrics {

std::optional<double> Loss::rate() const {
  if (!sent || *sent == 0) return {};
  return static_cast<double>(dropped) / static_cast<double>(*sent);
}

Losses losses_of(const Outcome& outcome, bool of_servers) {
  if (!outcome.programs) return {{LossUnit::messages, {outcome.messages.dropped, outcome.messages.sent}}};
  const auto sum_of = [&programs = *outcome.programs](std::string_view name) {
    return programs.stats_of(name).transform(
        [](const MetricStats& stats) { return static_cast<std::uint64_t>(stats.sum); });
  };
  Loss all = {outcome.messages.dropped, sum_of(kExposedMessages)};
  if (!of_servers) return {{LossUnit::messages, all}};

  // The commit counter counts a dropped request as one message, in place of its packets.
  Loss requests = {0, sum_of(kExposedRequests)};
  // An older store has no `kLostRequests`. Its faults dropped every request that they hit.
  for (const FaultHits& fault : outcome.faults) requests.dropped += fault.units.requests;
  requests.dropped = sum_of(kLostRequests).value_or(requests.dropped);
  all.dropped -= requests.dropped;
  if (all.sent) *all.sent -= requests.dropped;
  all.dropped += sum_of(kLostFragments).value_or(0);
  if (all.sent) *all.sent += sum_of(kFragments).value_or(0);
  Losses losses = {{LossUnit::packets, all}};
  if (requests.sent.value_or(requests.dropped) > 0) losses[LossUnit::requests] = requests;
  return losses;
}

void add(Losses& into, const Losses& more) {
  for (const auto& [unit, loss] : more) {
    Loss& sum = into[unit];
    sum.dropped += loss.dropped;
    sum.sent = sum.sent && loss.sent ? std::optional(*sum.sent + *loss.sent) : std::nullopt;
  }
}

}  // namespace hearsay::metrics
