#include "discovery/drafting/initial_probe.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <csignal>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>

#include "base/errors.hpp"
#include "checks/traces/crash_report.hpp"
#include "discovery/drafting/trial.hpp"
#include "harness/maelstrom/protocol.hpp"
#include "harness/servers/causes.hpp"
#include "host/errors.hpp"
#include "host/guard.hpp"
#include "host/isolation.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::drafting {
namespace {

using harness::FailureCauses;
using host::net::Protocol;

/// Whether `line` is Maelstrom's `init_ok` response. It must look like a JSON message, since a log line may
/// contain that word too.
bool responds_to_init(std::string_view line) {
  static const scenario::Pattern response(R"(^\s*\{.*"type"\s*:\s*"init_ok")");
  return response.is_in(line) && line.contains("\"body\"");
}

class InitialProbeTrial final : ServerTrial {
 public:
  InitialProbeTrial(const scenario::ProgramConfig& programs, const std::function<bool()>& is_interrupted)
      : ServerTrial(programs, is_interrupted), server_(programs.server.value()) {}

  InitialProbe alone() {
    harness::Json init = harness::init(0, 1);
    init["msg_id"] = 1;
    cluster().start(0);
    wait(100 * kMillisecond);
    const std::vector<std::string_view> lines(seen_.log.begin(), seen_.log.end());
    const std::optional<checks::CrashReport> trace =
        exit_ ? checks::crash_report_of(*exit_, lines) : std::nullopt;
    seen_.exits_before_input = exit_ && !exit_->could_not_start() && !(trace && trace->is_panic);
    cluster().send(0, harness::line_of("c1", harness::name_of(0), init));
    wait(5 * kSecond);
    return speaks_maelstrom_ ? InitialProbe() : conclude();
  }

  InitialProbe to_its_end() {
    cluster().start(0);
    wait(kSecond);
    return exit_ && exit_->has_status(0) ? seen_ : InitialProbe();
  }

  InitialProbe with_others() {
    start_all();
    wait(15 * kSecond);
    InitialProbe seen = conclude();
    if (!cluster().runs(0)) return seen;
    std::ranges::copy_if(seen.tcp, std::back_inserter(seen.http),
                         [this](std::uint16_t port) { return responds_in_http(port); });
    if (!cluster().runs(0)) return seen;
    seen_.log = seen.log;  // Drop the error lines that the HTTP probes caused.
    cluster().send(0, "help");
    wait(kSecond);
    seen.reads_input = !cluster().runs(0) || cluster().program(0).standard().has_read_all();
    seen.log = seen_.log;
    return seen;
  }

 private:
  void logged(NodeId node, std::string_view line, bool) override {
    constexpr std::size_t kMaxLines = 200;
    speaks_maelstrom_ |= responds_to_init(line);
    if (node == 0 && seen_.log.size() < kMaxLines) seen_.log.emplace_back(line);
  }

  void ended(NodeId node, const ProcessExit& exit) override {
    if (!seen_.end.empty()) return;
    seen_.end = fmt::format("node {} {}{}", node, exit.words, cluster().log(node).last_words());
    exit_ = exit;
  }

  void stepped() override {
    for (auto [protocol, ports] : {std::pair(Protocol::tcp, &seen_.tcp), {Protocol::udp, &seen_.udp}})
      if (std::vector<std::uint16_t> open = cluster().stack(0).ports(protocol); !open.empty())
        *ports = std::move(open);
  }

  void wait(Duration time) {
    pass(time, [this] { return speaks_maelstrom_; });
  }

  bool responds_in_http(std::uint16_t port) {
    return ask(0, {.form = scenario::RequestSpec::Form::http, .text = "GET /", .port = port}).status != 0;
  }

  InitialProbe conclude() {
    host::net::Stack& stack = cluster().stack(0);
    // The program exited immediately, so use the ports that it had opened before.
    if (!seen_.any()) seen_.tcp.assign(stack.had_listener().begin(), stack.had_listener().end());
    seen_.refused_local_ports.assign(stack.remarks.refused_ports.begin(), stack.remarks.refused_ports.end());
    seen_.only_localhost =
        cluster().runs(0) && !seen_.tcp.empty() && std::ranges::all_of(seen_.tcp, [&](std::uint16_t port) {
          const auto client = stack.open(Protocol::tcp, false, true);
          return client == nullptr || client->connect(cluster().address_book().address(0, port)) == 0 ||
                 client->take_error() != 0;
        });
    const FailureCauses causes(server_, cluster());
    seen_.talks = have_talked();
    seen_.watched = cluster().now();
    seen_.causes = causes.unsupported().empty() || seen_.talks ? causes.unshared_file(seen_.talks)
                                                               : causes.unsupported();
    seen_.unknown_names = causes.unknown_names();
    return seen_;
  }

