#include "report/layout.hpp"

#include <fmt/format.h>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "report/table.hpp"

namespace hearsay::report {
namespace {

constexpr std::size_t kWidthOfLabel = 12;

}  // namespace

std::string marked_line(verdict::Verdict verdict, std::string_view mark, std::string_view text,
                        const TextStyle& style) {
  return fmt::format("  {}  {}\n", mark == "–" ? std::string(mark) : coloured(verdict, mark, style),
                     wrapped(text, 5, style.width));
}

std::string next_step(std::string_view label, std::string_view text, const TextStyle& style) {
  return text.empty() ? ""
                      : line_of_command(fmt::format("{:<{}}", label, kWidthOfLabel), printable(text), style);
}

std::string report_in(const std::string& directory) {
  return directory.empty()
             ? ""
             : next_step("Report", directory + "/page.html (also report.md, logs, messages)", {});
}

std::string remark_on_step(std::string_view text, const TextStyle& style) {
  return std::string(kWidthOfLabel, ' ') + wrapped(printable(text), kWidthOfLabel, style.width) + '\n';
}

std::string line_of_counts(std::string_view counts, std::optional<Duration> spent, const TextStyle& style) {
  const std::string time =
      spent && style.is_terminal ? fmt::format(" ({:.1f}s)", static_cast<double>(*spent) / kSecond) : "";
  return wrapped(fmt::format("{}{}.", counts, time), 0, style.width) + '\n';
}

std::string line_of_verdict(verdict::Verdict verdict, const TextStyle& style) {
  return fmt::format("verdict: {}\n", coloured(verdict, verdict::to_string(verdict), style));
}

std::string heading_of(const scenario::Scenario& scenario) {
  const std::string_view nodes = scenario.programs.server             ? "servers"
                                 : !scenario.programs.command.empty() ? "Maelstrom programs"
                                 : scenario.world == "sim"            ? "built-in, simulated"
                                                                      : "built-in, live";
  return fmt::format("{}: seed {}, {} ({}), {}", scenario.file, scenario.seed,
                     format_count(scenario.cluster.nodes, "node"), nodes,
                     format_count(scenario.publish.versions, noun_for_versions(scenario)));
}

std::string_view noun_for_versions(const scenario::Scenario& scenario) {
  return scenario.programs.command.empty() ? "version" : "write";
}

}  // namespace hearsay::report
