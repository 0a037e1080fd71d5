#include "questions/try/draws.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "base/random.hpp"
#include "questions/try/ingredients.hpp"
#include "questions/try/releases.hpp"
#include "questions/try/servers.hpp"

namespace hearsay::questions {
namespace {

/// The main faults of the runs of a lap. The first run has none.
constexpr std::array<std::array<std::string_view, 2>, kRoundsOfALap> kMainFaults = {{{},
                                                                                     {"split"},
                                                                                     {"alone"},
                                                                                     {"copies", "late"},
                                                                                     {"one way"},
                                                                                     {"delays"},
                                                                                     {"bridge"},
                                                                                     {"freeze"},
                                                                                     {"loss"},
                                                                                     {"clock"},
                                                                                     {"alone", "disorder"}}};

/// The ranges of a lap.
struct Width {
  Duration fault;
  Duration begin;  ///< of the main fault
  Duration quiet;
  std::uint64_t writes;
  std::uint64_t budget;
};

constexpr std::uint64_t kMostDrawnWrites = 1'000;

/// The last one stays.
constexpr std::array kWidths = {Width{24 * kSecond, 2 * kSecond, 60 * kSecond, 250, 25'000},
                                Width{60 * kSecond, 5 * kSecond, 120 * kSecond, 500, 40'000},
                                Width{120 * kSecond, 10 * kSecond, 180 * kSecond, kMostDrawnWrites, 60'000},
                                Width{120 * kSecond, 30 * kSecond, 300 * kSecond, kMostDrawnWrites, 100'000},
                                Width{120 * kSecond, 60 * kSecond, 300 * kSecond, kMostDrawnWrites, 200'000}};

constexpr std::uint64_t kRounds = 1'000'000;  // of one seed

const Width& width_of(std::uint64_t seed) {
  return kWidths.at(std::min<std::size_t>(seed % kRounds / kMainFaults.size(), kWidths.size() - 1));
}

/// Draws one run of the search. Its cost grows with nodes, writes and time. So a run goes far in only one of
/// them, until the search is at its widest.
class Round {
 public:
  explicit Round(std::uint64_t seed)
      : draw_(hearsay::Key(seed, "search")),
        round_(seed % kRounds),
        lap_(round_ / kMainFaults.size()),
        width_(width_of(seed)),
        attempt_{
            .name = std::string(kSearch), .about = "A run of the search of `hearsay try`.", .seed = seed} {}

  Attempt draw(const Subject& subject) {
    draw_cluster(subject.nodes);
    // A kill falls after an answer only if nodes are busy. So every third run has just kills and dense
    // writes.
    const bool has_only_kills = subject.crash && round_ % 3 == 1;
    if (has_only_kills)
      end_ = draw_.time("dense", 100 * kMillisecond, 500 * kMillisecond);
    else
      draw_faults();
    draw_clients();
    if (has_only_kills) draw_kills(1, end_);
    if (subject.crash && !has_only_kills)
      draw_kills(draw_.one_of<std::uint64_t>("kills", {0, 1, 1, 2}), draw_length());
    attempt_.needs_virtual_time = true;
    return std::move(attempt_);
  }

 private:
  bool has_many_writes() const { return round_ % 3 == 2; }
  bool has_many_nodes() const { return round_ % 15 == 7; }
  bool has_burst() const { return round_ % 9 == 8; }  // many writes at once, to few nodes
  bool is_widest() const { return lap_ + 1 >= kWidths.size(); }
  const std::array<std::string_view, 2>& main_faults() const {
    return kMainFaults.at(round_ % kMainFaults.size());
  }

  void draw_cluster(std::optional<NodeId> nodes) {
    // Without faults, a large cluster is cheap.
    const std::uint64_t least = main_faults()[0].empty() && !is_widest() ? 7
                                : main_faults()[0] == "bridge"           ? 3
                                                                         : 2;
    const std::uint64_t most = least == 7 || is_widest() || draw_.one_in(4, "large") ? 9 : 5;
    attempt_.nodes =
        nodes.value_or(has_many_nodes() ? 25 : static_cast<NodeId>(draw_.number("nodes", least, most)));
    if (has_burst() && !nodes && !is_widest()) attempt_.nodes = static_cast<NodeId>(least);
    attempt_.topology = draw_.one_of("topology", {"", "", "", "line", "tree2", "tree4", "total"});
    attempt_.latency =
        draw_.one_of("latency", {kFastLinks, kFastLinks, "1ms", "20ms", "1ms..100ms", "100ms"});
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
      if (!name.empty()) attempt_.faults.push_back(planned(name, draw_, at, length));
    const std::size_t more = lap_ == 0 || attempt_.faults.empty() ? 0 : draw_.number("more", 0, 2);
    for (const std::string_view name : other_ingredients(draw_, more, attempt_.faults)) {
      const Draw own = draw_.of(name);
      attempt_.faults.push_back(
          planned(name, draw_, own.time("at", kMillisecond, end_), own.any_time("for", length)));
    }
  }

  /// A kill begins just before a write, so that it falls between the answers that this write causes. After
  /// the last write, no later one can repair the damage.
  void draw_kills(std::uint64_t kills, Duration most_down) {
    for (std::uint64_t kill = kills; kill > 0; --kill) {
      const Draw own = draw_.of(fmt::format("kill {}", kill));
      const std::uint64_t write =
          own.one_in(3, "last") ? attempt_.versions : own.number("write", 1, attempt_.versions);
      const Duration at = std::max<Duration>(attempt_.interval * static_cast<Duration>(write) - 1, 1);
      attempt_.faults.push_back(planned("crash", own, at, own.any_time("down", most_down)));
      if (kill > 1) attempt_.faults.back().name = "other crash";
    }
  }

  /// The writes end during the faults, or after them: a later write may repair a loss, or reveal it.
  void draw_clients() {
    attempt_.versions = has_many_writes()
                            ? draw_.number("writes", width_.writes / 2, width_.writes)
                            : draw_.number("writes", 4 * std::min<std::uint64_t>(attempt_.nodes, 5), 40);
    const Duration writing = end_ / 100 * static_cast<Duration>(draw_.number("writing", 60, 130));
    const Duration interval = writing / static_cast<Duration>(attempt_.versions);
    attempt_.interval = interval < kMillisecond ? interval : interval / kMillisecond * kMillisecond;
    scenario::Clients& clients = attempt_.clients;
    clients.timed = false;
    clients.count = attempt_.nodes * static_cast<std::uint32_t>(draw_.number("clients", 1, 4));
    if (has_burst()) {
      attempt_.versions = draw_.number("burst", kMostDrawnWrites / 2, kMostDrawnWrites);
      attempt_.interval = 0;
      clients.count = static_cast<std::uint32_t>(attempt_.versions);
    }
    clients.reads = draw_.one_in(5, "no reads") ? 0 : std::min<std::uint64_t>(attempt_.versions, 100);
    const bool waits_long = main_faults()[0].empty() || (lap_ > 2 && draw_.one_in(5, "waits"));
    clients.quiet =
        waits_long ? draw_.time("quiet", width_.quiet / 2, width_.quiet) / kSecond * kSecond : kUsualQuiet;
  }

  Draw draw_;
  std::uint64_t round_;
  std::uint64_t lap_;
  const Width& width_;
  Attempt attempt_;
  Duration end_ = 0;  // of the main fault
};

}  // namespace

std::vector<PlannedFault> mixture(std::uint64_t seed, bool crash) {
  const Draw draw(hearsay::Key(seed, "mixture"));
  std::vector<std::string_view> names = other_ingredients(draw, draw.number("faults", 2, 4), {});
  if (crash) names.back() = "crash";
  std::vector<PlannedFault> faults;
  faults.reserve(names.size());
  for (const std::string_view name : names)
    faults.push_back(planned(name, draw, draw.of(name).time("at", 100 * kMillisecond, 600 * kMillisecond),
                             draw.of(name).time("for", 200 * kMillisecond, 1'500 * kMillisecond)));
  return faults;
}

std::uint64_t seed_of_round(std::uint64_t seed, std::uint64_t round) {
  constexpr std::uint64_t kSeedsOfSearches = 9'000'000'000'000;  // so that the result fits a number of TOML
  return seed % kSeedsOfSearches * kRounds + round;
}

std::uint64_t round_of_seed(std::uint64_t seed) { return seed % kRounds; }

Attempt drawn_attempt(const Subject& subject, std::uint64_t seed) {
  Attempt attempt = subject.server ? drawn_for_servers(subject, seed) : Round(seed).draw(subject);
  if (!subject.from.empty()) mix_releases(attempt, subject);
  return attempt;
}

std::uint64_t budget_of_round(std::uint64_t seed) { return width_of(seed).budget; }

}  // namespace hearsay::questions
