#include "host/net/directory.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include "base/unicode.hpp"

namespace hearsay::host::net {
namespace {

// How many networks 127.x.y.0 there are for machines, from 127.0.1.0 to 127.255.254.0. Each change of address
// moves a machine to the next one.
constexpr std::uint32_t kNetworks = 0xFFFE;

std::uint32_t network_of(const Address& address) { return address.ip[13] * 256U + address.ip[14]; }

}  // namespace

Directory::Directory(std::vector<std::string> names, std::optional<Subnet> subnet)
    : names_(std::move(names)), subnet_(subnet), moves_(names_.size()), runs_(names_.size()) {
  for (std::size_t machine = 0; machine < size(); ++machine) add(lower_case(name(machine)), {{machine}});
}

Address Directory::address(std::size_t machine, std::uint16_t port) const {
  const auto own = static_cast<std::uint32_t>(machine + 1);
  if (!subnet_) return Address::of_number(127U << 24 | (1 + moves_[machine] % kNetworks) << 8 | own, port);
  const auto all = static_cast<std::uint32_t>(size());
  std::uint32_t fixed_before = 0;
  for (const auto& [fixed, owner] : fixed_) {
    if (owner == machine) return Address::of_number(fixed, port);
    fixed_before += owner < machine ? 1 : 0;
  }
  const std::uint32_t begin = subnet_->first + subnet_->skipped;
  const std::uint32_t number =
      is_tight(*subnet_)
          ? after_fixed(begin, begin + own - fixed_before)
          : after_fixed(0, begin + own + all * (moves_[machine] % (subnet_->capacity() / all)));
  return Address::of_number(number, port);
}

/// Returns the IPv4 address `number`, increased by one for each address above `begin` that it must skip
/// because `fix_address` has assigned it to a particular machine.
std::uint32_t Directory::after_fixed(std::uint32_t begin, std::uint32_t number) const {
  for (const auto& [fixed, owner] : fixed_)
    if (fixed > begin && fixed <= number) ++number;
  return number;
}

/// Normally, a machine that got its address from `fix_address` leaves its default address unused. Returns
/// whether the subnet is too small for that, so that the other machines must be numbered consecutively.
bool Directory::is_tight(const Subnet& subnet) const {
  std::size_t last = size();
  while (last > 0 && std::ranges::contains(fixed_, last - 1, [](const auto& each) { return each.second; }))
    --last;
  return after_fixed(0, subnet.first + subnet.skipped + static_cast<std::uint32_t>(last)) >=
         subnet.broadcast();
}

void Directory::move(std::size_t machine) {
  ++moves_[machine];
  has_moved_ = true;
}

bool Directory::is_broadcast(const Address& address) const {
  return subnet_ && address.is_v4() && address.number() == subnet_->broadcast();
}

bool Directory::is_for_machines(const Address& address) const {
  if (subnet_)
    return address.is_v4() && address.number() > subnet_->first && address.number() < subnet_->broadcast();
  const std::uint8_t last = address.ip.back();
  if (!address.is_v4() || !address.is_loopback() || last == 0 || last > kMaxMachines) return false;
  return network_of(address) > 0 && network_of(address) <= 1 + (last <= size() ? moves_[last - 1U] : 0);
}

bool Directory::is_old(const Address& address) const {
  const std::optional<std::size_t> machine = has_moved_ ? machine_at(address) : std::nullopt;
  return machine && address.ip != this->address(*machine).ip;
}

std::optional<std::size_t> Directory::machine_at(const Address& address) const {
  if (!is_for_machines(address)) return {};
  if (!subnet_) return address.ip.back() > size() ? std::nullopt : std::optional(address.ip.back() - 1U);
  for (std::size_t machine = 0; !fixed_.empty() && machine < size(); ++machine)
    if (this->address(machine).ip == address.ip) return machine;
  if (!fixed_.empty() || address.number() <= subnet_->first + subnet_->skipped) return {};
  const std::size_t index = address.number() - subnet_->first - subnet_->skipped - 1;
  return index / size() > moves_[index % size()] ? std::nullopt : std::optional(index % size());
}

const Directory::Entry* Directory::find(std::string_view name) const {
  const auto found = entries_.find(name);
  return found == entries_.end() ? nullptr : &found->second;
}

std::vector<std::string> Directory::names_of(std::size_t machine) const {
  std::vector<std::string> all = {name(machine)};
  for (const auto& [other, entry] : entries_)
    if (!entry.needs_program && entry.machines.size() == 1 && entry.machines.front() == machine &&
        other != lower_case(name(machine)))
      all.push_back(other);
  return all;
}

std::optional<std::size_t> Directory::machine_in(std::string_view text) const {
  std::optional<std::size_t> best;
  std::size_t longest = 0;
  const auto consider = [&](std::string_view word, std::size_t machine) {
    if (word.size() <= longest || !text.starts_with(word) ||
        (text.size() > word.size() && std::isalnum(static_cast<unsigned char>(text[word.size()])) != 0))
      return;
    best = machine;
    longest = word.size();
  };
  const bool may_be_address = !text.empty() && std::isdigit(static_cast<unsigned char>(text.front())) != 0;
  for (std::size_t machine = 0; may_be_address && machine < size() && !best; ++machine)
    consider(address(machine).ip_text(), machine);
  if (best) return best;
  for (const auto& [name, entry] : entries_)
    if (entry.machines.size() == 1) consider(name, entry.machines.front());
  for (std::size_t machine = 0; machine < size(); ++machine) {
    consider(name(machine), machine);
    consider(std::string_view(name(machine)).substr(0, name(machine).find('.')), machine);
  }
  return best;
}

}  // namespace hearsay::host::net
