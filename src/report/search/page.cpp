// The static HTML report on one search, or on a history of nightly searches.

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "base/formatting.hpp"
#include "checks/kinds.hpp"
#include "report/notes_text.hpp"
#include "report/plain_page.hpp"
#include "report/search/result.hpp"
#include "report/xml_text.hpp"

namespace hearsay::report {
namespace {

/// Names the properties that a check guards. `subject` is the check's name in a search record, such as "lost
/// versions". If there are several properties, lists them all, since the record says which check found a bug,
/// but not which property it violates.
std::string properties_of(const std::string& subject) {
  std::vector<std::string_view> all;
  for (const checks::Kind& kind : checks::kinds())
    for (const checks::MetricSpec& metric : kind.metrics)
      if (kind.subject == subject && metric.counts_findings()) all.push_back(metric.plain);
  return all.size() < 2 ? property_of(subject) : fmt::format("one of: {}", fmt::join(all, "; "));
}

/// Writes the section of the page for one `NightHistory`.
class PageOfHistory {
 public:
  PageOfHistory(const record::Nights& nights, const record::NightHistory& history, const std::string& path)
      : nights_(nights), history_(history), path_(path) {}

  std::string title() const {
    const auto failures =
        static_cast<std::uint64_t>(std::ranges::count_if(last_.bugs, &record::Bug::is_distinct));
    return markup(fmt::format("{}: {} in {}{}", last_.identity.program,
                              failures == 0 ? "no failure" : format_count(failures, "failure"),
                              format_count(last_.runs, "run"), has_nights_ ? " last night" : ""));
  }

  std::string html() const {
    std::string html =
        fmt::format("<h1>{}</h1>\n<p class=\"quiet\">Verdict: {}. {}{}{}</p>\n", title(),
                    verdict::to_string(last_.verdict), format_count(trends_.size(), "signature"),
                    has_nights_ ? fmt::format(" in {} of {}", format_count(history_.runs, "run"),
                                              format_count(history_.nights.size(), "night"))
                                : "",
                    last_.unfinished.empty() ? "" : ". The search is not finished");
    // Omit the notes that the tables of signatures and of what was not tested show below.
    Notes notes = conclusion_.notes;
    std::erase_if(notes, [](const Note& note) {
      return note.level == Level::not_checked || (note.has_case && note.level != Level::inconclusive);
    });
    html += html_of(notes);
    if (!trends_.empty()) html += "<h2>Failures and warnings</h2>\n" + signatures();
    html += properties();
    html += fmt::format("<h2>{}</h2>\n<p{}>{}</p>\n{}\n",
                        last_.has_stopped ? "What next?" : "Would another hour help?", id("outlook"),
                        outlook(), trends_.empty() || last_.has_stopped ? "" : discoveries());
    return html + tested() + (has_nights_ ? last_nights() : "");
  }

 private:
  /// Returns an HTML id attribute, or "". The page has one section per tested program, and only the section
  /// with the latest night gets ids, so that they are unique.
  std::string id(const char* name) const {
    return history_.nights.back() + 1 == nights_.all.size() ? fmt::format(" id=\"{}\"", name) : "";
  }

  /// Returns a paragraph on whether a longer search would find more. By the statistical rule of three, n runs
  /// without a new signature rule out, with 95% confidence, a bug that occurs in more than 3 of n runs.
  std::string outlook() const {
    constexpr std::uint64_t kManyRuns = 1'000;
    if (last_.has_stopped)
      return "<b>Fix the failure, or accept it under [[known]].</b> The search has left out the faults of "
             "that failure. With <code>--keep-going</code> it keeps them.";
    const std::uint64_t newest =
        trends_.empty() ? 0 : std::ranges::max(trends_, {}, &record::Trend::first_run).first_run;
    const std::uint64_t since = history_.runs_without_news;
    Duration spent = 0;  // Shards run in parallel, so take the longest time.
    for (const auto& [shard, part] : record_.parts) spent = std::max(spent, part.spent);
    const std::uint64_t of_hour =
        spent < kSecond ? 0 : last_.runs * 3'600 / static_cast<std::uint64_t>(spent / kSecond);
    std::string text =
        history_.runs - std::min(history_.runs, newest) < newest
            ? "<b>Probably.</b> New signatures were still coming."
        : since < std::max(newest, of_hour == 0 ? kManyRuns : of_hour)
            ? "<b>Perhaps.</b> Only few different runs have passed so far."
            : "<b>Probably not.</b> New signatures have stopped coming. Look at what is not tested.";
    if (!trends_.empty())
      text += fmt::format(" The last new one came in run {} of {}.", newest, history_.runs);
    if (since >= 6)
      text += fmt::format(" Anything that shows in one of {} runs would very likely have come by now.",
                          since / 3);
    return of_hour == 0 ? text : text + fmt::format(" Another hour would make about {} runs.", of_hour);
  }

