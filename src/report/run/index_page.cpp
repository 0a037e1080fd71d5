// The page that lists the scenarios of a suite.

#include <fmt/format.h>

#include <filesystem>

#include "base/formatting.hpp"
#include "report/notes_text.hpp"
#include "report/plain_page.hpp"
#include "report/report.hpp"
#include "report/xml_text.hpp"

namespace hearsay::report {
namespace {

std::string row_of_index(verdict::Verdict verdict, std::string_view word, const std::string& file,
                         const Notes& notes, const std::string& links) {
  return fmt::format("<tr><td class=\"word {}\">{}<td>{}{}<td class=\"word\">{}\n",
                     verdict::word_for(verdict, "", "fails", "warns"), word, markup(file), html_of(notes),
                     links);
}

}  // namespace

std::string index_page(const Results& results, const std::multimap<std::size_t, std::string>& files,
                       const WriteContext& context) {
  std::multimap<verdict::Verdict, std::string> rows;
  for (std::size_t i = 0; i < results.results.size(); ++i) {
    const verdict::ScenarioResult& evaluation = results.results[i].evaluation;

    std::string links;
    for (auto [each, end] = files.equal_range(i); each != end; ++each) {
      const std::filesystem::path file = each->second;
      links += link_to(file.parent_path(), file.filename().c_str(), context.path);
    }
    rows.emplace(evaluation.verdict,
                 row_of_index(evaluation.verdict, verdict::to_string(evaluation.verdict),
                              results.results[i].scenario.file, context.conclusion.notes_on(i), links));
  }
  for (std::size_t part = results.results.size(); const MissingResult& missing : results.missing)
    rows.emplace(verdict::Verdict::inconclusive,
                 row_of_index(verdict::Verdict::inconclusive, missing.why.empty() ? "not run" : "no result",
                              missing.scenario.file, context.conclusion.notes_on(part++), ""));
  std::string html = fmt::format(
      "{0}<title>{1} of {2} passed</title>\n<main>\n<h1>{1} of {2} "
      "passed</h1>\n<table>\n<tr><th>verdict<th>scenario<th>one run in depth\n",
      head_of_plain_page(), rows.count(verdict::Verdict::pass), format_count(rows.size(), "scenario"));
  for (const auto& [verdict, row] : rows) html += row;
  return html + "</table>\n</main>\n</html>\n";
}

}  // namespace hearsay::report
