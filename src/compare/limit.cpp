// Each row is one value of the varied setting. The search first samples rows across the whole range, until it
// knows for each whether the condition holds. If the condition holds on one side and fails on the other, the
// runs in between give an estimate of the breaking point. The search continues at two rows around that
// estimate. The answer is the interval between those two rows.

#include "compare/limit.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <ranges>
#include <utility>

#include "base/text.hpp"
#include "checks/kinds.hpp"
#include "compare/limit_notes.hpp"
#include "compare/limit_of_runs.hpp"
#include "report/compare/cells.hpp"
#include "runner/load.hpp"
#include "runner/progress.hpp"
#include "triage/suggestions.hpp"
#include "verdict/beta.hpp"
#include "verdict/demand.hpp"
#include "verdict/unchecked.hpp"
#include "verdict/verdict_intervals.hpp"

namespace hearsay::compare {
namespace {

using verdict::Verdict;

constexpr std::size_t kFirstParts = 8;
constexpr std::size_t kFewFirstParts = 4;  // Used if runs are expensive.
// The number of versions with which a row is first tried. If all of them commit, that shows a commit rate of
// at least 99%.
constexpr std::uint64_t kFirstVersions = 500;
// The minimum number of versions in each of the two rows that bound the answer.
constexpr std::uint64_t kSureVersions = 3'000;

// The work budget of a search, in messages: about 7 s on one core. A version counts as `kWorkOfAVersion`
// messages.
constexpr std::uint64_t kMaxWork = 400'000'000;
constexpr std::uint64_t kWorkOfAVersion = 4'000;
// How much of `kMaxWork` one simulated message uses. It uses only 1 in the cheapest case: the protocol `push`
// with versions that carry no key-value data (`publish.entries` is 0).
constexpr std::uint64_t kWorkOfOtherMessages = 5;

// The probability that one statistical test gives a row the wrong verdict. Although a search tests some rows
// many times, at most one search in 20 misses the breaking point, as `hearsay-study limit` shows.
constexpr double kError = 0.03;

// The range is divided into this many equal intervals, called strides. The search moves in whole strides, so
// that it returns to rows it has already tried.
constexpr std::size_t kStrides = 69;
// The width of the answer, in strides: 4 percentage points of a range of 0..90%.
constexpr std::size_t kNear = 3;

struct Interruption {};

verdict::Condition condition_of(const std::string& until, const scenario::Scenario& scenario) {
  verdict::Condition condition =
      scenario::parse_condition(until, {"--until", 1, 1}, names(scenario.faults), checks::metric_specs());
  if (condition.is_rate() && scenario.publish.versions == 0)
    throw InputError(
        "the scenario has no writes; give --until a condition on its members, such as 'false_deaths == 0'");
  if (!condition.is_rate() && scenario.programs.command.empty())
    throw InputError(
        "--until takes a condition on a rate or a latency, such as 'commit_rate >= 99%' or "
        "'commit_latency.p99 <= 8s'");
  return condition;
}

/// The combined results of all runs of one row.
struct Tried {
  verdict::RateEvidence demand;
  std::uint64_t runs;
  std::uint64_t messages;

  Tried& operator+=(const Tried& more) {
    demand.rate += more.demand.rate;
    demand.at_worst += more.demand.at_worst;
    demand.at_best += more.demand.at_best;
    runs += more.runs;
    messages += more.messages;
    return *this;
  }

  Verdict verdict(double error = kError) const {
    const verdict::RateGoal& goal = demand.goal;
    if (goal.is_shown_high(demand.at_worst, error)) return goal.at_least ? Verdict::pass : Verdict::fail;
    if (demand.at_best.shows_below(goal.bound, error)) return goal.at_least ? Verdict::fail : Verdict::pass;
    return Verdict::inconclusive;
  }

