#pragma once

// Assertions that detect bugs in Hearsay itself. They are enabled in every build. For errors that a user can
// cause, see base/errors.hpp.

#include <stdexcept>
#include <string>
#include <string_view>

namespace hearsay {

/// The exception for a bug in Hearsay. It ends the program with exit code 70.
class Bug : public std::logic_error {
 public:
  using std::logic_error::logic_error;
};

/// Returns the message that asks the user to report the bug `what`.
std::string bug_report(std::string_view what);

[[noreturn]] void check_failed(const char* file, int line, const char* condition, const std::string& why);

}  // namespace hearsay

/// Throws `Bug` unless `condition` holds. `why` is evaluated only on failure.
#define HEARSAY_CHECK(condition, why)                                 \
  do {                                                                \
    if (!(condition)) [[unlikely]]                                    \
      ::hearsay::check_failed(__FILE__, __LINE__, #condition, (why)); \
  } while (false)
