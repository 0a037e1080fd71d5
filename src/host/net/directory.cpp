#include "host/net/directory.hpp"

#include <cctype>

namespace hearsay::host::net {
namespace {

constexpr std::uint32_t kNetworks = 0xFFFE;  // the two middle bytes of an address count them, from 1

std::uint32_t network_of(const Address& address) { return address.ip[13] * 256U + address.ip[14]; }

}  // namespace

Address Directory::address(std::size_t machine, std::uint16_t port) const {
  const std::uint32_t network = 1 + moves_[machine] % kNetworks;
  return Address::v4({127, static_cast<std::uint8_t>(network / 256), static_cast<std::uint8_t>(network),
                      static_cast<std::uint8_t>(machine + 1)},
                     port);
}

void Directory::move(std::size_t machine) {
  ++moves_[machine];
  ++all_moves_;
}

bool Directory::is_for_machines(const Address& address) const {
  const std::uint8_t last = address.ip.back();
  if (!address.is_v4() || !address.is_loopback() || last == 0 || last > kMostMachines) return false;
  return network_of(address) > 0 && network_of(address) <= 1 + (last <= size() ? moves_[last - 1U] : 0);
}

bool Directory::is_old(const Address& address) const {
  const std::optional<std::size_t> machine = all_moves_ == 0 ? std::nullopt : machine_at(address);
  return machine && address.ip != this->address(*machine).ip;
}

std::optional<std::size_t> Directory::machine_at(const Address& address) const {
  if (!is_for_machines(address) || address.ip.back() > size()) return {};
  return address.ip.back() - 1U;
}

std::optional<std::size_t> Directory::machine_in(std::string_view text) const {
  const auto begins_with = [text](std::string_view word) {
    return text.starts_with(word) &&
           (text.size() == word.size() || std::isalnum(static_cast<unsigned char>(text[word.size()])) == 0);
  };
  const bool is_address = text.starts_with("127.");
  for (std::size_t machine = 0; machine < size(); ++machine)
    if (is_address ? begins_with(address(machine).ip_text()) : begins_with(name(machine))) return machine;
  return {};
}

}  // namespace hearsay::host::net
