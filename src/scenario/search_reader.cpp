#include "scenario/search_reader.hpp"

#include <string>

#include "scenario/declared/tables.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {

ValueType<std::vector<std::string>> list_of_kinds(const Registry& known) {
  const ValueType<std::string> kind = choice(names_of(known.faults, &FaultKind::name));
  const std::string allowed = R"(a list of kinds of fault, such as ["power-off"])";
  return {allowed, [allowed, kind](const Node& node) -> ParsedValue<std::vector<std::string>> {
            if (!node.is<Array>()) return bad_value(mismatch(allowed, node));
            auto all = read_each(kind, node.array());
            if (!all) return bad_value("has an entry that " + all.error().why);
            return all;
          }};
}

SearchConfig read_search(Fields fields, Fields& top, const Registry& known,
                         std::vector<InputProblem>& problems) {
  SearchConfig search;
  fields.read(declared<SearchKeys>().without, search.without, {.known = &known});
  fields.read(declared<SearchKeys>().destroys, search.destroys);
  fields.finish();
  for (Node& node : top.tables(declared<TopKeys>().known)) {
    Fields entry(std::get<Table>(node.value), node.where, " in [[known]]", problems);
    std::string signature;
    entry.require(declared<KnownKeys>().signature, signature);
    entry.require(declared<KnownKeys>().why, search.known[signature]);
    entry.finish();
  }
  return search;
}

}  // namespace hearsay::scenario
