// A node must keep running. This check also reports the mistakes that clients and transports saw by
// themselves.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "base/shown.hpp"
#include "checks/changes.hpp"
#include "checks/check.hpp"
#include "checks/flaws.hpp"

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
    if (const auto* change = std::get_if<history::NodeChange>(&record);
        change != nullptr && !change->how.empty())
      add(finding_of(*change));
    const auto* operation = std::get_if<history::Operation>(&record);
    if (operation != nullptr && operation->result == history::Operation::Result::open &&
        history_.is_virtual())
      last_.erase(operation->node);  // the request is a likelier reason now
  }

  void conclude(measure::Programs& found) const override {
    found.measure(kCrashes);
    found.findings.insert(found.findings.end(), findings_.begin(), findings_.end());
    for (const measure::Finding& finding : of_power_) warn_of_power(context_, finding.node, finding, found);
    for (const measure::Finding& finding : of_outsiders_)
      warn_of_outsider(context_, finding.node, finding, found);
    for (measure::Finding finding : of_joins_) {
      finding.text +=
          ". It was joining while faults took its packets, so Hearsay started it again after them";
      finding.flaw = {"gives-up-joining", "a node should try again to join"};
      warn(context_, kOutsiders, finding, found);
    }
  }

 private:
  /// The last message that a node got. If the node crashes, that message may be the reason.
  struct Last {
    NodeId from = 0;
    std::string line = {};
    Tick at = 0;
    bool is_again = false;
  };

  /// Some servers exit on purpose if their name is taken, their files are damaged, or nobody answers their
  /// join.
  void add(const measure::Finding& finding) {
    const std::string& kind = finding.flaw.kind;
    if (finding.node == kInitiator ||
        (kind != kCrash.kind && kind != kNoRestart.kind && kind != kReadUnanswered.kind))
      return findings_.push_back(finding);
    const history::Lives::Life& life = history_.lives().of(finding.node);
    (!life.losses.empty()    ? of_power_
     : life.has_given_in     ? of_joins_
     : life.may_stay_outside ? of_outsiders_
                             : findings_)
        .push_back(finding);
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
        .figure = std::string(kCrashes)};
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
  std::vector<measure::Finding> findings_;
  std::vector<measure::Finding> of_power_;
  std::vector<measure::Finding> of_outsiders_;
  std::vector<measure::Finding> of_joins_;
};

}  // namespace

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
