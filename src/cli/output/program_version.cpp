#include "cli/output/program_version.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <xxhash.h>

#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/shell_command.hpp"
#include "programs/servers/first_look.hpp"
#include "runner/interrupt.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::cli {
namespace {

std::filesystem::path file_of_program(const std::string& command, const std::string& folder) {
  const std::string program = program_in(command).program;
  return installed_file(
      program.find('/') == std::string::npos ? program : (std::filesystem::path(folder) / program).string());
}

std::string ask_for_version(const std::filesystem::path& file) {
  constexpr std::size_t kMostBytes = 120;
  static const scenario::Pattern number(R"(\d\.\d)");
  std::string magic(4, '\0');
  if (!std::ifstream(file, std::ios::binary).read(magic.data(), 4) || magic != "\177ELF") return "";
  for (const std::string& line :
       programs::output_of(shell_word(file.string()) + " --version", runner::interrupted))
    if (number.is_in(line)) return printable(trimmed(line).substr(0, kMostBytes));
  return "";
}

}  // namespace

std::filesystem::path installed_file(const std::string& program) {
  const auto runs = [](const std::filesystem::path& path) {
    std::error_code error;
    return std::filesystem::is_regular_file(path, error) && access(path.c_str(), X_OK) == 0;
  };
  if (program.find('/') != std::string::npos) return runs(program) ? program : "";
  const char* const path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "/usr/bin:/bin" : path);
  for (std::string folder; std::getline(folders, folder, ':');)
    if (runs(std::filesystem::path(folder) / program)) return std::filesystem::path(folder) / program;
  return {};
}

std::string version_of(const std::string& command, const std::string& folder) {
  static std::map<std::filesystem::path, std::string> known;
  const std::filesystem::path file = file_of_program(command, folder);
  if (!known.contains(file)) known[file] = ask_for_version(file);
  return known[file];
}

/// A digest tells two builds apart where they have no version. That is also true of the script of an
/// interpreter.
std::string program_with_version(const std::string& command, const std::string& folder) {
  const ProgramInCommand written = program_in(command);
  const std::string version = version_of(command, folder);
  const std::vector<std::filesystem::path> arguments = files_in(written.after, folder);
  const std::filesystem::path file = version.empty()     ? file_of_program(command, folder)
                                     : arguments.empty() ? ""
                                                         : arguments.front();
  std::string text = written.program + (version.empty() ? "" : fmt::format(" ({})", version));
  if (std::ostringstream bytes; !file.empty() && bytes << std::ifstream(file, std::ios::binary).rdbuf())
    text += fmt::format("{} ({} bytes, XXH3 {:016x})", version.empty() ? "" : " with " + file.string(),
                        bytes.view().size(), XXH3_64bits(bytes.view().data(), bytes.view().size()));
  return text;
}

}  // namespace hearsay::cli
