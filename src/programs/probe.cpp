// Finds out which protocol and workload a program supports.

#include <fmt/format.h>
#include <poll.h>

#include <chrono>
#include <csignal>
#include <optional>
#include <string>
#include <utility>

#include "base/units.hpp"
#include "host/guard.hpp"
#include "host/node.hpp"
#include "programs/patience.hpp"
#include "programs/programs.hpp"
#include "workload/guess.hpp"
#include "workload/maelstrom.hpp"
#include "workload/services.hpp"
#include "workload/shown.hpp"

namespace hearsay::programs {
namespace {

using workload::Json;

constexpr Duration kToStart = 10 * kSecond;
constexpr Duration kToListen = 3 * kSecond;
constexpr int kMostNonsense = 1'000;  // lines

/// Runs one node of an unknown program and tries requests on it.
class Probe final : private workload::Candidate {
 public:
  explicit Probe(const std::string& command)
      : command_(command), process_({{command}, folder_.path(), folder_.path() + "/log"}) {}

  Found find() {
    if (!start()) return {.why_not = why_silent()};
    if (const std::string_view name = workload::guess(*this); !name.empty())
      return {.workload = std::string(name)};
    if (is_dead_) return {.why_not = why_silent()};
    return {.why_not = fmt::format("{} speaks Maelstrom's protocol, but answers neither \"topology\" (for "
                                   "broadcast) nor \"add\" (for g-set and g-counter); other workloads, such "
                                   "as echo, unique-ids and kafka, cannot be tested{}",
                                   command_, ended_.empty() ? "" : "; then it " + ended_)};
  }

 private:
  bool start() {
    ended_.clear();
    port_ = 0;
    process_.start();
    return is_answered(workload::init(0, 1), kToStart, true);
  }

  Json ask(Json body) override { return is_answered(std::move(body), kSecond) ? answer_ : Json(); }

  bool revive() override {
    is_dead_ = !ended_.empty() && !start();
    return !is_dead_;
  }

  /// Sends a request. Returns whether an answer came in time. `is_first`: gives up early if the program is
  /// silent and listens on a port. Then it speaks another protocol.
  bool is_answered(Json body, Duration most, bool is_first = false) {
    body["msg_id"] = ++last_id_;
    answer_ = nullptr;
    send(workload::line_of(workload::kClient, "n0", body));
    Patience patience(most, 0);
    const auto begin = std::chrono::steady_clock::now();
    Duration next_look = kToListen;  // at the program's ports
    while (answer_.is_null() && ended_.empty()) {
      const Duration waited =
          std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - begin)
              .count();
      if (patience.is_over(waited, [this] { return process_.work(); })) break;
      process_.run(0);
      while (const std::optional<std::string> line = process_.standard().take_line()) hear(*line);
      if (ended_.empty()) ended_ = process_.ending();
      if (!answer_.is_null() || !ended_.empty()) break;
      pollfd file = {process_.standard().output(), POLLIN, 0};
      poll(&file, 1, 10);
      if (!is_first || waited < next_look) continue;
      next_look += kSecond;
      port_ = process_.port();
      if (port_ != 0) return false;
    }
    return !answer_.is_null();
  }

  void send(const std::string& line) {
    process_.standard().give(line + '\n');
    process_.standard().flush();
  }

  void hear(const std::string& line) {
    const Json heard = workload::parse(line);
    const bool is_message = heard.is_object() && heard.value("body", Json()).is_object();
    const Json to = heard.is_object() ? heard.value("dest", Json()) : Json();
    if (is_message && to.is_string() && workload::Services::is_service(to.get<std::string>()) &&
        heard["body"].value("type", Json()).is_string())
      return send(workload::line_of(to.get<std::string>(), "n0", services_.answer(heard["body"])));
    const Json replies_to = is_message ? heard["body"].value("in_reply_to", Json()) : Json();
    if (replies_to == last_id_)
      answer_ = heard["body"];
    else if (is_message && to == workload::kClient && wrong_id_.empty())
      wrong_id_ = fmt::format("its answer has \"in_reply_to\" {}, but the request has \"msg_id\" {}",
                              replies_to.dump(), last_id_);
    else if (said_.empty())
      said_ = line;
    if (is_message || ++nonsense_ < kMostNonsense) return;
    process_.kill();
    ended_ = "wrote many lines that are not messages, such as " + workload::shown(said_);
  }

  std::string why_silent() const {
    const std::string words = process_.last_words();
    const std::string log = words.empty() ? "" : "; it says: " + workload::shown(words);
    if (port_ != 0)
      return fmt::format(
          "{} listens on port {}: it is an HTTP or TCP server; Hearsay tests only programs that speak "
          "Maelstrom's protocol",
          command_, port_);
    if (!ended_.empty()) return fmt::format("{} {} before it answered \"init\"{}", command_, ended_, log);
    if (!wrong_id_.empty()) return fmt::format("{} did not answer \"init\": {}", command_, wrong_id_);
    const std::string said = said_.empty() ? "" : ", but wrote " + workload::shown(said_);
    const char* hint = said_.empty() ? "; it must write each answer at once: does it flush its output?" : "";
    return fmt::format("{} did not answer \"init\" within {}{}{}{}", command_, format_duration(kToStart),
                       said, log, hint);
  }

  std::string command_;
  host::Folder folder_;
  host::Node process_;
  std::int64_t last_id_ = 0;
  Json answer_;
  workload::Services services_;
  std::string ended_;
  std::string said_;
  std::string wrong_id_;  // a sentence about the first answer to no request
  int nonsense_ = 0;
  int port_ = 0;
  bool is_dead_ = false;  // it did not start a second time
};

}  // namespace

Found try_out(const std::string& command) {
  std::signal(SIGPIPE, SIG_IGN);
  const host::NothingLeft nothing_left;
  return Probe(command).find();
}

}  // namespace hearsay::programs
