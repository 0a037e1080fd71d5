// The file of nights.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <string>

#include "results/report/nights.hpp"
#include "results/report/read_json.hpp"

namespace hearsay::report {
namespace {

using NightsJson = nlohmann::ordered_json;

constexpr std::string_view kSchemaOfNights = "hearsay/nights/1";

/// Throws InputError unless it is a whole number that no sum can make overflow.
std::uint64_t count_in(const NightsJson& number) {
  constexpr std::uint64_t kMost = 1'000'000'000'000;
  if (!number.is_number_unsigned() || number.get<std::uint64_t>() > kMost)
    throw InputError(fmt::format("{} is no number from 0 to {}", number.dump(), kMost));
  return number.get<std::uint64_t>();
}

Tried::Tested::Counts counts_in(const NightsJson& json) {
  Tried::Tested::Counts counts;
  for (const auto& [name, count] : json.get_ref<const NightsJson::object_t&>())
    counts[name] = count_in(count);
  return counts;
}

const NightsJson::array_t& list_in(const NightsJson& json, const char* key) {
  return json.at(key).get_ref<const NightsJson::array_t&>();
}

Night night_in(const NightsJson& json, const Nights& nights) {
  Night night = {static_cast<std::int64_t>(count_in(json.at("date"))),
                 json.at("program"),
                 json.at("options"),
                 json.at("build"),
                 count_in(json.at("runs")),
                 static_cast<Duration>(count_in(json.at("spent_s"))) * kSecond,
                 json.at("finished"),
                 json.at("stopped"),
                 {},
                 {counts_in(json.at("faults")), counts_in(json.at("actions")), counts_in(json.at("checks"))}};
  for (const NightsJson& seen : list_in(json, "seen")) {
    if (!nights.signatures.contains(seen.at("signature")))
      throw InputError(fmt::format("night {} has a signature that the file lacks", nights.all.size() + 1));
    night.seen[seen.at("signature")] = {count_in(seen.at("count")), count_in(seen.at("first_run"))};
  }
  return night;
}

Nights nights_in(const NightsJson& json) {
  if (json.at("schema") != kSchemaOfNights)
    throw InputError(fmt::format("its schema is {}, not \"{}\"", json.at("schema").dump(), kSchemaOfNights));
  Nights nights;
  for (const NightsJson& each : list_in(json, "signatures")) {
    if (each.at("standing") != "fails" && each.at("standing") != "known" && each.at("standing") != "warns")
      throw InputError("a signature has an unknown standing");
    nights.signatures[each.at("signature")] = {each.at("standing"), each.at("row"), each.at("text"),
                                               each.at("scenario"), each.at("folder")};
  }
  for (const NightsJson& each : list_in(json, "nights")) nights.all.push_back(night_in(each, nights));
  if (nights.all.empty()) throw InputError("it has no night");
  json.at("passed_rows").get_to(nights.passed_rows);
  for (const NightsJson& gap : list_in(json, "not_tested"))
    nights.gaps.push_back({gap.at("what"), gap.at("needs")});
  return nights;
}

}  // namespace

/// Each night and each signature has a line of its own, so that a diff stays short.
std::string to_json(const Nights& nights) {
  const auto line = [](const NightsJson& json) {
    return json.dump(-1, ' ', false, NightsJson::error_handler_t::replace);
  };
  std::vector<std::string> signatures;
  signatures.reserve(nights.signatures.size());
  for (const auto& [signature, about] : nights.signatures)
    signatures.push_back(line({{"signature", signature},
                               {"standing", about.standing},
                               {"row", about.row},
                               {"text", about.text},
                               {"scenario", about.scenario},
                               {"folder", about.folder}}));
  std::vector<std::string> all;
  for (const Night& night : nights.all) {
    NightsJson seen = NightsJson::array();
    for (const auto& [signature, each] : night.seen)
      seen.push_back({{"signature", signature}, {"count", each.count}, {"first_run", each.first_run}});
    all.push_back(line({{"date", night.date},
                        {"program", night.program},
                        {"options", night.options},
                        {"build", night.build},
                        {"runs", night.runs},
                        {"spent_s", night.spent / kSecond},
                        {"finished", night.is_finished},
                        {"stopped", night.has_stopped},
                        {"seen", seen},
                        {"faults", night.tested.faults},
                        {"actions", night.tested.actions},
                        {"checks", night.tested.checks}}));
  }
  NightsJson gaps = NightsJson::array();
  for (const Tried::Coverage::Gap& gap : nights.gaps)
    gaps.push_back({{"what", gap.what}, {"needs", gap.needs}});
  return fmt::format(
      "{{\"schema\": \"{}\",\n\"passed_rows\": {},\n\"not_tested\": {},\n\"signatures\": "
      "[\n{}\n],\n\"nights\": [\n{}\n]}}\n",
      kSchemaOfNights, line(nights.passed_rows), line(gaps), fmt::join(signatures, ",\n"),
      fmt::join(all, ",\n"));
}

Nights parse_nights(const std::string& json, const std::string& file) {
  return read_json(json, file + ": is not a file of nights", nights_in);
}

}  // namespace hearsay::report
