#include "host/net/name_server.hpp"

// Without this macro, ldns defines `bool`, `true` and `false` as macros.
#define HAVE_STDBOOL_H 1
#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <ldns/ldns.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <utility>

#include "base/unicode.hpp"
#include "host/net/stack.hpp"

namespace hearsay::host::net {
namespace {

using DnsMessage = std::unique_ptr<ldns_pkt, decltype(&ldns_pkt_free)>;

/// Returns the queried name in lower case, without the trailing dot.
std::string name_in(const ldns_rr* question) {
  const std::unique_ptr<char, decltype(&std::free)> text(ldns_rdf2str(ldns_rr_owner(question)), std::free);
  std::string name = lower_case(text ? text.get() : ".");
  name.pop_back();
  return name;
}

/// Parses a reverse lookup name such as "1.0.0.10.in-addr.arpa". Returns nothing for any other name.
std::optional<Address> address_in_reverse(const std::string& name) {
  constexpr std::string_view kEnd = ".in-addr.arpa";
  std::array<std::uint8_t, 4> bytes = {};
  if (!name.ends_with(kEnd) ||
      inet_pton(AF_INET, name.substr(0, name.size() - kEnd.size()).c_str(), &bytes) != 1)
    return {};
  std::ranges::reverse(bytes);
  return Address::v4(bytes);
}

DnsMessage reply_to(const ldns_pkt* query) {
  DnsMessage reply(ldns_pkt_new(), ldns_pkt_free);
  ldns_pkt_set_id(reply.get(), ldns_pkt_id(query));
  ldns_pkt_set_opcode(reply.get(), ldns_pkt_get_opcode(query));
  ldns_pkt_set_rd(reply.get(), ldns_pkt_rd(query));
  for (const auto set : {ldns_pkt_set_qr, ldns_pkt_set_aa, ldns_pkt_set_ra}) set(reply.get(), true);
  if (ldns_pkt_edns(query)) ldns_pkt_set_edns_udp_size(reply.get(), ldns_pkt_edns_udp_size(query));
  if (ldns_pkt_qdcount(query) > 0)
    ldns_pkt_push_rr(reply.get(), LDNS_SECTION_QUESTION,
                     ldns_rr_clone(ldns_rr_list_rr(ldns_pkt_question(query), 0)));
  return reply;
}

/// Adds an answer record to `reply`. `value` is an address for an A query, and a name for a PTR query.
void add_answer(ldns_pkt* reply, const ldns_rr* question, const std::string& value) {
  constexpr std::uint32_t kSecondsToLive = 5;
  ldns_rr* const record = ldns_rr_clone(question);
  ldns_rr_set_question(record, false);
  ldns_rr_set_ttl(record, kSecondsToLive);
  const auto asked = static_cast<std::uint16_t>(ldns_rr_get_type(question));
  const ldns_rdf_type type = ldns_rr_descriptor_field_type(ldns_rr_descript(asked), 0);
  ldns_rr_push_rdf(record, ldns_rdf_new_frm_str(type, value.c_str()));
  ldns_pkt_push_rr(reply, LDNS_SECTION_ANSWER, record);
}

std::string bytes_of_message(const ldns_pkt* message) {
  std::uint8_t* wire = nullptr;
  std::size_t size = 0;
  if (ldns_pkt2wire(&wire, message, &size) != LDNS_STATUS_OK) return "";
  const std::unique_ptr<std::uint8_t, decltype(&std::free)> owned(wire, std::free);
  return {reinterpret_cast<const char*>(wire), size};
}

/// Serializes `reply` for UDP. If it is too large, returns an empty reply with the TC flag, so that the
/// resolver retries over TCP.
std::string datagram_of(const ldns_pkt* reply, const ldns_pkt* query) {
  constexpr std::size_t kWithoutEdns = 512;
  std::string bytes = bytes_of_message(reply);
  if (bytes.size() <= std::max<std::size_t>(kWithoutEdns, ldns_pkt_edns_udp_size(query))) return bytes;
  const DnsMessage cut = reply_to(query);
  ldns_pkt_set_tc(cut.get(), true);
  return bytes_of_message(cut.get());
}

/// Returns the machines to which `name` currently resolves. A reverse lookup name gives the machine that has
/// the address.
std::vector<std::size_t> machines_of(const std::string& name, const Directory& address_book) {
  if (const std::optional<Address> address = address_in_reverse(name)) {
    const std::optional<std::size_t> machine = address_book.machine_at(*address);
    return machine && !address_book.is_old(*address) ? std::vector{*machine} : std::vector<std::size_t>();
  }
  const Directory::Entry* const entry = address_book.find(name);
  if (entry == nullptr) return {};
  std::vector<std::size_t> all = entry->machines;
  std::erase_if(all,
                [&](std::size_t machine) { return entry->needs_program && !address_book.runs(machine); });
  return all;
}

std::string without_domain(const std::string& name) { return name.substr(0, name.find('.')); }

constexpr std::string_view kLocalhostOfIpv6InReverse =
    "1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.ip6.arpa";

/// Whether `name` is a forward or reverse lookup name of localhost.
bool is_of_localhost(const std::string& name) {
  if (const std::optional<Address> address = address_in_reverse(name))
    return address->ip == Address::localhost().ip;
  return name == "localhost" || name == "ip6-localhost" || name == kLocalhostOfIpv6InReverse;
}

/// Whether `name` is a forward or reverse lookup name of localhost, or of the machine of `stack`.
bool is_own_name(const std::string& name, const Stack& stack) {
  if (is_of_localhost(name)) return true;
  const Directory& address_book = stack.address_book();
  if (const std::optional<Address> address = address_in_reverse(name))
    return address->ip == address_book.address(stack.machine()).ip;
  const std::string own = lower_case(address_book.name(stack.machine()));
  return name == own || name == without_domain(own);
}

bool is_about(const NameFault& fault, const std::string& name) {
  return fault.names.empty() || std::ranges::contains(fault.names, name);
}

}  // namespace

const NameServer::Hosts& NameServer::hosts_of(const Stack& stack) {
  const auto line_of = [&](std::size_t machine, const std::vector<std::string>& names) {
    return fmt::format("{} {}\n", stack.shown(address_book_.address(machine)).ip_text(),
                       fmt::join(names, " "));
  };
  const auto is_hit = [&](const std::string& given) {
    return std::ranges::any_of(open_, [&, name = lower_case(given)](const Open& open) {
      return is_open_for(open, stack.machine(), name) && is_about(open.fault, name);
    });
  };
  std::string own =
      stack.shares_host() ? "127.0.0.1 localhost\n" : "127.0.0.1 localhost\n::1 localhost ip6-localhost\n";
  std::vector<std::string> others;
  for (std::size_t machine = 0; machine < address_book_.size(); ++machine) {
    std::vector<std::string> names = address_book_.names_of(machine);
    if (machine != stack.machine()) {
      if (std::ranges::none_of(names, is_hit)) others.push_back(line_of(machine, names));
      continue;
    }
    if (const std::string brief = without_domain(names.front()); !std::ranges::contains(names, brief))
      names.insert(names.begin() + 1, brief);
    own += line_of(machine, names);
  }
  Hosts& hosts = hosts_[stack.machine()];
  if (hosts.own != own || hosts.others != others)
    hosts = {std::move(own), std::move(others), hosts.version + 1};
  return hosts;
}

void NameServer::add(std::size_t machine, const NameFault& fault) {
  open_.push_back(
      {machine, fault, fault.how == NameFault::Mode::stale ? std::optional(address_book_) : std::nullopt});
  hits_[fault.id];
}

void NameServer::remove(std::size_t machine, const NameFault& fault) {
  for (Open& open : open_) open.is_over |= open.machine == machine && open.fault.id == fault.id;
  std::erase_if(open_, [](const Open& open) { return open.is_over && !open.fault.lingers; });
}

/// Whether the fault `open` is active when `machine` looks up `name`. A lingering fault stays active after
/// its end while all machines with that name are down.
bool NameServer::is_open_for(const Open& open, std::size_t machine, const std::string& name) const {
  if (open.machine != machine) return false;
  const Directory::Entry* const entry = address_book_.find(name);
  return !open.is_over ||
         (entry != nullptr && std::ranges::none_of(entry->machines, [this](std::size_t each) {
            return address_book_.runs(each);
          }));
}

NameServer::LookupEffect NameServer::effect_on(std::size_t machine, const std::string& name) {
  const std::vector<std::size_t> owners =
      address_in_reverse(name) ? machines_of(name, address_book_) : std::vector<std::size_t>();
  const std::string meant = owners.empty() ? name : lower_case(address_book_.name(owners.front()));
  LookupEffect effect = {&address_book_};
  for (const Open& open : open_) {
    const NameFault& fault = open.fault;
    if (!is_open_for(open, machine, meant)) continue;
    ++hits_[fault.id].eligible;
    if (!is_about(fault, meant)) continue;
    ++hits_[fault.id].hit;
    effect.is_missing |= fault.how == NameFault::Mode::missing;
    effect.is_unanswered |= fault.how == NameFault::Mode::timeout;
    effect.delay += fault.delay;
    if (open.before && effect.address_book == &address_book_) effect.address_book = &*open.before;
  }
  return effect;
}

void NameServer::shuffle(std::vector<std::string>& addresses, std::size_t machine, const std::string& name) {
  if (addresses.size() < 2) return;
  const RandomKey key = key_.with(name).with(machine);
  const std::uint32_t answer = answers_[{machine, name}]++;
  for (auto left = static_cast<std::uint32_t>(addresses.size()); left > 1; --left)
    std::swap(addresses[left - 1], addresses[scaled(left, key.block(answer, left, 0, 0)[0])]);
}

NameServer::Reply NameServer::answer(Stack& from, std::string_view bytes, bool is_datagram,
                                     bool is_of_client) {
  ldns_pkt* read = nullptr;
  if (ldns_wire2pkt(&read, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()) !=
      LDNS_STATUS_OK)
    return {};
  const DnsMessage query(read, ldns_pkt_free);
  const DnsMessage reply = reply_to(read);
  if (ldns_pkt_qr(read)) return {};
  if (ldns_pkt_get_opcode(read) != LDNS_PACKET_QUERY || ldns_pkt_qdcount(read) != 1) {
    ldns_pkt_set_rcode(reply.get(), LDNS_RCODE_NOTIMPL);
    return {bytes_of_message(reply.get())};
  }
  const ldns_rr* const question = ldns_rr_list_rr(ldns_pkt_question(read), 0);
  const std::string name = name_in(question);
  const bool is_own = is_own_name(name, from);
  if (const Directory::Entry* const entry = address_book_.find(name)) {
    for (const std::size_t machine : entry->machines)
      if (!is_of_client && machine != from.machine()) ++lookups_[machine];
  } else if (!name.ends_with(".arpa") && !is_own) {
    from.note_outside(name);
  }
  const LookupEffect effect = is_own ? LookupEffect{&address_book_} : effect_on(from.machine(), name);
  if (effect.is_unanswered) return {};

  std::vector<std::string> values;
  const bool is_reverse = address_in_reverse(name) || name == kLocalhostOfIpv6InReverse;
  for (const std::size_t machine : machines_of(name, *effect.address_book))
    values.push_back(is_reverse ? address_book_.name(machine)
                                : from.shown(effect.address_book->address(machine)).ip_text());
  const bool is_localhost = values.empty() && is_of_localhost(name);
  if (is_localhost) values = {is_reverse ? "localhost" : Address::localhost().ip_text()};
  if (values.empty() && name == without_domain(lower_case(address_book_.name(from.machine()))))
    values = {from.shown(address_book_.address(from.machine())).ip_text()};
  if (values.empty() || effect.is_missing) {
    ldns_pkt_set_rcode(reply.get(), LDNS_RCODE_NXDOMAIN);
  } else if (ldns_rr_get_type(question) == (is_reverse ? LDNS_RR_TYPE_PTR : LDNS_RR_TYPE_A)) {
    // If the machines share one localhost (`OneHost`), they all show as 127.0.0.1, so remove the duplicates.
    values.erase(std::unique(values.begin(), values.end()), values.end());
    shuffle(values, from.machine(), name);
    for (const std::string& value : values) add_answer(reply.get(), question, value);
  } else if (ldns_rr_get_type(question) == LDNS_RR_TYPE_AAAA && is_localhost && !is_reverse &&
             !from.shares_host()) {
    add_answer(reply.get(), question, "::1");
  }
  return {is_datagram ? datagram_of(reply.get(), read) : bytes_of_message(reply.get()), effect.delay};
}

}  // namespace hearsay::host::net
