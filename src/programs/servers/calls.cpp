#include "programs/servers/calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <system_error>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "workload/shown.hpp"

namespace hearsay::programs {

void Calls::tell(std::string_view key, const scenario::Ask& ask, NodeId node, Version version,
                 Duration patience, Done done) {
  calls_.push_back({key, &ask, node, version, patience, std::move(done)});
  if (!ask.match.empty()) calls_.back().must_fit = &patterns_.try_emplace(ask.match, ask.match).first->second;
}

void Calls::listen(std::string_view key, const scenario::Ask& ask, NodeId node, Duration patience, Line line,
                   Done done) {
  calls_.push_back({key, &ask, node, 0, patience, std::move(done), std::move(line)});
}

void Calls::cancel(NodeId node) {
  calls_.remove_if([node](const Call& call) { return call.node == node; });
}

Tick Calls::next() const {
  Tick next = kNever;
  for (const Call& call : calls_) {
    if (call.began == kNever) return machines_.now();
    next =
        std::min({next, call.gives_up(), call.command ? machines_.next(call.node, *call.command) : kNever});
  }
  return next;
}

std::uint64_t Calls::work() {
  for (auto call = calls_.begin(); call != calls_.end();) {
    try {
      if (call->began == kNever)
        begin(*call);
      else if (!call->command)
        work_on_socket(*call);
      else if (machines_.next(call->node, *call->command) <= machines_.now())
        work_on_command(*call, false);
    } catch (const host::NotVirtual& why) {
      throw host::NotVirtual(
          fmt::format("the command of {} cannot have virtual time, since {}", quote(call->key), why.what()));
    }
    if (!call->is_over && call->gives_up() <= machines_.now()) give_up(*call);
    if (call->is_over) {
      call->command.reset();
      call->socket.reset();
      call->done(call->failure);
      call = calls_.erase(call);
    } else {
      ++call;
    }
  }
  return std::exchange(steps_, 0);
}

void Calls::begin(Call& call) {
  constexpr std::uint64_t kStepsOfCommand = 100;  // it costs as much as so many wakings of a server
  call.began = machines_.now();
  ++steps_;
  if (call.ask->form != scenario::Ask::Form::run) return connect(call);
  steps_ += kStepsOfCommand;
  call.command = machines_.command(call.node, call.ask->text, call.version);
  work_on_command(call, true);
}

// ---- Commands.

void Calls::work_on_command(Call& call, bool has_run) {
  host::Node& command = *call.command;
  if (!has_run) machines_.let_work(call.node, command);
  ++steps_;
  while (const std::optional<std::string> line = command.standard().take_line()) hear(call, *line);
  call.partial = command.standard().untaken();
  const std::string how = command.ending();
  if (how.empty()) return;
  end(call, how == host::Node::kSucceeded ? "" : "it " + how);
  if (how == "exited with status 127" || how == "exited with status 126")
    throw CannotRun(
        fmt::format("the command of {} in [nodes] cannot be started: {}", quote(call.key), call.failure));
}

// ---- Connections.

void Calls::connect(Call& call) {
  const scenario::Ask& ask = *call.ask;
  const std::uint16_t port = ask.port != 0 ? ask.port : scenario::port_of_node(machines_.server(), call.node);
  host::net::Stack& stack = machines_.stack(call.node);
  const std::optional<host::net::Address> to = stack.listener_at(port);
  if (!to) return end(call, fmt::format("nothing listens on TCP port {}", port));
  call.socket = stack.open(host::net::Protocol::tcp, !to->is_v4(), true);
  if (!call.socket) return end(call, "its machine has too many sockets");
  const scenario::Filling with = machines_.filling(call.node, call.version);
  call.unsent = scenario::filled(ask.text, with);
  if (ask.form == scenario::Ask::Form::http) {
    call.http = std::make_unique<HttpAnswer>(ask.text.starts_with("HEAD "));
    call.unsent = http_request(call.unsent, to->text(), scenario::filled(ask.body, with));
  }
  if (const int error = call.socket->connect(*to); error != 0 && error != -EINPROGRESS)
    return end(call, std::generic_category().message(-error));
  work_on_socket(call);
}

void Calls::work_on_socket(Call& call) {
  constexpr std::size_t kAtOnce = 65'536;
  if (call.socket->is_connecting()) return;
  for (std::int64_t sent = 1; !call.unsent.empty() && sent > 0;) {
    sent = call.socket->send(call.unsent);
    call.unsent.erase(0, static_cast<std::size_t>(std::max<std::int64_t>(sent, 0)));
  }
  while (!call.is_over) {
    const host::net::Socket::Received received = call.socket->receive(kAtOnce);
    if (received.error == -EAGAIN) return;
    if (received.error != 0)
      return end(call, "the connection broke: " + std::generic_category().message(-received.error));
    if (call.http)
      take_http(call, received.bytes);
    else if (received.bytes.empty())
      end(call, "");
    else
      take(call, received.bytes);
    if (!call.is_over && !call.http && call.must_fit != nullptr &&
        (call.fits || call.must_fit->is_in(call.partial)))
      end(call, "");
  }
}

void Calls::take_http(Call& call, std::string_view bytes) {
  HttpAnswer& http = *call.http;
  const std::string body = http.take(bytes);
  const bool is_refused = http.status() != 0 && http.status() / 100 != 2;
  if (is_refused) call.line = {};  // the text of an error is no state
  take(call, body);
  if (call.is_over) return;
  if (http.is_whole())
    end(call, is_refused ? fmt::format("the answer has status {}", http.status()) : "");
  else if (bytes.empty())
    end(call, "the server closed the connection before its answer was whole");
  else if (!http.mistake().empty())
    end(call, fmt::format("the answer is not HTTP/1 ({}): {}", http.mistake(), workload::shown(bytes)));
}

// ---- Answers.

void Calls::take(Call& call, std::string_view bytes) {
  for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
    hear(call, call.partial.append(bytes.substr(0, end)));
    call.partial.clear();
    bytes.remove_prefix(end + 1);
  }
  call.partial += bytes;
  if (call.partial.size() > kMostLine) end(call, "a line of the answer is longer than 16 MiB");
}

void Calls::hear(Call& call, std::string_view line) {
  constexpr std::size_t kMostSaid = 400;
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (!trimmed(line).empty()) call.said = line.substr(0, kMostSaid);
  call.fits = call.fits || (call.must_fit != nullptr && call.must_fit->is_in(line));
  if (call.line) call.line(line);
}

void Calls::end(Call& call, const std::string& failure) {
  if (!failure.empty()) call.line = {};  // its last line may be cut
  if (!call.partial.empty()) hear(call, std::exchange(call.partial, {}));
  call.is_over = true;
  call.failure = failure;
  if (failure.empty() && call.must_fit != nullptr && !call.fits)
    call.failure = call.said.empty() ? "the answer is empty, and does not fit \"match\""
                                     : "no line of the answer fits \"match\"";
  if (!call.failure.empty() && !call.said.empty())
    call.failure += "; its last line is " + workload::shown(call.said);
}

void Calls::give_up(Call& call) {
  const std::string within = format_duration(call.patience);
  if (call.command) return end(call, "it did not end within " + within);
  if (call.http) return end(call, "no whole answer came within " + within);
  end(call, (call.must_fit != nullptr ? "no line that fits \"match\" came within "
                                      : "the server did not close the connection within ") +
                within);
}

}  // namespace hearsay::programs
