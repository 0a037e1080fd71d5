#pragma once

#include <signal.h>
#include <sys/types.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.hpp"
#include "base/time.hpp"
#include "host/supervisor.hpp"

namespace hearsay::host {

/// How a node starts.
struct Command {
  std::string line;                           ///< for a shell
  std::string folder = {};                    ///< where it starts; empty: where Hearsay was started
  std::vector<std::string> environment = {};  ///< NAME=value, besides what Hearsay was started with
};

/// A node: a program of the user that reads lines and writes lines. Its standard error goes to a file.
class Node {
 public:
  /// `folder` belongs to the node: NODE_DIR tells the program its path. With `chance` the program runs in
  /// virtual time, and `chance` gives its random numbers.
  Node(const Command& command, std::string folder, std::string log, std::optional<Key> chance = {});
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  /// Throws CannotRun if no process can be started. In virtual time the program starts at `now`, and runs
  /// until it waits; then this may also throw NotVirtual.
  void start(Tick now = 0);

  /// Kills the program at once, with all processes in its process group.
  void kill();

  /// Closes its standard input. A correct program then exits.
  void end_input();

  void pause() const { signal(SIGSTOP); }
  void resume() const { signal(SIGCONT); }

  bool runs() const { return process_ > 0; }

  /// Both only in virtual time. `next` returns when the program next has something to do. `run` lets it run
  /// at `now` until it waits; throws NotVirtual.
  Tick next() const { return !runs() ? kNever : has_news_ ? 0 : supervisor_->next(); }
  void run(Tick now);

  /// Call this after `run` threw NeverPauses, if that is a bug of the program. `serve` then reports it.
  void hangs() { hangs_ = has_news_ = true; }

  /// Sends a line. Keeps it while the program does not read.
  void send(std::string_view line);

  /// The descriptors to poll: output to read, and input to write to. -1 if no line waits to be written.
  int output() const { return output_; }
  int input() const { return unsent_.empty() ? -1 : input_; }

  /// Writes the lines that wait, and calls `heard` with each line that the program wrote. Never blocks on the
  /// program. Returns how the program ended, or "" if it still runs. Kills a program that writes too long a
  /// line.
  std::string serve(const std::function<void(std::string_view)>& heard);

  /// The CPU time of the program and of its child processes that have ended.
  Duration work() const;

  /// A port that the program listens on; 0: none.
  int port() const;

  /// The last line of its log that may say why it ended; empty: there is none.
  std::string last_words() const;
  const std::string& log() const { return log_; }

  /// How `serve` says that a program hangs.
  static constexpr std::string_view kHangs = "computed for seconds without a pause";

  static constexpr std::size_t kMostLine = std::size_t{16} << 20;
  static constexpr std::size_t kMostUnsent = std::size_t{64} << 20;

 private:
  void launch(Tick now);
  void signal(int number) const;
  void write_on();
  bool read_on();
  void make_room();
  std::string reap();

  Command command_;
  std::string folder_;
  std::string log_;
  pid_t process_ = 0;
  int input_ = -1;
  int output_ = -1;
  std::string unsent_;
  std::string unread_;
  std::optional<Key> chance_;
  std::uint64_t starts_ = 0;
  std::unique_ptr<Supervisor> supervisor_;
  bool has_news_ = false;  // it has unread input, or its output is to be read
  bool hangs_ = false;     // it computes without a pause
};

}  // namespace hearsay::host
