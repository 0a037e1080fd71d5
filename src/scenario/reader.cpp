#include "scenario/reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"
#include "scenario/cluster_reader.hpp"
#include "scenario/container_reader.hpp"
#include "scenario/declared/tables.hpp"
#include "scenario/default_writes.hpp"
#include "scenario/expectation_reader.hpp"
#include "scenario/fault_defaults.hpp"
#include "scenario/fault_reader.hpp"
#include "scenario/fields.hpp"
#include "scenario/gossip_reader.hpp"
#include "scenario/groups.hpp"
#include "scenario/included.hpp"
#include "scenario/load.hpp"
#include "scenario/mount_date.hpp"
#include "scenario/network_reader.hpp"
#include "scenario/phase.hpp"
#include "scenario/programs_reader.hpp"
#include "scenario/search_reader.hpp"
#include "scenario/secret_references.hpp"
#include "scenario/server_reader.hpp"
#include "scenario/settings.hpp"
#include "scenario/toml.hpp"
#include "scenario/window_reader.hpp"
#include "scenario/written.hpp"

namespace hearsay::scenario {
namespace {

std::string default_name(const std::filesystem::path& file) { return file.stem().string(); }

/// Reads a merged tree into a `Scenario`, one table at a time. Each table is validated against the valid
/// parts of the earlier ones.
class ScenarioReader {
 public:
  ScenarioReader(Table& tree, const std::string& file, const Registry& known,
                 std::vector<InputProblem>& problems)
      : known_(known),
        problems_(problems),
        top_(tree, {file}, "", problems),
        has_servers_(describes_server(tree)) {
    scenario_.missing_secrets = reveal_secrets(tree);
    resolve_date(tree);
    scenario_.file = file;
    scenario_.name = default_name(file);
  }

  Scenario read() {
    top_.read(keys_.name, scenario_.name);
    top_.read(keys_.seed, scenario_.seed);
    std::int64_t format = 0;
    top_.read(keys_.format, format);
    if (const Member* late = top_.take(keys_.inherit_expect))
      top_.refuse(*late, "works only in a scenario file");
    top_.read(keys_.world, scenario_.world, context_);
    scenario_.cluster = read_cluster(section(keys_.cluster), members_, problems_, has_servers_);
    scenario_.programs = read_programs(section(keys_.nodes), top_, known_, members_, problems_);
    scenario_.cluster.groups = members_.groups;
    scenario_.network = read_network(section(keys_.network), members_, problems_);
    if (scenario_.programs.server) take_defaults_of_servers();
    const Member* nodes = top_.find("nodes");
    const bool has_programs = nodes != nullptr && nodes->node.is<Table>();
    if (has_programs)
      scenario_.world = "processes";
    else
      scenario_.gossip = read_gossip(section(keys_.gossip), known_, members_);
    read_publish(section(keys_.publish));
    if (has_programs) check_programs(scenario_, top_, problems_);
    read_run(section(keys_.run));
    // A file that Hearsay has written has `format`. A kept test from before that key has only `exact_seed`.
    scenario_.publish.has_planned_versions = !scenario_.publish.has_default_versions &&
                                             (top_.find("format") != nullptr || scenario_.run.exact_seed);
    if (has_programs) plan_default_writes();
    read_steps(schedule(), problems_);
    scenario_.clients = read_clients(section(keys_.clients), scenario_, top_, known_);
    read_expectations();
    if (has_programs) expect_of_programs(scenario_, known_, top_.find("nodes")->node.where);
    scenario_.search = read_search(section(keys_.search), top_, known_, problems_);
    for (const Expectation& each : scenario_.expectations)
      if (each.condition.metric == MetricId::signature) scenario_.search.known.erase(each.condition.field);
    weaken_other_expectations();
    top_.finish();
    set_seed(scenario_, scenario_.seed);
    return std::move(scenario_);
  }

 private:
  /// Returns the fields of the top-level table `key`. A missing table is treated as empty, and located at the
  /// file as a whole.
  Fields section(const DeclaredKey& key) {
    const std::string_view name = key.name;
    Member* member = top_.take(key);
    Table* table = member != nullptr ? std::get_if<Table>(&member->node.value) : nullptr;
    if (member != nullptr && table == nullptr) {
      const bool is_number = name == "nodes" && member->node.is<std::int64_t>();
      top_.refuse(*member,
                  fmt::format("must be a table, written [{}], not {}{}", name, describe(member->node),
                              is_number ? "; did you mean \"cluster.nodes\"?" : ""));
    }
    return {table != nullptr ? *table : empty_, member != nullptr ? member->node.where : top_.where(),
            fmt::format(" in [{}]", name), problems_};
  }

