#include "host/isolation.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/landlock.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <utility>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/unicode.hpp"
#include "host/image_root.hpp"
#include "host/launch.hpp"
#include "host/own_files.hpp"
#include "host/process_table.hpp"
#include "host/temp_directory.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

/// The inputs and results of the helper process that creates the namespaces. The helper shares Hearsay's
/// memory and descriptors.
struct Builder {
  std::string stage;
  std::string root;         // The mount point of the new root, inside the directory `stage`.
  std::vector<Mount> plan;  // The mounts to make, with `root` prepended to their paths.
  int users = -1;
  int mounts = -1;
  int objects = -1;
  int error = 0;
  const Mount* failed = nullptr;  // The mount that failed. Null if the namespace itself was refused.

  std::string failed_path() const { return printable(failed->path.substr(root.size())); }
};

Builder builder_for(const NodeDirectory& directory, std::vector<Mount> plan) {
  const fs::path stage = directory.of_run() / "stage";
  make_directories(directory.of_run(), stage);
  Builder builder = {stage, stage / "root", std::move(plan)};
  for (Mount& step : builder.plan) step.path.insert(0, builder.root);
  return builder;
}

bool make_read_only(const char* path, unsigned flags) {
  mount_attr how = {};
  how.attr_set = MOUNT_ATTR_RDONLY;
  return mount_setattr(AT_FDCWD, path, flags, &how, sizeof how) == 0;
}

bool make_mount(const Mount& step) {
  const char* const path = step.path.c_str();
  switch (step.kind) {
    case Mount::Kind::overlay:
      return mount("overlay", path, "overlay", 0, step.source.c_str()) == 0;
    case Mount::Kind::memory:
      return mount("tmpfs", path, "tmpfs", MS_NOSUID | MS_NODEV, nullptr) == 0;
    case Mount::Kind::directory:
      return mkdir(path, 0755) == 0;
    case Mount::Kind::seal:
      return make_read_only(path, 0);
    case Mount::Kind::bind:
      break;
  }
  if (mount(step.source.c_str(), path, nullptr, MS_BIND | MS_REC, nullptr) != 0) return step.may_vanish;
  return !step.is_read_only || make_read_only(path, AT_RECURSIVE);
}

/// Creates the mount and IPC namespaces, and builds the node's root in them. All mounts are made private
/// first, so that none propagates to the real machine. The root is assembled on an unbindable tmpfs, the
/// stage. Otherwise a recursive bind mount of the temporary directory would include the new root, with all
/// the real files in it.
bool build_root(Builder& builder) {
  const char* const stage = builder.stage.c_str();
  builder.failed = nullptr;
  if ((builder.users >= 0 && setns(builder.users, CLONE_NEWUSER) != 0) ||
      unshare(CLONE_NEWNS | CLONE_NEWIPC) != 0 ||
      mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
      mount("tmpfs", stage, "tmpfs", 0, nullptr) != 0 ||
      mount(nullptr, stage, nullptr, MS_UNBINDABLE, nullptr) != 0 || mkdir(builder.root.c_str(), 0700) != 0)
    return false;
  for (const Mount& step : builder.plan) {
    builder.failed = &step;
    if (make_mount(step)) continue;
    const int error = errno;
    const bool has_vanished = step.may_vanish && (error == ENOENT || access(step.path.c_str(), F_OK) != 0);
    errno = error;
    if (!has_vanished) return false;
  }
  builder.failed = nullptr;
  if (chdir(builder.root.c_str()) != 0 || mount(".", "/", nullptr, MS_MOVE, nullptr) != 0) return false;
  const auto open_own = [](const char* path) {
    return static_cast<int>(syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC));
  };
  builder.objects = open_own("/proc/self/ns/ipc");
  if (builder.objects >= 0) builder.mounts = open_own("/proc/self/ns/mnt");
  return builder.mounts >= 0;
}

/// Runs `build_root` in a helper process, since a process with threads cannot enter a user namespace.
void run_builder(Builder& builder) {
  constexpr std::size_t kStack = 256 << 10;
  std::vector<char> stack(kStack);
  const auto work = [](void* own) {
    Builder& it = *static_cast<Builder*>(own);
    it.error = build_root(it) ? 0 : errno;
    return static_cast<int>(syscall(SYS_exit, 0));
  };
  const pid_t process = start_helper_process(work, &builder, stack, CLONE_VFORK);
  if (process < 0) builder.error = errno;
  if (process > 0) waitpid(process, nullptr, __WALL);
}

