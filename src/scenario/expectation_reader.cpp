#include "scenario/expectation_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "base/text.hpp"
#include "base/units.hpp"
#include "scenario/declared/tables.hpp"
#include "scenario/fields.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

ValueType<std::string> phase(const std::vector<std::string>& names) {
  const std::string allowed = declared<ExpectKeys>().during.allowed({}).text;
  return {allowed, [allowed, names](const Node& node) -> ParsedValue<std::string> {
            const auto text = node.as<Text>();
            if (text == nullptr) return bad_value(mismatch(allowed, node));
            if (std::ranges::contains(names, text->text)) return text->text;
            return bad_value(mismatch(allowed, node) + hint_for(text->text, {names.begin(), names.end()}));
          }};
}

/// Reads one [[expect]].
class ExpectationReader {
 public:
  ExpectationReader(Node& node, std::vector<InputProblem>& problems)
      : fields_(std::get<Table>(node.value), node.where, " in [[expect]]", problems) {}

  Expectation read(const std::vector<std::string>& phases) {
    read_that();
    if (fields_.read_as(keys_.during, phase(phases), expectation_.during))
      expectation_.during_at = fields_.find("during")->where;
    read_after_heal();
    read_absent();
    if (std::string others; fields_.read(keys_.others, others)) {
      expectation_.others_warn = others == "warn";
      if (fields_.find("absent") == nullptr)
        fields_.refuse(*fields_.find("others"), "needs \"absent\", the signature that still fails");
    }
    std::string severity;
    if (fields_.read(keys_.severity, severity))
      expectation_.severity = severity == "warn" ? Severity::warn : Severity::fail;
    fields_.finish();
    return std::move(expectation_);
  }

 private:
  void read_that() {
    ValueType<Text> text = keys_.that.type({});
    Text that;
    if (fields_.take(keys_.that) == nullptr &&
        (fields_.take(keys_.after_heal) != nullptr || fields_.take(keys_.absent) != nullptr))
      return;
    text.allowed += "; or \"after_heal\" with a duration";
    if (!fields_.require_as(keys_.that, text, that)) return;
    expectation_.that = that.text;
    expectation_.where = that.first;
  }

  /// Checks that `member`, an alternative to `that`, is not combined with `that`, `during` or `after_heal`.
  /// Otherwise reports an error and returns false.
  bool stands_alone(const Member& member) {
    for (const std::string_view other : {"that", "during", "after_heal"})
      if (other != member.key && fields_.find(other) != nullptr) {
        fields_.refuse(member, fmt::format("cannot be combined with {}: write a second [[expect]] for it",
                                           quote(other)));
        return false;
      }
    return true;
  }

  void read_absent() {
    const Member* member = fields_.take(keys_.absent);
    std::string signature;
    if (member == nullptr || !stands_alone(*member) || !fields_.read(keys_.absent, signature)) return;
    expectation_ = expectation_of_absence(signature);
    expectation_.where = member->node.where;
  }

  void read_after_heal() {
    const Member* member = fields_.take(keys_.after_heal);
    if (member == nullptr || !stands_alone(*member)) return;
    Duration longest = 0;
    if (!fields_.read(keys_.after_heal, longest)) return;
    expectation_.that = "recovery <= " + format_duration(longest);
    expectation_.where = member->node.where;
  }

  const ExpectKeys& keys_ = declared<ExpectKeys>();
  Fields fields_;
  Expectation expectation_;
};

}  // namespace

Expectation read_expectation(Node& node, const std::vector<std::string>& phases,
                             std::vector<InputProblem>& problems) {
  return ExpectationReader(node, problems).read(phases);
}

}  // namespace hearsay::scenario
