#include "store/checksum.hpp"

#include <fmt/format.h>
#include <xxhash.h>

#include <array>
#include <bit>
#include <new>
#include <vector>

#include "store/earlier.hpp"

namespace hearsay::store {
namespace {

template <typename Record, typename... More>
void add_all(Checksum& checksum, const std::vector<Record>& records, More... more) {
  checksum(records.size());
  for (const Record& record : records) each_column(record, checksum, more...);
}

void add_earlier(Checksum& checksum, const metrics::ProgramResult& programs, Schema schema) {
  for (const std::string_view list : lists_of(schema)) {
    std::vector<metrics::Finding> findings = programs.findings;
    std::erase_if(findings, [list](const metrics::Finding& each) { return list_of(each) != list; });
    add_all(checksum, findings, schema);
  }
  if (schema == Schema::fourth) add_all(checksum, members_in(programs));
}

void add_programs(Checksum& checksum, const metrics::ProgramResult& programs) {
  add_all(checksum, programs.findings);
  for (std::size_t run = 0; run < programs.stats.size(); ++run)
    for (const auto& [name, stats] : programs.stats[run]) {
      for_all(checksum, run, name);
      each_column(stats, checksum);
    }
}

void add_findings(Checksum& checksum, const metrics::Outcome& outcome, Schema schema) {
  if (outcome.programs)
    schema > Schema::fourth ? add_programs(checksum, *outcome.programs)
                            : add_earlier(checksum, *outcome.programs, schema);
  if (!outcome.served) return;
  add_all(checksum, outcome.served->apart);
  for (const metrics::DivergentKey& apart : outcome.served->apart) {
    checksum(apart.behind.size());
    for (const NodeId node : apart.behind) checksum(node);
  }
}

}  // namespace

void Checksum::Free::operator()(XXH3_state_s* state) const { XXH3_freeState(state); }

Checksum::Checksum() : state_(XXH3_createState()) {
  if (!state_) throw std::bad_alloc();
  XXH3_128bits_reset(state_.get());
}

void Checksum::operator()(const std::string& text) {
  add(text.size());
  XXH3_128bits_update(state_.get(), text.data(), text.size());
}

void Checksum::operator()(double real) { add(std::bit_cast<std::uint64_t>(real)); }

void Checksum::add(std::uint64_t word) {
  std::array<unsigned char, sizeof word> bytes;
  for (unsigned char& byte : bytes) {
    byte = static_cast<unsigned char>(word & 0xFF);
    word >>= 8;
  }
  XXH3_128bits_update(state_.get(), bytes.data(), bytes.size());
}

std::string Checksum::text() const {
  const XXH128_hash_t hash = XXH3_128bits_digest(state_.get());
  return fmt::format("{:016x}{:016x}", hash.high64, hash.low64);
}

std::string checksum_of(const Totals& totals, const metrics::Outcome& outcome, Schema schema) {
  Checksum checksum;
  each_column(totals, checksum, schema);
  add_all(checksum, outcome.versions, schema);
  for (const metrics::VersionRecord& version : outcome.versions) add_all(checksum, version.dropped);
  add_all(checksum, outcome.faults, schema);
  for (const metrics::FaultHits& fault : outcome.faults)
    for (const Tick at : fault.times) checksum(at);
  add_all(checksum, outcome.phases);
  if (schema >= Schema::second) add_all(checksum, outcome.run_values);
  if (schema >= Schema::third) add_findings(checksum, outcome, schema);
  return checksum.text();
}

}  // namespace hearsay::store
