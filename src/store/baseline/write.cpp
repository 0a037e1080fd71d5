#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <system_error>

#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "regression/summary.hpp"
#include "store/baseline/baseline.hpp"
#include "store/baseline/rows.hpp"

namespace hearsay::baseline {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

Json object(const BaselineEntry& entry) {
  if (entry.has_other_method) return Json::parse(entry.as_read);
  const regression::Samples& samples = entry.samples;
  Json latency = Json::object();
  for (const auto& [name, pace] : samples.pace)
    latency[name] = {{"time", format_duration(pace.latency)}, {"committed", coded(pace.committed)}};
  Json within = Json::object();
  for (const auto& [time, row] : samples.within) within[format_duration(time)] = coded(row);
  Json expected = Json::object();
  for (const auto& [that, row] : samples.held_bounds) expected[that] = coded(row);
  Json all = {{"about", regression::summary_of(samples)},  // Named so that it sorts first.
              {"program", entry.program},
              {"world", entry.world},
              {"commit", entry.commit},
              {"nodes", samples.nodes},
              {"versions", samples.versions},
              {"runs", samples.runs()},
              {"seed", samples.seed},
              {"keys", entry.keys},
              {"committed", coded(samples.committed)},
              {"learned", coded(samples.learned)},
              {"reached", coded(samples.reached)},
              {"sent", coded(samples.sent)},
              {"latency", latency},
              {"within", within},
              {"expected", expected},
              {"sum", sum_of(samples)}};
  if (!entry.time.empty()) all["time"] = entry.time;
  if (!samples.acknowledged.empty()) all["acknowledged"] = coded(samples.acknowledged);
  for (const auto& [name, row] : samples.named) all["figures"][name] = coded(row, true);
  for (const auto& [that, row] : samples.rates) all["rates"][that] = coded(row, true);
  if (samples.findings) {
    all["slowest"] = coded(samples.slowest);
    all["findings"] = Json::object();
    for (const auto& [signature, row] : *samples.findings) all["findings"][signature] = coded(row);
  }
  if (samples.signatures) all["signatures"] = *samples.signatures;
  return all;
}

}  // namespace

std::string to_text(const Baseline& baseline) {
  Json scenarios = Json::object();
  for (const auto& [name, block] : baseline) scenarios[name] = object(block);
  const Json all = {{"schema", fmt::format("{}{}", kSchemaPrefix, kNewestSchema)}, {"scenarios", scenarios}};
  try {
    return all.dump(1) + '\n';
  } catch (const Json::type_error&) {
    throw InputError("a baseline can hold only names and values that are UTF-8");
  }
}

void check_writable(const std::string& path) {
  std::error_code error;
  const fs::file_status status = fs::status(path, error);
  if (status.type() != fs::file_type::not_found) {
    if (error) fail({path}, "cannot be written: " + error.message());
    if (!fs::is_regular_file(status)) fail({path}, "must be a regular file");
    if (access(path.c_str(), W_OK) != 0)
      fail({path}, "cannot be written: " + std::generic_category().message(errno));
  }
  if (const std::optional<std::string> why = why_not_replaceable(path))
    fail({path}, "cannot be written: " + *why);
}

std::size_t update(const std::string& path, const Baseline& blocks) {
  const DirectoryLock lock(path);
  Baseline all = fs::exists(path) ? read(path) : Baseline{};
  for (const auto& [name, block] : blocks) all[name] = block;
  if (const auto written = replace_file(path, to_text(all)); !written)
    throw CannotRun(fmt::format("cannot write {}: {}", path, written.error()));
  return all.size();
}

}  // namespace hearsay::baseline
