#include "questions/mixture.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "base/random.hpp"

namespace hearsay::questions {
namespace {

/// Draws the parameters of one fault. Each draw has a name, so that adding a draw does not change the others.
class Draw {
 public:
  explicit Draw(const hearsay::Key& key) : key_(key) {}

  std::uint64_t number(std::string_view name, std::uint64_t least, std::uint64_t most) const {
    return least + scaled(most - least + 1, key_.with(name).block(0, 0, 0, 0)[0]);
  }

  std::string share(std::uint64_t least, std::uint64_t most) const {
    return fmt::format("\"{}%\"", 5 * number("share", least / 5, most / 5));
  }

 private:
  hearsay::Key key_;
};

struct Ingredient {
  std::string_view name;
  std::string_view kind;
  std::string (*parameters)(const Draw& draw);
};

const std::vector<Ingredient>& ingredients() {
  static const std::vector<Ingredient> all = {
      {"loss", "drop", [](const Draw& draw) { return "probability = " + draw.share(5, 60); }},
      {"bursts", "burst",
       [](const Draw& draw) {
         return fmt::format("probability = {}\nburst_length = {}", draw.share(15, 50),
                            draw.number("length", 2, 10));
       }},
      {"split", "partition",
       [](const Draw& draw) {
         const std::uint64_t first = draw.number("first", 0, 3);
         return fmt::format("between = [\"{}..{}\", \"*\"]\ndirection = \"{}\"", first,
                            first + draw.number("more", 0, 1),
                            draw.number("ways", 1, 3) == 1 ? "one-way" : "both");
       }},
      {"copies", "duplicate",
       [](const Draw& draw) {
         return fmt::format("probability = {}\ncopies = {}", draw.share(10, 100),
                            draw.number("copies", 1, 3));
       }},
      {"delays", "delay",
       [](const Draw& draw) {
         const std::uint64_t least = 50 * draw.number("least", 0, 10);
         return fmt::format("delay = \"{}ms..{}ms\"", least, least + 50 * draw.number("more", 1, 20));
       }},
      {"disorder", "reorder",
       [](const Draw& draw) {
         return fmt::format("probability = {}\nbehind = {}", draw.share(10, 50),
                            draw.number("behind", 1, 10));
       }},
      {"freeze", "pause",
       [](const Draw& draw) { return fmt::format("nodes = {{ count = {} }}", draw.number("nodes", 1, 2)); }},
  };
  return all;
}

std::string window(const Draw& draw) {
  return fmt::format("at = \"{}ms\"\nfor = \"{}ms\"", 100 * draw.number("at", 1, 8),
                     100 * draw.number("for", 2, 15));
}

std::string crashes(const Draw& draw) {
  return fmt::format(R"([[fault]]
name = "crash"
kind = "kill"
state = "keep"
nodes = {{ count = {} }}
at = "{}ms"
every = "{}ms"
limit = {}
restart_after = "{}ms"
)",
                     draw.number("nodes", 1, 3), 100 * draw.number("at", 1, 9),
                     100 * draw.number("every", 2, 6), draw.number("limit", 1, 4),
                     50 * draw.number("down", 1, 10));
}

}  // namespace

std::string mixture(std::uint64_t seed, bool crash) {
  const hearsay::Key key(seed, "mixture");
  std::vector<Ingredient> drawn = ingredients();
  std::ranges::sort(
      drawn, {}, [&](const Ingredient& each) { return key.with("order").with(each.name).block(0, 0, 0, 0); });
  drawn.resize(Draw(key).number("faults", 2, 4) - (crash ? 1 : 0));
  std::string toml = crash ? crashes(Draw(key.with("crash"))) : "";
  for (const Ingredient& each : drawn) {
    const Draw draw(key.with(each.name));
    toml += fmt::format("{}[[fault]]\nname = \"{}\"\nkind = \"{}\"\n{}\n{}\n", toml.empty() ? "" : "\n",
                        each.name, each.kind, each.parameters(draw), window(draw));
  }
  return toml;
}

}  // namespace hearsay::questions
