#pragma once

#include <string>
#include <vector>

namespace hearsay {

/// A scenario key and its value, such as "gossip.fanout" and "4".
struct Setting {
  std::string key;
  std::string value;

  friend auto operator<=>(const Setting&, const Setting&) = default;
};

using Settings = std::vector<Setting>;

}  // namespace hearsay
