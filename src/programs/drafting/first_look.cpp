#include "programs/servers/first_look.hpp"

#include <fmt/format.h>
#include <csignal>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>

#include "programs/checks/crash_report.hpp"
#include "programs/cluster.hpp"
#include "programs/host/errors.hpp"
#include "programs/host/guard.hpp"
#include "programs/maelstrom/protocol.hpp"
#include "programs/servers/causes.hpp"
#include "programs/servers/http_client.hpp"
#include "programs/servers/names.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::programs {
namespace {

using host::net::Protocol;

class Look final : Cluster::Listener {
 public:
  static constexpr NodeId kNodes = 3;

  Look(const scenario::Programs& programs, const std::function<bool()>& is_interrupted)
      : server_(programs.server.value()),
        cluster_(programs, kNodes,
                 {.randomness = Key(1, "probe"),
                  .is_abandoned = is_interrupted,
                  .has_network = true,
                  .environment = {"no_proxy=*", "PYTHONUNBUFFERED=1"}}),
        has_ids_(programs.command.find("{id}") != std::string::npos) {}

  Listening alone() {
    Json init = programs::init(0, 1);
    init["msg_id"] = 1;
    cluster_.start(0);
    pass(100 * kMillisecond);
    const std::vector<std::string_view> lines(seen_.log.begin(), seen_.log.end());
    const std::optional<checks::CrashReport> trace =
        ending_ ? checks::crash_report_of(*ending_, lines) : std::nullopt;
    seen_.ends_unasked = ending_ && !ending_->could_not_start() && !(trace && trace->is_panic);
    cluster_.send(0, line_of("c1", name_of(0), init));
    pass(5 * kSecond);
    return speaks_maelstrom_ ? Listening() : conclude();
  }

  Listening to_its_end() {
    cluster_.start(0);
    pass(kSecond);
    return ending_ && ending_->has_status(0) ? seen_ : Listening();
  }

  Listening with_others() {
    for (NodeId node = 0; node < kNodes; ++node) cluster_.start(node, 100 * kMillisecond * node);
    pass(15 * kSecond);
    Listening seen = conclude();
    if (!cluster_.runs(0)) return seen;
    std::ranges::copy_if(seen.tcp, std::back_inserter(seen.http),
                         [this](std::uint16_t port) { return answers_in_http(port); });
    if (!cluster_.runs(0)) return seen;
    seen_.log = seen.log;  // without its complaints about those requests
    cluster_.send(0, "help");
    pass(kSecond);
    seen.reads_input = !cluster_.runs(0) || cluster_.program(0).standard().has_read_all();
    seen.log = seen_.log;
    return seen;
  }

  /// A small number names a node only if the command tells nodes their ids.
  Listening around_a_kill() {
    using When = LineAroundKill::When;
    when_ = When::before;
    for (NodeId node = 0; node < kNodes; ++node) cluster_.start(node, 100 * kMillisecond * node);
    pass(30 * kSecond);
    when_ = When::down;
    cluster_.kill(LineAroundKill::kVictim, false);
    pass(90 * kSecond);
    when_ = When::after;
    cluster_.start(LineAroundKill::kVictim);
    pass(30 * kSecond);
    return {.members = member_patterns_in(around_kill_, [this](std::string_view word) {
              return word.size() > 1 || has_ids_ ? node_named(word, "", cluster_) : std::nullopt;
            })};
  }

 private:
  void logged(NodeId node, std::string_view line, bool) override {
    constexpr std::size_t kMostAroundKill = 20'000;
    if (when_ && around_kill_.size() < kMostAroundKill)
      around_kill_.push_back({node, *when_, std::string(line)});
    constexpr std::size_t kMostLines = 200;
    speaks_maelstrom_ |= line.find("init_ok") != std::string_view::npos;
    if (node == 0 && seen_.log.size() < kMostLines) seen_.log.emplace_back(line);
  }

  void ended(NodeId node, const Ending& ending) override {
    if (!seen_.end.empty()) return;
    seen_.end = fmt::format("node {} {}{}", node, ending.words, cluster_.log(node).last_words());
    ending_ = ending;
  }

  void pass(Duration time) {
    constexpr std::uint64_t kMostSteps = 20'000;  // a program may flood its output
    const Tick end = cluster_.now() + time;
    for (std::uint64_t steps = 0;
         steps < kMostSteps && !speaks_maelstrom_ && cluster_.runs(0) && cluster_.now() < end; ++steps) {
      Tick until = end;
      for (const host::net::Stack* stack : cluster_.stacks()) until = std::min(until, stack->next());
      cluster_.wait(carry_packets() ? std::min(until, cluster_.now() + kMillisecond) : until);
      for (host::net::Stack* stack : cluster_.stacks()) stack->run(cluster_.now());
      steps += cluster_.run(*this);
      for (auto [protocol, ports] : {std::pair(Protocol::tcp, &seen_.tcp), {Protocol::udp, &seen_.udp}})
        if (std::vector<std::uint16_t> open = cluster_.stack(0).ports(protocol); !open.empty())
          *ports = std::move(open);
    }
  }

