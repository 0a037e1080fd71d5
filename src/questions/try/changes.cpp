#include "questions/try/changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/units.hpp"
#include "questions/try/draws.hpp"

namespace hearsay::questions {
namespace {

using faults::Draw;

PlannedFault late(const std::string& nodes, bool is_listed, Duration at) {
  return written("join", "join", "a late join",
                 fmt::format("nodes = {}{}", nodes, is_listed ? "\npeers = \"all\"" : ""), at);
}

PlannedFault rolling_restart(Duration at) {
  return written("rolling restart", "upgrade", "a rolling restart",
                 "by = \"stop\"\nwait = \"ready\"\ngap = \"4s\"", at);
}

/// Any node, but not the only one that the others or the clients turn to.
NodeId victim_of(const Subject& subject, const Draw& draw, NodeId nodes) {
  return static_cast<NodeId>(draw.number("victim", subject.has_one_contact ? 1 : 0, nodes - 1));
}

/// Each function adds the faults of one change.
class Plot {
 public:
  Plot(const Subject& subject, const Draw& draw, Duration most, bool aims, TestCase& test)
      : subject_(subject),
        draw_(draw),
        test_(test),
        victim_(victim_of(subject, draw, test.nodes)),
        at_(draw.time("at", 2 * kSecond, 12 * kSecond)),
        length_(draw.time("length", most / 2, most)),
        aims_(aims) {}

  Duration end() const { return end_; }

  /// What falls into a handshake matters most.
  void join() {
    const bool is_forming = !subject_.forms_once && draw_.one_in(3, "forming");
    add(late(is_forming ? fmt::format("\"1..{}\"", test_.nodes - 1) : fmt::to_string(victim_),
             subject_.lists_peers, at_));
    const Duration opens =
        draw_.one_in(3, "before") ? at_ - kSecond : at_ + draw_.any_time("after", 2 * kSecond);
    if (draw_.one_in(2, "cut"))
      cut_off(fmt::to_string(victim_), opens, length_);
    else
      add(planned(draw_.one_of("fault", {"loss", "one way", "delays", "split"}), draw_, opens, length_));
  }

  /// A handshake takes a few round trips, and may time out on one side alone. Each of some newcomers is cut
  /// off at another step of it.
  void broken_joins() {
    constexpr NodeId kMostGuests = 4;
    constexpr NodeId kToForm = 3;
    constexpr Duration kHandshake = kSecond;
    test_.latency = "100ms";
    test_.nodes = subject_.nodes.value_or(kToForm + kMostGuests);
    const NodeId guests = test_.nodes > kToForm ? std::min(kMostGuests, test_.nodes - kToForm) : 1;
    const Duration step = kHandshake / guests / kMillisecond * kMillisecond;
    const Duration first = draw_.time("first step", kMillisecond, step);
    for (NodeId guest = 0; guest < guests; ++guest) {
      const std::string node = fmt::to_string(test_.nodes - guests + guest);
      const Duration at = kSecond + 2 * kHandshake * guest;
      add(late(node, subject_.lists_peers, at));
      test_.faults.back().name += ' ' + node;
      cut_off(node, at + first + guest * step, draw_.time("cut", 20 * kSecond, 35 * kSecond));
      test_.faults.back().name += ' ' + node;
    }
  }

  /// One node misses a part of the farewell.
  void broken_leave() {
    take_down("leave", "stop", "a stop", "", {});
    cut_off(fmt::to_string((victim_ + 1) % test_.nodes),
            at_ - kSecond / 2 + draw_.any_time("after", 2 * kSecond), length_);
  }

  /// Some nodes have not heard of its last versions. A kill excuses no loss of a program that is durable.
  void death() {
    const NodeId deaf = (victim_ + 1) % test_.nodes;
    at_ += 8 * kSecond;
    if (subject_.has_versions)
      add(written("unheard", "partition", "a one-way partition",
                  fmt::format("between = [{}, {}]\ndirection = \"one-way\"", victim_, deaf),
                  at_ - 8 * kSecond, 9 * kSecond));
    take_down("death", draw_.one_of("how", {"power-off", "stop", subject_.crash ? "power-off" : "kill"}),
              "a dead node", "", {});
  }

  void dead_seed() {
    victim_ = 0;
    take_down("death", subject_.crash ? "power-off" : "kill", "a dead first node", "", {});
    const auto last = static_cast<NodeId>(draw_.number("side", 1, std::max<NodeId>(test_.nodes / 2, 1)));
    cut_off(fmt::format("\"1..{}\"", last), at_ + draw_.any_time("after", 20 * kSecond), length_);
  }

