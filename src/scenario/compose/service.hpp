#pragma once

// Turns what one service of a compose file says about itself into the keys of a group.

#include <set>
#include <string>
#include <vector>

#include "scenario/compose/project.hpp"

namespace hearsay::scenario::compose {

/// Refuses keys that would change the verdict, and adds those that do not matter to `ignored`. Throws
/// InputError.
void check_keys_of(const Yaml& service, std::set<std::string>& ignored);

/// Returns the name of its image. Without "image", that is the name which Compose gives to its build.
std::string image_of(const Yaml& service, const Project& project);

/// Returns the keys of its group, and those of its container that need no other service.
Table group_of_service(const Yaml& service, const Project& project);
Table container_of_service(const Yaml& service, const Project& project);

/// Returns the invariant for a test of health: "CMD" and its words, or "CMD-SHELL" and a script. Any other
/// test gives false. Only the image knows its shell, so the word "CMD-SHELL" stays in the command.
Node invariant_of_health(const std::vector<std::string>& test, const Location& where);

/// Puts the SHELL of an image, which may be empty, in the place of that word in the healthcheck of a group.
void set_shell_of_health(Table& group, const std::vector<std::string>& shell);

/// Escapes a text for single quotes. It adds no backslash, so the command also runs in an image that has no
/// shell. Two quotes after each brace keep it from beginning a placeholder.
std::string for_single_quotes(const std::string& text);

}  // namespace hearsay::scenario::compose
