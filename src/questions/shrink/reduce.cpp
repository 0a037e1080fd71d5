// Makes a failing scenario as small as it can be, so that its story is short.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/units.hpp"
#include "questions/shrink/shrinker.hpp"

namespace hearsay::questions {
namespace {

constexpr Duration kSlower = 3;     // times as much time
constexpr std::int64_t kSeeds = 4;  // seeds to try if a smaller run needs other random numbers
constexpr std::array<std::int64_t, 15> kSizes = {1,  2,  3,  4,   5,   7,     10,    15,
                                                 20, 30, 50, 100, 300, 1'000, 10'000};

class Reduction {
 public:
  explicit Reduction(Shrinker& shrinker) : shrinker_(shrinker) {}

  /// Programs that never rest are dear, and a few of their packets tell nothing. So they get other steps.
  void run() {
    using Step = void (Reduction::*)();
    const std::vector<Step> dear = {&Reduction::take_few_nodes, &Reduction::find_least_versions,
                                    &Reduction::publish_less_often, &Reduction::halve_faults};
    const std::vector<Step> cheap = {&Reduction::hit_less, &Reduction::publish_less,
                                     &Reduction::publish_less_often, &Reduction::go_slower,
                                     &Reduction::take_fewer_nodes};
    for (std::string before; !shrinker_.is_over() && before != draft().toml();) {
      before = draft().toml();
      shrinker_.leave_out_faults();
      for (const Step step : scenario::never_rests(now()) ? dear : cheap) (this->*step)();
    }
  }

 private:
  const scenario::Scenario& now() const { return shrinker_.scenario(); }
  Draft draft() const { return shrinker_.draft(); }
  std::int64_t versions() const { return static_cast<std::int64_t>(now().publish.versions); }
  std::int64_t seed() const { return static_cast<std::int64_t>(now().seed); }

  /// So many versions, the last of them at `end`.
  Draft publishing(std::int64_t versions, Tick end) const {
    return draft()
        .set("publish", "versions", versions)
        .set("publish", "interval", format_duration(end / versions));
  }

  /// Makes each fault open at once, and hit with certainty but only a few times.
  void hit_less() {
    for (std::size_t i = 0; i < now().faults.size(); ++i) {
      Draft sooner = draft();
      sooner.fault(i).erase("at");
      shrinker_.take(sooner);
      Draft limited = draft();
      const scenario::Member* const written = limited.fault(i).find("limit");
      const std::int64_t most = written == nullptr || written->node.as<std::int64_t>() == nullptr
                                    ? kNever
                                    : *written->node.as<std::int64_t>();
      if (limited.fault(i).find("probability") != nullptr) put(limited.fault(i), "probability", 1.0);
      std::vector<Draft> smaller;
      for (const std::int64_t limit : {1, 2, 3, 5, 10})
        if (limit < most) put(smaller.emplace_back(limited).fault(i), "limit", limit);
      shrinker_.take_first(smaller);
    }
  }

  void publish_less() {
    std::vector<Draft> smaller;
    for (const std::int64_t less : kSizes)
      if (less < versions()) smaller.push_back(draft().set("publish", "versions", less));
    shrinker_.take_first(smaller);
  }

  /// With fewer nodes, the failure may need another seed, and fewer hits.
  void take_fewer_nodes() {
    std::vector<Draft> smaller;
    for (const std::int64_t less : kSizes)
      for (std::int64_t i = 0; i < kSeeds && less < now().cluster.nodes; ++i) {
        smaller.push_back(shrinker_.with_nodes(static_cast<NodeId>(less)).set("", "seed", seed() + i));
        Draft once = smaller.back();
        for (std::size_t fault = 0; fault < once.faults(); ++fault)
          if (once.fault(fault).find("limit") != nullptr) put(once.fault(fault), "limit", std::int64_t{1});
        if (once.toml() != smaller.back().toml()) smaller.push_back(std::move(once));
      }
    shrinker_.take_first(smaller);
  }

  /// Publishes few versions, the last of them at the time of the lost one, since the failure may depend on
  /// that time. Also tries other seeds, which send the versions to other nodes.
  void publish_less_often() {
    const Version lost = shrinker_.failure().finding.version;
    std::vector<Draft> smaller;
    for (const std::int64_t less : {1, 2, 3})
      for (std::int64_t i = 0; i < kSeeds && less < lost; ++i)
        smaller.push_back(publishing(less, now().publish.interval * lost).set("", "seed", seed() + i));
    shrinker_.take_first(smaller);
  }

  /// Publishes few versions, and leaves more time for each. Some failures need that: a node must know a
  /// version for some time before a kill shows that it forgets everything.
  void go_slower() {
    if (versions() <= 3) return;
    std::vector<Draft> smaller;
    for (const std::int64_t less : {1, 2, 3}) {
      Draft& slower = smaller.emplace_back(publishing(less, kSlower * now().publish.interval * versions()));
      for (std::size_t i = 0; i < slower.faults(); ++i)
        for (const char* key : {"at", "every"})
          if (const std::optional<Duration> time = slower.time_of(i, key))
            slower.set_time(i, key, kSlower * *time);
    }
    shrinker_.take_first(smaller);
  }

  void take_few_nodes() {
    std::vector<Draft> smaller;
    for (NodeId nodes = 2; nodes < now().cluster.nodes; nodes += (nodes + 1) / 2)
      smaller.push_back(shrinker_.with_nodes(nodes));
    shrinker_.take_first(smaller);
  }

  /// That number often is the size of some buffer in the program.
  void find_least_versions() {
    constexpr std::int64_t kFew = 3;
    while (!shrinker_.is_over() && too_few_versions_ + 1 < versions()) {
      const std::int64_t less =
          too_few_versions_ < kFew ? too_few_versions_ + 1 : (too_few_versions_ + versions()) / 2;
      Draft smaller = draft().set("publish", "versions", less);
      if (less == 0) smaller.erase("publish", "interval");
      if (shrinker_.take(smaller) != Shrinker::End::fails) too_few_versions_ = less;
    }
  }

  /// To whole seconds.
  void halve_faults() {
    for (std::size_t i = 0; i < now().faults.size(); ++i) {
      const std::string key = shrinker_.length_key(i);
      const auto half = [&] { return draft().time_of(i, key).value_or(0) / 2 / kSecond * kSecond; };
      while (half() > 0 && shrinker_.take(draft().set_time(i, key, half())) == Shrinker::End::fails) continue;
    }
  }

  Shrinker& shrinker_;
  std::int64_t too_few_versions_ = -1;
};

}  // namespace

void reduce(Shrinker& shrinker) { Reduction(shrinker).run(); }

}  // namespace hearsay::questions
