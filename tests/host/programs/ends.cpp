// Ways to crash and to hang. The stack of each must show the function `culprit`, and never `harmless`.
//
//   ends WAY

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csetjmp>
#include <csignal>
#include <cstdlib>
#include <functional>
#include <map>
#include <string>
#include <thread>

namespace {

using Deed = std::function<void()>;

void culprit(const Deed& deed) { deed(); }

void fault() {
  static int* volatile nowhere = nullptr;
  *nowhere = 1;  // NOLINT(clang-analyzer-core.NullDereference)
}

void on_fault(void (*handler)(int), int flags) {
  struct sigaction action = {};
  action.sa_handler = handler;
  action.sa_flags = flags;
  sigaction(SIGSEGV, &action, nullptr);
}

/// Survives a SIGSEGV, as a JVM does.
void harmless() {
  static sigjmp_buf back;
  on_fault([](int) { siglongjmp(back, 1); }, SA_RESETHAND);
  if (sigsetjmp(back, 1) == 0) fault();
}

Deed after_a_harmless_fault(const Deed& deed) {
  return [=] {
    harmless();
    culprit(deed);
  };
}

/// A second thread has the fault, while the first one waits.
Deed with_handler(void (*handler)(int), int flags = 0) {
  return [=] {
    on_fault(handler, SA_RESETHAND | flags);
    std::thread(culprit, fault).join();
  };
}

/// A second thread loops, while the first one waits.
Deed looping(const Deed& turn) {
  return [=] {
    std::thread(culprit, [&] {
      for (;;) turn();
    }).join();
  };
}

void signal_process(int signal) {
  kill(getpid(), signal);
  sleep(1);
}

void after_a_child() {
  if (fork() == 0) {
    harmless();
    _exit(0);
  }
  wait(nullptr);
  culprit(fault);
}

void poll_output() {
  pollfd output = {STDOUT_FILENO, POLLOUT, 0};
  poll(&output, 1, -1);
}

/// Now and then, the clock makes the thread wait a moment.
void read_clock_seldom() {
  for (int i = 0; i < 15; ++i) getpid();
  static_cast<void>(std::chrono::steady_clock::now());
}

void log_much() {
  static const std::string line = std::string(1 << 16, 'x') + '\n';
  write(STDOUT_FILENO, line.data(), line.size());
}

}  // namespace

int main(int count, char** words) {
  const std::map<std::string, Deed> ways = {
      {"aborts_later", after_a_harmless_fault(std::abort)},
      {"faults_later", after_a_harmless_fault(fault)},
      {"raises_later", after_a_harmless_fault([] { raise(SIGSEGV); })},
      {"faults_after_a_child", after_a_child},
      {"handler_returns", with_handler([](int) {})},
      {"handler_raises", with_handler([](int signal) { raise(signal); }, SA_NODEFER)},
      {"handler_signals_its_process", with_handler(signal_process, SA_NODEFER)},
      {"handler_aborts", with_handler([](int) { std::abort(); })},
      {"handler_exits", with_handler([](int) { _exit(1); })},
      {"exits_later", after_a_harmless_fault([] { _exit(1); })},
      {"computes", after_a_harmless_fault(looping([] {}))},
      {"polls", looping(poll_output)},
      {"fails_to_accept", looping([] { accept(STDIN_FILENO, nullptr, nullptr); })},
      {"crawls", looping(read_clock_seldom)},
      {"logs", looping(log_much)}};
  if (count != 2 || !ways.contains(words[1])) return 64;
  ways.find(words[1])->second();
}
