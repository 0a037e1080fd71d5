#pragma once

// The HTTP body of a message between nodes. A message that only carries one version is a plain decimal
// number. All other messages are JSON:
//
//   {"tells":[7,[9,12]],"holds":[[1,6]],"wants":[8]}
//
// `tells` lists the versions that the message carries. Each list has versions and ranges, [first, last]. An
// empty list is left out. A version with key/value entries is sent with them, and with its stamp. A null
// value deletes the key:
//
//   {"tells":[{"version":7,"time":1200000,"count":0,"entries":{"timeout":"5s","old":null}}]}

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/write.hpp"
#include "gossip/protocol/protocol.hpp"

namespace hearsay::wire {

/// What the encoder needs to know about a version index: the version's number, and its entries.
struct VersionContents {
  Version version;
  const Write* write = nullptr;  ///< Null if the version has no entries.
  /// At least this many consecutive indices, starting with this one, have consecutive version numbers.
  VersionIndex in_a_row = 1;
};

/// Returns `payload` as the body of a message.
std::string body_of(const protocol::Payload& payload,
                    const std::function<VersionContents(VersionIndex)>& contents_of);

/// The versions from `first` to `last`, inclusive.
struct Range {
  Version first;
  Version last;
  friend bool operator==(const Range&, const Range&) = default;
};

/// A parsed body. Unlike `protocol::Payload`, it has version numbers, not indices.
struct Body {
  std::vector<Range> carries = {};
  std::vector<Range> holds = {};
  std::vector<Range> wants = {};
  /// The carried versions that have key/value entries. The version number of each is in `stamp.name`. They
  /// are not in `carries`.
  std::vector<Write> writes = {};

  /// Set if the body was a plain number: the only version that it carries.
  std::optional<Version> only = {};
};

/// Limits on a key and on a value, in bytes.
inline constexpr std::size_t kMaxKey = 256;
inline constexpr std::size_t kMaxValue = std::size_t{1} << 16;

/// How many versions one message of an external client may carry.
inline constexpr Version kMaxNewVersions = 10'000;

/// Parses a body: either JSON as described at the top of this file, or a version, which is a number from 1 to
/// 2^63-1 with optional white space around it. Returns nothing if the body is neither.
std::optional<Body> read_body(std::string_view body);

/// Returns the response of a node to a plain version that it already holds.
std::string already_saw(NodeId node, std::uint16_t port, Version version);

/// Parses the body of a response. Accepts what `read_body` accepts, the text of `already_saw`, and an empty
/// body.
std::optional<Body> read_response(std::string_view body);

/// Turns a body into bytes that neither `read_body` nor `read_response` accepts.
void corrupt(std::string& body);

}  // namespace hearsay::wire
