#pragma once

// Masks the secrets in results, before a format is written. Logs and packets stay as the nodes wrote them.

#include <string>
#include <vector>

#include "report/check/check.hpp"
#include "report/compare/limit.hpp"
#include "report/search/result.hpp"

namespace hearsay::report {

/// Puts "***" in the place of each secret in sentences and in quoted output. Programs read names, signatures
/// and commands back, so those are masked only for people. For programs, a command has references to the
/// secrets from --set.
class SecretMasker {
 public:
  SecretMasker(const std::vector<std::string>& secrets, Audience reader);

  bool has_secrets() const { return !spellings_.empty(); }

  template <typename Value>
  Value masked(Value value) const {
    if (has_secrets()) mask(value);
    return value;
  }

 private:
  void mask(std::string& sentence) const;
  void mask_command(std::string& command) const;
  void mask(Note& note) const;
  void mask(WriteContext& context) const;
  void mask(metrics::Finding& finding) const;
  void mask(metrics::ProgramResult& programs) const;
  void mask(verdict::ExpectationResult& judged) const;
  void mask(regression::Change& change) const;
  void mask(Result& result) const;
  void mask(MissingResult& missing) const;
  void mask(Results& results) const;
  void mask(CheckResult& check) const;
  void mask(CheckResults& checks) const;
  void mask(VariantResult& row) const;
  void mask(ComparisonResult& comparison) const;
  void mask(LimitResult& limit) const;
  void mask(record::Reproducer& reproducer) const;
  void mask(record::RunCounts& counts) const;
  void mask(record::SearchRecord& record) const;
  void mask(SearchResult& search_result) const;

  template <typename Value>
  void mask(std::vector<Value>& all) const {
    for (Value& each : all) mask(each);
  }

  template <typename Key, typename Value, typename Less>
  void mask(std::map<Key, Value, Less>& all) const {
    for (auto& each : all) mask(each.second);
  }

  template <typename... Values>
  void mask_all(Values&... values) const {
    (mask(values), ...);
  }

  template <typename... Values>
  void mask_names(Values&... values) const {
    if (reader_ == Audience::people) mask_all(values...);
  }

  template <typename Value>
  void mask_items(std::map<record::CoverageItem, Value>& all) const;

  std::vector<std::string> spellings_;
  Audience reader_;
};

/// Returns the text of a format without the secrets.
template <typename Subject>
std::string write_masked(const FormatOf<Subject>& format, const Subject& subject, const WriteContext& context,
                         const std::vector<std::string>& secrets) {
  const SecretMasker masking(secrets, format.reader);
  return masking.has_secrets() ? format.write(masking.masked(subject), masking.masked(context))
                               : format.write(subject, context);
}

}  // namespace hearsay::report
