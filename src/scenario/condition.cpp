#include "scenario/condition.hpp"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>
#include <array>
#include <map>

#include "base/text.hpp"
#include "base/units.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

constexpr std::string_view kBlanks = " \t\r\n";

using Names = std::vector<std::string_view>;

/// The parser's position in the text of an expectation.
class Cursor {
 public:
  Cursor(std::string_view text, const Location& where) : text_(text), where_(where) {}

  void skip_space() { at_ = std::min(text_.find_first_not_of(kBlanks, at_), text_.size()); }

  /// Skips whitespace, and returns the trimmed text up to the first of `stops` without consuming it.
  std::string_view until(std::string_view stops) {
    skip_space();
    return trimmed(text_.substr(at_, text_.find_first_of(stops, at_) - at_));
  }

  void advance(std::size_t characters) { at_ += characters; }

  bool take(std::string_view token) {
    skip_space();
    if (text_.substr(at_, token.size()) != token) return false;
    advance(token.size());
    return true;
  }

  /// Throws an `InputError` at the current position.
  [[noreturn]] void fail(const std::string& what) const {
    Location here = where_;
    for (const char letter : text_.substr(0, at_)) here.column += starts_character(letter) ? 1U : 0U;
    hearsay::fail(here, what);
  }

  /// Throws an `InputError` that says what is allowed at the current position.
  [[noreturn]] void expected(std::string_view allowed, std::string_view advice = "") {
    const std::string_view before = trimmed(text_.substr(0, at_));
    skip_space();
    fail(fmt::format("expected {}{}{}", allowed, before.empty() ? "" : " after " + quote(before), advice));
  }

 private:
  std::string_view text_;
  Location where_;
  std::size_t at_ = 0;
};

struct MetricName {
  std::string_view name;
  MetricId metric;
  std::string_view example = {};  // The name with a sample field. Empty if there are no fields.
  std::string_view meaning = {};
  const MetricSpec* spec = nullptr;
};

constexpr auto kMetrics = std::to_array<MetricName>({
    {"commit_rate", MetricId::commit_rate, "",
     "the fraction of versions that reach all nodes before their deadline; commit_rate(within = \"5s\") sets "
     "a shorter time"},
    {"commit_latency", MetricId::commit_latency, "commit_latency.p99",
     "the time from publishing a version until all nodes have it; that of a lost version is infinite"},
    {"lost", MetricId::lost, "", "the number of versions that were not committed before their deadline"},
    {"coverage", MetricId::coverage, "",
     "nodes reached: the fraction of nodes that hold a version when the run ends, averaged over all "
     "versions"},
    {"messages", MetricId::messages, "messages.per_version",
     "the messages of the whole run; redundancy counts the useless ones for each that brought a node a new "
     "version"},
    {"fault", MetricId::fault, "fault.NAME.hit",
     "how many messages or nodes the fault with this name has hit, or could have hit"},
    {"recovery", MetricId::recovery, "",
     "the time from the end of the last fault until every node that is up has the versions that the faults "
     "kept from it"},
    {"converged", MetricId::converged, "",
     "for a map, all nodes that are up eventually serve the same values; it takes no bound"},
    {"staleness", MetricId::staleness, "staleness.p99",
     "for a map of built-in nodes, how long a node served an old value after a newer one was written"},
});

/// Returns `kMetrics`, followed by the metrics of checks.
std::vector<MetricName> metrics_with(std::span<const MetricSpec* const> metrics) {
  std::vector<MetricName> all(kMetrics.begin(), kMetrics.end());
  for (const MetricSpec* metric_spec : metrics) {
    all.push_back({metric_spec->name, MetricId::of_check, {}, {}, metric_spec});
    if (const auto word = std::ranges::find(all, metric_spec->word, &MetricName::name); word != all.end())
      word->spec = metric_spec;
  }
  return all;
}

constexpr std::array<std::string_view, 12> kFieldsOfMessages = {
    "sent",    "delivered", "dropped", "failed", "in_flight",   "duplicated",
    "delayed", "rejected",  "foreign", "bytes",  "per_version", "redundancy"};
constexpr std::array<std::string_view, 2> kFieldsOfFaults = {"hit", "eligible"};
constexpr std::array<std::string_view, 3> kFieldsOfStaleness = {"p50", "p99", "max"};