  /// Chooses the default number of writes so that clients write until all faults have ended. That needs the
  /// faults, so this reads them provisionally. The default end of a fault depends on the number of writes in
  /// turn, so the caller reads the faults again afterwards.
  void plan_default_writes() {
    if (!scenario_.publish.has_default_versions || scenario_.publish.versions == 0 || !problems_.empty())
      return;
    std::vector<InputProblem> later;
    read_steps({.opens = scenario_.run.warmup}, later);
    const Member* const publish = top_.find("publish");
    if (!later.empty()) return;
    const Member* const interval = publish != nullptr ? publish->node.table().find("interval") : nullptr;
    const PublishConfig planned = writes_for_faults(scenario_, interval != nullptr);
    if (planned.versions <= kMaxVersions || interval == nullptr)
      scenario_.publish = planned;
    else
      problems_.push_back(
          {interval->node.where,
           fmt::format(
               R"(with this "interval", clients would make {} writes until the last fault has ended, but the limit is {}; raise it, or set "versions")",
               planned.versions, kMaxVersions)});
  }

  /// Reads the [[fault]] tables. Only faults may select nodes by a role such as "primary", so the roles are
  /// added only to a local copy of `members_`. If a fault runs an action that requires a role, that role is
  /// copied to `Fault::role`.
  void read_steps(const RunSchedule& times, std::vector<InputProblem>& problems) {
    const Server server = scenario_.programs.server.value_or(Server());
    ClusterNames members = members_;
    members.roles = roles_of(scenario_.programs);
    scenario_.faults = read_faults(top_.tables(keys_.fault), FaultContext{known_, members, times}, problems);
    for (Fault& fault : scenario_.faults) {
      // Unlike built-in nodes, programs have a disk, so by default they keep their state when they are
      // killed.
      if (!scenario_.programs.command.empty() && fault.has("state") && fault.written.find("state") == nullptr)
        fault.parameters["state"] = "keep";
      if (fault.effect == Effect::requests && fault.has("do"))
        if (const auto action = server.actions.find(fault.get<std::string>("do"));
            action != server.actions.end())
          fault.role = action->second.role;
    }
  }

  void read_expectations() {
    for (Node& node : top_.tables(keys_.expect)) try {
        Expectation& read =
            scenario_.expectations.emplace_back(read_expectation(node, names_of_phases(), problems_));
        if (!read.that.empty() && read.condition.metric != MetricId::signature)
          read.condition = parse_condition(read.that, read.where, names(scenario_.faults), known_.metrics);
      } catch (const InputError& error) {
        problems_.append_range(error.problems());
      }
  }

  /// An expectation with `absent` demands that no finding has a certain signature. If it also has others =
  /// "warn", only that signature may fail the run, so this downgrades the other expectations to warnings. The
  /// signature of a violated bound is the text of its expectation. So an expectation whose text equals the
  /// `absent` signature is not downgraded.
  void weaken_other_expectations() {
    const auto own = std::ranges::find(scenario_.expectations, true, &Expectation::others_warn);
    if (own == scenario_.expectations.end()) return;
    for (Expectation& each : scenario_.expectations)
      if (each.condition.metric != MetricId::signature && each.that != own->condition.field)
        each.is_weakened = std::exchange(each.severity, Severity::warn) == Severity::fail;
  }

  void take_defaults_of_servers() {
    if (!scenario_.network.latency)
      scenario_.network.latency = {.low = kMillisecond, .high = 5 * kMillisecond};
    const Server& server = scenario_.programs.server.value();
    if (!server.write) scenario_.publish.versions = 0;
    if (server.members || !server.write) scenario_.run.length = 60 * kSecond;
    const auto holds_nothing = [](const Server* each) { return !each->read; };
    // A node without a `read` request never shows a write. It counts as down, so a commit must require only
    // the nodes that are up.
    if (server.read && std::ranges::any_of(servers_in(scenario_.programs), holds_nothing))
      scenario_.cluster.commit = CommitRule::alive;
  }

  void read_run(Fields fields) {
    RunConfig& run = scenario_.run;
    const auto& keys = declared<RunKeys>();
    if (fields.read(keys.length, run.length) && !has_servers_)
      fields.refuse(*fields.find("length"), "is only for servers; other runs end with their last version");
    if (fields.read(keys.age, run.age) && !has_servers_)
      fields.refuse(*fields.find("age"), "is only for servers");
    fields.read(keys.repeat, run.repeat);
    if (std::string bounds; fields.read(keys.bounds, bounds)) run.uses_measured_rate = bounds == "measured";
    if (fields.read(keys.first_runs, run.first_runs) && scenario_.programs.command.empty())
      fields.refuse(*fields.find("first_runs"),
                    "needs [nodes]: built-in nodes make all runs of a check at once");
    fields.read(keys.exact_seed, run.exact_seed);
    if (fields.read(keys.stretch, run.stretch) && !run.exact_seed)
      fields.refuse(*fields.find("stretch"),
                    "needs \"exact_seed\", the seed of the run with the faults as they are written");
    const bool warmup = fields.read(keys.warmup, run.warmup);
    const bool settle = fields.read(keys.settle, run.settle);
    if (extent_known_ && (warmup || settle)) check_run(fields);
    fields.finish();
  }

