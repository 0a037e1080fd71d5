#pragma once

// The body of a message between nodes. A message that tells one version, and nothing else, is a plain decimal
// number. All other messages are JSON:
//
//   {"tells":[7,[9,12]],"holds":[[1,6]],"wants":[8]}
//
// Each key has a list of versions and of ranges of them, [first, last]. A list that is empty is left out. A
// version that carries entries is told with them, and with its stamp; null deletes a key:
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

/// What the index of a version stands for.
struct VersionContents {
  Version version;
  const Write* write = nullptr;  ///< null: it carries nothing
  VersionIndex in_a_row =
      1;  ///< at least this many indexes, from this one on, stand for consecutive versions
};

/// Returns `payload` as the body of a message.
std::string body_of(const protocol::Payload& payload,
                    const std::function<VersionContents(VersionIndex)>& contents_of);

/// Versions from `first` to `last`.
struct Range {
  Version first;
  Version last;
  friend bool operator==(const Range&, const Range&) = default;
};

/// What a body says.
struct Body {
  std::vector<Range> carries = {};
  std::vector<Range> holds = {};
  std::vector<Range> wants = {};
  std::vector<Write> writes = {};  ///< also told: versions that carry entries, by the names in their stamps

  /// The body was a plain number: nothing but this version is told.
  std::optional<Version> only = {};
};

/// Limits on a key and on a value, in bytes.
inline constexpr std::size_t kMaxKey = 256;
inline constexpr std::size_t kMaxValue = std::size_t{1} << 16;

/// How many versions one message of an external client may tell.
inline constexpr Version kMaxNewVersions = 10'000;

/// Reads a body: a version, which is a number from 1 to 2^63-1 that may have white space around it, or such
/// JSON. Returns nothing if it is neither.
std::optional<Body> read_body(std::string_view body);

/// Returns the response of a node to a plain version that it already holds.
std::string already_saw(NodeId node, std::uint16_t port, Version version);

/// Reads the body of a response: a body as above, that of `already_saw`, or an empty one, which says nothing.
std::optional<Body> read_response(std::string_view body);

/// Turns a body into bytes that no reader accepts.
void corrupt(std::string& body);

}  // namespace hearsay::wire
