#include "scenario/old_formats.hpp"

#include <algorithm>
#include <array>

#include "base/output_directory_mark.hpp"
#include "base/read_file.hpp"
#include "scenario/fault_defaults.hpp"
#include "scenario/load.hpp"
#include "scenario/pattern.hpp"
#include "scenario/server_reader.hpp"
#include "scenario/settings.hpp"
#include "scenario/toml.hpp"
#include "scenario/types.hpp"
#include "scenario/written.hpp"

namespace hearsay::scenario {
namespace {

/// Whether a bug that had this signature in releases up to 0.11 may now be reported under another signature,
/// that of a more severe finding.
bool may_be_renamed(std::string_view signature) {
  constexpr std::array kKinds = {"no-catch-up", "not-synced", "endless-exchange", "never-seen-dead",
                                 "comes-back"};
  return std::ranges::contains(kKinds, signature.substr(0, signature.find_first_of(":,")));
}

/// Whether `text` has a heading that `keep` or `shrink` of an earlier release wrote. Other comments may
/// precede it.
bool has_old_heading(std::string_view text) {
  static const Pattern heading(
      "^(?:\xEF\xBB\xBF)?"
      R"((?:[ \t\r]*(?:#.*)?\n)*# (?:A regression test for this bug: |A regression test\. Its failure no longer|)"
      R"(The scenario that found the bug of |The smallest failure like ))");
  return heading.is_in(text);
}

/// Whether Hearsay saved this file in the directory of a failure. The directory alone does not prove that,
/// because a user may add scenarios to it.
bool is_saved_with_a_failure(const std::filesystem::path& path) {
  std::error_code error;
  const std::filesystem::path file = std::filesystem::canonical(path, error);
  return is_output_directory(file.parent_path()) && (file.filename().string().starts_with("scenario.toml") ||
                                                     read_file(file.parent_path() / kManifestFile, error)
                                                         .contains(' ' + file.filename().string() + '\n'));
}

}  // namespace

bool has_first_format(const std::filesystem::path& path, std::string_view text, const Table& tree) {
  if (const auto format = tree["format"].as<std::int64_t>()) return *format == 1;
  return tree.find("format") == nullptr && (has_old_heading(text) || is_saved_with_a_failure(path));
}

std::string notice_on_age(const Table& tree, bool is_old) {
  const auto names_a_bug = [](const Node& each) { return each.table().find("absent") != nullptr; };
  if (is_old)
    return tree.find("nodes") == nullptr || tree["nodes"].table().find("pass_env") != nullptr
               ? ""
               : "is of an earlier release, so its kills wipe by default. Its nodes got all of your shell's "
                 "environment, and shared your files. If they need that, name it in \"pass_env\" or "
                 "\"shared\" "
                 "in [nodes]. pass_env = [] says that they do not";
  return tree.find("format") == nullptr && tree["run"].table().find("exact_seed") != nullptr &&
                 std::ranges::any_of(tree["expect"].array(), names_a_bug)
             ? "has no \"format\", so it gets the defaults of today. If release 0.12 or an earlier one has "
               "kept it, add format = 1, and else format = 2"
             : "";
}

/// Among other things, this drops `confidence` and `indifference`, which release 0.1 allowed in [[expect]].
void upgrade_own_keys(Table& tree) {
  tree.erase("format");
  tree.set_missing("inherit_expect", false);
  for (Table* expectation : tree.entries_of("expect")) {
    if (may_be_renamed((*expectation)["absent"].text())) expectation->erase("others");
    for (const char* key : {"confidence", "indifference"}) expectation->erase(key);
  }
}

/// Writes the defaults of format 1 into `tree`, wherever they differ from the current ones. In those
/// releases, the descriptions of known servers did not set `durable`, so a value that is inherited from one
/// is reset to true.
void upgrade_defaults(Table& tree) {
  constexpr std::int64_t kWrites = 10;
  tree.set("format", kFormatOfScenarios);
  spell_out_faults(tree, "wipe", "any");
  std::vector<Table*> with_sides = tree.entries_of("fault");
  if (!tree["network"].table().members.empty())
    std::ranges::copy(tree.table_at("network").entries_of("group"), std::back_inserter(with_sides));
  for (Table* each : with_sides)
    if (Member* const between = each->find("between")) keep_as_pairs(between->node);
  if (tree["nodes"].table().members.empty()) return;
  Table& nodes = tree.table_at("nodes");
  if (nodes.find("durable") == nullptr || nodes["durable"].where.file.starts_with(kFileOfKnownServer))
    nodes.set("durable", true);
  if (!describes_server(tree) || (nodes.find("write") != nullptr && !nodes["write"].is_false()))
    tree.table_at("publish").set_missing("versions", kWrites);
}

void upgrade_http_delays(Table& tree) { spell_out_http_delays(tree, "packet"); }

std::string upgraded_text(const std::string& text, const std::string& file,
                          std::vector<std::string> settings) {
  Table tree = parse_toml(text, file);
  const std::string as_stored = to_toml(tree);
  upgrade_http_delays(tree);
  if (tree.find("format") != nullptr) return to_toml(tree) == as_stored ? text : to_toml(tree);
  std::erase_if(settings,
                [](const std::string& each) { return !each.starts_with("fault.loss.probability="); });
  std::vector<InputProblem> reported_later;
  apply(settings, tree, reported_later);
  upgrade_own_keys(tree);
  upgrade_defaults(tree);
  tree.erase("inherit_expect");
  return to_toml(tree);
}

/// A test that `hearsay keep` saved has `exact_seed`. Releases after 0.7 also write an `absent` expectation
/// into it, so a test without one is older.
bool is_kept_by_release_07(const Table& tree, const Scenario& read) {
  return tree["run"].table().find("exact_seed") != nullptr && !is_regression_test(read);
}

bool extends_from_working_directory(const std::filesystem::path& path, const std::string& extends) {
  std::error_code error;
  return !std::filesystem::exists(path, error) && std::filesystem::is_regular_file(extends, error) &&
         is_yaml(extends);
}

}  // namespace hearsay::scenario
