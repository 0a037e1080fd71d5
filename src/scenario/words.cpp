#include "scenario/words.hpp"

#include <algorithm>
#include <array>

#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay::scenario {
namespace {

/// One entry of `kAliases`, which suggests a valid name for words that users often write instead of it.
/// `said` holds those words. Both `said` and `names` are lists separated by spaces.
struct AliasRow {
  std::string_view said;
  // The entry applies only if all these names are valid at the place of the error. The first is the name to
  // suggest.
  std::string_view names;
  std::string_view advice = {};  // Shown instead, if the name alone would not help.

  std::string_view name() const { return names.substr(0, names.find(' ')); }
};

/// The aliases, in lower case: natural guesses, and terms from Toxiproxy, Chaos Mesh and k6. The first row
/// that applies is used.
constexpr auto kAliases = std::to_array<AliasRow>({
    // Kinds of faults.
    {"loss lose packet_loss packet-loss", "drop"},
    {"timeout blackhole", "drop", R"(to let nothing through, write kind = "drop", probability = "100%")"},
    {"netem networkchaos", "drop", R"(write one fault for each effect, such as "drop" and "delay")"},
    {"slicer slow_close", "delay drop", R"(no fault does this; the nearest is "delay")"},
    {"limit_data", "reset", R"(no fault does this; the nearest is "reset")"},
    {"reset_peer abort", "reset"},
    {"split", "partition"},
    {"crash restart down pod-kill pod-failure container-kill podchaos", "kill"},
    {"freeze", "pause"},
    {"copy", "duplicate"},
    {"bandwidth rate", "throttle", R"(write kind = "throttle", bytes = "10000/s")"},
    {"clock timechaos", "skew"},
    {"stress stresschaos", "slow"},
    {"dnschaos", "dns"},
    {"leave sigterm", "stop"},
    {"remove", "action"},
    // What a fault does.
    {"type action toxic", "kind"},
    {"attributes spec", "kind", R"(write its keys in the fault itself, beside "kind")"},
    {"jitter", "delay kind", R"(write a range, such as delay = "80ms..120ms")"},
    {"latency jitter", "delay"},
    {"latency", "mean"},
    {"latency jitter delay", "to from kind", R"(add another fault with kind = "delay")"},
    {"rate chance toxicity percent percentage loss duplicate corrupt reorder", "probability"},
    {"probability chance toxicity percent percentage reorder", "correlation delay",
     R"(to delay only some messages, write kind = "reorder", probability = "20%"; over TCP, pick senders with from = { count = 1 })"},
    {"probability toxicity", "direction between",
     R"(to lose only some messages, use the kind "drop" with "from" and "to")"},
    {"correlation", "what probability", R"(for losses in a row, write kind = "burst", burst_length = 3)"},
    {"bandwidth", "bytes queue"},
    {"buffer", "queue"},
    {"gap", "behind kind"},
    {"graceperiod", "grace"},
    {"graceperiod", "moment", R"(to let nodes shut down, use the kind "stop" with "grace")"},
    {"timeoffset offset", "step"},
    {"patterns", "names kind"},
    // The targets of a fault.
    {"groups sides nodes node selector target targets mode value", "between"},
    {"stream", "direction between", R"(write direction = "one-way")"},
    {"to from upstream downstream", "one-way", R"(write "one-way", and name the senders first in "between")"},
    {"mode value toxicity", "nodes kind", "to pick nodes at random, write nodes = { count = 1 }"},
    {"mode value toxicity", "from kind", "to pick senders at random, write from = { count = 1 }"},
    {"selector target targets pods", "nodes kind"},
    {"target targets destination", "to kind"},
    {"nodes node pods selector between direction stream upstream downstream", "from to kind",
     R"(name the senders in "from", or the receivers in "to")"},
    {"nodes selector source", "from kind"},
    // The timing of a fault.
    {"start", "at"},
    {"stop end", "until"},
    {"duration timeout", "for"},
    {"for until duration timeout downtime restart", "restart_after",
     R"(to bring the nodes back, write restart_after = "3s")"},
    {"interval period schedule scheduler cron", "every kind"},
    // Tables, and their keys.
    {"toxic toxics chaos networkchaos podchaos spec", "fault expect", "write a [[fault]] for each fault"},
    {"threshold thresholds checks assert", "expect fault",
     R"(write an [[expect]] for each bound, with that = "commit_latency.p95 < 200ms")"},
    {"duration iterations", "publish expect", R"(set "versions" and "interval" in [publish])"},
    {"duration", "length", R"(set "versions" and "interval" in [publish], or "length" for servers)"},
    {"delay jitter", "latency", R"(write a time or a range, such as latency = "80ms..120ms")"},
    {"loss drop", "latency", R"(write a [[fault]] with kind = "drop")"},
    {"bandwidth rate", "latency", R"(write a [[fault]] with kind = "throttle")"},
    {"iterations", "repeat"},
    {"threshold thresholds condition metric", "that"},
    // Metrics, and their fields.
    {"latency", "commit_latency"},
    {"p p50 p90 p95 p99 http_req_duration iteration_duration", "commit_latency",
     R"(write a bound such as "commit_latency.p95 < 200ms")"},
    {"med median", "commit_latency", R"(the median is "commit_latency.p50")"},
    {"avg mean average", "commit_latency", R"(there is no mean; the median is "commit_latency.p50")"},
    {"min max", "commit_latency", R"(write "commit_latency.min" or "commit_latency.max")"},
    {"rate checks http_req_failed error_rate", "commit_rate",
     R"(bound the successes, as in "commit_rate > 99%")"},
    {"count http_reqs", "messages commit_rate", R"(the number of messages is "messages.sent")"},
    {"loss", "lost"},
    {"p", "p50", R"(write a quantile without parentheses, such as "p99")"},
    {"med median", "p50", R"(the median is "p50")"},
    {"avg mean average", "p50", R"(there is no mean; the median is "p50")"},
    {"count", "sent"},
});

/// Returns the alias row for `written`. Returns null if none applies, or if `written` is itself a candidate.
const AliasRow* row_for(std::string_view written, const std::vector<std::string_view>& candidates) {
  const std::string word = lower_case(written);
  const auto is_allowed = [&](std::string_view name) { return std::ranges::contains(candidates, name); };
  if (is_allowed(word)) return nullptr;
  for (const AliasRow& row : kAliases)
    if (std::ranges::contains(split(row.said, ' '), word) &&
        std::ranges::all_of(split(row.names, ' '), is_allowed))
      return &row;
  return nullptr;
}

}  // namespace

