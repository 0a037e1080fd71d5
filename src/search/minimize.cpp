#include "search/minimize.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <utility>

#include "faults/kinds.hpp"
#include "scenario/groups.hpp"
#include "search/renumber.hpp"

namespace hearsay::search {
namespace {

using Result = Oracle::Result;
using Of = Threshold::Of;

constexpr std::uint64_t kSeeds = 4;  // to try if a smaller run needs other random numbers
constexpr std::array<std::uint32_t, 15> kSizes = {1,  2,  3,  4,   5,   7,     10,    15,
                                                  20, 30, 50, 100, 300, 1'000, 10'000};

/// A round number between two, if they are more than a fifth apart.
std::optional<std::int64_t> round_between(std::int64_t low, std::int64_t high, std::int64_t unit) {
  if (5 * (high - low) <= high) return {};
  while (20 * unit <= high - low) unit *= 10;
  const std::int64_t middle = (low + high + unit) / 2 / unit * unit;
  return low < middle && middle < high ? std::optional(middle) : std::nullopt;
}

class Minimizer {
 public:
  Minimizer(TestCase failing, Oracle& oracle, const Limits& limits)
      : test_(std::move(failing)), oracle_(oracle), limits_(limits) {}

  /// If runs are expensive, what makes the next ones cheaper comes first.
  Minimal run() {
    using M = Minimizer;
    each({&M::keep_last_round, &M::remove_kinds, &M::remove_steps});
    if (limits_.is_expensive)
      each({&M::stop_writing, &M::close_gaps, &M::write_less, &M::find_nodes, &M::remove_steps,
            &M::make_milder, &M::reset_knobs, &M::shorten_steps, &M::speed_up_links});
    else if (limits_.has_thresholds)
      each({&M::begin_at_once, &M::speed_up_links, &M::find_nodes, &M::make_milder, &M::reset_knobs,
            &M::shorten_steps, &M::write_less, &M::find_quiet, &M::make_deltas_distinct});
    Minimal found = {{}, std::move(thresholds_), test_.steps};
    for (std::string before; !limits_.only_thresholds && std::exchange(before, test_.toml()) != test_.toml();)
      if (limits_.is_expensive)
        each({&M::take_fewer_nodes, &M::remove_steps, &M::find_least_versions, &M::publish_less_often,
              &M::close_gaps});
      else
        each({&M::remove_steps, &M::hit_less, &M::publish_less, &M::publish_less_often, &M::go_slower,
              &M::take_fewer_nodes});
    found.test = std::move(test_);
    return found;
  }

 private:
  using Change = std::function<void(TestCase& test, std::int64_t value)>;

  void each(std::initializer_list<void (Minimizer::*)()> passes) {
    for (const auto pass : passes) (this->*pass)();
  }

  /// Goes on with the first of these that fails. No test case runs twice.
  std::vector<Result> take_first(const std::vector<TestCase>& smaller) {
    std::vector<Result> results(smaller.size(), Result::unknown);
    std::vector<TestCase> fresh;
    std::vector<std::size_t> places;
    for (std::size_t i = 0; i < smaller.size(); ++i)
      if (const auto known = known_.find(smaller[i].toml()); known != known_.end()) {
        results[i] = known->second;
      } else if (smaller[i] != test_) {
        fresh.push_back(smaller[i]);
        places.push_back(i);
      }
    const std::vector<Result> ends = oracle_.run(fresh);
    for (std::size_t i = 0; i < ends.size(); ++i) {
      results[places[i]] = ends[i];
      if (ends[i] == Result::fails) {
        test_ = std::move(fresh[i]);
        std::fill(results.begin() + static_cast<std::ptrdiff_t>(places[i]) + 1, results.end(),
                  Result::unknown);
        break;
      }
      known_[fresh[i].toml()] = ends[i];
    }
    return results;
  }
  Result take(const TestCase& smaller) { return take_first({smaller}).front(); }
  Result take_changed(const std::function<void(TestCase&)>& change) {
    TestCase changed = test_;
    change(changed);
    return take(changed);
  }

  // ---- Steps.

  /// A run ends with the round that fails, and the earlier rounds seldom matter.
  void keep_last_round() {
    const auto is_settle = [](const Step& step) { return step.effect == scenario::Effect::settles; };
    TestCase last = test_;
    while (!last.steps.empty() && is_settle(last.steps.back())) last.steps.pop_back();
    const auto settle = std::find_if(last.steps.rbegin(), last.steps.rend(), is_settle);
    if (settle == last.steps.rend()) return;
    last.steps.erase(last.steps.begin(), settle.base());
    take_first({without_gaps(last), last});
  }