/// Consumes and returns one of the `allowed` names. `kind` is the noun for errors, such as "metric".
std::string_view take_name(Cursor& cursor, std::span<const std::string_view> allowed, std::string_view kind) {
  const Names known(allowed.begin(), allowed.end());
  const std::string_view word = cursor.until(". \t\r\n(<>=:{");
  if (word.empty()) cursor.expected(fmt::format("a {}: {}", kind, listed(known, "or")));
  if (!std::ranges::contains(known, word))
    cursor.fail(fmt::format("unknown {} {}{}", kind, quote(word), hint_for(word, known)));
  cursor.advance(word.size());
  return word;
}

/// Returns 0.99 for "p99", or nothing if `word` is not a quantile.
std::optional<double> parse_quantile(std::string_view word) {
  if (word.empty() || word.front() != 'p') return {};
  const std::optional<double> share = parse_share(std::string(word.substr(1)) + '%');
  return share && *share > 0 && *share < 1 ? share : std::nullopt;
}

void read_latency_field(Cursor& cursor, Condition& condition) {
  const std::string_view word = cursor.until(" \t\r\n(<>=");
  const std::optional<double> quantile = parse_quantile(word);
  if (!quantile && word != "min" && word != "max") {
    cursor.expected("min, max or a quantile from p50 to p99.9 (above p0, below p100)",
                    advice_for(word, {"p50"}));
  }
  condition.quantile = quantile.value_or(0);
  condition.field = word;
  cursor.advance(word.size());
}

void read_fault(Cursor& cursor, Condition& condition, const std::vector<std::string>& faults) {
  const std::string_view name = cursor.until(".<>=");
  if (!std::ranges::contains(faults, name)) {
    cursor.fail(fmt::format("there is no fault {}{}", quote(name),
                            hint_for(name, Names(faults.begin(), faults.end()))));
  }
  condition.fault = name;
  cursor.advance(name.size());
  if (!cursor.take(".")) cursor.expected(".hit or .eligible");
  condition.field = take_name(cursor, kFieldsOfFaults, "field");
}

void read_within(Cursor& cursor, Condition& condition) {
  if (!cursor.take("within")) cursor.expected("within");
  if (!cursor.take("=")) cursor.expected("=");
  const bool in_quotes = cursor.take("\"");
  const std::string_view word = cursor.until("\")");
  condition.within = parse_duration(word);
  if (!condition.within) cursor.expected("a duration such as 5s (units us, ms, s, m, h)");
  cursor.advance(word.size());
  if (in_quotes && !cursor.take("\"")) cursor.expected("a closing quote");
  if (!cursor.take(")")) cursor.expected("a closing parenthesis");
}

/// Throws if the next word is a wrong name, such as "latency", for a metric that also needs a field. The
/// error then suggests the name together with a field.
void refuse_without_field(Cursor& cursor, const std::vector<MetricName>& metrics) {
  const std::string_view word = cursor.until(" \t\r\n(<>=");
  const Names known = names_of(metrics, &MetricName::name);
  if (word.contains('.') || !advice_for(word, known).empty()) return;
  const auto meant = std::ranges::find(metrics, intended_word(word, known), &MetricName::name);
  if (meant != metrics.end() && meant->name != word && !meant->example.empty())
    cursor.fail(fmt::format("unknown metric {}; did you mean {}?", quote(word), quote(meant->example)));
}

void read_metric(Cursor& cursor, Condition& condition, const std::vector<std::string>& faults,
                 const std::vector<MetricName>& metrics) {
  refuse_without_field(cursor, metrics);
  const std::string_view name = take_name(cursor, names_of(metrics, &MetricName::name), "metric");
  const MetricName& metric = *std::ranges::find(metrics, name, &MetricName::name);
  condition.metric = metric.metric;
  condition.spec = metric.spec;
  if (!metric.example.empty() && !cursor.take("."))
    cursor.expected(fmt::format("a field, as in {},", quote(metric.example)));
  if (condition.metric == MetricId::commit_latency) read_latency_field(cursor, condition);
  if (condition.metric == MetricId::messages) {
    condition.field = take_name(cursor, kFieldsOfMessages, "field");
  }
  if (condition.metric == MetricId::staleness)
    condition.field = take_name(cursor, kFieldsOfStaleness, "field");
  if (condition.metric == MetricId::fault) read_fault(cursor, condition, faults);
  if (condition.metric == MetricId::commit_rate && cursor.take("(")) read_within(cursor, condition);
}

struct Sign {
  std::string_view text;
  CompareOp comparison;
};

// Longer operators come first, since ">=" starts with ">".
constexpr std::array<Sign, 5> kSigns = {{{">=", CompareOp::at_least},
                                         {"<=", CompareOp::at_most},
                                         {"==", CompareOp::equal},
                                         {">", CompareOp::above},
                                         {"<", CompareOp::below}}};

