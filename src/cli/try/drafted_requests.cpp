#include "cli/try/drafted_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "programs/drafting/observer.hpp"
#include "results/verdict/failure.hpp"
#include "runner/interrupt.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

constexpr std::size_t kMostTriedRequests = 4;

/// A node is killed for good, and another one restarts before the others can have noticed its death.
constexpr std::string_view kKillAndRestart = R"(
[[fault]]
kind = "kill"
nodes = 2
at = "1s"
[[fault]]
kind = "kill"
nodes = 3
at = "20s"
restart_after = "1s"
)";

/// Patterns and filters are literal strings where they can be, so that they need no escapes.
std::string request_line(std::string_view key, const scenario::Ask& ask, std::uint16_t port) {
  using Form = scenario::Ask::Form;
  std::vector<std::string> parts;
  const auto add = [&](std::string_view name, const std::string& text) {
    const bool needs_escapes = text.find_first_of("\\\"") != std::string::npos;
    const bool may_be_literal =
        std::ranges::none_of(text, [](char letter) { return letter == '\'' || letter < ' '; });
    if (!text.empty())
      parts.push_back(
          fmt::format("{} = {}", name,
                      needs_escapes && may_be_literal ? '\'' + text + '\'' : scenario::toml_string(text)));
  };
  const bool is_log = ask.form == Form::log;
  if (is_log)
    add("log", ask.list.empty() ? ask.match : ask.list);
  else
    add(ask.form == Form::http   ? "http"
        : ask.form == Form::send ? "send"
        : ask.form == Form::run  ? "run"
                                 : "stdin",
        ask.text);
  add("body", ask.body);
  add("gone", ask.gone);
  add("jq", ask.jq);
  if (!is_log || !ask.list.empty()) add("match", ask.match);
  if (ask.every != 0) add("every", format_duration(ask.every));
  if (ask.port != 0 && ask.port != port) parts.push_back(fmt::format("port = {}", ask.port));
  if (!ask.shows_own) parts.emplace_back("own = false");
  return fmt::format("{} = {{ {} }}\n", key, fmt::join(parts, ", "));
}

/// Runs a description once with five nodes, so that some learn of a death only by gossip. Returns the first
/// line of what went wrong. It is empty if the run passed.
std::string why_it_fails(const std::string& text) try {
  const scenario::Scenario scenario =
      runner::load_text(text, "the draft", {"cluster.nodes=5", "publish.deadline=10s", "clients.quiet=2m"});
  runner::LocalRunner runner(1);
  const measure::Outcome outcome = runner::run_once(runner, scenario);
  if (outcome.interrupted) throw runner::Interrupted();
  const std::vector<verdict::Failure> bugs = verdict::bugs_of(scenario, outcome);
  return bugs.empty() ? "" : printable(bugs.front().text());
} catch (const CannotRun& error) {
  std::string_view why = error.what();
  why = why.substr(0, why.find('\n'));
  // A clause that ends with a colon leads to the next lines.
  return printable(why.ends_with(':') ? why.substr(0, why.rfind(';')) : why);
}

std::string as_comments(std::string_view lines) {
  std::string text;
  for (std::size_t end = lines.find('\n'); end != std::string_view::npos; end = lines.find('\n')) {
    text.append(lines.starts_with('#') ? "" : "# ").append(lines.substr(0, end + 1));
    lines.remove_prefix(end + 1);
  }
  return text;
}

struct TriedLines {
  std::string lines;
  std::string why_not;  ///< It is empty if they work.
};

/// Returns the first lines that work, or else the first ones.
TriedLines first_that_works(const std::vector<std::string>& all,
                            const std::function<std::string(const std::string&)>& description_with) {
  std::vector<TriedLines> tried;
  for (const std::string& lines : all) {
    tried.push_back({lines, why_it_fails(description_with(lines))});
    if (tried.back().why_not.empty()) return tried.back();
    if (tried.size() == kMostTriedRequests) break;
  }
  return tried.at(0);
}

