#include "questions/shrink.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <string_view>
#include <utility>

#include "base/errors.hpp"
#include "base/units.hpp"
#include "checks/kinds.hpp"
#include "questions/chronicle.hpp"
#include "runner/load.hpp"
#include "runner/progress.hpp"
#include "scenario/written.hpp"

namespace hearsay::questions {
namespace {

using measure::Outcome;
using scenario::Scenario;
using scenario::Table;

constexpr Duration kSlower = 3;     // times as much time
constexpr std::int64_t kSeeds = 4;  // seeds to try if a smaller run needs other random numbers

std::string sentence_of(std::string text) {
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text + '.';
}

class Shrinking {
 public:
  Shrinking(runner::Runner& runner, const Scenario& scenario, runner::Listener& listener,
            std::optional<Duration> most)
      : runner_(runner),
        file_(scenario.file),
        command_(scenario.programs.command),
        has_servers_(scenario.programs.server.has_value()),
        tree_(*scenario.written),
        progress_(listener),
        limit_(most) {
    put(tree_, "seed", static_cast<std::int64_t>(scenario.seed));
    tree_.erase("world");
    tree_.erase("expect");  // an expectation may name a fault that is left out
    if (has_servers_) {
      put(section_of(tree_, "cluster"), "nodes", std::int64_t{scenario.cluster.nodes});
      put(publish_of(tree_), "versions", static_cast<std::int64_t>(scenario.publish.versions));
    }
    if (!scenario.programs.command.empty()) return;
    put(tree_, "world", scenario::Text{"sim", {}});
    Table nothing_lost;
    put(nothing_lost, "that", scenario::Text{"lost == 0", {}});
    put(tree_, "expect", scenario::Array{{.where = {}, .value = std::move(nothing_lost)}});
  }

  std::optional<Smallest> run() {
    Chronicle first;
    const auto flaw = run_it(first);
    if (!flaw) return {};
    kind_ = flaw->flaw.kind;
    version_ = flaw->version;
    std::string before;
    while (!is_over() && before != scenario::to_toml(tree_)) {
      before = scenario::to_toml(tree_);
      leave_out_faults();
      if (has_servers_) {
        shrink_servers();
        continue;
      }
      hit_less();
      make_less("publish", "versions");
      publish_less_often();
      go_slower();
      make_less("cluster", "nodes");
    }
    return conclude();
  }

 private:
  bool is_over() { return runner_.interrupted() || limit_.interrupted(); }

  /// Throws InputError.
  Scenario loaded(const Table& tree) const {
    Scenario scenario = runner::load_text(scenario::to_toml(tree), file_, {});
    scenario.programs.command = command_;
    scenario.programs.logs.clear();  // they belong to the run that the user made
    return scenario;
  }

  static std::string size_of(const Scenario& scenario) {
    return fmt::format("{} nodes and {} versions", scenario.cluster.nodes, scenario.publish.versions);
  }

  static void put(Table& table, const std::string& key, decltype(scenario::Node::value) value) {
    table.put({.key = key, .where = {}, .node = {.where = {}, .value = std::move(value)}});
  }

  static Table* table_of(Table& tree, std::string_view name) {
    scenario::Member* member = tree.find(name);
    return member == nullptr ? nullptr : std::get_if<Table>(&member->node.value);
  }

  /// A table that a scenario may lack.
  static Table& section_of(Table& tree, const std::string& name) {
    if (table_of(tree, name) == nullptr) put(tree, name, Table{});
    return *table_of(tree, name);
  }

  static Table& publish_of(Table& tree) { return section_of(tree, "publish"); }

  static scenario::Array* faults_of(Table& tree) {
    scenario::Member* member = tree.find("fault");
    return member == nullptr ? nullptr : std::get_if<scenario::Array>(&member->node.value);
  }

  static Table& fault_of(Table& tree, std::size_t number) {
    return std::get<Table>((*faults_of(tree))[number].value);
  }

