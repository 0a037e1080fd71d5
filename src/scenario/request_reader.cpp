#include "scenario/request_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "base/text.hpp"
#include "scenario/declared/nodes.hpp"
#include "scenario/declared/requests.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/values_reader.hpp"

namespace hearsay::scenario {
namespace {

constexpr std::string_view kARequest = R"(a table, such as { run = "COMMAND" } or { http = "GET /path" })";

/// Reads one request, such as `write` or an action.
class RequestReader {
 public:
  RequestReader(std::string_view key, Node& node, Fields& nodes, std::vector<InputProblem>& problems,
                bool is_effect = false)
      : key_(key),
        nodes_(nodes),
        is_effect_(is_effect),
        table_(std::get<Table>(node.value)),
        problems_(problems),
        fields_(table_, node.where, fmt::format(" in {} of [nodes]", quote(key)), problems) {
    request_.where = node.where;
  }

  RequestSpec read() {
    const std::size_t before = problems_.size();
    const int forms = read_form();
    read_details();
    fields_.finish();
    if (problems_.size() > before) return request_;
    if (forms == 1)
      check();
    else
      report(fmt::format("must have {}one of {}", forms > 1 ? "only " : "", listed(forms_, "and")));
    return request_;
  }

 private:
  std::string_view kind() const { return is_effect_ ? "effect" : key_.substr(0, key_.find('.')); }

  /// Reads `key` if it applies to this kind of request.
  template <typename T, typename Into>
  bool read_own(const TypedKey<T>& key, Into& into) {
    return key.is_in(kind()) && fields_.read(key, into);
  }

  // Whether the request observes the node's state throughout the run.
  bool watches() const { return key_ == "read" || key_ == "members"; }
  bool is_invariant() const { return key_.starts_with("invariants."); }
  // Whether Hearsay sends something, rather than passively following the log or the network.
  bool is_asked() const {
    return request_.form != RequestSpec::Form::log && request_.form != RequestSpec::Form::wire;
  }

  /// Reads the keys that select the form of the request, such as `run` or `http`. Returns how many of them
  /// are set.
  int read_form() {
    int written = 0;
    const auto form = [&](const TypedKey<std::string>& key, RequestSpec::Form as) {
      if (key.is_in(kind())) forms_.push_back(key.name);
      if (!read_own(key, as == RequestSpec::Form::log || as == RequestSpec::Form::wire ? request_.match
                                                                                       : request_.text))
        return;
      request_.form = as;
      ++written;
    };
    form(keys_.run, RequestSpec::Form::run);
    form(keys_.http, RequestSpec::Form::http);
    form(keys_.send, RequestSpec::Form::send);
    form(keys_.input, RequestSpec::Form::input);
    form(keys_.log, RequestSpec::Form::log);
    form(keys_.wire, RequestSpec::Form::wire);
    return written;
  }

  void read_details() {
    const std::string of_form = request_.match;
    if (read_own(keys_.match, request_.match) && request_.form == RequestSpec::Form::log && watches())
      request_.list = of_form;
    request_.headers = read_headers(fields_, keys_.headers);
    read_own(keys_.jq, request_.jq);
    if (std::string pointer; read_own(keys_.json, pointer)) request_.json = pointer;
    read_own(keys_.until, request_.until);
    read_own(keys_.body, request_.body);
    read_own(keys_.port, request_.port);
    read_own(keys_.gone, request_.gone);
    read_own(keys_.names, request_.names);
    if (std::string view; read_own(keys_.view, view)) request_.is_partial = view == "partial";
    read_own(keys_.shows_own_writes, request_.shows_own);
    read_own(keys_.every, request_.every);
    read_own(keys_.always, request_.is_always);
    read_own(keys_.role, request_.role);
    read_bound();
    read_own(keys_.repeat, request_.repeats);
    if (std::string on; read_own(keys_.on, on)) request_.on_first = on == "first";
  }

  void read_within() {
    if (!keys_.within.is_in(kind()) || fields_.take(keys_.within) == nullptr) return;
    const Member* const knobs = nodes_.find("knobs");
    Bound bound;
    fields_.read_as(keys_.within,
                    bound_with(valid_values(nodes_), knobs == nullptr ? Table() : knobs->node.table()),
                    bound);
    request_.within = bound.time;
    request_.text_of_within = std::move(bound.text);
  }