  /// Returns whether there were any.
  bool carry_packets() {
    bool any = false;
    for (host::net::Stack* stack : cluster_.stacks())
      for (const host::net::Packet& packet : stack->take_packets()) {
        host::net::Stack& to =
            cluster_.stack(static_cast<NodeId>(cluster_.directory().machine_at(packet.to).value()));
        const bool is_taken = packet.protocol == Protocol::tcp
                                  ? !packet.bytes.empty()
                                  : std::ranges::count(to.ports(Protocol::udp), packet.to.port) > 0;
        seen_.talks |= is_taken && !packet.is_refusal;
        to.receive(packet);
        any = true;
      }
    return any;
  }

  bool answers_in_http(std::uint16_t port) {
    const std::optional<host::net::Address> to = cluster_.stack(0).listener_at(port);
    const auto client = to ? cluster_.stack(0).open(Protocol::tcp, !to->is_v4(), true) : nullptr;
    if (!to || client == nullptr) return false;
    client->connect(*to);
    client->send(http_request("GET /", to->text(), ""));
    pass(kSecond);
    return client->receive(16).bytes.starts_with("HTTP/1");
  }

  Listening conclude() {
    host::net::Stack& stack = cluster_.stack(0);
    if (!seen_.any())
      seen_.tcp.assign(stack.had_listener().begin(), stack.had_listener().end());  // it has ended at once
    seen_.sought.assign(stack.remarks.unheard.begin(), stack.remarks.unheard.end());
    seen_.only_localhost =
        cluster_.runs(0) && !seen_.tcp.empty() && std::ranges::all_of(seen_.tcp, [&](std::uint16_t port) {
          const auto client = stack.open(Protocol::tcp, false, true);
          return client == nullptr || client->connect(cluster_.directory().address(0, port)) == 0 ||
                 client->take_error() != 0;
        });
    const Causes causes(server_, cluster_);
    seen_.causes = causes.lacking().empty() ? causes.collision() : causes.lacking();
    seen_.shared_folders = causes.shared_folders();
    seen_.unknown_names = causes.unknown_names();
    return seen_;
  }

  const scenario::Server& server_;
  Cluster cluster_;
  Listening seen_;
  bool speaks_maelstrom_ = false;
  std::optional<Ending> ending_;  // of the first node that ended
  bool has_ids_;
  std::optional<LineAroundKill::When> when_;
  std::vector<LineAroundKill> around_kill_;
};

Listening look(const scenario::Programs& programs, const std::function<bool()>& is_interrupted,
               Listening (Look::*how)()) try {
  std::signal(SIGPIPE, SIG_IGN);
  const host::NothingLeft nothing_left;
  return (Look(programs, is_interrupted).*how)();
} catch (const host::NotVirtual&) {
  return {};
} catch (const host::Abandoned&) {
  return {};
}

}  // namespace

std::string Listening::ports_in_words() const {
  std::vector<std::string> parts;
  for (const auto& [protocol, ports] : {std::pair("TCP", tcp), std::pair("UDP", udp)})
    if (!ports.empty())
      parts.push_back(
          fmt::format("{} port{} {}", protocol, ports.size() > 1 ? "s" : "", fmt::join(ports, ", ")));
  return fmt::format("{}", fmt::join(parts, " and "));
}

/// A last name with a dot is that of a file.
scenario::Programs as_in_a_container(const std::string& command) {
  static const scenario::Pattern paths(R"([\s=]['"]?((?:/[\w-][\w.-]*)+))");
  scenario::Server server = {.port = kPortOfFirstLook};
  for (const std::string_view word : paths.all_in(command)) {
    const std::filesystem::path path(word);
    const std::string folder = path.has_extension() ? path.parent_path() : path;
    if (std::error_code error; !std::filesystem::exists(folder, error) &&
                               !scenario::is_private(server, folder) && !folder.starts_with("/proc/") &&
                               !folder.starts_with("/sys/") && !folder.starts_with("/dev/"))
      server.private_paths.push_back(folder);
  }
  if (!server.private_paths.empty() && !host::PrivatePaths::are_allowed()) server.private_paths.clear();
  return {.command = command, .server = std::move(server), .subnet = Subnet{10U << 24, 24}};
}

Listening first_look(const std::string& command, const std::function<bool()>& is_interrupted) {
  return look(as_in_a_container(command), is_interrupted, &Look::alone);
}

std::vector<std::string> output_of(const std::string& command, const std::function<bool()>& is_interrupted) {
  return look({.command = command, .server = scenario::Server{.port = kPortOfFirstLook}}, is_interrupted,
              &Look::to_its_end)
      .log;
}

std::optional<MemberPatterns> look_for_members(const scenario::Programs& programs,
                                               const std::function<bool()>& is_interrupted) {
  return look(programs, is_interrupted, &Look::around_a_kill).members;
}

Listening second_look(const scenario::Programs& programs, const std::function<bool()>& is_interrupted) {
  return look(programs, is_interrupted, &Look::with_others);
}

}  // namespace hearsay::programs
