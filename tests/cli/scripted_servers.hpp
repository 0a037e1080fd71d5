#pragma once

// Servers that only run a short Python script, to test what a program sees of a fault.

#include <regex>
#include <string>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {

class ScriptedServers : public WithServers {
 protected:
  /// Writes a script, and returns the command that runs it in the node's directory. Time 0 is at its first
  /// line. `attempt` returns "ok" or the name of the error, and `elapsed` the milliseconds that a call takes.
  std::string script(const std::string& text) const {
    directory_.write("node.py", R"(import errno, os, socket, sys, threading, time
from time import sleep
def attempt(call, *arguments):
    try: call(*arguments); return 'ok'
    except OSError as error: return errno.errorcode[error.errno] if error.errno else 'timeout'
def elapsed(call, *arguments):
    start = time.monotonic(); call(*arguments); return round((time.monotonic() - start) * 1000)
os.chdir(os.environ['NODE_DIR'])
me = sys.argv[1]
print('up')
)" + text + "\nsleep(100000)\n");
    return "exec python3 -Su node.py {name}";
  }

  /// Returns the command for a script in tests/programs.
  static std::string program(const std::string& words) {
    return "python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/" + words + "; exec sleep 100000";
  }

  /// Runs `nodes` nodes for ten seconds, on links of 1 ms. `faults` are inline tables, and `more` continues
  /// [nodes].
  Ended play(int nodes, const std::string& line, const std::string& faults, const std::string& more = "",
             const std::string& seed = "1") const {
    return command("run",
                   "cluster.nodes = " + std::to_string(nodes) + "\nfault = [" + faults + R"(]
run = { length = '10s', age = '0s' }
clients.quiet = '5s'
network.latency = '1ms'
[nodes]
port = 7000
ready.log = '^up'
members = { log = '^member (.+)', gone = '^gone (.+)' }
command = 'echo member n0; echo member n1; )" +
                       line + "'\n" + more,
                   {"--repeat", "1", "--seed", seed, "--keep", "kept"});
  }

  /// Returns what a node has printed in the last run, without times, and without the lines that Hearsay adds
  /// or needs.
  std::vector<std::string> printed_by(int node) const {
    static const std::regex own(R"( *[-.\d]+  (?!up$|member |\()(.*))");
    std::vector<std::string> all;
    for (const std::string& line :
         lines_of(text_of(directory_.path("kept/n" + std::to_string(node) + ".log"))))
      if (std::smatch match; std::regex_match(line, match, own)) all.push_back(match[1]);
    return all;
  }
};

}  // namespace hearsay::cli
