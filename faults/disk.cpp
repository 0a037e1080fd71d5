// The fault `disk`: delays the writes and syncs on the disks of servers, or lets them fail.
// host/syscalls/disk_faults.cpp carries it out.

#include <fmt/format.h>

#include <string>

#include "faults/lasting.hpp"
#include "faults/traits.hpp"

namespace hearsay::faults {
namespace {

DiskFault disk_fault_of(const Context& context) {
  const scenario::Fault& rule = context.rule;
  DiskFault fault = {.name = rule.name, .key = context.key, .probability = rule.get<double>("probability")};
  if (rule.has("error"))
    fault.error = rule.is("error", "full") ? DiskFault::Error::full : DiskFault::Error::io;
  if (rule.has("delay")) fault.delay.emplace(rule.get<DurationModel>("delay"));
  if (!rule.is("calls", "all"))
    fault.calls = rule.is("calls", "write") ? DiskFault::Calls::writes : DiskFault::Calls::syncs;
  if (rule.has("path")) fault.path = rule.get<std::string>("path");
  return fault;
}

class FaultyDisk final : public LastingFault {
 public:
  explicit FaultyDisk(const Context& context) : LastingFault(context), fault_(disk_fault_of(context)) {}

  bool is_off() const override {
    return fault_.probability == 0 ||
           (fault_.error == DiskFault::Error::none && (!fault_.delay || fault_.delay->max() == 0));
  }

 private:
  void begin(NodeId node, NodeControl& control) override { control.set_disk_fault(node, fault_, true); }
  void end(NodeId node, NodeControl& control) override { control.set_disk_fault(node, fault_, false); }

  DiskFault fault_;
};

std::vector<scenario::ParameterConflict> check_disk(const scenario::Fault& rule) {
  if (const auto* const path = rule.find<std::string>("path"); path != nullptr && path->contains('{'))
    return {{"path", R"(has no placeholders: give the end of the path, such as "journal")", "no braces"}};
  if (rule.has("error") || rule.has("delay")) return {};
  return {{"", R"(needs "error", "delay" or both)", R"("error" or "delay")"}};
}

scenario::FaultTraits traits_of_disk(const scenario::Fault& rule) {
  scenario::FaultTraits traits = usual_traits(rule);
  traits.fails_calls = rule.has("error");
  return traits;
}

Templates templates_of_disk(const scenario::Fault& rule) {
  const bool has_only_writes = rule.is("calls", "write") ||
                               (rule.is("calls", "all") && rule.says("error", "full") && !rule.has("delay"));
  const std::string calls =
      fmt::format("{}the {}{} on {{nodes}}", rule.get<double>("probability") < 1 ? "{probability} of " : "",
                  has_only_writes            ? "writes"
                  : rule.is("calls", "sync") ? "syncs"
                                             : "writes and syncs",
                  rule.has("path") ? " of {path}" : "");
  const std::string effect = fmt::format("{}{}{}", rule.has("delay") ? "take {delay} each" : "",
                                         rule.has("delay") && rule.has("error") ? " and " : "",
                                         !rule.has("error")         ? ""
                                         : rule.is("error", "full") ? "find the disk full (ENOSPC)"
                                                                    : "fail with an I/O error (EIO)");
  return {fmt::format("Let {} {}", calls, effect), fmt::format("{} {}", calls, effect)};
}

FaultGenerator generator_of_disk(std::string_view name, std::string_view noun,
                                 decltype(FaultGenerator::keys) keys) {
  return {.name = name, .noun = noun, .keys = keys, .min_nodes = 1, .needs = metrics::Activity::writes_files};
}

std::vector<FaultGenerator> generators_of_disk() {
  return {generator_of_disk("full disk", "a full disk",
                            [](const RandomSource& random, const GeneratorContext& context) {
                              return "error = \"full\"\n" + context.some(random);
                            }),
          generator_of_disk("disk errors", "disk errors",
                            [](const RandomSource& random, const GeneratorContext& context) {
                              return fmt::format(
                                  "error = \"io\"\n{}\n{}", context.one(),
                                  random.one_of("which", {"", "calls = \"sync\"", "probability = \"25%\""}));
                            }),
          generator_of_disk("slow disk", "a slow disk",
                            [](const RandomSource& random, const GeneratorContext& context) {
                              return fmt::format("delay = \"{}\"\n{}",
                                                 random.one_of("delay", {"20ms", "200ms", "2s", "10s"}),
                                                 context.some(random));
                            })};
}

}  // namespace

Kind disk() {
  return {
      .known = {.declaration =
                    {.name = "disk",
                     .summary = "delays the writes and syncs on a server's disk, or lets them fail",
                     .parameters = {{"nodes", ParameterType::nodes, "*",
                                     "which nodes; a random choice is made anew each time the fault starts"},
                                    {"error",
                                     ParameterType::choice,
                                     "none",
                                     "full: a write that enlarges a file is short once, and then fails with "
                                     "ENOSPC; io: writes and syncs fail with EIO",
                                     {"full", "io"}},
                                    {"delay", ParameterType::duration_range, "none",
                                     "how long each call takes; only the calling thread waits"},
                                    {"probability", ParameterType::share, "100%", "for each call"},
                                    Parameter::choice("calls", {"all", "write", "sync"},
                                                      "which calls it hits"),
                                    {"path", ParameterType::glob, "none", "which files it hits; none: all"}},
                     .worlds = "servers"},
                .on_messages = false,
                .lasting = true,
                .check = check_disk,
                .effect = Effect::hinders_disks,
                .traits = traits_of_disk},
      .generators = generators_of_disk(),
      .milder = {{"probability", 1.0}},
      .why_unsupported = "Hearsay sees all system calls only of servers",
      .templates_of = templates_of_disk,
      .implied_keys = {"error", "calls"},
      .on_nodes = new_fault<FaultyDisk>};
}

}  // namespace hearsay::faults
