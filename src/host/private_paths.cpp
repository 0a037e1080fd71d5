#include "host/private_paths.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>
#include <tuple>
#include <vector>

#include "base/digest.hpp"
#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "host/folder.hpp"
#include "host/own_files.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kToAllowNamespaces =
    "In Docker, add --security-opt seccomp=unconfined --security-opt apparmor=unconfined. On Ubuntu, set "
    "kernel.apparmor_restrict_unprivileged_userns=0";

[[noreturn]] void refuse_mount(const std::string& path, const std::string& why) {
  throw CannotRun(fmt::format("\"private\" in [nodes]: {} cannot be mounted: {}", printable(path), why));
}

/// The missing private paths, by the nearest real folder above them.
std::map<fs::path, std::vector<fs::path>> missing_paths(const NodeFolder& folder) {
  std::map<fs::path, std::vector<fs::path>> all;
  std::error_code error;
  for (const fs::path& path : folder.private_paths()) {
    fs::path parent = path;
    for (; !fs::is_directory(parent, error); parent = parent.parent_path())
      if (parent != path && fs::exists(parent, error))
        refuse_mount(path, printable(parent.string()) + " is no folder");
    if (parent != path) all[parent].push_back(path);
  }
  return all;
}

/// Gives a stand-in the owner and the mode of the real folder. If it must stay ours, we may write to it only
/// if we may write to the real one.
void imitate(const fs::path& real, const fs::path& stand_in) {
  struct stat is = {};
  if (stat(real.c_str(), &is) != 0) return;
  if (chown(stand_in.c_str(), is.st_uid, is.st_gid) != 0)
    is.st_mode = (is.st_mode & ~mode_t{S_IWUSR}) | (access(real.c_str(), W_OK) == 0 ? S_IWUSR : 0);
  chmod(stand_in.c_str(), is.st_mode & ALLPERMS);
}

/// Makes a copy of a link, or else an empty folder or file. Returns whether the entry can be mounted on that.
bool make_mount_point(const fs::directory_entry& entry, const fs::path& point) {
  std::error_code error;
  const bool is_folder = entry.is_directory(error);
  if (entry.is_symlink(error)) {
    fs::copy_symlink(entry, point, error);
    return false;
  }
  std::ignore = is_folder ? mkdir(point.c_str(), 0755) : mknod(point.c_str(), S_IFREG, 0);
  return fs::symlink_status(point, error).type() ==
         (is_folder ? fs::file_type::directory : fs::file_type::regular);
}

/// A mount needs a folder to cover. So a stand-in covers the real parent of missing paths. It has these
/// paths, and shows each entry of the real parent. It lies in the folder of the run, so all nodes share what
/// they add to it, and no fault takes that.
void add_stand_in(const fs::path& parent, const std::vector<fs::path>& missing, const NodeFolder& folder,
                  std::vector<BindMount>& plan) {
  const fs::path stand_in = folder.of_run() / ("parent-" + hash_of_text(parent.native()));
  make_folders(folder.of_run(), stand_in);
  plan.push_back({parent, stand_in});
  std::error_code error;
  const fs::directory_iterator entries(parent, error);
  if (error && access(parent.c_str(), X_OK) == 0)
    refuse_mount(missing.front(), fmt::format("the machine lacks it, and {} cannot be read: {}",
                                              printable(parent.string()), error.message()));
  for (const fs::path& path : missing) make_folders(stand_in, stand_in / path.lexically_relative(parent));
  {
    const WriteAccess open(stand_in);
    for (const fs::directory_entry& entry : entries)
      if (make_mount_point(entry, stand_in / entry.path().filename()))
        plan.push_back({entry.path(), entry.path(), true});
  }
  imitate(parent, stand_in);
}

/// If a private path hides the folder of the run, that is shown again.
std::vector<BindMount> plan_mounts(const NodeFolder& folder) {
  std::vector<BindMount> plan = {{"/", "/"}};
  for (const auto& [parent, missing] : missing_paths(folder)) add_stand_in(parent, missing, folder, plan);
  for (const fs::path& path : folder.private_paths())
    plan.push_back({path, folder.place_of(path).value_or("")});
  if (folder.private_above(folder.of_run())) plan.push_back({folder.of_run(), folder.of_run()});
  return plan;
}

