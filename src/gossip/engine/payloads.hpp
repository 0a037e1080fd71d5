#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/shared_pool.hpp"
#include "gossip/protocol/protocol.hpp"

namespace hearsay::engine {

/// Encodes the content of each message in flight as one `ContentId`, so that common messages need no
/// allocation. The ranges of ids are, in ascending order:
///
///  - Below `kMaxVersions`: a message that carries only the version with this index. Most messages do.
///  - `kNothing`: an empty message, or an empty response to one.
///  - From `kHeld`: the response "I already held that version", for each version.
///  - From `kNotHeld`: the response "I did not hold that version", for each version.
///  - From `kFirstStored`: any other payload. It is stored in this table, and is reference-counted.
class PayloadTable {
 public:
  static bool is_version(ContentId what) { return what < kMaxVersions; }
  static bool is_stored(ContentId what) { return what >= kFirstStored; }

  /// Returns the id of the response to a message that carried only `version`.
  static ContentId answer(VersionIndex version, bool held) { return (held ? kHeld : kNotHeld) + version; }

  /// Stores a payload with one reference, and returns its id. For a response, pass the id of its `request`,
  /// to which the response then holds a reference.
  ContentId keep(protocol::Payload text, ContentId request = kNothing) {
    const bool is_empty = text.carries.empty() && text.holds.empty() && text.wants.empty();
    if (request == kNothing && is_empty && text.transport == protocol::Transport::any) return kNothing;
    use(request);
    std::vector<VersionIndex> carried;
    text.carries.for_each([&carried](VersionIndex version) { carried.push_back(version); });
    const ContentId place = stored_.keep({std::move(text), std::move(carried), request});
    count(stored_[place], 1);
    return kFirstStored + place;
  }

  /// `use` adds a reference to the content `what`. `drop` removes one.
  void use(ContentId what) {
    if (what >= kFirstStored)
      stored_.use(what - kFirstStored);
    else if (what >= kHeld)
      ++mentions(request(what));
  }
  void drop(ContentId what) {
    if (what < kHeld) return;
    if (what < kFirstStored) {
      --mentions(request(what));
    } else if (stored_.drop(what - kFirstStored)) {
      count(text(what), -1);
      drop(text(what).request);
    }
  }

  /// Whether a payload or a response that is still referenced involves the version.
  bool mention(VersionIndex version) const { return version < mentions_.size() && mentions_[version] != 0; }

  /// The versions that a message carries. The span may point to `what` itself, so it is valid only while that
  /// variable lives and the payload is referenced.
  std::span<const VersionIndex> carried(const ContentId& what) const {
    if (is_version(what)) return {&what, 1};
    if (what < kFirstStored) return {};
    return text(what).carried;
  }

  std::span<const VersionIndex> carried(VersionIndex&&) const = delete;

  protocol::Payload read(ContentId what) const {
    if (is_version(what)) return {.carries = Versions(what)};
    if (what >= kFirstStored) return text(what).text;
    if (what >= kHeld && what < kNotHeld) return {.holds = Versions(request(what))};
    return {};
  }

  /// Copies the fields that an HTTP body does not encode, `transport` and `tag`, from the content that was
  /// sent (`from`) to the payload that was received (`to`).
  void copy_envelope(ContentId from, protocol::Payload& to) const {
    if (!is_stored(from)) return;
    to.transport = text(from).text.transport;
    to.tag = text(from).text.tag;
  }

  /// Returns the content of the request that `answer` responds to.
  ContentId request(ContentId answer) const {
    if (answer == kNothing) return kNothing;
    if (answer >= kFirstStored) return text(answer).request;
    return answer - (answer >= kNotHeld ? kNotHeld : kHeld);
  }

 private:
  static constexpr ContentId kNothing = kMaxVersions;
  static constexpr ContentId kHeld = kMaxVersions + 1;
  static constexpr ContentId kNotHeld = kHeld + kMaxVersions;
  static constexpr ContentId kFirstStored = kNotHeld + kMaxVersions;

  struct Text {
    protocol::Payload text = {};
    std::vector<VersionIndex> carried = {};  // The versions in `text.carries`, as a list.
    ContentId request = kNothing;
  };

  const Text& text(ContentId what) const { return stored_[what - kFirstStored]; }

  std::uint32_t& mentions(VersionIndex version) {
    if (version >= mentions_.size()) mentions_.resize(version + 1);
    return mentions_[version];
  }
  void count(const Text& text, int change) {
    const auto add = [&](VersionIndex version) { mentions(version) += static_cast<std::uint32_t>(change); };
    text.text.carries.for_each(add);
    text.text.wants.for_each(add);
    if (is_version(text.request)) add(text.request);
  }

  SharedPool<Text> stored_;
  std::vector<std::uint32_t> mentions_;  // By version: how many stored payloads and responses involve it.
};

}  // namespace hearsay::engine
