#include "host/supervisor.hpp"

#include <errno.h>
#include <fmt/format.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <string_view>
#include <utility>

#include "host/system_calls.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {
namespace {

constexpr int kPatience = 10;  // milliseconds to wait for a call before we look why none comes

/// Each limit is a number of silences in a row. After it we assume: the sleeping thread waits for one that
/// has no turn yet; it waits in a call that we do not trap; a started thread has ended unseen; no call will
/// ever come.
constexpr int kForAnother = 3;
constexpr int kForUnknown = 200;
constexpr int kForNobody = 100;
constexpr int kForNothing = 6000;

/// After this much computing we assume: the thread waits for another one in a loop; the program never rests.
constexpr Nanos kSpins = kNanosInSecond / 2;
constexpr Nanos kNeverRests = 5 * kNanosInSecond;

/// A program that reads a file until it changes, and does nothing else, makes calls without end. After this
/// much computing in one instant we assume that. Some programs need seconds to start.
constexpr Nanos kNeverEnds = 20 * kNanosInSecond;

bool is_gone(pid_t thread) {
  const char state = state_of(thread);
  return state == 'X' || state == 'Z';
}

std::string where_asleep(const Thread& thread) {
  constexpr std::pair<int, std::string_view> kNames[] = {
      {SYS_fcntl, "fcntl"},     {SYS_flock, "flock"}, {SYS_futex, "futex"},
      {SYS_msgrcv, "msgrcv"},   {SYS_pause, "pause"}, {SYS_rt_sigsuspend, "rt_sigsuspend"},
      {SYS_semop, "semop"},     {SYS_write, "write"}, {SYS_rt_sigtimedwait, "rt_sigtimedwait"},
      {SYS_sendmsg, "sendmsg"}, {SYS_open, "open"},   {SYS_openat, "openat"}};
  std::ifstream file(fmt::format("/proc/{}/syscall", thread.id));
  int number = -1;
  file >> number;
  const auto known = std::ranges::find(kNames, number, &std::pair<int, std::string_view>::first);
  return fmt::format("its thread \"{}\" waits in the system call {}", status_of(thread.id, "Name:"),
                     known == std::end(kNames) ? std::to_string(number) : std::string(known->second));
}

}  // namespace

Supervisor::Supervisor(pid_t process, int listener, const Key& chance, std::function<void()> read_output)
    : listener_(listener), chance_(chance), read_output_(std::move(read_output)) {
  add_program(process);
}

/// Also kills all processes that the node started. Orphans among them are children of this process.
Supervisor::~Supervisor() {
  for (const auto& program : programs_) program->kill();
  for (const auto& program : programs_) program->wait_for_end();
  for (const auto& program : programs_) ended_.push_back(program->id());
  for (const pid_t program : ended_) waitpid(program, nullptr, WNOHANG);
  for (const Timer& timer : timers_)
    if (timer.file >= 0) close(timer.file);
  close(listener_);
}

void Supervisor::run(Tick now) {
  began_ = now_ = std::max(now_, kUpAtZero + now * 1000);
  ++calls_;  // other nodes may have written what a thread waits for
  first_call_ = calls_;
  for (const auto& program : programs_) program->set_clock(now_);
  end_waits();
  while (!programs_.empty()) {
    if (is_running())
      hear_call();
    else if (!queue_.empty())
      give_turn();
    else if (!look_again())
      return;
  }
}

Tick Supervisor::next() const {
  Nanos next = kForever;
  for (const auto& thread : threads_)
    if (thread->state == Thread::State::trapped) next = std::min(next, thread->until);
  for (const Timer& timer : timers_) next = std::min(next, timer.at);
  return next == kForever ? kNever : (next - kUpAtZero + 999) / 1000;
}

// ---- Calls come.

bool Supervisor::is_running() const {
  return expected_ > 0 || std::ranges::any_of(threads_, [](const auto& thread) {
           return thread->state == Thread::State::running;
         });
}

