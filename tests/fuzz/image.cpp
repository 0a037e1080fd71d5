// Any index, manifest and configuration give an image, or the error that it cannot be used. In them, @L, @C
// and @M stand for the digests of the only layer, the configuration and the manifest.

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <numeric>
#include <string>
#include <string_view>

#include "base/errors.hpp"
#include "harness/images/blob.hpp"
#include "harness/images/image.hpp"
#include "tests/fuzz/values.hpp"

namespace {

using namespace hearsay;

std::string tar_entry(const std::string& name, const std::string& bytes) {
  constexpr std::size_t kBlock = 512;
  std::string entry(kBlock, '\0');
  entry.replace(0, name.size(), name);
  entry.replace(100, 57, fmt::format("0000644 0000000 0000000 {:011o} 00000000000         0", bytes.size()));
  entry.replace(148, 7, fmt::format("{:06o}{}", std::accumulate(entry.begin(), entry.end(), 0), '\0'));
  return entry + bytes + std::string((kBlock - bytes.size() % kBlock) % kBlock, '\0');
}

/// An index that is a list makes a file of `docker save`, and any other one an OCI archive.
std::string archive_of(std::vector<std::string> files) {
  std::string archive;
  const auto add_blob = [&](const std::string& bytes, std::string_view mark) {
    const std::string digits = images::digest_of(bytes).substr(std::string_view("sha256:").size());
    archive += tar_entry("blobs/sha256/" + digits, bytes);
    for (std::string& file : files)
      for (std::size_t at = 0; (at = file.find(mark)) != std::string::npos;)
        file.replace(at, mark.size(), digits);
  };
  add_blob(tar_entry("file", "text") + std::string(1'024, '\0'), "@L");
  add_blob(std::string(files[2]), "@C");
  add_blob(std::string(files[1]), "@M");
  return archive + tar_entry(files[0].starts_with('[') ? "manifest.json" : "index.json", files[0]) +
         std::string(1'024, '\0');
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size, std::size_t max,
                                               unsigned seed) {
  constexpr auto kValues =
      std::to_array<std::string_view>({"null", "[]", "{}", "[null]", "[{}]", "[[]]", "0", "true", R"("")",
                                       R"("..")", R"("\u0000")", R"([""])", R"("sha256:")", R"("sha256:@L")",
                                       R"("sha256:@C")", R"("sha256:@M")", R"("md5:@M")", R"("index.json")"});
  return fuzzing::mutate_value(kValues, data, size, max, seed);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const fuzzing::WorkFolder directory;
  static std::uint64_t runs = 0;
  setenv("XDG_CACHE_HOME", (directory / "cache").c_str(), 1);
  const std::string name =
      directory / fmt::format("{}.tar", ++runs);  // The cache knows a file by its name and time.
  std::ofstream(name) << archive_of(fuzzing::files_of_input(std::string(data, data + size), 3));
  try {
    const images::Image& image = images::image_named(name);
    static_cast<void>(image.place_of(image.directory));
  } catch (const CannotRun& error) {
    if (std::string_view(error.what()).empty()) std::abort();
  }
  images::forget_image(name);
  std::filesystem::remove(name);
  std::filesystem::remove_all(directory / "cache");
  return 0;
}
