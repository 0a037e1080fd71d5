#include "testgen/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

namespace hearsay::testgen {
namespace {

using faults::RandomSource;

class LoadGenerator {
 public:
  LoadGenerator(TestCaseBuilder& builder, const ShapeTurn& turn, const RandomSource& random, Duration end,
                std::vector<std::size_t> chains)
      : scale_(builder.catalog.scale),
        turn_(turn),
        random_(random),
        test_(builder.test),
        end_(end),
        chains_(std::move(chains)) {}

  void draw_steady() {
    const Duration writing = end_ + scale_.turn;
    const auto wanted =
        static_cast<Duration>(random_.number("writes", turn_.lap->writes / 2, turn_.lap->writes));
    test_.interval =
        std::clamp(writing / wanted / kMillisecond * kMillisecond, 100 * kMillisecond, 3 * kSecond);
    test_.versions = static_cast<std::uint64_t>(writing / test_.interval);
    aim_at_writes();
  }

  void draw_varied() {
    if (shape_.steps == Steps::none)
      end_ = random_.time("length", turn_.lap->fault / 24,
                          turn_.lap->fault / (shape_.load == Load::many ? scale_.short_part : 1));
    test_.versions = shape_.load == Load::many
                         ? random_.number("writes", turn_.lap->writes / 2, turn_.lap->writes)
                         : random_.number("writes", 4 * std::min<std::uint64_t>(test_.nodes, 5), 40);
    const Duration interval = end_ / 100 * static_cast<Duration>(random_.number("writing", 60, 130)) /
                              static_cast<Duration>(test_.versions);
    test_.interval = interval < kMillisecond ? interval : interval / kMillisecond * kMillisecond;
    std::uint64_t clients = test_.nodes * random_.number("clients", 1, 4);
    if (shape_.load == Load::concurrent) {
      clients = test_.versions =
          random_.number("burst", scale_.laps.back().writes / 2, scale_.laps.back().writes);
      test_.interval = 0;
    }
    test_.clients = static_cast<std::uint32_t>(clients);
    test_.set("clients", "reads",
              odds().no_reads.occurs(random_, "no reads")
                  ? 0
                  : std::min<std::int64_t>(static_cast<std::int64_t>(test_.versions), 100));
    if (shape_.steps == Steps::none ||
        (turn_.lap >= &scale_.laps.at(3) && odds().long_recovery_period.occurs(random_, "waits")))
      test_.recovery_period =
          random_.time("quiet", turn_.lap->recovery_period / 2, turn_.lap->recovery_period) / kSecond *
          kSecond;
    aim_at_writes();
  }

 private:
  using Steps = RunShape::Steps;
  using Load = RunShape::Load;

  /// Shifts some chains (groups of closely timed steps), so that each begins just before a write, or while a
  /// write spreads.
  void aim_at_writes() {
    chains_.push_back(test_.steps.size());
    for (std::size_t i = 0; i + 1 < chains_.size(); ++i) {
      const RandomSource own = random_.of(fmt::format("aim {}", i));
      const Duration at = test_.steps[chains_[i]].at();
      if (test_.interval > 0 && !odds().aims_at_write.occurs(own, "aims")) continue;
      const Duration write = test_.interval == 0 ? 0 : (at / test_.interval + 1) * test_.interval;
      const Duration aimed = std::max<Duration>(
          write +
              (odds().before_write.occurs(own, "before") ? -1 : own.any_time("after", 200 * kMillisecond)),
          0);
      for (TestStep& step : std::span(test_.steps).subspan(chains_[i], chains_[i + 1] - chains_[i]))
        if (step.effect != scenario::Effect::settles) step.set_at(step.at() + aimed - at);
    }
  }

  const SearchScale& scale_;
  const ShapeTurn& turn_;
  const RunShape& shape_ = *turn_.shape;
  const RandomSource& random_;
  TestCase& test_;
  Duration end_;
  std::vector<std::size_t> chains_;
};

}  // namespace

void draw_load(TestCaseBuilder& builder, const ShapeTurn& turn, const RandomSource& random, Duration end,
               std::vector<std::size_t> chains) {
  LoadGenerator load(builder, turn, random, end, std::move(chains));
  turn.shape->load == RunShape::Load::steady || builder.catalog.program.programs.server ? load.draw_steady()
                                                                                        : load.draw_varied();
}

}  // namespace hearsay::testgen
