#include "checks/traces/causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checks/evaluation/signature.hpp"
#include "scenario/pattern.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::checks {

Trace named_by_chain(Trace trace, const std::vector<ErrorName>& earlier_names) {
  for (const ErrorName& error : trace.chain)
    if (!error.frame.empty()) trace.frame = error.frame;
  const ErrorName cause = {trace.chain.back().reason, trace.frame};
  std::vector<ErrorName> named = {cause};
  for (const ErrorName& error : trace.chain)
    if (!error.frame.empty() && !std::ranges::contains(named, error)) {
      named.push_back(error);
      trace.reason += fmt::format("{}{}{}{}", error.reason, kBeforeFrame, error.frame, kBeforeCause);
    }
  trace.reason += cause.reason;
  trace.chain.push_back(cause);
  trace.chain.append_range(earlier_names);
  return trace;
}

void keep_guarded_name(metrics::Finding& finding, std::span<const ErrorName> chain,
                       const scenario::Scenario& scenario) {
  const auto is_guarded = [&](const metrics::Finding& named) {
    return std::ranges::any_of(scenario.expectations, [&](const scenario::Expectation& each) {
      return each.condition.metric == scenario::MetricId::signature &&
             scenario::is_masked_form(each.condition.field, signature_of(named));
    });
  };
  if (chain.empty() || is_guarded(finding)) return;
  metrics::Finding renamed = finding;
  for (const ErrorName& error : chain) {
    renamed.mark = error.reason;
    renamed.frame = error.frame;
    if (!is_guarded(renamed)) continue;
    finding = std::move(renamed);
    return;
  }
}

void LastPanicOfRust::add(int thread, std::string_view line) {
  constexpr std::size_t kLinesOfName = 200;
  if (line.contains(" panicked at ")) {
    earlier_ = cause();
    thread_ = thread;
    lines_ = {std::string(line)};
  } else if (thread == thread_ && !lines_.empty() && lines_.size() < kLinesOfName) {
    lines_.emplace_back(line);
  }
}

std::optional<Trace> LastPanicOfRust::cause() const {
  for (Trace& trace : survived_traces_in(std::vector<std::string_view>(lines_.begin(), lines_.end())))
    if (trace.status == kStatusOfRust && !passes_on(trace.reason)) return std::move(trace);
  return earlier_;
}

bool LastPanicOfRust::passes_on(std::string_view reason) {
  static const scenario::Pattern of_another(
      R"(^panic: .*(?:Any \{ \.\. \}|PoisonError|JoinError::Panic|a scoped thread panicked))");
  return of_another.is_in(reason);
}

}  // namespace hearsay::checks
