#pragma once

// The DNS server of a virtual network. It answers the queries of all machines from the address book, and
// never contacts the real network.

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/machine_faults.hpp"
#include "base/name_fault.hpp"
#include "base/random.hpp"
#include "base/time.hpp"
#include "host/net/directory.hpp"

namespace hearsay::host::net {

class Stack;

class NameServer {
 public:
  /// The address at which every machine reaches the server.
  static Address address() { return Address::v4({127, 0, 0, 53}, 53); }

  /// `address_book` must outlive the server.
  explicit NameServer(const Directory& address_book) : address_book_(address_book) {}

  /// Sets the random key by which the addresses in each response are shuffled, as Docker's DNS does.
  void shuffle_by(RandomKey key) { key_ = key; }

  struct Reply {
    std::string bytes = {};  ///< Empty if the query gets no response.
    Duration delay = 0;
  };

  /// Answers the A and PTR queries of the machine `from`. Other types get an empty answer. An unknown name is
  /// recorded as an attempt to reach something outside the cluster (`Stack::outside`). Faults never affect
  /// localhost, or that machine's own host name.
  Reply answer(Stack& from, std::string_view query, bool is_datagram, bool is_of_client);

  /// The lines of /etc/hosts on one machine.
  struct Hosts {
    std::string own;  ///< The lines for localhost and for the machine itself.
    std::vector<std::string> others;
    int version = 0;  ///< Incremented whenever the lines change.
  };

  /// Returns the /etc/hosts of a machine. It lists all machines, except those whose names a DNS fault
  /// currently affects. So even a resolver that reads the file must query the server for those.
  const Hosts& hosts_of(const Stack& stack);

  /// Starts or ends a DNS fault on the lookups that `machine` makes.
  void add(std::size_t machine, const NameFault& fault);
  void remove(std::size_t machine, const NameFault& fault);

  /// How many lookups were made while a fault was active, and how many of them it affected. `hits()` is keyed
  /// by the fault's id.
  const HitsByFault& hits() const { return hits_; }

  /// For each machine, how often other machines have looked up one of its names. Lookups by Hearsay's clients
  /// do not count.
  const std::map<std::size_t, std::uint64_t>& lookups() const { return lookups_; }

 private:
  /// A DNS fault that is active on one machine.
  struct Open {
    std::size_t machine;
    NameFault fault;
    std::optional<Directory> before;  // For stale responses: the address book when the fault began.
    // Whether the fault has ended. It is then kept only if it `lingers`: it still affects a name while all
    // machines with that name are down.
    bool is_over = false;
  };

  /// The combined effect of all faults on one lookup.
  struct LookupEffect {
    const Directory* address_book;
    bool is_missing = false;
    bool is_unanswered = false;
    Duration delay = 0;
  };

  bool is_open_for(const Open& open, std::size_t machine, const std::string& name) const;
  void shuffle(std::vector<std::string>& addresses, std::size_t machine, const std::string& name);
  LookupEffect effect_on(std::size_t machine, const std::string& name);

  const Directory& address_book_;
  std::list<Open> open_;
  std::map<std::size_t, Hosts> hosts_;
  HitsByFault hits_;
  std::map<std::size_t, std::uint64_t> lookups_;
  RandomKey key_{0, "names"};
  // The number of shuffled responses so far, by querying machine and name.
  std::map<std::pair<std::size_t, std::string>, std::uint32_t> answers_;
};

}  // namespace hearsay::host::net
