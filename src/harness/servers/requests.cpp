#include "harness/servers/requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <system_error>
#include <vector>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "harness/servers/json_part.hpp"

namespace hearsay::harness {

void Requests::send_command(std::string_view key, const scenario::RequestSpec& request, NodeId node,
                            const Cluster::Details& details, Duration timeout, Done done) {
  requests_.push_back({key, &request, node, details, timeout, std::move(done)});
  if (!request.match.empty())
    requests_.back().must_match = &patterns_.try_emplace(request.match, request.match).first->second;
}

void Requests::operate(std::string_view key, const scenario::RequestSpec& request, NodeId node,
                       const Cluster::Details& details, Duration timeout, Done done) {
  send_command(key, request, node, details, timeout, std::move(done));
  requests_.back().is_operation = true;
}

void Requests::listen(std::string_view key, const scenario::RequestSpec& request, NodeId node,
                      Duration timeout, Line line, Done done, const Cluster::Details& details) {
  requests_.push_back({key, &request, node, details, timeout, std::move(done), std::move(line)});
}

void Requests::inquire(std::string_view key, const scenario::RequestSpec& request, NodeId node,
                       Duration timeout, std::function<void(const Response&)> answered,
                       const Cluster::Details& details) {
  send_command(key, request, node, details, timeout, {});
  requests_.back().inquirer = std::move(answered);
}

void Requests::cancel(NodeId node) {
  timed_out_.erase(node);
  for (Request& request : requests_)
    if (request.node == node && request.is_operation && request.is_in_run_log) {
      request.failure = "the node went down before its answer ended";
      add_to_run_log(request);
    }
  requests_.remove_if([node](const Request& request) { return request.node == node; });
}

Tick Requests::next() const {
  Tick next = kNever;
  for (const Request& request : requests_) {
    if (request.began == kNever) return cluster_.now();
    next = std::min({next, request.gives_up(), request.answered,
                     request.command ? cluster_.next(request.node, *request.command) : kNever});
  }
  return next;
}

std::uint64_t Requests::work() {
  for (auto request = requests_.begin(); request != requests_.end();) {
    advance(*request);
    if (request->is_over) timed_out_.erase(request->node);
    if (!request->is_over && request->gives_up() <= cluster_.now()) {
      give_up(*request);
      // The response to a request on standard input comes in the server's log, where it has no end marker. So
      // if the server has read its input, a timeout may just mean "no", and does not mark the node as
      // unresponsive.
      const bool was_read = request->is_input() && cluster_.program(request->node).standard().has_read_all();
      // Nor does the timeout of a write that faults may have dropped.
      if (!request->failure.empty() && !request->says_no && !was_read &&
          !cluster_.is_exposed(request->details))
        timed_out_.insert(request->node);
    }
    if (request->is_over) {
      complete(*request);
      request = requests_.erase(request);
    } else {
      ++request;
    }
  }
  return std::exchange(steps_, 0);
}

void Requests::read_sent_responses(NodeId node) {
  for (auto request = requests_.begin(); request != requests_.end();) {
    const bool is_write = request->key == "write" || request->key == "delete";
    // A raw TCP request (`send`) without a `match` pattern counts as acknowledged when the server closes the
    // connection. An exit closes it too, so that proves nothing once the program has ended.
    const bool is_conclusive =
        cluster_.runs(node) || request->must_match != nullptr || request->http || request->command;
    if (request->node == node && request->began != kNever && !request->is_over && is_write && is_conclusive)
      advance(*request);
    if (request->is_over && request->failure.empty()) {
      complete(*request);
      request = requests_.erase(request);
    } else {
      ++request;
    }
  }
}

/// Makes as much progress on a request as is possible now. This may set `is_over`.
void Requests::advance(Request& request) {
  try {
    if (request.began == kNever)
      begin(request);
    else if (request.is_input())
      work_on_input(request);
    else if (!request.command)
      work_on_socket(request);
    else if (cluster_.next(request.node, *request.command) <= cluster_.now())
      work_on_command(request, false);
  } catch (const host::NotVirtual& why) {
    throw host::NotVirtual(
        fmt::format("the command of {} cannot have virtual time, since {}", quote(request.key), why.what()));
  }
  if (!request.is_over && request.last_line != nullptr && request.login == nullptr &&
      (request.has_last_line || (!request.partial.empty() && request.last_line->is_in(request.partial))))
    end(request, "");
}

/// Passes the result of a finished request to its callback.
void Requests::complete(Request& request) {
  if (request.is_in_run_log) add_to_run_log(request);
  request.command.reset();
  request.socket.reset();
  if (on_filtered_ && !request.request->jq.empty())
    on_filtered_(request.key, request.node, request.filter_error);
  using Status = Response::Status;
  if (request.inquirer)
    request.inquirer({request.failure.empty() ? Status::yes
                      : request.says_no       ? Status::no
                                              : Status::missing,
                      request.text, request.failure, request.http ? request.http->status() : 0});
  else
    request.done(request.failure);
}

void Requests::begin(Request& request) {
  // Starting a command costs about as much as this many wakeups of a server.
  constexpr std::uint64_t kStepsOfCommand = 100;
  request.began = cluster_.now();
  request.is_in_run_log = inspector_.is_on() &&
                          (request.is_operation || request.inquirer || (request.line && !request.follows()));
  if (const std::string& until = request.request->until; !until.empty())
    request.last_line = &patterns_.try_emplace(until, until).first->second;
  ++steps_;
  if (request.is_input())
    return cluster_.program(request.node)
        .standard()
        .give(
            scenario::filled(request.request->text, cluster_.placeholders_of(request.node, request.details)));
  if (request.request->form != scenario::RequestSpec::Form::run) return connect(request);
  steps_ += kStepsOfCommand;
  request.command = cluster_.command(request.node, request.request->text, request.details);
  work_on_command(request, true);
}

/// Records a request in the run log. Node names such as "n0" replace the temporary paths of the data
/// directories.
void Requests::add_to_run_log(const Request& request) {
  scenario::PlaceholderValues with = cluster_.placeholders_of(request.node, request.details);
  with.dir = scenario::name_of_node;
  const scenario::RequestSpec& spec = *request.request;
  const std::string operation = !request.is_operation ? ""
                                : spec.form == scenario::RequestSpec::Form::run
                                    ? scenario::filled_command(spec.text, with)
                                    : scenario::filled(spec.text + ' ' + spec.body, with);
  inspector_.add(metrics::RunLog::Request{
      request.began - cluster_.began(), request.node, std::string(request.key), operation,
      request.text.substr(0, metrics::RunLog::kMaxResponse), request.failure});
}

// ---- Commands.

void Requests::work_on_command(Request& request, bool has_run) {
  host::Node& command = *request.command;
  if (!has_run) cluster_.run_program(request.node, command);
  ++steps_;
  while (const std::optional<std::string> line = command.standard().take_line()) on_output(request, *line);
  request.partial = command.standard().untaken();
  const std::optional<ProcessExit> exit = command.ending();
  if (!exit) return;
  // As in Docker, any non-zero exit of a healthcheck means "unhealthy". For other commands, only status 1
  // means "no".
  const bool is_healthcheck = cluster_.server(request.node).container &&
                              request.key == fmt::format("invariants.{}", scenario::kHealthcheck);
  request.says_no = is_healthcheck ? !exit->has_status(0) : exit->has_status(1);
  end(request,
      exit->has_status(0) || (request.says_no && request.request->reads_each_key) ? "" : "it " + exit->words);
  if (exit->could_not_start() && !is_healthcheck)
    throw CannotRun(fmt::format("the command of {} in [nodes] cannot be started: {}", quote(request.key),
                                request.failure));
}

// ---- Standard input.

void Requests::on_log_line(NodeId node, std::string_view line) {
  for (Request& request : requests_)
    if (request.is_input() && request.node == node && request.began != kNever) on_output(request, line);
}

void Requests::work_on_input(Request& request) {
  if (request.fits || request.answered <= cluster_.now()) return end(request, "");
  if (request.must_match != nullptr || request.last_line != nullptr || request.follows() ||
      request.answered != kNever || !cluster_.program(request.node).standard().has_read_all())
    return;
  if (!request.line) return end(request, "");
  request.answered = cluster_.now() + kResponseInLog;
}

// ---- Connections.

void Requests::connect(Request& request) {
  const scenario::RequestSpec& spec = *request.request;
  const scenario::Server& server = cluster_.server(request.node);
  const std::uint16_t port =
      spec.port == 0 ? scenario::port_of_node(server, request.node)
                     : static_cast<std::uint16_t>(spec.port + (server.one_host ? request.node : 0));
  host::net::Stack& stack = cluster_.stack(request.node);
  const std::optional<host::net::Address> to = stack.listener_at(port);
  if (!to) return end(request, fmt::format("nothing listens on TCP port {}", port));
  request.socket = stack.open(host::net::Protocol::tcp, !to->is_v4(), true);
  if (!request.socket) return end(request, "its machine has too many sockets");
  if (cluster_.is_exposed(request.details)) request.socket->expose_as_writer();
  const scenario::PlaceholderValues with = cluster_.placeholders_of(request.node, request.details);
  request.unsent = scenario::filled(spec.text, with);
  if (spec.form == scenario::RequestSpec::Form::send && server.login) {
    request.unsent.insert(0, scenario::filled(server.login->text, with));
    request.login = &patterns_.try_emplace(server.login->match, server.login->match).first->second;
  }
  if (spec.form == scenario::RequestSpec::Form::http) {
    request.http = std::make_unique<HttpResponse>(spec.text.starts_with("HEAD "));
    std::map<std::string, std::string> headers = spec.headers;
    for (const auto& [name, value] : server.headers)
      if (!std::ranges::contains(spec.headers, lower_case(name),
                                 [](const auto& own) { return lower_case(own.first); }))
        headers.emplace(name, value);
    for (auto& [name, value] : headers) value = scenario::filled(value, with);
    request.unsent =
        http_request(request.unsent, stack.shown(*to).text(), scenario::filled(spec.body, with), headers);
  }
  if (const int error = request.socket->connect(*to); error != 0 && error != -EINPROGRESS)
    return end(request, std::generic_category().message(-error));
  work_on_socket(request);
}

void Requests::work_on_socket(Request& request) {
  constexpr std::size_t kChunkSize = 65'536;
  if (request.socket->is_connecting()) return;
  for (std::int64_t sent = 1; !request.unsent.empty() && sent > 0;) {
    sent = request.socket->send(request.unsent);
    request.unsent.erase(0, static_cast<std::size_t>(std::max<std::int64_t>(sent, 0)));
  }
  while (!request.is_over) {
    const host::net::Socket::Received received = request.socket->receive(kChunkSize);
    if (received.error == -EAGAIN) return;
    if (received.error != 0)
      return end(request, "the connection broke: " + std::generic_category().message(-received.error));
    if (request.http)
      take_http(request, received.bytes);
    else if (received.bytes.empty())
      end(request, "");
    else
      take(request, received.bytes);
    if (!request.is_over && !request.http && request.login == nullptr && request.must_match != nullptr &&
        !request.needs_complete_response() &&
        (request.fits ||
         (!request.partial.empty() &&
          request.must_match->is_in(
              scenario::LineWindow(request.window).add(*request.must_match, request.partial)))))
      end(request, "");
  }
}

void Requests::take_http(Request& request, std::string_view bytes) {
  HttpResponse& http = *request.http;
  const std::string body = http.take(bytes);
  // For a read of one key of a key-value server, these statuses mean that the key is absent. That is a
  // successful, empty response.
  if (request.request->reads_each_key && (http.status() == 404 || http.status() == 410)) {
    request.is_over = http.is_complete() || bytes.empty();
    return;
  }
  const bool is_refused = http.status() != 0 && http.status() / 100 != 2;
  if (!is_refused && !http.encoding().empty() && (request.line || request.must_match != nullptr))
    return end(request, fmt::format("the answer has the encoding {}, though Hearsay asked for plain bytes",
                                    quoted_output(http.encoding())));
  request.says_no = is_refused;
  if (http.status() == 401 || http.status() == 403) denied_.emplace(request.key);
  if (is_refused) request.line = {};  // An error body must not be parsed as the node's state.
  take(request, body);
  if (request.is_over) return;
  if (http.is_complete())
    end(request, is_refused ? http.refusal() : "");
  else if (bytes.empty())
    end(request, "the server closed the connection before its answer was whole");
  else if (const std::optional<std::string> error = http.protocol_error())
    end(request, fmt::format("the answer is not HTTP/1 ({}): {}", *error, quoted_output(bytes)));
}

// ---- Responses.

void Requests::take(Request& request, std::string_view bytes) {
  for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
    on_output(request, request.partial.append(bytes.substr(0, end)));
    request.partial.clear();
    bytes.remove_prefix(end + 1);
  }
  request.partial += bytes;
  if (request.partial.size() > kMaxLine) end(request, "a line of the answer is longer than 16 MiB");
}

