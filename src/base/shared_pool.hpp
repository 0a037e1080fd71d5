#pragma once

#include <utility>
#include <vector>

#include "base/ids.hpp"

namespace hearsay {

/// A pool of reference-counted objects with integer handles. The slot of an object is reused after its last
/// reference is dropped.
template <typename Thing>
class SharedPool {
 public:
  /// Stores `thing` with one reference, and returns its handle.
  ContentId keep(Thing&& thing) {
    if (free_.empty()) {
      free_.push_back(static_cast<ContentId>(places_.size()));
      places_.emplace_back();
    }
    const ContentId number = free_.back();
    free_.pop_back();
    places_[number].thing = std::move(thing);
    places_[number].users = 1;
    return number;
  }

  /// Adds a reference.
  void use(ContentId number) { ++places_[number].users; }

  /// Releases a reference, and returns whether it was the last. The object stays valid until the next call of
  /// `keep`.
  bool drop(ContentId number) {
    if (--places_[number].users != 0) return false;
    free_.push_back(number);
    return true;
  }

  const Thing& operator[](ContentId number) const { return places_[number].thing; }

 private:
  struct Place {
    Thing thing = {};
    std::uint32_t users = 0;
  };

  std::vector<Place> places_;
  std::vector<ContentId> free_;
};

}  // namespace hearsay
