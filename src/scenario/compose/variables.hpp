#pragma once

// The variables of a compose file: ${NAME} and its forms, and files such as .env.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"

namespace hearsay::scenario::compose {

using Variables = std::map<std::string, std::string>;

/// Returns nothing for a variable that is not set.
using Lookup = std::function<std::optional<std::string>(const std::string& name)>;

/// Replaces $NAME, ${NAME}, and the forms with :-, -, :+, +, :? and ?. $$ gives one dollar sign. Variables
/// that are needed and not set give an empty text, and go to `unset`. Throws InputError at `where`.
std::string interpolated(std::string_view text, const Lookup& lookup, const Location& where,
                         std::set<std::string>& unset);

/// Reads lines of the form NAME=value. A value may use `outer`, and earlier lines. Throws InputError.
Variables variables_in(std::string_view text, const std::string& file, const Lookup& outer);

/// Splits a command at blanks outside of quotes, without any expansion. Throws InputError at `where`.
std::vector<std::string> words_of(std::string_view command, const Location& where);

}  // namespace hearsay::scenario::compose