void Supervisor::hear_call() {
  std::vector<pollfd> events = {{listener_, POLLIN, 0}};
  for (const auto& program : programs_) events.push_back({program->handle(), POLLIN, 0});
  if (poll(events.data(), events.size(), kPatience) == 0) return bear_silence();
  if ((events[0].revents & POLLIN) == 0) return forget_ended();
  seccomp_notif call = {};
  if (ioctl(listener_, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) hear(call);
}

void Supervisor::hear(const seccomp_notif& call) {
  silence_ = 0;
  ++calls_;
  mind_loops();
  const auto id = static_cast<pid_t>(call.pid);
  const auto known = std::ranges::find(threads_, id, &Thread::id);
  const bool is_new = known == threads_.end();
  Thread& thread = is_new ? add_thread(id) : **known;
  const bool was_replaced = thread.state == Thread::State::replaced;
  const bool is_interrupted =
      (thread.state == Thread::State::trapped || thread.left_by_signal) && thread.repeats(call.data);
  thread.left_by_signal = false;
  if (!is_new) {  // a signal may have ended the call before this one
    std::erase(queue_, &thread);
    thread.until = kForever;
  }
  thread.call = call;
  now_ = std::max(now_, thread.program->clock());
  // A thread that starts another one goes on first, whichever makes the first call.
  if (is_new) expected_ = std::max(expected_ - 1, 0);
  if (is_new || expected_ > 0 || was_replaced) return queue_unseen(thread, !is_new);
  // After some signal handlers the kernel repeats every trapped call. Those that wait for a time must not
  // repeat.
  if (is_interrupted && ends_by_signal(thread)) return send(thread, Answer::give(-EINTR));
  treat(thread);
}

/// Looks once in many calls how long the programs have computed since the first time that it looked.
void Supervisor::mind_loops() {
  constexpr std::uint64_t kMany = 10'000;
  const std::uint64_t calls = calls_ - first_call_;
  if (calls == 0 || calls % kMany != 0) return;
  if (calls == kMany) computed_in_calls_ = computed();
  if (computed() - computed_in_calls_ > kNeverEnds) throw NeverPauses();
}

Nanos Supervisor::computed() const {
  Nanos sum = 0;
  for (const auto& program : programs_) sum += program->computed();
  return sum;
}

void Supervisor::add_program(pid_t id) {
  if (repeating_.contains(std::atoi(status_of(id, "PPid:").c_str()))) repeating_.insert(id);
  programs_.push_back(std::make_unique<Program>(id, chance_.with(programs_.size() + ended_.size())));
}

Thread& Supervisor::add_thread(pid_t id) {
  const auto process = static_cast<pid_t>(std::atoi(status_of(id, "Tgid:").c_str()));
  if (std::ranges::none_of(programs_, [&](const auto& each) { return each->id() == process; }))
    add_program(process);
  const auto program = std::ranges::find(programs_, process, &Program::id);
  threads_.push_back(std::make_unique<Thread>(Thread{.id = id, .program = program->get()}));
  return *threads_.back();
}

void Supervisor::treat(Thread& thread) {
  if (thread.program->may_be_new() && thread.program->begin()) {
    repeating_.erase(thread.program->id());  // a new program has no handlers
    std::vector<Thread*> gone;               // its other threads ended when it became another program
    for (const auto& other : threads_)
      if (other->program == thread.program && other.get() != &thread) gone.push_back(other.get());
    for (Thread* other : gone) forget(*other);
    if (wake_replaced(*thread.program) || !queue_.empty()) return queue_unseen(thread, false);
  }
  const auto how = std::ranges::find(table(), thread.number(), &TrappedCall::number);
  settle(thread, how == table().end() ? Answer::go_on() : (this->*how->treat)(thread));
}

// ---- Calls end.

void Supervisor::settle(Thread& thread, const Answer& answer) {
  if (answer.others_first && !queue_.empty()) return queue(thread, answer);
  if (answer.kind != Answer::Kind::wait) return send(thread, answer);
  thread.state = Thread::State::trapped;
  thread.until = answer.until;
}

void Supervisor::send(Thread& thread, const Answer& answer) {
  thread.program->set_clock(now_);
  seccomp_notif_resp response = {};
  response.id = thread.call.id;
  if (answer.kind != Answer::Kind::give)
    response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  else if (answer.result < 0)
    response.error = static_cast<std::int32_t>(answer.result);
  else
    response.val = answer.result;
  if (thread.state != Thread::State::replaced) thread.state = Thread::State::running;
  ioctl(listener_, SECCOMP_IOCTL_NOTIF_SEND,
        &response);  // fails if a signal ended the call; the thread runs in any case
  if (answer.kind != Answer::Kind::end) return;
  while (thread.number() == SYS_exit && !is_gone(thread.id)) sched_yield();
  if (thread.number() == SYS_exit) return forget(thread);
  while (!thread.program->wait_for_end(kPatience)) read_output_();
  forget_ended();
}

void Supervisor::queue(Thread& thread, const Answer& answer) {
  thread.state = Thread::State::queued;
  thread.answer = answer;
  thread.until = kForever;
  queue_.push_back(&thread);
}

void Supervisor::queue_unseen(Thread& thread, bool first) {
  thread.state = Thread::State::queued;
  thread.answer.reset();
  queue_.insert(first ? queue_.begin() : queue_.end(), &thread);
}

void Supervisor::give_turn() {
  Thread& thread = *queue_.front();
  queue_.pop_front();
  if (thread.answer)
    send(thread, *thread.answer);
  else
    treat(thread);
}

// ---- What threads wait for comes.

void Supervisor::end_waits() {
  std::vector<Thread*> over;
  for (const auto& thread : threads_)
    if (thread->state == Thread::State::trapped && thread->until <= now_) over.push_back(thread.get());
  std::ranges::stable_sort(over, {}, &Thread::until);
  for (Thread* thread : over) queue(*thread, time_over(*thread));
  for (Timer& timer : timers_)
    if (timer.at <= now_) fire(timer);
  forget_timers();
}

void Supervisor::forget_timers() {
  std::erase_if(timers_, [](const Timer& timer) {
    if (timer.at == kForever && timer.file >= 0) close(timer.file);
    return timer.at == kForever;
  });
}

void Supervisor::fire(Timer& timer) {
  timer.at = timer.every > 0 ? timer.at + timer.every : kForever;
  if (timer.file < 0) {
    signalled_ = true;
    ::kill(timer.program, SIGALRM);
    return;
  }
  const itimerspec at_once = {{0, 0}, {0, 1}};
  timerfd_settime(timer.file, 0, &at_once, nullptr);
  pollfd fired = {timer.file, POLLIN, 0};
  poll(&fired, 1, 1000);
}

/// Call this when all threads wait. Returns whether one of them can go on now, because of what the others
/// did.
bool Supervisor::look_again() {
  if (std::exchange(signalled_, false)) find_interrupted();
  for (std::size_t i = 1; i <= threads_.size() && queue_.empty() && !is_running(); ++i) {
    const std::size_t place = (last_look_ + i) % threads_.size();
    Thread& thread = *threads_[place];
    if (thread.state != Thread::State::trapped || thread.looked_after == calls_ || !can_go_on(thread))
      continue;
    last_look_ = place;
    queue(thread, thread.number() == SYS_futex ? Answer::give(0) : let_go(thread, thread.until));
  }
  return !queue_.empty() || is_running();
}

/// Finds the threads that left their trapped call because of a signal.
void Supervisor::find_interrupted() {
  for (const auto& thread : threads_) {
    if (thread->state != Thread::State::trapped) continue;
    const bool sleeps = state_of(thread->id) == 'S';
    if (sleeps && ioctl(listener_, SECCOMP_IOCTL_NOTIF_ID_VALID, &thread->call.id) == 0) continue;
    thread->state = Thread::State::running;
    thread->left_by_signal = true;
  }
}

// ---- No call comes.

/// No trapped call came for a while. The running thread computes, or waits for room to write, or has ended.
/// Or it waits in a call that is not trapped.
void Supervisor::bear_silence() {
  read_output_();
  Nanos computed = this->computed();
  if (++silence_ == 1) computed_ = computed;
  computed -= computed_;
  Thread* asleep = nullptr;
  bool awake = false;
  for (const auto& thread : threads_) {
    if (thread->state != Thread::State::running) continue;
    if (is_gone(thread->id)) return forget(*thread);
    const bool sleeps = state_of(thread->id) == 'S';
    if (sleeps) asleep = thread.get();
    awake |= !sleeps;
  }
  const bool needs_others = awake ? computed > kSpins : silence_ >= kForAnother;
  if (needs_others && !queue_.empty()) {
    silence_ = 0;
    return give_turn();
  }
  if (asleep != nullptr && !awake && silence_ > kForUnknown) throw NotVirtual(where_asleep(*asleep));
  if (asleep == nullptr && !awake && silence_ > kForNobody) expected_ = 0;
  if (computed > kNeverRests) throw NeverPauses();
  if (silence_ > kForNothing) throw NotVirtual("it neither waits nor computes");
}

void Supervisor::forget(Thread& thread) {
  std::erase(queue_, &thread);
  std::erase_if(threads_, [&](const auto& each) { return each.get() == &thread; });
}

void Supervisor::forget_ended() {
  for (std::size_t i = programs_.size(); i-- > 0;) {
    const Program* program = programs_[i].get();
    if (!program->has_ended()) continue;
    ended_.push_back(program->id());
    wake_replaced(*program);
    for (std::size_t each = threads_.size(); each-- > 0;)
      if (threads_[each]->program == program) forget(*threads_[each]);
    programs_.erase(programs_.begin() + static_cast<std::ptrdiff_t>(i));
    signalled_ = true;  // its parent gets SIGCHLD
  }
}

/// After vfork, the parent's thread sleeps until the child calls exec or ends. Marks that thread as running
/// again. Returns whether there was one.
bool Supervisor::wake_replaced(const Program& program) {
  const std::string parent = status_of(program.id(), "PPid:");
  for (const auto& thread : threads_)
    if (thread->state == Thread::State::replaced && std::to_string(thread->program->id()) == parent) {
      thread->state = Thread::State::running;
      return true;
    }
  return false;
}

}  // namespace hearsay::host
