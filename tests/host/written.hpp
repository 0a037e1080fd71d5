#pragma once

#include <cstdint>
#include <ostream>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace hearsay::host {

struct Line {
  Tick at;
  std::string text;

  friend bool operator==(const Line&, const Line&) = default;
};

inline void PrintTo(const Line& line, std::ostream* out) { *out << line.at << "us: " << line.text; }

/// All that a program writes in virtual time, until it ends or waits for ever. It must write no log.
std::vector<Line> written_by(const std::string& command, std::uint64_t seed = 1);

/// The command that runs a Python program.
std::string python(const std::string& program);

}  // namespace hearsay::host
