#pragma once

// Most changes of single bytes only break the syntax of a file. These helpers change whole values.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <random>
#include <span>
#include <string>
#include <string_view>
#include <vector>

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t max);

namespace hearsay::fuzzing {

/// Puts a text in the place of the input, and returns its size. Changes bytes instead if the text is too
/// long.
inline std::size_t replace_input(const std::string& text, std::uint8_t* data, std::size_t size,
                                 std::size_t max) {
  if (text.size() > max) return LLVMFuzzerMutate(data, size, max);
  std::ranges::copy(text, data);
  return text.size();
}

/// Changes bytes, or replaces the value after a colon of JSON or YAML.
inline std::size_t mutate_value(std::span<const std::string_view> values, std::uint8_t* data,
                                std::size_t size, std::size_t max, unsigned seed) {
  std::minstd_rand random(seed);
  std::string text(data, data + size);
  const std::size_t colon = text.find(": ", random() % (size + 1));
  if (colon == std::string::npos || random() % 3 == 0) return LLVMFuzzerMutate(data, size, max);
  std::size_t end = colon + 2;
  for (int depth = 0; end < size && text[end] != '\n' && text[end] != '\0'; ++end) {
    depth += (text[end] == '[' || text[end] == '{' ? 1 : 0) - (text[end] == ']' || text[end] == '}' ? 1 : 0);
    if (depth < 0 || (depth == 0 && text[end] == ',')) break;
  }
  text.replace(colon + 2, end - colon - 2, values[random() % values.size()]);
  return replace_input(text, data, size, max);
}

/// Cuts an input into so many files at the lines "---8<---". Those that it lacks are empty.
inline std::vector<std::string> files_of_input(std::string_view input, std::size_t count) {
  constexpr std::string_view kCut = "---8<---\n";
  std::vector<std::string> files(count);
  for (std::string& file : files) {
    file = input.substr(0, input.find(kCut));
    input.remove_prefix(std::min(input.size(), file.size() + kCut.size()));
  }
  return files;
}

/// This folder lasts as long as the fuzzer runs.
class WorkFolder {
 public:
  WorkFolder() {
    if (mkdtemp(path_.data()) == nullptr) std::abort();
  }
  ~WorkFolder() {
    std::error_code error;
    std::filesystem::remove_all(path_, error);
  }
  WorkFolder(const WorkFolder&) = delete;
  WorkFolder& operator=(const WorkFolder&) = delete;

  std::filesystem::path operator/(std::string_view name) const { return std::filesystem::path(path_) / name; }

 private:
  std::string path_ = std::filesystem::temp_directory_path() / "hearsay-fuzz-XXXXXX";
};

}  // namespace hearsay::fuzzing