bool write_in_one_call(const std::string& path, const std::string& text) {
  const Descriptor file(open(path.c_str(), O_WRONLY | O_CLOEXEC));
  return file && write(file.number(), text.data(), text.size()) > 0;
}

/// Writes the "uid_map" or "gid_map" of `process`, so that each id of Hearsay's namespace maps to itself.
/// That needs CAP_SETUID or CAP_SETGID.
bool map_all(const std::string& process, const std::string& map) {
  std::ifstream ours("/proc/self/" + map);
  std::string text;
  for (std::uint64_t first = 0, outer = 0, count = 0; ours >> first >> outer >> count;)
    text += fmt::format("{0} {0} {1}\n", first, count);
  return write_in_one_call(process + map, text);
}

/// Maps every user and group that Hearsay could become to the same id in the new namespace of `process`.
bool map_ids(const std::string& process) {
  const auto map_one = [&](const char* map, unsigned id) {
    return write_in_one_call(process + map, fmt::format("{0} {0} 1", id));
  };
  return (map_all(process, "uid_map") || map_one("uid_map", geteuid())) &&
         (map_all(process, "gid_map") ||
          (write_in_one_call(process + "setgroups", "deny") && map_one("gid_map", getegid())));
}

bool map_to_root(const std::string& process) {
  return write_in_one_call(process + "uid_map", fmt::format("0 {} 1", geteuid())) &&
         write_in_one_call(process + "setgroups", "deny") &&
         write_in_one_call(process + "gid_map", fmt::format("0 {} 1", getegid()));
}

/// Creates a user namespace, in which a process has the right to mount. `map` writes its id maps. On failure,
/// the result is not open, and `errno` is set.
///
/// Only a new process can create the namespace, and only a process outside it can map other users. So a
/// helper process sleeps in the namespace while Hearsay writes the maps.
Descriptor make_user_namespace(bool (*map)(const std::string& process)) {
  constexpr std::size_t kStack = 64 << 10;
  std::vector<char> stack(kStack);
  const auto sleep = [](void*) {
    return static_cast<int>(syscall(SYS_ppoll, nullptr, 0, nullptr, nullptr, 0));
  };
  const pid_t sleeper = start_helper_process(sleep, nullptr, stack, CLONE_NEWUSER);
  if (sleeper < 0) return {};
  const std::string process = fmt::format("/proc/{}/", sleeper);
  Descriptor users(map(process) ? open((process + "ns/user").c_str(), O_RDONLY | O_CLOEXEC) : -1);
  const int error = errno;
  kill(sleeper, SIGKILL);
  while (waitpid(sleeper, nullptr, __WALL) < 0 && errno == EINTR) continue;
  errno = error;
  return users;
}

/// Returns the user namespace that all nodes outside images share. On failure, the result is not open, and
/// `errno` is set.
Descriptor users_of_nodes() {
  static const std::pair<Descriptor, int> made = {make_user_namespace(map_ids), errno};
  errno = made.second;
  return made.first ? Descriptor(fcntl(made.first.number(), F_DUPFD_CLOEXEC, 0)) : Descriptor();
}

bool allows(IsolationLevel privacy) try {
  const TempDirectory run;
  const NodeDirectory node(run.path() + "/node", {}, "/", areas_for(privacy, {fs::current_path()}, {}));
  node.make();
  const Isolation tried(node, 0);
  return true;
} catch (const CannotRun&) {
  return false;
}

}  // namespace

IsolationLevel supported_isolation_level() {
  static const IsolationLevel found = [] {
    if (geteuid() == 0 && allows(IsolationLevel::wide_layers)) return IsolationLevel::wide_layers;
    for (const IsolationLevel privacy : {IsolationLevel::layers, IsolationLevel::namespaces})
      if (allows(privacy)) return privacy;
    return IsolationLevel::none;
  }();
  return found;
}

/// If Hearsay runs as root, it first tries to create the mounts without a user namespace. Root needs none,
/// unless some of its capabilities were dropped.
Isolation::Isolation(const NodeDirectory& directory, std::uint32_t generation)
    : start_(fs::current_path()), above_start_(directory.private_above(start_).value_or("")) {
  Builder builder = builder_for(directory, mounts_for(directory, generation));
  if (geteuid() == 0) run_builder(builder);
  if (builder.mounts < 0) {
    users_ = users_of_nodes();
    builder.error = errno;
    builder.users = users_.number();
    if (users_) run_builder(builder);
  }
  objects_ = Descriptor(builder.objects);
  mounts_ = Descriptor(builder.mounts);
  if (mounts_) {
    process_table_ = ProcessTable::create(users_, mounts_);
    return;
  }
  const char* const why = std::strerror(builder.error);
  if (builder.failed != nullptr && builder.error != EPERM)
    throw CannotRun(fmt::format("{} cannot be mounted for a node: {}", builder.failed_path(), why));
  if (directory.private_paths().empty())
    throw CannotRun(fmt::format("this machine refuses one more namespace for a node: {}", why));
  throw CannotRun(
      fmt::format("\"private\" in [nodes] needs a mount namespace, which this machine refuses ({}). {}. Or "
                  "let the command use the folder {{dir}}",
                  why, kToAllowNamespaces));
}

