#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <deque>
#include <span>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "gossip/engine/event.hpp"

namespace hearsay::engine {

/// The queue of future events, as a hierarchical timing wheel.
///
/// A time is split into digits of 11 bits, and there is one wheel for each digit. An event is stored in the
/// wheel of the highest digit in which its time differs from `now_`, and the value of that digit is its slot.
/// The events of a slot are stored in chunks, because memory access limits the speed.
class EventQueue {
 public:
  /// Adds an event. An event in the past is due immediately.
  void push(const Event& event) { add(event.at) = event; }

  /// Adds an event that is due at `due`, and returns it. The caller must fill it in before the next call to
  /// the queue.
  Event& add(Tick due) {
    const Tick at = std::clamp(due, now_, (Tick{1} << kWheels * kBits) - 1);
    std::size_t wheel = 0;
    for (Tick differs = (at ^ now_) >> kBits; differs != 0; differs >>= kBits) ++wheel;
    const auto slot = static_cast<std::size_t>(at >> kBits * wheel) % kSlots;
    wheels_[wheel].full[slot / 64] |= std::uint64_t{1} << slot % 64;
    wheels_[wheel].words |= std::uint64_t{1} << slot / 64;
    Chunk*& chunk = wheels_[wheel].slots[slot];
    if (chunk == nullptr || chunk->size == chunk->events.size()) {
      if (spare_ == nullptr) spare_ = &chunks_.emplace_back();
      spare_ = std::exchange(spare_->next, std::exchange(chunk, spare_));
      __builtin_prefetch(spare_);
    }
    return chunk->events[chunk->size++];
  }

  /// Removes and returns all events of the next instant, or none if that instant is after `last`. They are
  /// valid until the next call.
  std::span<Event> take(Tick last) {
    due_.clear();
    for (Place place = first(); place.begin <= last && place.begin != kNever; place = first()) {
      Chunk* const list = empty(place);
      now_ = place.begin;
      if (place.wheel == 0 || (list->size == 1 && list->next == nullptr && list->events[0].at <= last)) {
        now_ = std::max(now_, list->events[0].at);
        for_each(list, [this](const Event& event) { due_.push_back(event); });
        __builtin_prefetch(wheels_[0].slots[first().slot]);  // This slot is most often the next instant.
        return due_;
      }
      for_each(list, [this](const Event& event) { push(event); });  // Move the events to a lower wheel.
    }
    return {};
  }

  /// A lower bound on the time of the next event, or `kNever` if the queue is empty.
  Tick next() const { return first().begin; }

  /// Removes and returns the events for which `wanted` is true. This visits every event, so call it rarely.
  std::vector<Event> take_if(auto wanted) {
    std::vector<Event> taken;
    std::vector<Event> left;
    for (Place place = first(); place.begin != kNever; place = first())
      for_each(empty(place), [&](const Event& event) { (wanted(event) ? taken : left).push_back(event); });
    for (const Event& event : left) push(event);
    return taken;
  }

 private:
  static constexpr std::size_t kWheels = 5;
  static constexpr std::size_t kBits = 11;
  static constexpr std::size_t kSlots = std::size_t{1} << kBits;

  /// A node in the linked list of a slot's events.
  struct Chunk {
    Chunk* next = nullptr;  // The next chunk of the slot, or of the free list.
    std::size_t size = 0;
    std::array<Event, 7> events = {};
  };
  struct Wheel {
    std::array<Chunk*, kSlots> slots = {};
    std::array<std::uint64_t, kSlots / 64> full = {};  // One bit for each slot that holds an event.
    std::uint64_t words = 0;                           // One bit for each word of `full` that is not 0.
  };
  struct Place {
    std::size_t wheel;
    std::size_t slot;
    Tick begin;  // The first instant that the slot covers.
  };

  /// Returns the earliest slot that holds an event. All events in a lower wheel precede those in a higher
  /// one.
  Place first() const {
    for (std::size_t wheel = 0; wheel < kWheels; ++wheel) {
      if (wheels_[wheel].words == 0) continue;
      const auto word = static_cast<std::size_t>(std::countr_zero(wheels_[wheel].words));
      const auto bit = static_cast<std::size_t>(std::countr_zero(wheels_[wheel].full[word]));
      const Tick above = now_ >> kBits * wheel >> kBits << kBits;
      return {wheel, word * 64 + bit, (above | static_cast<Tick>(word * 64 + bit)) << kBits * wheel};
    }
    return {0, 0, kNever};
  }

  /// Empties the slot `place`, which must be the result of `first`. Returns the list of its events.
  Chunk* empty(const Place& place) {
    Wheel& wheel = wheels_[place.wheel];
    std::uint64_t& full = wheel.full[place.slot / 64];
    full &= full - 1;
    if (full == 0) wheel.words &= wheel.words - 1;
    return std::exchange(wheel.slots[place.slot], nullptr);
  }

  /// Calls `use` with each event, and frees the chunks.
  void for_each(Chunk* chunk, auto use) {
    while (chunk != nullptr) {
      __builtin_prefetch(chunk->next);
      for (std::size_t i = 0; i < chunk->size; ++i) use(chunk->events[i]);
      chunk->size = 0;
      chunk = std::exchange(chunk->next, std::exchange(spare_, chunk));
    }
  }

  Tick now_ = 0;
  std::array<Wheel, kWheels> wheels_;
  std::deque<Chunk> chunks_;
  Chunk* spare_ = nullptr;  // The head of the free list of chunks.
  std::vector<Event> due_;
};

}  // namespace hearsay::engine
