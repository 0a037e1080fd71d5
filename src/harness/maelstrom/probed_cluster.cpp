#include "harness/maelstrom/probed_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/formatting.hpp"
#include "base/text.hpp"
#include "harness/timeout.hpp"
#include "host/errors.hpp"

namespace hearsay::harness {

ProbedCluster::ProbedCluster(const UnknownProgram& program, bool is_virtual, Duration request_timeout)
    : is_interrupted_(program.is_interrupted),
      request_timeout_(request_timeout),
      cluster_({.command = program.command, .shared = program.shared}, program.nodes,
               {.randomness = is_virtual ? std::optional(RandomKey(1, "probe")) : std::nullopt,
                .is_abandoned = is_interrupted_}),
      nodes_(program.nodes) {
  for (NodeId node = 0; node < program.nodes; ++node) names_[name_of(node)] = node;
}

/// Node 0 starts first, alone. If the program is really a network server, a second instance would only fail
/// because the port is taken.
bool ProbedCluster::start() {
  has_started_ = introduce(0, 1) && introduce(1, nodes());
  for (InFlight& message : std::exchange(early_, {})) carry(message.to, std::move(message.line));
  return has_started_;
}

bool ProbedCluster::introduce(NodeId first, NodeId end) {
  for (NodeId node = first; node < end; ++node) {
    cluster_.start(node);
    request(node, init(node, nodes()));
  }
  return await("init", scenario::ProgramConfig().start_within);
}

Json ProbedCluster::ask(Json body, NodeId count) {
  for (Node& node : nodes_) node.awaits = 0;
  for (NodeId node = 0; node < count; ++node) request(node, body);
  return await(body["type"], request_timeout_) ? nodes_[0].answer : Json();
}

void ProbedCluster::request(NodeId node, Json body) {
  body["msg_id"] = nodes_[node].awaits = ++last_id_;
  nodes_[node].symptoms.refusal.clear();
  cluster_.send(node, line_of("c1", name_of(node), body));
  carried_ = 0;
}

std::optional<NodeId> ProbedCluster::first_that(const std::function<bool(const Node&)>& is) const {
  const auto found = std::ranges::find_if(nodes_, is);
  if (found == nodes_.end()) return {};
  return static_cast<NodeId>(found - nodes_.begin());
}

/// Waits up to `max` for the replies to all open requests, and returns whether they came. Records the
/// symptoms of the first failure in `failed_`.
bool ProbedCluster::await(const std::string& type, Duration max) {
  // After this long without a reply to "init", check for a listening port, which means that the program
  // speaks another protocol.
  constexpr Duration kToListen = 3 * kSecond;
  const auto is_asked = [](const Node& node) { return node.awaits != 0; };
  const auto has_ended = [](const Node& node) { return !node.symptoms.ended.empty(); };
  const auto never_responds = [&](const Node& node) {
    return is_asked(node) && (has_ended(node) || !node.symptoms.refusal.empty() || node.symptoms.port != 0);
  };
  Timeout request_timeout(max, cluster_.now());
  const auto work = [this] { return cluster_.is_virtual() ? 0 : cluster_.work(); };
  Tick next_port_check = type == "init" ? cluster_.now() + kToListen : kNever;
  while (first_that(is_asked) && !first_that(never_responds) &&
         !request_timeout.is_over(cluster_.now(), work)) {
    flow(std::min(request_timeout.next(), next_port_check) - cluster_.now());
    if (cluster_.now() < next_port_check) continue;
    next_port_check += kSecond;
    nodes_[0].symptoms.port = is_asked(nodes_[0]) ? cluster_.program(0).port() : 0;
  }
  const std::optional<NodeId> silent = first_that(is_asked);
  if (!silent || failed_) return !silent;
  const NodeId node = first_that(never_responds).value_or(first_that(has_ended).value_or(*silent));
  failed_ = {node, nodes_[node].symptoms};
  Symptoms& symptoms = failed_->symptoms;
  symptoms.request = type;
  symptoms.waited = max;
  symptoms.unfinished = cluster_.program(node).standard().untaken();
  symptoms.log = cluster_.program(node).last_words();
  return false;
}

/// Advances time by at most `max`, delivers the messages that are due, and runs the nodes.
void ProbedCluster::flow(Duration max) {
  if (is_interrupted_ && is_interrupted_()) throw host::Abandoned();
  if (!in_flight_.empty()) max = std::min(max, in_flight_.front().arrives - cluster_.now());
  cluster_.wait(cluster_.now() + max);
  for (; !in_flight_.empty() && in_flight_.front().arrives <= cluster_.now(); in_flight_.pop_front())
    cluster_.send(in_flight_.front().to, in_flight_.front().line);
  cluster_.run(*this);
}

/// Queues a message with a latency of 1 ms. Beyond a limit per request, messages are dropped, so that nodes
/// cannot flood each other.
void ProbedCluster::carry(NodeId to, std::string line) {
  const std::uint64_t count = nodes();
  if (++carried_ > 2'000 + 20 * count * count) return;
  in_flight_.push_back({cluster_.now() + kMillisecond, to, std::move(line)});
}

void ProbedCluster::wrote(NodeId node, std::string&& line) {
  const Json message = parse(line);
  if (!message.contains("body") || !message.value("dest", Json()).is_string())
    return on_malformed_line(node, line);
  const std::string to = message["dest"];
  const Json& body = message["body"];
  if (const auto peer = names_.find(to); peer != names_.end()) {
    if (has_started_) return carry(peer->second, line);
    if (body.contains("type") && body["type"] == "init_ok")
      nodes_[node].symptoms.misdirected =
          fmt::format(R"(its answer has "dest" {}, but must go to the "src" of the request)", quote(to));
    if (++carried_ < 10'000) early_.push_back({0, peer->second, line});
  } else if (!body.is_object()) {
    on_malformed_line(node, line);
  } else if (!Services::is_service(to)) {
    on_response(node, body);
  } else if (body.value("type", Json()).is_string()) {
    carry(node, line_of(to, name_of(node), services_.answer(to, node, body)));
  }
}

void ProbedCluster::on_response(NodeId node, const Json& body) {
  Node& own = nodes_[node];
  const Json id = body.value("in_reply_to", Json());
  if (own.awaits == 0) return;
  if (id != own.awaits) {
    own.symptoms.misdirected =
        fmt::format("its answer has \"in_reply_to\" {}, but the request has \"msg_id\" {}",
                    shortened(id.dump()), own.awaits);
  } else if (body.value("type", Json()) == "error") {
    own.symptoms.refusal = body.value("text", body).dump();
  } else {
    own.answer = body;
    own.awaits = 0;
  }
}

void ProbedCluster::on_malformed_line(NodeId node, const std::string& line) {
  constexpr int kMaxLines = 1'000;
  constexpr std::size_t kMaxKept = 10'000;  // Bytes.
  Symptoms& symptoms = nodes_[node].symptoms;
  if (symptoms.malformed_lines.size() < kMaxKept) symptoms.malformed_lines += line.substr(0, kMaxKept) + '\n';
  if (++nodes_[node].malformed_lines < kMaxLines) return;
  cluster_.kill(node, false);
  symptoms.ended = "wrote many lines that are not messages, such as " + quoted_output(line) + ",";
}

/// To detect a program that does not flush its output, this closes the node's standard input. Most programs
/// then exit, which flushes the missing reply.
Silence ProbedCluster::why_silent(std::string_view program) {
  HEARSAY_CHECK(failed_.has_value(), "no request has failed");
  const NodeId node = failed_->node;
  Symptoms& symptoms = failed_->symptoms;
  if (symptoms.port == 0 && nodes_[node].awaits != 0) {
    cluster_.program(node).standard().close();
    for (const Tick end = cluster_.now() + kSecond; cluster_.now() < end && cluster_.runs(node);)
      flow(end - cluster_.now());
    symptoms.responds_at_exit = nodes_[node].awaits == 0 && !cluster_.runs(node);
  }
  return explain_silence(
      node == 0 ? std::string(program) : fmt::format("{} (node {} of {})", program, node, nodes()), symptoms);
}

}  // namespace hearsay::harness
