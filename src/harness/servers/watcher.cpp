#include "harness/servers/watcher.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "scenario/filter.hpp"

namespace hearsay::harness {
namespace {

bool needs_requests(const scenario::RequestSpec& request) {
  return request.form != scenario::RequestSpec::Form::log &&
         request.form != scenario::RequestSpec::Form::wire;
}

/// For each match of `pattern` in `text`, returns the first non-empty capture other than `group`. Stores the
/// last match's capture of `group` in `of_group`.
std::vector<std::string_view> found_beside(std::size_t group, const scenario::Pattern& pattern,
                                           std::string_view text, std::string& of_group) {
  std::vector<std::string_view> found;
  for (std::vector<std::string_view>& groups : pattern.groups_in(text)) {
    of_group = std::exchange(groups[group], "");
    if (const auto first = std::ranges::find(groups, false, &std::string_view::empty); first != groups.end())
      found.push_back(*first);
  }
  return found;
}

/// Returns the node names that `pattern` finds in `text`. `pattern` and `other` are the request's two
/// patterns, for live and for dead members, in either order. If both have a capture group named "life", that
/// group identifies the member's incarnation, and its capture goes to `incarnation`. Otherwise that group is
/// an ordinary one.
std::vector<std::string_view> names_in(const scenario::Pattern& pattern, const scenario::Pattern& other,
                                       std::string_view text, std::string& incarnation) {
  const std::optional<std::size_t> index = pattern.group_named(scenario::kIncarnation);
  return index && other.group_named(scenario::kIncarnation) ? found_beside(*index, pattern, text, incarnation)
                                                            : pattern.all_in(text);
}

}  // namespace

Watcher::Watcher(std::string_view key, const RequestOf& request_of, const Cluster& cluster,
                 Requests& requests, Hooks hooks)
    : key_(key),
      cluster_(cluster),
      requests_(requests),
      hooks_(std::move(hooks)),
      request_of_node_(cluster.nodes()),
      nodes_(cluster.nodes()) {
  for (NodeId node = 0; node < cluster.nodes(); ++node) {
    const scenario::RequestSpec* const own = request_of(cluster.server(node));
    if (own == nullptr) continue;
    auto known_request =
        std::ranges::find(all_requests_, own, [](const WatchedRequest& each) { return &each.request; });
    if (known_request == all_requests_.end()) {
      known_request =
          all_requests_.insert(known_request, WatchedRequest{*own, scenario::Pattern(own->match)});
      if (!own->gone.empty()) known_request->gone.emplace(own->gone);
      if (!own->list.empty()) known_request->list.emplace(own->list);
    }
    request_of_node_[node] = &*known_request;
  }
}

void Watcher::start(NodeId node) {
  if (!watches(node)) return;
  if (needs_requests(ask(node)))
    nodes_[node].due = cluster_.now();
  else
    follow(node, cluster_.now());
}

void Watcher::stop(NodeId node) {
  nodes_[node] = {};
  follow(node, kNever);
}

void Watcher::follow(NodeId node, Tick since) {
  if (!follows(node)) return;
  nodes_[node].since = since;
  if (hooks_.follows) hooks_.follows(node);
}

void Watcher::on_output(scenario::RequestSpec::Form form, NodeId node, std::string_view text) {
  while (watches(node) && form == ask(node).form && !text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    ask(node).jq.empty() ? take_line(node, line) : filter_line(node, line);
  }
}

void Watcher::filter_line(NodeId node, std::string_view line) {
  const scenario::FilterOutput results = scenario::filtered_line(ask(node).jq, line);
  has_output_ = true;
  has_json_output_ |= results.is_json;
  if (!results.error.empty() && error_of_a_line_.empty())
    error_of_a_line_ =
        fmt::format("{}; the line is {}", printable(results.error.substr(0, 200)), quoted_output(line));
  for (const std::string& result : results.lines) take_line(node, result);
}

std::optional<std::string> Watcher::filter_inconclusive_reason() const {
  std::string error = error_of_a_line_;
  for (const WatchedRequest& known_request : all_requests_)
    if (error.empty()) error = printable(requests_.error_of_a_line(known_request.request));
  if (error.empty()) return std::nullopt;
  return fmt::format(
      "the jq filter of {} in [nodes] fails for a line: {}. Let it skip such lines with select", quote(key_),
      error);
}

void Watcher::mark_dirty(NodeId node, Duration gap) {
  Watched& watched = nodes_[node];
  watched.dirty_since = std::min(watched.dirty_since, cluster_.now());
  watched.sooner = std::min(watched.sooner, std::max(cluster_.now(), last_asked(node) + gap));
}

void Watcher::poll_soon(NodeId node, Tick since) {
  constexpr Duration kMin = 400 * kMillisecond;
  const std::uint32_t drawn = cluster_.randomness().with("polls").block(0, 0, 0, 0)[0];
  mark_dirty(node, std::max(kMin, cluster_.now() - since) / 800 * (100 + drawn % 200));
}

void Watcher::note_event() {
  last_event_ = cluster_.now();
  for (Watched& watched : nodes_) watched.backoff_until = 0;
}

Tick Watcher::due(NodeId node) const {
  const Watched& watched = nodes_[node];
  if (watched.due == kNever) return kNever;
  if (follows(node) || watched.is_stale) return std::min(watched.due, watched.sooner);
  if (hooks_.wants && !hooks_.wants(node)) return kNever;
  return std::min(std::max(watched.due, watched.backoff_until), watched.sooner);
}

Tick Watcher::next() const {
  Tick next = kNever;
  for (NodeId node = 0; node < nodes_.size(); ++node) next = std::min(next, due(node));
  return next;
}

void Watcher::ask_again() {
  asked_again_ = cluster_.now();
  for (NodeId node = 0; node < nodes_.size(); ++node) {
    Watched& watched = nodes_[node];
    if (follows(node)) continue;
    watched.is_stale = watched.is_open || watched.due != kNever;
    if (watched.due != kNever) watched.due = cluster_.now();
  }
}

bool Watcher::is_current() const { return std::ranges::none_of(nodes_, &Watched::is_stale); }

void Watcher::act() {
  for (NodeId node = 0; node < nodes_.size(); ++node)
    if (due(node) <= cluster_.now()) request(node);
}

void Watcher::request(NodeId node) {
  Watched& watched = nodes_[node];
  watched.due = watched.sooner = kNever;
  watched.is_open = true;
  watched.windows = {};
  watched.response = {.node = node,
                      .is_complete = true,
                      .asked = cluster_.now(),
                      .dirty_since = std::exchange(watched.dirty_since, kNever)};
  follow(node, cluster_.now());
  if (follows(node)) watched.failure.clear();
  if (hooks_.answered)
    return requests_.inquire(key_, ask(node), node, Requests::kTimeout,
                             [this, node](const Requests::Response& response) {
                               hooks_.answered(node, nodes_[node].response.asked, response);
                               ended(node, "");
                             });
  if (ask(node).reads_each_key) return request_key(node, 1);
  requests_.listen(
      key_, ask(node), node, follows(node) ? kNever : Requests::kTimeout,
      [this, node](std::string_view line) { take_line(node, line); },
      [this, node](const std::string& failure) { ended(node, failure); });
}

/// Reads one key of a map, and then the next. The responses for all keys together form one complete response.
void Watcher::request_key(NodeId node, std::uint32_t key) {
  nodes_[node].windows = {};
  const auto done = [this, node, key](const std::string& failure) {
    Matches& response = nodes_[node].response;
    response.keys.resize(response.found.size(), std::to_string(key));
    failure.empty() && key < hooks_.keys ? request_key(node, key + 1) : ended(node, failure);
  };
  requests_.listen(key_, ask(node), node, Requests::kTimeout,
                   [this, node](std::string_view line) { take_line(node, line); }, done, {.key = key});
}

void Watcher::take_line(NodeId node, std::string_view line) {
  const auto& [own, match, gone, list] = *request_of_node_[node];
  lines_.add(line);
  const std::string_view text = nodes_[node].windows[1].add(list ? *list : match, line);
  if (list) {
    for (const std::vector<std::string_view>& groups : list->groups_in(text)) take_list(node, groups.front());
    return;
  }
  if (cluster_.server(node).one_process && own.form == scenario::RequestSpec::Form::log && key_ == "read" &&
      match.group_named(scenario::kPortGroup))
    return take_shared_line(match, text);
  if (own.has_keys) {
    for (const std::vector<std::string_view>& groups : match.groups_in(text)) {
      nodes_[node].response.keys.emplace_back(groups.front());
      last_found_ = nodes_[node].response.found.emplace_back(groups.back());
    }
    return;
  }
  Matches change = {.node = node, .asked = cluster_.now()};
  std::vector<std::string_view> found =
      gone ? names_in(*gone, match, nodes_[node].windows[0].add(*gone, line), change.incarnation)
           : std::vector<std::string_view>();
  change.is_gone = !found.empty();
  saw_gone_ |= change.is_gone;
  if (found.empty()) found = gone ? names_in(match, *gone, text, change.incarnation) : match.all_in(text);
  if (found.empty()) return;
  last_found_ = found.back();
  for (const std::string_view each : found)
    (follows(node) ? change : nodes_[node].response).found.emplace_back(each);
  if (follows(node)) hooks_.saw(change);
}

/// Handles a log line when one process hosts all nodes (`one_process`). They share one log, so the pattern's
/// capture group "port" says which node the line is about.
void Watcher::take_shared_line(const scenario::Pattern& pattern, std::string_view text) {
  std::string port;
  const std::vector<std::string_view> found =
      found_beside(pattern.group_named(scenario::kPortGroup).value(), pattern, text, port);
  const long node = std::strtol(port.c_str(), nullptr, 10) - cluster_.server(0).port;
  if (found.empty() || node < 0 || node >= cluster_.nodes()) return;
  Matches change = {.node = static_cast<NodeId>(node), .asked = cluster_.now()};
  for (const std::string_view each : found) last_found_ = change.found.emplace_back(each);
  hooks_.saw(change);
}

/// Handles `list`, the part of a log line that the request's pattern `list` has captured, and that holds
/// several items. For the request `members`, it is the node's complete view. For `read`, it only adds
/// versions, as any other log line does.
void Watcher::take_list(NodeId node, std::string_view list) {
  Matches all = {.node = node, .is_complete = key_ == "members", .asked = cluster_.now()};
  for (const std::string_view each : request_of_node_[node]->match.all_in(list))
    last_found_ = all.found.emplace_back(each);
  hooks_.saw(all);
}

void Watcher::ended(NodeId node, const std::string& failure) {
  constexpr Duration kToFollowAgain = kSecond;
  constexpr Duration kMaxWhileForming = 5 * kSecond;
  Watched& watched = nodes_[node];
  watched.is_open = false;
  watched.is_stale &= watched.response.asked < asked_again_;
  const Duration every = std::max(ask(node).every, hooks_.min_period ? hooks_.min_period(node) : 0);
  const Duration period = has_formed_ ? every : std::min(every, kMaxWhileForming);
  watched.due = cluster_.now() + (follows(node) ? kToFollowAgain : watched.is_stale ? 0 : period);
  follow(node, kNever);
  watched.failure = failure;
  if (!failure.empty()) {
    watched.dirty_since = std::min(watched.dirty_since, watched.response.dirty_since);
    watched.sooner = kNever;
    last_failure_ = fmt::format("{} in [nodes] failed on node {}: {}", quote(key_), node, failure);
  } else if (follows(node)) {
    saw_an_end_ = true;
  } else if (hooks_.saw) {
    hooks_.saw(watched.response);
  }
  const Tick now = cluster_.now();
  watched.backoff_until =
      hooks_.is_stuck && hooks_.is_stuck() ? now + (now - last_event_) / kPartsOfPrecision : 0;
}

std::optional<std::string> Watcher::gone_inconclusive_reason() const {
  const auto& [own, match, gone, list] = all_requests_.front();
  if (!gone || saw_gone_) return std::nullopt;
  const std::string best = lines_.best_for(own.gone);
  return fmt::format(
      "the pattern \"gone\" in [nodes], '{}', has matched no line. Either no node noticed the death, or the "
      "pattern is wrong{}",
      shortened(own.gone), best.empty() ? "" : "; this line came closest: " + quoted_output(best));
}

std::string Watcher::why_nothing(std::string_view wanted) const {
  const auto& [own, match, gone, list] = all_requests_.front();
  const std::string pattern = own.jq.empty() || last_found_.empty()
                                  ? fmt::format("the {} of {} in [nodes], '{}',",
                                                own.has_default_match ? "default \"match\"" : "pattern",
                                                quote(key_), shortened(own.match))
                                  : fmt::format("{} in [nodes]", quote(key_));
  if (std::ranges::any_of(nodes_, [](const Watched& each) { return !each.failure.empty(); }))
    return last_failure_;
  if (!last_found_.empty())
    return fmt::format("{} finds {}, which is not {}{}", pattern, quoted_output(last_found_), wanted,
                       own.has_default_match
                           ? "; add \"match\", a pattern with parentheses around the part that is"
                       : match.groups() == 0 ? "; put parentheses around the part that is"
                                             : "");
  if (lines_.empty() && !last_failure_.empty()) return last_failure_;
  if (std::optional<std::string> inconclusive_reason = filter_inconclusive_reason())
    return *inconclusive_reason;
  if (lines_.empty() && has_output_ && !has_json_output_)
    return fmt::format("{} in [nodes] has a jq filter, but no line that it watches is JSON{}", quote(key_),
                       cluster_.log(0).tail());
  if (lines_.empty() && !own.jq.empty() && (has_output_ || needs_requests(own)))
    return fmt::format("the jq filter of {} in [nodes], '{}', gives nothing but null", quote(key_),
                       shortened(own.jq));
  if (!lines_.empty() && list)
    return fmt::format("{} finds nothing in what '{}' picks from the log{}", pattern, shortened(own.list),
                       lines_.closest_to(own.list));
  if (!lines_.empty()) return pattern + " matches no line" + lines_.closest_to(own.match);
  if (own.json)
    return fmt::format("no answer to {} in [nodes] has anything at {}", quote(key_),
                       quoted_output(*own.json));
  if (own.form == scenario::RequestSpec::Form::wire)
    return "no datagram and no body of an HTTP request reached any node";
  if (own.form != scenario::RequestSpec::Form::log && own.form != scenario::RequestSpec::Form::input)
    return fmt::format("all answers to {} in [nodes] are empty", quote(key_));
  return "the log is empty: the server writes it to a file, or buffers it; `stdbuf -oL` before the command "
         "may help";
}

}  // namespace hearsay::harness