  /// Returns an SVG plot of the number of distinct signatures against the number of runs.
  std::string discoveries() const {
    std::vector<record::Trend> trends = trends_;
    std::ranges::sort(trends, {}, &record::Trend::first_run);
    const auto x_of = [runs = std::max<std::uint64_t>(history_.runs, 1)](std::uint64_t run) {
      return 40 + 940.0 * static_cast<double>(run) / static_cast<double>(runs);
    };
    std::string steps = "M40 170";
    std::string marks;
    for (auto [i, trend] : std::views::enumerate(trends)) {
      const double y = 170 - 150.0 * static_cast<double>(i + 1) / static_cast<double>(trends.size());
      steps += fmt::format("H{:.1f}V{:.1f}", x_of(trend.first_run), y);
      marks += fmt::format(
          R"(<circle class="{}" cx="{:.1f}" cy="{:.1f}" r="5"><title>run {}: {}</title></circle>)",
          word_of(trend.category), x_of(trend.first_run), y, trend.first_run,
          markup(trend.reproducer.signature));
    }
    return fmt::format(
        R"(<svg viewBox="0 0 1000 200" class="discoveries" role="img" aria-label="How many signatures had come after each run"><path d="M40 20H980M40 170H980"/><path class="curve" d="{}H980"/>{})"
        R"(<text x="30" y="25" text-anchor="end">{}</text><text x="30" y="175" text-anchor="end">0</text><text x="40" y="195">signatures so far, run by run</text><text x="980" y="195" text-anchor="end">{}</text></svg>)",
        steps, marks, trends.size(), format_count(history_.runs, "run"));
  }

  std::string steps_for(const record::Reproducer& about) const {
    std::string files;
    for (const char* file : {"report.md", "page.html", "scenario.toml"})
      files += about.directory.empty() ? "" : link_to(about.directory, file, path_);
    return (files.empty() ? "" : fmt::format("<small>{}:{}</small>", markup(about.directory), files)) +
           (about.repeat.empty() ? "" : fmt::format("<small><code>{}</code></small>", markup(about.repeat)));
  }

  std::string signatures() const {
    std::string html = fmt::format(
        "<table{}><tr><th>result{}<th>signature<th class=\"number\">runs<th class=\"number\">first in run\n",
        id("signatures"), has_nights_ ? "<th>last night" : "");
    std::vector<record::Trend> trends = trends_;
    std::ranges::stable_sort(trends, {}, [](const record::Trend& each) {
      return std::pair(each.is == record::Trend::Status::not_seen, each.category);
    });
    for (const record::Trend& trend : trends) {
      const record::Reproducer& about = trend.reproducer;
      std::string more = about.text.empty() ? "" : fmt::format("<small>{}</small>", markup(about.text));
      if (has_nights_) more += fmt::format("<small>{}.</small>", markup(capitalized(trend.text)));
      const bool is_symptom = std::ranges::any_of(last_.bugs, [&](const record::Bug& bug) {
        return bug.is_new() && !bug.is_distinct() && bug.reproducer.signature == about.signature;
      });
      more += !is_symptom ? steps_for(about)
                          : fmt::format("<small>A further symptom of <code>{}</code>.</small>",
                                        markup(about.same_as));
      html += fmt::format(
          "<tr><td class=\"word {}\">{}{}<td><code>{}</code>{}<td class=\"number\">{}<td "
          "class=\"number\">{}\n",
          trend.is == record::Trend::Status::not_seen ? "quiet" : word_of(trend.category),
          is_symptom ? "also" : word_of(trend.category),
          has_nights_ ? fmt::format("<td class=\"word\">{}", trend.word()) : "", markup(about.signature),
          more, trend.count, trend.first_run);
    }
    return html + "</table>\n";
  }

  /// Returns the CSS class and the text for a check's result. No check is shown as passed, since some runs
  /// may have tolerated a finding. If an old release recorded a failure without its check, the text is only
  /// "checked".
  std::pair<const char*, const char*> class_and_result_of(const std::string& check) const {
    const auto has = [&](bool is_new, const std::string& of) {
      return std::ranges::any_of(last_.bugs, [&](const record::Bug& bug) {
        return bug.is_new() == is_new && bug.reproducer.check == of;
      });
    };
    if (has(true, check)) return {"fails", "✗ failed"};
    if (has(false, check)) return {"warns", "! warned"};
    return {"", has(true, "") ? "checked" : "no failure"};
  }

