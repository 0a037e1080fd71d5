#pragma once

// Declares the top-level keys of a scenario, and those of the smaller tables, such as [cluster] and [run].

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <vector>

#include "base/units.hpp"
#include "scenario/declared/key.hpp"
#include "scenario/search_reader.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {

inline constexpr std::int64_t kMaxKeys = 10'000;

struct TopKeys : KeysWithRoles {
  TopKeys() : KeysWithRoles("") {}

  TypedKey<std::string> name =
      add("name", KeyRole::neutral, plain_text("thirty percent loss"),
          {"what results and baselines call the scenario", "the name of the file, without .toml"});
  TypedKey<std::int64_t> seed =
      add("seed", KeyRole::neutral, whole_number(0, kNoBound, 7),
          {"decides all random choices: the same seed makes the same ones", fmt::to_string(plain().seed)});
  TypedKey<std::string> world = add(
      "world", KeyRole::scale, +[](const KeyContext& context) { return choice(context.known->worlds); },
      {"live: HTTP servers on real sockets, in real time; sim: simulated, in virtual time", plain().world});
  DeclaredKey extends = add("extends", KeyRole::neutral,
                            "the path of a file, relative to this one, such as \"base.toml\"; a compose "
                            "file; or a known server, such as \"serf\"",
                            {"another scenario, whose keys apply unless this one sets them", "none"});
  DeclaredKey inherit_expect =
      add("inherit_expect", KeyRole::neutral, "true or false",
          {"false leaves out the expectations of the file in \"extends\". Otherwise they add up, and one on "
           "the same metric, field and phase replaces the inherited one",
           "true"});
  TypedKey<std::int64_t> format =
      add("format", KeyRole::neutral, whole_number(1, kFormatOfScenarios, kFormatOfScenarios),
          {"the format of a scenario that Hearsay has written. A later release reads it with the defaults of "
           "today. 1 gives it those of release 0.12",
           "none"});
  DeclaredKey services =
      add("services", KeyRole::start, "a table such as { grafana = false, web = { member = false } }",
          {"changes the services of the compose file that this one extends: false leaves "
           "one out, true takes one of "
           "another profile, and a table gives one keys of [nodes]",
           "none"});
  DeclaredKey cluster = add_section("cluster");
  DeclaredKey nodes = add_section("nodes");
  DeclaredKey network = add_table("network", KeyRole::network, "network");
  DeclaredKey gossip = add_table("gossip", KeyRole::setting, "gossip");
  DeclaredKey publish = add_section("publish");
  DeclaredKey clients = add_table("clients", KeyRole::load, "clients");
  DeclaredKey run = add_section("run");
  DeclaredKey fault = add_table("fault", KeyRole::fault, "fault");
  DeclaredKey expect = add_table("expect", KeyRole::expectation, "expect");
  DeclaredKey search = add_table("search", KeyRole::expectation, "search");
  DeclaredKey known = add_table("known", KeyRole::expectation, "known");
};

struct ClusterKeys : KeysWithRoles {
  ClusterKeys() : KeysWithRoles("cluster") {}

  TypedKey<std::int64_t> nodes = add(
      "nodes", KeyRole::scale, whole_number(1, kMaxNodes, 50),
      {"how many nodes the cluster has; their ids begin at 0; servers have 5 unless you say otherwise", ""});
  TypedKey<std::int64_t> start_port =
      add("start_port", KeyRole::neutral, whole_number(0, kHighestPort, 8000),
          {"the port of node 0 in a live cluster, followed by those of the others; 0: free ports",
           fmt::to_string(plain().cluster.start_port)});
  TypedKey<std::string> commit =
      add("commit", KeyRole::scale, choice({"all", "alive"}),
          {"a version is committed when all nodes have it, or all nodes that are up", "all"});
  DeclaredKey groups = add("groups", KeyRole::network,
                           "a table of selectors, such as { edge = \"0..9\", victims = { count = 2 } }",
                           {"names for sets of nodes, which selectors can use", "none"});
};

