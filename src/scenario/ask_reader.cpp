#include "scenario/ask_reader.hpp"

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

constexpr std::string_view kAnAsk = R"(a table, such as { run = "COMMAND" } or { http = "GET /path" })";

/// Reads one request, such as `write` or an action.
class AskReader {
 public:
  AskReader(std::string_view key, Node& node, Fields& nodes, std::vector<Problem>& problems,
            bool is_effect = false)
      : key_(key),
        nodes_(nodes),
        is_effect_(is_effect),
        table_(std::get<Table>(node.value)),
        problems_(problems),
        fields_(table_, node.where, fmt::format(" in {} of [nodes]", quote(key)), problems) {
    ask_.where = node.where;
  }

  Ask read() {
    const std::size_t before = problems_.size();
    const int forms = read_form();
    read_details();
    fields_.finish();
    if (problems_.size() > before) return ask_;
    if (forms == 1)
      check();
    else
      report(fmt::format("must have {}one of {}", forms > 1 ? "only " : "", listed(forms_, "and")));
    return ask_;
  }

 private:
  std::string_view kind() const { return is_effect_ ? "effect" : key_.substr(0, key_.find('.')); }

  /// Reads a key if this kind of request has it.
  template <typename T, typename Into>
  bool read_own(const TypedKey<T>& key, Into& into) {
    return key.is_in(kind()) && fields_.read(key, into);
  }

  bool watches() const { return key_ == "read" || key_ == "members"; }
  bool is_invariant() const { return key_.starts_with("invariants."); }
  bool is_asked() const { return ask_.form != Ask::Form::log && ask_.form != Ask::Form::wire; }

  /// Returns how many forms are written.
  int read_form() {
    int written = 0;
    const auto form = [&](const TypedKey<std::string>& key, Ask::Form as) {
      if (key.is_in(kind())) forms_.push_back(key.name);
      if (!read_own(key, as == Ask::Form::log || as == Ask::Form::wire ? ask_.match : ask_.text)) return;
      ask_.form = as;
      ++written;
    };
    form(keys_.run, Ask::Form::run);
    form(keys_.http, Ask::Form::http);
    form(keys_.send, Ask::Form::send);
    form(keys_.input, Ask::Form::input);
    form(keys_.log, Ask::Form::log);
    form(keys_.wire, Ask::Form::wire);
    return written;
  }

  void read_details() {
    const std::string of_form = ask_.match;
    if (read_own(keys_.match, ask_.match) && ask_.form == Ask::Form::log && watches()) ask_.list = of_form;
    ask_.headers = read_headers(fields_, keys_.headers);
    read_own(keys_.jq, ask_.jq);
    if (std::string pointer; read_own(keys_.json, pointer)) ask_.json = pointer;
    read_own(keys_.until, ask_.until);
    read_own(keys_.body, ask_.body);
    read_own(keys_.port, ask_.port);
    read_own(keys_.gone, ask_.gone);
    read_own(keys_.names, ask_.names);
    if (std::string view; read_own(keys_.view, view)) ask_.is_partial = view == "partial";
    read_own(keys_.own, ask_.shows_own);
    read_own(keys_.every, ask_.every);
    read_own(keys_.always, ask_.is_always);
    read_own(keys_.role, ask_.role);
    read_bound();
    read_own(keys_.repeat, ask_.repeats);
    if (std::string on; read_own(keys_.on, on)) ask_.on_first = on == "first";
  }

  void read_within() {
    if (!keys_.within.is_in(kind()) || fields_.take(keys_.within) == nullptr) return;
    const Member* const knobs = nodes_.find("knobs");
    Bound bound;
    fields_.read_as(keys_.within,
                    bound_with(valid_values(nodes_), knobs == nullptr ? nullptr : knobs->node.as<Table>()),
                    bound);
    ask_.within = bound.time;
    ask_.text_of_within = std::move(bound.text);
  }