  std::size_t count_faults() {
    const scenario::Array* faults = faults_of(tree_);
    return faults == nullptr ? 0 : faults->size();
  }

  /// Continues with the first of these smaller scenarios that fails in the same way. Returns its index, or
  /// the number of scenarios if there is none. Runs several in parallel, so some runs may be unnecessary.
  std::size_t take_first(std::vector<Table> smaller) {
    std::vector<Scenario> scenarios;
    std::vector<std::size_t> indices;  // in `smaller`
    for (std::size_t i = 0; i < smaller.size() && !is_over(); ++i) {
      std::optional<Scenario> scenario = scenario_of(smaller[i]);
      if (!scenario) continue;
      scenarios.push_back(*std::move(scenario));
      indices.push_back(i);
    }
    const auto tell_progress = [&](std::size_t done) {
      progress_.say(fmt::format("run {}; {} still fail; this step: up to {} more", runs_ + 1, size_,
                                stopwatch_.time_for(scenarios.size() - done, runs_)));
    };
    std::size_t taken = smaller.size();
    const auto take = [&](std::size_t i, const runner::Runs& run) {
      ++runs_;
      tell_progress(i + 1);
      const Outcome* const outcome = runner::outcome_unless_refused(run);  // it may need real time
      const auto flaw = outcome == nullptr ? std::nullopt : flaw_of(*outcome);
      if (!flaw || flaw->flaw.kind != kind_) return true;
      taken = indices[i];
      tree_ = std::move(smaller[taken]);
      version_ = flaw->version;
      size_ = size_of(scenarios[i]);
      return false;
    };
    tell_progress(0);
    runner_.run_each(scenarios, take, limit_);
    return taken;
  }

  /// Nothing if the scenario is not valid, or the same as the present one.
  std::optional<Scenario> scenario_of(const Table& tree) const {
    if (scenario::to_toml(tree) == scenario::to_toml(tree_)) return {};
    try {
      return loaded(tree);
    } catch (const InputError&) {
      return {};
    }
  }

  std::optional<measure::Finding> run_it(Chronicle& chronicle) {
    const Scenario scenario = loaded(tree_);
    size_ = size_of(scenario);
    ++runs_;
    return flaw_of(runner::run_once(runner_, scenario, &chronicle));
  }

  void leave_out_faults() {
    for (std::size_t first = 0; first < count_faults();) {
      std::vector<Table> smaller;
      for (std::size_t i = first; i < count_faults(); ++i) {
        smaller.push_back(tree_);
        scenario::Array& faults = *faults_of(smaller.back());
        faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(i));
      }
      first += take_first(std::move(smaller));
    }
  }

  /// Makes each fault open at once, and hit with certainty but only a few times.
  void hit_less() {
    for (std::size_t i = 0; i < count_faults(); ++i) {
      std::vector<Table> smaller = {tree_};
      fault_of(smaller[0], i).erase("at");
      take_first(std::exchange(smaller, {}));
      const scenario::Member* written = fault_of(tree_, i).find("limit");
      const auto* const now = written == nullptr ? nullptr : written->node.as<std::int64_t>();
      for (const std::int64_t limit : {1, 2, 3, 5, 10}) {
        if (now != nullptr && limit >= *now) break;
        smaller.push_back(tree_);
        Table& fault = fault_of(smaller.back(), i);
        if (fault.find("probability") != nullptr) put(fault, "probability", 1.0);
        put(fault, "limit", limit);
      }
      take_first(std::move(smaller));
    }
  }

