#include "testgen/minimize.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <utility>

#include "scenario/groups.hpp"
#include "testgen/candidates.hpp"
#include "testgen/renumber.hpp"
#include "testgen/thresholds.hpp"

namespace hearsay::testgen {
namespace {

using Result = Oracle::Result;

constexpr std::uint64_t kSeeds = 4;  // to try if a smaller run needs other random numbers
constexpr std::array<std::uint32_t, 15> kSizes = {1,  2,  3,  4,   5,   7,     10,    15,
                                                  20, 30, 50, 100, 300, 1'000, 10'000};

bool ends_round(const TestStep& step) { return step.effect == scenario::Effect::settles; }

/// Lets a run of servers end with its steps, and its writes soon after them.
void trim_end(TestCase& test) {
  const Duration end = test.steps_end();
  if (test.interval > 0)
    test.versions =
        std::min(test.versions, static_cast<std::uint64_t>((end + 15 * kSecond) / test.interval + 1));
  if (test.length > end) test.length = kSecond;
}

/// Takes out the steps after `from` and up to `to`. The later ones come that much sooner.
void cut_out(TestCase& test, Tick from, Tick to) {
  std::erase_if(test.steps, [&](const TestStep& step) { return from < step.at() && step.at() <= to; });
  for (TestStep& step : test.steps)
    if (step.at() > to) step.set_at(step.at() - (to - std::max<Tick>(from, 0)));
  trim_end(test);
}

/// When the rounds end that another one follows, after -1 for the start.
std::vector<Tick> ends_of_rounds(const TestCase& test) {
  Tick last = 0;
  for (const TestStep& step : test.steps)
    if (!ends_round(step)) last = std::max(last, step.at());
  std::vector<Tick> ends = {-1};
  for (const TestStep& step : test.steps)
    if (ends_round(step) && step.at() < last) ends.push_back(step.at());
  std::ranges::sort(ends);
  return ends;
}

/// Takes out the whole seconds before and between the steps in which nothing acts.
TestCase without_gaps(const TestCase& test) {
  TestCase sooner = test;
  std::ranges::stable_sort(sooner.steps, {}, &TestStep::at);
  Duration saved = 0;
  Duration busy = 0;
  for (TestStep& step : sooner.steps) {
    saved += std::max<Duration>((step.at() - busy) / kSecond - 2, 0) * kSecond;
    busy = std::max(busy, step.end(test.nodes));
    step.set_at(step.at() - saved);
  }
  trim_end(sooner);
  return saved > 0 || sooner.versions < test.versions || sooner.length < test.length ? sooner : test;
}

/// Some of the nodes of a step, each of which may stand for all. Nodes with a role are mostly the later ones.
std::vector<NodeId> single_nodes(const TestStep& step, NodeId all) {
  if (step.traits().nodes == nullptr) return {};
  const scenario::Selector& nodes = *step.traits().nodes;
  if (nodes.drawn_anew() || (nodes.ranges.size() == 1 && nodes.ranges[0].first == nodes.ranges[0].last))
    return {};
  std::vector<NodeId> some;
  for (NodeId i = 0; i < all; ++i)
    if (const NodeId node = nodes.role.empty() ? i : all - 1 - i;
        nodes.ranges.empty() || scenario::selects(nodes, node))
      some.push_back(node);
  return some;
}

class Minimizer {
 public:
  Minimizer(TestCase failing, Oracle& oracle, const MinimizerLimits& limits)
      : candidates_(std::move(failing), oracle, limits.program), oracle_(oracle), limits_(limits) {}

  MinimalTestCase run() {
    keep_last_rounds();
    remove_rounds();
    oracle_.advanced(0.2);
    limits_.is_expensive ? make_cheaper() : make_simpler();
    oracle_.advanced(0.8);
    MinimalTestCase found = {test_, thresholds_.found(), test_.steps};
    for (std::string before; std::exchange(before, test_.toml()) != test_.toml();) polish();
    if (limits_.is_expensive && found.test != test_ && !oracle_.is_spent()) {
      thresholds_.find_again();  // a report shows them beside the smallest run
      return {test_, thresholds_.found(), test_.steps};
    }
    found.test = test_;
    return found;
  }

 private:
  using Change = Candidates::Change;

  /// The passes for expensive runs. What makes the next runs cheaper comes first.
  void make_cheaper() {
    stop_writing();
    remove_kinds();
    remove_steps();
    oracle_.advanced(0.5);
    close_gaps();
    thresholds_.write_less();
    thresholds_.find_nodes();
    remove_steps();
    oracle_.advanced(0.65);
    make_milder();
    thresholds_.try_defaults();
    thresholds_.shorten_steps();
  }