  /// The others may not notice it. A node that was suspected before has more to forget.
  void quick_restart() {
    if (draw_.one_in(2, "suspected")) {
      cut_off(fmt::to_string(victim_), at_, draw_.time("suspected for", 2 * kSecond, 10 * kSecond));
      at_ = end_ + draw_.time("later", kSecond, 15 * kSecond);
    }
    take_down("restart", "kill", "a downtime", "state = \"keep\"", draw_.any_time("down", kSecond));
  }

  void restart() {
    take_down("restart", "stop", "a stop", "", downtime());
    add_trouble();
  }

  void rolling() {
    add(rolling_restart(at_));
    end_ += 6 * kSecond * test_.nodes;
    add_trouble();
  }

  void empty_folder() {
    take_down("replace", draw_.one_of("how", {"power-off", "stop"}), "an empty folder", "state = \"wipe\"",
              downtime());
  }

  void new_address() {
    take_down("move", draw_.one_of("how", {"kill", "stop"}), "a new address",
              "state = \"keep\"\naddress = \"new\"", downtime());
  }

  /// What only one machine loses, the others may give back.
  void power_loss() {
    const bool hits_all = subject_.crash && draw_.one_in(2, "all");
    at_ += 5 * kSecond;
    take_down("blackout", "power-off", "a loss of power", draw_.one_in(2, "busy") ? "moment = \"busy\"" : "",
              std::max(downtime(), 3 * kSecond), hits_all ? "\"*\"" : "");
  }

