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
#include "scenario/pattern.hpp"

namespace hearsay::harness {
namespace {

bool is_about_dates(std::string_view line) {
  static const scenario::Pattern words(
      "(?i)(certificate|x509).*(not yet valid|not valid "
      "yet|expired)|(NotYetValid|NotValidYet|certificate_expired)");
  return (line.contains("alid") || line.contains("xpired")) && words.is_in(line);
}

/// Libraries try paths that most machines lack.
bool is_in_a_folder(const std::string& path) {
  std::error_code error;
  return std::filesystem::is_directory(std::filesystem::path(path).parent_path(), error);
}

}  // namespace

void FailureCauses::hear(std::string_view line) {
  doubts_certificate_ = doubts_certificate_ || is_about_dates(line);
}

/// No fault takes a file outside of a node's own folders. Only one that has changed since the node was ready
/// can hold a write, unlike a pid file.
void FailureCauses::hear(const history::NodeChange& change) {
  using Change = history::NodeChange;
  const bool loses_data =
      change.what == Change::Type::wiped || change.stop_mode == Change::StopMode::power_off;
  host::net::Remarks& remarks = cluster_.stack(change.node).remarks;
  for (const std::string& path : remarks.written) {
    const struct stat is = status_of_file(path);
    if (!S_ISREG(is.st_mode) || is.st_size == 0 || scenario::is_private(cluster_.server(change.node), path))
      continue;
    if (change.what == Change::Type::ready) contents_when_ready_[path] = fingerprint_of(path);
    if (change.was_up && fingerprint_of(path) != contents_when_ready_[path]) changed_files_.insert(path);
    if (loses_data && changed_files_.contains(path)) remarks.spared[identity_of_file(path)] = path;
  }
}

std::string FailureCauses::lacking() const {
  std::set<std::string> all;
  for (const host::net::Stack* stack : cluster_.stacks()) all.insert_range(stack->remarks.lacking);
  return all.empty() ? ""
                     : fmt::format("the program uses what Hearsay's machines lack: {}", fmt::join(all, "; "));
}

std::vector<FailureCauses::Shared> FailureCauses::shared() const {
  std::vector<Shared> all;
  std::map<std::string, std::size_t> users;
  for (const auto paths : {&host::net::Remarks::bound, &host::net::Remarks::written})
    for (const host::net::Stack* stack : cluster_.stacks())
      for (const std::string& path : stack->remarks.*paths) {
        if (scenario::is_private(cluster_.server(static_cast<NodeId>(stack->machine())), path)) continue;
        if (const std::size_t first = users.try_emplace(path, stack->machine()).first->second;
            first != stack->machine() && is_in_a_folder(path))
          all.push_back({path, first, stack->machine()});
      }
  return all;
}

std::set<std::string> FailureCauses::shared_folders() const {
  std::set<std::string> folders;
  for (const Shared& each : shared())
    if (const std::string folder = std::filesystem::path(each.path).parent_path();
        !scenario::is_at_or_below(std::filesystem::current_path().string(), folder) && folder != "/")
      folders.insert(folder);
  return folders;
}

std::string FailureCauses::collision() const {
  const std::vector<Shared> all = shared();
  if (all.empty()) return "";
  const std::set<std::string> folders = shared_folders();
  return fmt::format(
      "nodes {} and {} both use {}: machines share all files. Give each node its own, in its data directory "
      "{{dir}}{}",
      all.front().one, all.front().other, printable(all.front().path),
      folders.empty() ? "" : fmt::format(", or with private = [{}] in [nodes]", quote(*folders.begin())));
}

std::string FailureCauses::spared_file() const {
  for (const host::net::Stack* stack : cluster_.stacks())
    if (!stack->remarks.reread.empty())
      return fmt::format(
          "node {} should have lost data, but read {} again, which no fault can take. Let it keep that file "
          "in its data directory {{dir}}, or name its folder in \"private\" in [nodes]",
          stack->machine(), printable(*stack->remarks.reread.begin()));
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

/// All else that programs tried to reach has a port or a path.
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
  return cluster_.directory().address(0).is_loopback() && words.is_in(error)
             ? "the machines have only loopback addresses. With subnet = \"10.0.0.0/24\" in [nodes], they "
               "have private ones"
             : "";
}

std::string FailureCauses::busy_mount(const std::string& error) const {
  static const scenario::Pattern words("(?i)resource busy|cross-device|EBUSY|EXDEV");
  std::error_code failed;
  for (NodeId node = 0; node < cluster_.nodes() && words.is_in(error); ++node)
    for (const std::string& path : cluster_.server(node).private_paths)
      if (!std::filesystem::is_directory(path, failed))
        return fmt::format(
            "this machine lacks the private path {}, so it and the real files beside it are mounts, which no "
            "node can remove or rename. If you make that folder, only the path itself is one",
            quote(path));
  return "";
}

/// A port on which a node listens, or one next to that of the description, is probably that of a peer. If all
/// nodes have the same port, a node that seeks its peers on localhost calls itself.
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
  for (const auto ports : {&host::net::Remarks::unheard, &host::net::Remarks::called})
    for (const host::net::Stack* stack : stacks)
      for (const std::uint16_t port : stack->remarks.*ports)
        if (is_of_a_peer(stack, port) && (!has_any_packet || stack->remarks.unheard.contains(port)))
          return fmt::format(
              "node {} calls port {} of localhost, perhaps for a peer. Each node has its own localhost. To "
              "share it, set one_host = true in [nodes]. Node i then listens on \"port\" + i; {}",
              stack->machine(), port, scenario::kOtherKindsOfProgram);
  return "";
}

