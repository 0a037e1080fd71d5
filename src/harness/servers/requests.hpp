#pragma once

// Executes the requests of clients to servers, asynchronously. The description gives each request one form:
// it runs a command (`run`), makes an HTTP request (`http`), or sends bytes over TCP (`send`) or to the
// server's standard input (`stdin`). It may also give a pattern `match` and a jq filter for the response. A
// request executes on the machine of its node, so network faults affect only what a command sends to other
// machines.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/cluster.hpp"
#include "harness/inspector.hpp"
#include "harness/servers/http_client.hpp"
#include "scenario/filter.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::harness {

class Requests {
 public:
  /// The default timeout of a request.
  static constexpr Duration kTimeout = 5 * kSecond;
  /// For a request to standard input: how long log lines count as its response after the server has read the
  /// input.
  static constexpr Duration kResponseInLog = 100 * kMillisecond;
  /// A longer response line fails the request.
  static constexpr std::size_t kMaxLine = std::size_t{16} << 20;

  static inline const Cluster::Details kNoDetails = {};

  /// Called when a request with a jq filter completes, before `Done`. `error` is empty unless the filter
  /// raised an error.
  using Filtered = std::function<void(std::string_view key, NodeId node, const std::string& error)>;

  /// `cluster` and `inspector` must outlive this object.
  Requests(Cluster& cluster, Inspector& inspector, Filtered filtered = {})
      : cluster_(cluster), inspector_(inspector), on_filtered_(std::move(filtered)) {}

  /// The completion callback of a request. `failure` is empty on success, and otherwise is a reason that can
  /// follow "… failed: ". It is called exactly once, from `work` or `read_sent_responses`, unless the request
  /// is cancelled. It may start new requests.
  using Done = std::function<void(const std::string& failure)>;
  using Line = std::function<void(std::string_view line)>;

  /// Starts a request that the server must acknowledge:
  ///  - A command must exit with 0, and an HTTP response must have a 2xx status.
  ///  - If the request has `match`, some line of the response must match it. For `send`, that line is enough.
  ///  - For `send` without `match`, the server must close the connection.
  ///  - For `stdin` without `match`, the server must read the bytes.
  ///
  /// `request` must stay valid until the request completes. `key` names it in errors.
  void send_command(std::string_view key, const scenario::RequestSpec& request, NodeId node,
                    const Cluster::Details& details, Duration timeout, Done done);

  /// Like `send_command`, for an operator's action or another administrative request. The text of the request
  /// is also recorded for reports, through the `Inspector`.
  void operate(std::string_view key, const scenario::RequestSpec& request, NodeId node,
               const Cluster::Details& details, Duration timeout, Done done);

  /// Starts a request, and passes each line of its response to `line`. A `timeout` of kNever follows an
  /// endless response.
  void listen(std::string_view key, const scenario::RequestSpec& request, NodeId node, Duration timeout,
              Line line, Done done, const Cluster::Details& details = kNoDetails);

  /// The result of a yes-or-no query (see `inquire`).
  struct Response {
    enum class Status : std::uint8_t {
      yes,  ///< The request succeeded, by the rules of `send_command`.
      /// A command exited with 1, a healthcheck failed, the HTTP status was not 2xx, or the response did not
      /// match.
      no,
      missing,  ///< No valid response came, for example because of a timeout.
    };

    Status is;
    std::string text;     ///< The first `kMaxResponse` bytes of the response.
    std::string failure;  ///< See `Done`.
    unsigned status = 0;  ///< The HTTP status; 0 if no HTTP response came.
  };
  static constexpr std::size_t kMaxResponse = 65'536;

  /// Starts a yes-or-no query: a request that succeeds only if some condition holds on the node.
  void inquire(std::string_view key, const scenario::RequestSpec& request, NodeId node, Duration timeout,
               std::function<void(const Response&)> answered, const Cluster::Details& details = kNoDetails);

  /// Handles a line of a node's log, which may be the response to a request to standard input.
  void on_log_line(NodeId node, std::string_view line);

  /// Whether a request with this key has ever received HTTP status 401 or 403.
  bool was_denied(std::string_view key) const { return denied_.contains(key); }

  /// Completes the writes that a node has acknowledged, but whose responses have not been read yet. Call this
  /// when the node goes down, and then `cancel`. A write that has failed is not completed, since the node's
  /// exit may be the cause.
  void read_sent_responses(NodeId node);

