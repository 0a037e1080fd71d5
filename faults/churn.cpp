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

/// When nodes leave: a Poisson process that pauses while the window is closed. The gaps are exponential. The
/// draw of gap n is keyed by (fault, n).
class Departures {
 public:
  Departures(const Context& context, Window window)
      : window_(window),
        key_(context.key),
        mean_(static_cast<double>(kSecond) / context.rule.get<double>("rate")),
        gap_({.shape = DurationModel::Shape::exponential, .high = kNever, .mean = kUnit}) {
    draw();
  }

  /// When the next departure comes; kNever: none does.
  Tick next() const { return next_; }

  void pass() {
    ++number_;
    draw();
  }

  /// Four random words for the next departure. `purpose` 0 is already in use.
  RandomBlock words(std::uint32_t purpose) const {
    return key_.block(static_cast<std::uint32_t>(number_), static_cast<std::uint32_t>(number_ >> 32), purpose,
                      0);
  }

 private:
  static constexpr Duration kUnit = kMinute;  // the mean of `gap_`; large, to keep rounding errors small

  void draw() {
    open_for_ += static_cast<double>(gap_.of(words(0)[0])) / static_cast<double>(kUnit) * mean_;
    next_ =
        open_for_ < static_cast<double>(kLongest) ? window_.when(static_cast<Duration>(open_for_)) : kNever;
  }

  Window window_;
  RandomKey key_;
  double mean_;  // of the gaps, in microseconds
  RandomDuration gap_;
  std::uint64_t number_ = 0;
  double open_for_ = 0;  // the window's total open time at the next departure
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

  /// Chooses one of the candidates that are up, all equally likely. First tries candidates at random.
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
  std::optional<std::uint64_t> opening_;  // the opening that `candidates_` belongs to
  std::vector<NodeId> candidates_;        // the nodes that may leave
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
