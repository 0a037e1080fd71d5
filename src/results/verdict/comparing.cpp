#include "results/verdict/comparing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "base/units.hpp"
#include "programs/checks/kinds.hpp"
#include "results/verdict/differences.hpp"

namespace hearsay::verdict {
namespace {

using Row = Figures::Row;

constexpr double kShareThatMatters = 0.001;
constexpr double kMessagesThatMatter = 1.01;
constexpr double kUnsure = 100;  // `unsure` may be this many times as likely as a false alarm

bool is_compared(const std::string& figure) {
  return checks::figure_named(figure) != nullptr && checks::figure_named(figure)->is_compared();
}

double sum(const Row& row) {
  return static_cast<double>(std::accumulate(row.begin(), row.end(), std::uint64_t{0}));
}

/// The mean of a count, or the median of a time.
double typical(const checks::Figure& figure, Row row) {
  if (figure.unit == checks::Figure::Unit::count) return sum(row) / static_cast<double>(row.size());
  std::ranges::sort(row);
  return static_cast<double>(row[row.size() / 2]);
}

/// -1: a figure is a tenth more now. 1: it was a tenth more before. 0: neither.
double by_a_tenth(std::uint64_t before, std::uint64_t now) {
  const auto is_more = [](std::uint64_t one, std::uint64_t other) {
    return static_cast<double>(one) > kLatencyThatMatters * static_cast<double>(other);
  };
  return is_more(now, before) ? -1 : is_more(before, now) ? 1 : 0;
}

class Comparing {
 public:
  Comparing(const Figures& before, const Figures& now, double error)
      : before_(before), now_(now), error_(error), runs_(std::min(before.runs(), now.runs())) {}

  /// Compares shares: the rows have counts, of which each run has at most `most_before` or `most_now`.
  void share(const std::string& subject, const Row& before, const Row& now, double most_before,
             double most_now) {
    Change change{.subject = subject};
    change.before = sum(before) / (most_before * static_cast<double>(before.size()));
    change.now = sum(now) / (most_now * static_cast<double>(now.size()));
    if (!before_.paired) return add_unpaired(change, before, now, most_before == most_now);
    add(change, [&](std::size_t run) {
      return static_cast<double>(now[run]) / most_now - static_cast<double>(before[run]) / most_before;
    });
  }

  /// Compares how many versions committed within a time before, and within a tenth more now.
  void latency(const std::string& quantile, const Figures::Pace& before, const Figures::Pace& now) {
    Change change{.subject = "commit_latency." + quantile, .of = Change::Of::latency};
    change.before = static_cast<double>(before.latency);
    change.now = static_cast<double>(now.latency);
    add(change, [&](std::size_t run) {
      return static_cast<double>(now.committed[run]) / static_cast<double>(now_.versions) -
             static_cast<double>(before.committed[run]) / static_cast<double>(before_.versions);
    });
    if (change.now <= kLatencyThatMatters * change.before) acquit();
  }

  void messages(bool judge) {
    Change change{.subject = "messages.sent", .of = Change::Of::messages};
    change.before = sum(before_.sent) / static_cast<double>(before_.runs());
    change.now = sum(now_.sent) / static_cast<double>(now_.runs());
    const bool may_be_worse = judge && !gained();
    add(change, [&](std::size_t run) { return may_be_worse ? fewer(run) : 0.0; });
    all_.back().interval.reset();
    if (change.now <= kMessagesThatMatter * change.before) acquit();
  }

  /// Compares a figure of a check. Traffic counts only if `judges_traffic`, and if it brings no gain.
  void of_check(const checks::Figure& figure, const Row& before, const Row& now, bool judges_traffic) {
    add({.subject = std::string(figure.name),
         .of = figure.unit == checks::Figure::Unit::count ? Change::Of::count : Change::Of::wait,
         .before = typical(figure, before),
         .now = typical(figure, now)},
        [&](std::size_t run) { return by_a_tenth(before[run], now[run]); });
    all_.back().interval.reset();
    const auto nevers = [](const Row& row) {
      return std::ranges::count(row, static_cast<std::uint64_t>(kNever));
    };
    if ((figure.is_traffic && (!judges_traffic || !has_same_time(figure) || gained())) ||
        (all_.back().now <= kLatencyThatMatters * all_.back().before && nevers(now) <= nevers(before)))
      acquit();
  }

  std::vector<Change> all() && { return std::move(all_); }

 private:
  template <typename Difference>
  void add(Change change, Difference difference) {
    Differences differences;
    double most = 0;
    for (std::size_t run = 0; run < runs_; ++run) {
      const double by = difference(run);
      differences.add(by);
      change.fell += by < 0 ? 1 : 0;
      change.rose += by > 0 ? 1 : 0;
      if (by >= most) continue;
      most = by;
      change.seed = now_.seed + run;
    }
    change.pairs = runs_;
    change.interval = differences.interval();
    const bool matters = differences.mean() <= -kShareThatMatters;
    change.worse = matters && differences.show_fall(error_);
    change.unsure = matters && !change.worse && differences.show_fall(kUnsure * error_);
    if (change.unsure) change.runs = differences.count_to_show(error_);
    all_.push_back(std::move(change));
  }

  /// Counts can be compared only if `same_size`: the runs of both sides have as many versions.
  void add_unpaired(Change change, const Row& before, const Row& now, bool same_size) {
    const bool matters = same_size && change.now - change.before <= -kShareThatMatters;
    change.worse = matters && chance_of_fall(before, now) <= error_;
    change.seed = now_.seed + static_cast<std::uint64_t>(std::ranges::min_element(now) - now.begin());
    all_.push_back(std::move(change));
  }

