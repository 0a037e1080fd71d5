#include <fmt/format.h>

#include <vector>

#include "base/bytes.hpp"
#include "faults/kinds.hpp"
#include "faults/window.hpp"

namespace hearsay::faults {
namespace {

/// The fault `hold`: delays each message until the fault's window closes.
class Hold final : public MessageFault {
 public:
  explicit Hold(const Context& context) : window_(context.rule.window) {}

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId, Effects&) override {
    for (std::size_t i = 0; i < batch.size(); ++i)
      if (eligible[i] != 0)
        batch.delay()[i] += static_cast<std::uint32_t>(window_.change_after(batch.at()[i]) - batch.at()[i]);
    return sum_of_bytes(eligible);
  }

  bool delays() const override { return true; }

 private:
  Window window_;
};

std::vector<scenario::ParameterConflict> check_hold(const scenario::Fault& rule) {
  if (rule.window.length != kNever) return {};
  return {{"", "needs \"for\" or \"until\": its messages are released when it ends", "\"for\" or \"until\""}};
}

std::vector<FaultGenerator> generators_of_hold() {
  return {{.name = "old news",
           .noun = "a hold",
           .keys =
               [](const RandomSource& random, const GeneratorContext& context) {
                 return fmt::format("from = {}\nlimit = {}", context.focus,
                                    random.one_of("limit", {1, 2, 4, 8, 16}));
               },
           .fits = has_servers,
           .weight = 2,
           .is_simple = true},
          {.name = "held connection",
           .noun = "a held connection",
           .keys =
               [](const RandomSource& random, const GeneratorContext& context) {
                 const std::vector<NodeId> pair = context.order(random);
                 const std::uint64_t sender = random.number("sender", 0, 1);
                 return fmt::format("from = {}\nto = {}\nopened_by = {}", pair[sender], pair[1 - sender],
                                    pair[random.number("opener", 0, 1)]);
               },
           .fits = has_servers}};
}

}  // namespace

Kind hold() {
  return {.known = {.declaration = {.name = "hold",
                                    .summary = "holds messages back, and releases them when it ends. A held "
                                               "TCP packet also blocks the later ones of its connection",
                                    .parameters = {},
                                    .worlds = "programs"},
                    .on_messages = true,
                    .lasting = true,
                    .check = check_hold,
                    .effect = Effect::delays},
          .generators = generators_of_hold(),

          .longest_delay = [](const scenario::Fault& rule) -> LongestDuration {
            return {rule.spread ? rule.spread->earliest.length + rule.spread->length : rule.window.length};
          },
          .delay_keys = {"for", "until"},
          .why_unsupported = "for a built-in protocol, use \"delay\" or \"reorder\"",
          .blocks = true,
          .instruction = "Hold back the messages",
          .narration = "the network holds back the messages",
          .on_messages = new_fault<Hold>};
}

}  // namespace hearsay::faults
