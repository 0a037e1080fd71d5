#pragma once

// Declares the keys that all kinds of [[fault]] share, and those of `when` and `ramp`.

#include <cstdint>
#include <string>

#include "scenario/declared/key.hpp"
#include "scenario/window_reader.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {

/// The common keys of [[fault]]. Each fault kind declares its other keys as a `Parameter`.
struct FaultKeys : KeysOfTable {
  FaultKeys() : KeysOfTable("fault", true) {}

  TypedKey<std::string> name =
      add("name", text_that("1 to 64 letters, digits, spaces, - and _, such as \"bad wifi\"", is_name),
          {"what results, expectations and --set call the fault",
           "its kind; for a second fault of that kind, such as \"drop 2\""});
  TypedKey<std::string> kind = add(
      "kind",
      +[](const KeyContext& context) { return choice(names_of(context.known->faults, &FaultKind::name)); },
      {"what the fault does; `hearsay list faults` explains each kind", ""});
  TypedKey<Selector> from = add("from", selector_in<SelectorContext::senders>,
                                {"a fault on messages hits only those of these senders. For servers, "
                                 "\"initiator\" means the clients' writes, which no other fault hits",
                                 "*"});
  TypedKey<Selector> to = add("to", selector_in<SelectorContext::receivers>,
                              {"a fault on messages hits only those to these receivers. For servers, "
                               "\"initiator\" means the responses to the clients' writes",
                               "*"});
  TypedKey<std::string> protocol =
      add("protocol", choice({"udp", "tcp", "ip", "http", "any"}),
          {"for servers and memberlist: what a fault on messages hits. udp: datagrams; tcp: packets of TCP; "
           "ip: all "
           "packets; http: only HTTP/1, of which drop, burst and delay take whole requests; any: as http on "
           "connections of HTTP/1, and as ip elsewhere",
           "ip; any for reset; http for a drop of responses"});
  TypedKey<std::int64_t> port =
      add("port", whole_number(1, kHighestPort, 7946),
          {"a fault on the messages of servers hits only those from or to this port", "any port"});
  TypedKey<Selector> opened_by =
      add("opened_by", selector_in<SelectorContext::nodes>,
          {"a fault on the messages of servers hits only the TCP connections that these nodes opened", "*"});
  TypedKey<DurationBounds> at = add(
      "at", times(0, "5s"),
      {"when the fault starts, counted from the start of the run; from a range, each seed picks its own time",
       "the end of the warmup"});
  TypedKey<DurationBounds> length =
      add("for", times(1, "10s"), {"how long the fault lasts", "until the run settles"});
  TypedKey<DurationBounds> until =
      add("until", times(1, "30s"), {"when the fault ends; in place of \"for\"", "when the run settles"});
  TypedKey<Duration> every =
      add("every", duration(1, "20s"), {"the fault repeats with this period", "only once"});
  DeclaredKey when = add(
      "when", "a table, such as { log = 'elected', on = 2, after = \"20ms\" }",
      {.meaning = "for programs: a log line starts the fault. It is the first line after \"at\" that matches "
                  "\"log\"; \"on\", \"within\" and \"after\" say where, how soon, and with which delay",
       .fallback = "none",
       .holds = "fault.when"});
  TypedKey<std::int64_t> limit = add("limit", whole_number(1, kNoBound, 5),
                                     {"the fault hits at most this many messages or nodes", "no limit"});
  TypedKey<bool> optional =
      add("optional", yes_or_no(),
          {"true: the run may pass although the fault hits nothing, or meets no write", "false"});
  DeclaredKey ramp = add(
      "ramp", "a table such as { from = \"0%\", to = \"30%\", over = \"10s\" }",
      {.meaning = "a fraction or a duration of the fault changes steadily; \"of\" names it, if several can",
       .fallback = "none",
       .holds = "fault.ramp"});
};

struct WhenKeys : KeysOfTable {
  WhenKeys() : KeysOfTable("fault.when") {}

  TypedKey<std::string> log =
      add("log", regular_expression(), {"a pattern for the log line that starts the fault", ""});
  TypedKey<Selector> on =
      add("on", selector_in<SelectorContext::nodes>, {"only the logs of these nodes count", "*"});
  TypedKey<Duration> after =
      add("after", duration(0, "20ms"), {"the fault starts this long after the line", "0s"});
  TypedKey<Duration> within =
      add("within", duration(1, "10s"),
          {"a line that comes more than this after \"at\" does not count", "no limit"});
};

struct RampKeys : KeysOfTable {
  RampKeys() : KeysOfTable("fault.ramp") {}

  DeclaredKey of = add("of", "a key of the fault that can ramp, such as \"probability\"",
                       {"the key that changes", "the one that fits \"from\""});
  DeclaredKey from =
      add("from", "a fraction or a duration, as that key does", {"its value when the fault starts", ""});
  DeclaredKey to = add("to", "a fraction or a duration, as that key does",
                       {"its value at the end of the ramp, and from then on", ""});
  TypedKey<Duration> over = add("over", duration(1, "10s"), {"how long the change takes", ""});
};

}  // namespace hearsay::scenario
