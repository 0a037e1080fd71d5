#include "report/compare/limit.hpp"
#include "report/metric_cells.hpp"
#include "report/result_object.hpp"

namespace hearsay::report {
namespace {

Json limit_rows(const LimitResult& limit) {
  return array_of(limit.rows, [&](const LimitRow& row) -> Json {
    return {{"value", row.value},
            {"runs", row.runs},
            {"versions", row.versions},
            {"committed", row.committed},
            {"never_entered", row.never_entered},
            {"verdict", verdict::to_string(row.verdict)},
            {"sure", row.sure},
            {"measured_loss", losses_object(row.total_losses)},
            {"clock_wait_ms", milliseconds(row.clock_wait)},
            {"held", limit.of_runs ? Json(row.held) : Json()},
            {"watched_ms", limit.of_runs ? Json(milliseconds(row.watched)) : Json()}};
  });
}

Json next(const LimitResult& limit) {
  if (!limit.next) return nullptr;
  const auto found = breaking(limit.next->rows);
  return {{"fanout", limit.next->fanout},
          {"at", found ? Json(found->holds) : Json()},
          {"messages", limit.next->messages}};
}

}  // namespace

std::string to_json(const LimitResult& limit) {
  const auto found = breaking(limit.rows);
  const Json holds = found ? Json(found->holds) : Json();
  return json_text({{"schema", "hearsay/limit/1"},
                    {"scenario", limit.scenario},
                    {"file", limit.file},
                    {"world", limit.world},
                    {"seed", limit.seed},
                    {"key", limit.key},
                    {"until", limit.until},
                    {"confidence", limit.of_runs ? Json() : Json(kConfidence)},
                    {"at", holds},
                    {"holds", holds},
                    {"fails", found ? Json(found->fails) : Json()},
                    {"steady", verdict_intervals(limit.rows).all.size() <= 2},
                    {"next_fanout", next(limit)},
                    {"interrupted", limit.interrupted},
                    {"other_dropping_faults", limit.loss.other_faults},
                    {"places", limit_rows(limit)}});
}

}  // namespace hearsay::report
