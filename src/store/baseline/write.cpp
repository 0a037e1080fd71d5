#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <system_error>

#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "store/baseline/baseline.hpp"
#include "store/baseline/rows.hpp"

namespace hearsay::baseline {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

constexpr int kLeastSchema = 3;

Json object(const Block& block) {
  if (!block.earlier.empty()) return Json::parse(block.earlier);
  const regression::Samples& figures = block.figures;
  Json latency = Json::object();
  for (const auto& [name, pace] : figures.pace)
    latency[name] = {{"time", format_duration(pace.latency)}, {"committed", coded(pace.committed)}};
  Json within = Json::object();
  for (const auto& [time, row] : figures.within) within[format_duration(time)] = coded(row);
  Json expected = Json::object();
  for (const auto& [that, row] : figures.facts) expected[that] = coded(row);
  Json all = {{"program", block.program},
              {"world", block.world},
              {"commit", block.commit},
              {"nodes", figures.nodes},
              {"versions", figures.versions},
              {"runs", figures.runs()},
              {"seed", figures.seed},
              {"keys", block.keys},
              {"committed", coded(figures.committed)},
              {"learned", coded(figures.learned)},
              {"reached", coded(figures.reached)},
              {"sent", coded(figures.sent)},
              {"latency", latency},
              {"within", within},
              {"expected", expected},
              {"sum", sum_of(figures)}};
  if (!block.time.empty()) all["time"] = block.time;
  if (block.clock_waits) all["clock"] = "waiting";
  if (!figures.acknowledged.empty()) all["acknowledged"] = coded(figures.acknowledged);
  for (const auto& [name, row] : figures.named) all["figures"][name] = coded(row, true);
  for (const auto& [that, row] : figures.rates) all["rates"][that] = coded(row, true);
  if (figures.findings) {
    all["slowest"] = coded(figures.slowest);
    all["findings"] = Json::object();
    for (const auto& [signature, row] : *figures.findings) all["findings"][signature] = coded(row);
  }
  if (figures.signatures) all["signatures"] = *figures.signatures;
  return all;
}

/// Returns the oldest schema that can hold the block.
int schema_for(const Block& block) {
  if (!block.earlier.empty())
    return block.method == metrics::Method::fifth ? block.earlier_schema : kLeastSchema;
  if (!block.is_simulated()) return kNewestSchema;
  return block.figures.rates.empty() ? kLeastSchema : kSchemaWithRates;
}

std::string name_of_schema(int schema) { return fmt::format("{}{}", kSchemaPrefix, schema); }

}  // namespace

std::string to_text(const Baseline& baseline) {
  int schema = kLeastSchema;
  for (const auto& [name, block] : baseline) schema = std::max(schema, schema_for(block));
  Json scenarios = Json::object();
  for (const auto& [name, block] : baseline) {
    scenarios[name] = object(block);
    if (!block.earlier.empty() && block.earlier_schema != schema)
      scenarios[name]["schema"] = name_of_schema(block.earlier_schema);
  }
  const Json all = {{"schema", name_of_schema(schema)}, {"scenarios", scenarios}};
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
  const std::string why = why_not_replaceable(path);
  if (!why.empty()) fail({path}, "cannot be written: " + why);
}

std::size_t update(const std::string& path, const Baseline& blocks) {
  const FolderLock lock(path);
  Baseline all = fs::exists(path) ? read(path) : Baseline{};
  for (const auto& [name, block] : blocks) all[name] = block;
  const std::string why = replace_file(path, to_text(all));
  if (!why.empty()) throw CannotRun(fmt::format("cannot write {}: {}", path, why));
  return all.size();
}

}  // namespace hearsay::baseline
