#include "workload/set.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "workload/flaws.hpp"
#include "workload/writes.hpp"

namespace hearsay::workload {
namespace {

/// Adds every whole number in `json`, except the ids of messages.
void add_numbers(const Json& json, std::vector<Version>& numbers) {
  constexpr double kMostExact = 1e15;
  if (json.is_number_integer()) return numbers.push_back(json.get<Version>());
  if (json.is_number_float()) {  // some languages write 1.0
    const auto number = json.get<double>();
    if (number == std::floor(number) && std::abs(number) < kMostExact)
      numbers.push_back(static_cast<Version>(number));
  }
  if (json.is_array())
    for (const Json& item : json) add_numbers(item, numbers);
  if (json.is_object())
    for (const auto& [key, item] : json.get_ref<const Json::object_t&>())
      if (key != "msg_id" && key != "in_reply_to") add_numbers(item, numbers);
}

class Set final : public Writes {
 public:
  using Writes::Writes;

  /// Most programs send versions under the keys that clients use. If not, any number may be a version that
  /// the sender knows.
  std::vector<Slot> sent(NodeId from, const Json& body) override {
    std::vector<Version> numbers;
    for (const std::string_view key : {context().kind.words.value, context().kind.words.result})
      if (const auto found = body.find(key); found != body.end()) add_numbers(*found, numbers);
    std::vector<Slot> told = known_to(from, numbers);
    if (told.empty()) {
      add_numbers(body, numbers);
      told = known_to(from, numbers);
    }
    if (told.empty()) history().sent_other(from);
    share_messages_ |= told.size() > 1;
    return told;
  }

  Spread spread() const override {
    Spread spread = Writes::spread();
    spread.share_fate = share_messages_;
    return spread;
  }

 private:
  std::int64_t value_of(Version version) const override { return version; }
  bool reads_early() const override { return false; }
  bool is_readable(const Json& result) const override { return result.is_array(); }

  void read(NodeId node, const Json& result) override {
    std::vector<Version> held;
    add_numbers(result, held);
    history().read(node, held, cluster().now());
    std::ranges::sort(held);
    const auto blame = [&](const std::string& what) {
      cluster().blame(node, "answered \"read\" with a list that has " + what, kWrongValue);
    };
    if (const auto twice = std::ranges::adjacent_find(held); twice != held.end())
      return blame(fmt::format("{} more than once", *twice));
    const auto unknown =
        std::ranges::find_if(held, [&](Version each) { return !history().is_version(each); });
    if (unknown != held.end()) blame(fmt::format("{}, which nobody wrote", *unknown));
  }

  /// The slots of the numbers that are versions which the node may know: ascending, and each once.
  std::vector<Slot> known_to(NodeId node, const std::vector<Version>& numbers) const {
    std::vector<Slot> slots;
    for (const Version number : numbers)
      if (history().is_version(number) && history().may_know(static_cast<Slot>(number - 1), node))
        slots.push_back(static_cast<Slot>(number - 1));
    std::ranges::sort(slots);
    slots.erase(std::unique(slots.begin(), slots.end()), slots.end());
    return slots;
  }

  bool share_messages_ = false;  // some message told several versions
};

}  // namespace

std::unique_ptr<Workload> make_set(const Context& context) { return std::make_unique<Set>(context); }

}  // namespace hearsay::workload
