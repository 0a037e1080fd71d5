// The page of one search, or of many nights.

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <string>
#include <vector>

#include "base/shown.hpp"
#include "results/report/nights.hpp"
#include "results/report/xml_text.hpp"

namespace hearsay::report {
namespace {

using Trends = std::vector<Tried::Trend>;

constexpr std::string_view kHeadOfSearch = R"(<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<style>
  :root { color-scheme: light dark; --ground: #f7f8fa; --text: #151922; --quiet: #59616f; --grid: #dce0e7; --line: #2c40b8; --fails: #b3261e; --warns: #855400; }
  @media (prefers-color-scheme: dark) {
    :root { --ground: #0e1117; --text: #e8ebf1; --quiet: #9aa4b4; --grid: #272e3a; --line: #93a3ff; --fails: #ff8a80; --warns: #f0b84a; }
  }
  body { max-width: 64rem; margin: 2rem auto; padding: 0 1rem; background: var(--ground); color: var(--text); font: 16px/1.5 system-ui, sans-serif; overflow-wrap: anywhere; }
  h1 { margin-bottom: 0; line-height: 1.2; } h2 { margin: 2rem 0 .5rem; } a { color: var(--line); }
  table { width: 100%; border-collapse: collapse; } caption { font-weight: 650; text-align: left; }
  th, td { padding: .3rem .8rem .3rem 0; border-bottom: 1px solid var(--grid); text-align: left; vertical-align: top; }
  th, small, .quiet { color: var(--quiet); font-weight: 400; } small { display: block; font-size: .9em; }
  th, .word { white-space: nowrap; } .number { text-align: right; white-space: nowrap; }
  .fails { color: var(--fails); fill: var(--fails); font-weight: 650; } .warns, .known { color: var(--warns); fill: var(--warns); }
  .tested { display: grid; grid-template-columns: repeat(auto-fit, minmax(15rem, 1fr)); gap: 2rem; align-items: start; }
  svg text { fill: var(--quiet); font-size: 15px; } svg path { fill: none; stroke: var(--grid); } svg .curve { stroke: var(--line); stroke-width: 2.5; }
</style>
)";

/// A link to a file of a folder, from the page. No name can make it anything but a path.
std::string link_to(const std::string& folder, const char* file, const PageLinks& links) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (!fs::exists(fs::path(folder) / file, error)) return "";
  std::string address = "./";
  for (const char letter :
       fs::relative(fs::path(folder) / file, fs::absolute(links.page, error).parent_path(), error).string())
    address += std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '/' || letter == '.' ||
                       letter == '-'
                   ? std::string(1, letter)
                   : fmt::format("%{:02X}", static_cast<unsigned char>(letter));
  return fmt::format(" <a href=\"{}\">{}</a>", address, file);
}

/// Says whether more time would find more. By the rule of three, n runs without a new signature leave room
/// for one that comes in 3 of n runs.
std::string outlook_of(const Nights& nights, const Trends& trends) {
  constexpr std::uint64_t kManyRuns = 1'000;
  const Night& last = nights.all.back();
  if (last.has_stopped)
    return "<b>Not known.</b> The search stopped at its first failure. With <code>--keep-going</code> it "
           "looks for others.";
  const std::uint64_t runs = nights.runs();
  const std::uint64_t newest =
      trends.empty() ? 0 : std::ranges::max(trends, {}, &Tried::Trend::first_run).first_run;
  const std::uint64_t since = runs - std::min(runs, newest);
  const std::uint64_t of_hour =
      last.spent < kSecond ? 0 : last.runs * 3'600 / static_cast<std::uint64_t>(last.spent / kSecond);
  std::string text =
      since < newest ? "<b>Probably.</b> New signatures were still coming."
      : since < (of_hour == 0 ? kManyRuns : of_hour)
          ? "<b>Perhaps.</b> The search is still short."
          : "<b>Probably not.</b> New signatures have stopped coming. What is not tested promises more.";
  if (!trends.empty()) text += fmt::format(" The last new one came in run {} of {}.", newest, runs);
  if (since >= 6)
    text +=
        fmt::format(" Anything that shows in one of {} runs would very likely have come by now.", since / 3);
  return of_hour == 0 ? text : text + fmt::format(" Another hour would make about {} runs.", of_hour);
}

/// How many signatures had come after each run.
std::string discoveries_of(const Nights& nights, Trends trends) {
  std::ranges::sort(trends, {}, &Tried::Trend::first_run);
  const auto x_of = [runs = std::max<std::uint64_t>(nights.runs(), 1)](std::uint64_t run) {
    return 40 + 940.0 * static_cast<double>(run) / static_cast<double>(runs);
  };
  std::string steps = "M40 170";
  std::string marks;
  for (std::size_t i = 0; i < trends.size(); ++i) {
    const double y = 170 - 150.0 * static_cast<double>(i + 1) / static_cast<double>(trends.size());
    steps += fmt::format("H{:.1f}V{:.1f}", x_of(trends[i].first_run), y);
    marks +=
        fmt::format(R"(<circle class="{}" cx="{:.1f}" cy="{:.1f}" r="5"><title>run {}: {}</title></circle>)",
                    nights.signatures.at(trends[i].signature).standing, x_of(trends[i].first_run), y,
                    trends[i].first_run, markup(trends[i].signature));
  }
  return fmt::format(
      R"(<svg viewBox="0 0 1000 200" role="img" aria-label="How many signatures had come after each run"><path d="M40 20H980M40 170H980"/><path class="curve" d="{}H980"/>{})"
      R"(<text x="30" y="25" text-anchor="end">{}</text><text x="30" y="175" text-anchor="end">0</text><text x="40" y="195">signatures so far, run by run</text><text x="980" y="195" text-anchor="end">{}</text></svg>)",
      steps, marks, trends.size(), shown_count(nights.runs(), "run"));
}

std::string signatures_of(const Nights& nights, const Trends& trends, const PageLinks& links) {
  const bool has_nights = nights.all.size() > 1;
  std::string html = fmt::format(
      "<table id=\"signatures\"><tr><th>result{}<th>signature<th class=\"number\">runs<th "
      "class=\"number\">first in run\n",
      has_nights ? "<th>last night" : "");
  for (const Tried::Trend& trend : trends) {
    const Nights::Signature& about = nights.signatures.at(trend.signature);
    std::string more = about.text.empty() ? "" : fmt::format("<small>{}</small>", markup(about.text));
    if (has_nights) more += fmt::format("<small>{}.</small>", markup(capitalized(trend.text)));
    std::string files;
    for (const char* file : {"report.md", "page.html", "scenario.toml"})
      files += about.folder.empty() ? "" : link_to(about.folder, file, links);
    if (!files.empty()) more += fmt::format("<small>{}:{}</small>", markup(about.folder), files);
    if (const auto command = links.commands.find(trend.signature); command != links.commands.end())
      more += fmt::format("<small><code>{}</code></small>", markup(command->second));
    html += fmt::format(
        "<tr><td class=\"word {}\">{}{}<td><code>{}</code>{}<td class=\"number\">{}<td class=\"number\">{}\n",
        trend.is == Tried::Trend::Is::not_seen ? "quiet" : about.standing, about.standing,
        has_nights ? fmt::format("<td class=\"word\">{}", trend.word()) : "", markup(trend.signature), more,
        trend.count, trend.first_run);
  }
  return html + "</table>\n";
}

std::string counts_of(std::string_view title, const Tried::Tested::Counts& counts) {
  if (counts.empty()) return "";
  std::string html = fmt::format("<table><tr><th>{}<th class=\"number\">runs\n", title);
  for (const auto& [name, runs] : counts)
    html += fmt::format("<tr><td>{}<td class=\"number\">{}\n", markup(name), runs);
  return html + "</table>\n";
}

std::string tested_of(const Nights& nights) {
  Tried::Tested all;
  for (const Night& night : nights.all) all.add(night.tested);
  std::string html = fmt::format("<h2>Tested</h2>\n<div class=\"tested\">\n{}{}{}</div>\n",
                                 counts_of("faults that hit", all.faults), counts_of("actions", all.actions),
                                 counts_of("checks that judged", all.checks));
  if (nights.gaps.empty()) return html;
  html += fmt::format("<h2>Not tested{}</h2>\n<table><tr><th>what<th>needs\n",
                      nights.all.size() > 1 ? " last night" : "");
  for (const Tried::Coverage::Gap& gap : nights.gaps)
    html += fmt::format("<tr><td>{}<td>{}\n", markup(gap.what), markup(gap.needs));
  return html + "</table>\n";
}

std::string last_nights_of(const Nights& nights, const Trends& trends) {
  constexpr std::size_t kMostNights = 30;
  std::string html =
      R"(<h2>The last nights</h2><table id="nights"><tr><th>night<th>date, in UTC<th>search<th class="number">runs<th class="number">signatures<th class="number">new)";
  for (std::size_t number = nights.all.size(); number > 0 && number + kMostNights > nights.all.size();
       --number) {
    const Night& night = nights.all[number - 1];
    html += fmt::format(
        "\n<tr><td>{}<td class=\"word\">{:%Y-%m-%d %H:%M}<td><code>{}</code><small>{}{}</small><td "
        "class=\"number\">{}<td class=\"number\">{}<td class=\"number\">{}",
        number, fmt::gmtime(night.date), markup(fmt::format("try{} {}", night.options, night.program)),
        markup(night.build), night.is_finished ? "" : "; not finished", night.runs, night.seen.size(),
        std::ranges::count(trends, number, &Tried::Trend::first_night));
  }
  return html + "\n</table>\n";
}

}  // namespace

std::string to_html(const Nights& nights, const PageLinks& links) {
  const Trends trends = nights.trends();
  const bool has_nights = nights.all.size() > 1;
  const auto failures =
      static_cast<std::uint64_t>(std::ranges::count_if(trends, [&](const Tried::Trend& each) {
        return each.is != Tried::Trend::Is::not_seen &&
               nights.signatures.at(each.signature).standing == "fails";
      }));
  const std::string title =
      markup(fmt::format("{}: {} in {}{}", nights.all.back().program,
                         failures == 0 ? "no failure" : shown_count(failures, "failure"),
                         shown_count(nights.all.back().runs, "run"), has_nights ? " last night" : ""));
  std::string html =
      fmt::format("{0}<title>{1}</title>\n<main>\n<h1>{1}</h1>\n<p class=\"quiet\">{2}{3}{4}</p>\n",
                  kHeadOfSearch, title, shown_count(trends.size(), "signature"),
                  has_nights ? fmt::format(" in {} of {}", shown_count(nights.runs(), "run"),
                                           shown_count(nights.all.size(), "night"))
                             : "",
                  nights.all.back().is_finished ? "" : ". The search is not finished");
  if (!trends.empty()) html += "<h2>Signatures</h2>\n" + signatures_of(nights, trends, links);
  html += fmt::format("<h2>Would another hour help?</h2>\n<p id=\"outlook\">{}</p>\n{}\n",
                      outlook_of(nights, trends), trends.empty() ? "" : discoveries_of(nights, trends));
  return html + tested_of(nights) + (has_nights ? last_nights_of(nights, trends) : "") + "</main>\n</html>\n";
}

}  // namespace hearsay::report