  /// The passes for cheap runs.
  void make_simpler() {
    remove_kinds();
    remove_steps();
    oracle_.advanced(0.4);
    if (!limits_.has_thresholds) return;
    begin_immediately();
    thresholds_.try_defaults();
    thresholds_.find_nodes();
    make_milder();
    thresholds_.shorten_steps();
    thresholds_.write_less();
    thresholds_.find_recovery_period();
    thresholds_.make_deltas_distinct();
  }

  /// The passes that also change seeds and times, so they give no thresholds.
  void polish() {
    if (limits_.is_expensive) {
      take_fewer_nodes();
      remove_steps();
      find_least_versions();
      publish_less_often();
      close_gaps();
    } else {
      remove_steps();
      hit_less();
      publish_less();
      publish_less_often();
      go_slower();
      take_fewer_nodes();
    }
  }

  // ---- Steps.

  /// Tries the round that fails alone, since the earlier ones seldom matter; and then the last 2, 4, 8
  /// rounds. The round alone is cheap, and begins in another state, so it also gets other seeds.
  void keep_last_rounds() {
    const std::vector<Tick> ends = ends_of_rounds(test_);
    std::vector<TestCase> shorter;
    for (std::size_t kept = 1; kept < ends.size(); kept *= 2)
      for (std::uint64_t i = 0; i < (kept == 1 ? kSeeds - 1 : 1); ++i) {
        cut_out(shorter.emplace_back(test_), -1, ends[ends.size() - kept]);
        shorter.back().seed += i;
      }
    candidates_.take_first(shorter);
  }

  /// Tries without each earlier round. The latest comes first, so the others keep their times.
  void remove_rounds() {
    const std::vector<Tick> ends = ends_of_rounds(test_);
    std::vector<Change> changes;
    for (std::size_t i = ends.size() - 1; i > 0; --i)
      changes.emplace_back([from = ends[i - 1], to = ends[i]](TestCase& test) { cut_out(test, from, to); });
    candidates_.take_each(changes);
  }

  /// Takes out all steps of one kind at a time, the most frequent first. A long list has many kinds, and a
  /// bug needs few. Each action is a kind of its own.
  void remove_kinds() {
    constexpr std::ptrdiff_t kMinSteps = 3;
    constexpr std::size_t kMinKinds = 6;  // of fewer, most are needed
    const auto kind_of = [](const TestStep& step) {
      return step.effect == scenario::Effect::requests ? scenario::action_of(step) : step.kind;
    };
    std::map<std::string, std::ptrdiff_t> counts;
    for (const TestStep& step : test_.steps) ++counts[kind_of(step)];
    std::multimap<std::ptrdiff_t, std::string, std::greater<>> kinds;
    for (const auto& [kind, count] : counts)
      if (count >= kMinSteps && counts.size() >= kMinKinds) kinds.emplace(count, kind);
    std::vector<Change> changes;
    for (const auto& [count, kind] : kinds)
      changes.emplace_back([&, &name = kind](TestCase& test) {
        std::erase_if(test.steps, [&](const TestStep& step) { return kind_of(step) == name; });
      });
    candidates_.take_each(changes);
  }

  /// Takes out all steps, then halves, quarters and so on. It begins at the end, which may follow the
  /// failure.
  void remove_steps() {
    for (auto size = std::ssize(test_.steps); size > 0;
         size = size == 1 ? 0 : (std::min(size, std::ssize(test_.steps)) + 1) / 2)
      for (auto end = std::ssize(test_.steps); end > 0;) {
        std::vector<TestCase> smaller;
        for (auto last = end; last > 0; last -= size) {
          std::vector<TestStep>& steps = smaller.emplace_back(test_).steps;
          steps.erase(steps.begin() + std::max<std::ptrdiff_t>(last - size, 0), steps.begin() + last);
        }
        const std::vector<Result> results = candidates_.take_first(smaller);
        end -= size * (std::ranges::find(results, Result::fails) - results.begin() + 1);
      }
  }

  void close_gaps() { candidates_.take(without_gaps(test_)); }

  /// Tries what each kind calls milder, one node in the place of several or of a role, all traffic in the
  /// place of a part, and a fixed time in the place of a line of the log.
  void make_milder() {
    constexpr std::size_t kMaxNodes = 5;
    std::vector<Change> changes;
    for (std::size_t i = 0; i < test_.steps.size(); ++i) {
      const auto add = [&](auto change) {
        changes.emplace_back([i, change](TestCase& test) { change(test.steps[i]); });
      };
      for (const auto& milder : test_.steps[i].declaration->milder)
        if (test_.steps[i].has(milder.first))
          add([&milder](TestStep& step) { step.set(milder.first, milder.second); });
      if (test_.steps[i].limit > 1U) add([](TestStep& step) { step.limit = 1; });
      add([](TestStep& step) {
        step.protocol.clear();
        step.port = 0;
        step.opened_by = {};
      });
      add([](TestStep& step) { step.when.reset(); });
      for (std::size_t index = 0; index < kMaxNodes; ++index)
        add([index, all = test_.nodes](TestStep& step) {
          if (const std::vector<NodeId> some = single_nodes(step, all); index < some.size())
            step.set("nodes", scenario::Selector::of_nodes({some[index]}));
        });
    }
    candidates_.take_each(changes);
  }