std::string headers_line(const drafting::Suggestions& suggested) {
  if (suggested.lacks_credentials)
    return "# headers = { Authorization = \"Bearer …\" }   # it answers requests with 401 or 403\n";
  std::string text;
  for (const auto& [name, value] : suggested.headers)
    text += fmt::format("headers.{} = {}\n", name, scenario::toml_string(value));
  return text;
}

}  // namespace

DraftedRequests guessed_requests(const drafting::Listening& seen, std::uint16_t port) {
  const scenario::Ask write = drafting::usual_write(seen);
  const std::string log = "read = { log = 'received v(\\d+)' }\n";
  const std::string run = "# write = { run = \"my-client put v{version}\" }\n";
  DraftedRequests requests = {.versions = request_line("write", write, port)};
  if (!seen.http.empty()) {
    scenario::Ask read = {.form = write.form,
                          .text = "GET /versions",
                          .match = R"(\d+)",
                          .every = 500 * kMillisecond,
                          .port = write.port};
    requests.versions += request_line("read", read, port) + run + "# " + log;
    requests.members =
        R"(# members = { http = "GET /members", jq = '.[] | select(.state == "alive") | .name', every = "1s" })"
        "\n";
  } else if (seen.reads_input) {
    requests.versions += log + "# read = { stdin = \"list\\n\", match = 'v(\\d+)', every = \"1s\" }\n";
  } else if (!seen.tcp.empty()) {
    requests.versions += log + run;
  } else {
    requests.versions += log + "# read = { wire = 'v(\\d+)' }             # what datagrams bring to a node\n";
  }
  requests.members +=
      "# members = { log = 'joined: (\\S+)', gone = 'failed: (\\S+)' }\n"
      "# identity = { log = 'my id is (\\S+)' }   # if nodes call each other by names that they make up\n";
  return requests;
}

DraftedRequests tried_requests(const scenario::Programs& programs, const drafting::Listening& seen,
                               std::uint16_t port,
                               const std::function<std::string(const DraftedRequests&)>& text_of) {
  const drafting::Suggestions suggested =
      seen.talks ? drafting::suggest_requests(programs, seen, runner::interrupted) : drafting::Suggestions();
  if (runner::interrupted()) throw runner::Interrupted();
  DraftedRequests requests = guessed_requests(seen, port);
  requests.headers = headers_line(suggested);
  const auto remark = [&](const std::string& sentence) {
    requests.remarks += sentence + '\n';
    return "# " + capitalized(sentence) + ".\n";
  };
  if (suggested.lacks_credentials) remark("the server asks for credentials; give them in \"headers\"");

  std::vector<std::string> all;
  for (const auto& [members, identity] : suggested.members)
    all.push_back((identity ? request_line("identity", *identity, port) : "") +
                  request_line("members", members, port));
  bool has_members = false;
  if (!all.empty()) {
    const TriedLines tried = first_that_works(all, [&](const std::string& lines) {
      return text_of({.headers = requests.headers, .members = lines}).append(kKillAndRestart);
    });
    has_members = tried.why_not.empty();
    requests.members =
        has_members
            ? remark("\"members\" held in a run with a kill and a quick restart") + tried.lines
            : remark(
                  "\"members\" did not hold in a run with a kill and a quick restart, so either it is "
                  "wrong or the server has a bug: " +
                  tried.why_not) +
                  as_comments(tried.lines);
  } else if (seen.talks) {
    requests.members.insert(0, remark("no log and no answer showed \"members\" in a run with a kill"));
  }

  all.clear();
  for (const auto& [write, read] : suggested.versions)
    all.push_back(request_line("write", write, port) + request_line("read", read, port));
  all.push_back(requests.versions);
  const TriedLines tried = first_that_works(all, [&](const std::string& lines) {
    return text_of({.headers = requests.headers, .versions = lines, .members = requests.members});
  });
  const bool works = tried.why_not.empty();
  std::string said = remark(works ? "\"write\" and \"read\" held in a run without faults"
                                  : "\"write\" and \"read\" are guesses, and did not work: " + tried.why_not);
  if (!works && !has_members) said += remark("fix them, or delete both and write \"members\"");
  requests.versions = said + (!works && has_members ? as_comments(tried.lines) : tried.lines);
  return requests;
}

}  // namespace hearsay::cli
