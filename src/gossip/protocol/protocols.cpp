#include "gossip/protocol/protocols.hpp"

#include "base/check.hpp"
#include "base/row.hpp"

namespace hearsay::protocol {

const std::vector<Kind>& protocols() {
  static const std::vector<Kind> table = {ROW(push),      ROW(rumor), ROW(anti_entropy),
                                          ROW(push_pull), ROW(swim),  ROW(memberlist)};
  return table;
}

std::unique_ptr<Protocol> make_protocol(const scenario::GossipConfig& gossip) {
  for (const Kind& kind : protocols())
    if (kind.declaration.name == gossip.protocol) return kind.make(gossip);
  HEARSAY_CHECK(false, "no such protocol: " + gossip.protocol);
}

}  // namespace hearsay::protocol
