#pragma once

// Declares the keys of a request to a server, such as `write` or an action.

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <vector>

#include "base/unicode.hpp"
#include "scenario/bound.hpp"
#include "scenario/declared/key.hpp"
#include "scenario/deployment_reader.hpp"
#include "scenario/filter.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::scenario {

inline ValueType<std::string> any_text(std::string_view example) {
  return text_that(fmt::format("a string, such as {}", example), [](std::string_view) { return true; });
}

inline ValueType<std::string> request_line() {
  static const Pattern form(R"(^[A-Z]+ /[^\x00-\x20\x7f]*$)");
  return text_that(R"(a method and a path, such as "GET /versions")",
                   [](std::string_view text) { return form.is_in(text); });
}

inline ValueType<std::string> json_pointer() {
  static const Pattern form(R"(^(/([^~]|~[01])*)?$)");
  return text_that(R"(a JSON pointer, such as "/items")",
                   [](std::string_view text) { return form.is_in(text); });
}

inline ValueType<std::string> jq_filter() {
  ValueType<std::string> type = any_text("'.members[].name'");
  type.allowed = "a jq filter, such as '.members[].name'";
  type.read = [text = type.read](const Node& node) -> ParsedValue<std::string> {
    ParsedValue<std::string> filter = text(node);
    const std::optional<std::string> syntax_error = filter ? syntax_error_in_filter(*filter) : std::nullopt;
    if (!syntax_error) return filter;
    return bad_value("is not a filter for jq " + std::string(release_of_jq()) + ": " + *syntax_error);
  };
  return type;
}

/// The keys of all requests. `only_in` restricts a key to some kinds of request. A request's kind is its key
/// in [nodes], or "effect" for the `effect` of an action.
struct RequestKeys : KeysOfTable {
  RequestKeys() : KeysOfTable("request") {}

