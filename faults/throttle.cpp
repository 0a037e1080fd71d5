#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "faults/scope.hpp"

namespace hearsay::faults {
namespace {

/// A fixed-point time in microseconds, so that rounding errors do not add up over many messages.
struct FixedPointTime {
  static constexpr std::uint64_t kParts = std::uint64_t{1} << 32;

  Tick whole = 0;
  std::uint64_t parts = 0;  // The fraction of a microsecond, in units of 1 / `kParts`.

  /// Rounds up to whole microseconds.
  Tick up() const { return whole + (parts == 0 ? 0 : 1); }

  friend FixedPointTime operator+(FixedPointTime a, FixedPointTime b) {
    const std::uint64_t sum = a.parts + b.parts;
    return {a.whole + b.whole + static_cast<Tick>(sum / kParts), sum % kParts};
  }
  friend FixedPointTime operator*(std::uint64_t times, FixedPointTime a) {
    const std::uint64_t product = times * a.parts;
    return {static_cast<Tick>(times) * a.whole + static_cast<Tick>(product / kParts), product % kParts};
  }
  friend auto operator<=>(const FixedPointTime&, const FixedPointTime&) = default;
};

/// How long one message, or one byte, takes at this rate.
FixedPointTime time_of_one(double per_second) {
  const double microseconds = static_cast<double>(kSecond) / per_second;
  const double whole = std::floor(microseconds);
  const double parts = std::floor((microseconds - whole) * static_cast<double>(FixedPointTime::kParts));
  return {static_cast<Tick>(whole), static_cast<std::uint64_t>(parts)};
}

constexpr std::uint64_t kMaxBytes = 19;  // The size of a message with one version: at most 19 digits.

bool by_bytes(const scenario::Fault& rule) { return rule.has("bytes"); }
double rate_of(const scenario::Fault& rule) { return rule.get<double>(by_bytes(rule) ? "bytes" : "rate"); }

/// The longest time that a message with one version can wait, which is behind a full queue.
LongestDuration longest_wait(const scenario::Fault& rule) {
  const double each = static_cast<double>(kSecond) / rate_of(rule) * (by_bytes(rule) ? double{kMaxBytes} : 1);
  const double all = each * static_cast<double>(rule.get<std::uint64_t>("queue") + 1);
  return {all < static_cast<double>(kLongest) ? static_cast<Duration>(std::ceil(all)) + 1 : kLongest};
}

/// The fault `throttle`: a queueing model in which a `Server` forwards messages one at a time at a constant
/// rate. Messages wait in a bounded queue, and are dropped if it is full. The key `scope` says which messages
/// share one `Server`, for example all messages to one receiver. With `burst`, a message may leave earlier by
/// the time that the rest of the burst would take, which is equivalent to a token bucket.
class Throttle final : public MessageFault {
 public:
  explicit Throttle(const Context& context)
      : scope_(context.rule.get<std::string>("scope")),
        by_bytes_(by_bytes(context.rule)),
        each_(time_of_one(rate_of(context.rule))),
        queue_size_(context.rule.get<std::uint64_t>("queue")),
        burst_(context.rule.has("burst") ? context.rule.get<std::uint64_t>("burst") : 0),
        rate_(rate_of(context.rule)),
        other_delays_(context.longest_delay - longest_wait(context.rule).duration) {}

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId id, Effects&) override {
    const std::uint64_t units = by_bytes_ ? batch.bytes() : 1;
    std::uint64_t hits = 0;
    for (std::size_t i = 0; i < batch.size(); ++i) {
      if (eligible[i] == 0) continue;
      if (servers_.size() >= forget_from_) forget_idle(batch.at()[i]);
      Server& server = servers_[scope_.of(batch.from()[i], batch.to()[i])];
      const std::optional<Duration> wait = pass(server, batch.at()[i], units, max_wait(batch.delay()[i]));
      if (!wait) batch.dropped_by()[i] = id;
      batch.delay()[i] += static_cast<std::uint32_t>(wait.value_or(0));
      hits += wait != 0 ? 1 : 0;
    }
    return hits;
  }

  bool delays() const override { return true; }
  bool remembers() const override { return true; }

