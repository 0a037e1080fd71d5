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

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "host/folder.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

/// One step towards the new root.
struct Mounting {
  enum class What : std::uint8_t { folder, file, link, empty_disk, bind, bind_all };
  What what;
  std::string path;
  std::string source = {};  // or the target of a link, or the options of a disk
  bool may_vanish = false;  // its source belongs to the real machine, which may remove it meanwhile
};

/// The new root is built in a folder of its own, the stage. It begins as a copy of all mounts.
class MountPlan {
 public:
  explicit MountPlan(std::string stage) : stage_(std::move(stage)) { add(What::bind_all, "/", "/"); }

  /// A mount needs a folder to cover. So the nearest real folder above a missing path becomes one in memory,
  /// which shows each entry of the real one.
  void make_room(const std::set<fs::path>& paths) {
    std::set<fs::path> parents;
    std::error_code error;
    for (const fs::path& path : paths) {
      fs::path parent = path;
      while (!fs::is_directory(parent, error)) parent = parent.parent_path();
      if (parent != path) parents.insert(parent);
    }
    for (const fs::path& parent : parents) {
      add(What::empty_disk, parent,
          fmt::format("mode={:o}", static_cast<unsigned>(fs::status(parent).permissions())));
      for (const fs::directory_entry& entry : fs::directory_iterator(parent, error))
        if (!paths.contains(entry.path())) show(entry);
    }
  }

  void bind(const fs::path& path, const std::string& source) {
    fs::path above;
    for (const fs::path& name : path) add(What::folder, above /= name);
    add(What::bind, path, source);
  }

  const std::string& stage() const { return stage_; }
  const std::vector<Mounting>& steps() const { return steps_; }

 private:
  using What = Mounting::What;

  void add(What what, const fs::path& path, std::string source = {}, bool may_vanish = false) {
    steps_.push_back({what, stage_ + path.string(), std::move(source), may_vanish});
  }

  void show(const fs::directory_entry& entry) {
    std::error_code error;
    if (entry.is_symlink(error)) return add(What::link, entry, fs::read_symlink(entry, error), true);
    add(entry.is_directory(error) ? What::folder : What::file, entry);
    add(What::bind_all, entry, entry.path(), true);
  }

  std::string stage_;
  std::vector<Mounting> steps_;
};

/// What the process that makes the namespace needs, and what it finds. It shares our memory and our files.
struct Builder {
  const MountPlan& plan;
  bool needs_users;
  std::array<std::pair<const char*, std::string>, 3> maps = {
      {{"/proc/self/setgroups", "deny"},
       {"/proc/self/uid_map", fmt::format("{0} {0} 1", geteuid())},
       {"/proc/self/gid_map", fmt::format("{0} {0} 1", getegid())}}};
  int users = -1;
  int mounts = -1;
  int error = 0;
  const char* failed_at = nullptr;  // a path; null: the namespace itself is refused
};

bool carry_out(const Mounting& step) {
  using What = Mounting::What;
  const char* const path = step.path.c_str();
  const char* const source = step.source.c_str();
  if (step.what == What::folder) return mkdir(path, 0755) == 0 || errno == EEXIST;
  if (step.what == What::file) return mknod(path, S_IFREG, 0) == 0;
  if (step.what == What::link) return symlink(source, path) == 0;
  if (step.what == What::empty_disk) return mount("tmpfs", path, "tmpfs", 0, source) == 0;
  return mount(source, path, nullptr, step.what == What::bind_all ? MS_BIND | MS_REC : int{MS_BIND},
               nullptr) == 0;
}

bool write_maps(const Builder& builder) {
  return std::ranges::all_of(builder.maps, [](const auto& each) {
    const long file = syscall(SYS_openat, AT_FDCWD, each.first, O_WRONLY | O_CLOEXEC);
    const bool is_written = syscall(SYS_write, file, each.second.data(), each.second.size()) > 0;
    syscall(SYS_close, file);
    return is_written;
  });
}