std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (std::size_t at = text.find(separator); at != std::string_view::npos; at = text.find(separator)) {
    parts.push_back(text.substr(0, at));
    text.remove_prefix(at + 1);
  }
  parts.push_back(text);
  return parts;
}

std::string_view full_key(std::string_view key) {
  for (const std::string_view path :
       {"gossip.fanout", "gossip.rounds", "gossip.interval", "gossip.protocol", "publish.versions",
        "publish.deadline", "cluster.nodes", "cluster.start_port", "network.latency", "nodes.command"})
    if (path.substr(path.find('.') + 1) == key) return path;
  return "";
}

std::string_view alias_target(std::string_view written, const std::vector<std::string_view>& candidates) {
  const AliasRow* row = row_for(written, candidates);
  return row != nullptr ? row->name() : "";
}

std::string advice_for(std::string_view written, const std::vector<std::string_view>& candidates) {
  const AliasRow* row = row_for(written, candidates);
  return row != nullptr && !row->advice.empty() ? "; " + std::string(row->advice) : "";
}

std::string_view intended_word(std::string_view written, const std::vector<std::string_view>& candidates) {
  const std::string_view name = alias_target(written, candidates);
  return name.empty() ? nearest(written, candidates) : name;
}

std::string hint_for(std::string_view written, const std::vector<std::string_view>& candidates) {
  const AliasRow* row = row_for(written, candidates);
  if (row == nullptr) return suggestion(written, candidates);
  return row->advice.empty() ? suggestion(row->name(), candidates) : advice_for(written, candidates);
}

}  // namespace hearsay::scenario