  /// Returns the more likely verdict, even if it is not significant.
  Verdict likelier_verdict() const {
    return demand.goal.looks_high(demand.rate) == demand.goal.at_least ? Verdict::pass : Verdict::fail;
  }
};

class LimitSearch {
 public:
  /// `near` is the maximum distance, in strides of `kStrides`, between the row that holds and the row that
  /// fails.
  LimitSearch(runner::Runner& runner, runner::WorkPlan& plan, std::size_t part,
              const std::vector<Variant>& variants, const SearchOptions& options, std::size_t near)
      : runner_(runner),
        plan_(plan),
        part_(part),
        options_(options),
        variants_(variants),
        condition_(condition_of(options.until, variants.front().scenario)),
        last_(variants.size() - 1),
        strides_(std::min(kStrides, last_)),
        near_(std::max<std::size_t>(1, near * strides_ / kStrides)) {
    const std::uint64_t versions = variants.front().scenario.publish.versions;
    plan_.expect(part_, options.few_runs ? kRunsOfASearch : kMaxWork / kWorkOfAVersion / versions);
  }

  /// Returns a search over other rows with the same options, as the next part of the progress plan.
  LimitSearch of_other_rows(const std::vector<Variant>& variants, std::size_t near) const {
    return {runner_, plan_, part_ + 1, variants, options_, near};
  }

  /// Runs the search. Returns false if it was interrupted; `rows` then has the results so far.
  bool run() {
    try {
      probe_neighbors();
      do {
        uses_likelihood() ? resolve_extra_changes() : resolve_inconclusive_rows();
      } while (!spent() && close_in());
      return true;
    } catch (const Interruption&) {
      return false;
    }
  }

  std::vector<report::LimitRow> rows() const {
    std::vector<report::LimitRow> all;
    for (const auto& [row, tried] : tried_) {
      const verdict::CommitRate& rate = tried.demand.rate;
      report::LimitRow& shown = all.emplace_back(batches_.at(row));
      shown.value = variants_[row].settings.front().value;
      shown.versions = rate.versions();
      shown.committed = rate.committed();
      shown.verdict = verdict_at(row);
      shown.sure = is_sure(row);
    }
    return all;
  }

  /// Returns the row next to the breaking point at which the condition holds, if there is exactly one
  /// breaking point.
  std::optional<std::size_t> holds_at() const {
    const auto gap = this->gap();
    if (!gap) return {};
    return verdict_at(gap->first) == Verdict::pass ? gap->first : gap->second;
  }

  /// Whether the statistics treat versions as independent trials, although several versions travel in one
  /// message and so are lost together.
  bool ignores_coupling() const { return are_coupled_ && uses_likelihood(); }

  /// Returns the messages per version at a row, and runs that row if necessary.
  double messages_at(std::size_t row) {
    if (!tried_.contains(row)) measure(row);
    const Tried& result = tried_.at(row);
    return static_cast<double>(result.messages) / static_cast<double>(result.demand.rate.versions());
  }

 private:
  void probe_neighbors() {
    const std::size_t parts = std::min(options_.few_runs ? kFewFirstParts : kFirstParts, strides_);
    for (std::size_t i = 0; i <= parts; ++i) measure(row_at(i * strides_ / parts));
  }

  /// Adds runs until no inconclusive row is left that could hide another change of the verdict.
  void resolve_inconclusive_rows() {
    while (!spent()) {
      const std::vector<std::size_t> unknown = verdict_intervals().unknown;
      const std::vector<std::size_t> rows = tried_rows();
      if (unknown.empty()) return;
      for (const std::size_t i : unknown) measure(least_tried_around(rows, i));
    }
  }

  /// Adds runs while the verdict seems to change more than once, which few runs may suggest by chance.
  void resolve_extra_changes() {
    while (!spent() && verdict_intervals().all.size() > 2) {
      std::optional<std::size_t> least_tried;
      for (const auto& [row, tried] : tried_)
        if (!is_sure(row) && (!least_tried || tried.runs < tried_.at(*least_tried).runs)) least_tried = row;
      if (!least_tried) return;
      measure(*least_tried);
    }
  }

