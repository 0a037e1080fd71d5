// If a fault repeats, nothing that a node uses or sends grows with each repeat.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/shown.hpp"
#include "base/text.hpp"
#include "checks/check.hpp"
#include "checks/flaws.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kLeaks = "leaks";
constexpr std::string_view kBloat = "bloat";
constexpr std::uint64_t kMebibyte = 1 << 20;

struct Resource {
  std::uint64_t measure::Usage::*amount;
  std::string_view figure;
  std::string_view what;    // "its … grow"
  double least_step;        // in each repeat
  std::uint64_t least = 0;  // in all
  double least_factor = 1;
};

// A collector may let the heap double before it runs.
constexpr std::array<Resource, 6> kResources = {
    {{&measure::Usage::sockets, kLeaks, "open sockets", 0.5},
     {&measure::Usage::files, kLeaks, "open files", 0.5},
     {&measure::Usage::threads, kLeaks, "threads", 0.5},
     {&measure::Usage::memory, kLeaks, "memory", 1 << 16, 16 * kMebibyte, 2},
     {&measure::Usage::largest, kBloat, "largest packet", 4},
     {&measure::Usage::packets, kBloat, "traffic", 1, 0, 1.5}}};

class Growth final : public Check {
 public:
  explicit Growth(const Context& context)
      : context_(context), usage_(context.history.nodes()), last_hits_(context.scenario.faults.size() + 1) {}

  void observe(const history::Record& record) override {
    if (const auto* usage = std::get_if<measure::Usage>(&record)) usage_[usage->node].push_back(*usage);
    if (const auto* message = std::get_if<history::Message>(&record))
      last_hits_.at(message->by) = message->at;
    if (const auto* change = std::get_if<history::NodeChange>(&record))
      last_hits_.at(change->by) = change->at;
  }

  void conclude(measure::Programs& found) const override {
    constexpr std::size_t kLeastRepeats = 12;
    const std::vector<scenario::Fault>& faults = context_.scenario.faults;
    for (std::size_t i = 0; i < faults.size(); ++i) {
      const scenario::Window& window = faults[i].window;
      if (window.every == 0 || last_hits_[i + 1] < window.at) continue;
      const auto repeats = static_cast<std::size_t>((last_hits_[i + 1] - window.at) / window.every) + 1;
      if (repeats < kLeastRepeats) continue;
      found.measure(kLeaks).add(0);
      if (context_.history.holdings().versions() == 0) found.measure(kBloat).add(0);
      for (const Resource& resource : kResources)
        if (const std::optional<measure::Finding> finding = first_to_grow(resource, faults[i], repeats))
          warn(context_, resource.figure, *finding, found);
      return;
    }
  }

 private:
  /// Five amounts, evenly spread over the repeats. Each is taken over two of them, since some work is
  /// periodic.
  using Marks = std::array<std::uint64_t, 5>;

  std::optional<Marks> marks_of(NodeId node, const Resource& resource, const scenario::Window& window,
                                std::size_t repeats) const {
    Marks marks = {};
    for (std::size_t i = 0; i < marks.size(); ++i) {
      const Tick from = window.at + window.every * static_cast<Tick>(i * (repeats - 2) / (marks.size() - 1));
      const auto first = std::ranges::upper_bound(usage_[node], from, {}, &measure::Usage::at);
      const auto end =
          std::ranges::upper_bound(usage_[node], from + 2 * window.every, {}, &measure::Usage::at);
      if (first == end) return {};
      marks[i] = (*first).*resource.amount;
      for (const measure::Usage& usage : std::span(std::next(first), end)) {
        const std::uint64_t amount = usage.*resource.amount;
        marks[i] = resource.figure == kLeaks                     ? std::min(marks[i], amount)
                   : resource.amount == &measure::Usage::largest ? std::max(marks[i], amount)
                                                                 : marks[i] + amount;
      }
    }
    return marks;
  }

  /// A pool or a cache that fills grows less in the end, or not at all.
  static bool grows(const Marks& marks, const Resource& resource, std::size_t repeats) {
    const auto step = [&](std::size_t i) {
      return static_cast<double>(marks[i]) - static_cast<double>(marks[i - 1]);
    };
    const auto steps = static_cast<double>(marks.size() - 1);
    for (std::size_t i = 1; i < marks.size(); ++i)
      if (step(i) < resource.least_step * std::floor(static_cast<double>(repeats - 2) / steps)) return false;
    const std::uint64_t total = marks.back() - marks.front();
    return 2 * steps * step(marks.size() - 1) >= static_cast<double>(total) && total >= resource.least &&
           static_cast<double>(marks.back()) >= resource.least_factor * static_cast<double>(marks.front());
  }

  /// Writes make packets grow, too.
  std::optional<measure::Finding> first_to_grow(const Resource& resource, const scenario::Fault& fault,
                                                std::size_t repeats) const {
    const history::History& history = context_.history;
    if (resource.figure == kBloat && history.holdings().versions() > 0) return {};
    for (NodeId node = 0; node < history.nodes(); ++node) {
      const std::optional<Marks> marks = marks_of(node, resource, fault.window, repeats);
      if (history.outages().absence(node, fault.window.at) != nullptr || !marks ||
          !grows(*marks, resource, repeats))
        continue;
      const bool is_memory = resource.amount == &measure::Usage::memory;
      const std::uint64_t unit = is_memory ? kMebibyte : resource.amount == &measure::Usage::packets ? 2 : 1;
      const std::string_view units = is_memory                   ? " MiB"
                                     : unit == 2                 ? " packets each time"
                                     : resource.figure == kBloat ? " bytes"
                                                                 : "";
      return measure::Finding{
          .text = fmt::format(
              "the {} of node {} grow{} with each repeat of {}: from {} to {}{} in {} repeats", resource.what,
              node, resource.what.ends_with('s') ? "" : "s", quote(fault.name),
              (marks->front() + unit / 2) / unit, (marks->back() + unit / 2) / unit, units, repeats),
          .flaw = {resource.figure == kLeaks
                       ? "leaks-" + std::string(resource.what.substr(resource.what.find(' ') + 1))
                       : "packets-grow",
                   resource.figure == kLeaks
                       ? "a node should give back what it took for a peer or a connection that is gone"
                       : "a node should forget members that have left"},
          .node = node,
          .at = fault.window.at};
    }
    return {};
  }

  Context context_;
  std::vector<std::vector<measure::Usage>> usage_;  // by node
  std::vector<Tick> last_hits_;                     // by fate
};

}  // namespace

Kind growth() {
  return {
      .name = "growth",
      .figures = {of_usage(wished(kLeaks,
                                  "which of sockets, open files, threads and memory grow with each of at "
                                  "least 12 repeats of a fault",
                                  "Node {node} leaks", "no fault with \"every\" hit a server 12 times")),
                  of_usage(wished(
                      kBloat,
                      "which of the size and the number of packets grow like that, in a run without writes",
                      "The packets of node {node} grow",
                      "no fault with \"every\" hit a server 12 times in a run without writes"))},
      .applies = scenario::repeats_faults_on_servers,
      .make = make<Growth>};
}

}  // namespace hearsay::checks
