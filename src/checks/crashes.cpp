// A node must keep running. This check also reports the mistakes that clients and transports saw by
// themselves.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "base/shown.hpp"
#include "checks/check.hpp"
#include "checks/crashes.hpp"
#include "checks/flaws.hpp"
#include "checks/signature.hpp"

namespace hearsay::checks {
namespace {

class Crashes final : public Check {
 public:
  explicit Crashes(const Context& context)
      : context_(context),
        history_(context.history),
        crash_within_(history_.is_virtual() ? 1 : 500 * kMillisecond) {}

  void observe(const history::Record& record) override {
    if (const auto* message = std::get_if<history::Message>(&record)) note(*message);
    if (const auto* finding = std::get_if<measure::Finding>(&record)) add(*finding);
    if (const auto* line = std::get_if<history::LogLine>(&record)) note(*line);
    if (const auto* change = std::get_if<history::NodeChange>(&record);
        change != nullptr && !change->how.empty() && !change->is_supervised_exit() &&
        !is_of_description(*change))
      add(finding_of(*change));
    const auto* operation = std::get_if<history::Operation>(&record);
    if (operation != nullptr && operation->result == history::Operation::Result::open &&
        history_.is_virtual())
      last_.erase(operation->node);  // the request is a likelier reason now
  }

 private:
  /// The last message that a node got. If the node crashes, that message may be the reason.
  struct Last {
    NodeId from = 0;
    std::string line = {};
    Tick at = 0;
    bool is_again = false;
  };

  /// What a node has logged in the last instant in which it logged anything.
  struct LastLines {
    Tick at = 0;
    std::vector<std::string> lines = {};
  };

  void note(const history::LogLine& line) {
    constexpr std::size_t kMostLines = 500;
    constexpr std::size_t kMostBytes = 300;
    LastLines& last = logged_[line.node];
    if (line.at - std::exchange(last.at, line.at) >= crash_within_ || last.lines.size() == kMostLines)
      last.lines.clear();
    last.lines.emplace_back(line.text.substr(0, kMostBytes));
  }

  /// The mark of a crash is the assertion or exception of its last second, or else how the node ended.
  void add(measure::Finding finding) {
    if (const LastLines& last = logged_[finding.node];
        finding.flaw.kind == kCrash.kind && finding.at - last.at < kSecond)
      if (std::string reason = reason_of_crash(last.lines); !reason.empty()) finding.mark = std::move(reason);
    context_.found.findings.push_back(std::move(finding));
  }

  /// A command that exits before its node was ever ready is wrong. The client tells that.
  bool is_of_description(const history::NodeChange& end) const {
    return !history_.has_formed() && !end.was_up && !end.is_fatal;
  }

  /// A repeated version is a likelier reason than a new one, so new ones do not replace it at once.
  void note(const history::Message& message) {
    if (message.line.empty()) return;
    Last& last = last_[message.to];
    const bool is_again =
        !message.told.empty() && history_.holdings().trail(message.told.back(), message.to).is_told_again;
    if (is_again || !last.is_again || message.at - last.at >= crash_within_)
      last = {message.from, std::string(message.line), message.at, is_again};
  }

  /// The text quotes the message that the node got just before, if there is one.
  measure::Finding finding_of(const history::NodeChange& crash) const {
    measure::Finding finding = {
        .text = fmt::format("node {} {} {}", crash.node, crash.how,
                            history_.has_begun() ? "at " + shown_time(crash.at) : "before clients began"),
        .flaw = crash.what == history::NodeChange::What::hung ? kHang : kCrash,
        .node = crash.node,
        .at = history_.has_begun() ? crash.at : 0,
        .log = crash.log,
        .figure = std::string(kCrashes),
        .scope = scope_of_end(history_, crash.node, crash.at, crash.is_fatal, crash.was_up),
        .mark = crash.how};
    if (const auto found = last_.find(crash.node);
        found != last_.end() && crash.at - found->second.at < crash_within_) {
      const Last& last = found->second;
      const nlohmann::json body = nlohmann::json::parse(last.line)["body"];
      finding.text +=
          fmt::format(", after node {} {} {}", last.from,
                      body.contains("in_reply_to") ? "answered it:" : "sent it", shown(body.dump()));
      finding.quoted = measure::Finding::Quoted{last.from, last.at};
    }
    finding.text += crash.last_words;
    return finding;
  }

  Context context_;
  const history::History& history_;
  Duration crash_within_;  // how long a node may take to crash after a message
  std::map<NodeId, Last> last_;
  std::map<NodeId, LastLines> logged_;
};

}  // namespace

/// A server may listen first, and then read its files.
measure::Scope scope_of_end(const history::History& history, NodeId node, Tick at, bool is_fatal,
                            bool was_up) {
  constexpr Duration kToRead = 10 * kSecond;
  measure::Scope scope = {{is_fatal ? measure::Symptom::crash : measure::Symptom::exit}};
  if (!was_up || at < history.lives().of(node).started + kToRead)
    scope.symptoms.push_back(measure::Symptom::failed_start);
  return scope;
}

Kind crashes() {
  return {
      .name = "crashes",
      .figures = {{.name = kCrashes,
                   .meaning = "nodes that ended, hung, did not answer in the end, or broke their protocol",
                   .gravity = 9,
                   .title = "Node {node} fails"}},
      .applies = [](const scenario::Scenario&) { return true; },
      .make = make<Crashes>};
}

}  // namespace hearsay::checks
