#pragma once

// A compose file with its variables, and the helpers that read its values.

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

/// Returns the text of a file. Throws InputError at `where` if there is none.
using ReadFile = std::function<std::string(const std::filesystem::path& path, const Location& where)>;

class Project {
 public:
  /// Reads the text, and the file .env beside it. Throws InputError.
  Project(const std::string& text, const std::filesystem::path& path, ReadFile read);

  const Yaml& operator[](std::string_view key) const { return root_[key]; }
  std::string name() const;

  /// The variables of the caller win over those of .env.
  std::optional<std::string> variable(const std::string& name) const;
  const std::set<std::string>& unset() const { return unset_; }

  /// The variables that were taken from the environment or from files. `variable` notes its own.
  std::vector<OuterVariable> outer() const { return {outer_.begin(), outer_.end()}; }
  void note_outer(OuterVariable variable) const { outer_.insert(std::move(variable)); }

  /// Returns a path of the file as one from the current folder.
  std::filesystem::path path_of(const std::string& written) const;
  std::string read(const Yaml& path) const { return read_(path_of(path.text), path.where); }

 private:
  void interpolate(Yaml& value);

  Yaml root_;
  std::filesystem::path directory_;
  ReadFile read_;
  Variables of_file_;
  std::set<std::string> unset_;
  mutable std::set<OuterVariable> outer_;
  std::size_t bytes_ = 0;
};

// Each of these throws InputError if the value has another form.
const std::string& text_of(const Yaml& value);
bool is_true(const Yaml& value);

/// Adds "PREFIX.KEY" to `ignored` for each key of a map that Hearsay does not read.
void note_unread(const Yaml& map, std::string_view prefix, std::initializer_list<std::string_view> read,
                 std::set<std::string>& ignored);

/// A single value counts as a list of one, and a null as an empty one.
std::vector<Yaml> list_of(const Yaml& value);

/// A list of names counts as a map of nulls.
std::vector<Yaml> entries_of(const Yaml& value);

}  // namespace hearsay::scenario::compose
