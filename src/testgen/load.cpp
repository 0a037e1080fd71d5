#include "testgen/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

namespace hearsay::testgen {
namespace {

using faults::Draw;

class LoadDrawing {
 public:
  LoadDrawing(Sketch& sketch, const Turn& turn, const Draw& draw, Duration end,
              std::vector<std::size_t> chains)
      : scale_(sketch.menu.scale),
        turn_(turn),
        draw_(draw),
        test_(sketch.test),
        end_(end),
        chains_(std::move(chains)) {}

  void draw_steady() {
    const Duration writing = end_ + scale_.turn;
    const auto wanted =
        static_cast<Duration>(draw_.number("writes", turn_.lap->writes / 2, turn_.lap->writes));
    test_.interval =
        std::clamp(writing / wanted / kMillisecond * kMillisecond, 100 * kMillisecond, 3 * kSecond);
    test_.versions = static_cast<std::uint64_t>(writing / test_.interval);
    aim_at_writes();
  }

  void draw_varied() {
    if (shape_.steps == Steps::none)
      end_ = draw_.time("length", turn_.lap->fault / 24,
                        turn_.lap->fault / (shape_.load == Load::many ? scale_.short_part : 1));
    test_.versions = shape_.load == Load::many
                         ? draw_.number("writes", turn_.lap->writes / 2, turn_.lap->writes)
                         : draw_.number("writes", 4 * std::min<std::uint64_t>(test_.nodes, 5), 40);
    const Duration interval = end_ / 100 * static_cast<Duration>(draw_.number("writing", 60, 130)) /
                              static_cast<Duration>(test_.versions);
    test_.interval = interval < kMillisecond ? interval : interval / kMillisecond * kMillisecond;
    std::uint64_t clients = test_.nodes * draw_.number("clients", 1, 4);
    if (shape_.load == Load::at_once) {
      clients = test_.versions =
          draw_.number("burst", scale_.laps.back().writes / 2, scale_.laps.back().writes);
      test_.interval = 0;
    }
    test_.clients = static_cast<std::uint32_t>(clients);
    test_.set("clients", "reads",
              odds().no_reads.comes(draw_, "no reads")
                  ? 0
                  : std::min<std::int64_t>(static_cast<std::int64_t>(test_.versions), 100));
    if (shape_.steps == Steps::none ||
        (turn_.lap >= &scale_.laps.at(3) && odds().long_quiet.comes(draw_, "waits")))
      test_.quiet = draw_.time("quiet", turn_.lap->quiet / 2, turn_.lap->quiet) / kSecond * kSecond;
    aim_at_writes();
  }

 private:
  using Steps = Shape::Steps;
  using Load = Shape::Load;

  /// Moves some chains, so that each begins just before a write, or while one spreads.
  void aim_at_writes() {
    chains_.push_back(test_.steps.size());
    for (std::size_t i = 0; i + 1 < chains_.size(); ++i) {
      const Draw own = draw_.of(fmt::format("aim {}", i));
      const Duration at = test_.steps[chains_[i]].at();
      if (test_.interval > 0 && !odds().aims_at_write.comes(own, "aims")) continue;
      const Duration write = test_.interval == 0 ? 0 : (at / test_.interval + 1) * test_.interval;
      const Duration aimed = std::max<Duration>(
          write + (odds().before_write.comes(own, "before") ? -1 : own.any_time("after", 200 * kMillisecond)),
          0);
      for (Step& step : std::span(test_.steps).subspan(chains_[i], chains_[i + 1] - chains_[i]))
        if (step.effect != scenario::Effect::settles) step.set_at(step.at() + aimed - at);
    }
  }

  const Scale& scale_;
  const Turn& turn_;
  const Shape& shape_ = *turn_.shape;
  const Draw& draw_;
  TestCase& test_;
  Duration end_;
  std::vector<std::size_t> chains_;
};

}  // namespace

void draw_load(Sketch& sketch, const Turn& turn, const Draw& draw, Duration end,
               std::vector<std::size_t> chains) {
  LoadDrawing load(sketch, turn, draw, end, std::move(chains));
  turn.shape->load == Shape::Load::steady || sketch.menu.program.programs.server ? load.draw_steady()
                                                                                 : load.draw_varied();
}

}  // namespace hearsay::testgen
