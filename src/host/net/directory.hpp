#pragma once

// The names and addresses of the machines of one network. Machine i has the address 127.0.1.(i+1).
// After a move it has 127.0.2.(i+1), and so on. In a subnet, it has address i+1, and after a move the one
// that is greater by the number of machines.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/subnet.hpp"
#include "host/net/address.hpp"

namespace hearsay::host::net {

class Directory {
 public:
  static constexpr std::size_t kMaxMachines = 254;

  /// One machine for each host name, at most kMaxMachines. The subnet must have room for them.
  explicit Directory(std::vector<std::string> names, std::optional<Subnet> subnet = {});

  std::size_t size() const { return names_.size(); }
  const std::string& name(std::size_t machine) const { return names_[machine]; }

  // ---- Addresses.

  Address address(std::size_t machine, std::uint16_t port = 0) const;

  /// Gives the machine this address of the subnet. The others leave it out. No machine may move then.
  void fix_address(std::size_t machine, std::uint32_t number) { fixed_[number] = machine; }

  /// Gives the machine a new address. When all are used up, it gets its first one again.
  void move(std::size_t machine);

  /// The bits that all addresses share.
  int prefix() const { return subnet_ ? subnet_->prefix : 16; }
  /// Whether this is the subnet's address for all machines.
  bool is_broadcast(const Address& address) const;

  /// Whether a machine could have this address. If not, a loopback address is the localhost of each machine.
  bool is_for_machines(const Address& address) const;

  /// The machine that has this address, or had it. Nobody answers at an old one.
  std::optional<std::size_t> machine_at(const Address& address) const;
  bool is_old(const Address& address) const;

  // ---- Names.

  struct Entry {
    std::vector<std::size_t> machines;
    bool needs_program = false;  ///< it gives only those whose program runs
  };

  /// Adds a name in small letters, unless it is there.
  void add(const std::string& name, Entry entry) { entries_.emplace(name, std::move(entry)); }

  /// Null if there is no such name. It must be in small letters.
  const Entry* find(std::string_view name) const;

  /// The host name of a machine, and the other names that always give this machine alone.
  std::vector<std::string> names_of(std::size_t machine) const;

  void set_running(std::size_t machine, bool runs) { runs_[machine] = runs; }
  bool runs(std::size_t machine) const { return runs_[machine]; }

  /// The machine with whose name or address a text begins. More may follow that is no letter or digit:
  /// "127.0.1.4:7946", "n3.dc1". The longest name wins, and a host name counts also without its domain.
  std::optional<std::size_t> machine_in(std::string_view text) const;

 private:
  std::uint32_t after_fixed(std::uint32_t begin, std::uint32_t number) const;
  bool is_tight(const Subnet& subnet) const;

  std::vector<std::string> names_;
  std::optional<Subnet> subnet_;
  std::vector<std::uint32_t> moves_;  // by machine
  std::map<std::uint32_t, std::size_t> fixed_;
  bool has_moved_ = false;
  std::vector<bool> runs_;
  std::map<std::string, Entry, std::less<>> entries_;
};

}  // namespace hearsay::host::net
