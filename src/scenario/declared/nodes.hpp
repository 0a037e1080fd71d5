#pragma once

// Declares the keys of [nodes] and [[nodes.group]], which describe the program under test.

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <cstdint>
#include <string>
#include <vector>

#include "base/inherited_variables.hpp"
#include "base/units.hpp"
#include "scenario/declared/key.hpp"
#include "scenario/deployment_reader.hpp"
#include "scenario/programs_reader.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {

/// The keys of [nodes]. Checks declare further ones in `Registry::keys_of_checks`.
struct NodesKeys : KeysWithRoles {
  NodesKeys() : KeysWithRoles("nodes") {}

  TypedKey<std::string> command =
      add("command", KeyRole::setting, plain_text("./my-node"),
          {.meaning = "the shell command that starts your program, once for each node",
           .fallback = "",
           .may_differ = true});
  TypedKey<std::string> image = add(
      "image", KeyRole::start, plain_text("redis:7"),
      {.meaning =
           "the container image in which each server runs: its name, or a file from `docker save`. Then "
           "\"command\" and \"port\" are optional, and a command goes to the entry point. A name is a file "
           "if it begins with `.`, `/`, `docker-archive:` or `oci-archive:`, or ends like an archive. An "
           "image may unpack to 10 GiB and a million entries, and must be built for your processor",
       .fallback = "none",
       .is_of_servers = true,
       .may_differ = true});
  DeclaredKey container = add("container", KeyRole::start, "a table, such as { user = \"1000\" }",
                              {.meaning = "what differs from the settings of the image",
                               .fallback = "none",
                               .holds = "nodes.container",
                               .is_of_servers = true,
                               .may_differ = true});
  TypedKey<std::string> dir =
      add("dir", KeyRole::start, plain_text("build"),
          {.meaning = "the working directory of the command; \"{dir}\" is the data directory of each server",
           .fallback = "the current folder",
           .may_differ = true});
  DeclaredKey env =
      add("env", KeyRole::setting,
          "a table of strings, numbers and booleans, such as { LEVEL = \"debug\", WORKERS = 2 }",
          {.meaning = "variables for the program, besides those that it inherits. In a group, "
                      "false removes a variable, and \"false\" sets it",
           .fallback = "none",
           .may_differ = true});
  TypedKey<std::vector<std::string>> pass_env =
      add("pass_env", KeyRole::start,
          one_or_more(text_that("the name of a variable, such as \"API_TOKEN\"", is_name_of_variable), 0),
          {fmt::format(
               "the variables of your shell that nodes, requests and checkers get. Outside of containers, "
               "they also get each that their command or a file in \"files\" has as $NAME, and these: {}",
               fmt::join(kInheritedVariables, ", ")),
           "none"});
  DeclaredKey knobs =
      add("knobs", KeyRole::setting, "a table of lists, such as { timeout = [15000, 500] } for {timeout}",
          {.meaning = "placeholders that try varies; the first choice is the default, and a "
                      "value of the same name pins one",
           .fallback = "none",
           .may_differ = true});
  DeclaredKey values = add(
      "values", KeyRole::setting,
      "a table of strings and numbers, such as { timeout = \"60s\" } for {timeout}; { file = \"look.lua\" } "
      "stands for the text of that file, and { latin1 = \"…\" } for a text that is not UTF-8",
      {.meaning = "named values for placeholders; --set nodes.values.NAME=VALUE changes one. With one_line = "
                  "true beside \"file\", spaces join the lines of that file. Its path is relative to the "
                  "description, and it may have 1 MiB",
       .fallback = "none",
       .may_differ = true});
  TypedKey<std::string> speaks =
      add("speaks", KeyRole::operation, choice({"maelstrom"}),
          {"the protocol of the program on standard input and output", "maelstrom"});
  TypedKey<std::string> workload =
      add("workload", KeyRole::load,
          +[](const KeyContext& context) {
            return choice(names_of(context.known->workloads, &KnownWorkload::name));
          },
          {"which of Maelstrom's workloads the program solves", plain().programs.workload});
  TypedKey<std::string> topology =
      add("topology", KeyRole::operation, choice({"grid", "line", "tree2", "tree3", "tree4", "total"}),
          {"which nodes a broadcast program is told are its neighbours", plain().programs.topology});
  TypedKey<std::string> time =
      add("time", KeyRole::start, choice({"virtual", "real"}),
          {"virtual: the clock jumps when all nodes wait; real: the clock of the machine",
           "virtual if the program allows it, else real"});
  TypedKey<std::string> logs = add("logs", KeyRole::neutral, plain_text("logs"),
                                   {"the folder that keeps the log of each node, up to 64 MiB", "none"});
  TypedKey<bool> durable = add("durable", KeyRole::semantics, yes_or_no(),
                               {"false: a node may lose its writes when it goes down", "true"});
  TypedKey<bool> build = add("build", KeyRole::operation, yes_or_no(),
                             {"whether Docker or Podman builds the services that have \"build\"", "true"});
  TypedKey<bool> pinned =
      add("pinned", KeyRole::operation, yes_or_no(),
          {"false ignores the \"#sha256:…\" of each image, so that a saved failure runs on the new build",
           "true"});
  TypedKey<std::int64_t> date = add("date", KeyRole::start, date_of_start(),
                                    {"what the clocks of the nodes show at the start, in UTC; \"mounts\" "
                                     "begins after the newest mounted file",
                                     "2026-01-01; for a compose file, \"mounts\""});
  TypedKey<std::int64_t> port =
      add("port", KeyRole::start, whole_number(1, kHighestPort, 8000),
          {.meaning = "the program is a server, and takes client requests on this port",
           .fallback = "none",
           .is_of_servers = true,
           .may_differ = true});
  TypedKey<bool> one_process =
      add("one_process", KeyRole::start, yes_or_no(),
          {.meaning = "one server holds all nodes; node i has the port plus i. Hearsay then refuses what "
                      "needs single nodes, such as \"members\", a partition and a kill",
           .fallback = "false",
           .is_of_servers = true});
  DeclaredKey ready = add("ready", KeyRole::operation,
                          "a table with run, http, send, stdin or log, such as { log = 'agent running' }",
                          {.meaning = "how to see that a server is ready",
                           .fallback = "it listens on its port",
                           .holds = "request",
                           .variant = "ready",
                           .is_of_servers = true,
                           .may_differ = true});
  DeclaredKey setup = add("setup", KeyRole::operation,
                          "a table with run, http, send or stdin, such as { run = \"serf join {first}\" }",
                          {.meaning = "what to do when all servers are ready. Hearsay repeats it after a "
                                      "restart, unless it has on = \"first\"",
                           .fallback = "nothing",
                           .holds = "request",
                           .variant = "setup",
                           .is_of_servers = true,
                           .may_differ = true});
  DeclaredKey write = add(
      "write", KeyRole::semantics,
      "a table with run, http, send, stdin or log, such as { run = \"serf event v{version}\" }",
      {.meaning =
           "how to write to a server; {version} is the number of the write; with {key}, the server is a map",
       .fallback = "PUT /gossip; nothing if there is only \"members\"",
       .holds = "request",
       .variant = "write",
       .is_of_servers = true,
       .may_differ = true});
  DeclaredKey erase = add("delete", KeyRole::semantics,
                          "a table with run, http, send or stdin, such as { http = \"DELETE /keys/{key}\" }",
                          {.meaning = "how to delete a key of a map; \"write\" must have {key}, too",
                           .fallback = "none",
                           .holds = "request",
                           .variant = "delete",
                           .is_of_servers = true,
                           .may_differ = true});
  DeclaredKey read =
      add("read", KeyRole::semantics,
          "a table with run, http, send, stdin, log or wire, such as { log = 'event: v(\\d+)' }",
          {.meaning = "how to see which writes a server has. With {key}, the status 404 or 410, or the exit "
                      "code 1, means that the key has no value",
           .fallback = "GET /versions; nothing if there is only \"members\"",
           .holds = "request",
           .variant = "read",
           .is_of_servers = true,
           .may_differ = true});
  DeclaredKey members = add(
      "members", KeyRole::semantics,
      "a table with run, http, send, stdin or log, such as { log = 'join: (\\S+)', gone = 'failed: (\\S+)' }",
      {.meaning = "how to see which nodes a server marks as alive",
       .fallback = "none",
       .holds = "request",
       .variant = "members",
       .is_of_servers = true,
       .may_differ = true});
  DeclaredKey login = add(
      "login", KeyRole::operation,
      R"(a table with send and match, such as { send = "AUTH secret\r\n", match = '^\+OK' })",
      {.meaning =
           "what each request with \"send\" sends first; its own answer begins after the line that matches",
       .fallback = "none",
       .holds = "request",
       .variant = "login",
       .is_of_servers = true,
       .may_differ = true});
  DeclaredKey identity = add(
      "identity", KeyRole::operation,
      "a table with run, http, send, stdin or log, such as { http = \"GET /id\", jq = \".id\" }",
      {.meaning = "how to learn the name that a server has made up for itself; \"members\" may use it, and "
                  "{identity} gives it",
       .fallback = "none",
       .holds = "request",
       .variant = "identity",
       .is_of_servers = true,
       .may_differ = true});
  DeclaredKey headers =
      add("headers", KeyRole::operation,
          "a table of names and texts of one line, such as { Authorization = \"Bearer 123\" }",
          {.meaning = "headers for each HTTP request; a request's own header of that name wins",
           .fallback = "none",
           .is_of_servers = true,
           .may_differ = true});
  DeclaredKey agree = add(
      "agree", KeyRole::semantics,
      "a table with run, http, send or stdin, such as { run = \"serf members\", match = '^(\\S+) .* alive' }",
      {.meaning = "a request to which all servers must eventually give the same answer",
       .fallback = "none",
       .holds = "request",
       .variant = "agree",
       .is_of_servers = true,
       .may_differ = true});
  DeclaredKey files =
      add("files", KeyRole::start,
          "a table of texts, such as { \"node.conf\" = \"port {port}\" }; { file = \"node.conf\" } stands "
          "for the text of that file, and { latin1 = \"…\" } for a text that is not UTF-8",
          {.meaning = "files that each server finds in its data directory or below a private path, with "
                      "placeholders. They can include a file as \"values\" can",
           .fallback = "none",
           .is_of_servers = true,
           .may_differ = true});
  DeclaredKey join =
      add("join", KeyRole::operation,
          "a table with run, http, send or stdin, such as { run = \"serf join {first}\" }",
          {.meaning = "how to join a late, wiped or removed server to the cluster. With repeat = true, the "
                      "operator repeats it after the faults for a server that is still outside",
           .fallback = "its setup",
           .holds = "request",
           .variant = "join",
           .is_of_servers = true,
           .may_differ = true});
  DeclaredKey leave = add("leave", KeyRole::operation,
                          "a table with run, http, send or stdin, such as { run = \"serf leave\" }",
                          {.meaning = "how to ask a server to leave",
                           .fallback = "SIGTERM",
                           .holds = "request",
                           .variant = "leave",
                           .is_of_servers = true,
                           .may_differ = true});
  DeclaredKey remove =
      add("remove", KeyRole::operation,
          "a table with run, http, send or stdin, such as { run = \"serf force-leave {target:{name}}\" }",
          {.meaning = "how to tell a server that another one is gone",
           .fallback = "none",
           .holds = "request",
           .variant = "remove",
           .is_of_servers = true,
           .may_differ = true});
  DeclaredKey actions =
      add("actions", KeyRole::operation,
          "a table of requests, such as { failover = { send = \"CLUSTER FAILOVER\\r\\n\" } }",
          {.meaning = "what an operator may do to a server at any time; it may have {target}, and need a "
                      "\"role\". With \"within\", it must succeed in that time, and so must its \"effect\". "
                      "inherit = true keeps those of the file that this one extends",
           .fallback = "none",
           .holds = "request",
           .variant = "actions",
           .is_by_name = true,
           .is_of_servers = true,
           .may_differ = true});
  TypedKey<bool> one_host =
      add("one_host", KeyRole::start, yes_or_no(),
          {.meaning = "all servers share one localhost; node i has the port plus i. {peers} then includes "
                      "the ports, and no node can get a new address",
           .fallback = "false",
           .is_of_servers = true});
  DeclaredKey roles =
      add("roles", KeyRole::operation,
          "a table of requests, such as { primary = { send = \"ROLE\\r\\n\", match = '^master' } }",
          {.meaning = "how to see that a server has a role; a group in \"match\" names the node whose role "
                      "it is. A node has the role while the request succeeds within a second",
           .fallback = "none",
           .holds = "request",
           .variant = "roles",
           .is_by_name = true,
           .is_of_servers = true,
           .may_differ = true});
  DeclaredKey invariants = add(
      "invariants", KeyRole::operation,
      "a table of requests, such as { slots = { run = \"./check-slots {address}\" } }",
      {.meaning =
           "requests that must succeed on each server at the end of the run, or with \"always\" at any time",
       .fallback = "none",
       .holds = "request",
       .variant = "invariants",
       .is_by_name = true,
       .is_of_servers = true,
       .may_differ = true});
  TypedKey<std::string> hostname =
      add("hostname", KeyRole::start, plain_text("redis-{id+1}"),
          {.meaning = "the name of each server's machine, with placeholders; {hostname} gives it",
           .fallback = "{name}",
           .is_of_servers = true,
           .may_differ = true});
  TypedKey<bool> member =
      add("member", KeyRole::operation, yes_or_no(),
          {.meaning = "false: nobody needs to see the server, and it is not asked for members",
           .fallback = "true",
           .is_of_servers = true,
           .may_differ = true});
  TypedKey<std::vector<std::string>> after =
      add("after", KeyRole::start, one_or_more(domain_name()),
          {.meaning = "the groups that must be ready before a server first starts",
           .fallback = "none",
           .is_of_servers = true,
           .may_differ = true});
  TypedKey<std::string> restart =
      add("restart", KeyRole::start, restart_policy(),
          {.meaning = "a supervisor starts a server again that has exited. An exit then only warns. A panic, "
                      "a fatal signal, or a node that keeps exiting after the faults still fails. For a job "
                      "that runs once, set \"on-failure\" and exit with 0",
           .fallback = "no",
           .is_of_servers = true,
           .may_differ = true});
  TypedKey<std::vector<std::string>> private_paths = add(
      "private", KeyRole::start, one_or_more(private_path()),
      {.meaning = "paths that each server has for itself; they begin empty, and belong to its data directory",
       .fallback = "none",
       .is_of_servers = true,
       .may_differ = true});
  TypedKey<Subnet> subnet =
      add("subnet", KeyRole::start, private_subnet(),
          {.meaning = "the private network from which the machines of servers have their addresses",
           .fallback = "none: 127.0.1.1 and so on",
           .is_of_servers = true});
  DeclaredKey names = add(
      "names", KeyRole::start, "a table of selectors, such as { \"gossip.local\" = \"*\" }",
      {.meaning =
           "extra DNS names; each resolves to those of its nodes that are up, and does not exist if none is",
       .fallback = "none",
       .is_of_servers = true});
  TypedKey<Duration> start_within =
      add("start_within", KeyRole::operation, duration(1, "10s"),
          {"how long a node may take to answer \"init\", or servers to form a cluster",
           format_duration(plain().programs.start_within) + "; 1m for servers"});
  DeclaredKey secrets =
      add("secrets", KeyRole::neutral, "a table such as { API_TOKEN = [\"environment\", \".env\"] }",
          {"where to find each variable that a text names as <secret:API_TOKEN>: in the "
           "environment, or in files of variables. An entry { file, match, index } names a "
           "match of a pattern in a file, counted from 0",
           "none"});
  TypedKey<Duration> hangs_after =
      add("hangs_after", KeyRole::operation, duration(1, "1m"),
          {"a node counts as hung if it uses this much CPU time without blocking",
           format_duration(plain().programs.hangs_after)});
  TypedKey<std::vector<std::string>> absent =
      add("absent", KeyRole::start, one_or_more(absolute_path("/proc/self/stat")),
          {"the paths of files that nodes cannot open, as if they did not exist; that saves time if a server "
           "reads one very often",
           "none"});
  TypedKey<std::vector<std::string>> shared = add("shared", KeyRole::start, one_or_more(plain_text("peers")),
                                                  {"folders and files of your machine that all nodes change "
                                                   "for real; they must exist, and no fault takes "
                                                   "their data",
                                                   "none"});
  TypedKey<std::vector<std::string>> outside =
      add("outside", KeyRole::neutral, one_or_more(plain_text("localhost:8500")),
          {"addresses outside of the cluster that servers are known "
           "to try. They stay unreachable, but give no warning",
           "none"});
  TypedKey<Duration> expires = add("expires", KeyRole::semantics, duration(1, "20s"),
                                   {"nodes may drop a write that is older than this", "never"});
  TypedKey<Duration> stop_within =
      add("stop_within", KeyRole::operation, duration(0, "1s"),
          {"how long a node may run on after its input has ended or SIGTERM, before it is killed",
           format_duration(plain().programs.stop_within) + "; 10s with \"coverage\""});
  TypedKey<std::string> coverage =
      add("coverage", KeyRole::neutral, plain_text("coverage"),
          {"the folder that collects the coverage counters of all runs; nodes then end gracefully", "none"});
  TypedKey<bool> silent_log =
      add("silent_log", KeyRole::expectation, yes_or_no(),
          {"true: the nodes may log nothing. Otherwise \"forbid\" is not checked in a run in which Hearsay "
           "sees no log, since that may go to a file or wait in a buffer",
           "false"});
  TypedKey<bool> restart_after_disk_error =
      add("restart_after_disk_error", KeyRole::semantics, yes_or_no(),
          {"true: by design, a server works again after a disk error only once it is restarted. Hearsay "
           "then kills and restarts it when the fault \"disk\" ends",
           "false"});
  TypedKey<bool> owned =
      add("owned", KeyRole::semantics, yes_or_no(),
          {"a write belongs to the node that acknowledged it: eventually, all nodes must "
           "serve exactly the writes that their owners serve. With {key}, all writes of a key go to one node",
           "false"});
  DeclaredKey group = add_table("group", KeyRole::start, "nodes.group");
};

/// The keys that only [[nodes.group]] has. A group also accepts each key of [nodes] that has `may_differ`
/// set.
struct NodeGroupKeys : KeysOfTable {
  NodeGroupKeys() : KeysOfTable("nodes.group", true) {}

  TypedKey<Selector> nodes =
      add("nodes", selector_in<SelectorContext::nodes>,
          {"which nodes differ from [nodes]; the first group that has a node counts", ""});
  TypedKey<std::string> name =
      add("name", domain_name(), {"what faults, \"after\" and DNS call its nodes", "none"});
};

}  // namespace hearsay::scenario
