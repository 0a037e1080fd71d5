#pragma once

#include <string>
#include <vector>

#include "measure/event.hpp"
#include "run/observer.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::questions {

/// Records the events of a small run, and tells them in sentences.
class Chronicle final : public run::Observer, private measure::EventSink {
 public:
  measure::EventSink* events() override { return this; }

  /// One line for each event. If there are many events, only those of `version` count, unless it is 0.
  std::vector<std::string> story(const scenario::Scenario& scenario, Version version) const;

 private:
  void happened(const measure::Event& event) override;
  void reached(Tick) override {}

  std::string sentence(const measure::Event& event, const scenario::Scenario& scenario) const;
  std::string fate_of(const measure::Event& sent, const scenario::Scenario& scenario) const;

  std::vector<measure::Event> events_;
};

}  // namespace hearsay::questions