  /// A fault that is open before the first write that it hits would seem to need more time than it does.
  void begin_immediately() {
    if (test_.steps.size() != 1 || test_.steps[0].window.length == kNever) return;
    TestCase sooner = test_;
    sooner.steps[0].set_at(0);
    sooner.interval = std::min(sooner.interval, kMillisecond);
    candidates_.take(sooner);
  }

  /// Makes each step begin at once, and hit with certainty but only a few times.
  void hit_less() {
    for (std::size_t i = 0; i < test_.steps.size(); ++i) {
      candidates_.take_each({[i](TestCase& test) { test.steps[i].set_at(test.warmup); }});
      TestCase limited = test_;
      if (limited.steps[i].has("probability")) limited.steps[i].set("probability", 1.0);
      std::vector<TestCase> smaller;
      for (const std::uint64_t limit : {1U, 2U, 3U, 5U, 10U})
        if (limit < limited.steps[i].limit.value_or(kNever))
          smaller.emplace_back(limited).steps[i].limit = limit;

      candidates_.take_first(smaller);
    }
  }

  // ---- The load and the nodes.

  void stop_writing() {
    if (oracle_.version() == 0) candidates_.take(publishing(test_, 0, 0));
  }

  void publish_less() {
    std::vector<TestCase> smaller;
    for (const std::uint32_t less : kSizes)
      if (less < test_.versions) smaller.emplace_back(test_).versions = less;
    candidates_.take_first(smaller);
  }

  /// That number often is the size of some buffer in the program.
  void find_least_versions() {
    constexpr std::uint64_t kFew = 3;
    while (too_few_versions_ + 1 < test_.versions) {
      TestCase smaller = test_;
      smaller.versions =
          too_few_versions_ < kFew ? too_few_versions_ + 1 : (too_few_versions_ + test_.versions) / 2;
      if (candidates_.take(smaller) != Result::fails) too_few_versions_ = smaller.versions;
    }
  }

  /// Publishes few versions, the last of them at the time of the lost one, since the failure may depend on
  /// that time. Other seeds send the versions to other nodes.
  void publish_less_often() {
    std::vector<TestCase> smaller;
    for (const std::int64_t less : {1, 2, 3})
      for (std::uint64_t i = 0; i < kSeeds && less < oracle_.version(); ++i)
        smaller.emplace_back(publishing(test_, less, test_.interval * oracle_.version())).seed += i;
    candidates_.take_first(smaller);
  }

  /// Publishes few versions, and leaves more time for each. Some failures need that: a node must know a
  /// version for some time before a kill shows that it forgets everything.
  void go_slower() {
    constexpr Duration kSlower = 3;
    std::vector<TestCase> smaller;
    for (std::int64_t less = 1; less <= 3 && test_.versions > 3; ++less)
      for (TestStep& step : smaller.emplace_back(publishing(test_, less, kSlower * test_.writes_end())).steps)
        for (Duration* const time : {&step.window.at, &step.window.every}) *time *= kSlower;
    candidates_.take_first(smaller);
  }

  /// With fewer nodes, the failure may need another seed, and fewer hits.
  void take_fewer_nodes() {
    if (limits_.needs_all_nodes) return;
    std::vector<TestCase> smaller;
    for (const std::uint32_t less : kSizes)
      for (std::uint64_t i = 0; i < kSeeds && less < test_.nodes && (less > 1 || !limits_.is_expensive);
           ++i) {
        keep_nodes(smaller.emplace_back(test_), less, limits_.program);
        smaller.back().seed += i;
        TestCase once = smaller.back();
        for (TestStep& step : once.steps)
          if (step.limit) step.limit = 1;
        if (once != smaller.back()) smaller.push_back(std::move(once));
      }
    candidates_.take_first(smaller);
  }

  Candidates candidates_;
  const TestCase& test_ = candidates_.test();
  Oracle& oracle_;
  MinimizerLimits limits_;
  Thresholds thresholds_{candidates_, limits_};
  std::uint64_t too_few_versions_ = 0;
};

}  // namespace

MinimalTestCase minimize(TestCase failing, Oracle& oracle, const MinimizerLimits& limits) {
  return Minimizer(std::move(failing), oracle, limits).run();
}

}  // namespace hearsay::testgen
