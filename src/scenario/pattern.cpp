#include "scenario/pattern.hpp"

#include <re2/re2.h>

#include <algorithm>

namespace hearsay::scenario {
namespace {

re2::RE2::Options options_for_bytes() {
  re2::RE2::Options options;
  options.set_encoding(re2::RE2::Options::EncodingLatin1);
  options.set_log_errors(false);
  return options;
}

}  // namespace

Pattern::Pattern(const std::string& text)
    : compiled_(std::make_shared<const re2::RE2>(text, options_for_bytes())) {}

std::string Pattern::mistake() const { return compiled_->error(); }

int Pattern::groups() const { return compiled_->NumberOfCapturingGroups(); }

bool Pattern::is_in(std::string_view line) const {
  return re2::RE2::PartialMatch({line.data(), line.size()}, *compiled_);
}

std::vector<std::string_view> Pattern::all_in(std::string_view line) const {
  std::vector<std::string_view> all;
  for (const std::vector<std::string_view>& match : groups_in(line))
    if (const auto part = std::ranges::find_if(match, [](std::string_view each) { return !each.empty(); });
        part != match.end())
      all.push_back(*part);
  return all;
}

std::vector<std::vector<std::string_view>> Pattern::groups_in(std::string_view line) const {
  std::vector<std::vector<std::string_view>> all;
  std::vector<re2::StringPiece> parts(static_cast<std::size_t>(groups()) + 1);
  for (std::size_t from = 0;
       from <= line.size() && compiled_->Match({line.data(), line.size()}, from, line.size(),
                                               re2::RE2::UNANCHORED, parts.data(), groups() + 1);) {
    all.emplace_back();
    for (std::size_t i = groups() > 0 ? 1 : 0; i < parts.size(); ++i)
      all.back().emplace_back(parts[i].data(), parts[i].size());
    from =
        static_cast<std::size_t>(parts[0].data() - line.data()) + std::max<std::size_t>(parts[0].size(), 1);
  }
  return all;
}

}  // namespace hearsay::scenario
