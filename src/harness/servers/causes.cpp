#include "harness/servers/causes.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <ctime>
#include <filesystem>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "harness/servers/certificates.hpp"
#include "harness/stale_links.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::harness {
namespace {

bool is_about_dates(std::string_view line) {
  static const scenario::Pattern words(
      "(?i)(certificate|x509).*(not yet valid|not valid "
      "yet|expired)|(NotYetValid|NotValidYet|certificate_expired)");
  return (line.contains("alid") || line.contains("xpired")) && words.is_in(line);
}

}  // namespace

void FailureCauses::on_output(std::string_view line) {
  suspects_certificate_ = suspects_certificate_ || is_about_dates(line);
}

std::string FailureCauses::unsupported() const {
  std::set<std::string> all;
  for (const host::net::Stack* stack : cluster_.stacks()) all.insert_range(stack->remarks.unsupported);
  return all.empty() ? ""
                     : fmt::format("the program uses what Hearsay's machines lack: {}", fmt::join(all, "; "));
}

/// Detects a node that looks for a file which another node wrote to its private disk, so that it cannot see
/// the file. If the node has also written that file itself, or only lists the file's directory, it may just
/// want its own copy. These two weaker signs count only if the nodes have not communicated (`have_talked` is
/// false).
std::string FailureCauses::unshared_file(bool have_talked) const {
  namespace fs = std::filesystem;
  std::map<fs::path, std::set<NodeId>> writers;
  for (NodeId node = 0; node < cluster_.stacks().size(); ++node)
    if (const host::Disk* const disk = cluster_.disk(node);
        disk != nullptr && !disk->directory().is_in_image())
      disk->for_each_file([&](const fs::path& place) {
        if (host::is_within(place, disk->directory().changed_in_layer()))
          writers[disk->directory().seen_at(place)].insert(node);
      });
  for (const auto& [path, nodes] : writers)
    for (NodeId reader = 0; reader < cluster_.stacks().size(); ++reader) {
      const host::net::Remarks& remarks = cluster_.stack(reader).remarks;
      const auto writer = std::ranges::find_if(nodes, [reader](NodeId each) { return each != reader; });
      const bool seeks_it = remarks.read.contains(path) || remarks.probed_paths.contains(path);
      const bool lists_it =
          remarks.read.contains(path.parent_path()) || remarks.read.contains(path.parent_path() / "");
      if (writer != nodes.end() && (have_talked ? seeks_it && !nodes.contains(reader) : seeks_it || lists_it))
        return fmt::format(
            "node {} looks for {}, but cannot see what node {} has written there: each node has its own "
            "disk. If they must share it, set shared = [{}] in [nodes]",
            reader, printable(host::short_name_of(path)), *writer,
            quote(host::short_name_of(path.parent_path())));
    }
  return "";
}

std::string FailureCauses::only_localhost() const {
  return cluster_.nodes() > 1 && !server_.one_host && !server_.one_process &&
                 std::ranges::all_of(cluster_.stacks(), &host::net::Stack::serves_only_localhost)
             ? "each node listens only on 127.0.0.1, which its peers cannot reach. Let it listen on "
               "{address} or 0.0.0.0. Or set one_host = true in [nodes], so that all nodes share one "
               "localhost"
             : "";
}

/// `Stack::outside` lists everything outside the cluster that a node tried to reach. Besides host names, that
/// includes addresses and sockets, which are recognized by their port or path and left out.
std::set<std::string> FailureCauses::unknown_names() const {
  std::set<std::string> all;
  for (const host::net::Stack* stack : cluster_.stacks())
    for (const std::string& what : stack->outside())
      if (what.find_first_of(":/@") == std::string::npos) all.insert(what);
  return all;
}

std::string FailureCauses::missing_name() const {
  const std::set<std::string> names = unknown_names();
  return names.empty()
             ? ""
             : fmt::format(
                   "no node has the name {}. \"hostname\", \"names\" or the \"name\" of a group can give it",
                   quote(*names.begin()));
}

std::string FailureCauses::no_private_address(const std::string& error) const {
  static const scenario::Pattern words(
      "(?i)no private ip|no (suitable|routable|non-loopback) .{0,20}address");
  return cluster_.address_book().address(0).is_loopback() && words.is_in(error)
             ? "the machines have only loopback addresses. With subnet = \"10.0.0.0/24\" in [nodes], they "
               "have private ones"
             : "";
}

std::string FailureCauses::busy_mount(const std::string& error) const {
  static const scenario::Pattern words("(?i)resource busy|cross-device|EBUSY|EXDEV");
  for (NodeId node = 0; node < cluster_.nodes() && words.is_in(error); ++node)
    if (const std::vector<std::string>& paths = cluster_.server(node).private_paths; !paths.empty())
      return fmt::format("the private path {} is a mount. No node can remove or rename it",
                         quote(paths.front()));
  return "";
}

