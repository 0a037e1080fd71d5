#include "host/node.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <mutex>
#include <numeric>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "host/launch.hpp"
#include "host/trapped_start.hpp"

namespace hearsay::host {
namespace {

void close_once(int& descriptor) {
  const std::scoped_lock lock(new_process());
  if (descriptor >= 0) close(descriptor);
  descriptor = -1;
}

std::string in_quotes(const std::string& word) {
  std::string text = "'";
  for (const char letter : word) text += letter == '\'' ? "'\\''" : std::string(1, letter);
  return text + "'";
}

/// The shell script that starts the program. If the command is a single program, that replaces the shell;
/// then it may begin with A=b.
std::string script_of(const Command& command, const std::string& folder) {
  std::string script = "export NODE_DIR=" + in_quotes(folder);
  for (const std::string& variable : command.environment) script += " " + in_quotes(variable);
  if (!command.folder.empty()) script += "; cd " + in_quotes(command.folder) + " || exit";
  const bool is_one = command.line.find_first_of(";&|<>()\n") == std::string::npos;
  return script + (is_one ? "; exec env " : "; ") + command.line;
}

/// Skips wrappers, such as pyenv's python3, which run dozens of programs before the real one. The first node
/// in virtual time shows which program is the real one. All other nodes start that directly.
class Shortcuts {
 public:
  bool knows(const std::string& script) {
    const std::lock_guard lock(mutex_);
    return known_.contains(script);
  }
  std::optional<Launch> find(const std::string& script) {
    const std::lock_guard lock(mutex_);
    const auto found = known_.find(script);
    return found == known_.end() ? std::nullopt : found->second;
  }
  void add(const std::string& script, const std::optional<Launch>& launch) {
    const std::lock_guard lock(mutex_);
    known_.emplace(script, launch);
  }

