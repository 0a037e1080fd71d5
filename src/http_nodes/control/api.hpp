#pragma once

// The control interface of a running cluster: what can be queried and changed over HTTP.
//
//   GET    /status                 the current state of the cluster
//   GET    /metrics                the same for Prometheus (OpenMetrics)
//   GET    /scenario               a scenario that reproduces what was done so far
//   GET    /kinds                  the kinds of fault, with their parameters
//   GET    /faults                 the faults as written, with their hit counts so far
//   POST   /faults                 adds a fault; without `at`, it opens now
//   PATCH  /faults/NAME            changes the keys that are given
//   DELETE /faults/NAME            ends the fault, and undoes what it did to nodes
//   POST   /faults:replace         replaces all faults atomically by {"faults": […]}
//   POST   /nodes/ID/kill          {"state": "wipe" | "keep"}; likewise restart, pause and resume
//   POST   /publish                makes the initiator publish its next version now
//
// A fault is written with the keys of a scenario's [[fault]], and passes the same checks. Times count from
// the start of the run. A request takes effect completely or not at all. HEAD is answered like GET.

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "http_nodes/control/controlled.hpp"
#include "http_nodes/control/guard.hpp"
#include "http_nodes/control/history.hpp"
#include "http_nodes/control/request.hpp"
#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::control {

/// The most bytes that the body of a request may have.
inline constexpr std::size_t kMaxBody = 1 << 20;

class Api {
 public:
  /// `scenario` is what the cluster runs. `known` has the kinds of fault that requests may add. `cluster`
  /// must outlive this object.
  Api(const scenario::Scenario& scenario, const scenario::Registry& known, std::string token,
      ControlledCluster& cluster);

  Response answer(const Request& request);

  /// Records the latest fault hits for GET /scenario. Call this each time the cluster has processed events.
  void note_step(Tick now) {
    if (history_.needs_hits()) history_.count_hits(cluster_.fault_hits(), now);
  }

  /// Returns an error response if the request has a wrong host, origin or token, and otherwise nothing.
  std::optional<Response> refusal(const Request& request) const { return refusal_of(request, token_); }

 private:
  Response route(const Request& request);
  Response status();
  Response kinds() const;
  Response metrics();
  Response as_scenario();
  Response faults();
  Response add_fault(std::string_view body);
  Response change_fault(std::string_view name, std::string_view body);
  Response remove_fault(std::string_view name);
  Response replace_faults(std::string_view body);
  Response act_on_node(std::string_view id, std::string_view verb, std::string_view body);
  Response publish(std::string_view body);

  void install_rules(scenario::Array rules, Tick now);
  std::size_t find(std::string_view name) const;
  void refuse_taken_name(const scenario::Table& rule, std::size_t own) const;

  scenario::Scenario scenario_;
  scenario::Registry known_;
  std::string token_;
  ControlledCluster& cluster_;
  scenario::Array rules_;  // The current faults, as the user wrote them.
  ControlHistory history_;
};

}  // namespace hearsay::control
