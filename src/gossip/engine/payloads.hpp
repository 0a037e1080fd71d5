#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/shared_pool.hpp"
#include "gossip/protocol/protocol.hpp"

namespace hearsay::engine {

/// Encodes the content of each message in flight as one number:
///
///   below kMaxVersions          here is the version with this index; most messages say that
///   kMaxVersions                an empty message, or an empty answer to it
///   then kMaxVersions numbers   the answer "I held that version already", for each version
///   then kMaxVersions numbers   the answer "I did not hold that version"
///   all others                  a text that is kept here, as long as it has users
class PayloadTable {
 public:
  static bool is_version(ContentId what) { return what < kMaxVersions; }
  static bool is_text(ContentId what) { return what >= kTexts; }

  /// The answer to a message that carried this version, and nothing else.
  static ContentId answer(VersionIndex version, bool held) { return (held ? kHeld : kNotHeld) + version; }

  /// Keeps a text for one user, and returns its number. The text of an answer also keeps its request.
  ContentId keep(protocol::Payload text, ContentId request = kNothing) {
    const bool is_empty = text.carries.empty() && text.holds.empty() && text.wants.empty();
    if (request == kNothing && is_empty && text.transport == protocol::Transport::any) return kNothing;
    use(request);
    std::vector<VersionIndex> carried;
    text.carries.for_each([&carried](VersionIndex version) { carried.push_back(version); });
    const ContentId place = texts_.keep({std::move(text), std::move(carried), request});
    count(texts_[place], 1);
    return kTexts + place;
  }

  /// `use` adds a user of the content `what`. `drop` removes one.
  void use(ContentId what) {
    if (what >= kTexts)
      texts_.use(what - kTexts);
    else if (what >= kHeld)
      ++mentions(request(what));
  }
  void drop(ContentId what) {
    if (what < kHeld) return;
    if (what < kTexts) {
      --mentions(request(what));
    } else if (texts_.drop(what - kTexts)) {
      count(text(what), -1);
      drop(text(what).request);
    }
  }

  /// Whether a text or an answer that has users is about the version.
  bool mention(VersionIndex version) const { return version < mentions_.size() && mentions_[version] != 0; }

  /// The versions that a message carries. Valid as long as `what` lives and its text has users.
  std::span<const VersionIndex> carried(const ContentId& what) const {
    if (is_version(what)) return {&what, 1};
    if (what < kTexts) return {};
    return text(what).carried;
  }

  std::span<const VersionIndex> carried(VersionIndex&&) const = delete;

  protocol::Payload read(ContentId what) const {
    if (is_version(what)) return {.carries = Versions(what)};
    if (what >= kTexts) return text(what).text;
    if (what >= kHeld && what < kNotHeld) return {.holds = Versions(request(what))};
    return {};
  }

  /// Copies what a body does not say: the kind of packet that the message stands for, and its tag.
  void copy_envelope(ContentId from, protocol::Payload& to) const {
    if (!is_text(from)) return;
    to.transport = text(from).text.transport;
    to.tag = text(from).text.tag;
  }

  /// What was said in the message that `answer` answers.
  ContentId request(ContentId answer) const {
    if (answer == kNothing) return kNothing;
    if (answer >= kTexts) return text(answer).request;
    return answer - (answer >= kNotHeld ? kNotHeld : kHeld);
  }

 private:
  static constexpr ContentId kNothing = kMaxVersions;
  static constexpr ContentId kHeld = kMaxVersions + 1;
  static constexpr ContentId kNotHeld = kHeld + kMaxVersions;
  static constexpr ContentId kTexts = kNotHeld + kMaxVersions;

  struct Text {
    protocol::Payload text = {};
    std::vector<VersionIndex> carried = {};  // the versions in text.carries
    ContentId request = kNothing;
  };

  const Text& text(ContentId what) const { return texts_[what - kTexts]; }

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

  SharedPool<Text> texts_;
  std::vector<std::uint32_t> mentions_;  // by version: how many texts and answers are about it
};

}  // namespace hearsay::engine