  /// Reports an error unless there is time for faults between the warmup at the start of the run and the
  /// settle phase at its end.
  void check_run(const Fields& fields) {
    const Tick over = settles_from(scenario_) + scenario_.run.settle;
    if (scenario_.run.warmup + scenario_.run.settle < over) return;
    problems_.push_back(
        {fields.where(),
         fmt::format("\"warmup\" and \"settle\" in [run] leave no time for faults: their sum must be less "
                     "than {}, not {}",
                     format_duration(over), format_duration(scenario_.run.warmup + scenario_.run.settle))});
  }

  void read_publish(Fields fields) {
    PublishConfig& publish = scenario_.publish;
    const std::size_t before = problems_.size();
    const std::optional<Server>& server = scenario_.programs.server;
    const auto& keys = declared<PublishKeys>();
    if (server && has_other_checks(*server))
      fields.read_as(keys.versions, whole_number(0, kMaxVersions, 20), publish.versions);
    else
      fields.read(keys.versions, publish.versions);
    publish.has_default_versions = fields.find("versions") == nullptr && !known_.endless;
    fields.read(keys.interval, publish.interval, context_);
    if (fields.read(keys.extra, publish.extra) && !scenario_.programs.command.empty())
      problems_.push_back(
          {fields.find("extra")->node.where, R"("extra" in [publish] needs built-in nodes; remove it)"});
    fields.read(keys.deadline, publish.deadline);
    fields.read(keys.retry, publish.retry);
    if (known_.endless)
      publish.versions = kEndless;
    else if (problems_.size() == before)
      check_extent(fields);
    if (scenario_.gossip.has("fanout"))
      publish.fanout = static_cast<std::uint32_t>(scenario_.gossip.get<std::uint64_t>("fanout"));
    publish.fanout = std::min(publish.fanout, members_.nodes.value_or(kMaxNodes));
    fields.read(keys.fanout, publish.fanout, context_);
    read_writes(fields);
    fields.finish();
  }

  /// Reads `keys`, `entries` and `writers`, which make each version update keys of a key-value map. Nodes
  /// write such versions themselves, so `fanout` and `retry`, which configure the initiator, are then
  /// rejected.
  void read_writes(Fields& fields) {
    PublishConfig& publish = scenario_.publish;
    const auto& keys = declared<PublishKeys>();
    fields.read(keys.keys, publish.keys);
    if (scenario_.programs.owned) publish.keys = std::max(publish.keys, members_.nodes.value_or(1));
    const bool wrong = fields.take(keys.entries) != nullptr &&
                       !fields.read_as(keys.entries, whole_number(0, publish.keys, 1), publish.entries);
    fields.read(keys.writers, publish.writers, context_);
    const bool writes = publish.entries > 0;
    for (const char* key : {"keys", "writers"})
      if (const Member* member = fields.find(key);
          member != nullptr && !writes && !wrong && !(is_map(scenario_) && member->key == "keys"))
        fields.refuse(*member, scenario_.programs.server && member->key == "keys"
                                   ? "needs a map: a \"write\" with {key} in [nodes]"
                                   : "needs \"entries\", the number of keys that each version writes");
    for (const char* key : {"fanout", "retry"})
      if (const Member* member = fields.find(key); member != nullptr && writes)
        fields.refuse(*member,
                      "cannot be combined with \"entries\": nodes write these versions, not the initiator");
  }

  void check_extent(const Fields& fields) {
    const Tick last = last_deadline(scenario_);
    if (last <= kLongest) {
      extent_known_ = true;
    } else {
      problems_.push_back(
          {fields.where(), fmt::format("versions * interval + deadline must be at most {}, not {}",
                                       format_duration(kLongest), format_duration(last))});
    }
  }

  std::vector<std::string> names_of_phases() const {
    std::vector<std::string> names;
    for (Phase& phase : phases(scenario_)) names.push_back(std::move(phase.name));
    return names;
  }

  /// Returns the schedule of the run, or one without limits if [publish] has errors.
  RunSchedule schedule() const {
    return extent_known_ || known_.endless ? schedule_of(scenario_) : RunSchedule{};
  }

