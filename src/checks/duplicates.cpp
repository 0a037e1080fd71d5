// Checks that a node delivers each write only once within one incarnation.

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

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kDuplicates = "duplicates";

class Duplicates final : public Check {
 public:
  explicit Duplicates(const Context& context) : Check(context), shown_(observed_.nodes()) {}

  void observe(const history::HistoryEvent& record) override {
    if (const auto* change = history::going_down(record)) forget(change->node);
    // A new subscription may replay all writes.
    if (const auto* follows = std::get_if<history::Subscription>(&record)) forget(follows->node);
    if (const auto* finding = std::get_if<metrics::Finding>(&record))
      has_strays_ |= finding->kind.name == kStrayNumber.name;
    const auto* sample = std::get_if<history::Sample>(&record);
    if (sample == nullptr || sample->is_implied) return;
    if (sample->is_complete) takes_any_number_ ? shown_[sample->node].clear() : forget(sample->node);
    std::map<VersionIndex, Shown>& all = shown_[sample->node];
    Instant& instant = instants_[sample->node];
    if (instant.at != sample->at) instant = {sample->at};
    for (const VersionIndex index : sample->versions) {
      Shown& own = all.try_emplace(index, Shown{sample->node, index, sample->at}).first->second;
      const bool is_repeated = ++own.times > 1 && own.last != sample->at;
      own.last = sample->at;
      if (is_repeated && ++instant.repeated == all.size() && all.size() > 1) ++full_states_;
    }
  }

  /// The pattern of `read` may match several log lines for each delivery. So a write counts as duplicated
  /// only if it shows more often than other writes do.
  void conclude(metrics::ProgramResult& run_result) const override {
    constexpr std::uint64_t kOften = 3;
    if (full_states_ >= kOften)
      return run_result.cannot_evaluate(kDuplicates, "\"read\" shows all writes of a node again and again");
    std::array<Range, 2> ranges = ranges_;
    for (const auto& of_node : shown_) add(of_node, ranges);
    if (takes_any_number_ && has_strays_)
      return run_result.cannot_evaluate(kDuplicates, "\"read\" also finds numbers that are not writes");
    for (const auto& [min, max] : ranges) {
      if (max.times <= min || (takes_any_number_ && !has_several())) continue;
      const std::string often = max.times / min == 2 ? "twice" : "more than once";
      return run_result.add(
          kDuplicates,
          {.text = fmt::format(
               "node {} delivered write {} {}: \"read\" showed it {} times {}, but showed another write only "
               "{}",
               max.node, max.index + 1, often, max.times,
               max.first == max.last
                   ? "at " + format_time(max.last)
                   : fmt::format("between {} and {}", format_time(max.first), format_time(max.last)),
               min == 1 ? "once" : fmt::format("{} times", min)),
           .kind = {"delivers-twice", "a node should detect a duplicate write, however late it comes"},
           .version = Version{max.index} + 1,
           .node = max.node,
           .at = max.last,
           .scope = {.until = max.last}});
    }
  }

 private:
  struct Shown {
    NodeId node = 0;
    VersionIndex index = 0;
    Tick first = 0;
    Tick last = 0;
    std::uint32_t times = 0;
  };

  struct Instant {
    Tick at = kNever;
    // The number of writes that the node had shown earlier, and shows again at this instant.
    std::size_t repeated = 0;
  };

  struct Range {
    std::uint32_t min = std::numeric_limits<std::uint32_t>::max();
    Shown max = {};
  };

  /// Updates `ranges`, the least and the greatest number of times that a write was shown, with the counts of
  /// one node. Writes that the node accepted itself have a separate range, since it may log more about them
  /// than the other nodes do.
  void add(const std::map<VersionIndex, Shown>& all, std::array<Range, 2>& ranges) const {
    for (const auto& [index, own] : all) {
      Range& range = ranges.at(observed_.write(index).node == own.node ? 1 : 0);
      range.min = std::min(range.min, own.times);
      if (own.times > range.max.times) range.max = own;
    }
  }

  /// Whether some node currently shows several writes more than once. A pattern that accepts any number may
  /// also match a counter or a node id, but those would not make several writes look duplicated.
  bool has_several() const {
    constexpr std::ptrdiff_t kSeveral = 3;
    return std::ranges::any_of(shown_, [](const std::map<VersionIndex, Shown>& all) {
      return std::ranges::count_if(all, [](const auto& each) { return each.second.times > 1; }) >= kSeveral;
    });
  }

  void forget(NodeId node) { add(std::exchange(shown_[node], {}), ranges_); }

  // By node: the writes in its latest complete read, or since its subscription began.
  std::vector<std::map<VersionIndex, Shown>> shown_;
  std::vector<Instant> instants_{shown_.size()};  // By node: the latest instant at which it showed a write.
  std::uint64_t full_states_ = 0;  // How often a node has shown all its writes again at one instant.
  std::array<Range, 2> ranges_;
  bool takes_any_number_ = context_.scenario.programs.server.value().read.value().takes_any_number;
  bool has_strays_ = false;
};

/// Whether the check applies. A `read` of the form `wire` watches packets, so it would also see each
/// duplicate that the network has made.
bool can_show_duplicates(const scenario::Scenario& scenario) {
  const std::optional<scenario::Server>& server = scenario.programs.server;
  return server && server->read && scenario.publish.versions > 0 && !scenario::is_map(scenario) &&
         server->read->form != scenario::RequestSpec::Form::wire;
}

}  // namespace

Kind duplicates() {
  return {.name = "duplicates",
          .metrics = {advisory(
              kDuplicates, "1 if a server delivers a write more than once in one incarnation",
              "no write is delivered twice", "Node {node} delivers write {version} twice",
              "this needs a server whose \"read\" shows only writes, and is neither \"wire\" nor a map")},
          .applies = can_show_duplicates,
          .make = make<Duplicates>,
          .subject = "versions that come twice"};
}

}  // namespace hearsay::checks
