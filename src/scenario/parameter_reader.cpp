#include "scenario/parameter_reader.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/check.hpp"
#include "base/unicode.hpp"
#include "scenario/toml.hpp"

namespace hearsay::scenario {
namespace {

bool means_none(std::string_view text) { return text == "never" || text == "none"; }

/// Whether the user has set the parameter. If the default is "never" or "none", writing that word is the same
/// as omitting the key.
bool is_written(const Parameter& declared, const Member* member) {
  if (member == nullptr) return false;
  return !means_none(declared.fallback) || lower_case(member->node.text()) != declared.fallback;
}

}  // namespace

DeclaredKey key_of(const Parameter& declared) {
  return {declared.name,
          {std::string(declared.meaning), std::string(declared.fallback)},
          [&declared](const KeyContext& context) {
            ValueType<Value> type = value_of(declared, *context.members);
            return AllowedValues{std::move(type.allowed), std::move(type.words)};
          }};
}

std::optional<Value> default_of(const Parameter& declared, const ClusterNames& members) {
  static const ClusterNames kUnknown;
  if (declared.fallback.empty() || means_none(declared.fallback)) return {};
  const std::optional<Node> node = parse_value(declared.fallback, {});
  ParsedValue<Value> reading = node ? value_of(declared, kUnknown).read(*node) : bad_value("");
  HEARSAY_CHECK(reading.has_value(), "bad default of parameter " + std::string(declared.name));
  if (declared.limits().max == kAllNodes && members.nodes) {
    auto& count = std::get<std::uint64_t>(*reading);
    count = std::min<std::uint64_t>(count, *members.nodes);
  }
  return *std::move(reading);
}

void read_parameter(const Parameter& declared, const ClusterNames& members, Fields& fields,
                    Parameters& parameters) {
  const DeclaredKey key = key_of(declared);
  const ValueType<Value> kind = value_of(declared, members);
  Value value;
  if (declared.fallback.empty()) {
    if (!fields.require_as(key, kind, value)) return;
  } else if (is_written(declared, fields.take(key))) {
    if (!fields.read_as(key, kind, value)) return;
  } else {
    if (means_none(declared.fallback)) return;
    value = default_of(declared, members).value();
  }
  parameters.parameters.insert_or_assign(std::string(declared.name), std::move(value));
}

}  // namespace hearsay::scenario
