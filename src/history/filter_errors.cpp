#include "history/filter_errors.hpp"

#include <fmt/format.h>

#include "base/formatting.hpp"
#include "base/text.hpp"

namespace hearsay::history {

void FilterErrors::observe(const HistoryEvent& record) {
  if (const NodeChange* const end = going_down(record))
    std::erase_if(open_, [end](const auto& each) { return each.first.second == end->node; });
  const auto* const error = std::get_if<FilterError>(&record);
  if (error == nullptr) return;
  if (!error->error.empty() && error->at > 0) first_.try_emplace(error->request, *error);
  if (error->error.empty())
    open_.erase({error->request, error->node});
  else
    open_.try_emplace({error->request, error->node}, *error);
}

std::optional<std::string> FilterErrors::open_error(std::string_view request) const {
  for (const auto& [key, error] : open_)
    if (key.first == request) return text_of(error);
  return std::nullopt;
}

std::optional<std::string> FilterErrors::first_error(std::string_view request) const {
  const auto found = first_.find(request);
  if (found == first_.end()) return std::nullopt;
  return text_of(found->second);
}

std::string FilterErrors::text_of(const FilterError& error) {
  return fmt::format("the jq filter of {} in [nodes] fails for the answer of node {} at {}: {}",
                     quote(error.request), error.node, format_time(error.at), error.error);
}

}  // namespace hearsay::history