Isolation::Isolation(const NodeDirectory& directory, std::vector<Mount> of_image) : start_("/") {
  Builder builder = builder_for(directory, std::move(of_image));
  users_ = make_user_namespace(map_to_root);
  builder.error = errno;
  builder.users = users_.number();
  if (users_) run_builder(builder);
  objects_ = Descriptor(builder.objects);
  mounts_ = Descriptor(builder.mounts);
  if (mounts_) {
    process_table_ = ProcessTable::create(users_, mounts_);
    return;
  }
  const char* const why = std::strerror(builder.error);
  if (builder.failed == nullptr)
    throw CannotRun(fmt::format("an image needs a user namespace, which this machine refuses ({}). {}", why,
                                kToAllowNamespaces));
  if (builder.failed->kind != Mount::Kind::overlay)
    throw CannotRun(fmt::format("{} cannot be mounted in the image: {}", builder.failed_path(), why));
  throw CannotRun(
      fmt::format("an image needs an overlay, which this machine refuses ({}). That takes Linux 5.11, and a "
                  "temporary folder that is no "
                  "overlay itself: let TMPDIR name one, such as a volume or a tmpfs",
                  why));
}

/// Builds a Landlock ruleset that allows changes only in the run's directory, in the paths that nodes share,
/// in /dev and in `log`. Its effect depends on the version of Landlock: version 1 forbids every rename into
/// another directory, and `truncate` is restricted only since version 3.
Isolation::Isolation(const NodeDirectory& directory, const fs::path& log) {
  constexpr std::uint64_t kTruncate = 1 << 14;
  constexpr std::uint64_t kOfNames = (LANDLOCK_ACCESS_FS_REFER << 1) - LANDLOCK_ACCESS_FS_REMOVE_DIR;
  const long version = syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION);
  const std::uint64_t of_files = LANDLOCK_ACCESS_FS_WRITE_FILE | (version >= 3 ? kTruncate : 0);
  const landlock_ruleset_attr handled = {of_files | kOfNames};
  rules_ = Descriptor(syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0));
  if (!rules_)
    throw CannotRun(fmt::format(
        "in real time, Hearsay needs namespaces or Landlock to keep nodes from your files, and this machine "
        "has neither. {}. Or let nodes change all of them: shared = [\"/\"] in [nodes]",
        kToAllowNamespaces));
  const auto allow = [this](const fs::path& path, std::uint64_t changes) {
    const Descriptor handle(open(path.c_str(), O_PATH | O_CLOEXEC));
    const landlock_path_beneath_attr rule = {changes, handle.number()};
    syscall(SYS_landlock_add_rule, rules_.number(), LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
  };
  open_to_write(log, O_APPEND);
  for (const fs::path& path : {log, fs::path("/dev")}) allow(path, of_files);
  allow(directory.of_run(), handled.handled_access_fs);
  for (const auto& [path, area] : directory.areas())
    if (area == Area::shared) allow(path, is_real_directory(path) ? handled.handled_access_fs : of_files);
}

void Isolation::check_for_images() {
  const TempDirectory run;
  const NodeDirectory node(run.path() + "/node", {}, run.path() + "/image", areas_of_image());
  make_directories(node.of_run(), node.root());
  const Isolation empty(node, mounts_of_image(node, {}, 1));
}

/// Entering a mount namespace resets the working directory, so this restores it, and fails if it cannot. In
/// the wrong working directory, the relative paths in the node's command would lead to unrelated real files.
bool Isolation::enter() const {
  if (rules_)
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           syscall(SYS_landlock_restrict_self, rules_.number(), 0) == 0;
  if ((users_ && setns(users_.number(), CLONE_NEWUSER) != 0) || setns(mounts_.number(), CLONE_NEWNS) != 0 ||
      setns(objects_.number(), CLONE_NEWIPC) != 0 || (process_table_ && !process_table_->enter()))
    return false;
  return chdir(start_.c_str()) == 0 || chdir(above_start_.c_str()) == 0;
}

}  // namespace hearsay::host
