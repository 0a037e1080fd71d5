#pragma once

#include "base/digest.hpp"
#include "metrics/event.hpp"

namespace hearsay::metrics {

/// A digest of all events of a run. The order in which the events of an instant are reported does not matter.
class EventDigest final : public EventSink {
 public:
  void happened(const Event& event) override {
    Hash hash = hash_of(static_cast<std::uint64_t>(event.at), static_cast<std::uint64_t>(event.kind));
    const auto add = [&hash](std::uint64_t a, std::uint64_t b) {
      const Hash next = hash_of(hash.low ^ a, hash.high + b);
      hash = next;
    };
    const auto pair = [](std::uint32_t a, std::uint32_t b) { return std::uint64_t{a} << 32 | b; };
    add(static_cast<std::uint64_t>(event.version), static_cast<std::uint64_t>(event.left));
    add(pair(event.from, event.incarnation), pair(event.round, event.index));
    add(pair(event.to, event.duration), pair(event.copy, std::uint32_t{event.fault} << 8 | event.marks));
    for (const Version version : event.more) add(static_cast<std::uint64_t>(version), 0);
    digest_.add(hash);
  }

  const Digest& digest() const { return digest_; }

 private:
  Digest digest_;
};

}  // namespace hearsay::metrics
