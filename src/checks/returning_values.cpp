#include "checks/returning_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {

std::string_view advice_on_lapses(const scenario::Scenario& scenario) {
  const auto runs_a_command = [](const scenario::Server* each) {
    return each->read && each->read->form == scenario::RequestSpec::Form::run;
  };
  if (!scenario.programs.server ||
      std::ranges::none_of(scenario::servers_in(scenario.programs), runs_a_command))
    return "";
  return ". If \"read\" shows a file, it may have met the server rewriting it. Then let the server write a "
         "new file and rename it, or let \"read\" ask the server";
}

void ReturningValues::observe(const history::HistoryEvent& record) {
  if (history_.phase().phase >= history::Phase::end) return;
  if (const auto* change = history::going_down(record))
    std::erase_if(back_since_, [&](const auto& each) {
      const auto [value, node] = each.first;
      return node == change->node || history_.observed_versions().write(value).node == change->node;
    });
  const auto* sample = std::get_if<history::Sample>(&record);
  if (sample == nullptr) return;
  follow_keys(*sample);
  if (sample->is_complete && history_.disturbances().has_any()) follow_deleted(*sample);
}

Tick ReturningValues::deleted_at(VersionIndex value) const {
  const history::ObservedVersions& observed = history_.observed_versions();
  const history::ObservedVersions::Write& write = observed.write(value);
  if (history_.required_writes().is_orphan(value)) return history_.lifecycles().last_end(write.node).at;
  if (write.key == 0) return kNever;
  for (const VersionIndex later : history_.entries().keys().at(write.key).writes)
    if (later > value && observed.write(later).deletes && observed.is_acknowledged(later) &&
        history_.entries().shown_before(value, later) != kNever)
      return observed.write(later).asked;
  return kNever;
}

void ReturningValues::follow_deleted(const history::Sample& sample) {
  const history::ObservedVersions& observed = history_.observed_versions();
  for (const auto& [value, missing_at] : observed.change().regained)
    if (missing_at >= history_.lifecycles().of(sample.node).started && deleted_at(value) <= missing_at)
      back_since_[{value, sample.node}] = sample.at;
  std::erase_if(back_since_, [&](const auto& each) {
    const auto [value, node] = each.first;
    if (observed.trail(value, node).held) return false;
    note_dropped_again(value, node, each.second);
    return true;
  });
}

/// Records that `node` served a deleted value again from `from` on, and has now dropped it. A return shorter
/// than `kTimeToApply` is ignored, since the value and its delete may have crossed in flight.
void ReturningValues::note_dropped_again(VersionIndex value, NodeId node, Tick from) {
  const history::ObservedVersions& observed = history_.observed_versions();
  const history::ObservedVersions::Trail& trail = observed.trail(value, node);
  if (back_after_a_fault_ || trail.kept < from + history::Entries::kTimeToApply ||
      deleted_at(value) == kNever)
    return;
  back_after_a_fault_ = metrics::Finding{
      .text = fmt::format(
          "the value of write {} came back for a while: {} at {}. Node {} dropped it, but served it again "
          "from {} to {}",
          value + 1,
          history_.required_writes().is_orphan(value) ? "its owner went down" : "a client deleted it",
          format_time(deleted_at(value)), node, format_time(from), format_time(trail.missing_at)),
      .kind = {"back-for-a-while", "a node should remember what it has dropped, and not take it again"},
      .version = Version{value} + 1,
      .node = node,
      .at = trail.missing_at,
      .scope = {
          {metrics::Symptom::missing_data}, {{observed.write(value).node}, {node}}, from, trail.missing_at}};
}

/// Whether `write` certainly came after `value`, and no node was allowed to lose `write`. The acknowledged
/// writes of one owner are totally ordered.
bool ReturningValues::overwrites(VersionIndex write, VersionIndex value) const {
  const history::ObservedVersions& observed = history_.observed_versions();
  const history::RequiredWrites required = history_.required_writes();
  if (write <= value || !observed.is_acknowledged(write) || !required.is_counted(write)) return false;
  return history_.lifecycles().are_owners()
             ? observed.write(value).acknowledged <= observed.write(write).asked
             : history_.entries().shown_before(value, write) != kNever;
}

