#include "harness/servers/versions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <ranges>
#include <utility>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/text.hpp"
#include "checks/finding_kinds.hpp"
#include "harness/stale_links.hpp"

namespace hearsay::harness {

using history::Operation;

Versions::Versions(const scenario::Scenario& scenario, const Cluster& cluster, Requests& requests,
                   history::History& history)
    : scenario_(scenario),
      cluster_(cluster),
      requests_(requests),
      history_(history),
      watcher_("read", Watcher::single(&scenario::Server::read), cluster, requests,
               {.saw = [this](const Matches& matches) { see(matches); },
                .wants = [this](NodeId node) { return wants_read(node); },
                .follows = [this](NodeId node) { note_subscription(node); },
                .is_stuck = [this] { return is_any_overdue(); },
                .keys = scenario.publish.keys}),
      answered_(cluster.nodes(), -1) {
  if (scenario::generates_own_writes(scenario))
    own_.emplace(scenario, cluster, requests, history, [this] { mark_all_dirty(); });
}

bool Versions::are_needed(const scenario::Scenario& scenario) {
  const auto subscribes = [](const scenario::Server* each) {
    return each->read && each->read->every == 0 && !each->read->text.empty();
  };
  return scenario.publish.versions > 0 || scenario::has_last_writes(scenario) ||
         (scenario.programs.server.value().read &&
          std::ranges::any_of(scenario::servers_in(scenario.programs), subscribes));
}

bool Versions::wants_read(NodeId node) const {
  const history::ObservedVersions& observed = history_.observed_versions();
  const bool is_watched = may_lose_ || history_.is_waiting() || history_.tolerances().may_end() ||
                          history_.disturbances().fault_free_since() != kNever;
  return (is_watched && observed.versions() > 0 && history_.phase().phase < history::Phase::end) ||
         is_missing_any(node) || answered_[node] < last_from_ || needs_first_read(node);
}

bool Versions::is_missing_any(NodeId node) const {
  const history::ObservedVersions& observed = history_.observed_versions();
  return observed.holder(node).held < observed.versions() || history_.arrivals().misses_at(node);
}

/// Whether some node is still missing a version after the deadline of the last write. Only then may polling
/// back off, since a delayed read before the deadline could make a write seem late.
bool Versions::is_any_overdue() const {
  const history::ObservedVersions& observed = history_.observed_versions();
  return observed.versions() > 0 &&
         observed.write(observed.versions() - 1).asked + scenario_.publish.deadline < cluster_.run_time() &&
         std::ranges::any_of(
             std::views::iota(NodeId{0}, cluster_.nodes()),
             [this](NodeId node) {
               return history_.is_up(node) && watcher_.watches(node) && is_missing_any(node);
             });
}

bool Versions::needs_first_read(NodeId node) const {
  return has_load() && !history_.has_formed() && !watcher_.follows(node) && answered_[node] < 0 &&
         watcher_.failure(node).empty();
}

/// If `read` is a subscription, which streams each change instead of being polled, returns the run time from
/// which it is assumed to be active on the node. Returns kNever if the node has no subscription.
Tick Versions::followed_from(NodeId node) const {
  constexpr Duration kToSubscribe = 100 * kMillisecond;
  const Tick since = watcher_.follows_since(node);
  return since == kNever ? kNever
                         : since + (watcher_.ask(node).text.empty() ? 0 : kToSubscribe) - cluster_.began();
}

/// Records that the node's subscription has started or ended. While it is interrupted, versions may arrive
/// unseen, so a missing version then does not count as lost. But a server may close an idle subscription. So
/// in a fault-free run, an interruption is ignored if the deadlines of all versions have already passed.
void Versions::note_subscription(NodeId node) {
  const history::ObservedVersions& observed = history_.observed_versions();
  const bool are_all_overdue =
      scenario_.faults.empty() && history_.phase().phase == history::Phase::wait && observed.versions() > 0 &&
      observed.write(observed.versions() - 1).asked + scenario_.publish.deadline < cluster_.run_time();
  if (!are_all_overdue || !history_.is_up(node) || observed.holder(node).unobserved_until == kNever)
    history_.add(history::Subscription{node, followed_from(node)});
}

Tick Versions::may_begin() const {
  Tick latest = 0;
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (cluster_.has_joined(node) && watcher_.watches(node))
      latest = std::max(latest, watcher_.follows(node)   ? followed_from(node)
                                : needs_first_read(node) ? kNever
                                                         : 0);
  return latest;
}

// ---- Writes.

void Versions::write(const Operation& operation) {
  // How long after one of the new writes the polled nodes are read. If that read shows the write, the phase
  // often needs no further write.
  constexpr Duration kToSpread = 900 * kMillisecond;
  history_.add(open_[operation.number] = operation);
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (operation.purpose == history::Purpose::after && !watcher_.follows(node))
      watcher_.mark_dirty(node, cluster_.now() - watcher_.last_asked(node) + kToSpread);
    else if (watcher_.is_dirty(node))
      mark_dirty(node);
  const scenario::Server& server = cluster_.server(operation.node);
  if (operation.deletes && !server.erase)
    return complete(operation.number, Operation::Result::failed, "its group has no \"delete\"");
  requests_.send_command(
      operation.deletes ? "delete" : "write", (operation.deletes ? server.erase : server.write).value(),
      operation.node, {.version = operation.version + unused_, .key = operation.key, .is_write = true},
      Requests::kTimeout, [this, operation](const std::string& failure) {
        const NodeId node = operation.node;
        complete(operation.number, failure.empty() ? Operation::Result::ok : Operation::Result::failed,
                 failure);
        if (failure.empty()) {
          mark_dirty(node);
          if (watcher_.watches(node) && !watcher_.ask(node).shows_own &&
              operation.purpose == history::Purpose::load &&
              history_.observed_versions()
                      .trail(static_cast<VersionIndex>(operation.version - 1), node)
                      .seen == kNever)
            history_.add(history::Sample{
                cluster_.run_time(), node, {static_cast<VersionIndex>(operation.version - 1)}, false});
          return;
        }
        cluster_.log(node).remark(cluster_.now(),
                                  fmt::format("({} {} failed: {})", operation.deletes ? "delete" : "write",
                                              operation.version, failure));
        if (refusal_.empty() && !operation.deletes)
          refusal_ = fmt::format("on node {}: {}{}", node, failure, cluster_.log(node).tail());
      });
}

void Versions::complete(std::uint64_t number, Operation::Result result, const std::string& error) {
  Operation operation = std::move(open_.extract(number).mapped());
  operation.completed = cluster_.run_time();
  operation.result = result;
  operation.error = error;
  history_.add(std::move(operation));
}

void Versions::went_down(NodeId node) {
  watcher_.stop(node);
  for (auto open = open_.begin(); open != open_.end();)
    if (const Operation& operation = (open++)->second; operation.node == node)
      complete(operation.number, Operation::Result::unknown, "");
}

// ---- Reads.

void Versions::mark_dirty(NodeId node) {
  const history::ObservedVersions& observed = history_.observed_versions();
  if (!scenario_.clients.timed || !watcher_.watches(node) || watcher_.follows(node) ||
      !history_.is_up(node) || history_.phase().phase >= history::Phase::read ||
      observed.holder(node).held >= observed.versions())
    return;
  VersionIndex youngest = observed.versions() - 1;
  while (youngest > 0 && observed.trail(youngest, node).held) --youngest;
  watcher_.mark_dirty(node, gap_of_reads(cluster_.run_time() - observed.write(youngest).asked));
}

/// Called when the program has generated a write. Schedules reads of its origin node, and of all nodes that
/// have run since their last read.
void Versions::mark_all_dirty() {
  const history::ObservedVersions& observed = history_.observed_versions();
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (watcher_.is_dirty(node) || node == observed.write(observed.versions() - 1).node) mark_dirty(node);
}

/// Returns the minimum interval between reads of a node that is missing a version of this `age`. It keeps the
/// overestimate of a latency within about 3%. A large run reads less often, since each response lists all
/// versions.
Duration Versions::gap_of_reads(Duration age) const {
  constexpr Duration kOfNodeAndVersion = 5;
  const auto size = static_cast<Duration>(scenario_.publish.versions * cluster_.nodes());
  return std::max(age / Watcher::kPartsOfPrecision,
                  scenario_.clients.precision.value_or(std::max(kMillisecond, size * kOfNodeAndVersion)));
}

std::vector<VersionIndex> Versions::names_in(const Matches& matches, OwnMessages& own) {
  std::vector<VersionIndex> versions;
  for (const std::string& name : matches.found)
    if (const std::optional<VersionIndex> index = own.find(name))
      versions.push_back(*index);
    else if (!matches.is_complete)
      own.note_early(matches.node, name);
  return versions;
}

/// Returns the versions among the numbers that a read has found. Also records the arrivals of new writes (see
/// new_writes_phase.hpp), and the numbers that nobody wrote.
std::vector<VersionIndex> Versions::numbers_in(const Matches& matches) {
  std::vector<VersionIndex> versions;
  std::set<Version> last_writes;
  for (std::size_t i = 0; i < matches.found.size(); ++i) {
    const std::string& text = matches.found[i];
    Version version = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), version);
    if (error == std::errc::invalid_argument || end != text.data() + text.size()) continue;
    const std::string key = i < matches.keys.size() ? matches.keys[i] : "";
    if (version > unused_ && was_written(version - unused_, key))
      versions.push_back(static_cast<VersionIndex>(version - unused_ - 1));
    else if (history_.arrivals().has(version))
      last_writes.insert(version);
    else if (version != 0 || error != std::errc{})  // Programs report 0 for "no value yet".
      note_stray(matches.node, version,
                 key.empty() ? shortened(text)
                             : fmt::format("{} under the key {}", shortened(text), quoted_output(key)));
  }
  for (const Version version : last_writes)
    history_.add(history::Arrival{matches.node, version, cluster_.run_time()});
  return versions;
}

