#include "harness/time_modes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "base/errors.hpp"
#include "base/text.hpp"

namespace hearsay::harness {
namespace {

std::string id_of(const scenario::Scenario& scenario) { return scenario.file + '\n' + scenario.name; }

/// Returns the first fault that skews or steps a clock, or null. Such a fault needs virtual time, since in
/// real time all programs share the machine's clock.
const scenario::Fault* skew_in(const scenario::Scenario& scenario) {
  const auto skew = std::ranges::find_if(scenario.faults, [](const scenario::Fault& fault) {
    return fault.effect == scenario::Effect::skews || fault.effect == scenario::Effect::steps;
  });
  return skew == scenario.faults.end() ? nullptr : &*skew;
}

}  // namespace

bool TimeModes::may_be_virtual(const scenario::Scenario& scenario) {
  const std::scoped_lock lock(mutex_);
  if (const auto known = is_virtual_.find(id_of(scenario)); known != is_virtual_.end()) return known->second;
  const bool is_known = real_.contains(scenario.programs.command) && skew_in(scenario) == nullptr;
  const bool is_real = scenario.programs.time == "real" || is_known;
  if (is_real) is_virtual_[id_of(scenario)] = false;
  return !is_real;
}

bool TimeModes::is_virtual(const scenario::ProgramConfig& program) {
  const std::scoped_lock lock(mutex_);
  return program.time != "real" && virtual_.contains(program.command) && !real_.contains(program.command);
}

void TimeModes::had_virtual(const scenario::Scenario& scenario) {
  const std::scoped_lock lock(mutex_);
  is_virtual_.emplace(id_of(scenario), true);
  virtual_.insert(scenario.programs.command);
}

void TimeModes::needs_real(const scenario::Scenario& scenario, const std::string& why) {
  const std::scoped_lock lock(mutex_);
  if (scenario.programs.time == "virtual")
    throw CannotRun(fmt::format("time = \"virtual\" in [nodes] is not possible: {}", why));
  if (const scenario::Fault* skew = skew_in(scenario))
    throw CannotRun(fmt::format("fault {} needs virtual time, but {}", quote(skew->name), why));
  if (!is_virtual_.emplace(id_of(scenario), false).second && is_virtual_[id_of(scenario)])
    throw CannotRun(fmt::format("{}; but other runs had virtual time: set time = \"real\" in [nodes]", why));
  if (real_.insert(scenario.programs.command).second) fmt::print(stderr, "in real time: {}\n", why);
}

void TimeModes::needs_real(const std::string& command, const std::string& why) {
  const std::scoped_lock lock(mutex_);
  if (real_.insert(command).second) fmt::print(stderr, "in real time: {}\n", why);
}

bool TimeModes::is_first_failure(const scenario::Scenario& scenario) {
  const std::scoped_lock lock(mutex_);
  const auto [lowest, is_first] = failed_.emplace(id_of(scenario), scenario.seed);
  if (!is_first && scenario.seed >= lowest->second) return false;
  lowest->second = scenario.seed;
  return true;
}

TimeModes& time_modes() {
  static TimeModes modes;
  return modes;
}

}  // namespace hearsay::harness
