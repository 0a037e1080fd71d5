#include "host/net/directory.hpp"

#include <cctype>

namespace hearsay::host::net {

Address Directory::address(std::size_t machine, std::uint16_t port) const {
  return Address::v4({127, 0, 1, static_cast<std::uint8_t>(machine + 1)}, port);
}

bool Directory::is_for_machines(const Address& address) const {
  const std::uint8_t last = address.ip.back();
  return address.ip == Address::v4({127, 0, 1, last}).ip && last != 0 && last <= kMostMachines;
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