  /// Returns whichever of `rows[i]` and its neighbours has the fewest runs. The neighbours count because one
  /// that few runs decided wrongly can make `rows[i]` seem out of place.
  std::size_t least_tried_around(const std::vector<std::size_t>& rows, std::size_t i) const {
    const auto first = rows.begin() + static_cast<std::ptrdiff_t>(i > 0 ? i - 1 : 0);
    const auto last = rows.begin() + static_cast<std::ptrdiff_t>(std::min(i + 2, rows.size()));
    return *std::min_element(first, last, [this](std::size_t one, std::size_t other) {
      return tried_.at(one).runs < tried_.at(other).runs;
    });
  }

  /// Makes the next runs that narrow or confirm the answer. Returns false if there is nothing more to do.
  bool close_in() {
    const auto gap = this->gap();
    const bool is_wide = gap && stride_of(gap->second) - stride_of(gap->first) > near_;
    if (is_wide && measure_around_turn(gap->first, gap->second)) return true;
    if (uses_likelihood()) return make_ends_sure();
    return confirm_ends() || (gap && search_for_jump(gap->first, gap->second));
  }

  /// Estimates where the rate crosses its bound, and runs the two ends of an answer centred there. Returns
  /// false if neither end needs runs, as when many runs have left both inconclusive.
  bool measure_around_turn(std::size_t low, std::size_t high) {
    const std::size_t from = stride_of(low);
    const std::size_t to = stride_of(high);
    const double stride =
        estimated_crossing(low, high) * static_cast<double>(strides_) / static_cast<double>(last_);
    const double start = std::round(stride - static_cast<double>(near_) / 2);
    const auto begin = static_cast<std::size_t>(
        std::clamp(start, static_cast<double>(from), static_cast<double>(to - near_)));
    bool any = false;
    for (const std::size_t end : {begin, begin + near_}) {
      const std::size_t row = row_at(end);
      if (end <= from || end >= to || (uses_likelihood() && tried_.contains(row) && is_left_open(row)))
        continue;
      measure(row);
      any = true;
    }
    return any;
  }

  /// Estimates where the rate crosses its bound between two rows. Assumes that the log-odds of the rate lie
  /// on a straight line, and fits the line to all runs between the rows by weighted least squares.
  double estimated_crossing(std::size_t low, std::size_t high) const {
    const double bound = tried_.at(low).demand.goal.bound;
    double weights = 0, x = 0, y = 0, xx = 0, xy = 0;
    for (auto at = tried_.find(low); at != tried_.end() && at->first <= high; ++at) {
      const verdict::CommitRate& rate = at->second.demand.rate;
      const double good = static_cast<double>(rate.committed()) + 0.5;
      const double bad = static_cast<double>(rate.versions() - rate.committed()) + 0.5;
      const double weight = good * bad / (good + bad);
      const auto row = static_cast<double>(at->first - low);
      const double above = std::log(good / bad) - std::log(bound / (1 - bound));
      weights += weight;
      x += weight * row;
      y += weight * above;
      xx += weight * row * row;
      xy += weight * row * above;
    }
    const double slope = (weights * xy - x * y) / (weights * xx - x * x);
    const double found = static_cast<double>(low) + (x - y / slope) / weights;
    return std::clamp(found, static_cast<double>(low), static_cast<double>(high));
  }

  /// Adds runs to one end of the answer if its verdict is not significant, and returns whether it did. The
  /// other rows are farther from the breaking point, so a few runs are enough for them.
  bool make_ends_sure() {
    const auto gap = this->gap();
    const auto [low, high] = gap.value_or(std::pair(tried_.begin()->first, tried_.rbegin()->first));
    for (const std::size_t end : {low, high}) {
      if (is_sure(end) || is_left_open(end)) continue;
      measure(end);
      return true;
    }
    return false;
  }

