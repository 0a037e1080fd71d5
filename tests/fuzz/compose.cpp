// Any compose file, with its .env, a file of variables and a description that extends it, gives a scenario or
// an InputError. No image is fetched.

#include <array>
#include <cstddef>
#include <cstdint>
#include <fstream>
#include <string>
#include <string_view>

#include "base/errors.hpp"
#include "runner/load.hpp"
#include "tests/fuzz/values.hpp"

using namespace hearsay;

/// libfyaml loses a small buffer after some errors of syntax. Such an error ends the command.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" const char* __lsan_default_suppressions() { return "leak:libfyaml"; }

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size, std::size_t max,
                                               unsigned seed) {
  constexpr auto kValues = std::to_array<std::string_view>({"",
                                                            "~",
                                                            "[]",
                                                            "{}",
                                                            "[[]]",
                                                            "[{}]",
                                                            "{a: ~}",
                                                            "''",
                                                            "0",
                                                            "-1",
                                                            "99999999999999999999",
                                                            "false",
                                                            "'${A}'",
                                                            "'${NO:?}'",
                                                            "'${A:-${B}}'",
                                                            "'$'",
                                                            "*base",
                                                            "seed",
                                                            "':'",
                                                            "10.5.0.0/30",
                                                            "10.5.0.255",
                                                            "0.0.0.0/0"});
  return fuzzing::mutate_value(kValues, data, size, max, seed);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) try {
  static const fuzzing::WorkFolder directory;
  const std::vector<std::string> files = fuzzing::files_of_input(std::string(data, data + size), 4);
  std::ofstream(directory / "compose.yaml") << files[0];
  std::ofstream(directory / ".env") << files[1];
  std::ofstream(directory / "more.env") << files[2];
  std::ofstream(directory / "own.toml") << "extends = 'compose.yaml'\n" << files[3];
  runner::validate(scenario::read(directory / "own.toml", runner::known(), {}));
  return 0;
} catch (const InputError&) {
  return 0;
}