 private:
  std::mutex mutex_;
  std::map<std::string, std::optional<Launch>> known_;  // nothing: the script must run for each node
};

Shortcuts& shortcuts() {
  static Shortcuts shortcuts;
  return shortcuts;
}

}  // namespace

Node::Node(const Command& command, std::string folder, std::string log, std::optional<Key> chance)
    : command_(command), folder_(std::move(folder)), log_(std::move(log)), chance_(chance) {}

Node::~Node() { kill(); }

/// The script may give each node something of its own, such as a random folder or a name. To see that, it
/// runs again with other random numbers and another folder.
void Node::start(Tick now) {
  launch(now);
  const std::string script = script_of(command_, "");
  if (!supervisor_ || !supervisor_->is_left_by_others() || shortcuts().knows(script)) return;
  const std::optional<Launch> first = launch_of(process_, folder_);
  if (!first) return;
  kill();
  const std::string own = std::exchange(folder_, folder_ + "-again");
  std::filesystem::create_directory(folder_);
  launch(now);
  const bool is_same = launch_of(process_, folder_) == with_folder(*first, folder_);
  shortcuts().add(script, is_same ? first : std::nullopt);
  kill();
  std::filesystem::remove_all(std::exchange(folder_, own));
  starts_ = 0;  // this node starts in the same way as all others
  launch(now);
}

void Node::run(Tick now) {
  has_news_ = false;
  supervisor_->run(now);
}

void Node::launch(Tick now) {
  std::unique_lock lock(new_process());
  int in[2];
  int out[2];
  const int log = open(log_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  if (log < 0 || pipe2(in, O_CLOEXEC) != 0 || pipe2(out, O_CLOEXEC) != 0)
    throw CannotRun(
        fmt::format("{}: cannot open a log or a pipe for a node: {}", log_, std::strerror(errno)));
  input_ = in[1];
  output_ = out[0];
  for (const int descriptor : {input_, output_}) fcntl(descriptor, F_SETFL, O_NONBLOCK);
  const std::unique_ptr<TrappedStart> trapped = chance_ ? std::make_unique<TrappedStart>() : nullptr;
  // A script may start a node that finds files in its folder in another way.
  std::error_code removed;
  const bool is_first = trapped && std::filesystem::is_empty(folder_, removed);
  const std::optional<Launch> shortcut = is_first ? shortcuts().find(script_of(command_, "")) : std::nullopt;
  process_ =
      host::start(shortcut ? with_folder(*shortcut, folder_) : launch_of_script(script_of(command_, folder_)),
                  {in[0], out[1], log}, trapped.get());
  for (const int descriptor : {in[0], out[1], log}) close(descriptor);
  if (!trapped) return;
  const int listener =
      trapped->listener_of(process_);  // by now the process has closed the files it inherited
  lock.unlock();
  supervisor_ =
      std::make_unique<Supervisor>(process_, listener, chance_->with(starts_++), [this] { make_room(); });
  run(now);
  has_news_ = true;  // its output, or how it ended, is to be read
}

void Node::signal(int number) const {
  if (process_ > 0) ::kill(-process_, number);
}

/// A program that runs as another user is left behind. It may end when nobody writes to it.
void Node::kill() {
  signal(SIGKILL);
  supervisor_.reset();
  const bool is_ours = process_ > 0 && ::kill(process_, SIGKILL) == 0;
  if (const pid_t process = std::exchange(process_, 0); is_ours) waitpid(process, nullptr, 0);
  close_once(input_);
  close_once(output_);
  unsent_.clear();
  unread_.clear();
}

void Node::end_input() {
  close_once(input_);
  has_news_ = true;
}

void Node::send(std::string_view line) {
  if (input_ < 0 || unsent_.size() > kMostUnsent) return;
  unsent_.append(line).push_back('\n');
  write_on();
}

void Node::write_on() {
  std::size_t written = 0;
  while (written < unsent_.size()) {
    const ssize_t more = write(input_, unsent_.data() + written, unsent_.size() - written);
    if (more <= 0) break;
    written += static_cast<std::size_t>(more);
    has_news_ = true;
  }
  unsent_.erase(0, written);
}

/// Reads the available output, but not for ever. Returns false if the program has closed its output.
bool Node::read_on() {
  constexpr int kMostReads = 16;
  constexpr ssize_t kFull = 32'768;  // from here on, the program may wait for room
  std::array<char, 65'536> room;
  for (int reads = 0; reads < kMostReads; ++reads) {
    const ssize_t more = read(output_, room.data(), room.size());
    has_news_ |= more >= kFull;
    if (more == 0) return false;
    if (more < 0) return errno == EAGAIN || errno == EINTR;
    unread_.append(room.data(), static_cast<std::size_t>(more));
  }
  return true;
}

/// Reads the output, so that a program which writes more than a pipe holds can go on.
void Node::make_room() {
  read_on();
  if (unread_.size() > 8 * kMostLine) throw NotVirtual("it writes without a pause");
}

std::string Node::serve(const std::function<void(std::string_view)>& heard) {
  if (std::exchange(hangs_, false)) {
    kill();
    return std::string(kHangs);
  }
  if (input_ >= 0 && !unsent_.empty()) write_on();
  const bool goes_on = output_ < 0 || read_on();
  std::size_t begin = 0;
  for (std::size_t end = 0; (end = unread_.find('\n', begin)) != std::string::npos; begin = end + 1) {
    const std::string line = unread_.substr(begin, end - begin);  // a copy: `heard` may kill it
    heard(line);
    if (!runs()) return "";
  }
  unread_.erase(0, begin);
  if (unread_.size() > kMostLine) {
    kill();
    return fmt::format("wrote a line of more than {} MiB", kMostLine >> 20);
  }
  if (goes_on) return "";
  const std::string half = unread_.empty() ? "" : ", in the middle of a line";
  return reap() + half;
}

/// Call this when the program closed its output. Waits briefly for its exit, else kills it. Returns how it
/// ended.
std::string Node::reap() {
  int status = 0;
  for (int waits = 0; waits < 100 && waitpid(process_, &status, WNOHANG) == 0; ++waits) {
    if (waits == 99) {
      kill();
      return "closed its standard output";
    }
    usleep(1000);
  }
  signal(SIGKILL);  // kills the processes that it started
  process_ = 0;
  kill();
  if (WIFSIGNALED(status))
    return fmt::format("was ended by signal {} ({})", WTERMSIG(status), strsignal(WTERMSIG(status)));
  return fmt::format("exited with status {}", WEXITSTATUS(status));
}

Duration Node::work() const {
  std::ifstream file(fmt::format("/proc/{}/stat", process_));
  std::string text;
  std::getline(file, text);
  const std::size_t name_end = text.rfind(')');  // a name may contain ')'
  if (name_end == std::string::npos) return 0;
  std::istringstream fields(text.substr(name_end + 1));
  constexpr int kBefore = 11;  // fields between the name and utime, stime, cutime and cstime
  std::string skipped;
  for (int i = 0; i < kBefore; ++i) fields >> skipped;
  Duration ticks[4] = {};
  for (Duration& each : ticks) fields >> each;
  return std::accumulate(std::begin(ticks), std::end(ticks), Duration{0}) * kSecond / sysconf(_SC_CLK_TCK);
}

int Node::port() const {
  const std::string folder = fmt::format("/proc/{}/", process_);
  std::set<std::string> sockets;
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(folder + "fd", error)) {
    const std::string target = std::filesystem::read_symlink(file, error);
    if (target.starts_with("socket:[")) sockets.insert(target.substr(8, target.size() - 9));
  }
  for (const char* table : {"net/tcp", "net/tcp6"}) {
    std::ifstream lines(folder + table);
    for (std::string line; std::getline(lines, line);) {
      std::istringstream words(line);
      std::string word[10];
      for (std::string& each : word) words >> each;
      const bool listens = word[3] == "0A";
      if (listens && sockets.contains(word[9]))
        return std::stoi(word[1].substr(word[1].find(':') + 1), nullptr, 16);
    }
  }
  return 0;
}

/// Skips indented lines, where runtimes write the stack trace of an error, and the version line of Node.js.
std::string Node::last_words() const {
  std::ifstream file(log_);
  std::string last;
  for (std::string line; std::getline(file, line);) {
    const bool is_indented = line.find_first_not_of(" \t\r") != 0;
    const bool says_something =
        std::ranges::any_of(line, [](unsigned char letter) { return std::isalpha(letter); });
    if (says_something && !is_indented && !line.starts_with("Node.js v")) last = line;
  }
  constexpr std::size_t kMost = 200;
  return last.substr(0, kMost);
}

}  // namespace hearsay::host
