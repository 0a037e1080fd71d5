// Renaming, removing, adding or moving one fault changes no draw of another, whatever faults there are.
//
// The tests compare two runs that differ in one fault. They compare each message that both runs send at the
// same instant, so that the same windows are open. Its target must be the same. A fault without memory
// decides only by its own draws. So if it drops a message in one run, it must do the same in the other run,
// unless an earlier fault drops the message there. A fault with memory also decides by earlier messages, and
// the changed fault may decide differently. So messages that such faults drop or delay are not compared. This
// is enough: if an unchanged fault without memory made another draw, it would drop, spare or delay other
// messages.

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "tests/sim/any_scenario.hpp"
#include "tests/sim/listener.hpp"
#include "tests/support/build.hpp"
#include "tests/support/written.hpp"

namespace hearsay::sim {
namespace {

using metrics::Event;
using scenario::Fault;
using scenario::Scenario;

constexpr std::uint64_t kChangedScenarios = testing::kSlowBuild ? 15 : 150;

/// Scenarios with at least two faults.
std::vector<Scenario> scenarios_to_change() {
  std::vector<Scenario> all;
  for (std::uint64_t number = 300'000; all.size() < kChangedScenarios; ++number)
    if (Scenario scenario = testing::written(any_scenario(number)); scenario.faults.size() >= 2)
      all.push_back(std::move(scenario));
  return all;
}

bool remembers(const Scenario& scenario, const Fault& rule) {
  const faults::Kind& kind = faults::kind_of(rule);
  if (kind.on_messages == nullptr) return false;
  const RandomKey key(scenario.seed, "fault " + rule.name);
  const auto fault = kind.on_messages({rule, key, scenario.cluster.nodes, scenario.seed});
  return rule.limit.has_value() || fault->remembers();
}

/// Whether the fault may change a message without dropping it.
bool leaves_a_trace(const Fault& rule) {
  static const std::set<std::string> kinds = {"corrupt", "delay", "drop", "http-error", "reorder", "throttle"};
  return kinds.contains(rule.kind);
}

bool takes_nodes_down(const Fault& rule) { return rule.kind == "kill" || rule.kind == "churn"; }

struct Overheard {
  explicit Overheard(Scenario all) : scenario(std::move(all)), heard(listen(scenario)) {}

  /// The place of the fault that dropped a message. If none did, the number of faults.
  std::size_t taker(const Event& message) const {
    return message.fault == kNoFault ? scenario.faults.size() : std::size_t{message.fault} - 1;
  }
  std::size_t find(const std::string& name) const {
    std::size_t place = 0;
    while (place < scenario.faults.size() && scenario.faults[place].name != name) ++place;
    return place;
  }

  Scenario scenario;
  Listener heard;
};

/// Counts what was compared, so that a test can check that it was enough.
struct Compared {
  std::map<std::string, std::size_t> taken;  // by kind of the fault that dropped them
  std::size_t gone_on = 0;                   // with equal delays and marks
  std::size_t copies = 0;
  std::size_t changes = 0;  // of nodes
};

/// Two runs that differ only in the fault `changed`. One run may lack it, or have it in another place.
class Comparison {
 public:
  Comparison(const Overheard& one, const Overheard& other, const Fault& changed, Compared& compared)
      : one_(one), other_(other), changed_(changed), compared_(compared) {
    for (const Fault& rule : one.scenario.faults)
      if (rule.name == changed.name || remembers(one.scenario, rule)) {
        loose_.insert(rule.name);
        traces_ = traces_ || leaves_a_trace(rule);
      }
    traces_ = traces_ || leaves_a_trace(changed);
  }

  void hold_messages(bool with_copies) {
    for_each_in_both(one_.heard, other_.heard, [&](const Event& here, const Event& there) {
      ASSERT_EQ(here.to, there.to);
      if (here.at != there.at || (here.copy != 0 && !with_copies)) return;
      hold_taker(here, there);
      if (here.fault == kNoFault && there.fault == kNoFault) hold_traces(here, there);
      compared_.copies += here.copy != 0 ? 1 : 0;
    });
  }

  void hold_nodes() {
    if (takes_nodes_down(changed_)) return;
    const auto& here = one_.heard.changes;
    const auto& there = other_.heard.changes;
    const std::size_t both = std::min(here.size(), there.size());
    for (std::size_t i = 0; i < both; ++i) ASSERT_EQ(here[i], there[i]);
    compared_.changes += both;
  }

 private:
  void hold_taker(const Event& here, const Event& there) {
    const std::size_t taker = one_.taker(here);
    if (taker == one_.scenario.faults.size()) return;
    const Fault& rule = one_.scenario.faults[taker];
    if (loose_.contains(rule.name)) return;
    ASSERT_LE(other_.taker(there), other_.find(rule.name)) << rule.name;
    ++compared_.taken[rule.kind];
  }

  void hold_traces(const Event& here, const Event& there) {
    if (traces_) return;
    ASSERT_EQ(here.duration, there.duration);
    ASSERT_EQ(here.marks, there.marks);
    ++compared_.gone_on;
  }

  const Overheard& one_;
  const Overheard& other_;
  const Fault& changed_;
  Compared& compared_;
  std::set<std::string> loose_;  // faults that are not compared
  bool traces_ = false;          // whether one of them may leave traces
};

enum class Places { kept, changed };

void compare(const Overheard& one, const Overheard& other, const Fault& changed, Places places,
             Compared& compared) {
  SCOPED_TRACE("seed " + std::to_string(one.scenario.seed) + ", " + changed.name);
  Comparison here(one, other, changed, compared);
  here.hold_messages(places == Places::kept);
  Comparison(other, one, changed, compared).hold_messages(places == Places::kept);
  if (places == Places::kept) here.hold_nodes();
}

/// In a slow build there is time for only a few scenarios, and these may lack some kinds of fault.
void expect_much(const Compared& compared, Places places) {
  if (testing::kSlowBuild) return;
  constexpr std::size_t kMuch = kChangedScenarios / 2;
  for (const char* kind : {"drop", "partition", "reset"}) {
    const auto taken = compared.taken.find(kind);
    EXPECT_GT(taken == compared.taken.end() ? 0 : taken->second, kMuch) << kind;
  }
  EXPECT_GT(compared.gone_on, kMuch);
  if (places == Places::changed) return;
  EXPECT_GT(compared.copies, kMuch);
  EXPECT_GT(compared.changes, kMuch);
}

TEST(ChangedFault, UnderAnotherNameChangesNoDrawOfAnotherFault) {
  Compared compared;
  for (const Scenario& scenario : scenarios_to_change()) {
    const Overheard overheard(scenario);
    for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
      Scenario renamed = scenario;
      renamed.faults[i].name = "another name";
      compare(overheard, Overheard(renamed), scenario.faults[i], Places::kept, compared);
    }
  }
  expect_much(compared, Places::kept);
}

/// Adding a fault is the reverse of removing it, so one comparison tests both.
TEST(ChangedFault, AddedOrRemovedChangesNoDrawOfAnotherFault) {
  Compared compared;
  for (const Scenario& scenario : scenarios_to_change()) {
    const Overheard overheard(scenario);
    for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
      Scenario without = scenario;
      without.faults.erase(without.faults.begin() + static_cast<std::ptrdiff_t>(i));
      compare(overheard, Overheard(without), scenario.faults[i], Places::kept, compared);
    }
  }
  expect_much(compared, Places::kept);
}

/// Copies are not compared: only faults after the one that made a copy judge it, so its place matters.
TEST(ChangedFault, InAnotherPlaceChangesNoDrawOfAnyFault) {
  const Fault none;
  Compared compared;
  for (const Scenario& scenario : scenarios_to_change()) {
    Scenario moved = scenario;
    std::rotate(moved.faults.begin(), moved.faults.begin() + 1, moved.faults.end());
    compare(Overheard(scenario), Overheard(moved), none, Places::changed, compared);
  }
  expect_much(compared, Places::changed);
}

}  // namespace
}  // namespace hearsay::sim