/// Detects a node that tries to reach a peer on localhost. A port is probably a peer's if another node
/// listens on it, or if it is close to the description's `port`. If all nodes use the same port, such a node
/// reaches itself, so successful calls count too, unless some node has sent a packet to another.
std::string FailureCauses::other_localhost(bool has_any_packet) const {
  if (server_.one_host || server_.one_process || server_.container || cluster_.nodes() == 1) return "";
  const std::vector<host::net::Stack*> stacks = cluster_.stacks();
  const auto is_of_a_peer = [&](const host::net::Stack* caller, std::uint16_t port) {
    return std::cmp_less_equal(std::abs(port - server_.port), cluster_.nodes()) ||
           std::ranges::any_of(stacks, [&](const host::net::Stack* other) {
             return other != caller && (other->had_listener().contains(port) ||
                                        std::ranges::contains(other->ports(host::net::Protocol::udp), port));
           });
  };
  for (const auto ports : {&host::net::Remarks::refused_ports, &host::net::Remarks::called})
    for (const host::net::Stack* stack : stacks)
      for (const std::uint16_t port : stack->remarks.*ports)
        if (is_of_a_peer(stack, port) && (!has_any_packet || stack->remarks.refused_ports.contains(port)))
          return fmt::format(
              "node {} calls port {} of localhost, perhaps for a peer. Each node has its own localhost. To "
              "share it, set one_host = true in [nodes]. Node i then listens on \"port\" + i; {}",
              stack->machine(), port, scenario::kOtherKindsOfProgram);
  return "";
}

/// Detects a container that tries to reach a peer through an address of the Docker host. That works under
/// Docker, through published ports, but not under Hearsay.
std::string FailureCauses::address_of_host() const {
  static const scenario::Pattern of_host(
      R"(^(?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168)\.[\d.]+:|\.(?:docker|containers)\.internal\b)");
  for (NodeId node = 0; server_.container && node < cluster_.nodes(); ++node) {
    std::string location;
    for (const std::uint16_t port : cluster_.stack(node).remarks.refused_ports)
      if (!cluster_.stack(node).listener_at(port) &&
          std::ranges::any_of(cluster_.stacks(), [port](const host::net::Stack* other) {
            return other->listener_at(port).has_value();
          }))
        location = fmt::format("localhost:{}", port);
    for (const std::string& each : cluster_.stack(node).outside())
      if (of_host.is_in(each)) location = each;
    if (!location.empty())
      return fmt::format(
          "{} tries to reach {}, which looks like an address of the host. Hearsay publishes no ports there. "
          "Let the nodes announce the names of their services, and join by those",
          cluster_.in_words({node}), printable(location));
  }
  return "";
}

std::string FailureCauses::foreign_address() const {
  for (const host::net::Stack* stack : cluster_.stacks())
    if (!stack->remarks.foreign.empty())
      return fmt::format(
          "node {} tries to listen on {}, but its address is {}. Let it listen on {{address}} or 0.0.0.0",
          stack->machine(), *stack->remarks.foreign.begin(),
          cluster_.address_book().address(stack->machine()).ip_text());
  return "";
}

std::string FailureCauses::refused_connection() const {
  for (const StaleLink& link : stale_links_in(cluster_))
    if (link.kind == StaleLink::Kind::given_up)
      return fmt::format(
          R"({}. If node {} must be up first, put it into a group, and name that in "after" of a group with node {})",
          link.text, link.peer, link.node);
  return "";
}

/// Returns a later date for the nodes' clocks, if a TLS certificate that they read is not valid until after
/// the run. A certificate that a node generated itself becomes valid within the run, so it does not count.
/// One in a keystore or an image cannot be read here, and shows only as an error in the log; the real current
/// date is then suggested.
std::optional<std::int64_t> FailureCauses::later_date() const {
  constexpr std::int64_t kMargin = 60;
  std::set<std::string> paths;
  for (const host::net::Stack* stack : cluster_.stacks()) paths.insert_range(stack->remarks.read);
  std::int64_t start = 0;
  for (const std::string& path : paths) start = std::max(start, start_of_certificates(path));
  const std::int64_t end_of_run = (cluster_.date() + cluster_.now()) / kSecond + kMargin;
  if (start <= end_of_run && suspects_certificate_) start = std::time(nullptr);
  return start > end_of_run ? std::optional(start + kMargin) : std::nullopt;
}

std::string FailureCauses::wrong_date(const std::string& error) const {
  if (!suspects_certificate_ && !is_about_dates(error) && !later_date()) return "";
  return fmt::format(
      "a certificate is not valid on {:%F}, which the clocks of the nodes show. \"date\" in [nodes] sets "
      "them",
      fmt::gmtime(cluster_.date() / kSecond));
}

std::string FailureCauses::explained(const std::string& error, bool have_talked, bool has_any_packet) const {
  std::string text;
  for (const std::string& cause :
       {have_talked ? "" : unsupported(), wrong_date(error), unshared_file(have_talked), foreign_address(),
        other_localhost(has_any_packet), address_of_host().empty() ? missing_name() : address_of_host(),
        no_private_address(error), busy_mount(error), refused_connection()})
    if (!cause.empty()) text += cause + ".\n";
  text = text.empty() ? error : text + "That may be why " + error;
  return have_talked && !unsupported().empty()
             ? fmt::format("{}\nThis may be unrelated: {}.", text, unsupported())
             : text;
}

}  // namespace hearsay::harness