  std::string properties() const {
    std::string rows;
    for (const auto& [check, runs] : record::counts_of(last_.counts, record::CoverageItem::Category::check)) {
      const auto [style, result] = class_and_result_of(check);
      rows += fmt::format("<tr><td class=\"word {}\">{}<td>{}<td class=\"number\">{}\n", style, result,
                          markup(*style == '\0' ? property_of(check) : properties_of(check)), runs);
    }
    if (rows.empty()) return "";
    return fmt::format(
        "<h2>Properties{}</h2>\n<table{}><tr><th>result<th>property<th class=\"number\">runs that checked "
        "it\n{}</table>\n",
        has_nights_ ? " last night" : "", id("properties"), rows);
  }

  std::string counts(std::string_view title, record::CoverageItem::Category of) const {
    std::string html;
    for (const auto& [name, runs] : record::counts_of(history_.counts, of))
      html += fmt::format("<tr><td>{}<td class=\"number\">{}\n", markup(name), runs);
    return html.empty()
               ? ""
               : fmt::format("<table><tr><th>{}<th class=\"number\">runs\n{}</table>\n", title, html);
  }

  std::string tested() const {
    using Category = record::CoverageItem::Category;
    std::string html =
        fmt::format("<h2>Tested</h2>\n<div class=\"tested\">\n{}{}</div>\n",
                    counts("injected faults", Category::fault), counts("actions", Category::action));
    if (last_.has_stopped)
      return html + fmt::format("<p class=\"quiet\">After a failure, the search skipped {}.</p>\n",
                                format_count(last_.tests.skipped, "test"));
    std::string open;
    for (const Note& note : conclusion_.notes)
      if (note.level == Level::not_checked)
        open += fmt::format("<tr><td>{}<td>{}\n", markup(note.subject), markup(note.text));
    if (open.empty()) return html;
    return html + fmt::format("<h2>Not tested{}</h2>\n<table><tr><th>what<th>why\n{}</table>\n",
                              has_nights_ ? " last night" : "", open);
  }

  std::string last_nights() const {
    constexpr std::size_t kMaxNights = 30;
    std::string html = fmt::format(
        R"(<h2>The last nights</h2><table{}><tr><th>night<th>date, in UTC<th>search<th class="number">runs<th class="number">signatures<th class="number">new)",
        id("nights"));
    for (std::size_t i = history_.nights.size(); i > 0 && i + kMaxNights > history_.nights.size(); --i) {
      const std::size_t number = history_.nights[i - 1] + 1;
      const record::Night& night = nights_.all[number - 1];
      const record::SearchIdentity& identity = night.record.identity;
      const record::RunCounts total = night.record.total();
      html += fmt::format(
          "\n<tr><td>{}<small>{}</small><td class=\"word\">{:%Y-%m-%d "
          "%H:%M}<td><code>{}</code><small>{}{}</small><td "
          "class=\"number\">{}<td class=\"number\">{}<td class=\"number\">{}",
          number, markup(night.label), fmt::gmtime(night.date),
          markup(fmt::format("try{} {}", identity.options, identity.program)),
          markup(identity.maker_and_build()), night.record.missing().empty() ? "" : "; not finished",
          total.runs, total.bugs.size(), std::ranges::count(trends_, number, &record::Trend::first_night));
    }
    return html + "\n</table>\n";
  }

  const record::Nights& nights_;
  const record::NightHistory& history_;
  const std::string& path_;
  const std::vector<record::Trend>& trends_ = history_.trends;
  const record::SearchRecord& record_ = nights_.all[history_.nights.back()].record;
  record::Summary last_ = record::summarize(record_);
  Conclusion conclusion_ = conclude(last_);
  bool has_nights_ = history_.nights.size() > 1;
};

}  // namespace

std::string to_html(const record::Nights& nights, const std::vector<record::NightHistory>& histories,
                    const std::string& path) {
  std::string html = fmt::format("{}<title>{}</title>\n<main>\n", head_of_plain_page(),
                                 PageOfHistory(nights, histories.at(0), path).title());
  for (const record::NightHistory& history : histories) html += PageOfHistory(nights, history, path).html();
  return html + "</main>\n</html>\n";
}

}  // namespace hearsay::report