  /// Lowers a number of the scenario as far as possible. With fewer nodes, the failure may need another seed,
  /// and fewer hits.
  void make_less(const char* table, const char* key) {
    const scenario::Member* member =
        table_of(tree_, table) == nullptr ? nullptr : table_of(tree_, table)->find(key);
    const auto* now = member == nullptr ? nullptr : member->node.as<std::int64_t>();
    if (now == nullptr) return;
    const std::int64_t seeds = std::string_view(key) == "nodes" ? kSeeds : 1;
    const std::int64_t seed = *tree_.find("seed")->node.as<std::int64_t>();
    std::vector<Table> smaller;
    for (const std::int64_t less : {1, 2, 3, 4, 5, 7, 10, 15, 20, 30, 50, 100, 300, 1'000, 10'000})
      for (std::int64_t i = 0; i < seeds && less < *now; ++i) {
        smaller.push_back(tree_);
        put(smaller.back(), "seed", seed + i);
        put(*table_of(smaller.back(), table), key, less);
        if (seeds == 1 || count_faults() == 0) continue;
        smaller.push_back(smaller.back());
        for (scenario::Node& fault : *faults_of(smaller.back()))
          if (Table& rule = std::get<Table>(fault.value); rule.find("limit") != nullptr)
            put(rule, "limit", std::int64_t{1});
      }
    take_first(std::move(smaller));
  }

  /// Publishes few versions, the last of them at the time of the lost one, since the failure may depend on
  /// that time. Also tries other seeds, which send the versions to other nodes.
  void publish_less_often() {
    const Scenario scenario = loaded(tree_);
    const Duration lost = scenario.publish.interval * version_;
    std::vector<Table> smaller;
    for (const std::int64_t less : {1, 2, 3})
      for (std::uint64_t seed = scenario.seed; seed < scenario.seed + kSeeds && less < version_; ++seed) {
        smaller.push_back(tree_);
        put(smaller.back(), "seed", static_cast<std::int64_t>(seed));
        put(publish_of(smaller.back()), "versions", less);
        put(publish_of(smaller.back()), "interval", scenario::Text{format_duration(lost / less), {}});
      }
    take_first(std::move(smaller));
  }

  static void slow_down(Table& table, const std::string& key) {
    const scenario::Member* member = table.find(key);
    const auto* text = member == nullptr ? nullptr : member->node.as<scenario::Text>();
    const auto time = text == nullptr ? std::nullopt : parse_duration(text->text);
    if (time) put(table, key, scenario::Text{format_duration(kSlower * *time), {}});
  }

  /// Publishes few versions, and leaves more time for each. Some failures need that: a node must know a
  /// version for some time before a kill shows that it forgets everything.
  void go_slower() {
    const scenario::Publish publish = loaded(tree_).publish;
    const Duration end = kSlower * publish.interval * static_cast<Duration>(publish.versions);
    std::vector<Table> smaller;
    for (const std::int64_t less : {1, 2, 3}) {
      if (publish.versions <= 3) return;
      smaller.push_back(tree_);
      Table& own = publish_of(smaller.back());
      put(own, "versions", less);
      put(own, "interval", scenario::Text{format_duration(end / less), {}});
      for (std::size_t i = 0; i < count_faults(); ++i)
        for (const char* key : {"at", "every"}) slow_down(fault_of(smaller.back(), i), key);
    }
    take_first(std::move(smaller));
  }

  // ---- Servers. Their runs are dear, and a few of their packets tell nothing, so they get other steps.

  void shrink_servers() {
    use_fewer_servers();
    write_less();
    publish_less_often();
    for (std::size_t i = 0; i < count_faults(); ++i)
      for (const char* key : {"for", "restart_after"})
        while (halve(i, key)) continue;
  }

