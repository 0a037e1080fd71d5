// The fault `churn`: kills random nodes at random times, and restarts each after a downtime.

#include <algorithm>
#include <optional>
#include <vector>

#include "base/random.hpp"
#include "faults/limit.hpp"
#include "faults/ramping.hpp"
#include "faults/restarts.hpp"
#include "faults/selection.hpp"
#include "faults/traits.hpp"
#include "faults/window.hpp"

namespace hearsay::faults {
namespace {

/// The times at which nodes leave: a Poisson process that pauses while the fault's window is closed. The gaps
/// between departures are exponentially distributed. Gap n is drawn with the random key (fault, n).
class Departures {
 public:
  Departures(const Context& context, Window window)
      : window_(window),
        key_(context.key),
        mean_(static_cast<double>(kSecond) / context.rule.get<double>("rate")),
        gap_({.shape = DurationModel::Shape::exponential, .high = kNever, .mean = kUnit}) {
    draw();
  }

  /// The time of the next departure, or `kNever` if there is none.
  Tick next() const { return next_; }

  void pass() {
    ++number_;
    draw();
  }

  /// Returns four random 32-bit numbers for the next departure. Each `purpose` gives different numbers. It
  /// must not be 0, which is reserved for drawing the time between departures.
  RandomBlock words(std::uint32_t purpose) const {
    return key_.block(static_cast<std::uint32_t>(number_), static_cast<std::uint32_t>(number_ >> 32), purpose,
                      0);
  }

 private:
  // The mean of `gap_`, whose samples are then scaled to `mean_`. A large value keeps rounding errors small.
  static constexpr Duration kUnit = kMinute;

  void draw() {
    open_for_ += static_cast<double>(gap_.of(words(0)[0])) / static_cast<double>(kUnit) * mean_;
    next_ =
        open_for_ < static_cast<double>(kLongest) ? window_.when(static_cast<Duration>(open_for_)) : kNever;
  }

  Window window_;
  RandomKey key_;
  double mean_;  // The mean gap between departures, in microseconds.
  RandomDuration gap_;
  std::uint64_t number_ = 0;
  double open_for_ = 0;  // How long the window will have been open in total at the next departure.
  Tick next_ = kNever;
};

class Churn final : public NodeFault {
 public:
  explicit Churn(const Context& context)
      : window_(context.rule.window),
        departures_(context, window_),
        nodes_(context.rule.get<scenario::Selector>("nodes"), context, "nodes"),
        restart_after_(context.rule, kRestart),
        wipe_(context.rule.get<std::string>("state") == "wipe"),
        limit_(context.rule.limit) {
    while (departures_.next() < context.since) departures_.pass();
  }

  Tick next() const override { return std::min(next_departure(), restarts_.next()); }
  void heal(Tick now, NodeControl& control) override { restarts_.heal(now, control); }
  std::uint64_t count_affected() const override { return restarts_.count(); }

  std::uint64_t act(Tick now, NodeControl& control) override {
    std::uint64_t left = 0;
    for (; next_departure() <= now; departures_.pass()) {
      find_candidates();
      const std::optional<NodeId> node = choose(control);
      if (!node) continue;
      control.kill(*node, wipe_);
      note_victim(*node);
      restarts_.add(now + restart_after_.of(departures_.words(1)[0], now), *node, control);
      limit_.count();
      ++left;
    }
    return left;
  }

  bool kills() const override { return next_departure() != kNever; }
  bool is_shared() const override { return true; }

 private:
  static constexpr std::uint32_t kTries = 64;

  Tick next_departure() const { return limit_.spent() ? kNever : departures_.next(); }

  void find_candidates() {
    const std::optional<std::uint64_t> opening = window_.opening(departures_.next());
    if (opening == opening_) return;
    opening_ = opening;
    candidates_ = nodes_.nodes(*opening);
  }

  /// Chooses uniformly among the candidates that are up. Returns nothing if all are down. Tries rejection
  /// sampling first, which avoids a scan of a large cluster.
  std::optional<NodeId> choose(const NodeControl& control) const {
    for (std::uint32_t attempt = 0; attempt < kTries; ++attempt) {
      const NodeId node = any_of(candidates_, attempt);
      if (node != kDrawAgain && control.is_up(node)) return node;
    }
    std::vector<NodeId> up;
    std::copy_if(candidates_.begin(), candidates_.end(), std::back_inserter(up),
                 [&](NodeId node) { return control.is_up(node); });
    for (std::uint32_t attempt = kTries; !up.empty(); ++attempt)
      if (const NodeId node = any_of(up, attempt); node != kDrawAgain) return node;
    return {};
  }

  NodeId any_of(const std::vector<NodeId>& nodes, std::uint32_t attempt) const {
    const UniformBelow index(static_cast<std::uint32_t>(nodes.size()));
    const std::uint32_t drawn = index(departures_.words(2 + attempt)[0]);
    return drawn == kDrawAgain ? kDrawAgain : nodes[drawn];
  }

  Window window_;
  Departures departures_;
  NodeSelection nodes_;
  RampedDuration restart_after_;
  bool wipe_;
  NodeLimit limit_;
  std::optional<std::uint64_t> opening_;  // The opening of the window for which `candidates_` was selected.
  std::vector<NodeId> candidates_;        // The nodes that may leave.
  Restarts restarts_;
};

scenario::FaultTraits traits_of_churn(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  traits.strikes_at_random = true;
  return traits;
}

}  // namespace

Kind churn() {
  return {
      .known = {.declaration =
                    {.name = "churn",
                     .summary = "nodes leave and come back at random times; leaving acts like kill",
                     .parameters =
                         {{"nodes", ParameterType::nodes, "*", "which nodes may leave"},
                          {"rate", ParameterType::rate, "", "how often a node leaves, on average"},
                          {kRestart, ParameterType::duration_range, "1s", "how long each node stays away"},
                          {"state", ParameterType::choice, "wipe", kMeaningOfState, {"wipe", "keep"}}},
                     .worlds = "sim, live, programs"},
                .on_messages = false,
                .lasting = true,
                .ramps = {kRestart},
                .effect = Effect::stops,
                .traits = traits_of_churn},
      .takes_down = [](const scenario::Fault&) { return Takedown::Mode::kill; },
      .blocks = true,
      .instruction = "Kill and restart random nodes out of {nodes}",
      .on_nodes = new_fault<Churn>};
}

}  // namespace hearsay::faults
