#include "scenario/included.hpp"

#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "scenario/fields.hpp"
#include "scenario/pattern.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {
namespace {

/// With `one_line`, a space takes the place of each line end and the indentation around it.
Text text_of(Table& reference, const Location& where, const FileReader& read) {
  static const Pattern line_ends(R"(\s*\n\s*)");
  std::vector<Problem> problems;
  Fields fields(reference, where, " in a reference to a file", problems);
  std::string path;
  bool is_one_line = false;
  fields.require("file", plain_text("operator.sh"), path);
  fields.read("one_line", yes_or_no(), is_one_line);
  fields.finish();
  if (!problems.empty()) throw InputError(std::move(problems));
  const std::string text = read(path, where);
  return {is_one_line ? line_ends.replaced(trimmed(text), " ") : text, where};
}

void include_in_nodes(Node& node, const FileReader& read) {
  Table* const nodes = std::get_if<Table>(&node.value);
  if (nodes == nullptr) return;
  for (const char* const key : {"files", "values"})
    if (Member* const texts = nodes->find(key); texts != nullptr && texts->node.as<Table>() != nullptr)
      for (Member& each : std::get<Table>(texts->node.value).members)
        if (Table* const reference = std::get_if<Table>(&each.node.value);
            reference != nullptr && reference->find("file") != nullptr)
          each.node.value = text_of(*reference, each.node.where, read);
  if (Member* const groups = nodes->find("group"); groups != nullptr && groups->node.as<Array>() != nullptr)
    for (Node& group : std::get<Array>(groups->node.value)) include_in_nodes(group, read);
}

}  // namespace

void include_files(Table& tree, const FileReader& read) {
  if (Member* const nodes = tree.find("nodes")) include_in_nodes(nodes->node, read);
}

}  // namespace hearsay::scenario
