// Small cases of system calls. The program prints the same lines on Linux and in virtual time. No line
// depends on the speed of the machine: a case that waits prints only whether it waited long enough.
//
//   cases FAMILY

#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <map>
#include <string>
#include <thread>

namespace {

constexpr long kMilli = 1'000'000;
constexpr timespec kShort = {0, 20 * kMilli};
constexpr timespec kLong = {100, 0};  // something else always ends such a wait

/// Prints the result of a call, or its error.
void show(const char* what, long result) {
  if (result < 0)
    std::printf("%s: %s\n", what, strerrorname_np(errno));
  else
    std::printf("%s: %ld\n", what, result);
  std::fflush(stdout);
}
#define SHOW(...) show(#__VA_ARGS__, (__VA_ARGS__))

long now(clockid_t clock = CLOCK_MONOTONIC) {
  timespec time = {};
  clock_gettime(clock, &time);
  return time.tv_sec * 1000 * kMilli + time.tv_nsec;
}

timespec soon(clockid_t clock) {
  const long time = now(clock) + kShort.tv_nsec;
  return {time / (1000 * kMilli), time % (1000 * kMilli)};
}

/// Also prints whether the call took kShort or longer. Linux counts some timeouts in ticks of up to 10 ms.
#define WAITS(...)                                                 \
  {                                                                \
    const long begin = now();                                      \
    SHOW(__VA_ARGS__);                                             \
    show("  waited", now() - begin >= kShort.tv_nsec / 2 ? 1 : 0); \
  }

/// The result of a call that must work.
int made(int descriptor) {
  if (descriptor < 0) std::abort();
  return descriptor;
}

void nap() { nanosleep(&kShort, nullptr); }

std::atomic<int> handled = 0;

void handle(int signal, int flags = 0) {
  struct sigaction action = {};
  action.sa_handler = [](int) { ++handled; };
  action.sa_flags = flags;
  sigaction(signal, &action, nullptr);
}

/// SIGALRM comes again and again, so it ends a call however late that begins.
void ring(bool on) {
  const timeval every = {0, on ? 20'000 : 0};
  const itimerval timer = {every, every};
  setitimer(ITIMER_REAL, &timer, nullptr);
}

sigset_t blocked(int signal) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, signal);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  return set;
}

std::array<char, 128> bytes;