  /// Takes out all steps of one kind at a time, the most frequent first. A long list has many kinds, and a
  /// bug needs few. Each action is a kind of its own.
  void remove_kinds() {
    constexpr std::ptrdiff_t kLeastSteps = 3;
    constexpr std::size_t kLeastKinds = 6;  // of fewer, most are needed
    const auto kind_of = [](const Step& step) {
      return step.effect == scenario::Effect::asks ? scenario::action_of(step) : step.kind;
    };
    std::map<std::string, std::ptrdiff_t> counts;
    for (const Step& step : test_.steps) ++counts[kind_of(step)];
    std::multimap<std::ptrdiff_t, std::string, std::greater<>> kinds;
    for (const auto& [kind, count] : counts)
      if (count >= kLeastSteps && counts.size() >= kLeastKinds) kinds.emplace(count, kind);
    for (const auto& [count, kind] : kinds) {
      TestCase fewer = test_;
      std::erase_if(fewer.steps, [&, &name = kind](const Step& step) { return kind_of(step) == name; });
      take(fewer);
    }
  }

  /// Takes out all steps, then halves, quarters and so on. It begins at the end, which may follow the
  /// failure.
  void remove_steps() {
    for (auto size = std::ssize(test_.steps); size > 0;
         size = size == 1 ? 0 : (std::min(size, std::ssize(test_.steps)) + 1) / 2)
      for (auto end = std::ssize(test_.steps); end > 0;) {
        std::vector<TestCase> smaller;
        for (auto last = end; last > 0; last -= size) {
          std::vector<Step>& steps = smaller.emplace_back(test_).steps;
          steps.erase(steps.begin() + std::max<std::ptrdiff_t>(last - size, 0), steps.begin() + last);
        }
        const std::vector<Result> results = take_first(smaller);
        end -= size * (std::ranges::find(results, Result::fails) - results.begin() + 1);
      }
  }

  /// Takes out the whole seconds before and between the steps in which nothing acts.
  static TestCase without_gaps(const TestCase& test) {
    TestCase sooner = test;
    std::ranges::stable_sort(sooner.steps, {}, &Step::at);
    Duration saved = 0;
    Duration busy = 0;
    for (Step& step : sooner.steps) {
      saved += std::max<Duration>((step.at() - busy) / kSecond - 2, 0) * kSecond;
      busy = std::max(busy, step.end(test.nodes));
      step.set_at(step.at() - saved);
    }
    if (sooner.interval > 0)
      sooner.versions = std::min(
          sooner.versions, static_cast<std::uint64_t>((busy - saved + 15 * kSecond) / sooner.interval + 1));
    if (sooner.length > busy - saved) sooner.length.reset();
    return saved > 0 || sooner.versions < test.versions ? sooner : test;
  }

  void close_gaps() { take(without_gaps(test_)); }

  /// Tries the default of each knob.
  void reset_knobs() {
    for (const Knob& knob : test_.knobs())
      if (test_.choice_of(knob) != nullptr &&
          take(TestCase(test_).pin(knob, knob.choices.front())) == Result::passes)
        thresholds_.push_back({.of = Of::knob, .passes = 0, .knob = knob});
  }

  /// Tries what each kind calls milder, one node in the place of several or of a role, all traffic in the
  /// place of a part, and a fixed time in the place of a line of the log.
  void make_milder() {
    for (std::size_t i = 0; i < test_.steps.size(); ++i) {
      for (const auto& milder : test_.steps[i].declaration->milder)
        if (test_.steps[i].has(milder.first))
          take_changed([&](TestCase& test) { test.steps[i].set(milder.first, milder.second); });
      if (test_.steps[i].limit > 1U) take_changed([i](TestCase& test) { test.steps[i].limit = 1; });
      take_changed([i](TestCase& test) {
        test.steps[i].protocol.clear();
        test.steps[i].port = 0;
        test.steps[i].opened_by = {};
      });
      take_changed([i](TestCase& test) { test.steps[i].when.reset(); });
      if (test_.steps[i].has("nodes")) take_first(with_one_node(i));
    }
  }

  /// Nodes with a role are mostly the later ones.
  std::vector<TestCase> with_one_node(std::size_t step) const {
    constexpr NodeId kMostTried = 5;
    const auto& nodes = test_.steps[step].get<scenario::Selector>("nodes");
    if (nodes.drawn_anew() || (nodes.ranges.size() == 1 && nodes.ranges[0].first == nodes.ranges[0].last))
      return {};
    std::vector<TestCase> fewer;
    for (NodeId i = 0; i < test_.nodes && fewer.size() < kMostTried; ++i)
      if (const NodeId node = nodes.role.empty() ? i : test_.nodes - 1 - i;
          nodes.ranges.empty() || scenario::selects(nodes, node))
        fewer.emplace_back(test_).steps[step].set("nodes", scenario::Selector::of_nodes({node}));
    return fewer;
  }