  /// Adds runs to the rows on both sides of a change of the verdict, if they have fewer than `kSureVersions`.
  /// Returns whether it did.
  bool confirm_ends() {
    const std::vector<verdict::VerdictInterval> all = verdict_intervals().all;
    const std::vector<std::size_t> rows = tried_rows();
    bool few = false;
    for (std::size_t i = 1; i < all.size(); ++i) {
      for (const std::size_t end : {rows[all[i - 1].last], rows[all[i].first]}) {
        if (tried_.at(end).demand.rate.versions() >= kSureVersions) continue;
        measure(end);
        few = true;
      }
    }
    return few;
  }

  /// Runs the row midway between `low` and `high`, unless a row between them has been tried. Returns whether
  /// it did. If the rate jumps there, few runs suffice to show on which side of the jump a row is.
  bool search_for_jump(std::size_t low, std::size_t high) {
    if (high - low == 1 || tried_.upper_bound(low)->first != high) return false;
    measure((low + high) / 2);
    return true;
  }

  /// Whether rows far from the breaking point get the verdict that their measured rate suggests, even if it
  /// is not significant. That is done if significance would take too many runs.
  bool uses_likelihood() const { return options_.few_runs || (are_coupled_ && !has_one_draw_per_run_); }

  /// Returns a row's significant verdict, or `inconclusive`. Versions that share messages are not
  /// independent, and it would take hundreds of runs to show that 99% of them commit. So if
  /// `uses_likelihood`, they are treated as independent anyway.
  Verdict sure_verdict(std::size_t row) const {
    const Tried& result = tried_.at(row);
    const Verdict verdict = result.verdict();
    if (verdict != Verdict::inconclusive || !uses_likelihood() || !result.demand.goal.at_least)
      return verdict;
    const verdict::CommitRate& rate = result.demand.at_worst;
    const double chance =
        verdict::binomial_at_least(rate.committed(), rate.versions(), result.demand.goal.bound);
    if (chance <= kError) return Verdict::pass;
    const verdict::CommitRate& best = result.demand.at_best;
    const double chance_of_less =
        verdict::binomial_at_most(best.committed(), best.versions(), result.demand.goal.bound);
    return !options_.few_runs && chance_of_less <= kError ? Verdict::fail : verdict;
  }

  bool is_sure(std::size_t row) const { return sure_verdict(row) != Verdict::inconclusive; }

  /// Whether a row's verdict is still not significant after many runs.
  bool is_left_open(std::size_t row) const {
    return !is_sure(row) && tried_.at(row).runs >= (options_.few_runs ? 2 : 8) * first_runs(row);
  }

  /// Returns the verdict that the search assumes for a row. A significant verdict always counts. If there is
  /// none and `uses_likelihood`, the more likely verdict counts, until many runs have left the row
  /// inconclusive. Without `uses_likelihood`, weaker evidence is accepted only once the budget is spent.
  Verdict verdict_at(std::size_t row) const {
    constexpr double kSeemingly = 0.25;
    if (uses_likelihood() && !is_sure(row) && !is_left_open(row)) return tried_.at(row).likelier_verdict();
    const bool may_seem = !uses_likelihood() && spent() && !is_sure(row);
    return may_seem ? tried_.at(row).verdict(kSeemingly) : sure_verdict(row);
  }

  verdict::Stretches verdict_intervals() const {
    std::vector<Verdict> verdicts;
    verdicts.reserve(tried_.size());
    for (const auto& [row, tried] : tried_) verdicts.push_back(verdict_at(row));
    return verdict::verdict_intervals(verdicts);
  }

  std::vector<std::size_t> tried_rows() const {
    const auto rows = std::views::keys(tried_);
    return {rows.begin(), rows.end()};
  }

  /// Returns the two rows between which the verdict changes, if it changes exactly once.
  std::optional<std::pair<std::size_t, std::size_t>> gap() const {
    const std::vector<verdict::VerdictInterval> all = verdict_intervals().all;
    if (all.size() != 2) return {};
    const std::vector<std::size_t> rows = tried_rows();
    return std::pair(rows[all.front().last], rows[all.back().first]);
  }