void clocks() {
  const long ticks = times(nullptr);
  double before = 0;
  double after = 0;
  std::ifstream("/proc/uptime") >> before;
  WAITS(usleep(50'000));
  std::ifstream("/proc/uptime") >> after;
  SHOW(times(nullptr) - ticks >= 3);
  SHOW(after - before > 0.03);
  struct sysinfo about = {};
  SHOW(sysinfo(&about) == 0 && std::abs(about.uptime - now(CLOCK_BOOTTIME) / (1000 * kMilli)) < 30);
  SHOW(std::abs(time(nullptr) - now(CLOCK_REALTIME) / (1000 * kMilli)) < 30);
  for (const clockid_t clock : {CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME}) {
    const timespec end = soon(clock);
    SHOW(clock_nanosleep(clock, TIMER_ABSTIME, &end, nullptr));
    SHOW(now(clock) >= end.tv_sec * 1000 * kMilli + end.tv_nsec);
    SHOW(clock_nanosleep(clock, TIMER_ABSTIME, &end, nullptr));
  }
  const timespec wrong = {0, 1000 * kMilli};
  SHOW(nanosleep(&wrong, nullptr));
  SHOW(syscall(SYS_clock_gettime, 99, bytes.data()));
}

void interrupted_waits() {
  std::array<int, 2> ends = {};
  SHOW(pipe(ends.data()));
  const int epoll = epoll_create1(0);
  for (const int flags : {0, SA_RESTART}) {
    handle(SIGALRM, flags);
    ring(true);
    timespec left = kLong;
    SHOW(nanosleep(&left, &left));
    SHOW(left.tv_sec > 0 && left.tv_sec <= kLong.tv_sec && left.tv_nsec > 0);
    const timespec for_ever = {LONG_MAX, 0};
    SHOW(nanosleep(&for_ever, nullptr));
    timeval rest = {100, 0};
    SHOW(select(0, nullptr, nullptr, nullptr, &rest));
    SHOW(rest.tv_sec > 0 && rest.tv_sec < 100);
    SHOW(poll(nullptr, 0, 100'000));
    epoll_event event = {};
    SHOW(epoll_wait(epoll, &event, 1, -1));
    SHOW(pause());
    int word = 0;
    SHOW(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &kLong));
    std::thread writer([&] {
      blocked(SIGALRM);
      for (const int before = handled; flags != 0 && handled < before + 2;) nap();
      if (flags != 0) write(ends[1], "x", 1);
    });
    SHOW(read(ends[0], bytes.data(), 1));
    writer.join();
    ring(false);
  }
}

void signals() {
  handle(SIGUSR1);
  SHOW(raise(SIGUSR1));
  SHOW(handled);
  SHOW(kill(getpid(), SIGUSR1));
  SHOW(handled);
  const sigset_t user = blocked(SIGUSR1);
  WAITS(sigtimedwait(&user, nullptr, &kShort));
  SHOW(sigqueue(getpid(), SIGUSR1, {.sival_int = 7}));
  siginfo_t info = {};
  SHOW(sigwaitinfo(&user, &info));
  SHOW(info.si_value.sival_int);
  sigset_t none;
  sigemptyset(&none);
  raise(SIGUSR1);
  SHOW(sigsuspend(&none));
  raise(SIGUSR1);
  pollfd idle = {socket(AF_INET, SOCK_DGRAM, 0), POLLIN, 0};
  SHOW(ppoll(&idle, 1, &kLong, &none));
  raise(SIGUSR1);
  constexpr int kOther = 60;
  dup2(made(socket(AF_INET, SOCK_DGRAM, 0)), kOther);
  fd_set readable = {};
  FD_SET(kOther, &readable);
  SHOW(pselect(kOther + 1, &readable, nullptr, nullptr, &kLong, &none));
  SHOW(handled);
  const sigset_t alarms = blocked(SIGALRM);
  const int file = signalfd(-1, &alarms, 0);
  pollfd ready = {file, POLLIN, 0};
  SHOW(poll(&ready, 1, 0));
  ring(true);
  SHOW(read(file, bytes.data(), bytes.size()));
  SHOW(poll(&ready, 1, -1));
  SHOW(read(file, bytes.data(), bytes.size()));
  const int epoll = epoll_create1(0);
  epoll_event event = {.events = EPOLLIN, .data = {}};
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, file, &event));
  SHOW(epoll_wait(epoll, &event, 1, -1));
}

void timers() {
  SHOW(alarm(100));
  itimerval interval = {};
  SHOW(getitimer(ITIMER_REAL, &interval) == 0 && interval.it_value.tv_sec > 50);
  SHOW(alarm(0) > 50);
  const sigset_t set = blocked(SIGRTMIN);
  sigevent event = {};
  event.sigev_signo = SIGRTMIN;
  event.sigev_value.sival_int = 42;
  timer_t timer = {};
  const itimerspec often = {{0, kMilli}, {0, kMilli}};
  SHOW(timer_create(CLOCK_MONOTONIC, &event, &timer));
  SHOW(timer_settime(timer, 0, &often, nullptr));
  nap();
  siginfo_t info = {};
  SHOW(sigwaitinfo(&set, &info) == SIGRTMIN && info.si_code == SI_TIMER);
  SHOW(info.si_value.sival_int);
  SHOW(timer_getoverrun(timer) > 5);
  itimerspec setting = {};
  SHOW(timer_gettime(timer, &setting) == 0 && setting.it_interval.tv_nsec == kMilli);
  SHOW(timer_delete(timer));
  SHOW(timer_delete(timer));

  static sem_t called;
  sem_init(&called, 0, 0);
  event.sigev_notify = SIGEV_THREAD;
  event.sigev_notify_function = [](sigval) { sem_post(&called); };
  const itimerspec once = {{}, kShort};
  SHOW(timer_create(CLOCK_REALTIME, &event, &timer));
  WAITS(timer_settime(timer, 0, &once, nullptr) + sem_wait(&called));

  const int file = timerfd_create(CLOCK_REALTIME, 0);
  std::uint64_t count = 0;
  WAITS(timerfd_settime(file, 0, &once, nullptr) + read(file, &count, sizeof count));
  SHOW(count);
  SHOW(timerfd_gettime(file, &setting) == 0 && setting.it_value.tv_nsec == 0);
  timerfd_settime(file, 0, &often, nullptr);
  nap();
  SHOW(read(dup(file), &count, sizeof count) == sizeof count && count > 5);
  const itimerspec past = {{}, {1, 0}};
  SHOW(timerfd_settime(file, TFD_TIMER_ABSTIME, &past, &setting) + read(file, &count, sizeof count));
  SHOW(setting.it_interval.tv_nsec);
  SHOW(read(timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK), &count, sizeof count));

  constexpr clockid_t kUnknownClock = 99;
  SHOW(timerfd_create(kUnknownClock, 0));
  SHOW(timerfd_create(CLOCK_MONOTONIC, 1));
  SHOW(timer_create(kUnknownClock, nullptr, &timer));
  SHOW(timer_create(CLOCK_MONOTONIC_RAW, nullptr, &timer));
  SHOW(timerfd_settime(file, 64, &once, nullptr));
  SHOW(syscall(SYS_timerfd_settime, file, 0, nullptr, nullptr));
  SHOW(syscall(SYS_timerfd_gettime, file, nullptr));
}

