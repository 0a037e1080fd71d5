#include "programs/transport.hpp"

#include <array>

namespace hearsay::programs {

TransportKind lines();
TransportKind packets();

const TransportKind& transport_of(const scenario::Scenario& scenario) {
  static const std::array table = {lines(), packets()};  // in the order of scenario::Transport
  return table.at(static_cast<std::size_t>(scenario.programs.transport));
}

}  // namespace hearsay::programs
