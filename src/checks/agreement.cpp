// Checks that nodes agree at the end of a run. All running nodes that get the same `agree` request must
// return the same set of matches of its pattern.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "checks/check.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/time_to_hold.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

/// A group of nodes that get the same `agree` request, and so must agree with each other. `first_` is its
/// lowest node.
class AgreementGroup {
 public:
  AgreementGroup(const history::History& history, NodeId first) : history_(history), first_(first) {}

  void observe(const history::HistoryEvent& record) {
    const auto* round = std::get_if<history::Round>(&record);
    if (const auto* said = std::get_if<history::AgreementReply>(&record); said != nullptr && has(said->node))
      matches_[said->node] = said->matches;
    else if (const auto* change = history::going_down(record))
      matches_.erase(change->node);
    else if (history::enters(record, history::Phase::wait) || (round != nullptr && !round->is_settling))
      matches_.clear();
    else
      return;
    are_alike_ = std::ranges::all_of(
        matches_, [this](const auto& each) { return each.second == matches_.begin()->second; });
  }

  bool is_correct() const {
    for (NodeId node = 0; node < history_.nodes(); ++node)
      if (has(node) && history_.is_up(node) && !matches_.contains(node)) return false;
    return are_alike_ && !are_all_empty();
  }

  bool are_alike() const { return are_alike_; }
  bool has_responses() const { return !matches_.empty(); }
  bool are_all_empty() const { return has_responses() && are_alike_ && matches_.begin()->second.empty(); }

  void conclude(metrics::ProgramResult& run_result) const {
    if (are_alike_) return;
    std::map<std::string, std::vector<NodeId>> nodes_by_match;
    for (const auto& [node, matches] : matches_)
      for (const std::string& match : matches) nodes_by_match[match].push_back(node);
    std::erase_if(nodes_by_match, [this](const auto& each) { return each.second.size() == matches_.size(); });
    // The matches that only some nodes return, grouped by their first word. Each group gives one finding. A
    // match of a single word is only a value, so all such matches share one group.
    std::map<std::string, NodesByMatch> topics;
    for (const auto& [match, nodes] : nodes_by_match) {
      const std::vector<std::string> words = words_of(match);
      topics[words.size() > 1 ? words.front() : ""][match] = nodes;
    }
    for (const auto& [word, topic] : topics) {
      metrics::Finding finding = difference(topic);
      finding.counts_as = std::to_string(first_);
      if (const std::optional<NodeId> node = joiner_missing_data(topic)) {
        finding.text = fmt::format("node {} {}, and lacks what is older: {}", *node,
                                   history_.lifecycles().of(*node).join_reason, finding.text);
        finding.kind = kNoCatchUp;
        run_result.add(kBehind, std::move(finding));
      } else {
        run_result.add(kDisagreements, std::move(finding));
      }
    }
  }

 private:
  // For each match that some node is missing: the nodes that return it.
  using NodesByMatch = std::map<std::string, std::vector<NodeId>>;

  bool has(NodeId node) const { return history_.node_requirements(node).agrees_with == first_; }

  /// Splits a match into words, after replacing the parts that vary between runs, such as numbers. Returns at
  /// least one word.
  static std::vector<std::string> words_of(const std::string& match) {
    static const scenario::Pattern word(R"(\S[^ =:]*[ =:]*)");
    const std::string mask = masked(match);
    const std::vector<std::string_view> words = word.all_in(mask);
    return words.empty() ? std::vector<std::string>{""}
                         : std::vector<std::string>(words.begin(), words.end());
  }

  /// Returns the words with which all disputed matches begin. They distinguish the finding in its signature.
  static std::string mark_of(const NodesByMatch& nodes_by_match) {
    std::vector<std::string> common = words_of(nodes_by_match.begin()->first);
    for (const auto& [match, nodes] : nodes_by_match)
      common.erase(std::ranges::mismatch(common, words_of(match)).in1, common.end());
    return std::string(trimmed(fmt::format("{}", fmt::join(common, ""))));
  }

  /// Partitions the nodes by which of the disputed matches they return.
  std::vector<std::vector<NodeId>> sides(const NodesByMatch& nodes_by_match) const {
    std::map<std::set<std::string>, std::vector<NodeId>> by_response;
    for (auto [node, matches] : matches_) {
      std::erase_if(matches, [&](const std::string& match) { return !nodes_by_match.contains(match); });
      by_response[matches].push_back(node);
    }
    std::vector<std::vector<NodeId>> all;
    all.reserve(by_response.size());
    for (const auto& [answer, nodes] : by_response) all.push_back(nodes);
    return all;
  }

  std::vector<NodeId> all_but(const std::vector<NodeId>& nodes) const {
    std::vector<NodeId> others;
    for (const auto& [node, matches] : matches_)
      if (!std::ranges::binary_search(nodes, node)) others.push_back(node);
    return others;
  }

