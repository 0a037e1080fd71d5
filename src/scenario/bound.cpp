#include "scenario/bound.hpp"

#include <optional>

#include "base/text.hpp"
#include "base/units.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

std::optional<Duration> term_of_bound(std::string_view text) {
  static const Pattern whole(R"(^[1-9]\d{0,2}$)");
  const std::size_t star = text.find('*');
  if (star == std::string_view::npos) return parse_duration(trimmed(text));
  std::string_view factor = trimmed(text.substr(0, star));
  std::string_view rest = trimmed(text.substr(star + 1));
  if (!whole.is_in(factor)) std::swap(factor, rest);
  const std::optional<Duration> time = parse_duration(rest);
  if (!time || *time > kLongest || !whole.is_in(factor)) return {};
  return *time * std::stoi(std::string(factor));
}

std::optional<Duration> sum_of_bound(std::string_view text) {
  Duration sum = 0;
  for (const std::string_view written : split(text, '+')) {
    const std::optional<Duration> term = term_of_bound(written);
    if (!term || *term > kLongest - sum) return {};
    sum += *term;
  }
  return sum < kMillisecond ? std::nullopt : std::optional(sum);
}

/// Returns `text` with its placeholders filled in: first with `values`, and then once for each choice of each
/// knob that it mentions.
std::vector<std::string> fillings_of_bound(const std::string& text, const Values& values,
                                           const Table& knobs) {
  std::vector<std::string> all = {filled(text, {values})};
  for (const std::string_view word : words_in_braces(text, false)) {
    const Member* const knob = knobs.find(word);
    if (knob == nullptr || !knob->node.is<Array>()) continue;
    Values other = values;
    for (const Node& choice : knob->node.array()) {
      other[knob->key] = choice.is<Text>() ? choice.text() : describe(choice);
      all.push_back(filled(text, {other}));
    }
  }
  return all;
}

}  // namespace

ValueType<Bound> bound_with(const Values& values, const Table& knobs) {
  const ValueType<Duration> plain = duration(kMillisecond, "5s");
  const std::string allowed = plain.allowed + R"(; or a sum with values, such as "2 * {timeout}ms + 5s")";
  return {allowed, [=](const Node& node) -> ParsedValue<Bound> {
            const auto written = node.as<Text>();
            if (written == nullptr || written->text.find_first_of("{*+") == std::string::npos)
              return plain.read(node).transform([](Duration time) { return Bound{time}; });
            Bound bound = {.text = written->text};
            for (const std::string& text : fillings_of_bound(bound.text, values, knobs)) {
              const std::optional<Duration> time = sum_of_bound(text);
              if (!time)
                return bad_value(mismatch(allowed, node) +
                                 (text == bound.text ? "" : ", which gives " + quote(text)));
              if (bound.time == 0) bound.time = *time;
            }
            return bound;
          }};
}

}  // namespace hearsay::scenario
