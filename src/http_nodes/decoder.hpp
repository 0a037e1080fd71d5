#pragma once

// An HTTP body identifies versions by their numbers, while the engine uses indices. The decoder translates
// the bodies that a node receives, from peers and from external clients alike.

#include <map>
#include <optional>
#include <vector>

#include "base/versions.hpp"
#include "gossip/engine/engine.hpp"
#include "gossip/wire/body.hpp"

namespace hearsay::http_nodes {

enum class Sender { peer, external };

class BodyDecoder {
 public:
  /// `engine` must outlive the decoder.
  explicit BodyDecoder(engine::Engine& engine) : engine_(engine) {}

  /// Translates `body` into a payload. A version that nobody has published is added to the run as an external
  /// version. So is an altered version: one that a peer sends with other keys, values or timestamp than it
  /// was published with. An external client may refer to a published version by its number alone.
  ///
  /// Returns nothing if the body carries too many versions, or if the run has no space for them. An external
  /// client may send `wire::kMaxNewVersions` versions. A peer may send that many plus all versions of the
  /// run.
  std::optional<protocol::Payload> decode(const wire::Body& body, Sender sender, Tick now);

 private:
  std::optional<VersionIndex> index_of(Version version, const Write* write, Sender sender, Tick now);
  Versions known_versions(const std::vector<wire::Range>& ranges);
  void update_index();

  engine::Engine& engine_;
  // Ranges of indices whose versions have consecutive numbers, by the last number of each range.
  std::map<Version, Versions::Range> index_;
  VersionIndex indexed_ = 0;
  // The indices of the altered versions, by the number that each shares with its original.
  std::multimap<Version, VersionIndex> altered_;
};

}  // namespace hearsay::http_nodes