/// What the process that makes the namespace needs, and what it finds. It shares our memory and our files.
struct Builder {
  std::string stage;
  std::string root;             // in the stage
  std::vector<BindMount> plan;  // its paths begin with `root`
  std::string overlay = {};     // The root is an overlay with these options, unless they are empty.
  int users = -1;
  int mounts = -1;
  int error = 0;
  const char* failed_at = nullptr;  // a path; null: the namespace itself is refused
};

/// No mount reaches the real machine, since all become private first. The new root grows on a stage that is
/// unbindable. Else a mount of the temporary folder would bring it along, with all the real files in it.
bool build_root(Builder& builder) {
  const char* const stage = builder.stage.c_str();
  if ((builder.users >= 0 && setns(builder.users, CLONE_NEWUSER) != 0) || unshare(CLONE_NEWNS) != 0 ||
      mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
      mount("tmpfs", stage, "tmpfs", 0, nullptr) != 0 ||
      mount(nullptr, stage, nullptr, MS_UNBINDABLE, nullptr) != 0 || mkdir(builder.root.c_str(), 0700) != 0)
    return false;
  builder.failed_at = builder.overlay.empty() ? nullptr : builder.root.c_str();
  if (!builder.overlay.empty() &&
      mount("overlay", builder.root.c_str(), "overlay", 0, builder.overlay.c_str()) != 0)
    return false;
  for (const BindMount& step : builder.plan) {
    builder.failed_at = step.path.c_str();
    if (mount(step.source.c_str(), step.path.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0 &&
        !step.may_vanish)
      return false;
  }
  builder.failed_at = nullptr;
  if (chdir(builder.root.c_str()) != 0 || mount(".", "/", nullptr, MS_MOVE, nullptr) != 0) return false;
  builder.mounts = static_cast<int>(syscall(SYS_openat, AT_FDCWD, "/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC));
  return builder.mounts >= 0;
}

/// Starts a process that shares our memory and our files. `stack` must outlive it.
pid_t start_beside(int (*work)(void*), void* argument, std::vector<char>& stack, int flags) {
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);  // our handlers must not run in the new process
  const pid_t process = clone(work, stack.data() + stack.size(), flags | CLONE_VM | CLONE_FILES, argument);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return process;
}

/// Hearsay has threads, so only a new process can enter a user namespace.
void run_builder(Builder& builder) {
  constexpr std::size_t kStack = 256 << 10;
  std::vector<char> stack(kStack);
  const auto work = [](void* own) {
    Builder& it = *static_cast<Builder*>(own);
    it.error = build_root(it) ? 0 : errno;
    return static_cast<int>(syscall(SYS_exit, 0));
  };
  const pid_t process = start_beside(work, &builder, stack, CLONE_VFORK);
  if (process < 0) builder.error = errno;
  if (process > 0) waitpid(process, nullptr, __WALL);
}

bool write_at_once(const std::string& path, const std::string& text) {
  const Descriptor file(open(path.c_str(), O_WRONLY | O_CLOEXEC));
  return file && write(file.number(), text.data(), text.size()) > 0;
}

/// Maps each id that exists here to itself. That needs CAP_SETUID or CAP_SETGID.
bool map_all(const std::string& process, const std::string& map) {
  std::ifstream ours("/proc/self/" + map);
  std::string text;
  for (std::uint64_t first = 0, outer = 0, count = 0; ours >> first >> outer >> count;)
    text += fmt::format("{0} {0} {1}\n", first, count);
  return write_at_once(process + map, text);
}

/// The namespace gets all users and groups that this process could become, with the same numbers.
bool map_ids(const std::string& process) {
  const auto map_one = [&](const char* map, unsigned id) {
    return write_at_once(process + map, fmt::format("{0} {0} 1", id));
  };
  return (map_all(process, "uid_map") || map_one("uid_map", geteuid())) &&
         (map_all(process, "gid_map") ||
          (write_at_once(process + "setgroups", "deny") && map_one("gid_map", getegid())));
}

bool map_to_root(const std::string& process) {
  return write_at_once(process + "uid_map", fmt::format("0 {} 1", geteuid())) &&
         write_at_once(process + "setgroups", "deny") &&
         write_at_once(process + "gid_map", fmt::format("0 {} 1", getegid()));
}

/// Makes a user namespace, in which a process may mount. `map` gives it its users and groups. If that fails,
/// errno says why.
///
/// Only a new process can get one, and only a process outside can map other users. So the new process sleeps
/// while we do that.
Descriptor make_user_namespace(bool (*map)(const std::string& process)) {
  constexpr std::size_t kStack = 64 << 10;
  std::vector<char> stack(kStack);
  const auto sleep = [](void*) {
    return static_cast<int>(syscall(SYS_ppoll, nullptr, 0, nullptr, nullptr, 0));
  };
  const pid_t sleeper = start_beside(sleep, nullptr, stack, CLONE_NEWUSER);
  if (sleeper < 0) return {};
  const std::string process = fmt::format("/proc/{}/", sleeper);
  Descriptor users(map(process) ? open((process + "ns/user").c_str(), O_RDONLY | O_CLOEXEC) : -1);
  const int error = errno;
  kill(sleeper, SIGKILL);
  while (waitpid(sleeper, nullptr, __WALL) < 0 && errno == EINTR) continue;
  errno = error;
  return users;
}

}  // namespace

PrivatePaths::PrivatePaths(const NodeFolder& folder)
    : start_(fs::current_path()), above_start_(folder.private_above(start_).value_or("")) {
  const fs::path stage = folder.of_run() / "stage";
  make_folders(folder.of_run(), stage);
  Builder builder = {stage, stage / "root", plan_mounts(folder)};
  for (BindMount& step : builder.plan) step.path.insert(0, builder.root);
  run_builder(builder);
  if (builder.error != 0 && builder.failed_at == nullptr) {
    users_ = make_user_namespace(map_ids);
    builder.error = errno;
    builder.users = users_.number();
    if (users_) run_builder(builder);
  }
  mounts_ = Descriptor(builder.mounts);
  if (mounts_) return;
  if (builder.failed_at != nullptr && builder.error != EPERM)
    refuse_mount(builder.failed_at + builder.root.size(), std::strerror(builder.error));
  throw CannotRun(
      fmt::format("\"private\" in [nodes] needs a mount namespace, which this machine refuses ({}). {}. Or "
                  "let the command use the folder {{dir}}",
                  std::strerror(builder.error), kToAllowNamespaces));
}

PrivatePaths::PrivatePaths(const NodeFolder& folder, ImageRoot root) : start_("/") {
  const fs::path stage = folder.of_run() / "stage";
  make_folders(folder.of_run(), stage);
  Builder builder = {stage, stage / "root", std::move(root.plan), std::move(root.overlay)};
  for (BindMount& step : builder.plan) step.path.insert(0, builder.root);
  users_ = make_user_namespace(map_to_root);
  builder.error = errno;
  builder.users = users_.number();
  if (users_) run_builder(builder);
  mounts_ = Descriptor(builder.mounts);
  if (mounts_) return;
  const char* const why = std::strerror(builder.error);
  if (builder.failed_at == nullptr)
    throw CannotRun(fmt::format("an image needs a user namespace, which this machine refuses ({}). {}", why,
                                kToAllowNamespaces));
  if (builder.failed_at != builder.root)
    throw CannotRun(fmt::format("{} cannot be mounted in the image: {}",
                                printable(builder.failed_at + builder.root.size()), why));
  throw CannotRun(
      fmt::format("an image needs an overlay, which this machine refuses ({}). That takes Linux 5.11, and a "
                  "temporary folder that is no "
                  "overlay itself: let TMPDIR name one, such as a volume or a tmpfs",
                  why));
}

void PrivatePaths::check_for_images() {
  const Folder run;
  const NodeFolder node(run.path() + "/node", {}, run.path() + "/image");
  make_folders(node.of_run(), node.root());
  const PrivatePaths empty(node, image_root_for(node, {}, "/", 1));
}

bool PrivatePaths::are_allowed() try {
  const Folder folder;
  const PrivatePaths none(NodeFolder(folder.path() + "/node"));
  return true;
} catch (const CannotRun&) {
  return false;
}

/// In any other folder, a relative path would lead to real files that the command does not mean.
bool PrivatePaths::enter() const {
  if ((users_ && setns(users_.number(), CLONE_NEWUSER) != 0) || setns(mounts_.number(), CLONE_NEWNS) != 0)
    return false;
  return chdir(start_.c_str()) == 0 || chdir(above_start_.c_str()) == 0;
}

}  // namespace hearsay::host
