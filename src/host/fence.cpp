#include "host/fence.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <optional>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "host/isolation.hpp"
#include "host/own_files.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

/// An overlay copies a real file and its parent directories to the node's own disk before the first change.
/// Returns the real file or directory, at or above the path `seen`, that it would have to copy but cannot.
/// Returns nothing if there is none.
std::optional<fs::path> obstacle_in_layer(const NodeDirectory& directory, fs::path seen) {
  for (; !is_taken(directory.place_on_disk(seen).value()); seen = seen.parent_path())
    if (struct stat is = {}; lstat(seen.c_str(), &is) == 0 && !can_be_copied(is)) return seen;
  return {};
}

/// Predicts what a system call that applies `change` to the real file `seen` would do, without making it.
/// Returns 0 if the call would change nothing, an errno if it would fail, and nothing if it would make the
/// change.
std::optional<int> result_without_change(const fs::path& seen, Change change) {
  struct stat is = {};
  const bool exists = lstat(seen.c_str(), &is) == 0;
  const int why_missing = errno;
  const bool is_written = change == Change::opens || change == Change::writes;
  if (exists && (change == Change::creates || (is_written && !S_ISREG(is.st_mode)))) return 0;
  if (!exists && (change == Change::writes || change == Change::removes || change == Change::attributes))
    return why_missing;
  if (change == Change::attributes && is.st_uid == geteuid()) return {};
  const bool is_of_file = exists && (is_written || change == Change::attributes);
  if (access((is_of_file ? seen : seen.parent_path()).c_str(), W_OK) != 0) return errno;
  return {};
}

}  // namespace

int check_change(const NodeDirectory& directory, const fs::path& seen, Change change, std::string_view who) {
  const Area area = directory.area_of(seen);
  if (directory.is_in_image() || (area != Area::real && area != Area::layer)) return 0;
  const std::optional<fs::path> obstacle = area == Area::layer ? obstacle_in_layer(directory, seen) : seen;
  if (!obstacle) return 0;
  if (const std::optional<int> answer = result_without_change(seen, change)) return *answer;
  if (is_within(seen, directory.of_run()))
    throw CannotRun(
        printable(fmt::format("{} tried to change {{dir}}/{}, which is not on its disk. Name a folder in "
                              "\"shared\" in [nodes], and "
                              "let the nodes use that",
                              who, seen.lexically_relative(directory.path()).string())));
  std::string why;
  if (area == Area::layer)
    why =
        fmt::format(". Its layer cannot copy {}, which another user or group owns", short_name_of(*obstacle));
  else if (const auto mount = mount_that_prevents_layer(seen);
           mount && supported_isolation_level() >= IsolationLevel::layers)
    why = fmt::format(". Its layer cannot cover that path, since a file system is mounted on {}",
                      short_name_of(*mount));
  refuse_real_resource(who, fmt::format("tried to change {}{}", short_name_of(seen), why),
                       seen.parent_path());
}

void refuse_real_resource(std::string_view who, std::string_view deed, const fs::path& directory_to_share) {
  const IsolationLevel privacy = supported_isolation_level();
  std::string text = printable(fmt::format("{} {}. Hearsay has refused that, since it {}.", who, deed,
                                           privacy >= IsolationLevel::layers
                                               ? "would reach the real machine"
                                               : "cannot give the node a disk of its own on this machine"));
  text += "\n- Let the server keep its files in {dir}, or in $TMPDIR.";
  if (privacy != IsolationLevel::none && !is_within(fs::current_path(), directory_to_share))
    text += fmt::format("\n- Or give each node an empty folder there: private = [{}] in [nodes].",
                        quote(directory_to_share.string()));
  text += fmt::format(
      "\n- Or let all nodes use the real one, which no fault takes: shared = [{}] in [nodes], or --set "
      "nodes.shared={}.",
      quote(short_name_of(directory_to_share)), shell_word(short_name_of(directory_to_share)));
  if (privacy < IsolationLevel::layers)
    text += fmt::format("\n- Or allow namespaces and overlays. {}.", kToAllowNamespaces);
  throw CannotRun(text);
}

}  // namespace hearsay::host
