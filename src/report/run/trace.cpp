#include "report/run/trace.hpp"

#include <fmt/compile.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "report/masking.hpp"

namespace hearsay::report {
namespace {

using metrics::Event;
using Kind = metrics::Event::Kind;

constexpr std::size_t kMinBatchEvents = std::size_t{1} << 15;
constexpr std::size_t kTextChunkSize = std::size_t{1} << 16;

std::string_view name_of(Kind kind) {
  switch (kind) {
    case Kind::open:
      return "open";
    case Kind::close:
      return "close";
    case Kind::up:
      return "up";
    case Kind::down:
      return "down";
    case Kind::deliver:
      return "deliver";
    case Kind::fail:
      return "fail";
    case Kind::learn:
      return "learn";
    case Kind::commit:
      return "commit";
    case Kind::send:
      return "send";
    case Kind::sees_alive:
      return "believes_alive";
    case Kind::sees_dead:
      return "believes_dead";
    case Kind::change:
      return "change";
    case Kind::publish:
      break;
  }
  return "publish";
}

std::int64_t number_of_sender(NodeId from) { return from == kInitiator ? -1 : std::int64_t{from}; }

template <typename Format, typename... Values>
void add(fmt::memory_buffer& text, const Format& format, const Values&... values) {
  fmt::format_to(std::back_inserter(text), format, values...);
}

}  // namespace

TraceWriter::TraceWriter(std::FILE* file, std::string name, const scenario::Scenario& scenario,
                         std::optional<std::uint32_t> run)
    : file_(file),
      name_(std::move(name)),
      opening_(run ? fmt::format("{{\"run\":{},", *run) : "{"),
      batch_events_(kMinBatchEvents) {
  for (const scenario::Fault& fault : scenario.faults) faults_.push_back(nlohmann::json(fault.name).dump());
}

void TraceWriter::happened(const Event& event) {
  HEARSAY_CHECK(event.at >= reached_, "an event came after its instant had passed");
  if (!failed()) events_.push_back(event);
}

void TraceWriter::reached(Tick now) {
  reached_ = now;
  if (events_.size() < batch_events_) return;
  write_before(now);
  // Events of the current time must stay buffered, and there may be very many. Double the threshold, so that
  // they are not scanned again and again.
  batch_events_ = std::max(kMinBatchEvents, 2 * events_.size());
}

void TraceWriter::flush() {
  write_before(kNever);
  if (!failed() && std::fflush(file_) != 0) error_ = errno;
}

void TraceWriter::finish() {
  flush();
  if (failed())
    throw CannotRun(fmt::format("cannot write {}: {}", name_, std::generic_category().message(error_)));
}

void TraceWriter::write_before(Tick now) {
  const auto end =
      std::partition(events_.begin(), events_.end(), [now](const Event& event) { return event.at < now; });
  std::sort(events_.begin(), end);
  for (auto event = events_.begin(); event != end && !failed(); ++event) {
    append(*event);
    if (text_.size() >= kTextChunkSize) write_text();
  }
  write_text();
  events_.erase(events_.begin(), end);
}

void TraceWriter::append(const Event& event) {
  text_.append(opening_);
  add(text_, FMT_COMPILE(R"("t_us":{},"event":"{}")"), event.at, name_of(event.kind));
  switch (event.kind) {
    case Kind::open:
    case Kind::close:
      add(text_, FMT_COMPILE(R"(,"fault":{})"), faults_.at(event.fault - 1U));
      break;
    case Kind::up:
    case Kind::down:
      add(text_, FMT_COMPILE(R"(,"node":{},"life":{})"), event.to, event.incarnation);
      break;
    case Kind::change:
      add(text_, FMT_COMPILE(R"(,"node":{},"what":{})"), event.to,
          nlohmann::json(event.type).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
      break;
    case Kind::sees_alive:
    case Kind::sees_dead:
      add(text_, FMT_COMPILE(R"(,"node":{},"about":{})"), event.from, event.to);
      break;
    case Kind::deliver:
    case Kind::fail:
      append_versions(event);
      add(text_, FMT_COMPILE(R"(,"from":{},"to":{})"), number_of_sender(event.from), event.to);
      if (event.marks != 0) text_.append(std::string_view(R"(,"rejected":true)"));
      break;
    case Kind::learn:
      append_versions(event);
      add(text_, FMT_COMPILE(R"(,"node":{},"life":{},"from":{},"sent_us":{})"), event.to, event.incarnation,
          number_of_sender(event.from), event.left);
      break;
    case Kind::commit:
    case Kind::publish:
      append_versions(event);
      break;
    case Kind::send:
      append_versions(event);
      add(text_, FMT_COMPILE(R"(,"from":{},"life":{},"round":{},"index":{},"to":{})"),
          number_of_sender(event.from), event.incarnation, event.round, event.index, event.to);
      if (event.copy != 0) add(text_, FMT_COMPILE(R"(,"copy":{})"), event.copy);
      append_fate(event);
      append_marks(event.marks);
      break;
  }
  text_.append(std::string_view("}\n"));
}

/// Appends "version", or the array "versions" if the message carries none or several.
void TraceWriter::append_versions(const Event& event) {
  if (event.version != 0 && event.more.empty()) {
    add(text_, FMT_COMPILE(R"(,"version":{})"), event.version);
    return;
  }
  std::vector<Version> versions = event.more;
  if (event.version != 0) versions.insert(versions.begin(), event.version);
  text_.append(fmt::format(R"(,"versions":[{}])", fmt::join(versions, ",")));
}

void TraceWriter::append_fate(const Event& event) {
  if (event.fault == kNoFault)
    add(text_, FMT_COMPILE(R"(,"duration_us":{})"), event.duration);
  else
    add(text_, FMT_COMPILE(R"(,"fault":{})"), faults_.at(event.fault - 1U));
}

void TraceWriter::append_marks(MessageMarks marks) {
  static constexpr std::pair<MessageMarks, std::string_view> kNames[] = {
      {kCorrupted, "garbled"}, {kUnanswered, "unanswered"},  {kCut, "cut"},
      {kHeldBack, "held"},     {kErrorStatus, "http_error"}, {kForgotten, "forgotten"}};
  for (const auto& [mark, name] : kNames)
    if ((marks & mark) != 0) add(text_, FMT_COMPILE(R"(,"{}":true)"), name);
}

void TraceWriter::write_text() {
  const std::string lines = masked_file("jsonl", fmt::to_string(text_));
  if (!failed() && std::fwrite(lines.data(), 1, lines.size(), file_) != lines.size()) error_ = errno;
  text_.clear();
}

}  // namespace hearsay::report
