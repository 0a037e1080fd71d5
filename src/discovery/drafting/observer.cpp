#include "discovery/drafting/observer.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "discovery/drafting/trial.hpp"
#include "harness/servers/names.hpp"
#include "host/errors.hpp"
#include "host/guard.hpp"
#include "scenario/pattern.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::drafting {
namespace {

using Response = harness::Requests::Response;
using Form = scenario::RequestSpec::Form;

constexpr std::array<std::string_view, 4> kPrefixes = {"/", "/api/", "/v1/", "/api/v1/"};
constexpr std::array<std::string_view, 10> kPathsOfState = {
    "id", "identity", "self", "info", "members", "peers", "nodes", "cluster", "status", "state"};
constexpr std::array<std::string_view, 9> kPathsOfData = {
    "gossip", "versions", "items", "values", "messages", "events", "data", "broadcast", "publish"};

bool wants_credentials(const Response& response) { return response.status == 401 || response.status == 403; }

class Observer final : ServerTrial {
 public:
  Observer(const scenario::ProgramConfig& programs, const InitialProbe& seen,
           const std::function<bool()>& is_interrupted)
      : ServerTrial(programs, is_interrupted), command_(programs.command), seen_(seen) {}

  /// Runs the nodes through all phases of `ObservationPhase`, and derives candidate requests from their logs
  /// and responses. In those, a single digit counts as a node's name only if the command contains {id}, the
  /// node's number.
  Suggestions suggest() {
    start_all();
    pass(30 * kSecond);
    for (const std::uint16_t port : seen_.http) find_paths(port);
    poll_and_begin(ObservationPhase::down);
    kill_victim();
    pass(90 * kSecond);
    poll_and_begin(ObservationPhase::after);
    cluster().start(kVictim);
    pass(30 * kSecond);
    poll_and_begin(ObservationPhase::again);
    kill_victim();
    cluster().start(kVictim, kSecond);
    pass(90 * kSecond);
    poll_and_begin(ObservationPhase::written);
    try_writes();
    pass(15 * kSecond);
    poll_and_begin(ObservationPhase::written);
    const bool has_ids = command_.contains("{id}");
    Suggestions all = suggestions_from(
        observed_, {[&](std::string_view word) {
          return word.size() > 1 || has_ids ? harness::node_named(word, "", cluster()) : std::nullopt;
        }});
    all.headers = headers_;
    all.needs_credentials = is_refused_ && headers_.empty();
    return all;
  }

 private:
  void logged(NodeId node, std::string_view line, bool) override {
    constexpr std::size_t kMaxLinesOfPhase = 10'000;
    if (++lines_of_phase_ <= kMaxLinesOfPhase) observed_.lines.push_back({node, when_, std::string(line)});
  }

  void ended(NodeId, const ProcessExit&) override {}

  void kill_victim() {
    if (cluster().runs(kVictim)) cluster().kill(kVictim, false);
  }

  scenario::RequestSpec http(std::uint16_t port, std::string line, std::string body = "") const {
    return {.form = Form::http,
            .text = std::move(line),
            .body = std::move(body),
            .port = port,
            .headers = headers_};
  }

  /// Sends a request to node 0. After the first 401 or 403, it retries with each secret from the server's
  /// command in the common authentication headers, and keeps the header that works.
  Response ask_with_credentials(scenario::RequestSpec request) {
    Response response = ask(0, request);
    if (!wants_credentials(response) || std::exchange(is_refused_, true)) return response;
    for (const std::string& secret : scenario::secrets_in(command_))
      for (const auto& [name, scheme] : {std::pair("Authorization", "Bearer "), {"X-Api-Key", ""}}) {
        request.headers = {{name, scheme + secret}};
        if (Response next = ask(0, request); next.status != 0 && !wants_credentials(next)) {
          headers_ = request.headers;
          return next;
        }
      }
    return response;
  }

