#pragma once

// A parsed Compose file with its variables interpolated, and helpers that read its values.

#include <filesystem>
#include <functional>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/compose/variables.hpp"
#include "scenario/compose/yaml.hpp"
#include "scenario/secret_references.hpp"

namespace hearsay::scenario::compose {

/// Returns the contents of a file. Throws `InputError` at `where` if the file cannot be read.
using ReadFile = std::function<std::string(const std::filesystem::path& path, const Location& where)>;

class Project {
 public:
  /// Parses `text`, the contents of `path`, and reads the .env file beside it. Throws `InputError`.
  Project(const std::string& text, const std::filesystem::path& path, ReadFile read);

  const Yaml& operator[](std::string_view key) const { return root_[key]; }
  std::string name() const;

  /// Returns the value of a variable from Hearsay's environment, or else from .env.
  std::optional<std::string> variable(const std::string& name) const;
  const std::set<std::string>& unset() const { return unset_; }

  /// Returns the variables that were read from the environment or from env files, which may be secrets.
  /// `variable` records its lookups automatically, and `note_outer` records others.
  std::vector<ExternalVariable> outer() const { return {outer_.begin(), outer_.end()}; }
  void note_outer(ExternalVariable variable) const { outer_.insert(std::move(variable)); }

  /// Converts a path in the Compose file to one that is valid from the working directory.
  std::filesystem::path path_of(const std::string& written) const;
  std::string read(const Yaml& path) const { return read_(path_of(path.text), path.where); }

 private:
  void interpolate(Yaml& value);

  Yaml root_;
  std::filesystem::path directory_;
  ReadFile read_;
  Variables of_file_;
  std::set<std::string> unset_;
  mutable std::set<ExternalVariable> outer_;
  std::size_t bytes_ = 0;
};

// These two throw `InputError` if the value has another type.
const std::string& text_of(const Yaml& value);
bool is_true(const Yaml& value);

/// Adds "PREFIX.KEY" to `ignored` for each key of `map` that is not in `read`.
void note_unread(const Yaml& map, std::string_view prefix, std::initializer_list<std::string_view> read,
                 std::set<std::string>& ignored);

/// Returns the items of a list. A scalar counts as a list of one item, and a null as an empty list.
std::vector<Yaml> list_of(const Yaml& value);

/// Returns the entries of a map. A list of names counts as a map whose values are null.
std::vector<Yaml> entries_of(const Yaml& value);

}  // namespace hearsay::scenario::compose
