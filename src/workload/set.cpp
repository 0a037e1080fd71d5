#include "workload/set.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <vector>

#include "workload/blame.hpp"
#include "workload/flaws.hpp"
#include "workload/shown.hpp"
#include "workload/stable_latency.hpp"
#include "workload/writes.hpp"

namespace hearsay::workload {
namespace {

/// The value of a version is its slot.
class Set final : public Writes {
 public:
  using Writes::Writes;

  /// Most programs send values under the keys that clients use. If not, any number may be a value that the
  /// sender knows.
  std::vector<Slot> sent(NodeId from, const Json& body) override {
    history().sent(from, cluster().now());
    std::vector<Slot> told;
    bool has_others = false;
    for (const std::string_view key : {context().kind.words.value, context().kind.words.result})
      if (const auto found = body.find(key); found != body.end())
        has_others |= !add_values(*found, from, told);
    if (told.empty()) has_others = !add_values(body, from, told);
    if (has_others && !told.empty()) history().doubt_hints();
    std::ranges::sort(told);
    told.erase(std::unique(told.begin(), told.end()), told.end());
    share_messages_ |= told.size() > 1;
    return told;
  }

  Spread spread() const override {
    Spread spread = Writes::spread();
    spread.share_fate = share_messages_ || (history().nodes() > 1 && !history().hints_fit());
    return spread;
  }

  measure::MaelstromFigures figures() const override {
    measure::MaelstromFigures figures = Writes::figures();
    const std::vector<NodeId> nodes = judged();
    std::vector<Slot> stable;
    for (Slot slot = 0; slot < history().versions() && !nodes.empty(); ++slot) {
      if (!history().is_acknowledged(slot)) continue;
      if (lacking(slot, nodes).empty())
        stable.push_back(slot);
      else
        ++figures.lost;
    }
    stable_latency_.add_to(figures, stable, history());
    return figures;
  }

 private:
  /// The slot of a value that a client wrote. Some languages write 1.0.
  std::optional<Slot> slot_of(const Json& value) const {
    if (!value.is_number()) return {};
    const auto number = value.get<double>();
    if (number < 0 || number >= history().versions() || number != std::floor(number)) return {};
    return static_cast<Slot>(number);
  }

  /// Adds every number in `json` that is a value which the node may know. Returns whether all numbers are,
  /// except the ids of messages.
  bool add_values(const Json& json, NodeId node, std::vector<Slot>& slots) const {
    if (const std::optional<Slot> slot = slot_of(json); slot && history().may_know(*slot, node)) {
      slots.push_back(*slot);
      return true;
    }
    bool are_values = !json.is_number();
    if (json.is_array())
      for (const Json& item : json) are_values &= add_values(item, node, slots);
    if (json.is_object())
      for (const auto& [key, item] : json.get_ref<const Json::object_t&>())
        if (key != "msg_id" && key != "in_reply_to") are_values &= add_values(item, node, slots);
    return are_values;
  }

  /// Go writes an empty list as null.
  bool is_readable(const Json& result) const override { return result.is_array() || result.is_null(); }

  std::vector<bool> shown_by(const Read& read, const Json& result) override {
    constexpr std::size_t kMostShown = 100;
    std::vector<bool> held(history().versions());
    std::string wrong;
    for (const Json& value : result) {
      const std::optional<Slot> slot = slot_of(value);
      if (wrong.empty() && (!slot || held[*slot]))
        wrong = value.dump().substr(0, kMostShown) + (slot ? " more than once" : ", which nobody wrote");
      if (slot) held[*slot] = true;
    }
    if (!wrong.empty())
      cluster().blame(read.node, "answered \"read\" with a list that has " + wrong, kWrongValue);
    if (read.by != Read::By::sampler) stable_latency_.read(held, read.asked, cluster().now());
    return held;
  }

  void went_back(const Read& read, Slot slot) override {
    warn({.text = fmt::format("reads go backwards: node {} served the value {} at {}, but not at {}",
                              read.node, slot, shown_time(history().trail(slot, read.node).kept),
                              shown_time(cluster().now())),
          .flaw = kReadsGoBack,
          .version = Version{slot} + 1,
          .node = read.node,
          .at = cluster().now()});
  }

  void find_lacks(const std::vector<NodeId>& nodes, measure::Programs& found) const override {
    const Blame blame(context(), history());
    for (Slot slot = 0; slot < history().versions(); ++slot) {
      if (!history().is_acknowledged(slot)) continue;
      const std::vector<NodeId> without = lacking(slot, nodes);
      found.lacking += without.size();
      if (without.size() == nodes.size())
        found.gone.push_back(blame.why_gone(slot));
      else if (!without.empty())
        found.missing.push_back(blame.why_missing(slot, without));
    }
  }

  StableLatency stable_latency_;
  bool share_messages_ = false;  // some message seemed to tell several versions
};

}  // namespace

std::unique_ptr<Workload> make_set(const Context& context) { return std::make_unique<Set>(context); }

}  // namespace hearsay::workload