struct NetworkKeys : KeysOfTable {
  NetworkKeys() : KeysOfTable("network") {}

  TypedKey<DurationModel> latency =
      add("latency", duration_model(),
          {"how long a message takes, unless a group says otherwise",
           "1ms for built-in nodes, 1ms..5ms for servers; none for Maelstrom programs, and in `hearsay up`"});
  DeclaredKey group = add_table("group", "network.group");
};

struct LatencyGroupKeys : KeysOfTable {
  LatencyGroupKeys() : KeysOfTable("network.group", true) {}

  TypedKey<std::vector<PartitionSides>> between =
      add("between",
          +[](const KeyContext& context) { return sides(SelectorContext::latencies, *context.members); },
          {"messages between two sides have the group's latency, both ways; in place of \"nodes\"", "none"});
  TypedKey<Selector> nodes =
      add("nodes", selector_in<SelectorContext::latencies>,
          {"messages among these nodes have the group's latency; required without \"between\"", "none"});
  TypedKey<DurationModel> latency =
      add("latency", duration_model(),
          {"how long these messages take; the first group that matches decides", ""});
};

struct PublishKeys : KeysWithRoles {
  PublishKeys() : KeysWithRoles("publish") {}

  TypedKey<std::int64_t> versions =
      add("versions", KeyRole::scale, whole_number(1, kMaxVersions, 20),
          {"how many versions a run publishes; for a program, how many writes. A server with \"members\", "
           "\"agree\", invariants or an image may have 0. The default makes at most about 200 writes, unless "
           "you set \"interval\"",
           fmt::to_string(plain().publish.versions) + "; for a program, as many more as reach the end of its "
                                                      "last fault; 0 for a server without \"write\""});
  TypedKey<Duration> interval =
      add("interval", KeyRole::load,
          +[](const KeyContext& context) { return duration(context.known->endless ? 1 : 0, "1s"); },
          {"time between versions; version k is published at k times the interval",
           format_duration(plain().publish.interval)});
  TypedKey<std::vector<Tick>> extra = add(
      "extra", KeyRole::load, times(),
      {"built-in nodes also get a version at each of these times; \"versions\" counts them, too", "none"});
  TypedKey<Duration> deadline = add("deadline", KeyRole::load, duration(1, "30s"),
                                    {"a version is lost if it is not committed within this time",
                                     format_duration(plain().publish.deadline)});
  TypedKey<bool> retry =
      add("retry", KeyRole::setting, yes_or_no(),
          {"the initiator sends a version again if no node answers", fmt::to_string(plain().publish.retry)});
  TypedKey<std::int64_t> fanout =
      add("fanout", KeyRole::setting,
          +[](const KeyContext& context) { return count_of_nodes(1, *context.members, 3); },
          {"to how many random nodes the initiator sends each version", "the fanout of [gossip]"});
  TypedKey<std::int64_t> keys = add("keys", KeyRole::load, whole_number(1, kMaxKeys, 10),
                                    {"how many different keys versions can write; needs \"entries\", or a "
                                     "server with {key}. With \"owned\", each node gets at least one",
                                     fmt::to_string(plain().publish.keys)});
  DeclaredKey entries =
      add("entries", KeyRole::load, "a whole number from 0 to \"keys\", such as 1",
          {"how many keys each version writes; above 0, nodes write the versions, not the initiator",
           fmt::to_string(plain().publish.entries)});
  TypedKey<Selector> writers =
      add("writers", KeyRole::load, selector_in<SelectorContext::nodes>,
          {"a random one of these nodes writes each version; needs \"entries\"", "*"});
};

struct RunKeys : KeysWithRoles {
  RunKeys() : KeysWithRoles("run") {}

