#include "store/details.hpp"

#include "store/record/fields.hpp"

namespace hearsay::store {
namespace {

template <typename Struct, typename Value>
constexpr auto detail(const char* key, Value Struct::* member) {
  return record::Field{key, member, record::kAnyNumber}.optional();
}

/// Reads the JSON array `details[key]`, if it exists, into the existing elements of `records`, by position.
template <typename Record>
void read_each(const record::Json& details, const char* key, std::vector<Record>& records) {
  std::size_t index = 0;
  if (details.contains(key))
    record::for_each_in(details, key,
                        [&](const record::Json& each) { record::read_fields(each, records.at(index++)); });
}

}  // namespace
}  // namespace hearsay::store

namespace hearsay::record {

template <>
struct Declared<ProcessExit::Cause> {
  static constexpr std::array kWords = {"status", "signal", "hang", "breach"};
};

template <>
struct Declared<metrics::Symptom> {
  static constexpr std::array kWords = {"other",   "lack", "order",        "belief",    "refusal",
                                        "silence", "exit", "failed_start", "not_ready", "crash"};
};

template <>
struct Declared<ProcessExit> {
  using T = ProcessExit;
  static constexpr std::tuple kFields = {store::detail("by", &T::by), store::detail("code", &T::code),
                                         store::detail("is_panic", &T::is_panic)};
};

template <>
struct Declared<metrics::FindingScope> {
  using T = metrics::FindingScope;
  static constexpr std::tuple kFields = {store::detail("symptoms", &T::symptoms),
                                         store::detail("sides", &T::sides), store::detail("since", &T::since),
                                         store::detail("until", &T::until)};
};

template <>
struct Declared<metrics::Finding::Tolerated> {
  using T = metrics::Finding::Tolerated;
  static constexpr std::tuple kFields = {store::detail("figure", &T::metric), store::detail("kind", &T::kind),
                                         store::detail("faults", &T::faults)};
};

template <>
struct Declared<std::pair<std::string, NodeId>> {
  using T = std::pair<std::string, NodeId>;
  static constexpr std::tuple kFields = {store::detail("figure", &T::first),
                                         store::detail("node", &T::second)};
};

template <>
struct Declared<metrics::Finding> {
  using T = metrics::Finding;
  static constexpr std::tuple kFields = {store::detail("scope", &T::scope),
                                         store::detail("counts_as", &T::counts_as),
                                         store::detail("request", &T::request),
                                         store::detail("ending", &T::exit),
                                         store::detail("mark", &T::mark),
                                         store::detail("frame", &T::frame),
                                         store::detail("old_signatures", &T::accepted_by),
                                         store::detail("needs_a_fault", &T::needs_a_fault),
                                         store::detail("takes_out", &T::takes_out),
                                         store::detail("part_of", &T::part_of),
                                         store::detail("excused", &T::tolerated)};
};

template <>
struct Declared<metrics::ProgramResult> {
  using T = metrics::ProgramResult;
  static constexpr std::tuple kFields = {store::detail("unjudged", &T::unevaluated),
                                         store::detail("inapplicable", &T::inapplicable),
                                         store::detail("unjudged_steps", &T::unevaluated_steps),
                                         store::detail("filter_error", &T::description_error),
                                         store::detail("healed", &T::healed),
                                         store::detail("has_fallen", &T::too_many_nodes_crashed),
                                         store::detail("bounds", &T::bounds)};
};

template <>
struct Declared<metrics::VersionRecord> {
  using T = metrics::VersionRecord;
  static constexpr std::tuple kFields = {store::detail("sent", &T::sent),
                                         store::detail("sure", &T::sure),
                                         store::detail("down_nodes", &T::down_nodes),
                                         store::detail("returned", &T::returned),
                                         store::detail("kills", &T::kills),
                                         store::detail("arrived_us", &T::arrived)};
};

template <>
struct Declared<metrics::NearWindows> {
  using T = metrics::NearWindows;
  static constexpr std::tuple kFields = {store::detail("sent", &T::sent), store::detail("hit", &T::hit)};
};

template <>
struct Declared<metrics::FaultHits> {
  using T = metrics::FaultHits;
  static constexpr std::tuple kFields = {store::detail("victims", &T::victims),
                                         store::detail("began", &T::began)};
};

template <>
struct Declared<metrics::MissingAfterRestart::OfNode> {
  using T = metrics::MissingAfterRestart::OfNode;
  static constexpr std::tuple kFields = {store::detail("node", &T::node),
                                         store::detail("versions", &T::versions)};
};

template <>
struct Declared<metrics::MissingAfterRestart> {
  using T = metrics::MissingAfterRestart;
  static constexpr std::tuple kFields = {store::detail("named", &T::named),
                                         store::detail("of_others", &T::of_others)};
};

template <>
struct Declared<metrics::ClockWait> {
  using T = metrics::ClockWait;
  static constexpr std::tuple kFields = {store::detail("waited_us", &T::waited),
                                         store::detail("slack_us", &T::slack)};
};

template <>
struct Declared<metrics::Outcome> {
  using T = metrics::Outcome;
  static constexpr std::tuple kFields = {
      store::detail("foreign", &T::foreign), store::detail("meddled", &T::delivered_externally),
      store::detail("near_windows", &T::near_windows), store::detail("restarted", &T::restarted),
      store::detail("clock", &T::clock)};
};

}  // namespace hearsay::record

namespace hearsay::store {

/// Few versions have details, so only those versions are written, each with its index.
std::string write_details(const StoredRow& measured) {
  const metrics::Outcome& outcome = measured.outcome;
  record::Json all = record::written(outcome);
  all["caveats"] = measured.caveats;
  all["faults"] = record::written(outcome.faults);
  record::Json& versions = all["versions"] = record::Json::array();
  for (std::size_t i = 0; i < outcome.versions.size(); ++i)
    if (const metrics::VersionRecord& each = outcome.versions[i];
        !each.down_nodes.empty() || each.sure < outcome.nodes || each.arrived != kNever)
      versions.emplace_back(record::written(each))["index"] = i;
  if (outcome.programs) {
    all["programs"] = record::written(*outcome.programs);
    all["findings"] = record::written(outcome.programs->findings);
  }
  return all.dump(-1, ' ', false, record::Json::error_handler_t::replace);
}

bool read_details(const std::string& text, StoredRow& measured) try {
  const record::Json all = record::Json::parse(text, nullptr, false);
  metrics::Outcome& outcome = measured.outcome;
  record::read_fields(all, outcome);
  measured.caveats = record::field_in<std::vector<std::string>>(all, "caveats");
  record::for_each_in(all, "versions", [&](const record::Json& each) {
    record::read_fields(each, outcome.versions.at(record::field_in<std::size_t>(each, "index")));
  });
  read_each(all, "faults", outcome.faults);
  if (!outcome.programs) return true;
  metrics::ProgramResult& programs = *outcome.programs;
  record::read_fields(all.value("programs", record::Json()), programs);
  read_each(all, "findings", programs.findings);
  return true;
} catch (const record::DamagedRecord&) {
  return false;
} catch (const std::out_of_range&) {
  return false;
}

}  // namespace hearsay::store
