#include "store/plan.hpp"

#include "base/secret_mask.hpp"
#include "store/checksum.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include "scenario/given_secrets.hpp"
#include "scenario/secrets.hpp"
#include "store/fields.hpp"

namespace hearsay::store {
namespace {

[[noreturn]] void refuse(const Database& database, const std::string& why) {
  database.refuse("is damaged: " + why);
}

void read_rows(Database& database, StoredPlan& stored) {
  std::map<std::int64_t, std::size_t> indices;
  Statement rows = database.prepare("SELECT cell FROM cells ORDER BY place");
  while (rows.next()) {
    stored.numbers.push_back(rows.take_number());
    indices[stored.numbers.back()] = indices.size();
  }
  stored.plan.rows.resize(stored.numbers.size());
  Statement settings = database.prepare("SELECT cell, key, value FROM settings ORDER BY cell, position");
  while (settings.next()) {
    const std::size_t index = indices.at(settings.take_number());
    std::string key = settings.take_text();
    stored.plan.rows[index].push_back({std::move(key), settings.take_text()});
  }
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

std::string shown(const std::string& line) { return line.empty() ? "nothing" : "`" + line + "`"; }

std::string scenario_with_build(const SweepPlan& plan) {
  return plan.build ? plan.scenario + build_trailer(*plan.build) : plan.scenario;
}

/// The checksum of everything that the results depend on.
std::string checksum_of(const SweepPlan& plan) {
  Checksum checksum;
  for_all(checksum, plan.program, scenario_with_build(plan), plan.repeat);
  for (const Settings& row : plan.rows) {
    checksum(row.size());
    for (const Setting& setting : row) checksum(setting.key), checksum(setting.value);
  }
  return checksum.text();
}

}  // namespace

std::string to_string(const Settings& settings) {
  std::string text;
  for (const Setting& setting : settings)
    text += fmt::format("{}{}={}", text.empty() ? "" : ", ", setting.key, setting.value);
  return text;
}

StoredPlan read_plan(Database& database, Schema schema) {
  StoredPlan stored;
  const bool has_checksum = schema != Schema::first;
  Statement sweep = database.prepare(fmt::format(
      "SELECT program, command, file, scenario, repeat, {} FROM sweep", has_checksum ? "checksum" : "NULL"));
  if (!sweep.next()) refuse(database, "it does not say what was measured");
  SweepPlan& plan = stored.plan;
  plan.program = sweep.take_text();
  plan.command = sweep.take_text();
  plan.file = sweep.take_text();
  plan.scenario = sweep.take_text();
  plan.build = take_build_trailer(plan.scenario);
  plan.repeat = static_cast<std::uint32_t>(sweep.take_number());
  const std::string checksum = sweep.take_text();
  read_rows(database, stored);
  if (plan.rows.empty()) refuse(database, "it has no rows");
  if (std::set(plan.rows.begin(), plan.rows.end()).size() != plan.rows.size())
    refuse(database, "two rows are alike");
  if (has_checksum && checksum_of(plan) != checksum)
    refuse(database, "its scenario or its rows are not what was measured");
  return stored;
}

void write_plan(Database& database, const SweepPlan& plan) {
  Statement insertion = database.prepare("INSERT INTO sweep VALUES (1, ?, ?, ?, ?, ?, ?)");
  execute_with(insertion, plan.program, plan.command, plan.file, scenario_with_build(plan), plan.repeat,
               checksum_of(plan));
}

void write_names(Database& database, const SweepPlan& plan) {
  Statement update =
      database.prepare("UPDATE sweep SET (command, file) = (?1, ?2) WHERE (command, file) IS NOT (?1, ?2)");
  execute_with(update, plan.command, plan.file);
}

void write_build(Database& database, const SweepPlan& plan) {
  Statement update = database.prepare("UPDATE sweep SET (scenario, checksum) = (?, ?)");
  execute_with(update, scenario_with_build(plan), checksum_of(plan));
}

void write_rows(Database& database, const SweepPlan& plan, const StoredPlan& stored) {
  std::map<Settings, std::int64_t> numbers;
  for (std::size_t i = 0; i < stored.numbers.size(); ++i) numbers[stored.plan.rows[i]] = stored.numbers[i];
  database.run("DELETE FROM settings; DELETE FROM cells");
  Statement update = database.prepare("UPDATE sweep SET checksum = ?");
  execute_with(update, checksum_of(plan));
  Statement row = database.prepare("INSERT INTO cells VALUES (?, ?)");
  Statement setting = database.prepare("INSERT INTO settings VALUES (?, ?, ?, ?)");
  std::int64_t next = stored.numbers.empty() ? 0 : 1 + *std::ranges::max_element(stored.numbers);
  for (std::size_t index = 0; index < plan.rows.size(); ++index) {
    const auto known = numbers.find(plan.rows[index]);
    const std::int64_t number = known != numbers.end() ? known->second : next++;
    execute_with(row, number, index);
    for (std::size_t i = 0; i < plan.rows[index].size(); ++i)
      execute_with(setting, number, i, plan.rows[index][i].key, plan.rows[index][i].value);
  }
}

std::optional<std::string> difference(const SweepPlan& stored, const SweepPlan& asked) {
  if (!scenario::differ_only_in_secrets(stored.scenario, asked.scenario)) {
    const std::vector<std::string> old_lines = lines_of(stored.scenario);
    const std::vector<std::string> new_lines = lines_of(asked.scenario);
    const auto [was, is] = std::ranges::mismatch(old_lines, new_lines);
    const SecretMask stored_secrets({std::from_range, scenario::secrets_in(stored.scenario)});
    return fmt::format("its scenario has {} where this one has {}",
                       stored_secrets.text(shown(was == old_lines.end() ? "" : *was)),
                       shown(is == new_lines.end() ? "" : *is));
  }
  if (const std::optional<std::string> file =
          stored.build && asked.build ? differing_file(*stored.build, *asked.build) : std::nullopt)
    return fmt::format("its nodes had another {}", *file);
  if (stored.repeat != asked.repeat)
    return fmt::format("its rows have --repeat {}, not {}", stored.repeat, asked.repeat);
  const std::set<Settings> rows(asked.rows.begin(), asked.rows.end());
  const auto missing =
      std::ranges::find_if(stored.rows, [&](const Settings& row) { return !rows.contains(row); });
  if (missing == stored.rows.end()) return {};
  return fmt::format("it has the row {}, which this grid does not have", to_string(*missing));
}

}  // namespace hearsay::store
