// The fault `http-error`: answers HTTP requests with an error status, as a proxy would.

#include <fmt/format.h>

#include <algorithm>

#include "faults/probability.hpp"
#include "faults/traits.hpp"

namespace hearsay::faults {
namespace {

class HttpError final : public ChanceFault {
 public:
  explicit HttpError(const Context& context)
      : ChanceFault(context),
        status_(static_cast<std::uint16_t>(context.rule.get<std::uint64_t>("status"))),
        delivers_request_(context.rule.is("what", "response")) {}

  void narrow(const MessageBatch& batch, std::uint64_t, const Effects&,
              std::span<std::uint8_t> eligible) override {
    if (batch.traffic().is_response) std::ranges::fill(eligible, 0);
  }

 private:
  void hit(MessageBatch& batch, MessageMask hits, FaultId id, Effects&) override {
    if (!delivers_request_) drop_messages(batch, hits, id);
    mark(batch, hits, delivers_request_ ? kUnanswered : kCut);
    for (std::size_t i = 0; i < hits.size(); ++i)
      if (hits[i] != 0) batch.set_error_status(i, status_);
  }

  std::uint16_t status_;
  bool delivers_request_;
};

scenario::FaultTraits traits_of_http_error(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  traits.spares_requests = traits.drops_responses = rule.says("what", "response");
  return traits;
}

Templates templates_of_http_error(const scenario::Fault& rule) {
  const std::string rest =
      fmt::format("the status {{status}}, {} delivery, to {{probability}} of the HTTP requests",
                  rule.is("what", "response") ? "after" : "without");
  return {"Return " + rest, "a proxy returns " + rest};
}

/// Draws only the statuses with which a proxy asks for a retry. A server may take any other one as final.
std::string drawn_http_error(const RandomSource& random, const GeneratorContext&) {
  const int status = random.one_of("status", {429, 502, 503, 504});
  const bool may_have_arrived = status == 502 || status == 504;
  return fmt::format("status = {}\n{}\n{}", status, random.one_in(2, "all") ? "" : random.probability(10, 70),
                     may_have_arrived && random.one_in(2, "delivered") ? "what = \"response\"" : "");
}

}  // namespace

Kind http_error() {
  return {
      .known = {.declaration = {.name = "http-error",
                                .summary = "answers HTTP/1 requests with an error status, as a proxy would",
                                .parameters = {Parameter::count("status", "503", {400, 599},
                                                                "the status that the sender gets"),
                                               {"probability", ParameterType::share, "100%",
                                                "for each request"},
                                               Parameter::choice(
                                                   "what", {"request", "response"},
                                                   "request: it is not delivered; response: the request is "
                                                   "delivered, and the error replaces its response")},
                                .worlds = "sim, live, servers"},
                .on_messages = true,
                .lasting = true,
                .ramps = {"probability"},
                .effect = Effect::resets,
                .traits = traits_of_http_error},
      .generators = {{.name = "error status",
                      .noun = "HTTP errors",
                      .keys = drawn_http_error,
                      .weight = 2,
                      .needs = metrics::Activity::sends_http_requests}},
      .milder = {{"what", "request"}},
      .target = TargetTraffic::requests,
      .why_unsupported = "other programs do not use HTTP",
      .templates_of = templates_of_http_error,
      .implied_keys = {"what"},
      .on_messages = new_fault<HttpError>};
}

}  // namespace hearsay::faults
