#include "testgen/step.hpp"

#include <algorithm>
#include <utility>

#include "base/units.hpp"
#include "scenario/fault_reader.hpp"
#include "scenario/fault_writer.hpp"
#include "scenario/toml.hpp"

namespace hearsay::testgen {
namespace {

constexpr std::string_view kLengthOfWindow = "for";

/// Returns the value of a duration parameter. Empty if the parameter is missing, or is a random range.
std::optional<Duration> fixed_time(const TestStep& step, std::string_view parameter) {
  const auto found = step.parameters.find(parameter);
  if (found == step.parameters.end()) return {};
  if (const auto* time = std::get_if<Duration>(&found->second)) return *time;
  const auto* const range = std::get_if<DurationModel>(&found->second);
  return range != nullptr && range->low == range->high ? std::optional(range->low) : std::nullopt;
}

}  // namespace

TestStep TestStep::of(scenario::Fault fault) {
  const faults::Kind& kind = faults::kind_of(fault);
  const std::vector<faults::FaultGenerator>& all = kind.generators;
  const auto named = std::ranges::find_if(
      all, [&](const faults::FaultGenerator& each) { return fault.name.starts_with(each.name); });
  fault.written = {};
  return {std::move(fault), &kind, named != all.end() ? &*named : all.empty() ? nullptr : &all.front()};
}

TestStep& TestStep::set_at(Duration at) {
  window.at = at;
  return *this;
}

std::optional<Duration> TestStep::length() const {
  if (declaration->length_key != kLengthOfWindow) return fixed_time(*this, declaration->length_key);
  return window.length == kNever ? std::nullopt : std::optional(window.length);
}

TestStep& TestStep::set_length(Duration length) {
  if (declaration->length_key == kLengthOfWindow && faults::is_lasting(*this)) window.length = length;
  for (const Parameter& parameter : declaration->known.declaration.parameters)
    if (parameter.name == declaration->length_key)
      set(parameter.name, parameter.type == ParameterType::duration
                              ? scenario::Value(length)
                              : DurationModel{.low = length, .high = length});
  return *this;
}

Duration TestStep::end(NodeId nodes) const {
  const Duration repeats = static_cast<Duration>(limit.value_or(1) - 1) * window.every;
  const Duration trigger = when ? when->after + (when->within == kNever ? 0 : when->within) : 0;
  return at() + trigger + repeats + length().value_or(0) +
         (declaration->extra_duration == nullptr ? 0 : declaration->extra_duration(*this, nodes));
}

TestStep& TestStep::set(std::string_view parameter, scenario::Value value) {
  parameters.insert_or_assign(std::string(parameter), std::move(value));
  return *this;
}

scenario::Table TestStep::table(Tick opens) const {
  scenario::Table table = scenario::table_of(*this, declaration->known, opens);
  const auto put_range = [&table](std::string_view key, Duration min, Duration more) {
    table.set_text(std::string(key), format_duration(min) + ".." + format_duration(min + more));
  };
  if (later_by > 0) put_range("at", at(), later_by);
  if (longer_by > 0) put_range(declaration->length_key, length().value(), longer_by);
  return table;
}

TestStep step_of(std::string name, std::string_view kind, std::string_view lines, Duration at,
                 std::optional<Duration> length, const scenario::ProgramConfig& program) {
  const faults::Kind& declared = faults::kind_named(kind);
  scenario::Table table = scenario::parse_toml(lines, name);
  table.set_text("name", std::move(name));
  table.set_text("kind", std::string(kind));
  if (length && !declared.length_key.empty())
    table.set_text(std::string(declared.length_key), format_duration(*length));
  scenario::Node node = {{}, std::move(table)};
  const scenario::Registry known = {.faults = {declared.known}, .protocols = {}, .worlds = {}};
  std::vector<InputProblem> problems;
  std::vector<scenario::Fault> read =
      scenario::read_faults({&node, 1}, {known, {.roles = scenario::roles_of(program)}, {}}, problems);
  if (!problems.empty()) throw InputError(std::move(problems));
  return TestStep::of(std::move(read.front())).set_at(at);
}

}  // namespace hearsay::testgen
