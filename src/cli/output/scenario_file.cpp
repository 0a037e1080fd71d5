#include "cli/output/scenario_file.hpp"

#include <fmt/format.h>

#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "base/unicode.hpp"
#include "results/report/table.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {

bool is_taken(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::exists(std::filesystem::symlink_status(path, error));
}

std::string line_of_extends(const std::string& description, const std::filesystem::path& test) {
  if (description.empty()) return "";
  std::string name = description;
  if (std::error_code error; std::filesystem::is_regular_file(description, error)) {
    const std::filesystem::path whole = std::filesystem::absolute(description);
    name = test.empty() ? whole
                        : std::filesystem::proximate(whole.parent_path(),
                                                     std::filesystem::absolute(test).parent_path()) /
                              whole.filename();
  }
  return fmt::format("extends = {}\n", scenario::toml_string(name));
}

std::string as_comment(const std::string& sentence) {
  std::string text = "# ";
  for (const char letter : report::wrapped(printable(sentence), 0, 100))
    text += letter == '\n' ? "\n# " : std::string(1, letter);
  return text + '\n';
}

void write_scenario(const std::filesystem::path& path, const std::string& text) {
  if (const std::string why = replace_file(path, text); !why.empty())
    throw CannotRun(fmt::format("cannot write {}: {}", path.string(), why));
}

}  // namespace hearsay::cli
