// The fault `idle-timeout`: a firewall forgets TCP connections that have been idle for too long.
//
// The fault hits only the first packet after such a pause. The network then drops all later packets of that
// connection by itself, even after the fault has ended, since a firewall never remembers a connection again.

#include <fmt/format.h>

#include "base/units.hpp"
#include "faults/fault.hpp"
#include "faults/traits.hpp"

namespace hearsay::faults {
namespace {

class IdleTimeout final : public MessageFault {
 public:
  explicit IdleTimeout(const Context& context)
      : after_(context.rule.get<Duration>("after")),
        marks_(context.rule.is("how", "reset") ? kForgotten | kRejected : kForgotten) {}

  void narrow(const MessageBatch& batch, std::uint64_t, const Effects&,
              std::span<std::uint8_t> eligible) override {
    if (batch.traffic().idle_time < after_) eligible[0] = 0;
  }

  std::uint64_t apply(MessageBatch& batch, MessageMask, FaultId id, Effects&) override {
    batch.dropped_by()[0] = id;
    batch.mark(0, marks_);
    return 1;
  }

 private:
  Duration after_;
  MessageMarks marks_;
};

scenario::FaultTraits traits_of_idle_timeout(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  traits.forgets_connections = true;
  return traits;
}

Templates templates_of_idle_timeout(const scenario::Fault& rule) {
  const std::string rest =
      fmt::format("each TCP connection that is idle for {{after}}, and {} all its later packets",
                  rule.is("how", "reset") ? "reject" : "silently drop");
  return {"Let a firewall forget " + rest, "a firewall is set to forget " + rest};
}

}  // namespace

Kind idle_timeout() {
  return {
      .known = {.declaration =
                    {.name = "idle-timeout",
                     .summary = "lets a firewall forget idle TCP connections. A forgotten one stays broken "
                                "after the fault ends",
                     .parameters = {Parameter::duration("after", "", {1},
                                                        "the idle time; keepalive packets count as traffic"),
                                    Parameter::choice(
                                        "how", {"drop", "reset"},
                                        "drop: later packets vanish; reset: their sender gets a reset")},
                     .worlds = "servers"},
                .on_messages = true,
                .lasting = true,
                .effect = Effect::resets,
                .traits = traits_of_idle_timeout},
      .generators = {{.name = "idle firewall",
                      .noun = "a firewall that forgets idle connections",
                      .keys =
                          [](const RandomSource& random, const GeneratorContext&) {
                            return fmt::format("after = \"{}\"\n{}", format_duration(kIdleTime),
                                               random.one_in(4, "how") ? "how = \"reset\"" : "");
                          },
                      .place = FaultGenerator::Position::between_rare_writes,
                      .needs = metrics::Activity::keeps_connections_open}},
      .target = TargetTraffic::tcp,
      .why_unsupported = "other nodes keep no connections through the network",
      .templates_of = templates_of_idle_timeout,
      .implied_keys = {"how"},
      .on_messages = new_fault<IdleTimeout>};
}

}  // namespace hearsay::faults
