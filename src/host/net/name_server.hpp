#pragma once

// Answers the queries of DNS of all machines from their directory. It never asks the real network.

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/name_fault.hpp"
#include "base/random.hpp"
#include "base/time.hpp"
#include "host/net/directory.hpp"

namespace hearsay::host::net {

class Stack;

class NameServer {
 public:
  /// Where each machine reaches it.
  static Address address() { return Address::v4({127, 0, 0, 53}, 53); }

  /// `address_book` must outlive it.
  explicit NameServer(const Directory& address_book) : address_book_(address_book) {}

  /// The addresses of a name come in an order that depends on this key, as they do in Docker.
  void shuffle_by(RandomKey key) { key_ = key; }

  struct Reply {
    std::string bytes = {};  ///< empty: there is no answer
    Duration delay = 0;
  };

  /// Answers A and PTR. Other types get an empty answer. The machine notes a name that nobody has.
  /// No fault hits localhost or the host name of the machine that asks.
  Reply answer(Stack& from, std::string_view query, bool is_datagram, bool is_of_client);

  /// The lines of /etc/hosts on one machine.
  struct Hosts {
    std::string own;  ///< of localhost and of the machine itself
    std::vector<std::string> others;
    int version = 0;  ///< it grows when they change
  };

  /// The file has all machines, except those whose names a fault hits now. So a resolver that reads the file
  /// must ask for these, too.
  const Hosts& hosts_of(const Stack& stack);

  /// A fault begins or ends to hit the lookups of a machine.
  void add(std::size_t machine, const NameFault& fault);
  void remove(std::size_t machine, const NameFault& fault);

  /// How many lookups came while a fault was open, and how many it hit; by the name of the fault.
  struct Hits {
    std::uint64_t eligible = 0;
    std::uint64_t hit = 0;
  };
  const std::map<std::string, Hits>& hits() const { return hits_; }

  /// How often the programs of other machines have looked up a name of each machine, not counting clients.
  const std::map<std::size_t, std::uint64_t>& lookups() const { return lookups_; }

 private:
  struct Open {
    std::size_t machine;
    NameFault fault;
    std::optional<Directory> before;  // if it gives stale answers
    bool is_over = false;             // it only lingers
  };

  /// What the faults do to one lookup.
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
  std::map<std::string, Hits> hits_;
  std::map<std::size_t, std::uint64_t> lookups_;
  RandomKey key_{0, "names"};
  std::map<std::pair<std::size_t, std::string>, std::uint32_t> answers_;  // by machine and name
};

}  // namespace hearsay::host::net
