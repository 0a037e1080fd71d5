#include "scenario/included.hpp"

#include <optional>
#include <string_view>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "scenario/decode.hpp"
#include "scenario/fields.hpp"
#include "scenario/pattern.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {
namespace {

struct ReferenceKeys : KeysOfTable {
  ReferenceKeys() : KeysOfTable("") {}

  TypedKey<std::string> file = add("file", plain_text("operator.sh"), {});
  TypedKey<bool> one_line = add("one_line", yes_or_no(), {});
};

/// Returns the contents of the file that `reference` names. With `one_line`, each line break and the
/// whitespace around it become one space.
Text text_of(Table& reference, const Location& where, const FileReader& read) {
  static const Pattern line_ends(R"(\s*\n\s*)");
  std::vector<InputProblem> problems;
  Fields fields(reference, where, " in a reference to a file", problems);
  std::string path;
  bool is_one_line = false;
  fields.require(declared<ReferenceKeys>().file, path);
  fields.read(declared<ReferenceKeys>().one_line, is_one_line);
  fields.finish();
  if (!problems.empty()) throw InputError(std::move(problems));
  const std::string text = read(path, where);
  return {is_one_line ? line_ends.replaced(trimmed(text), " ") : text, where, !is_utf8(text)};
}

Text text_of_latin1(Table& table, const Location& where, std::vector<InputProblem>& problems) {
  Fields fields(table, where, " in a text of Latin-1", problems);
  const Member& member = *fields.find("latin1");
  fields.ignore(member.key);
  const auto text = member.node.as<Text>();
  const std::optional<std::string> bytes = text == nullptr ? std::nullopt : to_latin1(text->text);
  if (!bytes) fields.refuse(member, "must be a string of characters up to U+00FF, one for each byte");
  fields.finish();
  return {bytes.value_or(""), where, bytes && !is_utf8(*bytes)};
}

/// In `files` and `values` of [nodes] and its groups, replaces each table that has the key `form` with the
/// result of `text_for`.
void replace_tables(Node& node, std::string_view form,
                    const std::function<Text(Table&, const Location&)>& text_for) {
  Table* const nodes = std::get_if<Table>(&node.value);
  if (nodes == nullptr) return;
  for (const char* const key : {"files", "values"})
    if (Member* const texts = nodes->find(key); texts != nullptr && texts->node.is<Table>())
      for (Member& each : std::get<Table>(texts->node.value).members)
        if (Table* const table = std::get_if<Table>(&each.node.value);
            table != nullptr && table->find(form) != nullptr)
          each.node.value = text_for(*table, each.node.where);
  if (Member* const groups = nodes->find("group"); groups != nullptr && groups->node.is<Array>())
    for (Node& group : std::get<Array>(groups->node.value)) replace_tables(group, form, text_for);
}

}  // namespace

void include_files(Table& tree, const FileReader& read) {
  if (Member* const nodes = tree.find("nodes"))
    replace_tables(nodes->node, "file",
                   [&](Table& table, const Location& where) { return text_of(table, where, read); });
}

void decode_latin1(Table& tree, std::vector<InputProblem>& problems) {
  if (Member* const nodes = tree.find("nodes"))
    replace_tables(nodes->node, "latin1", [&](Table& table, const Location& where) {
      return text_of_latin1(table, where, problems);
    });
}

}  // namespace hearsay::scenario
