#include "cli/output/scenario_file.hpp"

#include <fmt/format.h>

#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "base/unicode.hpp"
#include "cli/input/shell_command.hpp"
#include "report/table.hpp"
#include "scenario/load.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {

std::filesystem::path seen_from(const std::filesystem::path& test, const std::filesystem::path& file) {
  namespace fs = std::filesystem;
  const fs::path from = fs::absolute(test).parent_path();
  const fs::path to = fs::absolute(file).parent_path();
  const fs::path relative_path = to.lexically_normal().lexically_relative(from.lexically_normal());
  if (std::error_code error; fs::equivalent(from / relative_path, to, error))
    return relative_path / file.filename();
  // The lexical path is wrong, because ".." after a symbolic link leads elsewhere. Go through the working
  // directory instead.
  return fs::proximate(fs::current_path(), from) /
         (file.is_absolute() ? file.lexically_relative(fs::current_path()) : file);
}

std::string line_of_extends(const std::string& description, const std::filesystem::path& test) {
  if (description.empty()) return "";
  const bool is_installed = scenario::is_program(description) && !scenario::is_yaml(description) &&
                            (description.starts_with('/') || !description.contains('/'));
  std::string name = description;
  if (!test.empty() && !is_installed && is_file(description)) name = seen_from(test, description);
  return fmt::format("extends = {}\n", scenario::toml_string(name));
}

bool is_in_working_directory(const std::filesystem::path& path) {
  return !std::filesystem::absolute(path)
              .lexically_normal()
              .lexically_relative(std::filesystem::current_path())
              .string()
              .starts_with("../");
}

std::string as_comment(const std::string& sentence) {
  std::string text = "# ";
  for (const char letter : report::wrapped(printable(sentence), 0, 100))
    text += letter == '\n' ? "\n# " : std::string(1, letter);
  return text + '\n';
}

void write_scenario(const std::filesystem::path& path, const std::string& text) {
  if (const auto written = replace_file(path, text); !written)
    throw CannotRun(fmt::format("cannot write {}: {}", path.string(), written.error()));
}

}  // namespace hearsay::cli
