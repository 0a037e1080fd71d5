#include "results/report/comparison.hpp"
#include "results/report/comparison_cells.hpp"
#include "results/report/table.hpp"

namespace hearsay::report {

std::string to_markdown(const Comparison& comparison) {
  Table table(columns(comparison));
  for (const Row& row : comparison.rows) table.add(cells(comparison, row));
  return table.markdown() + '\n' + legend();
}

}  // namespace hearsay::report
