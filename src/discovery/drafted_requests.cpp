#include "discovery/drafted_requests.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "discovery/drafting/observer.hpp"
#include "runner/interrupt.hpp"
#include "scenario/written.hpp"

namespace hearsay::discovery {
namespace {

constexpr std::size_t kMaxTriedRequests = 4;

/// The faults that test `members`. One node is killed permanently, and another one restarts before its peers
/// can have noticed its death.
constexpr std::string_view kKillAndRestart = R"(
[[fault]]
kind = "kill"
nodes = 2
at = "1s"
[[fault]]
kind = "kill"
nodes = 1
at = "20s"
restart_after = "1s"
)";

/// Formats a request as a line of TOML. Patterns and filters become literal strings where possible, so that
/// they need no escapes.
std::string request_line(std::string_view key, const scenario::RequestSpec& request, std::uint16_t port) {
  using Form = scenario::RequestSpec::Form;
  std::vector<std::string> parts;
  const auto add = [&](std::string_view name, const std::string& text) {
    const bool needs_escapes = text.find_first_of("\\\"") != std::string::npos;
    const bool may_be_literal = !text.contains('\'') && is_printable(text);
    if (!text.empty())
      parts.push_back(
          fmt::format("{} = {}", name,
                      needs_escapes && may_be_literal ? '\'' + text + '\'' : scenario::toml_string(text)));
  };
  const bool is_log = request.form == Form::log;
  if (is_log)
    add("log", request.list.empty() ? request.match : request.list);
  else
    add(request.form == Form::http   ? "http"
        : request.form == Form::send ? "send"
        : request.form == Form::run  ? "run"
                                     : "stdin",
        request.text);
  add("body", request.body);
  add("gone", request.gone);
  add("jq", request.jq);
  if (!is_log || !request.list.empty()) add("match", request.match);
  if (request.every != 0) add("every", format_duration(request.every));
  if (request.port != 0 && request.port != port) parts.push_back(fmt::format("port = {}", request.port));
  if (!request.shows_own) parts.emplace_back("own = false");
  return fmt::format("{} = {{ {} }}\n", key, fmt::join(parts, ", "));
}

std::string as_comments(std::string_view lines) {
  std::string text;
  for (std::size_t end = lines.find('\n'); end != std::string_view::npos; end = lines.find('\n')) {
    text.append(lines.starts_with('#') ? "" : "# ").append(lines.substr(0, end + 1));
    lines.remove_prefix(end + 1);
  }
  return text;
}

/// Candidate requests as lines of TOML, and the result of running the draft with them.
struct TriedLines {
  std::string lines;
  /// Whether the candidate includes the request `identity`, which returns the id that a node generated for
  /// itself. Such a candidate can tell a node's incarnations apart. So if it shows a bug, that bug must not
  /// be hidden by falling back to a candidate that cannot.
  bool has_identity = false;
  /// Whether the candidate detects dead peers by a pattern for log lines. It may then miss a death that a
  /// node learned by gossip and logged in different words, so a missed death does not prove a bug.
  bool may_miss_deaths = false;
  TrialResult trouble = {};

  bool shows_a_bug() const {
    return trouble.bug &&
           (has_identity || !may_miss_deaths || trouble.bug->name != checks::kNeverSeenDead.name);
  }
};

/// Tries the candidates in order, and returns the first one that works, or that has `has_identity` and shows
/// a bug. If there is none, returns the first candidate.
TriedLines first_that_works(std::vector<TriedLines> all,
                            const std::function<TrialResult(const std::string&)>& try_lines) {
  all.resize(std::min(all.size(), kMaxTriedRequests));
  for (TriedLines& each : all) {
    each.trouble = try_lines(each.lines);
    if (each.trouble.why.empty() || (each.has_identity && each.shows_a_bug())) return each;
  }
  return all.at(0);
}

std::string headers_line(const drafting::Suggestions& suggested) {
  if (suggested.needs_credentials)
    return "# headers = { Authorization = \"Bearer …\" }   # it answers requests with 401 or 403\n";
  std::string text;
  for (const auto& [name, value] : suggested.headers)
    text += fmt::format("headers.{} = {}\n", name, scenario::toml_string(value));
  return text;
}

}  // namespace