  const Registry& known_;
  std::vector<InputProblem>& problems_;
  Fields top_;
  bool has_servers_;
  Table empty_;
  Scenario scenario_;
  ClusterNames members_;
  const TopKeys& keys_ = declared<TopKeys>();
  const KeyContext context_ = {&members_, &known_};
  bool extent_known_ = false;
};

void apply(const std::vector<std::string>& settings, Table& tree, const Registry& known,
           std::vector<InputProblem>& problems) {
  scenario::apply(settings, tree, problems);
  drop_inapplicable_parameters(tree, known);
  decode_latin1(tree, problems);
}

/// Removes the entries of [nodes.values] and [nodes.knobs] that come from an extended file, and whose
/// placeholder is never used. An unused entry is allowed only if it is inherited. Once all files are merged
/// into one, it would no longer count as inherited, and would be an error.
void drop_unused_values(Table& tree, const std::string& file, const Registry& known) {
  Member* const nodes = tree.find("nodes");
  if (nodes == nullptr || !nodes->node.is<Table>()) return;
  Table read = tree;
  std::vector<InputProblem> ignored;
  ScenarioReader(read, file, known, ignored).read();
  for (const char* const key : {"knobs", "values"})
    if (const Member* const used = read["nodes"].table().find(key))
      std::get<Table>(nodes->node.value).put(*used);
}

/// Calls `Registry::complete_images` if the description has images. Only [nodes] and [cluster] must be valid
/// at this point, since the other tables may depend on the keys that the call adds.
std::vector<std::string> complete_images(Table& tree, const std::string& file, const Registry& known) {
  if (known.complete_images == nullptr || !has_images(tree["nodes"].table())) return {};
  Table part;
  for (const char* const key : {"cluster", "nodes", "expect"})
    if (const Member* const member = tree.find(key)) part.put(*member);
  std::vector<InputProblem> problems;
  const Scenario with_expectations = ScenarioReader(part, file, known, problems).read();
  part.erase("expect");
  problems.clear();
  ScenarioReader(part, file, known, problems).read();
  if (!problems.empty()) throw InputError(std::move(problems));
  return known.complete_images(tree, with_expectations);
}

}  // namespace

Scenario read_tree(Table tree, const std::string& file, const Registry& known,
                   const std::vector<std::string>& settings) {
  std::vector<InputProblem> problems;
  apply(settings, tree, known, problems);
  std::vector<std::string> caveats;
  if (problems.empty()) caveats = complete_images(tree, file, known);
  Scenario scenario = ScenarioReader(tree, file, known, problems).read();
  scenario.caveats = std::move(caveats);
  if (!problems.empty()) throw InputError(std::move(problems));
  scenario.written = std::make_shared<const Table>(std::move(tree));
  return scenario;
}

Scenario read(const std::filesystem::path& path, const Registry& known,
              const std::vector<std::string>& settings, std::string_view beneath) {
  Table tree = parse_toml(beneath, "the environment");
  LoadedFiles loaded = load(path, known);
  drop_inapplicable_parameters(tree, loaded.tree, known);
  merge(tree, std::move(loaded.tree));
  Scenario scenario = read_tree(std::move(tree), path.string(), known, settings);
  for (const std::filesystem::path& file : loaded.files) scenario.files.push_back(file.string());
  return scenario;
}

std::string effective_toml(const std::filesystem::path& path, const Registry& known,
                           const std::vector<std::string>& settings, const std::optional<std::string>& text) {
  Table tree = text ? parse_toml(*text, path.string()) : load(path, known).tree;
  std::vector<InputProblem> problems;
  apply(settings, tree, known, problems);
  if (!problems.empty()) throw InputError(std::move(problems));
  complete_images(tree, path.string(), known);
  drop_unused_values(tree, path.string(), known);
  const Member* world = tree.find("world");
  // `world` has no effect on programs.
  if (world != nullptr && is_setting(world->node.where) && tree.find("nodes") != nullptr) tree.erase("world");
  if (tree.find("name") == nullptr) tree.set_text("name", default_name(path), {path.string()});
  spell_out_http_delays(tree);
  return to_toml(tree.set("format", kFormatOfScenarios));
}

Scenario read_text(std::string_view text, const std::string& file, const Registry& known,
                   const std::vector<std::string>& settings) {
  Table tree = parse_toml(text, file);
  if (const Member* extends = tree.find("extends")) {
    fail(extends->where, "\"extends\" works only in a scenario file");
  }
  return read_tree(std::move(tree), file, known, settings);
}

std::vector<Fault> read_faults(Array& rules, const Scenario& scenario, const Registry& known) {
  std::vector<InputProblem> problems;
  const ClusterNames members{scenario.cluster.nodes, scenario.cluster.groups};
  const RunSchedule schedule = schedule_of(scenario);
  std::vector<Fault> faults = read_faults(rules, FaultContext{known, members, schedule}, problems);
  if (!problems.empty()) throw InputError(std::move(problems));
  Scenario with_them;
  with_them.faults = std::move(faults);
  set_seed(with_them, scenario.seed);
  return std::move(with_them.faults);
}

}  // namespace hearsay::scenario
