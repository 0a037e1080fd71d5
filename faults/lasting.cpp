#include "faults/lasting.hpp"

#include <algorithm>

namespace hearsay::faults {

LastingFault::LastingFault(const Context& context, std::string_view key)
    : window_(context.rule.window),
      nodes_(context.rule.get<scenario::Selector>(key), context, key),
      limit_(context.rule.limit),
      opening_(window_.opening(context.since).value_or(window_.first_from(context.since))) {}

Tick LastingFault::next() const { return std::min(closes_, next_opening()); }

void LastingFault::heal(Tick now, NodeControl& control) {
  if (closes_ > now) return;
  for (const NodeId node : affected_) end(node, control);
  affected_.clear();
  acted_ = 0;
  closes_ = kNever;
}

std::uint64_t LastingFault::act(Tick now, NodeControl& control) {
  if (next_opening() > now) return 0;
  closes_ = window_.change_after(next_opening());
  for (const NodeId node : nodes_.nodes(opening_++)) {
    if (limit_.spent()) break;
    limit_.count();
    affected_.push_back(node);
    if (control.is_up(node)) note_victim(node);
    acted_ += control.is_up(node);
    begin(node, control);
  }
  return acted_;
}

}  // namespace hearsay::faults