void Versions::see(const Matches& matches) {
  history::Sample sample = {cluster_.run_time(), matches.node,
                            own_ ? names_in(matches, *own_) : numbers_in(matches), matches.is_complete};
  has_read_ |= !sample.versions.empty();
  if (matches.is_complete) {
    sample.asked = matches.asked - cluster_.began();
    const Tick before = std::exchange(answered_[matches.node], matches.asked);
    sample.unchanged_until =
        (matches.dirty_since == kNever ? before : matches.dirty_since) - cluster_.began();
  }
  history_.add(std::move(sample));
}

/// Whether a client has written `version`, under `key` if that is not empty. `key` only has to contain the
/// key's number, since the pattern may have captured more, such as "k3".
bool Versions::was_written(Version version, std::string_view key) const {
  if (version <= 0 || version > history_.observed_versions().versions()) return false;
  const history::ObservedVersions::Write& write =
      history_.observed_versions().write(static_cast<VersionIndex>(version - 1));
  return !write.deletes && (key.empty() || key.contains(fmt::to_string(write.key)));
}

/// Handles a number that a read has shown, but that nobody wrote. There are three outcomes. If the number
/// could be mistaken for a write, the run cannot tell which writes the nodes have (`history::Ambiguity`). If
/// the description's `read` is the likely cause, this throws `CannotRun`. Otherwise it adds a finding. Each
/// number is reported once, however many nodes show it.
void Versions::note_stray(NodeId node, Version value, const std::string& number) {
  const scenario::RequestSpec& read = watcher_.ask(node);
  const std::size_t max = read.takes_any_number ? 1 : 20;
  if (!has_load() || history_.phase().phase >= history::Phase::end) return;
  const auto last = unused_ > 0             ? unused_
                    : read.takes_any_number ? static_cast<Version>(scenario_.publish.versions) + 1
                                            : 0;
  if (value > 0 && value <= last && !history_.tolerances().has(history::Tolerance::Cause::damage))
    history_.add(history::Ambiguity{fmt::format(
        "{}node {} showed the number {}, which no client had written, so Hearsay cannot tell which writes "
        "the nodes have. If it is left from an earlier run, keep the data in the data directory {{dir}}. "
        "If the program makes such numbers itself, send 9000{{version}} in \"write\", and give "
        "\"read\" match = '\\b9000(\\d+)'. Or let \"write\" follow the log; {}",
        unused_ > 0 ? "in a run with larger numbers, " : "", node, value, scenario::kOtherKindsOfProgram)});
  if (unused_ > 0 || !history_.ambiguity().empty()) return;
  if (strays_.size() == max || !strays_.insert(number).second) return;
  if (read.takes_any_number && scenario::is_map(scenario_) &&
      !history_.tolerances().has(history::Tolerance::Cause::damage))
    throw CannotRun(fmt::format(
        R"("read" in [nodes] takes any number for a write, and node {} showed {}, which nobody had written. Give it a "match" or a "jq" that finds only the values of the map)",
        node, number));
  if (!read.takes_any_number && history_.observed_versions().versions() == 0 &&
      !history_.tolerances().has(history::Tolerance::Cause::damage))
    throw CannotRun(fmt::format(
        "node {} shows the value {} before it was written. Either its data is left from an earlier "
        "run: keep that in its data directory {{dir}}. Or the pattern of \"read\" in [nodes], "
        "'{}', also matches other numbers",
        node, number, shortened(read.match)));
  metrics::Finding finding = {
      .text = fmt::format("node {} shows the value {} at {}, which nobody wrote", node, number,
                          format_time(cluster_.run_time())),
      .kind = checks::kWrongValue,
      .node = node,
      .at = cluster_.run_time(),
      .metric = std::string(checks::kCrashes),
      .scope = {.since = answered_[node] < 0 ? kNever : answered_[node] - cluster_.began()}};
  if (read.takes_any_number)
    finding = {.text = fmt::format("\"read\" counts each number in an answer as a write. Node {} showed {}, "
                                   "which nobody had written, so the node may have made up a write. Give "
                                   "\"read\" a \"match\" that finds only writes, such as '^\\d+$'",
                                   node, number),
               .kind = checks::kStrayNumber,
               .node = node,
               .at = cluster_.run_time()};
  history_.add(std::move(finding));
}

