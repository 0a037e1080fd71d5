#include "host/node_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <system_error>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "host/own_files.hpp"

namespace hearsay::host {

namespace fs = std::filesystem;

bool is_within(const fs::path& path, const fs::path& directory) {
  const std::string& text = path.native();
  const std::string& start = directory.native();
  return text.starts_with(start) &&
         (text.size() == start.size() || start.ends_with('/') || text[start.size()] == '/');
}

Areas::const_iterator area_above(const Areas& areas, const fs::path& seen) {
  auto nearest = areas.end();
  for (auto each = areas.begin(); each != areas.end(); ++each)
    if (is_within(seen, each->first)) nearest = each;
  return nearest;
}

std::string short_name_of(const fs::path& seen) {
  std::error_code error;
  const fs::path working = fs::current_path(error);
  if (error || working == "/" || !is_within(seen, working)) return seen;
  return "." + seen.native().substr(working.native().size());
}

NodeDirectory::NodeDirectory(Path path, const std::vector<std::string>& private_paths, Path root, Areas areas)
    : path_(std::move(path)),
      temporary_(temporary_directory_of(path_)),
      root_(std::move(root)),
      areas_(std::move(areas)) {
  std::set<Path> all;
  for (const std::string& each : private_paths) {
    const std::optional<Path> canonical = resolved(each);
    if (!canonical)
      throw CannotRun(fmt::format("\"private\" in [nodes]: {} has a loop of links", quote(each)));
    all.insert(*canonical);
  }
  for (const Path& each : all)
    if (!private_above(each)) private_paths_.insert(each);
  std::erase_if(areas_, [this](const auto& each) {
    return private_above(each.first) || is_within(each.first, of_run());
  });
  for (const auto& [directory, area] : areas_)
    if (area == Area::layer) covered_.push_back(directory);
}

std::optional<fs::path> NodeDirectory::private_above(const Path& seen) const {
  const auto found =
      std::ranges::find_if(private_paths_, [&](const Path& each) { return is_within(seen, each); });
  return found == private_paths_.end() ? std::nullopt : std::optional(*found);
}

Area NodeDirectory::area_of(const Path& seen) const {
  if (place_of(seen)) return Area::node_private;
  const auto above = area_above(areas_, seen);
  const Area area = above == areas_.end() ? Area::real : above->second;
  if (!is_within(seen, of_run())) return area;
  return area == Area::shared || is_for_hearsay(seen) ? Area::shared : Area::real;
}

bool NodeDirectory::is_for_hearsay(const Path& seen) const {
  return is_within(seen, counters_in(of_run())) || is_within(seen, Path(assertions_of(path_)).parent_path());
}

/// Returns the real path that stores the node's own file `seen`. A private path, at which the node sees its
/// own directory instead of the real one, may be a parent of the run's directory, as /tmp is. It does not
/// apply within the run's directory, which is mounted on top of everything else.
std::optional<fs::path> NodeDirectory::place_of(const Path& seen) const {
  if (is_within(seen, path_) || is_within(seen, temporary_)) return seen;
  if (!private_above(seen) || is_within(seen, of_run())) return {};
  return inside(seen);
}

std::optional<fs::path> NodeDirectory::place_on_disk(const Path& seen) const {
  if (area_of(seen) != Area::layer) return place_of(seen);
  const Path& covered = area_above(areas_, seen)->first;
  const Path changes =
      changed_in_layer() / std::to_string(std::ranges::find(covered_, covered) - covered_.begin());
  return seen == covered ? changes : changes / seen.lexically_relative(covered);
}

fs::path NodeDirectory::changed_in_layer() const { return layer_of(path_) / "changes"; }

std::vector<fs::path> NodeDirectory::directories_on_disk() const {
  std::vector<Path> all = {path_};
  if (!is_in_image()) all.push_back(temporary_);
  if (!covered_.empty()) all.push_back(changed_in_layer());
  return all;
}

fs::path NodeDirectory::seen_at(const Path& place) const {
  for (std::size_t i = 0; i < covered_.size(); ++i)
    if (const Path changes = changed_in_layer() / std::to_string(i); is_within(place, changes))
      return place == changes ? covered_[i] : covered_[i] / place.lexically_relative(changes);
  const Path seen = "/" / place.lexically_relative(path_ / "private");
  return is_within(place, path_) && private_above(seen) ? seen : place;
}

std::string NodeDirectory::name_of(const Path& place) const {
  if (is_within(place, temporary_)) return "$TMPDIR" / place.lexically_relative(temporary_);
  const Path seen = seen_at(place);
  if (seen == place) return place.lexically_relative(path_);
  return is_in_image() || is_within(place, path_) ? seen.string() : short_name_of(seen);
}

/// Resolves the symbolic links of an absolute path as the node's programs would. Its last components need not
/// exist. Returns nothing if the links form a loop.
std::optional<fs::path> NodeDirectory::resolved(const Path& seen) const {
  return resolved_path(seen,
                       [this](const Path& at) { return place_of(at).value_or(root_ / at.relative_path()); });
}

/// Creates the node's directories. The one that the node sees at a private path also gets the permissions of
/// the real directory that it hides, such as /tmp. If it hides the run's directory, a mount point for that is
/// created in it.
std::vector<fs::path> NodeDirectory::make() const {
  std::vector<Path> made = make_directories(of_run(), path_);
  if (!is_in_image()) made.append_range(make_directories(of_run(), temporary_));
  const auto make_inside = [&](const Path& seen) {
    const std::vector<Path> more = make_directories(of_run(), inside(seen));
    made.append_range(more);
    return !more.empty();
  };
  for (const Path& each : private_paths_)
    if (std::error_code error; !fs::is_regular_file(fs::symlink_status(inside(each), error)) &&
                               make_inside(each) && fs::is_directory(each, error))
      fs::permissions(inside(each), fs::status(each, error).permissions(), fs::perm_options::add, error);
  if (private_above(of_run())) make_inside(of_run());
  return made;
}

bool NodeDirectory::has(const std::string& name) const {
  const std::optional<Path> seen = resolved(path_ / name);
  std::error_code error;
  return seen && fs::exists(place_of(*seen).value_or(*seen), error);
}

/// Returns the backing path to which `write` writes `name`. A link among the node's own files was made by the
/// node, and is followed only if it stays among them. Links in the parent directories belong to the real
/// machine, and are always followed.
fs::path NodeDirectory::place_to_write(const std::string& name) const {
  Path at;
  bool is_replaced = false;
  for (const Path& part : path_ / name) {
    at /= part;
    if (is_replaced) continue;
    const std::optional<Path> target = resolved(at);
    is_replaced = !target || (place_of(at) && !place_of(*target));
    if (!is_replaced) at = *target;
  }
  const std::optional<Path> place = place_of(at);
  if (!place) throw CannotRun(fmt::format("the file {} of a node lies below no private path", quote(name)));
  return *place;
}

std::vector<fs::path> NodeDirectory::write(const std::string& name, std::string_view text) const {
  const Path place = place_to_write(name);
  std::vector<Path> made = make_directories(of_run(), place.parent_path());
  const WriteAccess directory(place.parent_path());
  const WriteAccess old(place);
  const Descriptor file = open_to_write(place, O_TRUNC);
  for (ssize_t count = 0; file && !text.empty(); text.remove_prefix(static_cast<std::size_t>(count)))
    if (count = ::write(file.number(), text.data(), text.size()); count <= 0) break;
  if (!file || !text.empty())
    throw CannotRun(
        fmt::format("the file {} of a node cannot be written: {}", quote(name), std::strerror(errno)));
  made.push_back(place);
  return made;
}

}  // namespace hearsay::host
