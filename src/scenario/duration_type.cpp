// Implements the value types for durations and their distributions, which types.hpp declares.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"
#include "scenario/fields.hpp"
#include "scenario/types.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

using Shape = DurationModel::Shape;

constexpr std::string_view kDurations = "unit us, ms, s, m or h; at most 1000h";
constexpr Duration kMaxMean = kHour;

using NamedShape = std::pair<std::string_view, Shape>;

constexpr std::array<NamedShape, 4> kShapes = {{{"normal", Shape::normal},
                                                {"lognormal", Shape::lognormal},
                                                {"exponential", Shape::exponential},
                                                {"pareto", Shape::pareto}}};

/// Whether `node` is a number without a unit. This is the most common error, so it gets a specific message.
bool is_bare_number(const Node& node) {
  if (node.is<std::int64_t>() || node.is<double>()) return true;
  return !node.text().empty() && node.text().find_first_not_of("0123456789.") == std::string::npos;
}

/// Returns a type that reads a string with time units by calling `parse`.
template <typename T, typename Parse>
ValueType<T> span_of(const std::string& allowed, Parse parse) {
  return {allowed, [allowed, parse](const Node& node) -> ParsedValue<T> {
            const auto text = node.as<Text>();
            std::optional<T> span;
            if (text != nullptr) span = parse(text->text);
            if (span) return *span;
            return bad_value(mismatch(allowed, node) + (is_bare_number(node) ? "; the unit is missing" : ""));
          }};
}

std::optional<DurationModel> parse_uniform(std::string_view text) {
  const std::size_t dots = text.find("..");
  const std::optional<Duration> low = parse_duration(text.substr(0, dots));
  const std::optional<Duration> high =
      dots == std::string_view::npos ? low : parse_duration(trimmed(text.substr(dots + 2)));
  if (!low || !high || *low > *high) return {};
  return DurationModel{.low = *low, .high = *high};
}

ValueType<Shape> shape() {
  return converted<Shape>(choice(names_of(kShapes, &NamedShape::first)), [](std::string_view name) {
    return std::ranges::find(kShapes, name, &NamedShape::first)->second;
  });
}

struct DistributionKeys : KeysOfTable {
  DistributionKeys() : KeysOfTable("") {}

  TypedKey<Shape> distribution = add("distribution", shape(), {});
  TypedKey<Duration> mean = add("mean", duration(1, "20ms"), {});
  TypedKey<Duration> jitter = add("jitter", duration(1, "5ms"), {});
  TypedKey<Duration> min = add("min", duration(0, "1ms"), {});
  TypedKey<Duration> max = add("max", duration(1, "1s"), {});
};

/// Reads a table { distribution, mean, jitter, min, max }.
class DistributionReader {
 public:
  DistributionReader(const Node& node, Table table)
      : table_(std::move(table)), fields_(table_, node.where, " in a distribution", wrong_.inside) {}

  ParsedValue<DurationModel> read() {
    const bool shaped = fields_.require(keys_.distribution, model_.shape);
    fields_.require(keys_.mean, model_.mean);
    read_jitter(shaped);
    fields_.read(keys_.min, model_.low);
    fields_.read(keys_.max, model_.high);
    fields_.finish();
    if (is_valid()) check();
    if (!is_valid()) return std::unexpected(std::move(wrong_));
    return model_;
  }

 private:
  bool is_valid() const { return wrong_.inside.empty() && wrong_.why.empty(); }

  void read_jitter(bool shaped) {
    const Member* jitter = fields_.take(keys_.jitter);
    if (jitter != nullptr && model_.shape == Shape::exponential)
      fields_.refuse(*jitter, "cannot be set for \"exponential\": its jitter is always its mean");
    else if (shaped && model_.shape != Shape::exponential)
      fields_.require(keys_.jitter, model_.jitter);
    else
      fields_.read(keys_.jitter, model_.jitter);
  }

  void check() {
    refuse_above("mean", model_.mean, kMaxMean, "");
    refuse_above("jitter", model_.jitter, kMaxMean, "");
    refuse_above("min", model_.low, model_.high, "\"max\", ");
    if (!is_valid()) return;
    refuse_above("mean", model_.mean, model_.high, "\"max\", ");
    if (model_.mean < model_.low) refuse("mean", "must be at least \"min\", ", model_.low, model_.mean);
    if (model_.high == kNever && RandomDuration(model_).max() > kHour)
      wrong_.why = "can be longer than 1h: it needs a \"max\"";
  }

  void refuse_above(std::string_view key, Duration span, Duration maximum, std::string_view name) {
    if (span > maximum) refuse(key, fmt::format("must be at most {}", name), maximum, span);
  }

  void refuse(std::string_view key, std::string_view must, Duration bound, Duration span) {
    fields_.refuse(*fields_.find(key),
                   fmt::format("{}{}, not {}", must, format_duration(bound), format_duration(span)));
  }

  BadValue wrong_;
  DurationModel model_ = {.high = kNever};
  Table table_;
  Fields fields_;
  const DistributionKeys& keys_ = declared<DistributionKeys>();
};

}  // namespace

ValueType<Duration> duration(Duration minimum, std::string_view example) {
  const std::string bound = minimum > kMicrosecond ? " of at least " + format_duration(minimum)
                            : minimum > 0          ? " above 0"
                                                   : "";
  return span_of<Duration>(fmt::format("a duration{}, such as \"{}\" ({})", bound, example, kDurations),
                           [minimum](std::string_view text) {
                             const std::optional<Duration> span = parse_duration(text);
                             return span && *span >= minimum ? span : std::nullopt;
                           });
}

ValueType<std::vector<Tick>> times() {
  const std::string allowed = R"(a list of times, such as ["1.5s", "20s"])";
  return {allowed, [allowed](const Node& node) -> ParsedValue<std::vector<Tick>> {
            if (!node.is<Array>()) return bad_value(mismatch(allowed, node));
            auto all = read_each(duration(1, "1.5s"), node.array());
            if (all) std::ranges::sort(*all);
            return all;
          }};
}

ValueType<Duration> signed_duration() {
  return span_of<Duration>(
      fmt::format(R"(a duration that may have a sign, such as "90s" or "-90s" ({}))", kDurations),
      [](std::string_view text) {
        const bool is_back = text.starts_with('-');
        if (is_back || text.starts_with('+')) text.remove_prefix(1);
        const std::optional<Duration> span = parse_duration(text);
        return span && is_back ? std::optional(-*span) : span;
      });
}

ValueType<DurationModel> duration_range() {
  return span_of<DurationModel>(
      fmt::format(R"(a duration or a range from low to high, such as "0s..30s" ({}))", kDurations),
      parse_uniform);
}

ValueType<DurationModel> duration_model() {
  ValueType<DurationModel> written = span_of<DurationModel>(
      fmt::format("a duration, a range from low to high or a distribution, such as \"10ms\", "
                  "\"10ms..50ms\" or {{ distribution = \"normal\", mean = \"20ms\", jitter = \"5ms\" }} ({})",
                  kDurations),
      parse_uniform);
  return {written.allowed, [read = std::move(written.read)](const Node& node) {
            const auto table = node.as<Table>();
            return table != nullptr ? DistributionReader(node, *table).read() : read(node);
          }};
}

}  // namespace hearsay::scenario