  /// The last change does not matter.
  void acquit() { all_.back().worse = all_.back().unsure = false; }

  /// -1: more messages. 1: fewer. 0: about as many.
  double fewer(std::size_t run) const {
    const auto before = static_cast<double>(before_.sent[run]);
    const auto now = static_cast<double>(now_.sent[run]);
    return now > kMessagesThatMatter * before ? -1 : before > kMessagesThatMatter * now ? 1 : 0;
  }

  /// Whether both sides counted a figure for the same time.
  bool has_same_time(const checks::Figure& figure) const {
    const auto before = before_.named.find(std::string(figure.per));
    const auto now = now_.named.find(std::string(figure.per));
    return before == before_.named.end() || now == now_.named.end() ||
           before->second.front() == now->second.front();
  }

  /// Whether all runs together show that more versions committed, that more nodes learned them, that commits
  /// came sooner, or that a figure such as `detection` fell. The gain must be as large as a loss that
  /// matters.
  bool gained() const {
    const auto versions = static_cast<double>(now_.versions);
    if (std::ranges::any_of(checks::figures(), [this](const checks::Figure* each) { return fell(*each); }))
      return true;
    return versions > 0 && (rose(before_.committed, now_.committed, versions) ||
                            rose(before_.learned, now_.learned, versions * now_.nodes) ||
                            std::ranges::any_of(kPace, [this](const auto& pace) {
                              return is_sooner(pace.first, pace.second);
                            }));
  }

  /// Whether a figure of a check that is no traffic has fallen by a tenth.
  bool fell(const checks::Figure& figure) const {
    const auto before = before_.named.find(std::string(figure.name));
    const auto now = now_.named.find(std::string(figure.name));
    if (figure.is_traffic || !figure.is_compared() || before == before_.named.end() ||
        now == now_.named.end())
      return false;
    Differences differences;
    for (std::size_t run = 0; run < runs_; ++run)
      differences.add(by_a_tenth(before->second[run], now->second[run]));
    const std::optional<Interval> interval = differences.interval();
    return interval && interval->low > 0 &&
           typical(figure, before->second) > kLatencyThatMatters * typical(figure, now->second);
  }

  /// Whether clearly more than this share of the versions now commits a tenth sooner than this share did
  /// before. That time was measured in as many runs, so the difference must be twice as large as its margin.
  bool is_sooner(const char* quantile, double share) const {
    const auto pace = now_.pace.find(quantile);
    if (pace == now_.pace.end()) return false;
    Differences differences;
    for (std::size_t run = 0; run < runs_; ++run) {
      const std::uint64_t judged = now_.acknowledged.empty() ? now_.versions : now_.acknowledged[run];
      differences.add(static_cast<double>(pace->second.sooner[run]) - share * static_cast<double>(judged));
    }
    const std::optional<Interval> interval = differences.interval();
    return interval && 2 * interval->low > differences.mean();
  }

  /// `most` is the count of a perfect run.
  bool rose(const Row& before, const Row& now, double most) const {
    Differences differences;
    for (std::size_t run = 0; run < runs_; ++run)
      differences.add(static_cast<double>(now[run]) - static_cast<double>(before[run]));
    const std::optional<Interval> interval = differences.interval();
    return interval && interval->low > 0 && differences.mean() >= kShareThatMatters * most;
  }

  const Figures& before_;
  const Figures& now_;
  double error_;
  std::size_t runs_;
  std::vector<Change> all_;
};

}  // namespace

std::size_t count_changes(const Figures& before) {
  std::size_t count = before.pace.size() + before.within.size() + before.facts.size();
  for (const auto& [name, row] : before.named) count += is_compared(name) ? 1 : 0;
  for (const Row* row : {&before.committed, &before.reached, &before.acknowledged, &before.sent})
    if (!row->empty()) ++count;
  return count;
}

std::vector<Change> compare_figures(const Figures& before, const Figures& now, double error,
                                    bool judges_traffic, bool of_servers) {
  Comparing comparing(before, now, error);
  judges_traffic &= before.nodes == now.nodes && before.versions == now.versions;
  const auto versions_before = static_cast<double>(before.versions);
  const auto versions_now = static_cast<double>(now.versions);
  const bool has_versions = before.versions > 0 && now.versions > 0;
  if (has_versions && before.has_commits)
    comparing.share("commit_rate", before.committed, now.committed, versions_before, versions_now);
  if (has_versions && !before.reached.empty())
    comparing.share("coverage", before.reached, now.reached, versions_before * before.nodes,
                    versions_now * now.nodes);
  if (has_versions && !before.acknowledged.empty() && !now.acknowledged.empty())
    comparing.share("acknowledged", before.acknowledged, now.acknowledged, versions_before, versions_now);
  for (const auto& [name, pace] : before.pace)
    if (has_versions) comparing.latency(name, pace, now.pace.at(name));
  for (const auto& [name, row] : before.named)
    if (const auto found = now.named.find(name); found != now.named.end() && is_compared(name))
      comparing.of_check(*checks::figure_named(name), row, found->second, judges_traffic);
  for (const auto& [time, row] : before.within)
    if (const auto found = now.within.find(time); has_versions && found != now.within.end())
      comparing.share(fmt::format("commit_rate(within = \"{}\")", format_duration(time)), row, found->second,
                      versions_before, versions_now);
  for (const auto& [that, row] : before.facts)
    for (const auto& [today, held] : now.facts)
      if (same_expectation(that, today)) comparing.share(that, row, held, 1, 1);
  if (!before.sent.empty()) comparing.messages(judges_traffic && !of_servers);
  return std::move(comparing).all();
}

}  // namespace hearsay::verdict