  std::size_t row_at(std::size_t stride) const { return stride * last_ / strides_; }
  std::size_t stride_of(std::size_t row) const { return (row * strides_ + last_ - 1) / last_; }
  bool spent() const { return work_ >= kMaxWork; }

  std::uint64_t first_runs(std::size_t row) const {
    const std::uint64_t versions = variants_[row].scenario.publish.versions;
    return (kFirstVersions + versions - 1) / versions;
  }

  /// Adds runs to a row. The first batch has enough runs for `kFirstVersions`. Each later batch has that
  /// size, or a quarter of the row's runs so far if that is more. If runs are expensive, a row begins with
  /// two.
  void measure(std::size_t row) {
    constexpr std::uint64_t kLook = 2;
    const std::uint64_t first = first_runs(row);
    const std::uint64_t runs = tried_.contains(row) ? tried_.at(row).runs : 0;
    const std::uint64_t usual = runs < first ? first - runs : std::max(first, runs / 4);
    add_runs(row, runs == 0 && options_.few_runs ? std::min(first, kLook) : usual);
  }

  /// Each row uses different seeds, so that chance does not affect all rows in the same way.
  void add_runs(std::size_t row, std::uint64_t runs) {
    constexpr std::uint64_t kSeeds = 1'000'000;
    const auto before = tried_.find(row);
    scenario::Scenario scenario = variants_[row].scenario;
    scenario.seed += row * kSeeds + (before == tried_.end() ? 0 : before->second.runs);
    const Setting& setting = variants_[row].settings.front();
    runner::Progress progress(plan_, part_, runs, report::named(setting.key, setting.value));
    const auto outcome = runner::run_merged(runner_, scenario, static_cast<std::uint32_t>(runs), progress);
    if (!outcome) throw Interruption();
    are_coupled_ |= outcome->unit == metrics::SamplingUnit::run;
    has_one_draw_per_run_ |= std::ranges::any_of(outcome->faults, &metrics::FaultHits::shared);
    const Tried more = {verdict::demand(condition_, *outcome), runs, outcome->messages.sent};
    add_batch(scenario, *outcome, batches_[row]);
    batches_[row].never_entered += metrics::summarize(*outcome).never_entered;
    if (before == tried_.end())
      tried_.emplace(row, more);
    else
      before->second += more;
    const bool is_quick = scenario.gossip.protocol == "push" && scenario.publish.entries == 0;
    work_ +=
        (is_quick ? 1 : kWorkOfOtherMessages) * more.messages + kWorkOfAVersion * more.demand.rate.versions();
    if (options_.few_runs) work_ += runs * (kMaxWork / kRunsOfASearch);
    runs_ += runs;
    plan_.expect(part_, runs_ * kMaxWork / std::max<std::uint64_t>(work_, 1));
  }

