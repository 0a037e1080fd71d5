#pragma once

// The four services of Maelstrom, as its doc/services.md describes them. Each has its own state.
//
//   lin-kv   reads show the newest value
//   seq-kv   a request that changes nothing may see an old state, but none older than its node has seen
//   lww-kv   two replicas that exchange their values at random; the later write wins
//   lin-tso  gives rising numbers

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

  /// Returns the body of the answer. `service` must be one; `body` may be any JSON.
  nlohmann::json answer(std::string_view service, NodeId node, const nlohmann::json& body);

  /// What the services saw that may explain why `node` lacks something. Its text is a clause.
  std::optional<metrics::Finding> suspicion(NodeId node) const;

 private:
  using Json = nlohmann::json;

  struct Stored {
    Json value = {};
    std::uint64_t change = 0;  // counts the changes of its service
    NodeId by = 0;
  };

  /// A request to a store.
  struct Call {
    std::string_view service;
    NodeId node;
    const Json& body;
    std::string key;
    RandomBlock drawn;
  };

  struct Sequential {
    std::map<std::string, std::deque<Stored>> values = {};  // the recent ones of each key, oldest first
    std::uint64_t changes = 0;
    std::vector<std::uint64_t> seen = {};  // by node: the newest change that it has seen
  };

  struct Replica {
    std::map<std::string, Stored> values = {};
    std::set<std::string> unshared = {};  // keys that the other replica may lack
  };

  /// What a node last did with a key.
  struct Use {
    std::optional<std::uint64_t> read = {};  // the change that it read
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
  std::vector<std::map<std::pair<std::string, std::string>, Use>> uses_;  // by node, service and key
  std::string overwrite_;  // the first write over an unread value
};

}  // namespace hearsay::harness
