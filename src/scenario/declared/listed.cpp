#include "scenario/declared/listed.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/text.hpp"
#include "scenario/declared/containers.hpp"
#include "scenario/declared/faults.hpp"
#include "scenario/declared/nodes.hpp"
#include "scenario/declared/requests.hpp"
#include "scenario/declared/tables.hpp"
#include "scenario/parameter_reader.hpp"

namespace hearsay::scenario {
namespace {

/// Adds `key` to `keys`. `of` names what declares the key, such as a fault kind or a protocol. If several of
/// these declare the same key, they share one `ListedKey`, which allows the choices of all of them. Those
/// with the same meaning and default also share one `KeyMeaning`.
void add_to_list(const DeclaredKey& key, std::string_view of, const KeyContext& context,
                 std::vector<ListedKey>& keys) {
  const AllowedValues allowed = key.allowed(context);
  auto same = std::ranges::find(keys, key.name, [](const ListedKey& each) { return each.key.name; });
  if (same == keys.end()) same = keys.insert(same, {key, allowed, {}});
  std::vector<std::string_view>& words = same->allowed.words;
  if (allowed.words.empty()) words.clear();
  for (const std::string_view word : allowed.words)
    if (!words.empty() && !std::ranges::contains(words, word)) words.push_back(word);
  if (!words.empty()) same->allowed.text = listed(words, "or");

  if (key.about.meaning.empty()) return;
  for (KeyMeaning& meaning : same->meanings)
    if (meaning.text == key.about.meaning && meaning.fallback == key.about.fallback) {
      meaning.of += fmt::format(", {}", of);
      return;
    }
  same->meanings.push_back({std::string(of), key.about.meaning, key.about.fallback});
}

}  // namespace

std::vector<ListedTable> listed_tables(const Registry& known) {
  static const ClusterNames members;
  const KeyContext context = {&members, &known};
  std::vector<ListedTable> tables;
  const auto add_table = [&](const KeysOfTable& table) {
    tables.push_back({table.path, table.repeats, {}});
    for (const DeclaredKey& key : table.all)
      add_to_list(key, fmt::format("{}", fmt::join(key.about.only_in, ", ")), context, tables.back().keys);
  };
  const auto add_parameters = [&](const std::vector<Parameter>& parameters, std::string_view of) {
    for (const Parameter& each : parameters) add_to_list(key_of(each), of, context, tables.back().keys);
  };

  add_table(declared<TopKeys>());
  add_table(declared<ClusterKeys>());
  add_table(declared<NetworkKeys>());
  add_table(declared<LatencyGroupKeys>());
  add_table(declared<PublishKeys>());
  add_table(declared<RunKeys>());
  add_table(declared<NodesKeys>());
  add_parameters(known.keys_of_checks, "");
  add_table(declared<NodeGroupKeys>());
  for (DeclaredKey key : declared<NodesKeys>().all) {
    key.about.meaning = key.about.fallback.empty() ? "as in [nodes]; a group that has only \"nodes\" needs it"
                                                   : "as in [nodes]; false takes it away";
    key.about.fallback = "that of [nodes]";
    if (key.about.may_differ) add_to_list(key, "", context, tables.back().keys);
  }
  add_table(declared<ContainerKeys>());
  add_table(declared<MountKeys>());
  add_table(declared<BuildKeys>());
  add_table(declared<RequestKeys>());
  add_table(declared<ClientsKeys>());
  add_table(declared<GossipKeys>());
  for (const Declaration& protocol : known.protocols) add_parameters(protocol.parameters, protocol.name);
  add_table(declared<FaultKeys>());
  for (const FaultKind& kind : known.faults)
    add_parameters(kind.declaration.parameters, kind.declaration.name);
  add_table(declared<WhenKeys>());
  add_table(declared<RampKeys>());
  add_table(declared<ExpectKeys>());
  add_table(declared<SearchKeys>());
  add_table(declared<KnownKeys>());
  return tables;
}

}  // namespace hearsay::scenario