void Requests::on_output(Request& request, std::string_view line) {
  constexpr std::size_t kMaxSaid = 400;
  if (request.has_last_line) return;
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (!trimmed(line).empty()) request.last_nonblank_line = line.substr(0, kMaxSaid);
  if (request.login != nullptr) {
    if (!request.login->is_in(line)) return;
    request.login = nullptr;
    return request.last_nonblank_line.clear();
  }
  request.has_last_line = request.last_line != nullptr && request.last_line->is_in(line);
  if (request.needs_complete_response()) {
    if (request.document.size() <= kMaxLine) request.document.append(line) += '\n';
  } else if (request.request->json) {
    on_json(request, line);
  } else if (!request.request->jq.empty()) {
    filter_line(request, line);
  } else {
    on_text(request, line);
  }
}

void Requests::filter_line(Request& request, std::string_view line) {
  const scenario::FilterOutput results = scenario::filtered_line(request.request->jq, line);
  if (!results.error.empty()) errors_of_lines_.emplace(request.request, results.error);
  on_filter_results(request, results);
}

void Requests::on_filter_results(Request& request, const scenario::FilterOutput& results) {
  request.has_false_result |= request.request->needs_only_truths && !results.lines.empty() &&
                              (results.has_null || std::ranges::contains(results.lines, "false"));
  for (const std::string& line : results.lines) on_text(request, line);
}

