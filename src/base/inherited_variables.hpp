#pragma once

// The environment variables that nodes, requests and the user's checker commands inherit from Hearsay. All
// others are withheld, because they may hold the secrets of a CI job, and would make a run depend on the
// user's shell.

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay {

/// The variables that are always inherited. A trailing * matches any suffix.
inline constexpr auto kInheritedVariables = std::to_array<std::string_view>(
    {"PATH", "HOME", "TMPDIR", "LANG", "LANGUAGE", "LC_*", "LOCPATH",
     // Search paths of language runtimes.
     "LD_LIBRARY_PATH", "PYTHONPATH", "PYTHONHOME", "PYTHONUSERBASE", "VIRTUAL_ENV", "CONDA_PREFIX",
     "PYENV_ROOT", "PYENV_VERSION", "NODE_PATH", "CLASSPATH", "JAVA_HOME", "DOTNET_ROOT", "ERL_LIBS",
     "GEM_HOME", "GEM_PATH", "RUBYLIB", "PERL5LIB", "LUA_PATH", "LUA_CPATH", "GOROOT", "GOPATH", "GOCACHE",
     "GOMODCACHE", "CARGO_HOME", "RUSTUP_HOME",
     // Options of sanitizers.
     "ASAN_OPTIONS", "LSAN_OPTIONS", "MSAN_OPTIONS", "TSAN_OPTIONS", "UBSAN_OPTIONS", "ASAN_SYMBOLIZER_PATH",
     "GORACE", "RUST_BACKTRACE", "RUST_LIB_BACKTRACE"});

bool is_name_of_variable(std::string_view text);

/// The advice on passing variables that is added to the error when a program cannot start.
inline constexpr std::string_view kHowToPassVariables =
    "If it needs a variable of your shell, name that in [nodes]: pass_env = [\"NAME\"]. Without a "
    "description, start the program by `env NAME=\"$NAME\"`";

/// Returns the inherited variables as sorted NAME=value strings: those in `kInheritedVariables`, those in
/// `names`, and those that `script` mentions as $NAME or ${NAME}.
std::vector<std::string> inherited_variables(std::string_view script, const std::vector<std::string>& names);

}  // namespace hearsay
