#include "harness/servers/json_part.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>
#include <utility>

#include "base/json_text.hpp"

namespace hearsay::harness {
namespace {

/// An object type that keeps its keys in document order. The parser inserts each key with `operator[]`, which
/// here appends without a linear search for a duplicate.
template <class Key, class Value, class Less = std::less<Key>,
          class Allocator = std::allocator<std::pair<const Key, Value>>>
struct Appended : nlohmann::ordered_map<Key, Value, Less, Allocator> {
  using nlohmann::ordered_map<Key, Value, Less, Allocator>::ordered_map;

  Value& operator[](const Key& key) { return this->emplace_back(key, nullptr).second; }
};

}  // namespace

std::optional<std::vector<std::string>> lines_at(std::string_view text, const std::string& pointer) {
  using Document = nlohmann::basic_json<Appended>;
  constexpr std::size_t kMaxDepth = 100;
  if (extent_of_json(text).depth > kMaxDepth) return {};
  const Document whole = Document::parse(text, nullptr, false);
  if (whole.is_discarded()) return {};
  std::vector<std::string> lines;
  const auto add = [&](const Document& value) {
    lines.push_back(value.is_string() ? value.get<std::string>() : value.dump());
  };
  try {
    const Document& part = whole.at(Document::json_pointer(pointer));
    if (part.is_array())
      std::ranges::for_each(part, add);
    else if (!part.is_null())
      add(part);
  } catch (const Document::exception&) {
    lines.clear();
  }
  return lines;
}

}  // namespace hearsay::harness