void futexes() {
  int word = 0;
  int other = 0;
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 1, nullptr));
  WAITS(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &kShort));
  const timespec end = soon(CLOCK_REALTIME);
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT_BITSET_PRIVATE | FUTEX_CLOCK_REALTIME, 0, &end, nullptr, ~0));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 1));
  std::thread waiter([&] { syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, nullptr); });
  while (syscall(SYS_futex, &word, FUTEX_CMP_REQUEUE_PRIVATE, 0, 1, &other, 0) == 0) nap();
  SHOW(syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 1));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAKE_OP_PRIVATE, 1, 1, &other,
               FUTEX_OP(FUTEX_OP_ADD, 5, FUTEX_OP_CMP_EQ, 0)));
  SHOW(other);
  waiter.join();

  pthread_t sleeper = {};
  const auto sleep_for_ever = [](void*) -> void* {
    for (;;) pause();
  };
  pthread_create(&sleeper, nullptr, sleep_for_ever, nullptr);
  nap();
  SHOW(pthread_cancel(sleeper) + pthread_join(sleeper, nullptr));

  auto* shared = static_cast<sem_t*>(
      mmap(nullptr, sizeof(sem_t), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  sem_init(shared, 1, 0);
  if (fork() == 0) {
    nap();
    _exit(sem_post(shared));
  }
  SHOW(sem_wait(shared));
  SHOW(wait(nullptr) > 0);
}

void files() {
  std::array<int, 2> ends = {};
  SHOW(pipe2(ends.data(), O_CLOEXEC));
  SHOW(ends[1] - ends[0]);
  SHOW(fcntl(ends[0], F_GETFD));
  const int copy = made(fcntl(ends[1], F_DUPFD, 100));
  SHOW(copy);
  SHOW(fcntl(copy, F_GETFD));
  SHOW(dup2(copy, 101));
  std::array<pollfd, 4> polled = {
      {{ends[0], POLLIN, 1}, {copy, POLLOUT, 0}, {-1, POLLIN, 1}, {999, POLLIN, 0}}};
  SHOW(poll(polled.data(), polled.size(), -1));
  for (const pollfd& each : polled) SHOW(each.revents);
  WAITS(poll(polled.data(), 1, 20));
  fcntl(ends[0], F_SETFL, O_NONBLOCK);
  close(ends[1]);
  close(copy);
  SHOW(read(ends[0], bytes.data(), 1));
  SHOW(write(101, "abc", 3));
  const std::array<iovec, 2> parts = {{{bytes.data(), 1}, {bytes.data() + 1, 9}}};
  SHOW(readv(ends[0], parts.data(), 2));
  SHOW(close_range(101, 200, 0));
  fd_set set;
  FD_ZERO(&set);
  FD_SET(ends[0], &set);
  SHOW(select(ends[0] + 1, &set, nullptr, nullptr, nullptr));
  SHOW(read(ends[0], bytes.data(), 1));
  close(ends[0]);
  SHOW(select(ends[0] + 1, &set, nullptr, nullptr, nullptr));
  SHOW(read(ends[0], bytes.data(), 1));

  std::signal(SIGPIPE, SIG_IGN);
  SHOW(pipe(ends.data()) + close(ends[0]));
  SHOW(write(ends[1], "x", 1));

  const int counter = eventfd(0, 0);
  const int epoll = epoll_create1(0);
  epoll_event event = {.events = EPOLLIN | EPOLLET, .data = {}};
  epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &event);
  WAITS(epoll_wait(epoll, &event, 1, 20));
  std::jthread adder([&] {
    nap();
    eventfd_write(counter, 3);
  });
  SHOW(epoll_wait(epoll, &event, 1, -1));
  SHOW(epoll_wait(epoll, &event, 1, 0));

  SHOW(write(dup(STDOUT_FILENO), "through a copy\n", 15));
  SHOW(read(open("/dev/urandom", O_RDONLY), bytes.data(), 16));

  const std::string fifo = std::string(std::getenv("NODE_DIR")) + "/fifo";
  SHOW(mkfifo(fifo.c_str(), 0600));
  const int reader = open(fifo.c_str(), O_RDWR);
  std::jthread writer([&] {
    nap();
    write(reader, "xy", 2);
  });
  SHOW(read(reader, bytes.data(), 9));
}

