#pragma once

// Reads a file of JSON that Hearsay wrote, and refuses any other.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <exception>
#include <string>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay::report {

/// Returns what `read` makes of the text. If the text is no JSON, or `read` throws since it has another form,
/// throws an InputError that begins with `refusal`.
template <typename Read>
auto read_json(const std::string& text, const std::string& refusal, Read read) {
  const auto refused = [&](const std::exception& error) {
    constexpr std::size_t kMostBytes = 300;
    return InputError(fmt::format("{}, or is damaged: {}", refusal,
                                  printable(std::string(error.what()).substr(0, kMostBytes))));
  };
  const auto is_shallow = [](int depth, nlohmann::ordered_json::parse_event_t, nlohmann::ordered_json&) {
    constexpr int kMostDepth = 16;
    if (depth > kMostDepth) throw InputError("it is nested too deeply");
    return true;
  };
  try {
    return read(nlohmann::ordered_json::parse(text, is_shallow));
  } catch (const nlohmann::ordered_json::exception& error) {
    throw refused(error);
  } catch (const InputError& error) {
    throw refused(error);
  }
}

}  // namespace hearsay::report
