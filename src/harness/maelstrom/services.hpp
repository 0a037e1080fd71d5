#pragma once

// The four services of Maelstrom, as its doc/services.md describes them. Each has separate state.
//
//  - lin-kv: a linearizable store. Reads return the newest value.
//  - seq-kv: a sequentially consistent store. A request that changes nothing may see an old state, but none
//    older than its node has already seen.
//  - lww-kv: two replicas that exchange their values at random. The later write wins.
//  - lin-tso: a source of increasing timestamps.

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/random.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::harness {

class Services {
 public:
  Services(std::uint64_t seed, NodeId nodes);

  static bool is_service(std::string_view name);

  /// Handles a request, and returns the body of the reply. `service` must satisfy `is_service`; `body` may be
  /// any JSON.
  nlohmann::json answer(std::string_view service, NodeId node, const nlohmann::json& body);

  /// Returns a misuse of the services that may explain why `node` is missing writes: a lost update, a stale
  /// read, or a failed "cas" that was not retried. The finding's text is a clause for a longer message.
  std::optional<metrics::Finding> suspicion(NodeId node) const;

 private:
  using Json = nlohmann::json;

  struct Stored {
    Json value = {};
    std::uint64_t change = 0;  // Sequence number of the change that stored this value.
    NodeId by = 0;
  };

  /// A request to one of the key-value stores.
  struct Call {
    std::string_view service;
    NodeId node;
    const Json& body;
    std::string key;
    RandomBlock drawn;
  };

  struct Sequential {
    std::map<std::string, std::deque<Stored>> values = {};  // The recent values of each key, oldest first.
    std::uint64_t changes = 0;
    std::vector<std::uint64_t> seen = {};  // The newest change that each node has seen.
  };

  struct Replica {
    std::map<std::string, Stored> values = {};
    std::set<std::string> unshared = {};  // Keys that the other replica may be missing.
  };

  /// What a node last did with a key.
  struct Use {
    std::optional<std::uint64_t> read = {};  // The `Stored::change` of the value that the node last read.
    bool was_old = false;
    bool was_refused = false;
  };

  Json sequential(const Call& call, Sequential& store, std::uint64_t most_behind);
  Json last_write_wins(const Call& call);
  void note(const Call& call, const Stored* seen, const Stored* newest, const Json& answer);

  RandomKey key_;
  std::uint64_t requests_ = 0;
  Sequential lin_kv_;
  Sequential seq_kv_;
  std::array<Replica, 2> replicas_;
  std::uint64_t replica_changes_ = 0;
  std::uint64_t timestamps_ = 0;
  // Indexed by node, then by service and key.
  std::vector<std::map<std::pair<std::string, std::string>, Use>> uses_;
  // Describes the first write that overwrote a value which its node had not read; empty if there was none.
  std::string overwrite_;
};

}  // namespace hearsay::harness
