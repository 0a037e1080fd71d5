#include "scenario/fault_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/apart.hpp"
#include "scenario/declared/faults.hpp"
#include "scenario/fields.hpp"
#include "scenario/parameter_reader.hpp"
#include "scenario/pattern.hpp"
#include "scenario/phase.hpp"
#include "scenario/ramp_reader.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

/// Returns how errors refer to a fault: `fault "wifi"`, or by its position from 1, as in `fault 2`.
std::string title_of(const Table& table, std::size_t index) {
  const std::string& name = table["name"].text();
  return name.empty() ? fmt::format("fault {}", index + 1) : "fault " + quote(name);
}

/// Reads one [[fault]].
class FaultReader {
 public:
  FaultReader(Table& table, const Location& where, const std::string& title, const FaultContext& context,
              std::vector<InputProblem>& problems)
      : table_(table),
        title_(title),
        context_(context),
        problems_(problems),
        fields_(table, where, " in " + title, problems) {
    fault_.where = where;
  }

  Fault read() {
    const std::size_t before = problems_.size();
    fields_.read(keys_.name, fault_.name);
    fields_.require(keys_.kind, fault_.kind, {&context_.members, &context_.known});
    refuse_names_of_phases();
    const auto kind = std::ranges::find(context_.known.faults, fault_.kind, &FaultKind::name);
    if (kind == context_.known.faults.end()) {
      read_window(true);
      fields_.accept_others();
    } else {
      const bool is_momentary = !kind->momentary_with.empty() && table_.find(kind->momentary_with) != nullptr;
      const bool lasts = kind->lasting && !is_momentary;
      fault_.effect = is_momentary ? kind->momentary_effect : kind->effect;
      fault_.is_on_messages = kind->on_messages;
      fault_.traits_of = kind->traits;
      find_ramp(*kind);
      read_parameters(kind->declaration);
      fault_.is_uniform = kind->is_uniform && !fault_.traits().is_selective;
      read_selectors(*kind);
      read_traffic_filter(*kind);
      read_window(lasts);
      for (const std::string_view end : {"for", "until"})
        if (!lasts)
          refuse_key(end,
                     (is_momentary ? quote(kind->momentary_with) : fault_.kind) + " acts at one moment" +
                         advice_for(end, fields_.known()),
                     "\"at\" and \"every\"");
      read_when();
      fields_.read(keys_.limit, fault_.limit);
      fields_.read(keys_.optional, fault_.is_optional);
      if (!kind->ramps.empty()) fields_.take(keys_.ramp);
    }
    fields_.finish();
    fault_.written = table_;
    if (problems_.size() == before && kind->check != nullptr)
      for (const ParameterConflict& misfit : kind->check(fault_)) refuse(misfit);
    fault_.changes_cluster =
        problems_.size() == before && kind->changes_cluster != nullptr && kind->changes_cluster(fault_);
    return std::move(fault_);
  }

 private:
  void refuse(const ParameterConflict& misfit) {
    if (const Member* member = table_.find(misfit.key))
      fields_.refuse(*member, misfit.why, misfit.allowed);
    else
      problems_.push_back({fault_.where, fmt::format("{} {}", title_, misfit.why), misfit.allowed});
  }

  /// Rejects a fault that is called "warmup" or "settle" if [run] defines a phase with that name. The key
  /// `during` of an expectation names a phase or a fault, and would be ambiguous. A fault may always have the
  /// name of its own kind, because that is the default. For the fault kind "settle" this is harmless, because
  /// a scenario with such a fault cannot use `during`.
  void refuse_names_of_phases() {
    const bool warmup = fault_.name == kWarmup && context_.schedule.opens > 0;
    const bool settle = fault_.name == kSettle && context_.schedule.closes != kNever;
    if ((warmup || settle) && fault_.name != fault_.kind)
      fields_.refuse(*fields_.find("name"), "is already the name of a phase in [run]", "another name");
  }

  /// Reads the key `ramp`, which changes one parameter gradually over time. Call this before
  /// `read_parameters`, which rejects a constant value for that parameter.
  void find_ramp(const FaultKind& kind) {
    if (table_.find("ramp") == nullptr) return;
    if (kind.ramps.empty())
      refuse_key("ramp", fault_.kind + " has no parameter that can ramp", "no ramp");
    else
      fault_.ramp = read_ramp(fields_, kind, title_, problems_);
  }

  void read_parameters(const Declaration& declaration) {
    for (const Parameter& parameter : declaration.parameters) {
      if (fault_.ramps(parameter.name)) {
        if (const Member* member = fields_.take(key_of(parameter)))
          fields_.refuse(*member, "is already set by \"ramp\": remove one of them",
                         fmt::format("one of {} and \"ramp\"", quote(parameter.name)));
      } else if (!parameter.certain_with.empty() && table_.find(parameter.certain_with) != nullptr &&
                 table_.find(parameter.name) == nullptr) {
        fields_.take(key_of(parameter));
        fault_.parameters.emplace(parameter.name, 1.0);
      } else {
        read_parameter(parameter, context_.members, fields_, fault_);
      }
    }
  }