  /// A fault that names a node which is gone hits the last node instead, and a partition cuts that one off.
  void use_fewer_servers() {
    std::vector<Table> smaller;
    for (std::int64_t nodes = 2; nodes < loaded(tree_).cluster.nodes; nodes += (nodes + 1) / 2) {
      Table& tree = smaller.emplace_back(tree_);
      put(section_of(tree, "cluster"), "nodes", nodes);
      for (std::size_t i = 0; i < count_faults() && !scenario_of(tree); ++i) {
        Table& fault = fault_of(tree, i);
        if (fault.find("between") != nullptr)
          put(fault, "between", scenario::Array{{{}, nodes - 1}, {{}, scenario::Text{"*", {}}}});
        for (const char* key : {"nodes", "from", "to"})
          if (const scenario::Text* text = fault.find_text(key);
              fault.find(key) != nullptr && (text == nullptr || text->text != "*"))
            put(fault, key, nodes - 1);
      }
    }
    take_first(std::move(smaller));
  }

  /// Finds the least number of versions, which often is the size of some buffer in the server.
  void write_less() {
    constexpr std::int64_t kFew = 3;
    const auto versions = [this] { return static_cast<std::int64_t>(loaded(tree_).publish.versions); };
    while (!is_over() && passing_versions_ + 1 < versions()) {
      const std::int64_t less =
          passing_versions_ < kFew ? passing_versions_ + 1 : (passing_versions_ + versions()) / 2;
      std::vector<Table> smaller = {tree_};
      put(publish_of(smaller[0]), "versions", less);
      if (less == 0) publish_of(smaller[0]).erase("interval");
      if (take_first(std::move(smaller)) > 0) passing_versions_ = less;
    }
  }

  /// Halves a time of a fault, to whole seconds. Returns whether the failure remains.
  bool halve(std::size_t fault, const std::string& key) {
    const scenario::Text* text = fault_of(tree_, fault).find_text(key);
    const Duration half =
        (text == nullptr ? 0 : parse_duration(text->text).value_or(0)) / 2 / kSecond * kSecond;
    if (half == 0) return false;
    std::vector<Table> smaller = {tree_};
    put(fault_of(smaller[0], fault), key, scenario::Text{format_duration(half), {}});
    return take_first(std::move(smaller)) == 0;
  }

  std::optional<Smallest> conclude() {
    Chronicle chronicle;
    const auto flaw = run_it(chronicle);
    if (!flaw || runner_.interrupted()) return {};
    const std::string toml = scenario::to_toml(tree_);
    std::vector<std::string> story = chronicle.story(loaded(tree_), *flaw);
    std::string end = sentence_of(flaw->text);
    if (!flaw->flaw.should.empty()) end += ' ' + sentence_of(flaw->flaw.should);
    for (std::string& line : Chronicle::paragraph(end)) story.push_back(std::move(line));
    if (is_over()) story.emplace_back("The time ran out. `hearsay shrink` may find a smaller run.");
    return Smallest{toml, std::move(story), runs_};
  }

  runner::Runner& runner_;
  std::string file_;
  std::string command_;  // of the program, as the shell gets it
  bool has_servers_;
  std::int64_t passing_versions_ = -1;  // of servers: with so few, the failure was gone
  Table tree_;
  std::string kind_;     // of the flaw that must remain
  Version version_ = 0;  // the lost version; 0: the failure is another one
  std::uint32_t runs_ = 0;
  std::string size_;
  runner::Stopwatch stopwatch_;
  runner::ProgressLine progress_;
  runner::TimeLimit limit_;  // even a small run may take minutes if its nodes never stop sending
};

}  // namespace

std::optional<measure::Finding> flaw_of(const Outcome& outcome) {
  if (const auto& programs = outcome.programs) {
    if (const auto all = checks::failures_in(*programs); !all.empty()) return all.front();
    return {};
  }
  for (const measure::VersionRecord& version : outcome.versions)
    if (version.end == measure::End::lost)
      return measure::Finding{.text = fmt::format("version {} reaches {} of {} nodes", version.version,
                                                  version.holding, version.required)};
  return {};
}

std::optional<Smallest> shrink(runner::Runner& runner, const Scenario& scenario, runner::Listener& listener,
                               std::optional<Duration> most) {
  return Shrinking(runner, scenario, listener, most).run();
}

}  // namespace hearsay::questions