  TypedKey<Duration> length =
      add("length", KeyRole::load, duration(1, "5m"),
          {"for servers: faults act at least this long, even if the last write comes earlier",
           "1m with \"members\", else none"});
  TypedKey<Duration> warmup =
      add("warmup", KeyRole::fault, duration(0, "5s"),
          {"faults without \"at\" start after this time", format_duration(plain().run.warmup)});
  TypedKey<Duration> settle =
      add("settle", KeyRole::fault, duration(0, "10s"),
          {"faults without \"for\" or \"until\" end this long before publishing ends; 0s: they do not end",
           format_duration(plain().run.settle)});
  TypedKey<DurationModel> age =
      add("age", KeyRole::load, duration_range(),
          {"for servers: the formed cluster idles this long before time 0, and that traffic is not counted. "
           "Consecutive seeds spread over a range such as \"0s..30s\". Let it cover the slowest timer",
           "up to a few seconds"});
  TypedKey<std::int64_t> repeat =
      add("repeat", KeyRole::neutral, whole_number(1, 1'000'000, 20),
          {"`hearsay run` makes this many runs, with seed, seed + 1, …, unless it has --repeat or --stop-at. "
           "The scenario that --keep saves makes only one run",
           "none"});
  TypedKey<std::string> bounds =
      add("bounds", KeyRole::expectation, choice({"proven", "measured"}),
          {"how expectations on the commit rate and on percentiles of the latency are judged. \"proven\" "
           "needs statistical evidence about the true value. \"measured\" compares the bound with the "
           "measured value, so it needs no further runs, but another seed may give another verdict",
           "proven"});
  TypedKey<std::int64_t> first_runs =
      add("first_runs", KeyRole::neutral, whole_number(2, 200, 6),
          {"`hearsay check` makes this many runs of a program, and adds runs only if something looks worse. "
           "With --against, it makes fewer if both builds behave alike. Few runs find only changes that most "
           "runs show",
           "50"});
  TypedKey<std::int64_t> exact_seed =
      add("exact_seed", KeyRole::fault, whole_number(0, kNoBound, 7),
          {"with this seed, each range in \"at\", \"for\" and \"until\" gives its lowest value", "none"});
  TypedKey<Duration> stretch = add("stretch", KeyRole::fault, duration(1, "1m"),
                                   {"most runs after the one with \"exact_seed\" have longer faults, and "
                                    "some have faults of at least this length",
                                    "none"});
};

struct ClientsKeys : KeysOfTable {
  ClientsKeys() : KeysOfTable("clients") {}

