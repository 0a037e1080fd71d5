#include "scenario/inherited_expectations.hpp"

#include <algorithm>
#include <cctype>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay::scenario {
namespace {

/// Returns what an expectation bounds, such as "commit_latency.max", and its phase.
std::pair<std::string, std::string> subject_of(const Node& expectation) {
  if (expectation.table().find("after_heal") != nullptr) return {"recovery", ""};
  std::string subject;
  bool is_argument = false;
  for (const char letter : lower_case(expectation["that"].text())) {
    if (letter == '(' || letter == ')') is_argument = letter == '(';
    if (!is_argument && (letter == '<' || letter == '>' || letter == '=' || (letter & 0x80) != 0)) break;
    if (std::isspace(static_cast<unsigned char>(letter)) == 0) subject += letter;
  }
  return {subject + expectation["absent"].text(), expectation["during"].text()};
}

}  // namespace

bool take_inherit_expect(Table& own) {
  const Member* const key = own.find("inherit_expect");
  if (key != nullptr && !key->node.is<bool>())
    fail(key->node.where, "\"inherit_expect\" must be true or false, not " + describe(key->node));
  const bool inherits =
      !own["inherit_expect"].is_false() && !(own["expect"].is<Array>() && own["expect"].array().empty());
  own.erase("inherit_expect");
  return inherits;
}

void inherit_expectations(const Table& base, Table& own) {
  if (!own["expect"].is<Array>()) return;
  auto& mine = std::get<Array>(own.find("expect")->node.value);
  Array inherited = base["expect"].array();
  std::erase_if(inherited, [&mine](const Node& each) {
    return std::ranges::contains(mine, subject_of(each), subject_of);
  });
  mine.insert_range(mine.begin(), inherited);
}

}  // namespace hearsay::scenario