void Versions::ask_last() {
  if (last_from_ < 0 && has_load()) last_from_ = cluster_.now();
}

std::vector<NodeId> Versions::unresponsive_nodes() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (has_load() && history_.serves_versions(node) &&
        (watcher_.follows(node) ? followed_from(node) == kNever : answered_[node] < last_from_))
      nodes.push_back(node);
  return nodes;
}

std::optional<std::string> Versions::why_nothing() const {
  const bool has_none = history_.observed_versions().acknowledged() == 0;
  if (has_none && own_ && has_load()) return own_->why_none();
  if ((has_none || (!has_read_ && scenario_.programs.server.value().erase)) && !refusal_.empty())
    return "no write was acknowledged: \"write\" in [nodes] failed " + refusal_;
  const bool needs_no_message = cluster_.nodes() == 1 && !watcher_.ask(0).shows_own;
  if (has_none || has_read_ || needs_no_message) return std::nullopt;
  // If a node gave up after a refused connection, the writes never arrived, so do not suspect the pattern.
  // `FailureCauses` names that connection.
  if (std::ranges::contains(stale_links_in(cluster_), StaleLink::Kind::given_up, &StaleLink::kind))
    return "no read showed any write";
  return "nothing was delivered, or no read showed any write: " +
         watcher_.why_nothing(own_ ? "a name that \"write\" has found" : "a value that was written") +
         "\nIf nodes accept gossip only some time after their start, run.age makes clients wait";
}

}  // namespace hearsay::harness