  TypedKey<std::int64_t> count = add("count", whole_number(1, 10'000, 10),
                                     {"how many clients a Maelstrom program has; each asks one node, and has "
                                      "one open request. With \"owned\", only so many servers get writes",
                                      "one for each node"});
  TypedKey<std::int64_t> reads = add("reads", whole_number(0, 1'000'000, 100),
                                     {"how often the clients of a Maelstrom program read among the writes",
                                      "once for each write, at most 1000"});
  TypedKey<Duration> recovery_period =
      add("quiet", duration(0, "10s"),
          {"the recovery period: the time without faults and writes before the last read",
           "10s, and twice the deadline if that is not enough; up to 3m for servers, and 90s in try"});
  TypedKey<Duration> recheck = add("recheck", duration(kMillisecond, "500ms"),
                                   {"how often Hearsay polls servers while it waits for them; a round ends "
                                    "once they have been converged for this long",
                                    "by \"every\"; a round needs 3s"});
  TypedKey<Duration> watch =
      add("watch", duration(0, "30s"),
          {"servers run at least this long after the load, so that their traffic is counted. If \"quiet\" is "
           "shorter than a minute, packets_after needs 30s here",
           "none; 30s in check and with compare --gate"});
  TypedKey<bool> last_writes =
      add("last_writes", yes_or_no(),
          {"true: the clients of servers write after the faults even if \"versions\" in [publish] is 0",
           "false"});
  TypedKey<bool> timed = add("timed", yes_or_no(),
                             {"measure latency with more reads: of a server with \"every\" in \"read\", soon "
                              "after it has worked; of a Maelstrom program, in a second run of each seed",
                              fmt::to_string(plain().clients.timed)});
  TypedKey<Duration> precision = add(
      "precision", duration(0, "1ms"),
      {"the least time between two of those reads of a node", "up to 1ms in small runs, more in large ones"});
  TypedKey<std::string> deltas =
      add("deltas", choice({"small", "distinct"}),
          {"what clients add to a counter: small numbers that repeat, or distinct powers of two. Those last "
           "for up to 52 writes, or 30 if the sum has 32 bits",
           "small, but distinct in the timed run"});
  TypedKey<std::int64_t> budget =
      add("budget", whole_number(1, 1'000'000'000'000, 100'000),
          {"stop a run after this many steps: a node wakes, or writes a line or 1000 bytes", "none"});
  TypedKey<std::int64_t> traffic_limit = add("traffic_limit", whole_number(1, 1'000'000'000'000, 10'000),
                                             {"stop a run as a traffic storm when the nodes have sent more "
                                              "packets or messages than this, before time 0 or after it",
                                              "none; check derives one from its baseline"});
};

/// The common keys of [gossip]. Each protocol declares its other keys as a `Parameter`.
struct GossipKeys : KeysOfTable {
  GossipKeys() : KeysOfTable("gossip") {}

  TypedKey<std::string> like =
      add("like",
          +[](const KeyContext& context) { return choice(names_of(context.known->presets, &Preset::name)); },
          {"use the protocol and parameters of a known program; in place of \"protocol\"", "none"});
  TypedKey<std::string> protocol =
      add("protocol",
          +[](const KeyContext& context) {
            return choice(names_of(context.known->protocols, &Declaration::name));
          },
          {"how nodes spread versions", plain().gossip.protocol});
};

struct ExpectKeys : KeysOfTable {
  ExpectKeys() : KeysOfTable("expect", true) {}

  TypedKey<Text> that = add("that", placed_text("commit_rate >= 99%"),
                            {"what must hold; required without \"after_heal\" or \"absent\"", "none"});
  DeclaredKey during = add("during", "the name of a fault, or \"warmup\" or \"settle\" if [run] sets them",
                           {"check only the versions and messages of this phase", "the whole run"});
  TypedKey<Duration> after_heal =
      add("after_heal", duration(0, "10s"),
          {"the cluster must recover within this time after the faults end; in place of \"that\"", "none"});
  TypedKey<std::string> absent =
      add("absent", plain_text("never-merges: while it ran"),
          {"no failure and no warning may have this signature; in place of \"that\". The scenario is then a "
           "regression test, which accepts other [[known]] failures",
           "none"});
  TypedKey<std::string> severity =
      add("severity", choice({"fail", "warn"}),
          {"fail: the run fails if this does not hold; warn: it only warns", "fail"});
  TypedKey<std::string> others = add("others", choice({"fail", "warn"}),
                                     {"with \"absent\": warn lets only that signature fail the run", "fail"});
};

struct SearchKeys : KeysOfTable {
  SearchKeys() : KeysOfTable("search") {}

  TypedKey<std::vector<std::string>> without =
      add("without", +[](const KeyContext& context) { return list_of_kinds(*context.known); },
          {"kinds of fault that try leaves out", "none"});
  TypedKey<std::int64_t> destroys =
      add("destroys", whole_number(0, kMaxNodes, 1),
          {"the most nodes that die permanently, or are wiped, in one run of try", "fewer than half"});
};

struct KnownKeys : KeysOfTable {
  KnownKeys() : KeysOfTable("known", true) {}

  TypedKey<std::string> signature =
      add("signature", plain_text("never-merges: while it ran"),
          {"the signature of a failure that try accepts, as try prints it", ""});
  TypedKey<std::string> why = add("why", plain_text("https://example.org/issues/12"),
                                  {"the reason, such as the URL of a bug report", ""});
};

}  // namespace hearsay::scenario
