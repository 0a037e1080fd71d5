#include "scenario/ramp_reader.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "base/units.hpp"
#include "scenario/declared/faults.hpp"

namespace hearsay::scenario {
namespace {

const Parameter& parameter_of(const FaultKind& kind, std::string_view name) {
  const auto& all = kind.declaration.parameters;
  const auto found = std::ranges::find(all, name, &Parameter::name);
  HEARSAY_CHECK(found != all.end(), "a ramp of a parameter that is none");
  return *found;
}

/// Returns the type of a ramp's `from` and `to`: a share, or a duration in microseconds.
ValueType<double> strength(bool is_share) {
  if (is_share) return share();
  return converted<double>(duration(0, "50ms"), [](Duration span) { return static_cast<double>(span); });
}

class RampReader {
 public:
  RampReader(const Member& member, Table& table, const FaultKind& kind, const std::string& title,
             std::vector<InputProblem>& problems)
      : kind_(kind),
        from_is_duration_(parse_duration(trimmed(table["from"].text())).has_value()),
        fields_(table, member.node.where, " in the ramp of " + title, problems) {}

  Ramp read() {
    const auto likely = std::find_if(kind_.ramps.begin(), kind_.ramps.end(), [&](std::string_view name) {
      return is_share(name) != from_is_duration_;
    });
    ramp_.parameter = likely != kind_.ramps.end() ? *likely : kind_.ramps.front();
    const auto& keys = declared<RampKeys>();
    fields_.read_as(keys.of, choice(kind_.ramps), ramp_.parameter);
    const ValueType<double> kind = strength(is_share(ramp_.parameter));
    fields_.require_as(keys.from, kind, ramp_.from);
    fields_.require_as(keys.to, kind, ramp_.to);
    fields_.require(keys.over, ramp_.over);
    fields_.finish();
    return ramp_;
  }

 private:
  bool is_share(std::string_view name) const {
    return parameter_of(kind_, name).type == ParameterType::share;
  }

  const FaultKind& kind_;
  // Whether `from` is a duration. If `of` is missing, this decides between a duration parameter and a share
  // parameter.
  bool from_is_duration_;
  Fields fields_;
  Ramp ramp_;
};

}  // namespace

std::optional<Ramp> read_ramp(Fields& fields, const FaultKind& kind, const std::string& title,
                              std::vector<InputProblem>& problems) {
  Member* member = fields.take(declared<FaultKeys>().ramp);
  if (member == nullptr) return {};
  Table* table = std::get_if<Table>(&member->node.value);
  if (table == nullptr) {
    const std::string allowed = declared<FaultKeys>().ramp.allowed({}).text;
    fields.refuse(*member, mismatch(allowed, member->node), allowed);
    return Ramp{.parameter = std::string(kind.ramps.front())};
  }
  return RampReader(*member, *table, kind, title, problems).read();
}

}  // namespace hearsay::scenario
