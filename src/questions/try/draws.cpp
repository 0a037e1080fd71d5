#include "questions/try/draws.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "base/random.hpp"
#include "questions/try/changes.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/releases.hpp"

namespace hearsay::questions {
namespace {

using faults::Draw;

constexpr std::uint64_t kRounds = 1'000'000;  // of one seed

const FaultMenu& menu_for(const Subject& subject) {
  return subject.one_process ? subject.profile->faults_of_one_process : subject.profile->faults;
}

/// What one run of a lap is about: main faults, or a change.
struct Topic {
  std::array<std::string_view, 2> mains = {};
  std::string_view change = {};
  enum class Marathon { none, partition, backlog } marathon = Marathon::none;
};

std::vector<Topic> topics_of(const Subject& subject) {
  const auto& mains = menu_for(subject).mains;
  const std::vector<std::string_view> changes = subject.profile->changes == nullptr
                                                    ? std::vector<std::string_view>()
                                                    : subject.profile->changes(subject);
  std::vector<Topic> topics;
  for (std::size_t i = 0; i < std::max(mains.size(), changes.size()); ++i) {
    if (i < mains.size()) topics.push_back({.mains = mains[i]});
    if (i < changes.size()) topics.push_back({.change = changes[i]});
  }
  if (!subject.profile->never_rests) return topics;
  topics.push_back({.marathon = Topic::Marathon::partition});
  if (subject.has_versions) topics.push_back({.marathon = Topic::Marathon::backlog});
  return topics;
}

const Lap& ranges_of(const Subject& subject, std::uint64_t seed) {
  const std::vector<Lap>& laps = subject.profile->laps;
  return laps.at(std::min<std::size_t>(seed % kRounds / topics_of(subject).size(), laps.size() - 1));
}

/// Draws one run of the search. Its cost grows with nodes, writes and time. So a run goes far in only one of
/// them, until the search is at its widest.
class Round {
 public:
  Round(const Subject& subject, std::uint64_t seed)
      : subject_(subject),
        profile_(*subject.profile),
        menu_(menu_for(subject)),
        draw_(hearsay::Key(seed, "search")),
        round_(seed % kRounds),
        topics_(topics_of(subject)),
        lap_(round_ / topics_.size()),
        is_short_(profile_.short_runs && (round_ % topics_.size() + lap_) % 3 != 2),
        width_(is_short_ ? *profile_.short_runs : ranges_of(subject, seed)),
        test_{.name = std::string(kSearch), .about = "A run of the search of `hearsay try`.", .seed = seed} {}

  TestCase draw() {
    draw_cluster(subject_.nodes);
    test_.needs_virtual_time = true;
    if (!topic().change.empty()) return with_change();
    if (topic().marathon != Topic::Marathon::none) return marathon(topic().marathon);
    if (profile_.has_extremes && lap_ > 2 && draw_.one_in(20, "marathon"))
      return marathon(draw_.one_of("which", {Topic::Marathon::partition, Topic::Marathon::backlog}));
    // A kill falls after an answer only if nodes are busy. So every third run has just kills and dense
    // writes.
    const bool has_only_kills = subject_.crash && profile_.changes == nullptr && round_ % 3 == 1;
    if (has_only_kills)
      end_ = draw_.time("dense", profile_.turn / 10, profile_.turn / 2);
    else
      draw_faults();
    draw_writes();
    if (profile_.has_clients) draw_clients();
    if (has_only_kills) draw_kills(1, end_);
    if (subject_.crash && !has_only_kills)
      draw_kills(draw_.one_of<std::uint64_t>("kills", {0, 1, 1, 2}), draw_length());
    // A kill loses versions, unless the program stores them. Only --crash says that it does.
    const bool kills_member =
        !subject_.crash && subject_.has_members && !subject_.one_process && draw_.one_in(4, "kills");
    if (kills_member) draw_kills(1, draw_length());
    if (kills_member || !subject_.has_versions) test_.versions = 0;
    if (profile_.never_rests) test_.length = end_;
    if (is_short_) aim();
    if (profile_.changes == nullptr && lap_ > 1) vary();
    return std::move(test_);
  }

 private:
  bool has_many_writes() const { return profile_.has_extremes && round_ % 3 == 2; }
  bool has_many_nodes() const { return profile_.has_extremes && round_ % 15 == 7; }
  bool has_burst() const {
    return profile_.has_extremes && round_ % 9 == 8;
  }  // many writes at once, to few nodes
  bool is_widest() const { return lap_ + 1 >= profile_.laps.size(); }
  const Topic& topic() const { return topics_.at(round_ % topics_.size()); }
  const std::array<std::string_view, 2>& main_faults() const { return topic().mains; }

