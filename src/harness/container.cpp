#include "harness/container.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "base/errors.hpp"
#include "base/shell.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "host/image_root.hpp"
#include "host/own_files.hpp"
#include "host/used_files.hpp"
#include "scenario/words.hpp"

namespace hearsay::harness {
namespace {

namespace fs = std::filesystem;

/// Looks up a user or group by name or id in `file` of the image (/etc/passwd or /etc/group), and returns the
/// fields of its line. Root and numeric ids get default fields if the file does not list them.
std::vector<std::string> account_in(const images::Image& image, const char* file, const std::string& name) {
  std::error_code error;
  std::ifstream lines(fs::is_regular_file(image.place_of(file), error) ? image.place_of(file) : "");
  for (std::string line; std::getline(lines, line);) {
    const std::vector<std::string_view> parts = scenario::split(line, ':');
    std::vector<std::string> fields(parts.begin(), parts.end());
    fields.resize(7);
    if (fields[0] == name || fields[2] == name) return fields;
  }
  if (!parse_number<std::uint32_t>(name) && name != "root")
    throw CannotRun(printable(fmt::format("{} of the image {} has no {}", file, image.name, quote(name))));
  return {name, "", name, "0", "", name == "0" || name == "root" ? "/root" : "/"};
}

host::Container settings_of(const scenario::Container& written, const images::Image& image,
                            const std::string& hostname) {
  const std::string& user = written.user.empty() ? image.user : written.user;
  const std::size_t colon = user.find(':');
  const std::vector<std::string> account =
      account_in(image, "/etc/passwd", user.empty() ? "0" : user.substr(0, colon));
  const std::string group =
      colon == std::string::npos ? account[3] : account_in(image, "/etc/group", user.substr(colon + 1))[2];
  host::Container settings = {
      .environment = {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                      "HOSTNAME=" + hostname, "HOME=" + account[5]},
      .directory = "/" / fs::path(written.directory.empty() ? image.directory : written.directory),
      .ids = {parse_number<std::uint32_t>(account[2]).value_or(0),
              parse_number<std::uint32_t>(group).value_or(0)},
      .has_init = written.has_init};
  for (const std::vector<std::string>* more : {&image.environment, &written.environment})
    for (const std::string& variable : *more) host::set_variable(settings.environment, variable);
  for (const std::string& name : written.unset)
    std::erase_if(settings.environment,
                  [&](const std::string& each) { return each.starts_with(name + '='); });
  if (const int signal =
          scenario::signal_named(written.stop_signal.empty() ? image.stop_signal : written.stop_signal))
    settings.stop_signal = signal;
  return settings;
}

/// Recursively copies files, directories and symbolic links, and adds their size to `bytes`. Throws
/// `CannotRun` if `bytes` exceeds the limit.
void copy_for_volume(const fs::path& from, const fs::path& to, std::uintmax_t& bytes) {
  constexpr std::uintmax_t kMaxMebibytes = 200;
  constexpr std::uintmax_t kOfEntry = 4096;
  const fs::file_status status = fs::symlink_status(from);
  bytes += kOfEntry + (fs::is_regular_file(status) ? fs::file_size(from) : 0);
  if (bytes > kMaxMebibytes << 20)
    throw CannotRun(
        fmt::format("it has more than {} MiB, and each node gets a copy in each run", kMaxMebibytes));
  if (fs::is_symlink(status)) return fs::copy_symlink(from, to);
  if (fs::is_directory(status)) {
    fs::create_directory(to);
    for (const fs::path& each : fs::directory_iterator(from))
      copy_for_volume(each, to / each.filename(), bytes);
    return fs::permissions(to, status.permissions() | fs::perms::owner_all);
  }
  if (!fs::is_regular_file(status)) return;
  fs::copy_file(from, to);
  fs::last_write_time(to, fs::last_write_time(from));
}

fs::path shared_place(const fs::path& of_run, const std::string& name) {
  return of_run / fmt::format("shared-{:016x}", std::hash<std::string>()(name));
}

}  // namespace

Container::Container(const scenario::Server& server, const std::string& hostname)
    : written_(server.container.value()),
      image_(images::image_named(written_.image)),
      settings_(std::make_shared<host::Container>(settings_of(written_, image_, hostname))) {
  mounts_["/dev/shm"] = {.is_temporary = true};
  for (const std::vector<std::string>* paths : {&image_.volumes, &server.private_paths})
    for (const std::string& path : *paths) mounts_[image_.resolved(path)] = {path};
  for (const scenario::Mount& mount : written_.mounts) mounts_[image_.resolved(mount.path)] = mount;
  mounts_.erase("/");
  for (const auto& [seen, mount] : mounts_)
    if (!mount.from.empty()) {
      host::note_mount(seen, mount.from);
      host::note_mount(mount.path, mount.from);
    }
}

/// As in Docker, the command supplies the arguments of the entry point. Overriding the entry point discards
/// the image's default command, unless the new entry point is an empty list.
std::vector<std::string> Container::words_for(const std::string& command) const {
  std::vector<std::string> words = written_.entrypoint.value_or(image_.entrypoint);
  if (words == std::vector<std::string>{""}) words.clear();
  std::string_view rest = command;
  if (rest.starts_with(scenario::kOwnArguments)) {
    const bool drops_command = written_.entrypoint && !written_.entrypoint->empty();
    const std::vector<std::string> own =
        written_.arguments.value_or(drops_command ? std::vector<std::string>() : image_.command);
    words.append_range(own);
    rest = trimmed(rest.substr(scenario::kOwnArguments.size()));
  }
  if (!rest.empty())
    for (std::string& word :
         plain_words(rest).value_or(std::vector<std::string>{"/bin/sh", "-c", std::string(rest)}))
      words.push_back(std::move(word));
  if (words.empty())
    throw CannotRun(
        printable(fmt::format("the image {} has no command; give one in \"command\"", image_.name)));
  return words;
}

void Container::fill(const scenario::Mount& mount, const fs::path& place,
                     const host::NodeDirectory& directory) const try {
  host::make_directories(directory.of_run(), place.parent_path());
  host::remove_tree(place);
  const fs::path source = mount.from.empty() ? image_.place_of(mount.path) : fs::canonical(mount.from);
  std::uintmax_t bytes = 0;
  if (mount.text) {
    if (!(std::ofstream(place, std::ios::binary) << *mount.text << std::flush))
      throw CannotRun("its text cannot be written; is the disk full?");
  } else if (!mount.is_temporary && !mount.is_empty && fs::exists(source)) {
    copy_for_volume(source, place, bytes);
  } else {
    host::make_directories(directory.of_run(), place);
  }
} catch (const std::runtime_error& error) {
  throw CannotRun(printable(fmt::format("the volume {} cannot be made from {}: {}", mount.path,
                                        mount.from.empty() ? image_.name : mount.from, error.what())));
}

host::NodeDirectory Container::prepare(const fs::path& path) const {
  std::vector<std::string> own;
  for (const auto& [seen, mount] : mounts_)
    if (mount.shared.empty()) own.push_back(seen);
  const bool is_new = !host::open_directory(path);
  host::NodeDirectory directory(path, own, image_.root, host::areas_of_image());
  for (const auto& [seen, mount] : mounts_)
    if (mount.shared.empty() && (is_new || mount.is_temporary))
      fill(mount, directory.inside(seen), directory);
    else if (!mount.shared.empty() && !host::open_directory(shared_place(directory.of_run(), mount.shared)))
      fill(mount, shared_place(directory.of_run(), mount.shared), directory);
  return directory;
}

std::unique_ptr<const host::Isolation> Container::root_for(const host::NodeDirectory& directory,
                                                           std::uint32_t incarnation) const {
  host::ImageLayout layout = {.start = image_.resolved(settings_->directory)};
  layout.volumes["/"] = written_.is_read_only;
  for (const auto& [seen, mount] : mounts_) {
    if (!mount.shared.empty()) layout.shared[seen] = shared_place(directory.of_run(), mount.shared);
    layout.volumes[seen] = mount.is_read_only;
  }
  return std::make_unique<host::Isolation>(directory, host::mounts_of_image(directory, layout, incarnation));
}

std::vector<fs::path> Container::shared_files(const fs::path& path) const {
  std::vector<fs::path> files;
  for (const auto& [seen, mount] : mounts_) {
    if (mount.shared.empty() || mount.is_read_only) continue;
    std::error_code error;
    for (fs::recursive_directory_iterator each(shared_place(path.parent_path(), mount.shared),
                                               fs::directory_options::skip_permission_denied, error);
         !error && each != fs::recursive_directory_iterator(); each.increment(error))
      if (std::error_code is_gone; fs::is_regular_file(each->symlink_status(is_gone)))
        files.push_back(each->path());
  }
  return files;
}

bool Container::has_program(const std::string& name) const {
  return std::ranges::any_of(host::paths_in(settings_->environment, name), [this](const std::string& path) {
    return access(image_.place_of(path).c_str(), X_OK) == 0;
  });
}

}  // namespace hearsay::harness
