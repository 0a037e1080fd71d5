#pragma once

// The requests of clients to servers. Each runs a command, makes a request of HTTP, or sends bytes over TCP
// or to standard input. It acts inside the machine of its node, so faults on messages hit only what a command
// sends to other machines.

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
  /// How long a client waits for an answer.
  static constexpr Duration kTimeout = 5 * kSecond;
  static constexpr Duration kResponseInLog =
      100 * kMillisecond;  ///< how long one lasts after the server has read its input
  static constexpr std::size_t kMaxLine = std::size_t{16} << 20;  ///< a longer line fails the request

  static inline const Cluster::Details kNoDetails = {};

  /// It is called at the end of each request with a jq filter, before `Done`. `error` is empty unless the
  /// filter has raised one.
  using Filtered = std::function<void(std::string_view key, NodeId node, const std::string& error)>;

  /// The first two must outlive this object.
  Requests(Cluster& cluster, Inspector& inspector, Filtered filtered = {})
      : cluster_(cluster), inspector_(inspector), on_filtered_(std::move(filtered)) {}

  /// `failure` is empty if the request succeeded. Else it says why not, for the words "… failed: ". `Done` is
  /// called once, in `work`, unless the request is cancelled. It may make new requests.
  using Done = std::function<void(const std::string& failure)>;
  using Line = std::function<void(std::string_view line)>;

  /// A request that must be acknowledged. A command must exit with 0, and HTTP must answer 2xx. If there is a
  /// `match`, a line of the answer must fit it. For `send`, that line is enough; without `match`, the server
  /// must close the connection. For `stdin` without `match`, the server must read the bytes. `request` must
  /// last until it ends. `key` names it in errors.
  void send_command(std::string_view key, const scenario::RequestSpec& request, NodeId node,
                    const Cluster::Details& details, Duration timeout, Done done);

  /// The same for what Hearsay does as an operator. The run log gets the request itself.
  void operate(std::string_view key, const scenario::RequestSpec& request, NodeId node,
               const Cluster::Details& details, Duration timeout, Done done);

  /// A request whose answer is wanted, line by line. `timeout` may be kNever.
  void listen(std::string_view key, const scenario::RequestSpec& request, NodeId node, Duration timeout,
              Line line, Done done, const Cluster::Details& details = kNoDetails);

  /// What a node answered to a question.
  struct Response {
    enum class Status : std::uint8_t {
      yes,      ///< the request succeeded, as for `send_command`
      no,       ///< a command exited with 1, a healthcheck failed, HTTP refused, or the answer does not fit
      missing,  ///< anything else
    };

    Status is;
    std::string text;     ///< its first kMaxResponse bytes
    std::string failure;  ///< as for `Done`
    unsigned status = 0;  ///< It is 0 unless an answer of HTTP has come.
  };
  static constexpr std::size_t kMaxResponse = 65'536;

  /// A request that succeeds only if something is true of the node.
  void inquire(std::string_view key, const scenario::RequestSpec& request, NodeId node, Duration timeout,
               std::function<void(const Response&)> answered, const Cluster::Details& details = kNoDetails);

  /// A line of a node's log. It may answer a request to standard input.
  void on_log_line(NodeId node, std::string_view line);

  /// Whether a request with this key has got the status 401 or 403.
  bool was_denied(std::string_view key) const { return denied_.contains(key); }

  /// Completes the writes that a node has acknowledged, but whose answers no client has read yet. A write
  /// that has not succeeded stays open, since the end of the node may be the cause. Call `cancel` next.
  void read_sent_responses(NodeId node);

  /// Ends the requests to a node. Do not call this from `Done` or `Line`.
  void cancel(NodeId node);

  /// Whether the last request to the node that has ended got no answer in time.
  bool has_timed_out(NodeId node) const { return timed_out_.contains(node); }

  /// Returns the first error that the filter of a request has raised for a line of a stream. It may be empty.
  std::string error_of_a_line(const scenario::RequestSpec& request) const {
    return errors_of_lines_.contains(&request) ? errors_of_lines_.at(&request) : "";
  }

  /// When `work` is next needed, besides after each work of a server.
  Tick next() const;

  /// Lets the requests go on. Returns the steps of work. Throws CannotRun if a command does not exist.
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
    const scenario::Pattern* must_fit = nullptr;
    const scenario::Pattern* last_line = nullptr;
    std::function<void(const Response&)> inquirer = {};

    const scenario::Pattern* login = nullptr;  // The answer begins after a line that matches this.
    Tick began = kNever;
    std::unique_ptr<host::Node> command = {};
    std::shared_ptr<host::net::Socket> socket = {};
    std::unique_ptr<HttpResponse> http = {};
    std::string unsent = {};
    std::string partial = {};   // the last line of the answer, without its end
    std::string said = {};      // the last line that had any text, for errors
    std::string document = {};  // the lines so far, if the answer is JSON
    scenario::LineWindow window = {};
    Tick answered = kNever;  // by the log
    std::string text = {};   // of the answer, for the inquirer and the run log
    bool is_journaled = false;
    bool is_operation = false;
    bool says_no = false;
    bool fits = false;
    bool has_untruth = false;  // The filter has given false or null, though it may not.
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

  // Most answers repeat, so each node's last one is kept with what its filter made of it.
  std::map<std::pair<const scenario::RequestSpec*, NodeId>, std::pair<std::string, scenario::FilterOutput>>
      filtered_;
  std::uint64_t steps_ = 0;
};

}  // namespace hearsay::harness