/// Under Docker, containers can reach each other through the ports that the host publishes.
std::string FailureCauses::address_of_host() const {
  static const scenario::Pattern of_host(
      R"(^(?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168)\.[\d.]+:|\.(?:docker|containers)\.internal\b)");
  for (NodeId node = 0; server_.container && node < cluster_.nodes(); ++node) {
    std::string location;
    for (const std::uint16_t port : cluster_.stack(node).remarks.unheard)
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
          cluster_.directory().address(stack->machine()).ip_text());
  return "";
}

/// A certificate that a node has made itself begins within the run. One in a keystore or an image shows only
/// in the log.
std::optional<std::int64_t> FailureCauses::later_date() const {
  constexpr std::int64_t kMargin = 60;
  std::set<std::string> paths;
  for (const host::net::Stack* stack : cluster_.stacks()) paths.insert_range(stack->remarks.read);
  std::int64_t start = 0;
  for (const std::string& path : paths) start = std::max(start, start_of_certificates(path));
  const std::int64_t end_of_run = (cluster_.date() + cluster_.now()) / kSecond + kMargin;
  if (start <= end_of_run && doubts_certificate_) start = std::time(nullptr);
  return start > end_of_run ? std::optional(start + kMargin) : std::nullopt;
}

std::string FailureCauses::wrong_date(const std::string& error) const {
  if (!doubts_certificate_ && !is_about_dates(error) && !later_date()) return "";
  return fmt::format(
      "a certificate is not valid on {:%F}, which the clocks of the nodes show. \"date\" in [nodes] sets "
      "them",
      fmt::gmtime(cluster_.date() / kSecond));
}

std::string FailureCauses::explained(const std::string& error, bool have_talked, bool has_any_packet) const {
  std::string text;
  for (const std::string& cause :
       {have_talked ? "" : lacking(), wrong_date(error), collision(), foreign_address(),
        other_localhost(has_any_packet), address_of_host().empty() ? missing_name() : address_of_host(),
        no_private_address(error), busy_mount(error)})
    if (!cause.empty()) text += cause + ".\n";
  text = text.empty() ? error : text + "That may be why " + error;
  return have_talked && !lacking().empty() ? fmt::format("{}\nThis may be unrelated: {}.", text, lacking())
                                           : text;
}

}  // namespace hearsay::harness