void Requests::filter_response(Request& request) {
  if (request.document.size() > kMaxLine) {
    request.failure = "the answer is longer than 16 MiB";
    return;
  }
  const auto [last, is_first] = filtered_.try_emplace({request.request, request.node});
  auto& [response, results] = last->second;
  if (is_first || response != request.document) {
    results = scenario::filtered(request.request->jq, request.document);
    response = std::move(request.document);
  }
  if (results.error.empty()) return on_filter_results(request, results);
  if (results.is_json) request.filter_error = printable(results.error.substr(0, 200));
  request.failure = results.is_json ? "the jq filter fails: " + request.filter_error
                                    : fmt::format("the answer is not JSON ({})", results.error);
}

/// Passes on the part of the JSON `text` that the request's JSON pointer, `json`, selects. An endless,
/// streamed response has one document per line, and its lines that are not JSON are skipped.
void Requests::on_json(Request& request, std::string_view text) {
  const auto lines = lines_at(text, request.request->json.value());
  if (!lines && !request.follows())
    request.failure = text.size() > kMaxLine ? "the answer is longer than 16 MiB" : "the answer is not JSON";
  for (const std::string& line : lines.value_or(std::vector<std::string>())) on_text(request, line);
}

void Requests::on_text(Request& request, std::string_view line) {
  request.fits =
      request.fits || (request.must_match != nullptr && !(request.request->needs_truth && line == "false") &&
                       request.must_match->is_in(request.window.add(*request.must_match, line)));
  if ((request.inquirer || request.is_in_run_log) && request.text.size() < kMaxResponse)
    request.text.append(line.substr(0, kMaxResponse - request.text.size() - 1)) += '\n';
  if (request.line) request.line(line);
}

