#include "report/chart/drawing.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <sstream>

#include "base/text.hpp"
#include "report/characters.hpp"
#include "report/xml_text.hpp"

namespace hearsay::report {

std::string_view colour_of(std::size_t index) {
  constexpr std::array kColours = {"#3b7be0", "#d9730d", "#169c6b", "#cc3f9e", "#8a63d2", "#8c8a00"};
  return kColours.at(index % kColours.size());
}

std::vector<std::string> lines_within(const std::string& text, double room, double size) {
  const auto fits = [&](std::string_view line) {
    constexpr double kWidthOfLetter = 0.6;
    constexpr double kMoreIfWide = 0.2;
    const auto wide =
        std::ranges::count_if(line, [](char each) { return (each >= 'A' && each <= 'Z') || each == '%'; });
    return (kWidthOfLetter * static_cast<double>(width(line)) + kMoreIfWide * static_cast<double>(wide)) *
               size <=
           room;
  };
  std::vector<std::string> lines;
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    if (!lines.empty() && fits(lines.back() + ' ' + word))
      lines.back() += ' ';
    else
      lines.emplace_back();
    for (const char byte : word) {
      if (starts_character(byte) && !fits(lines.back() + byte)) lines.emplace_back();
      lines.back() += byte;
    }
  }
  return lines;
}

void Drawing::add_text(double x, double y, std::string_view text, std::string_view attributes) {
  svg += fmt::format("<text x=\"{:.1f}\" y=\"{:.1f}\" {}>{}</text>\n", x, y, attributes, markup(text));
}

void Drawing::add_paragraph(const std::string& text, std::string_view attributes, double size) {
  for (const std::string& line : lines_within(text, width, size))
    add_text(0, (height += kLineHeight * size / 15) - 4, line, attributes);
}

void Drawing::add_title(const std::string& text) { add_paragraph(text, R"(class="title")", 19); }

void Drawing::add_name(const std::string& text, std::string_view attributes) {
  for (const std::string& line : lines_within(text, width, kSizeOfName))
    add_text(0, (height += kLineHeight) - 4, line, fmt::format(R"(class="name"{})", attributes));
}

void Drawing::add_labels(std::vector<DashedLine> lines) {
  if (lines.empty()) return;
  std::ranges::stable_sort(lines, {}, &DashedLine::value);
  add_paragraph(fmt::format("{}: {}", lines.size() == 1 ? "Dashed line" : "Dashed lines, from the left",
                            fmt::join(lines | std::views::transform(&DashedLine::label), "; ")));
}

void Drawing::add_drawing(const Drawing& other, double x, double y) {
  svg += fmt::format("<g transform=\"translate({:.1f} {:.1f})\">\n{}</g>\n", x, y, other.svg);
  height = std::max(height, y + other.height);
}

}  // namespace hearsay::report
