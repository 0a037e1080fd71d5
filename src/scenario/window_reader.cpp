#include "scenario/window_reader.hpp"

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>

#include "base/units.hpp"
#include "scenario/declared/faults.hpp"

namespace hearsay::scenario {
namespace {

constexpr const char* kEither = "one of \"for\" and \"until\"";

class WindowReader {
 public:
  WindowReader(Fields& fields, bool lasting, const RunSchedule& schedule)
      : fields_(fields), lasting_(lasting), schedule_(schedule) {
    window_.at = schedule.opens;
  }

  RandomTimes read() {
    read_times(keys_.at, window_.at, spread_.at);
    if (lasting_) read_end();
    read_every();
    const auto& last = schedule_.last_deadline;
    if (const Member* at = fields_.find("at"); at != nullptr && last && latest_at() > *last)
      fields_.refuse(
          *at,
          fmt::format("is after the last deadline, {}: the fault would never start", format_duration(*last)),
          "at most " + format_duration(*last));
    spread_.earliest = window_;
    return spread_;
  }

 private:
  Tick latest_at() const { return window_.at + spread_.at; }

  bool read_times(const TypedKey<DurationBounds>& key, Duration& min, Duration& more) {
    DurationBounds written = {};
    if (!fields_.read(key, written)) return false;
    min = written.min;
    more = written.max - written.min;
    return true;
  }

  void read_end() {
    Tick until = kNever;
    read_times(keys_.length, window_.length, spread_.length);
    const bool ends = read_times(keys_.until, until, spread_.length);
    const Member* end = fields_.find("until");
    if (fields_.find("for") != nullptr) {
      if (end != nullptr)
        fields_.refuse(*end, "cannot be combined with \"for\": remove one of them", kEither);
    } else if (ends && until <= latest_at()) {
      fields_.refuse(*end,
                     fmt::format("must be after the fault starts, at {}, not {}",
                                 format_duration(latest_at()), format_duration(until)),
                     "after " + format_duration(latest_at()));
    } else if (ends) {
      window_.length = until - window_.at;
      spread_.keeps_end = true;
    } else if (end == nullptr && schedule_.closes != kNever) {
      end_before_settling();
    }
  }

  void end_before_settling() {
    const Member* at = fields_.find("at");
    spread_.keeps_end = true;
    if (latest_at() < schedule_.closes)
      window_.length = schedule_.closes - window_.at;
    else if (at != nullptr)
      fields_.refuse(
          *at,
          fmt::format("must be before {}, when the settle phase begins, not {}; or add \"for\" or \"until\"",
                      format_duration(schedule_.closes), format_duration(latest_at())),
          "before " + format_duration(schedule_.closes));
  }

  void read_every() {
    const bool is_valid = fields_.read(keys_.every, window_.every);
    const Member* every = fields_.find("every");
    if (!is_valid || !lasting_) return;
    const bool until = fields_.find("until") != nullptr;
    if (!until && fields_.find("for") == nullptr)
      fields_.refuse(*every, "needs a \"for\": without one, the first window lasts to the end", kEither);
    else if (window_.length != kNever && window_.every < window_.length + spread_.length)
      fields_.refuse(
          *every,
          fmt::format("must be at least {}, {}, not {}", until ? "the length of the first window" : "\"for\"",
                      format_duration(window_.length + spread_.length), format_duration(window_.every)),
          "at least " + format_duration(window_.length + spread_.length));
  }

  const FaultKeys& keys_ = declared<FaultKeys>();
  Fields& fields_;
  bool lasting_;
  const RunSchedule& schedule_;
  Window window_;  // Holds the minimum of each range.
  RandomTimes spread_;
};

}  // namespace

ValueType<DurationBounds> times(Duration min, std::string_view example) {
  ValueType<Duration> one = duration(min, example);
  const std::string allowed = one.allowed + ", or a range from which the seed picks, such as \"10s..40s\"";
  return {allowed,
          [allowed, min, read = std::move(one.read)](const Node& node) -> ParsedValue<DurationBounds> {
            if (!node.text().contains(".."))
              return read(node).transform([](Duration time) { return DurationBounds{time, time}; });
            const ParsedValue<DurationModel> range = duration_model().read(node);
            if (!range || range->low < min) return bad_value(mismatch(allowed, node));
            return DurationBounds{range->low, range->high};
          }};
}

RunSchedule schedule_of(const Scenario& scenario) {
  const Tick last = last_deadline(scenario);
  RunSchedule schedule{.opens = scenario.run.warmup};
  if (last == kNever) return schedule;
  // A run of servers waits for its faults, however late they start.
  if (!scenario.programs.server) schedule.last_deadline = last;
  if (scenario.run.settle > 0) schedule.closes = settles_from(scenario);
  return schedule;
}

RandomTimes read_window(Fields& fields, bool lasting, const RunSchedule& schedule) {
  return WindowReader(fields, lasting, schedule).read();
}

}  // namespace hearsay::scenario
