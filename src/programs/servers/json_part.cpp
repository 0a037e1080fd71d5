#include "programs/servers/json_part.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace hearsay::programs {

std::optional<std::vector<std::string>> lines_at(std::string_view text, const std::string& pointer) {
  using Document = nlohmann::ordered_json;
  constexpr int kMostDepth = 100;
  bool is_too_deep = false;
  const auto keeps = [&](int depth, Document::parse_event_t, const Document&) {
    return !(is_too_deep |= depth > kMostDepth);
  };
  const Document whole = Document::parse(text, keeps, false);
  if (whole.is_discarded() || is_too_deep) return {};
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

}  // namespace hearsay::programs
