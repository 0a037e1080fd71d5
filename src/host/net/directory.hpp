#pragma once

// The names and addresses of the machines of one network. Machine i has the address 127.0.1.(i+1).
// After a move it has 127.0.2.(i+1), and so on.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/net/address.hpp"

namespace hearsay::host::net {

class Directory {
 public:
  static constexpr std::size_t kMostMachines = 254;

  /// One machine for each name, at most kMostMachines.
  explicit Directory(std::vector<std::string> names) : names_(std::move(names)), moves_(names_.size()) {}

  std::size_t size() const { return names_.size(); }
  const std::string& name(std::size_t machine) const { return names_[machine]; }
  Address address(std::size_t machine, std::uint16_t port = 0) const;

  /// Gives the machine a new address.
  void move(std::size_t machine);
  std::uint32_t moves() const { return all_moves_; }

  /// Whether a machine could have this address. If not, a loopback address is the localhost of each machine.
  bool is_for_machines(const Address& address) const;

  /// The machine that has this address, or had it. Nobody answers at an old one.
  std::optional<std::size_t> machine_at(const Address& address) const;
  bool is_old(const Address& address) const;

  /// The machine with whose name or address a text begins. More may follow that is no letter or digit:
  /// "127.0.1.4:7946", "n3.dc1".
  std::optional<std::size_t> machine_in(std::string_view text) const;

 private:
  std::vector<std::string> names_;
  std::vector<std::uint32_t> moves_;  // by machine
  std::uint32_t all_moves_ = 0;
};

}  // namespace hearsay::host::net
