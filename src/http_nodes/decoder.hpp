#pragma once

// A body names versions by their numbers, and the engine by their indices. The decoder translates what a node
// has received, from peers and from external clients alike.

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

  /// A version that nobody has published enters the run as an external one. So does a version that a peer
  /// sends with other entries than it was published with; an external client may name a version by its number
  /// alone.
  ///
  /// Returns nothing if the body carries too many versions, or if the run has no space for them. An external
  /// client may send wire::kMaxNewVersions. A peer may send all versions of the run besides.
  std::optional<protocol::Payload> decode(const wire::Body& body, Sender sender, Tick now);

 private:
  std::optional<VersionIndex> index_of(Version version, const Write* write, Sender sender, Tick now);
  Versions known_versions(const std::vector<wire::Range>& ranges);
  void update_index();

  engine::Engine& engine_;
  std::map<Version, Versions::Range>
      index_;  // rows of consecutive versions and indices, by their last version
  VersionIndex indexed_ = 0;
  std::multimap<Version, VersionIndex> altered_;  // external versions that have the number of another one
};

}  // namespace hearsay::http_nodes