  /// Finds the paths on `port` that are worth polling or writing to. Paths that occur in the log are tried
  /// first. A path is not polled if its response equals that of a nonexistent path.
  void find_paths(std::uint16_t port) {
    constexpr std::size_t kMaxPolled = 12;
    constexpr std::size_t kMaxNamed = 20;
    static const scenario::Pattern named(R"(\bGET +(/[\w/-]*)(?:\s|$))");
    std::vector<std::string> paths;
    for (const NodeOutput& line : observed_.lines)
      for (const std::string_view path : named.all_in(line.text))
        if (paths.size() < kMaxNamed && !std::ranges::contains(paths, path)) paths.emplace_back(path);
    for (const std::string_view prefix : kPrefixes) {
      for (const std::string_view name : kPathsOfState) paths.push_back(std::string(prefix).append(name));
      for (const std::string_view name : kPathsOfData) paths.push_back(std::string(prefix).append(name));
    }
    paths.emplace_back("/");
    const Response unknown = ask_with_credentials(http(port, "GET /no-such-path"));
    for (const std::string& path : paths) {
      const Response response = ask_with_credentials(http(port, "GET " + path));
      const bool is_of_data = std::ranges::contains(kPathsOfData, path.substr(path.rfind('/') + 1));
      if (is_of_data && (path.rfind('/') == 0 || response.status != unknown.status))
        paths_for_writes_.emplace_back(port, path);
      if (response.is == Response::Status::yes &&
          (unknown.is != Response::Status::yes || response.text != unknown.text) &&
          observed_.polled.size() < kMaxPolled)
        observed_.polled.push_back({http(port, "GET " + path)});
    }
    if (unknown.is == Response::Status::yes) observed_.polled.push_back({http(port, "GET /")});
  }

  void poll_and_begin(ObservationPhase next) {
    for (PolledRequest& polled : observed_.polled)
      for (NodeId node = 0; node < kNodes; ++node)
        if (Response response = ask(node, polled.request); response.is == Response::Status::yes)
          polled.answers.push_back({node, when_, std::move(response.text)});
    std::erase_if(observed_.polled, [](const PolledRequest& polled) { return polled.answers.empty(); });
    when_ = next;
    lines_of_phase_ = 0;
  }

  /// Tries the candidate write requests, and records those that nodes 0 and 1 acknowledge. Each uses its own
  /// version numbers, which are unlikely to occur in a log by chance.
  void try_writes() {
    std::vector<scenario::RequestSpec> writes;
    for (const auto& [port, path] : paths_for_writes_)
      for (const char* const method : {"PUT ", "POST "})
        for (const char* const body : {"{version}", R"({"value": {version}})"})
          writes.push_back(http(port, method + path, body));
    if (seen_.http.empty()) writes.push_back(usual_write(seen_));
    Version version = 73'100;
    for (const scenario::RequestSpec& write : writes) {
      version += 2;
      if (ask(0, write, version).is == Response::Status::yes &&
          ask(1, write, version + 1).is == Response::Status::yes)
        observed_.writes.push_back({write, {std::to_string(version), std::to_string(version + 1)}});
    }
  }

  std::string command_;
  const InitialProbe& seen_;
  ServerObservations observed_;
  ObservationPhase when_ = ObservationPhase::before;
  std::size_t lines_of_phase_ = 0;
  std::vector<std::pair<std::uint16_t, std::string>> paths_for_writes_;
  std::map<std::string, std::string> headers_;
  bool is_refused_ = false;
};

}  // namespace

Suggestions suggest_requests(const scenario::ProgramConfig& programs, const InitialProbe& seen,
                             const std::function<bool()>& is_interrupted) try {
  const host::CleanupGuard nothing_left;
  return Observer(programs, seen, is_interrupted).suggest();
} catch (const host::NotVirtual&) {
  return {};
} catch (const host::Abandoned&) {
  return {};
}

}  // namespace hearsay::drafting
