#include "harness/coverage.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <random>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "host/image_root.hpp"

namespace hearsay::harness {
namespace {

using host::counters_in;

/// Returns the name under which a counter file is kept, or an empty name if no coverage tool reads the file.
/// Go requires the form "covcounters.HASH.NUMBER.NUMBER".
std::string kept_name_of(const std::filesystem::path& file, std::uint64_t unique) {
  std::string name = file.filename();
  if (name.starts_with("covmeta.")) return name;
  if (name.starts_with("covcounters.")) return fmt::format("{}.{}", file.stem().string(), unique);
  return name.ends_with(".profraw") ? fmt::format("{}.profraw", unique) : "";
}

}  // namespace

std::vector<std::string> variables_for_coverage(const std::string& directory_of_run, NodeId node,
                                                std::uint64_t number) {
  const std::string directory = counters_in(directory_of_run) / fmt::format("{}-{}", node, number);
  std::error_code unused;  // The program itself complains if it cannot write there.
  std::filesystem::create_directories(directory, unused);
  return {"GOCOVERDIR=" + directory, "LLVM_PROFILE_FILE=" + directory + "/%p.profraw"};
}

void collect_counters(const std::string& directory_of_run, const std::string& into) try {
  namespace fs = std::filesystem;
  fs::create_directories(into);
  if (!fs::is_directory(counters_in(directory_of_run))) return;
  std::random_device random;
  for (const fs::directory_entry& file : fs::recursive_directory_iterator(counters_in(directory_of_run))) {
    const std::uint64_t unique = std::uint64_t{random()} << 30 ^ random();
    const fs::path kept = fs::path(into) / kept_name_of(file.path(), unique);
    if (!kept.has_filename() || !file.is_regular_file() || file.file_size() == 0 || fs::exists(kept))
      continue;
    const fs::path partial = fs::path(into) / fmt::format(".partial-{}", unique);
    fs::copy_file(file, partial);
    fs::rename(partial, kept);
  }
} catch (const std::filesystem::filesystem_error& error) {
  throw CannotRun(fmt::format("cannot keep the counters in {}, which \"coverage\" in [nodes] names: {}",
                              quote(into), error.code().message()));
}

}  // namespace hearsay::harness