  void read_bound() {
    read_within();
    read_own(keys_.calm, ask_.calm);
    read_own(keys_.except, ask_.except);
    read_own(keys_.needs_all, ask_.needs_all);
    read_own(keys_.needs_any, ask_.needs_any);
    read_own(keys_.needs_quorum, ask_.needs_quorum);
    if (std::string severity; read_own(keys_.severity, severity)) ask_.only_warns = severity == "warn";
    Member* const effect = keys_.effect.is_in(kind()) ? fields_.take(keys_.effect) : nullptr;
    if (effect != nullptr && effect->node.as<Table>() == nullptr)
      fields_.refuse(*effect, mismatch(std::string(kAnAsk), effect->node));
    else if (effect != nullptr)
      ask_.effect = std::make_shared<Ask>(
          AskReader(fmt::format("{}.effect", key_), effect->node, nodes_, problems_, true).read());
  }

  void check() {
    refuse_unless("headers", ask_.form == Ask::Form::http, "is only for \"http\"");
    refuse_unless("json", is_asked() && ask_.form != Ask::Form::input,
                  R"(is only for "http", "run" and "send")");
    refuse_unless("jq", !ask_.json, R"(cannot be combined with "json": a filter can pick that part, too)");
    refuse_unless("until", is_asked(), "is not for \"log\" and \"wire\": they have no end");
    refuse_unless("until", !watches() || ask_.every != 0,
                  "needs \"every\": without it, Hearsay follows one endless answer");
    refuse_unless("gone", ask_.list.empty(),
                  "cannot be combined with \"log\" and \"match\": a node that a list lacks is gone");
    refuse_unless("names", !words_in_braces(ask_.names, false).empty(),
                  "needs a placeholder, such as {id+1}");
    refuse_unless("body", ask_.form == Ask::Form::http, "is only for \"http\"");
    refuse_unless("port", ask_.form == Ask::Form::http || ask_.form == Ask::Form::send,
                  "is only for \"http\" and \"send\"");
    refuse_unless("match", is_asked() || !ask_.list.empty(),
                  "is not needed: \"log\" and \"wire\" are patterns themselves");
    refuse_unless("every", is_asked(), "is not for \"log\" and \"wire\": they are followed all the time");
    refuse_unless("every", ask_.every >= kMillisecond, "must be at least 1ms");
    refuse_unless("gone", ask_.every == 0,
                  "cannot be combined with \"every\": a node that an answer lacks is gone");
    refuse_unless("own", ask_.every == 0,
                  "cannot be combined with \"every\": each answer is all that a node has");
    check_bound();
    if (is_effect_ && ask_.every == 0) ask_.every = (ask_.form == Ask::Form::run ? 500 : 100) * kMillisecond;
    if (ask_.form == Ask::Form::wire)
      ask_.shows_own = false;  // the write of a client never passes the network
    ask_.has_default_match = ask_.match.empty();
    if (ask_.match.empty() && (!ask_.jq.empty() || key_ == "identity")) {
      ask_.match = R"(^\s*(\S(?:.*\S)?))";
      ask_.needs_truth = !watches() && key_ != "agree";
      ask_.needs_only_truths = is_invariant();
    }
    if (key_ == "read" && ask_.match.empty()) ask_.match = R"(\d+)";
    ask_.takes_any_number = ask_.match == R"(\d+)" || ask_.match == R"((\d+))";
    if (key_ == "agree" && ask_.match.empty()) ask_.match = ".+";
    if (key_ == "agree" && ask_.every == 0) ask_.every = 5 * kSecond;
    if (is_invariant() && ask_.every == 0) ask_.every = ask_.is_always ? kSecond : 5 * kSecond;
    if ((is_invariant() || is_effect_ || key_.starts_with("roles.")) && ask_.match.empty() &&
        (ask_.form == Ask::Form::send || ask_.form == Ask::Form::input))
      report(R"(needs "match": only a pattern can tell a good answer to "send" or "stdin" from a bad one)");
    if (key_ == "login" && (ask_.form != Ask::Form::send || ask_.match.empty() || table_.members.size() != 2))
      report(R"(must have only "send" and "match"; requests of HTTP log in with "headers")");
    if (key_ != "members") return;
    if (ask_.match.empty())
      report(
          R"(needs "match": a pattern that finds the name or the address of each live node, such as '^(\S+) alive')");
    else if (ask_.every == 0 && ask_.gone.empty() && ask_.list.empty())
      report(
          is_asked()
              ? R"(needs "every", such as "500ms"; or "gone", if one endless answer tells each change)"
              : R"(needs "gone": a pattern for lines which say that a node is dead, such as 'failed: (\S+)'; or "match", if one line lists all members)");
  }