void sockets() {
  std::array<int, 2> pair = {};
  SHOW(socketpair(AF_UNIX, SOCK_DGRAM, 0, pair.data()));
  SHOW(recv(pair[0], bytes.data(), 1, MSG_DONTWAIT));
  const timeval timeout = {0, 20'000};
  setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  WAITS(recv(pair[0], bytes.data(), 1, 0));
  WAITS(read(pair[0], bytes.data(), 1));
  SHOW(send(pair[1], "ab", 2, 0) + recv(pair[0], bytes.data(), 9, 0));

  sockaddr_un address = {AF_UNIX, {}};
  std::snprintf(address.sun_path, sizeof address.sun_path, "%s/socket", std::getenv("NODE_DIR"));
  const auto* name = reinterpret_cast<const sockaddr*>(&address);
  const int listener = made(socket(AF_UNIX, SOCK_STREAM, 0));
  SHOW(bind(listener, name, sizeof address) + listen(listener, 1));
  std::jthread client([&] {
    nap();
    const int own = made(socket(AF_UNIX, SOCK_STREAM, 0));
    if (connect(own, name, sizeof address) == 0) nap();
    close(own);
  });
  const int accepted = accept4(listener, nullptr, nullptr, SOCK_CLOEXEC);
  SHOW(fcntl(accepted, F_GETFD));
  SHOW(read(accepted, bytes.data(), 1));
}

/// Connects to a Unix socket whose queue is full.
void connect_to_full_queue(const std::string& name, int type) {
  sockaddr_un address = {AF_UNIX, {}};
  name.copy(address.sun_path, sizeof address.sun_path - 1);
  const auto* const to = reinterpret_cast<const sockaddr*>(&address);
  const auto join = [&](int own) { return connect(own, to, sizeof address); };
  const int listener = made(socket(AF_UNIX, type, 0));
  SHOW(bind(listener, to, sizeof address) + listen(listener, 0) + join(made(socket(AF_UNIX, type, 0))));
  SHOW(join(made(socket(AF_UNIX, type | SOCK_NONBLOCK, 0))));
  const int hasty = made(socket(AF_UNIX, type, 0));
  const int patient = made(socket(AF_UNIX, type, 0));
  // Linux counts this timeout from its last tick, which can be tens of milliseconds old on a busy machine.
  timeval timeout = {0, 200'000};
  setsockopt(hasty, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  WAITS(join(hasty));

  timeout = {kLong.tv_sec, 0};
  setsockopt(hasty, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  handle(SIGALRM);
  ring(true);
  SHOW(join(patient));
  handle(SIGALRM, SA_RESTART);
  SHOW(join(hasty));
  std::thread acceptor([&] {
    blocked(SIGALRM);
    for (const int before = handled; handled < before + 2;) nap();
    accept(listener, nullptr, nullptr);
  });
  SHOW(join(patient));
  acceptor.join();
  ring(false);

  const std::jthread closer([&] {
    nap();
    close(listener);
  });
  SHOW(join(hasty));
}

void full_queues() {
  const char* const given = std::getenv("NODE_DIR");
  if (given == nullptr) std::abort();
  const std::string folder = given;
  connect_to_full_queue(folder + "/stream", SOCK_STREAM);
  connect_to_full_queue(folder + "/packets", SOCK_SEQPACKET);
  connect_to_full_queue('\0' + folder, SOCK_STREAM);
}

void processes() {
  SHOW(wait(nullptr));
  const pid_t parent = getpid();
  SHOW(getpgid(parent) > 0 && getsid(parent) >= 0);
  rlimit limit = {};
  SHOW(prlimit(parent, RLIMIT_NOFILE, nullptr, &limit) == 0 && limit.rlim_cur > 0);
  SHOW(std::ifstream("/proc/" + std::to_string(parent) + "/status").good());
  const sigset_t user = blocked(SIGUSR1);
  const pid_t child = fork();
  if (child == 0) {
    kill(getppid(), getppid() == parent ? SIGUSR1 : SIGKILL);
    pause();
  }
  SHOW(sigwaitinfo(&user, nullptr));
  int status = 0;
  SHOW(waitpid(child, &status, WNOHANG));
  pollfd end = {static_cast<int>(syscall(SYS_pidfd_open, child, 0)), POLLIN, 0};
  SHOW(kill(child, SIGTERM) + poll(&end, 1, -1));
  SHOW(waitpid(child, &status, 0) == child && WTERMSIG(status) == SIGTERM);
  handle(SIGCHLD, SA_RESTART);
  const char* const script = "sleep 0.02; (sleep 0.02; echo piped) | cat; exit 3";
  WAITS(std::system(script) >> 8);  // NOLINT(bugprone-command-processor)

  // An older child calls exec and ends while its parent waits in vfork for a younger one.
  const auto run_true_after = [](useconds_t delay) {
    usleep(delay);
    execl("/bin/true", "true", nullptr);
    _exit(1);
  };
  if (fork() == 0) run_true_after(1'000);
  // NOLINTNEXTLINE(clang-analyzer-security.insecureAPI.vfork,clang-analyzer-unix.Vfork,bugprone-unsafe-functions)
  if (vfork() == 0) run_true_after(5'000);
  SHOW(wait(nullptr) > 0 && wait(nullptr) > 0);
}

/// A thread waits in a loop for one that sleeps. Only a server can do that in virtual time.
void spins() {
  std::atomic<bool> is_done = false;
  std::thread sleeper([&] {
    usleep(2'000);
    is_done = true;
  });
  while (!is_done) continue;
  sleeper.join();
}

}  // namespace

int main(int count, char** words) {
  const std::map<std::string, void (*)()> families = {
      {"clocks", clocks},   {"interrupted_waits", interrupted_waits},
      {"signals", signals}, {"timers", timers},
      {"futexes", futexes}, {"files", files},
      {"sockets", sockets}, {"processes", processes},
      {"spins", spins},     {"full_queues", full_queues}};
  if (count != 2 || !families.contains(words[1])) return 64;
  families.find(words[1])->second();
  std::puts("the end");
}