void Requests::end(Request& request, const std::string& failure) {
  // The last line of a failed response may be truncated, so it is not passed on.
  if (!failure.empty()) request.line = {};
  if (!request.partial.empty()) on_output(request, std::exchange(request.partial, {}));
  request.is_over = true;
  const bool is_locked_out =
      request.login != nullptr && (failure.empty() || !request.last_nonblank_line.empty());
  request.failure = is_locked_out ? "the server did not accept \"login\"" : failure;
  if (request.failure.empty()) have_worked_.insert(request.request);
  if (request.failure.empty() && request.needs_complete_response())
    request.request->json ? on_json(request, request.document) : filter_response(request);
  const bool misfits =
      request.failure.empty() && request.must_match != nullptr && (!request.fits || request.has_false_result);
  request.says_no |= misfits && (request.request->form != scenario::RequestSpec::Form::send ||
                                 !request.last_nonblank_line.empty());
  if (misfits && request.request->needs_truth)
    request.failure =
        request.request->jq.empty() ? "the answer is empty" : "the jq filter gives nothing, null or false";
  else if (misfits)
    request.failure = request.last_nonblank_line.empty()
                          ? "the answer is empty, and does not match the pattern"
                          : "no line of the answer matches the pattern";
  if (!request.failure.empty() && !request.last_nonblank_line.empty())
    request.failure += "; its last line is " + quoted_output(request.last_nonblank_line);
}

/// Ends a request whose timeout has expired, with the most helpful reason.
void Requests::give_up(Request& request) {
  const std::string within = format_duration(request.timeout);
  if (request.command) return end(request, "it did not end within " + within);
  if (request.is_input() && !cluster_.program(request.node).standard().has_read_all())
    return end(request, "the server did not read its standard input within " + within);
  if (request.last_line != nullptr) return end(request, "no line that fits \"until\" came within " + within);
  if (request.is_input() && request.must_match == nullptr) return end(request, "");
  if (request.http) return end(request, "no complete answer came within " + within);
  const bool awaits_a_line =
      request.must_match != nullptr && (request.request->jq.empty() || request.is_input());
  request.says_no =
      awaits_a_line && !request.is_input() && !(request.last_nonblank_line + request.partial).empty();
  if (!request.is_input() && !have_worked_.contains(request.request) &&
      (request.last_nonblank_line + request.partial).empty())
    return end(request, fmt::format("no answer came within {}. If the server does not answer this request, "
                                    "send it with a command, such as "
                                    "run = \"bash -c 'echo {{version}} >/dev/tcp/{{address}}/{{port}}'\"",
                                    within));
  if (awaits_a_line) return end(request, "no line that fits \"match\" came within " + within);
  if (have_worked_.contains(request.request)) return end(request, "no complete answer came within " + within);
  end(request,
      fmt::format(
          "the answer never ends: the server did not close the connection within {}. Send a command that "
          "closes it, or add \"until\", a pattern for the last line of the answer",
          within));
}

}  // namespace hearsay::harness