  void check_bound() {
    if (!is_invariant()) {
      for (const std::string_view key : {"effect", "severity", "calm"})
        refuse_unless(key, ask_.within != 0,
                      "needs \"within\": the time in which the action must succeed, such as \"5s\"");
      return;
    }
    refuse_unless("severity", ask_.within != 0 || ask_.is_always,
                  R"(needs "within", such as "20s", or always = true)");
    refuse_unless("except", ask_.is_always,
                  "needs always = true: other invariants need not hold during any fault");
    refuse_unless(
        "within", !ask_.is_always || !ask_.except.empty(),
        R"(cannot be combined with always = true, unless "except" names steps that may break the invariant)");
  }

  void refuse_unless(std::string_view key, bool is_right, const std::string& why) {
    if (const Member* member = table_.find(key); member != nullptr && !is_right) fields_.refuse(*member, why);
  }

  void report(const std::string& why) {
    problems_.push_back({ask_.where, fmt::format("{} in [nodes] {}", quote(key_), why)});
  }

  const RequestKeys& keys_ = declared<RequestKeys>();
  std::string_view key_;
  Fields& nodes_;
  bool is_effect_;
  Table& table_;
  std::vector<Problem>& problems_;
  Fields fields_;
  std::vector<std::string_view> forms_;
  Ask ask_;
};

}  // namespace

std::map<std::string, std::string> read_headers(Fields& fields, const DeclaredKey& key) {
  const Member* written = fields.take(key);
  if (written == nullptr) return {};
  static const Pattern name(R"(^[\w!#$%&'*+.^`|~-]+$)");
  const Table* table = written->node.as<Table>();
  const auto is_right = [](const Member& header) {
    const Text* value = header.node.as<Text>();
    return name.is_in(header.key) && value != nullptr &&
           value->text.find_first_of("\r\n") == std::string::npos;
  };
  std::map<std::string, std::string> headers;
  if (table == nullptr || !std::ranges::all_of(table->members, is_right))
    fields.refuse(*written, "must be " + key.allowed({}).text);
  else
    for (const Member& header : table->members) headers[header.key] = header.node.as<Text>()->text;
  return headers;
}

std::optional<Ask> read_ask(std::string_view key, Fields& nodes, std::vector<Problem>& problems) {
  Member* member = nodes.take(*declared<NodesKeys>().find(key));
  if (member == nullptr) return {};
  if (member->node.as<Table>() != nullptr) return AskReader(key, member->node, nodes, problems).read();
  nodes.refuse(*member, mismatch(std::string(kAnAsk), member->node));
  return {};
}

Asks read_asks(std::string_view noun, std::string_view example, Fields& nodes, std::string_view key,
               std::vector<Problem>& problems) {
  Member* all = nodes.take(*declared<NodesKeys>().find(key));
  if (all == nullptr) return {};
  Table* table = std::get_if<Table>(&all->node.value);
  if (table == nullptr) {
    nodes.refuse(*all, fmt::format(R"(must be a table of requests, such as {{ {} = {{ run = "COMMAND" }} }})",
                                   example));
    return {};
  }
  static const Pattern word(R"(^[A-Za-z][\w-]{0,63}$)");
  Asks asks;
  for (Member& each : table->members) {
    const auto refuse = [&](std::string_view why) {
      problems.push_back(
          {each.where, fmt::format("{} {} in [nodes.{}] {}", noun, quote(each.key), key, why)});
    };
    if (const bool* flag = each.node.as<bool>();
        flag != nullptr && (!*flag || (key == "actions" && each.key == "inherit")))
      continue;  // both are about the file that this one extends
    if (!word.is_in(each.key))
      refuse("must have a name of 1 to 64 letters, digits, - and _ that begins with a letter");
    else if (key == "actions" && each.key == kRemove)
      refuse("has a key of its own: write it in [nodes]");
    else if (each.node.as<Table>() == nullptr)
      refuse(mismatch(std::string(kAnAsk), each.node));
    else
      asks[each.key] = AskReader(fmt::format("{}.{}", key, each.key), each.node, nodes, problems).read();
  }
  return asks;
}

}  // namespace hearsay::scenario