  void read_selectors(const FaultKind& kind) {
    if (kind.on_messages && kind.on_links) {
      fields_.read(keys_.from, fault_.from, {&context_.members, &context_.known});
      fields_.read(keys_.to, fault_.to, {&context_.members, &context_.known});
    } else {
      const std::string why =
          fault_.kind + (kind.on_messages ? " uses \"between\" instead" : " acts on nodes, not on messages");
      const std::string allowed = kind.on_messages ? "\"between\"" : "\"nodes\"";
      // Some kinds on nodes declare a parameter with one of these names.
      for (const std::string_view key : {"from", "to"})
        if (!fields_.is_known(key)) refuse_key(key, why, allowed);
    }
  }

  // Reads `protocol`, `port` and `opened_by`, which select the traffic of servers.
  void read_traffic_filter(const FaultKind& kind) {
    if (!kind.on_messages) {
      for (const std::string_view key : {"protocol", "port", "opened_by"})
        if (!fields_.is_known(key))
          refuse_key(key, fault_.kind + " acts on nodes, not on messages", "\"nodes\"");
      return;
    }
    fields_.read(keys_.protocol, fault_.protocol);
    fields_.read(keys_.port, fault_.port);
    fields_.read(keys_.opened_by, fault_.opened_by, {&context_.members, &context_.known});
  }

  void read_when() {
    Member* member = fields_.take(keys_.when);
    if (member == nullptr) return;
    Table* table = std::get_if<Table>(&member->node.value);
    if (table == nullptr) return fields_.refuse(*member, mismatch(keys_.when.allowed({}).text, member->node));
    Fields fields(*table, member->node.where, " in \"when\" of " + title_, problems_);
    const ClusterNames without_roles = {context_.members.nodes, context_.members.groups};
    const auto& keys = declared<WhenKeys>();
    LogTrigger& when = fault_.when.emplace();
    fields.require(keys.log, when.log);
    fields.read(keys.on, when.on, {&without_roles});
    fields.read(keys.after, when.after);
    fields.read(keys.within, when.within);
    fields.finish();
    refuse_key("until", "with \"when\", only the run tells when it starts", "\"for\"");
  }

  void read_window(bool lasting) {
    const RandomTimes spread = scenario::read_window(fields_, lasting, context_.schedule);
    fault_.window = spread.earliest;
    if (spread.at > 0 || spread.length > 0) fault_.spread = spread;
  }

  /// Reports `key` if it is present, since this kind of fault does not support it.
  void refuse_key(std::string_view key, const std::string& why, const std::string& allowed) {
    if (const Member* member = table_.find(key)) {
      fields_.ignore(key);
      problems_.push_back(
          {member->where, fmt::format("{} cannot have {}: {}", title_, quote(key), why), allowed});
    }
  }

  const FaultKeys& keys_ = declared<FaultKeys>();
  const Table& table_;
  const std::string& title_;
  const FaultContext& context_;
  std::vector<InputProblem>& problems_;
  Fields fields_;
  Fault fault_;
};

/// Reports each fault that has the same name as an earlier one.
void refuse_duplicates(std::span<const Node> tables, std::vector<InputProblem>& problems) {
  std::map<std::string_view, const Location*> seen;
  for (const Node& node : tables) {
    const Table& table = std::get<Table>(node.value);
    const auto text = table.find_text("name");
    if (text == nullptr) continue;
    const Location& where = table.find("name")->node.where;
    const auto [first, fresh] = seen.try_emplace(text->text, &where);
    if (fresh) continue;
    problems.push_back({where,
                        fmt::format("a second fault is called {}; the first is at {}", quote(text->text),
                                    to_string(*first->second)),
                        "a name that no other fault has"});
  }
}

}  // namespace

std::map<std::string, bool, std::less<>> roles_of(const ProgramConfig& programs) {
  std::map<std::string, bool, std::less<>> roles;
  if (programs.server)
    for (const auto& [name, role] : programs.server->roles) roles[name] = Pattern(role.match).groups() > 0;
  return roles;
}

void name_faults(std::span<Node> tables) {
  std::set<std::string> taken;
  for (const Node& node : tables)
    if (const auto name = node.table().find_text("name")) taken.insert(name->text);
  for (Node& node : tables.first(std::min(tables.size(), kMaxFaults))) {
    auto& table = std::get<Table>(node.value);
    const std::string word = lower_case(trimmed(table["kind"].text()));
    if (table.find("name") != nullptr || !is_name(word)) continue;
    std::string name = word;
    for (int number = 2; !taken.insert(name).second; ++number) name = fmt::format("{} {}", word, number);
    table.put({"name", node.where, {node.where, Text{std::move(name), node.where}}});
  }
}

void name_faults(Table& scenario) {
  if (Member* const faults = scenario.find("fault"); faults != nullptr && faults->node.is_array_of<Table>())
    name_faults(std::get<Array>(faults->node.value));
}

std::vector<Fault> read_faults(std::span<Node> tables, const FaultContext& context,
                               std::vector<InputProblem>& problems) {
  std::vector<Fault> faults;
  if (tables.size() > kMaxFaults) {
    problems.push_back({tables[kMaxFaults].where,
                        fmt::format("{} faults; a scenario has at most {}", tables.size(), kMaxFaults),
                        fmt::format("at most {} faults", kMaxFaults)});
    return faults;
  }
  name_faults(tables);
  for (std::size_t index = 0; index < tables.size(); ++index) {
    Node& node = tables[index];
    Table& table = std::get<Table>(node.value);
    faults.push_back(FaultReader(table, node.where, title_of(table, index), context, problems).read());
  }
  refuse_duplicates(tables, problems);
  make_draws_disjoint(faults);
  return faults;
}

}  // namespace hearsay::scenario