void ReturningValues::follow_keys(const history::Sample& sample) {
  const std::vector<history::Entries::Read>& reads = history_.entries().reads(sample.node);
  for (const auto& [name, key] : history_.entries().keys()) {
    const std::vector<history::Entries::Span>& spans = key.spans[sample.node];
    const auto span_before = [&](std::size_t back) -> const history::Entries::Span* {
      if (back >= spans.size()) return nullptr;
      const history::Entries::Span& span = spans[spans.size() - 1 - back];
      return reads[span.first].incarnation == reads.back().incarnation ? &span : nullptr;
    };
    const history::Entries::Span* const before = span_before(1);
    if (before == nullptr || spans.back().first + 1 != reads.size()) continue;
    for (const VersionIndex value : spans.back().values) {
      if (std::ranges::contains(before->values, value)) continue;
      for (const VersionIndex write : before->values)
        if (!std::ranges::contains(spans.back().values, write) && overwrites(write, value))
          findings_.try_emplace(name, finding_of(sample, value, write));
      if (const history::Entries::Span* const earlier = before->values.empty() ? span_before(2) : nullptr)
        take_after_gap(sample, value, *earlier, reads[before->first].at);
    }
  }
}

/// Whether no fault can explain that `value` comes back: it was written after the last fault, and all nodes
/// had served it by `until`. So no node was still catching up.
bool ReturningValues::has_spread_after_faults(VersionIndex value, Tick until) const {
  const history::ObservedVersions::Write& write = history_.observed_versions().write(value);
  const history::Entries::Key& key = history_.entries().keys().at(write.key);
  return history_.disturbances().is_undisturbed_since(write.asked) &&
         std::ranges::all_of(history_.readable_nodes(), [&](NodeId node) {
           return std::ranges::any_of(key.spans[node], [&](const history::Entries::Span& span) {
             return std::ranges::contains(span.values, value) &&
                    history_.entries().reads(node)[span.first].at < until;
           });
         });
}

/// Handles a node that serves `value` after a time without any value for the key. The node served the values
/// of `earlier` first, and none since `emptied`.
void ReturningValues::take_after_gap(const history::Sample& sample, VersionIndex value,
                                     const history::Entries::Span& earlier, Tick emptied) {
  const history::ObservedVersions& observed = history_.observed_versions();
  const std::uint32_t name = observed.write(value).key;
  const std::vector<VersionIndex>& writes = history_.entries().keys().at(name).writes;
  const auto later = std::ranges::find_if(writes, [&](VersionIndex write) {
    return (observed.write(write).deletes ? observed.write(write).asked <= emptied
                                          : std::ranges::contains(earlier.values, write)) &&
           overwrites(write, value);
  });
  const bool has_fault = history_.disturbances().has_any();
  if (later != writes.end() && has_fault && !has_spread_after_faults(value, emptied)) {
    uncertain_keys_.insert(name);
  } else if (later != writes.end()) {
    findings_.try_emplace(name, finding_of(sample, value, *later));
  } else if (!has_fault && std::ranges::contains(earlier.values, value) &&
             history_.required_writes().is_counted(value)) {
    findings_.try_emplace(
        name, metrics::Finding{
                  .text = fmt::format("reads go backwards: node {} had served the value {} for key {}, "
                                      "but served none from {} to {}, without any fault{}",
                                      sample.node, value + 1, name, format_time(emptied),
                                      format_time(sample.at), advice_on_lapses(scenario_)),
                  .kind = kReadsGoBack,
                  .version = Version{value} + 1,
                  .node = sample.node,
                  .at = sample.at,
                  .mark = std::string(kMarkOfLapses)});
  }
}

metrics::Finding ReturningValues::finding_of(const history::Sample& sample, VersionIndex value,
                                             VersionIndex write) const {
  const history::ObservedVersions::Write& later = history_.observed_versions().write(write);
  const Tick shown = history_.observed_versions().trail(write, sample.node).kept;
  return {.text = fmt::format(
              "an old value comes back for a while: for key {}, node {} served {}, and then the "
              "value {} at {}. Node {} had {} that at {}",
              later.key, sample.node,
              later.deletes ? "no value" : fmt::format("the value {} at {}", write + 1, format_time(shown)),
              value + 1, format_time(sample.at), later.node, later.deletes ? "deleted" : "overwritten",
              format_time(later.asked)),
          .kind = {"value-comes-back", "a node should ignore a value that is older than the one that it has"},
          .version = Version{write} + 1,
          .node = sample.node,
          .at = sample.at,
          .scope = {{metrics::Symptom::order},
                    {{later.node}, {sample.node}},
                    later.deletes ? later.asked : shown,
                    sample.at},
          .mark = std::string(kMarkOfLapses)};
}

}  // namespace hearsay::checks
