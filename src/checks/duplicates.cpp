// Within one life, a node delivers each version once.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/shown.hpp"
#include "checks/check.hpp"
#include "checks/flaws.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kDuplicates = "duplicates";

class Duplicates final : public Check {
 public:
  explicit Duplicates(const Context& context)
      : context_(context), holdings_(context.history.holdings()), shown_(holdings_.nodes()) {}

  void observe(const history::Record& record) override {
    if (const auto* change = history::going_down(record)) forget(change->node);
    if (const auto* follows = std::get_if<history::Subscription>(&record))
      forget(follows->node);  // it may be told all anew
    if (const auto* finding = std::get_if<metrics::Finding>(&record))
      has_strays_ |= finding->flaw.kind == kStrayNumber.kind;
    const auto* sample = std::get_if<history::Sample>(&record);
    if (sample == nullptr) return;
    if (sample->is_whole) takes_any_number_ ? shown_[sample->node].clear() : forget(sample->node);
    for (const Slot slot : sample->versions) {
      Shown& own =
          shown_[sample->node].try_emplace(slot, Shown{sample->node, slot, sample->at}).first->second;
      ++own.times;
      own.last = sample->at;
    }
  }

  /// A pattern may fit each delivery in several lines. So only a version counts that shows more often than
  /// others.
  void conclude(metrics::Programs& found) const override {
    std::array<Range, 2> ranges = ranges_;
    for (const auto& of_node : shown_) add(of_node, ranges);
    if (takes_any_number_ && has_strays_)
      return found.cannot_judge(kDuplicates, "\"read\" also finds numbers that are not writes");
    for (const auto& [least, most] : ranges) {
      if (most.times <= least || (takes_any_number_ && !has_several())) continue;
      const std::string often = most.times / least == 2 ? "twice" : "more than once";
      return found.add(
          kDuplicates,
          {.text = fmt::format(
               "node {} delivers version {} {}: \"read\" shows it {} times {}, and others only {}", most.node,
               most.slot + 1, often, most.times,
               most.first == most.last
                   ? "at " + shown_time(most.last)
                   : fmt::format("from {} to {}", shown_time(most.first), shown_time(most.last)),
               least == 1 ? "once" : fmt::format("{} times", least)),
           .flaw = {"delivers-twice", "a node should detect a duplicate write, however late it comes"},
           .version = Version{most.slot} + 1,
           .node = most.node,
           .at = most.last,
           .scope = {.until = most.last}});
    }
  }

 private:
  struct Shown {
    NodeId node = 0;
    Slot slot = 0;
    Tick first = 0;
    Tick last = 0;
    std::uint32_t times = 0;
  };

  struct Range {
    std::uint32_t least = std::numeric_limits<std::uint32_t>::max();
    Shown most = {};
  };

  /// The node that took a write may say more about it than the others.
  void add(const std::map<Slot, Shown>& all, std::array<Range, 2>& ranges) const {
    for (const auto& [slot, own] : all) {
      Range& range = ranges.at(holdings_.write(slot).node == own.node ? 1 : 0);
      range.least = std::min(range.least, own.times);
      if (own.times > range.most.times) range.most = own;
    }
  }

  /// A pattern for any number may also fit a count or the id of a node. But these do not make several
  /// versions show again in the last answer of a node.
  bool has_several() const {
    constexpr std::ptrdiff_t kSeveral = 3;
    return std::ranges::any_of(shown_, [](const std::map<Slot, Shown>& all) {
      return std::ranges::count_if(all, [](const auto& each) { return each.second.times > 1; }) >= kSeveral;
    });
  }

  void forget(NodeId node) { add(std::exchange(shown_[node], {}), ranges_); }

  Context context_;
  const history::Holdings& holdings_;
  std::vector<std::map<Slot, Shown>> shown_;  // by node: in its last whole read, or since it is followed
  std::array<Range, 2> ranges_;
  bool takes_any_number_ = context_.scenario.programs.server.value().read.value().takes_any_number;
  bool has_strays_ = false;
};

/// The wire has each copy that the network made.
bool can_show_duplicates(const scenario::Scenario& scenario) {
  const std::optional<scenario::Server>& server = scenario.programs.server;
  return server && server->read && scenario.publish.versions > 0 && !scenario::is_map(scenario) &&
         server->read->form != scenario::Ask::Form::wire;
}

}  // namespace

Kind duplicates() {
  return {.name = "duplicates",
          .figures = {wished(
              kDuplicates, "1 if a server delivers a write more than once in one incarnation",
              "no write is delivered twice", "Node {node} delivers version {version} twice",
              "this needs a server whose \"read\" shows only writes, and is neither \"wire\" nor a map")},
          .applies = can_show_duplicates,
          .make = make<Duplicates>,
          .subject = "versions that come twice"};
}

}  // namespace hearsay::checks