  metrics::Finding difference(const NodesByMatch& nodes_by_match) const {
    constexpr std::size_t kMaxShown = 4;
    std::vector<std::string> parts;
    NodeId odd = kInitiator;

    for (const auto& [match, nodes] : nodes_by_match) {
      if (parts.size() == kMaxShown) break;
      const std::vector<NodeId> others = all_but(nodes);
      const bool is_rare = nodes.size() <= others.size();
      const std::vector<NodeId>& few = is_rare ? nodes : others;
      if (parts.empty()) odd = few.front();
      parts.push_back(fmt::format("{}{} {}{} {}", is_rare ? "only " : "", nodes_in_words(few),
                                  is_rare ? "give" : "lack", few.size() == 1 ? "s" : "",
                                  quoted_output(match)));
    }
    if (nodes_by_match.size() > parts.size())
      parts.push_back(fmt::format("they differ in {} more", nodes_by_match.size() - parts.size()));
    return {.text = fmt::format("nodes do not agree at the end: {}", fmt::join(parts, "; ")),
            .kind = {"disagrees", "all nodes should eventually give the same answer to \"agree\""},
            .node = odd,
            .at = history_.phase().at,
            .scope = {{metrics::Symptom::missing_data}, sides(nodes_by_match)},
            .mark = mark_of(nodes_by_match)};
  }

  /// Returns a node that joined late, if only such nodes are missing a match, and an older member returns
  /// each missing match. The disagreement then only warns.
  std::optional<NodeId> joiner_missing_data(const NodesByMatch& nodes_by_match) const {
    const auto is_new = [this](NodeId node) {
      return history_.lifecycles().of(node).may_miss_earlier_writes;
    };
    for (const auto& [match, nodes] : nodes_by_match)
      for (const NodeId node : all_but(nodes)) {
        const auto is_older = [&](NodeId giver) {
          return !is_new(giver) ||
                 history_.lifecycles().of(giver).started < history_.lifecycles().of(node).started;
        };
        if (!is_new(node) || std::ranges::none_of(nodes, is_older)) return {};
      }
    return all_but(nodes_by_match.begin()->second).front();
  }

  const history::History& history_;
  NodeId first_;
  // By node: the matches in the latest response of its current incarnation.
  std::map<NodeId, std::set<std::string>> matches_;
  bool are_alike_ = true;
};

class Agreement final : public Check {
 public:
  explicit Agreement(const Context& context) : Check(context), time_(context) {
    for (NodeId node = 0; node < history_.nodes(); ++node)
      if (history_.node_requirements(node).agrees_with == node)
        agreement_groups_.emplace_back(history_, node);
  }

  void observe(const history::HistoryEvent& record) override {
    for (AgreementGroup& agreement_group : agreement_groups_) agreement_group.observe(record);
    time_.observe(record);
    if (const auto* reply = std::get_if<history::AgreementReply>(&record))
      time_.take_sample(reply->at, !std::ranges::all_of(agreement_groups_, &AgreementGroup::are_alike),
                        std::ranges::all_of(agreement_groups_, &AgreementGroup::is_correct));
  }

  /// Lets the run end once the nodes of each group agree. While `History::needs_state` is false, nodes need
  /// not be queried, so the check counts as satisfied. They must be queried only after the faults, or to end
  /// a tolerance.
  Tick settles() const override {
    if (!history_.needs_state()) return 0;
    return std::ranges::all_of(agreement_groups_, &AgreementGroup::is_correct) ? 0 : kNever;
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    if (std::ranges::none_of(agreement_groups_, &AgreementGroup::has_responses))
      run_result.cannot_evaluate(kDisagreements, "no node that is up answered \"agree\"");
    if (std::ranges::any_of(agreement_groups_, &AgreementGroup::are_all_empty))
      run_result.cannot_evaluate(kDisagreements, "all answers to \"agree\" are empty");
    for (const AgreementGroup& agreement_group : agreement_groups_) agreement_group.conclude(run_result);
    time_.measure(kAgreementTime, run_result);
  }

 private:
  std::vector<AgreementGroup> agreement_groups_;
  TimeToHold time_;
};

}  // namespace

Kind agreement() {
  return {.name = "agreement",
          .metrics = {{.name = kDisagreements,
                       .meaning =
                           "1 if nodes that are up give different answers to \"agree\" at the end of the run",
                       .plain = "all nodes give the same answer",
                       .may_recover = true,
                       .title = "Nodes do not agree",
                       .is_symptom = true,
                       .state = MetricSpec::State::asked},
                      time_to_hold(kAgreementTime,
                                   "the longest time from the end of a fault until all nodes give the same "
                                   "answer to \"agree\" for good",
                                   "time to agree")},
          .applies =
              [](const scenario::Scenario& scenario) {
                return scenario.programs.server && scenario.programs.server->agree;
              },
          .needs = "this needs a server with \"agree\" in [nodes]",
          .make = make<Agreement>,
          .subject = "agreement",
          .request = "agree"};
}

}  // namespace hearsay::checks
