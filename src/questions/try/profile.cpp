#include "questions/try/profile.hpp"

namespace hearsay::questions {

const Profile& profile_of(scenario::Transport transport) {
  static const std::array table = {maelstrom_profile(), server_profile()};
  return table.at(static_cast<std::size_t>(transport));
}

const Profile& usual_profile() { return profile_of(scenario::Transport::lines); }

}  // namespace hearsay::questions