  /// Clients write on afterwards, since a program that is not durable owes only those versions.
  TestCase with_change() {
    end_ = test_.length =
        draw_change(topic().change, subject_, draw_, width_.fault, is_short_, test_) + 15 * kSecond;
    test_.versions = subject_.has_versions ? draw_.number("writes", width_.writes / 2, width_.writes) : 0;
    test_.interval = end_ / static_cast<Duration>(std::max<std::uint64_t>(test_.versions, 1)) / kMillisecond *
                     kMillisecond;
    test_.clients.quiet = profile_.quiet;
    if (is_short_ && !needs_writes()) test_.versions = 0;
    return std::move(test_);
  }

  /// If a lost version is no failure, it only makes a run wait. A few runs still write, since that may crash
  /// a node.
  bool needs_writes() const {
    return subject_.promises_delivery() || !subject_.has_members || draw_.one_in(4, "has writes");
  }

  /// The main fault of a short run begins while a write spreads, or ends about when a timeout does.
  void aim() {
    if (!needs_writes()) test_.versions = 0;
    PlannedFault& main = test_.faults.front();
    if (test_.versions > 0 && draw_.one_in(2, "after a write"))
      main.at = test_.interval * std::max<Duration>(main.at.value() / test_.interval, 1) +
                draw_.any_time("after", 200 * kMillisecond);
    if (main.length && !draw_.one_in(3, "any length")) main.of_timeout = near_one(draw_);
  }

  /// One node is away for far longer, or misses far more, than anybody has planned for.
  TestCase marathon(Topic::Marathon kind) {
    const bool is_backlog = kind == Topic::Marathon::backlog;
    const Duration length = is_backlog ? 6 * profile_.turn : draw_.time("length", 18 * kMinute, 22 * kMinute);
    test_.nodes = subject_.nodes.value_or(3);
    test_.latency = kFastLinks;
    test_.versions = !subject_.has_versions ? 0 : is_backlog ? draw_.number("writes", 2'000, 4'000) : 10;
    test_.interval = length / static_cast<Duration>(std::max<std::uint64_t>(test_.versions, 1));
    test_.faults = {planned(subject_.one_process ? "deaf" : "alone", draw_, profile_.turn / 10, length)};
    test_.clients.quiet = profile_.quiet;
    test_.is_extra = true;
    if (profile_.never_rests) test_.length = length;
    if (profile_.has_clients)
      test_.clients = {.count = test_.nodes, .reads = 0, .quiet = profile_.quiet, .timed = false};
    return std::move(test_);
  }

  /// A cluster that never changes may still see a step of a clock, a stop, or a loss of power.
  void vary() {
    if (draw_.one_in(6, "step"))
      test_.faults.push_back(
          planned("step", draw_, draw_.time("step at", kMillisecond, std::max(end_, kMillisecond)), 0));
    for (PlannedFault& fault : test_.faults)
      if (const Draw own = draw_.of(fault.name); fault.kind == "kill" && own.one_in(3, "other way")) {
        fault.kind = own.one_of("way", {"stop", "power-off"});
        fault.keys = [own](NodeId nodes, Duration) { return own.few_nodes(nodes); };
      }
  }

  void draw_cluster(std::optional<NodeId> nodes) {
    // Without faults, a large cluster is cheap.
    const std::uint64_t least = profile_.has_extremes && main_faults()[0].empty() && !is_widest() ? 7
                                : main_faults()[0] == "bridge"                                    ? 3
                                                               : profile_.least_nodes;
    const std::uint64_t most =
        least == 7 || is_short_ || is_widest() || draw_.one_in(4, "large") ? width_.nodes : kUsualNodes;
    test_.nodes =
        nodes.value_or(has_many_nodes() ? 25 : static_cast<NodeId>(draw_.number("nodes", least, most)));
    if (has_burst() && !nodes && !is_widest()) test_.nodes = static_cast<NodeId>(least);
    if (profile_.has_extremes)
      test_.topology = draw_.one_of("topology", {"", "", "", "line", "tree2", "tree4", "total"});
    test_.latency = draw_.one_of("latency", {kFastLinks, kFastLinks, "1ms", "20ms", "1ms..100ms", "100ms"});
  }

  /// What survives a long fault mostly survives a short one. So most faults are long.
  Duration draw_length() const {
    const bool is_dear = has_many_writes() || has_many_nodes();
    const Duration most =
        is_dear && !(is_widest() && draw_.one_in(3, "both")) ? width_.fault / 12 : width_.fault;
    return lap_ > 1 && draw_.one_in(3, "short") ? draw_.any_time("length", most)
                                                : draw_.time("length", most / 2, most);
  }

