#include "faults/fault_layer.hpp"

#include <algorithm>

#include "base/errors.hpp"
#include "faults/kinds.hpp"

namespace hearsay::faults {
namespace {

using scenario::Selector;

constexpr std::size_t kMaxFaultIds = 254;

/// Whether the rule picks any node at random.
bool picks_nodes(const scenario::Fault& rule) {
  return std::ranges::any_of(scenario::selectors_in(rule), &Selector::random);
}

/// Whether the random choice of nodes affects the result. If so, the versions of a run are not statistically
/// independent, because they share that choice.
///
/// A single choice among interchangeable nodes does not matter: each version has the same chance to commit,
/// whichever nodes are picked. The choice matters if another selector also picks or names nodes, if
/// `nodes_differ`, or if nodes are picked anew in each opening of a window.
bool random_nodes_matter(const std::vector<const scenario::Fault*>& faults, bool nodes_differ) {
  // One name for each random choice of nodes. Selectors that refer to the same named random set of nodes
  // (`scenario::RandomGroup`) share one choice.
  std::set<std::string> picks;
  std::size_t number = 0;
  for (const scenario::Fault* rule : faults)
    for (const Selector* selector : scenario::selectors_in(*rule)) {
      nodes_differ = nodes_differ || !selector->ranges.empty();
      for (const scenario::RandomGroup& group : selector->groups) picks.insert("group " + group.name);
      if (!selector->drawn_anew()) continue;
      picks.insert(std::to_string(++number));
      if (rule->window.every != 0) return true;
    }
  return picks.size() + (nodes_differ ? 1 : 0) > 1;
}

void add_counts(const MessageRule& rule, metrics::FaultHits& hits) {
  const double expected = static_cast<double>(rule.eligible()) * rule.fault().chance().value_or(1);
  hits.eligible += rule.eligible();
  hits.hit += rule.hit();
  hits.units += rule.units();
  hits.expected_hits += std::min(expected, static_cast<double>(rule.limit()));
}

/// Moves the rule with this index, if there is one, from `from` to the end of `to`.
template <typename Rule>
void move_rule(std::size_t index, std::vector<Rule>& from, std::vector<Rule>& to) {
  const auto found = std::ranges::find(from, index, &Rule::index);
  if (found == from.end()) return;
  to.push_back(std::move(*found));
  from.erase(found);
}

}  // namespace

FaultLayer::FaultLayer(const std::vector<scenario::Fault>& faults, std::uint64_t seed, NodeId nodes,
                       bool nodes_differ, Duration longest_delay)
    : seed_(seed), nodes_(nodes), longest_delay_(longest_delay), in_force_(faults) {
  std::erase_if(in_force_, scenario::has_trigger);
  for (const scenario::Fault& rule : faults) add(rule, 0);
  std::vector<const scenario::Fault*> active;
  for (const scenario::Fault& rule : faults)
    if (!hits_[index_of(rule.name)].off) active.push_back(&rule);
  if (random_nodes_matter(active, nodes_differ)) {
    for (const scenario::Fault* rule : active) hits_[index_of(rule->name)].shared |= picks_nodes(*rule);
  }
  update_order();
}

/// Creates the fault of a rule. A fault that waits for something to happen in the run, such as a log line,
/// only gets its entry in `hits_`. It is created later, by `open`.
void FaultLayer::add(const scenario::Fault& rule, Tick since, std::uint64_t opening) {
  Context context = context_of(rule, seed_, nodes_, since);
  context.longest_delay = longest_delay_;
  if (opening > 0) context.key = context.key.with(opening);
  const Kind& kind = kind_of(rule);
  const std::size_t index = index_of(rule.name);
  if (index == hits_.size()) {
    hits_.push_back({.name = rule.name, .kind = rule.kind});
    opens_.push_back(kNever);
  }
  metrics::FaultHits& hits = hits_[index];
  hits.kind = rule.kind;
  hits.on_nodes = kind.on_nodes != nullptr;
  if (scenario::has_trigger(rule)) return;
  if (opens_[index] == kNever) opens_[index] = rule.window.at;
  if (kind.on_messages != nullptr) {
    MessageRule created(kind.on_messages(context), context, index);
    hits.off = created.fault().is_off();
    // A stateful fault makes the versions of the run depend on each other.
    hits.shared |= !hits.off && created.remembers();
    if (!hits.off) message_rules_.push_back(std::move(created));
  } else {
    NodeRule created{kind.on_nodes(context), index};
    hits.off = created.fault->is_off();
    hits.shared |= !hits.off && created.fault->is_shared();
    if (!hits.off) node_rules_.push_back(std::move(created));
  }
}

void FaultLayer::open(const scenario::Fault& rule, std::uint64_t opening) {
  add(rule, rule.window.at, opening);
  in_force_.push_back(rule);
  std::ranges::stable_sort(message_rules_, {}, &MessageRule::index);
  update_order();
}

std::size_t FaultLayer::index_of(const std::string& name) const {
  return static_cast<std::size_t>(std::ranges::find(hits_, name, &metrics::FaultHits::name) - hits_.begin());
}

bool FaultLayer::is_in_force(const scenario::Fault& rule) const {
  return std::ranges::any_of(in_force_, [&](const scenario::Fault& other) { return same_rule(rule, other); });
}

/// Throws `InputError` if `faults` would exceed the number of fault ids. Removed faults keep their ids, so
/// that results and traces can tell faults apart.
void FaultLayer::refuse_too_many_faults(const std::vector<scenario::Fault>& faults) const {
  std::size_t names = hits_.size();
  for (const scenario::Fault& rule : faults) {
    if (index_of(rule.name) != hits_.size() || ++names <= kMaxFaultIds) continue;
    const std::string allowed = "at most " + std::to_string(kMaxFaultIds) + " names of faults in one run";
    throw InputError({{rule.where,
                       "fault \"" + rule.name + "\" is one too many; " + allowed +
                           " are allowed, including those of removed faults",
                       allowed}});
  }
}

/// Returns the indices of all faults that are open at `at`.
std::vector<std::size_t> FaultLayer::open_at(Tick at) const {
  std::vector<std::size_t> open;
  for (const scenario::Fault& fault : in_force_)
    if (const std::size_t index = index_of(fault.name); !hits_[index].off && Window(fault.window).opening(at))
      open.push_back(index);
  return open;
}

std::set<FaultId> FaultLayer::lasting_at(Tick at) const {
  std::set<FaultId> open;
  for (const scenario::Fault& fault : in_force_)
    if (Window(fault.window).opening(at) && is_lasting(fault))
      if (const std::size_t index = index_of(fault.name); !hits_[index].off)
        open.insert(static_cast<FaultId>(index + 1));
  return open;
}

std::vector<std::size_t> FaultLayer::replace(const std::vector<scenario::Fault>& faults, Tick since,
                                             NodeControl& control) {
  refuse_too_many_faults(faults);
  std::vector<std::size_t> closed = open_at(since);
  std::vector<MessageRule> old_message_rules = std::exchange(message_rules_, {});
  std::vector<NodeRule> old_node_rules = std::exchange(node_rules_, {});
  for (const scenario::Fault& rule : faults) {
    if (!is_in_force(rule)) {
      add(rule, since);
      continue;
    }
    const std::size_t index = index_of(rule.name);
    move_rule(index, old_message_rules, message_rules_);
    move_rule(index, old_node_rules, node_rules_);
  }
  for (const MessageRule& rule : old_message_rules) add_counts(rule, hits_[rule.index()]);
  for (const NodeRule& rule : old_node_rules) rule.fault->heal(kNever, control);
  in_force_ = faults;
  std::erase_if(in_force_, scenario::has_trigger);
  update_order();
  const std::vector<std::size_t> open = open_at(since);
  std::erase_if(closed, [&open](std::size_t fault) { return std::ranges::contains(open, fault); });
  return closed;
}

/// Renumbers the message rules, and invalidates the cache of open rules. Call this when the rules have
/// changed.
void FaultLayer::update_order() {
  for (std::size_t index = 0; index < message_rules_.size(); ++index)
    message_rules_[index].set_position(index);
  open_.clear();
  open_from_ = kNever;
  open_until_ = 0;
}

bool FaultLayer::apply(MessageBatch& batch, std::size_t first_position) {
  find_open(batch.at().front());
  bool delayed = false;
  for (const auto [rule, opening] : open_) {
    if (rule->position() < first_position) continue;
    const std::uint64_t hits = rule->apply(batch, opening, effects_);
    if (hits == 0) continue;
    delayed |= rule->fault().delays();
    last_to_hit_ = rule->index();
  }
  return delayed;
}

void FaultLayer::find_open(Tick at) {
  if (at >= open_from_ && at < open_until_) return;
  open_.clear();
  open_from_ = kBeforeAllTime;
  open_until_ = kNever;
  for (MessageRule& rule : message_rules_) {
    const Window& window = rule.window();
    if (const auto opening = window.opening(at)) open_.push_back({&rule, *opening});
    open_from_ = std::max(open_from_, window.changed(at));
    open_until_ = std::min(open_until_, window.change_after(at));
  }
}

Tick FaultLayer::open_until(Tick at) {
  find_open(at);
  return open_until_;
}

bool FaultLayer::cuts(NodeId from, NodeId to, Tick at, bool with_error) {
  find_open(at);
  return std::ranges::any_of(open_, [&](const OpenRule& open) {
    if (!open.rule->fault().cuts_links() || open.rule->hit() >= open.rule->limit()) return false;
    if (open.rule->aim().is_narrow() || (with_error && !open.rule->fault().fails_sends())) return false;
    probe_.start(0, 0, 0, 1, from, 0, at);
    probe_.to()[0] = to;
    return open.rule->matches(probe_, open.opening, effects_);
  });
}

std::pair<Tick, Tick> FaultLayer::last_cut(NodeId one, NodeId other, Tick at) {
  std::pair<Tick, Tick> last = {kNever, kNever};
  for (MessageRule& rule : message_rules_) {
    if (!rule.fault().cuts_links() || rule.limited() || rule.aim().is_narrow()) continue;
    const Window& window = rule.window();
    const std::uint64_t begun = window.first_from(at + 1);
    if (begun == 0) continue;
    const Tick begin = window.begin(begun - 1);
    const Tick end = window.change_after(begin);
    const auto is_cut = [&](NodeId from, NodeId to) {
      probe_.start(0, 0, 0, 1, from, 0, begin);
      probe_.to()[0] = to;
      return rule.matches(probe_, begun - 1, effects_);
    };
    if (!is_cut(one, other) && !is_cut(other, one)) continue;
    if (last.first == kNever || begin > last.second)
      last = {begin, end};
    else if (end >= last.first)  // The two cuts overlap, so merge them.
      last = {std::min(begin, last.first), std::max(end, last.second)};
  }
  return last;
}

bool FaultLayer::remembers(Tick at) {
  find_open(at);
  return std::ranges::any_of(open_, [](const OpenRule& open) { return open.rule->remembers(); });
}

bool FaultLayer::may_remember() const {
  return std::ranges::any_of(message_rules_, [](const MessageRule& rule) { return rule.remembers(); });
}

MessageBatch* FaultLayer::next_copies() {
  if (effects_.empty()) return nullptr;
  const Effects::CopiedBatch& created = effects_.take();
  apply(*created.batch, created.next_rule);
  return created.batch.get();
}

Tick FaultLayer::next_action() const {
  Tick next = kNever;
  for (const NodeRule& rule : node_rules_) next = std::min(next, rule.fault->next());
  return next;
}

void FaultLayer::act(Tick now, NodeControl& control, bool unsettled) {
  while (next_action() <= now) {
    for (const NodeRule& rule : node_rules_) rule.fault->heal(now, control);
    for (NodeRule& rule : node_rules_) {
      acting_ = static_cast<FaultId>(rule.index + 1);
      const std::uint64_t acted = rule.fault->act(now, control);
      acting_ = kNoFault;
      if (acted == 0) continue;
      metrics::FaultHits& hits = hits_[rule.index];
      hits.eligible += acted;
      (unsettled ? hits.hit : rule.uncounted) += acted;
      hits.add_time(now);
      hits.add_victims(rule.fault->take_victims());
    }
    observe_nodes(now, control);
  }
}

void FaultLayer::observe_nodes(Tick now, const NodeControl& control) {
  for (const NodeRule& rule : node_rules_) rule.fault->observe_nodes(now, control);
}

void FaultLayer::count_pending_hits() {
  for (NodeRule& rule : node_rules_)
    hits_[rule.index].hit += std::min(std::exchange(rule.uncounted, 0), rule.fault->count_affected());
}

Tick FaultLayer::next_window(Tick at) const {
  Tick next = kNever;
  for (const scenario::Fault& fault : in_force_)
    if (!hits_[index_of(fault.name)].off) next = std::min(next, Window(fault.window).change_after(at));
  return next;
}

bool FaultLayer::may_kill() const {
  return std::ranges::any_of(node_rules_, [](const NodeRule& rule) { return rule.fault->kills(); });
}

std::vector<metrics::FaultHits> FaultLayer::hits(Tick end) const {
  std::vector<metrics::FaultHits> all = hits_;
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].opened = opens_[i] <= end;
    if (all[i].opened) all[i].began = opens_[i];
    all[i].shared = all[i].shared && all[i].opened;
    if (all[i].on_nodes) all[i].expected_hits = static_cast<double>(all[i].eligible);
  }
  for (const MessageRule& rule : message_rules_) {
    metrics::FaultHits& hits = all[rule.index()];
    add_counts(rule, hits);
    // With a limit, the number of hits does not follow from the probability alone.
    if (rule.limited()) continue;
    hits.chance = rule.fault().chance();
    hits.independent = rule.fault().is_independent();
  }
  return all;
}

}  // namespace hearsay::faults
