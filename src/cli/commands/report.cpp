// `hearsay report`: shows the results that a sweep has stored so far.

#include <memory>
#include <string>

#include "cli/commands/commands.hpp"
#include "cli/runs/rows.hpp"
#include "cli/runs/stored.hpp"

namespace hearsay::cli {
namespace {

struct ReportOptions {
  std::string path;
  ComparisonOptions rows;
};

int report_on(const ReportOptions& options) {
  options.rows.outputs.check(files_of_store(options.path));
  return show_store(options.path, options.rows);
}

}  // namespace

void add_report(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ReportOptions>();
  CLI::App& command = *app.add_subcommand("report", "Show the results of a sweep");
  command.add_option("store", options->path, "The store of a sweep, finished or not")
      ->type_name("FILE.db")
      ->required();
  options->rows.add_to(command);
  command.callback([options, &exit_code] { exit_code = report_on(*options); });
}

}  // namespace hearsay::cli
