#include "base/rounded.hpp"

#include <fmt/format.h>

#include <cmath>

#include "base/units.hpp"

namespace hearsay {

std::string rounded_number(double number) {
  return std::abs(number) < 100 ? fmt::format("{:.3g}", number) : fmt::format("{:.0f}", number);
}

Duration rounded_span(Duration span) {
  Duration step = 1;
  while (step < kSecond && span / step >= 1'000) step *= 10;
  return span > kNever - step ? span : (span + step / 2) / step * step;
}

std::string rounded_duration(Duration span) { return format_duration(rounded_span(span)); }

std::string rounded_beside(Duration bound, Duration span) {
  return (rounded_span(span) <=> bound) == (span <=> bound) ? rounded_duration(span) : format_duration(span);
}

}  // namespace hearsay
