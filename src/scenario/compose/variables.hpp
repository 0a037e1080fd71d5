#pragma once

// Variable interpolation in Compose files, and the parser for env files such as .env.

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

/// Returns the value of a variable, or nothing if it is not set.
using Lookup = std::function<std::optional<std::string>(const std::string& name)>;

/// Expands $NAME, ${NAME}, and the forms with :-, -, :+, +, :? and ?. $$ gives one dollar sign. An unset
/// variable without a default expands to an empty string, and is added to `unset`. Throws `InputError` at
/// `where`.
std::string interpolated(std::string_view text, const Lookup& lookup, const Location& where,
                         std::set<std::string>& unset);

/// Parses lines of the form NAME=value. A value may refer to variables from `outer` and from earlier lines.
/// Throws `InputError`.
Variables variables_in(std::string_view text, const std::string& file, const Lookup& outer);

/// Splits a command at unquoted whitespace, without any expansion. Throws `InputError` at `where`.
std::vector<std::string> words_of(std::string_view command, const Location& where);

}  // namespace hearsay::scenario::compose