  TypedKey<std::string> run =
      add("run",
          text_that(R"(a command, such as "serf members")",
                    [](std::string_view text) { return !text.empty() && is_printable(text, "\n\t"); }),
          {"a shell command that runs on the machine of the node; its output is the answer", "none"});
  TypedKey<std::string> http =
      add("http", request_line(),
          {"an HTTP request to the node; its body is the answer, and must not be compressed", "none"});
  TypedKey<std::string> send =
      add("send", any_text(R"("PING\r\n")"), {"a text for a TCP port of the node", "none"});
  TypedKey<std::string> input =
      add("stdin", any_text(R"("put {version}\n")"),
          {"a text for the standard input of the node; its log is the answer", "none"});
  TypedKey<std::string> log = add("log", regular_expression(),
                                  {.meaning = "a pattern for lines that the node logs; in write, it finds "
                                              "the name of each message that the program makes itself",
                                   .fallback = "none",
                                   .only_in = {"ready", "write", "read", "members", "identity"}});
  TypedKey<std::string> wire =
      add("wire", regular_expression(),
          {.meaning = "a pattern for the datagrams and HTTP bodies that reach the node",
           .fallback = "none",
           .only_in = {"read"}});
  TypedKey<std::string> match = add(
      "match", regular_expression(),
      {"a pattern for each line of the answer; its group is the number of the write, the name or the text "
       "that counts. A line of more than 16 MiB fails the request, and so does a whole answer of that size "
       "with \"json\" or \"jq\"",
       "the whole line with jq, and for agree and identity; else any number for read, and none for others"});
  DeclaredKey headers =
      add("headers", "a table of names and texts of one line, such as { Authorization = \"Bearer 123\" }",
          {"the headers of \"http\"", "none"});
  TypedKey<std::string> json = add(
      "json", json_pointer(),
      {"\"match\" sees only this part of a JSON answer, with each element as a line", "the whole answer"});
  TypedKey<std::string> jq = add("jq", jq_filter(),
                                 {"a jq filter for the answer, or for each line of JSON in a log; the "
                                  "patterns see each result as a line. Its time zone is UTC, and it cannot "
                                  "read files, variables or the clock. It may use 2s of processor time and 1 "
                                  "GiB, and give 16 MiB. An answer may nest 256 levels deep",
                                  "none"});
  TypedKey<std::string> until =
      add("until", regular_expression(),
          {"a pattern for the last line of an answer that has no other end", "none"});
  TypedKey<std::string> body =
      add("body", any_text("\"{version}\""),
          {"the body of \"http\"; one that begins with { or [ is sent as JSON", "none"});
  TypedKey<std::int64_t> port = add("port", whole_number(1, kHighestPort, 8080),
                                    {"the port of \"http\" or \"send\"", "that of [nodes]"});
  TypedKey<std::string> gone =
      add("gone", regular_expression(),
          {.meaning = "a pattern for lines which say that a node is dead; only without \"every\"",
           .fallback = "none",
           .only_in = {"members"}});
  TypedKey<std::string> names = add("names", plain_text("node-{id+1}"),
                                    {.meaning = "what the program calls each node",
                                     .fallback = "its name, host name or address",
                                     .only_in = {"members"}});
  TypedKey<std::string> view =
      add("view", choice({"full", "partial"}),
          {.meaning = "partial: a node knows only some others, and the views together must connect all nodes",
           .fallback = "full",
           .only_in = {"members"}});
  TypedKey<bool> shows_own_writes =
      add("own", yes_or_no(),
          {.meaning =
               "false: a node does not show the writes that it acknowledged itself; only without \"every\"",
           .fallback = "true",
           .only_in = {"read"}});
  TypedKey<Duration> every =
      add("every", duration(1, "500ms"),
          {.meaning = "poll at this interval; each answer is the whole state",
           .fallback = "read and members follow one endless answer; 5s for agree and invariants, but 1s with "
                       "\"always\"; 100ms for an effect, but 500ms with \"run\"",
           .only_in = {"read", "members", "agree", "invariants", "effect"}});
  TypedKey<bool> always =
      add("always", yes_or_no(),
          {.meaning = "true: it must hold at any time, and not only at the end of the run",
           .fallback = "false",
           .only_in = {"invariants"}});
  TypedKey<std::string> role = add("role", plain_text("replica"),
                                   {.meaning = "the action is only for nodes that have this role",
                                    .fallback = "none",
                                    .only_in = {"actions"}});
  TypedKey<std::vector<std::string>> except =
      add("except", one_or_more(plain_text("kill")),
          {.meaning = "kinds of fault, or actions; after such a step, an invariant with \"always\" is not "
                      "checked until the cluster has converged again",
           .fallback = "none",
           .only_in = {"invariants"}});
  TypedKey<Selector> needs_all =
      add("needs_all", fixed_nodes(),
          {.meaning = "the invariant must hold only if all these nodes have stayed up",
           .fallback = "none",
           .only_in = {"invariants"}});
  TypedKey<Selector> needs_any =
      add("needs_any", fixed_nodes(),
          {.meaning = "the invariant must hold only if one of these nodes has stayed up",
           .fallback = "none",
           .only_in = {"invariants"}});
  TypedKey<Selector> needs_quorum = add(
      "needs_quorum", fixed_nodes(),
      {.meaning =
           "the invariant must hold only if most of these nodes are up, with their data and their addresses",
       .fallback = "none",
       .only_in = {"invariants"}});
  TypedKey<Bound> within =
      add("within", bound_with({}, {}),
          {.meaning = "an action must succeed in this time, and so must its effect; an "
                      "invariant must hold again within this time after the faults, counted from the end of "
                      "the last step of each round. A restart ends when the node is ready",
           .fallback = "none",
           .only_in = {"actions", "remove", "invariants"}});
  TypedKey<Duration> fault_free_time =
      add("calm", duration(0, "3s"),
          {.meaning = "the time of an action is checked only if the cluster has been "
                      "converged for this long, with no other step; needs \"within\". No fault may be active",
           .fallback = "30s",
           .only_in = {"actions", "remove"}});
  TypedKey<std::string> severity =
      add("severity", choice({"fail", "warn"}),
          {.meaning = "warn: the action or the invariant never fails a run; needs "
                      "\"within\" or \"always\"",
           .fallback = "fail",
           .only_in = {"actions", "remove", "invariants"}});
  DeclaredKey effect = add("effect", "a table, such as { run = \"COMMAND\" } or { http = \"GET /path\" }",
                           {.meaning = "a request that must succeed after the action; needs \"within\"",
                            .fallback = "none",
                            .only_in = {"actions", "remove"},
                            .holds = "request",
                            .variant = "effect"});
  TypedKey<bool> repeat =
      add("repeat", yes_or_no(),
          {.meaning = "true: after the faults, the operator repeats it for a node that is still outside",
           .fallback = "false",
           .only_in = {"join"}});
  TypedKey<std::string> on =
      add("on", choice({"each", "first"}),
          {.meaning = "first: only node 0 is asked", .fallback = "each", .only_in = {"setup", "write"}});
};

}  // namespace hearsay::scenario