  runner::Runner& runner_;
  runner::WorkPlan& plan_;
  std::size_t part_;
  const SearchOptions& options_;
  const std::vector<Variant>& variants_;
  verdict::Condition condition_;
  std::size_t last_;
  std::size_t strides_;
  std::size_t near_;
  std::map<std::size_t, Tried> tried_;
  std::map<std::size_t, report::LimitRow> batches_;
  std::uint64_t runs_ = 0;
  std::uint64_t work_ = 0;
  // Whether one message may carry several versions, so that their outcomes are correlated.
  bool are_coupled_ = false;
  // Whether a fault makes one random choice for a whole run, so that only runs are independent.
  bool has_one_draw_per_run_ = false;
};

/// Returns the same rows with the fanout increased by one. Empty if that does not apply.
std::vector<Variant> with_next_fanout(const std::string& key, const std::vector<Variant>& variants) {
  std::vector<Variant> next;
  // In a protocol with `retransmit`, a greater fanout adds no sends.
  if (variants.front().scenario.gossip.has("retransmit")) return next;
  if (key == "gossip.fanout" || !variants.front().scenario.programs.command.empty()) return next;
  for (const Variant& variant : variants) {
    const auto more = triage::with_one_more("fanout", variant.scenario);
    if (!more) return {};
    next.push_back({variant.settings, *more});
  }
  return next;
}

/// Repeats the search with the rows in `more`, whose fanout is greater by one. Compares the messages per
/// version of both fanouts at the last row where the condition holds with the original fanout.
std::optional<report::NextFanout> next_fanout(LimitSearch& search, const std::vector<Variant>& more) {
  const auto row = search.holds_at();
  if (!row || more.empty()) return {};
  LimitSearch next = search.of_other_rows(more, 2 * kNear);
  if (!next.run()) return {};
  try {
    return report::NextFanout{more.front().scenario.gossip.get<std::uint64_t>("fanout"), next.rows(),
                              next.messages_at(*row) / search.messages_at(*row)};
  } catch (const Interruption&) {
    return {};  // The main search still has its answer.
  }
}

void explain_faults(const std::vector<Variant>& variants, report::LimitResult& limit) {
  metrics::Losses total;
  for (const report::LimitRow& row : limit.rows) metrics::add(total, row.losses);
  limit.varies_loss = report::is_loss_key(limit.key, variants.front().scenario);
  limit.loss =
      report::loss_legend({&variants.front().scenario, &variants.back().scenario}, {limit.key}, total);
  // `limit.beside` lists the other faults under which the answer is said to hold. Include only those that hit
  // in every row where the condition holds.
  const bool ever_holds = std::ranges::contains(limit.rows, Verdict::pass, &report::LimitRow::verdict);
  for (const scenario::Fault& fault : variants.front().scenario.faults) {
    const auto is_missing_it = [&](const report::LimitRow& row) {
      return (row.verdict == Verdict::pass || !ever_holds) && !row.faults_that_hit.contains(fault.name);
    };
    if (!limit.key.starts_with("fault." + fault.name + ".") &&
        std::ranges::none_of(limit.rows, is_missing_it))
      limit.beside.push_back(quote(fault.name));
  }
}

}  // namespace

report::LimitResult search_limit(runner::Runner& runner, const std::string& key,
                                 const std::vector<Variant>& variants, const SearchOptions& options,
                                 runner::Listener& listener) {
  const scenario::Scenario& scenario = variants.front().scenario;
  report::LimitResult limit = {.scenario = scenario.name,
                               .file = scenario.file,
                               .world = scenario.world,
                               .seed = scenario.seed,
                               .nodes = scenario.cluster.nodes,
                               .key = key,
                               .until = options.until,
                               .of_programs = !scenario.programs.command.empty()};

  if (!condition_of(options.until, scenario).is_rate()) {
    search_runs(runner, variants, options, listener, limit);
    explain_faults(variants, limit);
    return limit;
  }
  limit.goal = verdict::goal_of(condition_of(options.until, scenario));
  runner::WorkPlan plan(listener, 2, runner::EstimateKind::at_most);
  // Part 0 of the progress estimate is this search, and part 1 is a second search with a greater fanout.
  // Leave part 1 out of the estimate for now, since it runs only if this search finds a breaking point.
  plan.finish(1);
  LimitSearch search(runner, plan, 0, variants, options, kNear);
  limit.interrupted = !search.run();
  plan.finish(0);
  limit.rows = search.rows();
  explain_faults(variants, limit);
  limit.coupled = search.ignores_coupling();
  if (!limit.interrupted)
    limit.unchecked = verdict::unchecked(variants[search.holds_at().value_or(0)].scenario).text();
  if (options.next_fanout && !limit.interrupted)
    limit.next = next_fanout(search, with_next_fanout(key, variants));
  return limit;
}

void validate_search(const std::vector<Variant>& variants, const SearchOptions& options) {
  for (const Variant& variant : variants) condition_of(options.until, variant.scenario);
  if (!condition_of(options.until, variants.front().scenario).is_rate())
    runner::validate(expecting_only(options.until, variants.front().scenario));
}

}  // namespace hearsay::compare