  void read_bound() {
    read_within();
    read_own(keys_.fault_free_time, request_.fault_free_time);
    read_own(keys_.except, request_.except);
    read_own(keys_.needs_all, request_.needs_all);
    read_own(keys_.needs_any, request_.needs_any);
    read_own(keys_.needs_quorum, request_.needs_quorum);
    if (std::string severity; read_own(keys_.severity, severity)) request_.only_warns = severity == "warn";
    Member* const effect = keys_.effect.is_in(kind()) ? fields_.take(keys_.effect) : nullptr;
    if (effect != nullptr && !effect->node.is<Table>())
      fields_.refuse(*effect, mismatch(std::string(kARequest), effect->node));
    else if (effect != nullptr)
      request_.effect = std::make_shared<RequestSpec>(
          RequestReader(fmt::format("{}.effect", key_), effect->node, nodes_, problems_, true).read());
  }

  // Validates the combination of keys, and fills in the defaults that depend on the kind of request.
  void check() {
    refuse_unless("headers", request_.form == RequestSpec::Form::http, "is only for \"http\"");
    refuse_unless("json", is_asked() && request_.form != RequestSpec::Form::input,
                  R"(is only for "http", "run" and "send")");
    refuse_unless("jq", !request_.json,
                  R"(cannot be combined with "json": a filter can pick that part, too)");
    refuse_unless("until", is_asked(), "is not for \"log\" and \"wire\": they have no end");
    refuse_unless("until", !watches() || request_.every != 0,
                  "needs \"every\": without it, Hearsay follows one endless answer");
    refuse_unless("gone", request_.list.empty(),
                  "cannot be combined with \"log\" and \"match\": a node that a list lacks is gone");
    refuse_unless("names", !words_in_braces(request_.names, false).empty(),
                  "needs a placeholder, such as {id+1}");
    refuse_unless("body", request_.form == RequestSpec::Form::http, "is only for \"http\"");
    refuse_unless("port",
                  request_.form == RequestSpec::Form::http || request_.form == RequestSpec::Form::send,
                  "is only for \"http\" and \"send\"");
    refuse_unless("match", is_asked() || !request_.list.empty(),
                  "is not needed: \"log\" and \"wire\" are patterns themselves");
    refuse_unless("every", is_asked(), "is not for \"log\" and \"wire\": they are followed all the time");
    refuse_unless("every", request_.every >= kMillisecond, "must be at least 1ms");
    refuse_unless("gone", request_.every == 0,
                  "cannot be combined with \"every\": a node that an answer lacks is gone");
    refuse_unless("own", request_.every == 0,
                  "cannot be combined with \"every\": each answer is all that a node has");
    refuse_unless("on", is_asked(), "is not for \"log\": a group with write = false makes no messages");
    check_bound();
    if (is_effect_ && request_.every == 0)
      request_.every = (request_.form == RequestSpec::Form::run ? 500 : 100) * kMillisecond;
    // The form `wire` watches the traffic that reaches a node. A client's write does not cross the simulated
    // network, so `wire` cannot show it on the node that accepted it.
    if (request_.form == RequestSpec::Form::wire) request_.shows_own = false;
    request_.has_default_match = request_.match.empty();
    if (request_.match.empty() && (!request_.jq.empty() || key_ == "identity")) {
      request_.match = R"(^\s*(\S(?:.*\S)?))";
      request_.needs_truth = !watches() && key_ != "agree";
      request_.needs_only_truths = is_invariant();
    }
    if (key_ == "read" && request_.match.empty()) request_.match = R"(\d+)";
    request_.takes_any_number = request_.match == R"(\d+)" || request_.match == R"((\d+))";
    if (key_ == "agree" && request_.match.empty()) request_.match = ".+";
    if (key_ == "agree" && request_.every == 0) request_.every = 5 * kSecond;
    if (is_invariant() && request_.every == 0) request_.every = request_.is_always ? kSecond : 5 * kSecond;
    if ((is_invariant() || is_effect_ || key_.starts_with("roles.")) && request_.match.empty() &&
        (request_.form == RequestSpec::Form::send || request_.form == RequestSpec::Form::input))
      report(R"(needs "match": only a pattern can tell a good answer to "send" or "stdin" from a bad one)");
    if (key_ == "login" &&
        (request_.form != RequestSpec::Form::send || request_.match.empty() || table_.members.size() != 2))
      report(R"(must have only "send" and "match"; requests of HTTP log in with "headers")");
    if (key_ != "members") return;
    if (request_.match.empty())
      report(
          R"(needs "match": a pattern that finds the name or the address of each live node, such as '^(\S+) alive')");
    else if (request_.every == 0 && request_.gone.empty() && request_.list.empty())
      report(
          is_asked()
              ? R"(needs "every", such as "500ms"; or "gone", if one endless answer tells each change)"
              : R"(needs "gone": a pattern for lines which say that a node is dead, such as 'failed: (\S+)'; or "match", if one line lists all members)");
  }