  /// Drops all requests to a node, without calling their callbacks. Do not call this from `Done` or `Line`.
  void cancel(NodeId node);

  /// Whether the last completed request to the node timed out.
  bool has_timed_out(NodeId node) const { return timed_out_.contains(node); }

  /// Returns the first error that the request's jq filter has raised for a line of a streamed response, or an
  /// empty string.
  std::string error_of_a_line(const scenario::RequestSpec& request) const {
    return errors_of_lines_.contains(&request) ? errors_of_lines_.at(&request) : "";
  }

  /// Returns the earliest cluster time at which an open request needs `work`: to be started, to time out, or
  /// to let its command continue. Returns kNever if there is none. A response can arrive at any time, so the
  /// caller must also call `work` whenever a server has run.
  Tick next() const;

  /// Advances all requests, and calls the callbacks of those that complete. Returns the cost of that for the
  /// run's work budget, in units of about one wakeup of a program. Throws `CannotRun` if a command does not
  /// exist.
  std::uint64_t work();

 private:
  struct Request {
    std::string_view key;
    const scenario::RequestSpec* request;
    NodeId node;
    Cluster::Details details;
    Duration timeout;
    Done done;
    Line line = {};
    const scenario::Pattern* must_match = nullptr;
    const scenario::Pattern* last_line = nullptr;
    std::function<void(const Response&)> inquirer = {};

    // While set, response lines are skipped until one matches this pattern, with which the server confirms
    // the description's `login`.
    const scenario::Pattern* login = nullptr;
    Tick began = kNever;
    std::unique_ptr<host::Node> command = {};
    std::shared_ptr<host::net::Socket> socket = {};
    std::unique_ptr<HttpResponse> http = {};
    std::string unsent = {};
    std::string partial = {};             // The incomplete last line of the response.
    std::string last_nonblank_line = {};  // The last non-blank line, for error messages.
    std::string document = {};            // The response so far, if it is parsed as one JSON document.
    scenario::LineWindow window = {};
    Tick answered = kNever;  // For standard input: when the response in the log counts as complete.
    std::string text = {};   // The start of the response, for `inquirer` and the run log.
    bool is_in_run_log = false;
    bool is_operation = false;
    bool says_no = false;
    bool fits = false;
    // Whether the request's jq filter gave false or null as one of its results, although all of them must be
    // true, as for an invariant (`RequestSpec::needs_only_truths`). The request then fails.
    bool has_false_result = false;
    std::string filter_error = {};
    bool has_last_line = false;
    bool is_over = false;
    std::string failure = {};

    bool is_input() const { return request->form == scenario::RequestSpec::Form::input; }
    bool needs_complete_response() const {
      return (request->json || !request->jq.empty()) && !follows() && !is_input();
    }
    bool follows() const { return line && timeout == kNever; }
    Tick gives_up() const { return timeout == kNever ? kNever : began + timeout; }
  };

  void advance(Request& request);
  void complete(Request& request);
  void begin(Request& request);
  void connect(Request& request);
  void work_on_command(Request& request, bool has_run);
  void work_on_input(Request& request);
  void work_on_socket(Request& request);
  void take(Request& request, std::string_view bytes);
  void take_http(Request& request, std::string_view bytes);
  void on_output(Request& request, std::string_view line);
  static void on_json(Request& request, std::string_view text);
  void filter_line(Request& request, std::string_view line);
  void filter_response(Request& request);
  static void on_filter_results(Request& request, const scenario::FilterOutput& results);
  static void on_text(Request& request, std::string_view line);
  void end(Request& request, const std::string& failure);
  void give_up(Request& request);
  void add_to_run_log(const Request& request);

  Cluster& cluster_;
  Inspector& inspector_;
  Filtered on_filtered_;
  std::list<Request> requests_;
  std::map<std::string, scenario::Pattern> patterns_;
  std::set<NodeId> timed_out_;
  std::set<std::string, std::less<>> denied_;
  std::set<const scenario::RequestSpec*> have_worked_;
  std::map<const scenario::RequestSpec*, std::string> errors_of_lines_;

  // Caches the last response of each request and node with the output of its jq filter, since most responses
  // repeat.
  std::map<std::pair<const scenario::RequestSpec*, NodeId>, std::pair<std::string, scenario::FilterOutput>>
      filtered_;
  std::uint64_t steps_ = 0;
};

}  // namespace hearsay::harness