DraftedRequests guessed_requests(const drafting::InitialProbe& seen, std::uint16_t port,
                                 bool is_one_process) {
  const scenario::RequestSpec write = drafting::usual_write(seen);
  const std::string log = "read = { log = 'received v(\\d+)' }\n";
  const std::string run = "# write = { run = \"my-client put v{version}\" }\n";
  DraftedRequests requests = {.versions = request_line("write", write, port)};
  if (!seen.http.empty()) {
    scenario::RequestSpec read = {.form = write.form,
                                  .text = "GET /versions",
                                  .match = R"(\d+)",
                                  .every = 500 * kMillisecond,
                                  .port = write.port};
    requests.versions += request_line("read", read, port) + run + "# " + log;
    requests.members =
        R"(# members = { http = "GET /members", jq = '.[] | select(.state == "alive") | .name', every = "1s" })"
        "\n";
  } else if (is_one_process) {  // All nodes share one log, so `read` has to inspect the packets.
    requests.versions += "read = { wire = 'v(\\d+)' }\n" + run;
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

DraftedRequests tried_requests(const scenario::ProgramConfig& programs, const drafting::InitialProbe& seen,
                               std::uint16_t port, const TryRequests& why_not, bool is_evaluated_anyway) {
  const drafting::Suggestions suggested =
      seen.talks ? drafting::suggest_requests(programs, seen, runner::interrupted) : drafting::Suggestions();
  if (runner::interrupted()) throw runner::Interrupted();
  DraftedRequests requests = guessed_requests(seen, port);
  requests.headers = headers_line(suggested);
  const auto remark = [&](const std::string& sentence) {
    requests.remarks += sentence + '\n';
    return "# " + capitalized(sentence) + ".\n";
  };
  if (suggested.needs_credentials) remark("the server asks for credentials; give them in \"headers\"");

  std::vector<TriedLines> all;
  all.reserve(suggested.members.size());
  for (const auto& [members, identity] : suggested.members)
    all.push_back(
        {(identity ? request_line("identity", *identity, port) : "") + request_line("members", members, port),
         identity.has_value(), !members.gone.empty()});
  bool has_members = false;
  if (!all.empty()) {
    const TriedLines result = first_that_works(all, [&](const std::string& lines) {
      return why_not({.headers = requests.headers, .members = lines}, kKillAndRestart);
    });
    has_members = result.trouble.why.empty() || result.shows_a_bug();
    requests.members =
        result.trouble.why.empty()
            ? remark(result.trouble.why_cut_short.empty()
                         ? "\"members\" works: it followed the death of one node and the restart of another"
                         : "\"members\" is untested: " + result.trouble.why_cut_short) +
                  result.lines
            : remark(
                  "\"members\" did not follow the death of one node and the restart of another, so either it "
                  "is wrong or the server has a bug: " +
                  result.trouble.why) +
                  (has_members ? result.lines : as_comments(result.lines));
    if (!result.trouble.why.empty() && !result.has_identity)
      requests.members += remark(
          "if peers take a restarted node for a new member, \"identity\" tells its incarnations apart");
  } else if (seen.talks) {
    requests.members.insert(0, remark("no log and no answer showed \"members\" in a run with a kill"));
  }

  if (!has_members && !suggested.after_kill.empty()) {
    std::string lines = "after node 2 was killed, the others logged:\n";
    for (const std::string& line : suggested.after_kill) lines += "  " + printable(line) + '\n';
    requests.remarks += lines;
    requests.members += as_comments(capitalized(lines));
  }

  all.clear();
  for (const auto& [write, read] : suggested.versions)
    all.push_back({request_line("write", write, port) + request_line("read", read, port)});
  all.push_back({requests.versions});
  const TriedLines result = first_that_works(all, [&](const std::string& lines) {
    return why_not({.headers = requests.headers, .versions = lines, .members = requests.members}, "");
  });
  const std::string& why_cut_short = result.trouble.why_cut_short;
  const bool works = result.trouble.why.empty() && why_cut_short.empty();
  requests.do_writes_spread = works;
  std::string said = remark(
      works                   ? "\"write\" and \"read\" work: without faults, every write reached every node"
      : why_cut_short.empty() ? "\"write\" and \"read\" are guesses, and did not work: " + result.trouble.why
                              : "\"write\" and \"read\" are untested: " + why_cut_short);
  const bool has_more = has_members || is_evaluated_anyway;
  if (!works && !has_more) said += remark("nothing is checked yet: fix them, or write \"members\"");
  requests.versions = said + (works ? result.lines : as_comments(result.lines));
  constexpr std::string_view kRestartOfAll =
      "[[fault]]\nkind = 'kill'\nnodes = '*'\nat = '5500ms'\nrestart_after = '1s'\n";
  if (works &&
      (!result.trouble.has_changed_files ||
       why_not({.headers = requests.headers, .versions = result.lines}, kRestartOfAll).seems_in_memory))
    requests.versions +=
        "durable = false   # nothing shows that it stores its writes, so it keeps them in memory\n";
  if (!works && !has_more)
    requests.versions += "write = false   # replace these two lines with your requests\nread = false\n";
  return requests;
}

}  // namespace hearsay::discovery
