#include "checks/traces/frames.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using scenario::Pattern;

/// Returns the innermost frame of the user's code, or `stack.end()` if there is none.
std::span<const Frame>::iterator find_own_frame(std::span<const Frame> stack) {
  static const Pattern library(
      R"(^\[|^/(?:usr/)?lib\w*/.*\.so\b|/lib(?:c|m|gcc_s|stdc\+\+|c\+\+\w*|\wsan|ubsan)\.so\b)");
  static const Pattern runtime(
      R"(^(?:__|_Unwind|(?:\w+ )?(?:std|core|alloc|__gnu_cxx)::|runtime\.|rust_|pthread_|(?:abort|raise|gsignal|kill|malloc|free|mem(?:p?cpy|move|set|cmp|r?chr|mem)|str(?:n?(?:len|cpy|cat|cmp|dup)|r?chr|str|c?spn|pbrk|sep|to[dfkl]|toul|toll))$))");
  const auto is_of_node = [](const Frame& frame) {
    return frame.function.starts_with("v8::") || frame.function.starts_with("node::Start");
  };
  // Node.js is recognized by its frames, since a user's program may also be called "node".
  if (std::ranges::any_of(stack, is_of_node)) return stack.end();
  const auto own = std::ranges::find_if(stack, [](const Frame& frame) {
    return is_interpreter(frame.file) || !(frame.was_returned_from || frame.file.empty() ||
                                           library.is_in(frame.file) || runtime.is_in(frame.function));
  });
  return own != stack.end() && is_interpreter(own->file) ? stack.end() : own;
}

}  // namespace

bool is_interpreter(std::string_view path) {
  static const Pattern interpreter(
      R"(/(?:bin/|lib)(?:python|pypy|java|jvm|jli|ruby|perl|php|lua|luajit|beam\.smp|[bd]?a?sh)[\d.]*(?:\.so[\d.]*)?$|)"
      R"(^/usr/.*/(?:lib)?node(?:\.so[\d.]*)?$)");
  return interpreter.is_in(path);
}

std::string own_frame_in(std::span<const Frame> stack) {
  static const Pattern details(
      R"(::h[[:xdigit:]]{16}$|\.(?:isra|part|cold|constprop|lto_priv)\b.*| \[clone .*|\([^()]*\)(?: const)?$)");
  const auto own = find_own_frame(stack);
  if (own == stack.end()) return "";
  return own->function.empty()
             ? fmt::format("{}+{:#x}", own->file.substr(own->file.rfind('/') + 1), own->offset)
             : details.replaced(details.replaced(own->function, ""), "");
}

std::span<const Frame> callers_of_own_frame(std::span<const Frame> stack) {
  const auto own = find_own_frame(stack);
  return {own == stack.end() ? own : own + 1, stack.end()};
}

std::string_view own_function_of_go(std::string_view line) {
  static const Pattern frame(R"(^(?:\S*/)?([^\s/]+)\([^()]*\)$)");
  static const Pattern runtime(
      R"(^(?:panic\(|(?:runtime|internal|sync|reflect|syscall|os|io|net|log|fmt|time|context|bufio|bytes|strings|)"
      R"(strconv|sort|slices|maps|math|encoding|container|crypto|compress|unicode)[./]))");
  return runtime.is_in(line) ? "" : frame.first_in(line);
}

std::string_view own_function_of_java(std::string_view line) {
  static const Pattern frame(R"(^\s+at (?:\S+/)?([\w.$<>]+)\()");
  static const Pattern runtime(R"(at (?:\S+/)?(?:java|javax|jdk|sun|scala|kotlin|clojure\.lang)\.)");
  return runtime.is_in(line) ? "" : frame.first_in(line);
}

}  // namespace hearsay::checks
