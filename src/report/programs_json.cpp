// What a result says of programs, as JSON.

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "base/units.hpp"
#include "checks/kinds.hpp"
#include "checks/signature.hpp"
#include "report/result_object.hpp"

namespace hearsay::report {
namespace {

using Json = nlohmann::ordered_json;

Json finding_object(const metrics::Finding& finding) {
  return {{"run", finding.run}, {"kind", finding.flaw.kind}, {"text", finding.text}, {"log", finding.log}};
}

Json all_findings(const metrics::Programs& programs) {
  Json all = Json::array();
  for (const metrics::Finding& finding : programs.findings) {
    all.push_back(finding_object(finding));
    all.back()["figure"] = finding.figure.empty() ? Json() : Json(finding.figure);
    all.back()["signature"] = checks::signature_of(finding);
    all.back()["excused"] = finding.excused ? Json{{"figure", finding.excused->figure},
                                                   {"kind", finding.excused->kind},
                                                   {"by", finding.excused->faults}}
                                            : Json();
  }
  return all;
}

/// A time that never ended has no number.
Json times_object(const metrics::Tally& times) {
  const auto time = [&](Duration span) {
    return times.count == 0 || span == kNever ? Json() : Json(milliseconds(span));
  };
  return {
      {"count", times.count},
      {"least_ms", time(times.least)},
      {"longest_ms", time(times.greatest)},
      {"never", times.greatest == kNever},
      {"broken_off", times.censored},
      {"longest_broken_off_ms", times.censored == 0 ? Json() : Json(milliseconds(times.greatest_censored))}};
}

/// A figure of a check that applies is null if some run did not judge it.
Json all_figures(const metrics::Programs& programs, const scenario::Scenario& scenario) {
  Json all = Json::object();
  for (const checks::Kind& kind : checks::kinds())
    for (const checks::Figure& figure : kind.figures)
      if (!figure.meaning.empty() && checks::applies(kind, scenario)) all[std::string(figure.name)] = nullptr;
  for (const checks::Figure* figure : checks::figures())
    if (const std::optional<metrics::Tally> tally = programs.tally_of(figure->name))
      all[std::string(figure->name)] = figure->unit == checks::Figure::Unit::time ? times_object(*tally)
                                       : figure->unit == checks::Figure::Unit::share
                                           ? Json(checks::share_of(*tally))
                                           : Json(checks::value_of(*figure, *tally));
  return all;
}

// ---- Released keys name some figures and findings a second time.

Json released_list(const metrics::Programs& programs, std::initializer_list<std::string_view> figures) {
  Json all = Json::array();
  for (const metrics::Finding& finding : programs.findings)
    if (std::ranges::count(figures, finding.figure) > 0) all.push_back(finding_object(finding));
  return all;
}

Json released_members(const metrics::Programs& programs, const Json& figures) {
  const std::optional<metrics::Tally> watched = programs.tally_of("watched");
  if (!watched) return nullptr;
  return {{"detection", figures.at("detection")},
          {"merge", figures.at("merge")},
          {"false_deaths", figures.at("false_deaths")},
          {"watched_ms", milliseconds(watched->sum)},
          {"mistaken", released_list(programs, {"mistaken"})},
          {"cases", released_list(programs, {"detection", "merge", "false_deaths"})}};
}

}  // namespace

Json maelstrom_object(const metrics::MaelstromFigures& figures) {
  const Json latencies = {{"p50", milliseconds(figures.median)},
                          {"p95", milliseconds(figures.p95)},
                          {"p99", milliseconds(figures.p99)},
                          {"max", milliseconds(figures.max)}};
  return {{"operations", figures.operations},
          {"answered", figures.answered},
          {"messages", figures.messages},
          {"stable", figures.stable},
          {"stale", figures.stale},
          {"lost", figures.lost},
          {"stable_latency_ms", figures.stable == 0 ? Json() : latencies}};
}

Json programs_object(const metrics::Programs& programs, const scenario::Scenario& scenario) {
  const std::string_view read = scenario::form_of_read(scenario);
  const Json figures = all_figures(programs, scenario);
  std::map<std::string, std::string> bounds = programs.bounds;
  std::erase_if(bounds, [](const auto& each) { return each.second.empty(); });
  return {{"figures", figures},
          {"not_judged", programs.unjudged},
          {"not_applicable", programs.inapplicable},
          {"bounds_not_judged", bounds},
          {"findings", all_findings(programs)},
          {"gone", released_list(programs, {"gone"})},
          {"missing", released_list(programs, {"missing"})},
          {"crashes", released_list(programs, {"crashes"})},
          {"unanswered", programs.unanswered},
          {"warnings", released_list(programs, {""})},
          {"cut_short", programs.cut_short},
          {"work", programs.work},
          {"service_messages", programs.service_messages},
          {"precision_ms", milliseconds(programs.precision)},
          {"maelstrom", maelstrom_object(programs.maelstrom)},
          {"read", read.empty() ? Json() : Json(read)},
          {"members", released_members(programs, figures)}};
}

}  // namespace hearsay::report