CompareOp read_comparison(Cursor& cursor, bool of_rate) {
  for (const Sign& sign : kSigns) {
    if ((sign.comparison != CompareOp::equal || !of_rate) && cursor.take(sign.text)) return sign.comparison;
  }
  cursor.expected(of_rate ? "a comparison (>=, <=, >, <)" : "a comparison (>=, <=, >, <, ==)");
}

std::optional<double> parse_plain_number(std::string_view text) {
  const bool plain = text.find_first_not_of("0123456789.") == std::string_view::npos;
  return plain ? parse_number<double>(text) : std::nullopt;
}

std::optional<double> parse_count(std::string_view text) {
  return !text.contains('.') ? parse_plain_number(text) : std::nullopt;
}

std::optional<double> parse_microseconds(std::string_view text) {
  return parse_duration(text).transform([](Duration span) { return static_cast<double>(span); });
}

/// The parser for the right-hand side of a condition, and the description of its syntax for errors.
struct BoundKind {
  std::optional<double> (*parse)(std::string_view text);
  std::string_view allowed;
};

BoundKind bound_kind(const Condition& condition) {
  if (condition.is_share()) {
    return {parse_share, "a fraction such as 99% or 0.99"};
  }
  if (condition.is_time()) {
    return {parse_microseconds, "a duration such as 8s (units us, ms, s, m, h)"};
  }
  if (condition.is_ratio()) {
    return {parse_plain_number, "a number such as 14.5"};
  }
  return {parse_count, "a whole number such as 10"};
}

/// Rejects a bound that demands a rate of exactly 100% or 0%, because no number of runs can prove it.
void refuse_certainty(const Cursor& cursor, const Condition& condition, double bound) {
  if (condition.is_upper_bound() && bound == 0)
    cursor.fail("no number of versions can show a rate of 0%; write a rate above that, such as 1%");
  if (!condition.is_lower_bound() || bound < 1) return;
  cursor.fail(fmt::format("no number of versions can show a rate of 100%; write \"{}\"",
                          condition.within ? "commit_latency.max <= " + format_duration(*condition.within)
                                           : std::string("lost == 0")));
}

double read_bound(Cursor& cursor, const Condition& condition) {
  const BoundKind kind = bound_kind(condition);
  const std::optional<double> bound = kind.parse(cursor.until(""));
  if (!bound) cursor.expected(kind.allowed);
  if (condition.metric == MetricId::commit_rate) refuse_certainty(cursor, condition, *bound);
  if (condition.quantile > 0 && condition.comparison == CompareOp::below && *bound == 0)
    cursor.expected("a duration above 0s");
  return *bound;
}

}  // namespace

bool Condition::holds(double observed) const {
  switch (comparison) {
    case CompareOp::at_least:
      return observed >= bound;
    case CompareOp::at_most:
      return observed <= bound;
    case CompareOp::above:
      return observed > bound;
    case CompareOp::below:
      return observed < bound;
    case CompareOp::equal:
      break;
  }
  return observed == bound;
}

Condition parse_condition(std::string_view text, const Location& where,
                          const std::vector<std::string>& faults,
                          std::span<const MetricSpec* const> metrics) {
  Cursor cursor(text, where);
  Condition condition;
  read_metric(cursor, condition, faults, metrics_with(metrics));
  if (condition.metric == MetricId::converged) {
    condition.comparison = CompareOp::equal;  // `converged` holds if the number of differing keys is 0.
    if (!cursor.until("").empty()) cursor.expected("nothing more");
    return condition;
  }
  condition.comparison = read_comparison(cursor, condition.is_rate());
  condition.bound = read_bound(cursor, condition);
  return condition;
}

std::vector<ListedMetric> listed_metrics() {
  const std::map<MetricId, Names> fields = {
      {MetricId::commit_latency, {"min", "max", "any quantile"}},
      {MetricId::messages, {kFieldsOfMessages.begin(), kFieldsOfMessages.end()}},
      {MetricId::fault, {kFieldsOfFaults.begin(), kFieldsOfFaults.end()}},
      {MetricId::staleness, {kFieldsOfStaleness.begin(), kFieldsOfStaleness.end()}}};
  std::vector<ListedMetric> all;
  for (const MetricName& each : kMetrics) {
    all.push_back({std::string(each.name), std::string(each.meaning)});
    if (fields.contains(each.metric))
      all.back().meaning +=
          fmt::format(". Name a field, as in {}: {}", each.example, fmt::join(fields.at(each.metric), ", "));
  }
  return all;
}

}  // namespace hearsay::scenario
