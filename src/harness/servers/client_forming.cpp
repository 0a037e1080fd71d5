// The part of `ServerClient` that decides whether the cluster has formed, and explains why it has not.

#include <fmt/format.h>

#include <algorithm>

#include "base/errors.hpp"
#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "harness/servers/client.hpp"

namespace hearsay::harness {

/// Lists what programs tried to reach outside the cluster, as a clause that begins with "; ". Empty if there
/// was nothing.
std::string ServerClient::outside() const {
  std::set<std::string> all;
  for (const host::net::Stack* stack : cluster_.stacks()) all.insert_range(stack->outside());
  // Omit what `outside` in [nodes] allows. Before the cluster has formed, even that may be the cause of the
  // error.
  if (history_.has_formed())
    for (const std::string& known : programs_.outside) all.erase(known);
  std::vector<std::string_view> shown(all.begin(), all.end());
  shown.resize(std::min(shown.size(), host::net::Stack::kMaxOutside));
  return all.empty()
             ? ""
             : fmt::format("; programs tried to reach {} outside of the cluster, which Hearsay refused",
                           listed(shown, "and"));
}

/// Returns a line for an error message that shows the node's command, with its placeholders filled in. Empty
/// for a container, whose command comes from the image.
std::string ServerClient::command_of(NodeId node) const {
  constexpr std::size_t kMaxShown = 1'000;
  if (cluster_.server(node).container) return "";
  const std::string command = secret_mask().text(cluster_.start_of(node).command);
  return fmt::format("\nThe command of node {} was: {}", node,
                     printable(command.substr(0, kMaxShown)) + (command.size() > kMaxShown ? "…" : ""));
}

void ServerClient::refuse_start(const history::NodeChange& crash) const {
  const bool is_missing = crash.exit && crash.exit->could_not_start();
  const std::string what = cluster_.server(crash.node).container
                               ? "a program that the container runs is missing, or cannot be executed: "
                               : "\"command\" in [nodes] cannot be started: ";
  const std::string why = fmt::format("{}node {} {} before {}{}{}{}", is_missing ? what : "", crash.node,
                                      crash.exit ? crash.exit->words : "",
                                      crash.was_up ? "the cluster had formed" : "it was ready", outside(),
                                      cluster_.log(crash.node).tail(), command_of(crash.node));
  if (is_missing) throw CannotRun(why);
  throw ClusterDoesNotStart(why);
}

namespace {

/// Returns an extra wait before time 0, for servers whose readiness cannot be observed. One case is an
/// invariant that needs some node or a quorum: no request shows when a replica or a voter is able to take
/// over. The other is a known server whose description has no request `members`: nothing shows when it has
/// found its peers.
Duration time_to_settle(const scenario::Server& server) {
  for (const auto& [name, invariant] : server.invariants)
    if (invariant.needs_any || invariant.needs_quorum) return 30 * kSecond;
  return scenario::is_recognized(server) && server.read && !server.members ? 15 * kSecond : 0;
}

}  // namespace

/// Throws `CannotRun` if a subscription, a request whose response should stream forever, has ended. That is
/// reported only once the members see each other: a server may close an idle subscription during a long wait
/// for its peers, which does not mean that the description's `read` is wrong.
Tick ServerClient::forms() const {
  for (const Watcher* watcher : watchers_)
    if (watcher->saw_an_end() && (watcher->key() == "members" || !members_ || members_->has_formed()))
      throw CannotRun(
          fmt::format("the answer to {} in [nodes] has ended, so it cannot be followed; to ask again and "
                      "again, add every = \"500ms\"",
                      quote(watcher->key())));
  if (!startup_.is_set_up() || (members_ && !members_->has_formed())) return kNever;
  // A node that was ready may have exited since. Wait until its restart policy has started it again.
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (startup_.is_awaited(node)) return kNever;
  Tick forms = versions_ ? versions_->may_begin() : 0;
  for (const scenario::Server* each : scenario::servers_in(programs_))
    if (const Duration time = time_to_settle(*each); time > 0)
      forms = std::max(forms, startup_.all_ready_at() + time);
  return forms;
}

std::string ServerClient::why_not_formed() const {
  const std::string within = format_duration(programs_.start_within) + outside();
  constexpr std::string_view kAdvice = "\nIf nodes need longer, raise \"start_within\" in [nodes]";
  // Prefer a node that has been started, since the others may only be waiting for it.
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (startup_.is_awaited(node) && history_.lifecycles().of(node).has_joined)
      return fmt::format("node {} was not ready within {}: {}{}{}{}", node, within,
                         startup_.why_not_ready(node), startup_.lines_of(node), command_of(node), kAdvice);
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (const std::optional<NodeId> other = cluster_.awaited_identity(node);
        other && startup_.is_awaited(node))
      return fmt::format(
          "node {0} never started, since it waits for the {{identity}} of node {1}. {2}", node, *other,
          cluster_.server(*other).identity ? "That node waits, too" : "That node has no \"identity\"");
  if (!startup_.is_set_up())
    return fmt::format(
        "\"setup\" in [nodes] did not end within {}. A command must exit, and \"send\" waits for its "
        "\"match\", or until the server closes the connection{}",
        within, cluster_.log(cluster_.first()).tail());
  if (members_ && !members_->has_formed())
    return fmt::format("the cluster did not form within {}: {}{}{}", within, members_->why_apart(),
                       command_of(cluster_.nodes() - 1), kAdvice);
  return versions_.value().watcher().why_nothing("a write");
}

std::string ServerClient::why_not_back(NodeId node) const {
  for (const std::string_view key : {"ready", "identity"})
    if (history_.filter_errors().has(key, node))
      throw CannotRun(history_.filter_errors().open_error(key).value());
  return fmt::format("node {} was not ready after a restart: {}{}", node, startup_.why_not_ready(node),
                     cluster_.log(node).last_words());
}

}  // namespace hearsay::harness
