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

// How many seeds to try, since a smaller run may fail only with other random numbers.
constexpr std::uint64_t kSeeds = 4;
constexpr std::array<std::uint32_t, 15> kSizes = {1,  2,  3,  4,   5,   7,     10,    15,
                                                  20, 30, 50, 100, 300, 1'000, 10'000};

bool ends_round(const TestStep& step) { return step.effect == scenario::Effect::settles; }

/// Shortens a test case so that it ends with its last step, and its writes end at most 15 s later.
void trim_end(TestCase& test) {
  const Duration end = test.steps_end();
  if (test.interval > 0)
    test.versions =
        std::min(test.versions, static_cast<std::uint64_t>((end + 15 * kSecond) / test.interval + 1));
  if (test.length > end) test.length = kSecond;
}

/// Removes the steps that begin after `from` and no later than `to`, and moves the later steps up to close
/// the gap.
void cut_out(TestCase& test, Tick from, Tick to) {
  std::erase_if(test.steps, [&](const TestStep& step) { return from < step.at() && step.at() <= to; });
  for (TestStep& step : test.steps)
    if (step.at() > to) step.set_at(step.at() - (to - std::max<Tick>(from, 0)));
  trim_end(test);
}

/// Returns -1, which stands for the start of the run, followed by the end time of each round except the last.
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

/// Returns `test` with the idle time before and between its steps cut to about two seconds each.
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

/// Returns the single nodes to try in place of a step's node selector. For a role they come in descending
/// order, since nodes with a role usually have high ids.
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
      // The thresholds (how large each quantity must be for the failure to occur) were measured before
      // `polish` changed the test case. The report shows them beside the smallest run, so measure them again.
      thresholds_.find_again();
      return {test_, thresholds_.found(), test_.steps};
    }
    found.test = test_;
    return found;
  }

 private:
  using Change = Candidates::Change;

  /// The shrinking passes for expensive runs. The passes that make later runs cheaper come first.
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

  /// The shrinking passes for cheap runs.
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

  /// The shrinking passes that also change seeds and timings. They record no thresholds, since a threshold
  /// holds only for one seed.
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

  /// Tries the last round alone, since earlier rounds seldom matter, and then the last 2, 4, 8, ... rounds.
  /// The single round also gets other seeds, since it is cheap and now starts from a different cluster state.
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

  /// Tries removing each round but the last. It goes backwards, so that the rounds still to be tried keep
  /// their times.
  void remove_rounds() {
    const std::vector<Tick> ends = ends_of_rounds(test_);
    std::vector<Change> changes;
    for (std::size_t i = ends.size() - 1; i > 0; --i)
      changes.emplace_back([from = ends[i - 1], to = ends[i]](TestCase& test) { cut_out(test, from, to); });
    candidates_.take_each(changes);
  }

  /// Tries removing all steps of one kind at a time, the most frequent kind first. A long test case has many
  /// kinds, and a bug needs few of them. Each operator action counts as a separate kind.
  void remove_kinds() {
    constexpr std::ptrdiff_t kMinSteps = 3;
    constexpr std::size_t kMinKinds = 6;  // With fewer kinds than this, most of them are needed.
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

  /// Tries removing all steps, then halves, quarters and so on. It starts at the end, since the last steps
  /// may come after the failure.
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

  /// Tries to simplify each step in these ways: the milder parameter values that its kind of fault declares,
  /// only one hit, all traffic instead of one protocol or port, a constant start time instead of a trigger on
  /// a log line, and one node instead of several or of a role.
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

  /// If only one fault is left, tries starting it and the writes at time 0. If a fault begins long before the
  /// first write that it affects, the shortest failing length would include that idle time.
  void begin_immediately() {
    if (test_.steps.size() != 1 || test_.steps[0].window.length == kNever) return;
    TestCase sooner = test_;
    sooner.steps[0].set_at(0);
    sooner.interval = std::min(sooner.interval, kMillisecond);
    candidates_.take(sooner);
  }

  /// Tries to make each step begin immediately, and hit with probability 1 but only a few times.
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
    if (oracle_.version() == 0) candidates_.take(with_writes(test_, 0, 0));
  }

  void publish_less() {
    std::vector<TestCase> smaller;
    for (const std::uint32_t less : kSizes)
      if (less < test_.versions) smaller.emplace_back(test_).versions = less;
    candidates_.take_first(smaller);
  }

  /// Finds the smallest number of writes that still fails. That number often reveals the size of a buffer in
  /// the program.
  void find_least_versions() {
    constexpr std::uint64_t kFew = 3;
    while (too_few_versions_ + 1 < test_.versions) {
      TestCase smaller = test_;
      smaller.versions =
          too_few_versions_ < kFew ? too_few_versions_ + 1 : (too_few_versions_ + test_.versions) / 2;
      if (candidates_.take(smaller) != Result::fails) too_few_versions_ = smaller.versions;
    }
  }

  /// Tries one to three writes, the last of them at the time of the lost write, since the failure may depend
  /// on that time. It also tries other seeds, which send the writes to other nodes.
  void publish_less_often() {
    std::vector<TestCase> smaller;
    for (const std::int64_t less : {1, 2, 3})
      for (std::uint64_t i = 0; i < kSeeds && less < oracle_.version(); ++i)
        smaller.emplace_back(with_writes(test_, less, test_.interval * oracle_.version())).seed += i;
    candidates_.take_first(smaller);
  }

  /// Tries one to three writes in a run that is three times slower. Some failures need the time: a node must
  /// have held a write for a while before a kill can show that it forgets the write.
  void go_slower() {
    constexpr Duration kSlower = 3;
    std::vector<TestCase> smaller;
    for (std::int64_t less = 1; less <= 3 && test_.versions > 3; ++less)
      for (TestStep& step :
           smaller.emplace_back(with_writes(test_, less, kSlower * test_.writes_end())).steps)
        for (Duration* const time : {&step.window.at, &step.window.every}) *time *= kSlower;
    candidates_.take_first(smaller);
  }

  /// Tries smaller clusters. Each size also gets other seeds, and a variant in which each fault that has a
  /// `limit` on its hits gets a limit of 1, since the failure may need either.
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
