#pragma once

#include <tsl/robin_map.h>

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "base/ids.hpp"
#include "base/parameter.hpp"

namespace hearsay::faults {

/// Which messages share a fault's state: all on one link, all from one sender, all to one receiver, or all
/// messages.
class StateScope {
 public:
  explicit StateScope(std::string_view word)
      : from_(word == "link" || word == "from"), to_(word == "link" || word == "to") {
    HEARSAY_CHECK(from_ || to_ || word == "all", "no such scope");
  }

  /// Returns the id of the scope that a message from `from` to `to` belongs to.
  std::uint64_t of(NodeId from, NodeId to) const {
    return (from_ ? std::uint64_t{from} << 32 : 0) | (to_ ? to : 0);
  }

  static Parameter parameter(std::string_view meaning) {
    return {"scope", ParameterType::choice, "to", meaning, {"link", "from", "to", "all"}};
  }

 private:
  bool from_;
  bool to_;
};

/// A hash for scope ids, which often differ in only a few bits.
struct ScopeHash {
  std::size_t operator()(std::uint64_t scope) const {
    const std::uint64_t product = (scope ^ scope >> 32) * 0x9E3779B97F4A7C15;
    return product ^ product >> 32;
  }
};

/// The state of a fault for each scope. The iteration order is unspecified, so no result may depend on it.
template <typename T>
using StateByScope = tsl::robin_map<std::uint64_t, T, ScopeHash>;

/// A queue that allocates no memory while it is empty, since there may be one for each of millions of links.
template <typename T>
class Fifo {
 public:
  bool empty() const { return first_ == items_.size(); }
  std::size_t size() const { return items_.size() - first_; }
  const T& front() const { return items_[first_]; }

  void push(T item) { items_.push_back(std::move(item)); }

  void pop() {
    ++first_;
    if (!empty() && 2 * first_ < items_.size()) return;
    if (empty())
      items_ = {};
    else
      items_.erase(items_.begin(), items_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
  }

 private:
  std::vector<T> items_;
  std::size_t first_ = 0;  // The index of the front item.
};

}  // namespace hearsay::faults