  const scenario::Server& server_;
  InitialProbe seen_;
  bool speaks_maelstrom_ = false;
  std::optional<ProcessExit> exit_;  // The exit of the first node that ended.
};

InitialProbe run_probe(const scenario::ProgramConfig& programs, const std::function<bool()>& is_interrupted,
                       InitialProbe (InitialProbeTrial::*how)()) try {
  std::signal(SIGPIPE, SIG_IGN);
  const host::CleanupGuard nothing_left;
  return (InitialProbeTrial(programs, is_interrupted).*how)();
} catch (const host::NotVirtual&) {
  return {};
} catch (const host::Abandoned&) {
  return {};
}

}  // namespace

std::string InitialProbe::ports_in_words() const {
  std::vector<std::string> parts;
  for (const auto& [protocol, ports] : {std::pair("TCP", tcp), std::pair("UDP", udp)})
    if (!ports.empty())
      parts.push_back(
          fmt::format("{} port{} {}", protocol, ports.size() > 1 ? "s" : "", fmt::join(ports, ", ")));
  return fmt::format("{}", fmt::join(parts, " and "));
}

/// If the last component of a path has an extension, it is taken for a file, and its parent becomes the
/// private directory.
scenario::ProgramConfig as_in_a_container(const std::string& command, std::vector<std::string> shared) {
  static const scenario::Pattern paths(R"([\s=]['"]?((?:/[\w-][\w.-]*)+))");
  scenario::Server server = {.port = kInitialProbePort};
  for (const std::string_view word : paths.all_in(command)) {
    const std::filesystem::path path(word);
    const std::string directory = path.has_extension() ? path.parent_path() : path;
    if (std::error_code error; !std::filesystem::exists(directory, error) &&
                               !scenario::is_private(server, directory) && !directory.starts_with("/proc/") &&
                               !directory.starts_with("/sys/") && !directory.starts_with("/dev/"))
      server.private_paths.push_back(directory);
  }
  if (!server.private_paths.empty() && host::supported_isolation_level() == host::IsolationLevel::none)
    server.private_paths.clear();
  return {.command = command,
          .server = std::move(server),
          .shared = std::move(shared),
          .subnet = Subnet{10U << 24, 24}};
}

InitialProbe initial_probe(const std::string& command, const std::vector<std::string>& shared,
                           const std::function<bool()>& is_interrupted) {
  InitialProbe seen =
      run_probe(as_in_a_container(command, shared), is_interrupted, &InitialProbeTrial::alone);
  seen.shared = shared;
  return seen;
}

std::vector<std::string> output_of(const std::string& command,
                                   const std::function<bool()>& is_interrupted) try {
  return run_probe({.command = command, .server = scenario::Server{.port = kInitialProbePort}},
                   is_interrupted, &InitialProbeTrial::to_its_end)
      .log;
} catch (const CannotRun&) {  // The program may have tried to modify a real file.
  return {};
}

scenario::RequestSpec usual_write(const InitialProbe& seen) {
  using Form = scenario::RequestSpec::Form;
  if (!seen.http.empty())
    return {.form = Form::http, .text = "PUT /gossip", .body = "{version}", .port = seen.http.front()};
  if (seen.reads_input) return {.form = Form::input, .text = "put v{version}\n"};
  if (!seen.tcp.empty())
    return {.form = Form::send, .text = "PUT v{version}\r\n", .match = "^OK", .port = seen.tcp.front()};
  return {.form = Form::run, .text = "bash -c 'printf v{version} >/dev/udp/{address}/{port}'"};
}

InitialProbe second_probe(const scenario::ProgramConfig& programs,
                          const std::function<bool()>& is_interrupted) {
  return run_probe(programs, is_interrupted, &InitialProbeTrial::with_others);
}

}  // namespace hearsay::drafting