 private:
  struct Server {
    FixedPointTime free;  // When the server can serve the next message.
    Fifo<Tick> waiting;   // When each waiting message will be served.
  };

  /// Removes the idle servers to save memory, since most links of a large cluster are idle. That changes no
  /// result, because an idle server behaves like a new one.
  void forget_idle(Tick now) {
    StateByScope<Server> busy(servers_.bucket_count());
    for (const auto& [scope, server] : servers_)
      if (server.free.up() > now) busy.emplace(scope, server);
    servers_ = std::move(busy);
    forget_from_ = std::max(forget_from_, 2 * servers_.size());
  }

  /// Returns how long a message may wait at most. Large bodies can wait longer than `longest_wait` predicts,
  /// but the sum of all delays must still fit into the 32-bit delay of a batch (about 70 minutes).
  Duration max_wait(Duration earlier_delays) const {
    const Duration space =
        Duration{std::numeric_limits<std::uint32_t>::max()} - std::max(earlier_delays, other_delays_);
    return std::min(kHour, space);
  }

  /// Returns how much earlier than at the constant rate a message of this size may leave.
  Duration head_start(std::uint64_t units) const {
    const double time = static_cast<double>(burst_ - std::min(burst_, units)) * kSecond / rate_;
    return static_cast<Duration>(std::ceil(std::min(time, static_cast<double>(kLongest))));
  }

  /// Enqueues a message that comes at `at`, and returns how long it waits. Returns nothing if the queue is
  /// full, or if the wait would exceed `max`.
  std::optional<Duration> pass(Server& server, Tick at, std::uint64_t units, Duration max) const {
    while (!server.waiting.empty() && server.waiting.front() <= at) server.waiting.pop();
    server.free = std::max(server.free, FixedPointTime{at});
    const Tick taken = std::max(at, server.free.up() - head_start(units));
    if (taken > at) {
      if (server.waiting.size() >= queue_size_ || taken - at > max) return std::nullopt;
      server.waiting.push(taken);
    }
    server.free = server.free + units * each_;
    return taken - at;
  }

  StateScope scope_;
  bool by_bytes_;
  FixedPointTime each_;
  std::size_t queue_size_;
  std::uint64_t burst_;
  double rate_;
  Duration other_delays_;  // The most that the latency and the other faults add to a message.
  StateByScope<Server> servers_;
  std::size_t forget_from_ = 1'000;  // `forget_idle` runs when there are this many servers.
};

std::vector<scenario::ParameterConflict> check_throttle(const scenario::Fault& rule) {
  return scenario::exactly_one_of(rule, {"rate", "bytes"});
}

}  // namespace

Kind throttle() {
  return {.known = {.declaration =
                        {.name = "throttle",
                         .summary = "limits the rate of messages; drops those that do not fit in its queue",
                         .parameters = {{"rate", ParameterType::rate, "none", "how many messages may pass"},
                                        {"bytes", ParameterType::rate, "none",
                                         "how many bytes of message bodies may pass; in place of rate"},
                                        {"queue", ParameterType::count, "100",
                                         "how many messages may wait; further ones are dropped"},
                                        {"burst", ParameterType::count, "none",
                                         "the size of a token bucket: how many messages, or with bytes how "
                                         "many bytes, pass without waiting after a pause"},
                                        StateScope::parameter("which messages share one rate limit")},
                         .worlds = "sim, live, programs"},
                    .on_messages = true,
                    .lasting = true,
                    .check = check_throttle,
                    .effect = Effect::drops},
          .generators = {{.name = "throttle",
                          .noun = "a throttle",
                          .keys =
                              [](const RandomSource& random, const GeneratorContext&) {
                                return fmt::format("rate = \"{}/s\"\nqueue = 20\n{}",
                                                   random.one_of("rate", {5, 20, 100}),
                                                   random.one_of("burst", {"", "burst = 20"}));
                              }}},
          .longest_delay = longest_wait,
          .delay_keys = {"queue", "rate", "bytes"},
          .instruction = "Limit, {sharing}, the rate of the messages",
          .narration = "the network limits, {sharing}, the rate of the messages",
          .on_messages = new_fault<Throttle>};
}

}  // namespace hearsay::faults