  void check_bound() {
    if (!is_invariant()) {
      for (const std::string_view key : {"effect", "severity", "calm"})
        refuse_unless(key, request_.within != 0,
                      "needs \"within\": the time in which the action must succeed, such as \"5s\"");
      return;
    }
    refuse_unless("severity", request_.within != 0 || request_.is_always,
                  R"(needs "within", such as "20s", or always = true)");
    refuse_unless("except", request_.is_always,
                  "needs always = true: other invariants need not hold during any fault");
    refuse_unless(
        "within", !request_.is_always || !request_.except.empty(),
        R"(cannot be combined with always = true, unless "except" names steps that may break the invariant)");
  }

  void refuse_unless(std::string_view key, bool is_valid, const std::string& why) {
    if (const Member* member = table_.find(key); member != nullptr && !is_valid) fields_.refuse(*member, why);
  }

  void report(const std::string& why) {
    problems_.push_back({request_.where, fmt::format("{} in [nodes] {}", quote(key_), why)});
  }

  const RequestKeys& keys_ = declared<RequestKeys>();
  std::string_view key_;
  Fields& nodes_;
  bool is_effect_;
  Table& table_;
  std::vector<InputProblem>& problems_;
  Fields fields_;
  std::vector<std::string_view> forms_;
  RequestSpec request_;
};

}  // namespace

std::map<std::string, std::string> read_headers(Fields& fields, const DeclaredKey& key) {
  const Member* written = fields.take(key);
  if (written == nullptr) return {};
  static const Pattern name(R"(^[\w!#$%&'*+.^`|~-]+$)");
  const auto table = written->node.as<Table>();
  const auto is_valid = [](const Member& header) {
    const auto value = header.node.as<Text>();
    return name.is_in(header.key) && value != nullptr &&
           value->text.find_first_of("\r\n") == std::string::npos;
  };
  std::map<std::string, std::string> headers;
  if (table == nullptr || !std::ranges::all_of(table->members, is_valid))
    fields.refuse(*written, "must be " + key.allowed({}).text);
  else
    for (const Member& header : table->members) headers[header.key] = header.node.text();
  return headers;
}

std::optional<RequestSpec> read_request(std::string_view key, Fields& nodes,
                                        std::vector<InputProblem>& problems) {
  Member* member = nodes.take(*declared<NodesKeys>().find(key));
  if (member == nullptr) return {};
  if (member->node.is<Table>()) return RequestReader(key, member->node, nodes, problems).read();
  nodes.refuse(*member, mismatch(std::string(kARequest), member->node));
  return {};
}

RequestSpecs read_requests(std::string_view noun, std::string_view example, Fields& nodes,
                           std::string_view key, std::vector<InputProblem>& problems) {
  Member* all = nodes.take(*declared<NodesKeys>().find(key));
  if (all == nullptr) return {};
  Table* table = std::get_if<Table>(&all->node.value);
  if (table == nullptr) {
    nodes.refuse(*all, fmt::format(R"(must be a table of requests, such as {{ {} = {{ run = "COMMAND" }} }})",
                                   example));
    return {};
  }
  static const Pattern word(R"(^[A-Za-z][\w-]{0,63}$)");
  RequestSpecs requests;
  for (Member& each : table->members) {
    const auto refuse = [&](std::string_view why) {
      problems.push_back(
          {each.where, fmt::format("{} {} in [nodes.{}] {}", noun, quote(each.key), key, why)});
    };
    if (const auto flag = each.node.as<bool>();
        // `NAME = false` and `inherit` only control the merge with the extended file.
        flag != nullptr && (!*flag || (key == "actions" && each.key == "inherit")))
      continue;
    if (!word.is_in(each.key))
      refuse("must have a name of 1 to 64 letters, digits, - and _ that begins with a letter");
    else if (key == "actions" && each.key == kRemove)
      refuse("has a key of its own: write it in [nodes]");
    else if (!each.node.is<Table>())
      refuse(mismatch(std::string(kARequest), each.node));
    else
      requests[each.key] =
          RequestReader(fmt::format("{}.{}", key, each.key), each.node, nodes, problems).read();
  }
  return requests;
}

}  // namespace hearsay::scenario
