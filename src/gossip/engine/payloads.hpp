#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/kept.hpp"
#include "gossip/protocol/protocol.hpp"

namespace hearsay::engine {

/// Encodes the content of each message in flight as one number:
///
///   below kMaxVersions          here is the version with this index; most messages say that
///   kMaxVersions                an empty message, or an empty answer to it
///   then kMaxVersions numbers   the answer "I held that version already", for each version
///   then kMaxVersions numbers   the answer "I did not hold that version"
///   all others                  a text that is kept here, as long as it has users
class Payloads {
 public:
  static bool is_version(Content what) { return what < kMaxVersions; }
  static bool is_text(Content what) { return what >= kTexts; }

  /// The answer to a message that told this version, and nothing else.
  static Content answer(Slot version, bool held) { return (held ? kHeld : kLacked) + version; }

  /// Keeps a text for one user, and returns its number. The text of an answer also keeps its question.
  Content keep(protocol::Payload text, Content question = kNothing) {
    const bool is_empty = text.tells.empty() && text.holds.empty() && text.wants.empty();
    if (question == kNothing && is_empty && text.transport == protocol::Transport::any) return kNothing;
    use(question);
    std::vector<Slot> told;
    text.tells.for_each([&told](Slot version) { told.push_back(version); });
    const Content place = texts_.keep({std::move(text), std::move(told), question});
    count(texts_[place], 1);
    return kTexts + place;
  }

  /// `use` adds a user of the content `what`. `drop` removes one.
  void use(Content what) {
    if (what >= kTexts)
      texts_.use(what - kTexts);
    else if (what >= kHeld)
      ++mentions(question(what));
  }
  void drop(Content what) {
    if (what < kHeld) return;
    if (what < kTexts) {
      --mentions(question(what));
    } else if (texts_.drop(what - kTexts)) {
      count(text(what), -1);
      drop(text(what).question);
    }
  }

  /// Whether a text or an answer that has users is about the version.
  bool mention(Slot version) const { return version < mentions_.size() && mentions_[version] != 0; }

  /// The versions that a message tells. Valid as long as `what` lives and its text has users.
  std::span<const Slot> told(const Content& what) const {
    if (is_version(what)) return {&what, 1};
    if (what < kTexts) return {};
    return text(what).told;
  }

  std::span<const Slot> told(Slot&&) const = delete;

  protocol::Payload read(Content what) const {
    if (is_version(what)) return {.tells = Versions(what)};
    if (what >= kTexts) return text(what).text;
    if (what >= kHeld && what < kLacked) return {.holds = Versions(question(what))};
    return {};
  }

  /// Copies what a body does not say: the kind of packet that the message stands for, and its tag.
  void copy_envelope(Content from, protocol::Payload& to) const {
    if (!is_text(from)) return;
    to.transport = text(from).text.transport;
    to.tag = text(from).text.tag;
  }

  /// What was said in the message that `answer` answers.
  Content question(Content answer) const {
    if (answer == kNothing) return kNothing;
    if (answer >= kTexts) return text(answer).question;
    return answer - (answer >= kLacked ? kLacked : kHeld);
  }

 private:
  static constexpr Content kNothing = kMaxVersions;
  static constexpr Content kHeld = kMaxVersions + 1;
  static constexpr Content kLacked = kHeld + kMaxVersions;
  static constexpr Content kTexts = kLacked + kMaxVersions;

  struct Text {
    protocol::Payload text = {};
    std::vector<Slot> told = {};  // the versions in text.tells
    Content question = kNothing;
  };

  const Text& text(Content what) const { return texts_[what - kTexts]; }

  std::uint32_t& mentions(Slot version) {
    if (version >= mentions_.size()) mentions_.resize(version + 1);
    return mentions_[version];
  }
  void count(const Text& text, int change) {
    const auto add = [&](Slot version) { mentions(version) += static_cast<std::uint32_t>(change); };
    text.text.tells.for_each(add);
    text.text.wants.for_each(add);
    if (is_version(text.question)) add(text.question);
  }

  Kept<Text> texts_;
  std::vector<std::uint32_t> mentions_;  // by version: how many texts and answers are about it
};

}  // namespace hearsay::engine
