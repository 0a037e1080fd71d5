#pragma once

// The address book of a virtual network: the names and addresses of its machines.
//
// By default, machine i has the address 127.0.1.(i+1). After it moves to a new address, it has 127.0.2.(i+1),
// and so on. With a subnet, it has the subnet's address i+1, and each move adds the number of machines.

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

  /// Creates one machine for each host name, at most `kMaxMachines`. The subnet must have room for them.
  explicit Directory(std::vector<std::string> names, std::optional<Subnet> subnet = {});

  std::size_t size() const { return names_.size(); }
  const std::string& name(std::size_t machine) const { return names_[machine]; }

  // ---- Addresses.

  Address address(std::size_t machine, std::uint16_t port = 0) const;

  /// Assigns the IPv4 address `number` of the subnet to `machine`. The other machines skip that address.
  /// After this call, no machine may `move`.
  void fix_address(std::size_t machine, std::uint32_t number) { fixed_[number] = machine; }

  /// Gives the machine a new address. When all its addresses are used up, it gets its first one again.
  void move(std::size_t machine);

  /// The length of the network prefix, in bits.
  int prefix() const { return subnet_ ? subnet_->prefix : 16; }
  /// Whether `address` is the subnet's broadcast address.
  bool is_broadcast(const Address& address) const;

  /// Whether `address` is in the range from which machines get their addresses. A loopback address outside
  /// this range is local to each machine.
  bool is_for_machines(const Address& address) const;

  /// Returns the machine that has `address`, or had it before a move. In the second case `is_old` is true,
  /// and packets to the address are lost.
  std::optional<std::size_t> machine_at(const Address& address) const;
  bool is_old(const Address& address) const;

  // ---- Names.

  /// The machines to which a name resolves.
  struct Entry {
    std::vector<std::size_t> machines;
    /// If true, the name resolves only to the machines whose program is running.
    bool needs_program = false;
  };

  /// Adds a name, unless it already exists. It must be in lower case.
  void add(const std::string& name, Entry entry) { entries_.emplace(name, std::move(entry)); }

  /// Returns the entry for a lower-case name, or null if there is none.
  const Entry* find(std::string_view name) const;

  /// Returns the host name of `machine`, followed by the other names that always resolve to it alone.
  std::vector<std::string> names_of(std::size_t machine) const;

  void set_running(std::size_t machine, bool runs) { runs_[machine] = runs; }
  bool runs(std::size_t machine) const { return runs_[machine]; }

  /// Returns the machine whose name or address is a prefix of `text`, as in "127.0.1.4:7946" or "n3.dc1". The
  /// prefix must not be followed by a letter or a digit. The longest name wins, and a host name also matches
  /// without its domain.
  std::optional<std::size_t> machine_in(std::string_view text) const;

 private:
  std::uint32_t after_fixed(std::uint32_t begin, std::uint32_t number) const;
  bool is_tight(const Subnet& subnet) const;

  std::vector<std::string> names_;
  std::optional<Subnet> subnet_;
  std::vector<std::uint32_t> moves_;  // How often each machine has moved.
  std::map<std::uint32_t, std::size_t> fixed_;
  bool has_moved_ = false;
  std::vector<bool> runs_;
  std::map<std::string, Entry, std::less<>> entries_;
};

}  // namespace hearsay::host::net
