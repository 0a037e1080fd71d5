#pragma once

// Translates the keys of a Compose service that do not involve other services into the keys of a
// [[nodes.group]].

#include <set>
#include <string>
#include <vector>

#include "scenario/compose/project.hpp"

namespace hearsay::scenario::compose {

/// Throws `InputError` for an unsupported key that could change the verdict. Adds the harmless unsupported
/// keys to `ignored`.
void check_keys_of(const Yaml& service, std::set<std::string>& ignored);

/// Returns the image name of `service`. Without `image`, this is the name that Compose gives to the built
/// image.
std::string image_of(const Yaml& service, const Project& project);

/// These return the keys of [[nodes.group]] and of [nodes.container] that depend on no other service.
Table group_of_service(const Yaml& service, const Project& project);
Table container_of_service(const Yaml& service, const Project& project);

/// Translates the `test` of a Compose healthcheck into an entry of [nodes.invariants], which is a request
/// that must succeed on the node. `test` is "CMD" with arguments, or "CMD-SHELL" with a script. Any other
/// test gives the value `false`, which disables the healthcheck. The shell is not known until the image is
/// loaded, so "CMD-SHELL" stays in the command for `set_shell_of_health` to replace.
Node invariant_of_health(const std::vector<std::string>& test, const Location& where);

/// Replaces "CMD-SHELL" in the healthcheck of `group` with `shell`, the image's SHELL. An empty `shell` means
/// /bin/sh -c.
void set_shell_of_health(Table& group, const std::vector<std::string>& shell);

/// Escapes `text` for use inside single quotes. It adds no backslashes, so the command also runs in an image
/// without a shell. It inserts '' after each opening brace, so that the brace cannot begin a placeholder.
std::string for_single_quotes(const std::string& text);

}  // namespace hearsay::scenario::compose