  void busy_kills() {
    take_down("crash", "kill", "a downtime", "state = \"keep\"\nmoment = \"busy\"\nevery = \"4s\"\nlimit = 6",
              2'500 * kMillisecond, "{ count = 1 }");
    end_ += 20 * kSecond;
  }

  void action() {
    const std::string& name = subject_.actions[draw_.number("action", 0, subject_.actions.size() - 1)];
    add(planned("loss", draw_, at_ - kSecond, length_));
    add(written("action", "action", fmt::format("the action \"{}\"", name),
                fmt::format("do = \"{}\"\nnodes = {{ count = 1 }}\nevery = \"{}\"\nlimit = 4", name,
                            format_duration(length_ / 4 / kMillisecond * kMillisecond)),
                at_));
  }

  /// An operator removes a node that all have seen dead.
  void removal() {
    const bool is_back = subject_.can_join() && !draw_.one_in(3, "for good");
    const Duration removed = draw_.time("removed", 30 * kSecond, 40 * kSecond);
    take_down("death", "power-off", "a dead node", draw_.one_in(2, "wipe") ? "state = \"wipe\"" : "",
              is_back ? std::optional(removed + draw_.any_time("back", length_)) : std::nullopt);
    add(written("remove", "action", "its removal", fmt::format("do = \"remove\"\ntarget = {}", victim_),
                at_ + removed));
  }

  void step() { add(planned("step", draw_, at_, 0)); }
  void no_route() { add(planned("no route", draw_, at_, length_)); }

  /// Few protocols have a checksum of their own.
  void damage() {
    add(planned("damage", draw_, at_, length_ / 2));
    test_.only_crashes_fail = true;
  }

 private:
  Duration downtime() const { return draw_.one_in(3, "short") ? draw_.any_time("down", length_) : length_; }

  void add(PlannedFault fault) {
    if (aims_ && fault.length == length_) fault.of_timeout = near_one(draw_);
    end_ = std::max(end_, fault.at.value_or(0) + fault.length.value_or(0));
    test_.faults.push_back(std::move(fault));
  }

  void take_down(const char* name, const char* kind, const char* noun, const std::string& keys,
                 std::optional<Duration> down, const std::string& nodes = "") {
    add(written(name, kind, noun,
                fmt::format("nodes = {}{}{}", nodes.empty() ? fmt::to_string(victim_) : nodes,
                            keys.empty() ? "" : "\n", keys),
                at_, down));
    test_.is_durable = subject_.crash;
  }

  void cut_off(const std::string& nodes, Duration at, Duration length) {
    add(written("cut", "partition", "a partition", fmt::format("between = [{}, \"*\"]", nodes), at, length));
  }

  void add_trouble() {
    if (!draw_.one_in(3, "calm"))
      add(planned(draw_.one_of("fault", {"loss", "delays", "one way"}), draw_, at_ - kSecond,
                  std::min(length_, end_ - at_ + kSecond)));
    test_.is_durable = subject_.crash;
  }

  const Subject& subject_;
  const Draw& draw_;
  TestCase& test_;
  NodeId victim_;
  Duration at_;
  Duration length_;
  bool aims_;  // at a timeout
  Duration end_ = 0;
};

struct KindOfChange {
  std::string_view name;
  void (Plot::*draw)();
  bool (*applies)(const Subject& subject) = [](const Subject&) { return true; };
};

/// Those that the fixed rows lack come first.
const std::vector<KindOfChange>& all_changes() {
  static const std::vector<KindOfChange> table = {
      {"busy kills", &Plot::busy_kills, [](const Subject& it) { return it.crash && it.has_versions; }},
      {"broken joins", &Plot::broken_joins, [](const Subject& it) { return it.can_join(); }},
      {"join", &Plot::join, [](const Subject& it) { return it.can_join(); }},
      {"death", &Plot::death},
      {"quick restart", &Plot::quick_restart},
      {"dead seed", &Plot::dead_seed,
       [](const Subject& it) { return !it.has_one_contact && it.nodes.value_or(3) > 2; }},
      {"damage", &Plot::damage},
      {"broken leave", &Plot::broken_leave},
      {"power loss", &Plot::power_loss},
      {"empty folder", &Plot::empty_folder, [](const Subject& it) { return it.can_join(); }},
      {"new address", &Plot::new_address, [](const Subject& it) { return !it.one_host; }},
      {"step", &Plot::step},
      {"no route", &Plot::no_route},
      {"action", &Plot::action, [](const Subject& it) { return !it.actions.empty(); }},
      {"removal", &Plot::removal, [](const Subject& it) { return it.has_remove; }},
      {"restart", &Plot::restart},
      {"rolling", &Plot::rolling}};
  return table;
}

bool can_change(const Subject& subject) { return !subject.one_process && subject.nodes.value_or(2) > 1; }

}  // namespace

void add_changing_rows(const Subject& subject, std::uint64_t seed, const TestCase& blank,
                       std::vector<TestCase>& rows) {
  constexpr Duration kAt = 5 * kSecond + 100 * kMillisecond;  // between two writes
  if (!can_change(subject)) return;
  const auto add = [&](std::string_view name, const char* about, PlannedFault fault) -> TestCase& {
    TestCase& row = rows.emplace_back(blank);
    row.name = name;
    row.about = about;
    row.is_durable = subject.crash || fault.kind == "join";
    row.may_not_apply = true;
    row.faults = {std::move(fault)};
    return row;
  };
  const std::string victim =
      fmt::format("nodes = {}", victim_of(subject, Draw(Key(seed, "changes")), blank.nodes));
  add(kLateJoin, "The last node starts late, and joins.", late(fmt::to_string(blank.nodes - 1), false, kAt))
      .why_not =
      subject.can_join()
          ? ""
          : "\"setup\" forms the cluster only once; \"join\" in [nodes] would bring a late node in";
  add("leave", "One node is asked to leave, and stays away.",
      written("leave", "stop", "a stop", victim, kAt));
  TestCase& rolling =
      add("rolling restart", "One node after the other is stopped, and starts again.", rolling_restart(kAt));
  rolling.length = kAt + 7 * kSecond * blank.nodes + 20 * kSecond;
  rolling.interval =
      blank.interval * (rolling.length / kSecond) / (blank.length / kSecond) / kMillisecond * kMillisecond;
  add("dead machine", "The last machine loses power for good, and falls silent.",
      written("death", "power-off", "a dead machine", fmt::format("nodes = {}", blank.nodes - 1), kAt));
}

TestCase with_all_listed(TestCase late_join) {
  PlannedFault& join = late_join.faults.back();
  join = late(fmt::to_string(late_join.nodes - 1), true, join.at.value());
  return late_join;
}

std::vector<std::string_view> changes_for(const Subject& subject) {
  std::vector<std::string_view> names;
  for (const KindOfChange& change : all_changes())
    if (can_change(subject) && change.applies(subject)) names.push_back(change.name);
  return names;
}

Duration draw_change(std::string_view name, const Subject& subject, const Draw& draw, Duration most,
                     bool aims, TestCase& test) {
  if (name == "join" && subject.forms_once && !subject.nodes)
    test.nodes = std::max<NodeId>(test.nodes, 4);  // three form the cluster
  Plot plot(subject, draw, most, aims, test);
  (plot.*std::ranges::find(all_changes(), name, &KindOfChange::name)->draw)();
  test.may_not_apply = true;
  return plot.end();
}

}  // namespace hearsay::questions