  /// A fault that is open before the first write that it hits would seem to need more time than it does.
  void begin_at_once() {
    if (test_.steps.size() != 1 || test_.steps[0].window.length == kNever) return;
    TestCase sooner = test_;
    sooner.steps[0].set_at(0);
    sooner.interval = std::min(sooner.interval, kMillisecond);
    take(sooner);
  }

  /// Makes each step begin at once, and hit with certainty but only a few times.
  void hit_less() {
    for (std::size_t i = 0; i < test_.steps.size(); ++i) {
      take_changed([i](TestCase& test) { test.steps[i].set_at(test.warmup); });
      TestCase limited = test_;
      if (limited.steps[i].has("probability")) limited.steps[i].set("probability", 1.0);
      std::vector<TestCase> smaller;
      for (const std::uint64_t limit : {1U, 2U, 3U, 5U, 10U})
        if (limit < limited.steps[i].limit.value_or(kNever))
          smaller.emplace_back(limited).steps[i].limit = limit;

      take_first(smaller);
    }
  }

  // ---- Thresholds.

  /// Tries those of the ascending `values` that are less than the one that fails, and moves the bounds.
  void narrow(Threshold& bounds, std::vector<std::int64_t> values, const Change& change) {
    std::erase_if(values, [&](std::int64_t value) { return value >= bounds.fails; });
    std::vector<TestCase> milder;
    for (const std::int64_t value : values) change(milder.emplace_back(test_), value);
    const std::vector<Result> results = take_first(milder);
    for (std::size_t i = 0; i < results.size(); ++i) {
      if (results[i] == Result::fails) bounds.fails = values[i];
      if (results[i] == Result::passes) bounds.passes = values[i];
    }
  }

  /// Tries `values`, and then bisects. All values are multiples of `unit`.
  void find(Threshold bounds, const std::vector<std::int64_t>& values, std::int64_t unit,
            const Change& change) {
    if (oracle_.is_spent()) return;
    narrow(bounds, values, change);
    while (const auto middle = round_between(bounds.passes.value_or(bounds.fails), bounds.fails, unit)) {
      narrow(bounds, {*middle}, change);
      if (bounds.passes != middle && bounds.fails != *middle) break;
    }
    bounds.is_least = bounds.fails <= values.front();
    thresholds_.push_back(std::move(bounds));
  }

  void speed_up_links() {
    const Duration slowest = test_.latency.value_or(DurationModel()).high;
    if (slowest > kFastLinks.high &&
        take_changed([](TestCase& test) { test.latency = kFastLinks; }) == Result::passes)
      thresholds_.push_back({.of = Of::latency, .fails = slowest, .passes = kFastLinks.high});
  }

  /// Clients stay as many for each node.
  void set_nodes(TestCase& test, std::int64_t nodes) const {
    if (const std::uint32_t each = test.clients.value_or(0) / test.nodes; each > 0 && test.interval > 0)
      test.clients = each * static_cast<NodeId>(nodes);
    keep_nodes(test, static_cast<NodeId>(nodes), limits_.program);
  }

  /// Many servers refuse to form a cluster of two.
  void find_nodes() {
    std::vector<std::int64_t> values = {2, 3, 4, 5, 6, 7, 8, 9, 12, 16};
    if (limits_.is_expensive) values.erase(values.begin());
    if (!limits_.keeps_nodes && !limits_.needs_all_nodes)
      find({Of::nodes, test_.nodes}, values, 1,
           [this](TestCase& test, std::int64_t nodes) { set_nodes(test, nodes); });
  }

  void shorten_steps() {
    std::vector<Duration> values = {10 * kMillisecond, 300 * kMillisecond, 2 * kSecond, 8 * kSecond,
                                    30 * kSecond};
    const Duration unit = limits_.is_expensive ? kSecond : kMillisecond;
    std::erase_if(values, [unit](Duration value) { return value < unit; });
    for (std::size_t i = 0; i < test_.steps.size(); ++i)
      if (const std::optional<Duration> length = test_.steps[i].length())
        find({.of = Of::length, .fails = *length, .step = test_.steps[i].name}, values, unit,
             [i](TestCase& test, Duration less) { test.steps[i].set_length(less); });
  }