/// No mount reaches the real machine, since all become private first.
bool build_root(Builder& builder) {
  if (unshare(CLONE_NEWNS | (builder.needs_users ? CLONE_NEWUSER : 0)) != 0 ||
      (builder.needs_users && !write_maps(builder)) ||
      mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    return false;
  for (const Mounting& step : builder.plan.steps())
    if (builder.failed_at = step.path.c_str(); !carry_out(step) && !step.may_vanish) return false;
  const auto open_own = [](const char* path) {
    return static_cast<int>(syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC));
  };
  if (builder.needs_users) builder.users = open_own("/proc/self/ns/user");
  builder.mounts = open_own("/proc/self/ns/mnt");
  return builder.mounts >= 0 && chdir(builder.plan.stage().c_str()) == 0 &&
         mount(".", "/", nullptr, MS_MOVE, nullptr) == 0;
}

/// Hearsay has threads, so only a new process can get a user namespace.
void run_builder(Builder& builder) {
  constexpr std::size_t kStack = 256 << 10;
  std::vector<char> stack(kStack);
  const auto work = [](void* own) {
    Builder& it = *static_cast<Builder*>(own);
    it.error = build_root(it) ? 0 : errno;
    return static_cast<int>(syscall(SYS_exit, 0));
  };
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);  // our handlers must not run in the new process
  const pid_t process = clone(work, stack.data() + kStack, CLONE_VM | CLONE_VFORK | CLONE_FILES, &builder);
  if (process < 0) builder.error = errno;
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (process > 0) waitpid(process, nullptr, __WALL);
}

}  // namespace

/// If a private path hides the folder of the run, that is shown again.
PrivatePaths::PrivatePaths(const std::vector<std::string>& paths, const std::string& folder)
    : start_(fs::current_path()) {
  std::error_code error;
  std::set<fs::path> real;
  for (const std::string& path : paths) real.insert(fs::weakly_canonical(path, error));
  fs::create_directory(folder + ".root", error);
  MountPlan plan(folder + ".root");
  plan.make_room(real);
  for (const std::string& path : paths) plan.bind(fs::weakly_canonical(path, error), place_of(path, folder));
  const fs::path of_run = fs::weakly_canonical(fs::path(folder).parent_path(), error);
  for (const fs::path& path : real)
    if (of_run.string().starts_with(path.string() + '/')) plan.bind(of_run, of_run);

  for (const bool needs_users : {false, true}) {
    Builder builder = {plan, needs_users};
    run_builder(builder);
    users_ = Descriptor(builder.users);
    mounts_ = Descriptor(builder.mounts);
    if (builder.error == 0) return;
    if (builder.failed_at != nullptr && builder.error != EPERM && builder.error != EACCES)
      throw CannotRun(fmt::format("\"private\" in [nodes]: {} cannot be mounted: {}",
                                  printable(builder.failed_at + plan.stage().size()),
                                  std::strerror(builder.error)));
    if (needs_users)
      throw CannotRun(fmt::format(
          "\"private\" in [nodes] needs a mount namespace, which this machine refuses ({}). In Docker, add "
          "--security-opt seccomp=unconfined --security-opt apparmor=unconfined. On Ubuntu, set "
          "kernel.apparmor_restrict_unprivileged_userns=0. Or let the command use the folder {{dir}}",
          std::strerror(builder.error)));
  }
}

bool PrivatePaths::are_allowed() try {
  const Folder folder;
  const PrivatePaths none({}, folder.path() + "/node");
  return true;
} catch (const CannotRun&) {
  return false;
}

bool PrivatePaths::enter() const {
  if ((users_ && setns(users_.number(), CLONE_NEWUSER) != 0) || setns(mounts_.number(), CLONE_NEWNS) != 0)
    return false;
  return chdir(start_.c_str()) == 0 || chdir("/") == 0;  // a private path may hide it
}

}  // namespace hearsay::host
