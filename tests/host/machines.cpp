#include "tests/host/machines.hpp"

#include <algorithm>
#include <optional>

namespace hearsay::host {

Machines::Machines(std::size_t count, bool loops_out)
    : address_book_([count] {
        std::vector<std::string> names(count);
        for (std::size_t i = 0; i < count; ++i) names[i] = "n" + std::to_string(i);
        return names;
      }()) {
  for (std::size_t i = 0; i < count; ++i)
    stacks_.push_back(std::make_unique<net::Stack>(i, address_book_, loops_out));
  for (const auto& stack : stacks_) stack->name_server = &name_server_;
}

Node& Machines::start(std::size_t machine, const std::string& command, std::uint64_t seed) {
  nodes_.push_back(
      std::make_unique<Node>(NodeSetup{.command = {command},
                                       .directory = directory_.path(),
                                       .log = "",
                                       .randomness = RandomKey(seed, "machines").with(nodes_.size()),
                                       .network = stacks_[machine].get()}));
  nodes_.back()->start(now_);
  return *nodes_.back();
}

void Machines::work() {
  for (const auto& stack : stacks_) stack->run(now_);
  for (; !under_way_.empty() && under_way_.front().first <= now_; under_way_.pop_front())
    stacks_[address_book_.machine_at(under_way_.front().second.to).value_or(0)]->receive(
        under_way_.front().second);
  for (const auto& node : nodes_) {
    if (node->next() <= now_) node->run(now_);
    while (const std::optional<std::string> line = node->standard().take_line())
      lines.push_back({now_, *line});
    if (const std::optional<ProcessExit> ending = node->ending(); ending && !ending->has_status(0))
      lines.push_back({now_, ending->words});
  }
  for (const auto& stack : stacks_)
    for (net::Packet& packet : stack->take_packets())
      if (passes(packet)) under_way_.emplace_back(now_ + kMillisecond, std::move(packet));
}

void Machines::run(Tick end) {
  for (;;) {
    work();
    Tick next = under_way_.empty() ? kNever : under_way_.front().first;
    for (const auto& stack : stacks_) next = std::min(next, stack->next());
    for (const auto& node : nodes_) next = std::min(next, node->next());
    if (next == kNever && end == kNever) return;
    if (now_ == end && next > end) return;
    now_ = std::max(now_, std::min(next, end));
  }
}

std::string Machines::text() const {
  std::string text;
  for (const Line& line : lines) text += line.text + '\n';
  return text;
}

}  // namespace hearsay::host