  /// The writes take as long as before. Few writes often pass by chance, so that is no threshold.
  void write_less() {
    constexpr std::int64_t kFew = 50;
    if (std::cmp_less_equal(test_.versions, kFew)) return;
    find({Of::writes, static_cast<std::int64_t>(test_.versions)}, {20, kFew, 150, 400}, 1,
         [end = test_.writes_end()](TestCase& test, std::int64_t less) {
           test = publishing(test, less, end);
         });
    std::erase_if(thresholds_,
                  [&](const Threshold& each) { return each.of == Of::writes && each.passes < kFew; });
  }

  /// Some programs lose versions when they are left alone. A slow program needs the long time, so a shorter
  /// one counts only if the usual one passes.
  void find_quiet() {
    constexpr Duration kUsual = 10 * kSecond;
    const TestCase before = test_;
    const Duration quiet = test_.quiet.value_or(0);
    if (quiet > kUsual &&
        take_changed([](TestCase& test) { test.quiet = Duration{kUsual}; }) == Result::passes)
      find({Of::quiet, quiet, kUsual}, {quiet}, kSecond,
           [](TestCase& test, Duration less) { test.quiet = less; });
    test_ = before;
  }

  /// With distinct deltas, a wrong sum shows which adds it lacks. Only a counter takes this key.
  void make_deltas_distinct() {
    if (test_.versions <= 50 &&
        take(TestCase(test_).set_text("clients", "deltas", "distinct")) == Result::passes)
      thresholds_.push_back({.of = Of::deltas, .passes = 0});
  }

  // ---- The load and the nodes.

  /// So many versions, the last of them at `end`.
  static TestCase publishing(TestCase test, std::int64_t versions, Tick end) {
    test.versions = static_cast<std::uint64_t>(versions);
    test.interval = end / std::max<std::int64_t>(versions, 1);
    return test;
  }

  void stop_writing() {
    if (oracle_.version() == 0) take(publishing(test_, 0, 0));
  }

  void publish_less() {
    std::vector<TestCase> smaller;
    for (const std::uint32_t less : kSizes)
      if (less < test_.versions) smaller.emplace_back(test_).versions = less;
    take_first(smaller);
  }

  /// That number often is the size of some buffer in the program.
  void find_least_versions() {
    constexpr std::uint64_t kFew = 3;
    while (too_few_versions_ + 1 < test_.versions) {
      TestCase smaller = test_;
      smaller.versions =
          too_few_versions_ < kFew ? too_few_versions_ + 1 : (too_few_versions_ + test_.versions) / 2;
      if (take(smaller) != Result::fails) too_few_versions_ = smaller.versions;
    }
  }

  /// Publishes few versions, the last of them at the time of the lost one, since the failure may depend on
  /// that time. Other seeds send the versions to other nodes.
  void publish_less_often() {
    std::vector<TestCase> smaller;
    for (const std::int64_t less : {1, 2, 3})
      for (std::uint64_t i = 0; i < kSeeds && less < oracle_.version(); ++i)
        smaller.emplace_back(publishing(test_, less, test_.interval * oracle_.version())).seed += i;
    take_first(smaller);
  }

  /// Publishes few versions, and leaves more time for each. Some failures need that: a node must know a
  /// version for some time before a kill shows that it forgets everything.
  void go_slower() {
    constexpr Duration kSlower = 3;
    std::vector<TestCase> smaller;
    for (std::int64_t less = 1; less <= 3 && test_.versions > 3; ++less)
      for (Step& step : smaller.emplace_back(publishing(test_, less, kSlower * test_.writes_end())).steps)
        for (Duration* const time : {&step.window.at, &step.window.every}) *time *= kSlower;
    take_first(smaller);
  }

  /// With fewer nodes, the failure may need another seed, and fewer hits.
  void take_fewer_nodes() {
    if (limits_.needs_all_nodes) return;
    std::vector<TestCase> smaller;
    for (const std::uint32_t less : kSizes)
      for (std::uint64_t i = 0; i < kSeeds && less < test_.nodes && (less > 1 || !limits_.is_expensive);
           ++i) {
        set_nodes(smaller.emplace_back(test_), less);
        smaller.back().seed += i;
        TestCase once = smaller.back();
        for (Step& step : once.steps)
          if (step.limit) step.limit = 1;
        if (once != smaller.back()) smaller.push_back(std::move(once));
      }
    take_first(smaller);
  }

  TestCase test_;
  Oracle& oracle_;
  Limits limits_;
  std::vector<Threshold> thresholds_;
  std::map<std::string, Result> known_;  // by their files
  std::uint64_t too_few_versions_ = 0;
};

}  // namespace

Minimal minimize(TestCase failing, Oracle& oracle, const Limits& limits) {
  return Minimizer(std::move(failing), oracle, limits).run();
}

}  // namespace hearsay::search