  void draw_faults() {
    const Duration at =
        has_burst() ? 0 : draw_.any_time("at", has_many_writes() ? kSecond / 4 : width_.begin);
    const Duration length = draw_length();
    end_ = at + length;
    for (const std::string_view name : main_faults())
      if (!name.empty()) test_.faults.push_back(planned(name, draw_, at, length));
    const std::size_t more = lap_ == 0 || test_.faults.empty() ? 0 : draw_.number("more", 0, 2);
    for (const std::string_view name : other_faults(draw_, menu_.others, more, test_.faults)) {
      const Draw own = draw_.of(name);
      test_.faults.push_back(
          planned(name, draw_, own.time("at", kMillisecond, end_), own.any_time("for", length)));
    }
  }

  /// A kill begins just before a write, so that it falls between the answers that this write causes. After
  /// the last write, no later one can repair the damage.
  void draw_kills(std::uint64_t kills, Duration most_down) {
    for (std::uint64_t kill = kills; kill > 0; --kill) {
      const Draw own = draw_.of(fmt::format("kill {}", kill));
      const std::uint64_t write =
          own.one_in(3, "last") ? test_.versions : own.number("write", 1, test_.versions);
      const Duration at = std::max<Duration>(test_.interval * static_cast<Duration>(write) - 1, 1);
      test_.faults.push_back(planned(profile_.kill, own, at, own.any_time("down", most_down)));
      if (kill > 1) test_.faults.back().name = "other crash";
    }
  }

  /// The writes end during the faults, or after them: a later write may repair a loss, or reveal it.
  void draw_writes() {
    test_.versions = has_many_writes() ? draw_.number("writes", width_.writes / 2, width_.writes)
                                       : draw_.number("writes",
                                                      is_short_ ? width_.writes / 2
                                                                : 4 * std::min<std::uint64_t>(test_.nodes, 5),
                                                      profile_.has_extremes ? 40 : width_.writes);
    const Duration writing = end_ / 100 * static_cast<Duration>(draw_.number("writing", 60, 130));
    const Duration interval = writing / static_cast<Duration>(test_.versions);
    test_.interval = interval < kMillisecond ? interval : interval / kMillisecond * kMillisecond;
    if (has_burst()) {
      test_.versions = draw_.number("burst", profile_.laps.back().writes / 2, profile_.laps.back().writes);
      test_.interval = 0;
    }
    const bool waits_long = main_faults()[0].empty() || (lap_ > 2 && draw_.one_in(5, "waits"));
    test_.clients.quiet =
        std::max(profile_.quiet,
                 waits_long ? draw_.time("quiet", width_.quiet / 2, width_.quiet) / kSecond * kSecond : 0);
  }

  void draw_clients() {
    scenario::Clients& clients = test_.clients;
    clients.timed = false;
    clients.count = static_cast<std::uint32_t>(has_burst() ? test_.versions
                                                           : test_.nodes * draw_.number("clients", 1, 4));
    clients.reads = draw_.one_in(5, "no reads") ? 0 : std::min<std::uint64_t>(test_.versions, 100);
  }

  const Subject& subject_;
  const Profile& profile_;
  const FaultMenu& menu_;
  Draw draw_;
  std::uint64_t round_;
  std::vector<Topic> topics_;
  std::uint64_t lap_;
  bool is_short_;
  const Lap& width_;
  TestCase test_;
  Duration end_ = 0;  // of the main fault
};

}  // namespace

std::vector<std::string_view> other_faults(const Draw& draw, std::span<const std::string_view> names,
                                           std::size_t count, const std::vector<PlannedFault>& faults) {
  std::vector<std::string_view> drawn;
  for (const NodeId index : draw.of("others").shuffled(static_cast<NodeId>(names.size())))
    if (drawn.size() < count && std::ranges::count(faults, names[index], &PlannedFault::name) == 0)
      drawn.push_back(names[index]);
  return drawn;
}

double near_one(const Draw& draw) {
  return draw.one_of("of timeout", {0.5, 0.7, 0.8, 0.9, 1.0, 1.1, 1.5, 2.5});
}

std::uint64_t seed_of_round(std::uint64_t seed, std::uint64_t round) {
  constexpr std::uint64_t kSeedsOfSearches = 9'000'000'000'000;  // so that the result fits a number of TOML
  return seed % kSeedsOfSearches * kRounds + round;
}

std::uint64_t round_of_seed(std::uint64_t seed) { return seed % kRounds; }

TestCase drawn_test(const Subject& subject, std::uint64_t seed) {
  TestCase test = Round(subject, seed).draw();
  if (!subject.from.empty()) mix_releases(test, subject);
  return test;
}

std::uint64_t budget_of_round(const Subject& subject, std::uint64_t seed) {
  return ranges_of(subject, seed).budget;
}

}  // namespace hearsay::questions
