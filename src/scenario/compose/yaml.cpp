#include "scenario/compose/yaml.hpp"

#include <fmt/format.h>
#include <libfyaml.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay::scenario::compose {
namespace {

/// Throws `InputError` unless `text` is UTF-8. libfyaml may silently treat an invalid byte as the end of the
/// text.
void check_encoding(std::string_view text, const std::string& file) {
  for (unsigned line = 1, column = 1; !text.empty();) {
    const std::optional<Character> next = first_character(text);
    if (!next)
      fail({file, line, column}, "is not valid YAML: this byte is not UTF-8; save the file as UTF-8");
    line += next->code == '\n' ? 1 : 0;
    column = next->code == '\n' ? 1 : column + 1;
    text.remove_prefix(next->bytes);
  }
}

class YamlParser {
 public:
  YamlParser(const std::string& text, std::string file) : file_(std::move(file)) {
    fy_diag_cfg quiet = {};
    fy_diag_cfg_default(&quiet);
    quiet.fp = nullptr;
    errors_.reset(fy_diag_create(&quiet));
    fy_diag_set_collect_errors(errors_.get(), true);
    // NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): the values are flags
    const auto flags = static_cast<fy_parse_cfg_flags>(FYPCF_QUIET | FYPCF_SLOPPY_FLOW_INDENTATION);
    const fy_parse_cfg options = {nullptr, flags, nullptr, errors_.get()};
    parser_.reset(fy_parser_create(&options));
    if (!parser_ || fy_parser_set_string(parser_.get(), text.data(), text.size()) != 0) refuse();
  }

  Yaml parse() {
    Yaml document = {.where = {file_}};
    for (Event event = next(); event->type != FYET_STREAM_END; event = next()) {
      if (event->type != FYET_DOCUMENT_START) continue;
      Yaml value = value_of(next(), 0);
      if (value && document)
        fail(value.where, "a second document of YAML begins here; a compose file has one");
      if (value) document = std::move(value);
    }
    return document;
  }

 private:
  using Event = std::unique_ptr<fy_event, std::function<void(fy_event*)>>;
  static constexpr int kMaxDepth = 64;

  [[noreturn]] void refuse() const {
    void* place = nullptr;
    const fy_diag_error* const error = fy_diag_errors_iterate(errors_.get(), &place);
    if (error == nullptr) fail({file_}, "is not valid YAML");
    fail({file_, static_cast<unsigned>(error->line), static_cast<unsigned>(error->column)},
         fmt::format("is not valid YAML: {}", error->msg));
  }

  Event next() {
    Event event(fy_parser_parse(parser_.get()),
                [this](fy_event* each) { fy_parser_event_free(parser_.get(), each); });
    if (!event) refuse();
    return event;
  }

  static std::string text_of(fy_token* token) {
    std::size_t size = 0;
    const char* const text = token == nullptr ? nullptr : fy_token_get_text(token, &size);
    return text == nullptr ? "" : std::string(text, size);
  }

  /// Counts `value` and its children against the size limits, which guard against exponential expansion of
  /// aliases.
  void count(const Yaml& value, int depth, const Location& where) {
    constexpr std::size_t kMaxValues = 200'000;
    constexpr std::size_t kMaxBytes = 16 << 20;
    bytes_ += value.key.size() + value.text.size();
    if (++values_ > kMaxValues || bytes_ > kMaxBytes || depth > kMaxDepth)
      fail(where, "the YAML is too large: with its aliases it may have 200,000 values, 16 MiB and 64 levels");
    for (const Yaml& item : value.items) count(item, depth + 1, where);
  }

  Yaml value_of(const Event& event, int depth) {
    if (const fy_mark* const mark = fy_event_start_mark(event.get()))
      last_ = {file_, static_cast<unsigned>(mark->line + 1), static_cast<unsigned>(mark->column + 1)};
    Yaml value = {.where = last_};
    count(value, depth, value.where);
    std::string anchor;
    if (event->type == FYET_ALIAS) return expanded(text_of(event->alias.anchor), depth);
    if (event->type == FYET_SCALAR) {
      anchor = text_of(event->scalar.anchor);
      value.text = text_of(event->scalar.value);
      const bool is_plain =
          event->scalar.value == nullptr || fy_token_scalar_style(event->scalar.value) == FYSS_PLAIN;
      value.is_plain = is_plain && event->scalar.tag == nullptr;
      if (!is_plain || !std::set<std::string>{"", "~", "null", "Null", "NULL"}.contains(value.text))
        value.is = Yaml::Type::scalar;
    } else if (event->type == FYET_SEQUENCE_START) {
      anchor = text_of(event->sequence_start.anchor);
      value.is = Yaml::Type::list;
      for (Event item = next(); item->type != FYET_SEQUENCE_END; item = next())
        value.items.push_back(value_of(item, depth + 1));
    } else {
      anchor = text_of(event->mapping_start.anchor);
      value.is = Yaml::Type::map;
      value.items = entries(depth + 1);
    }
    if (anchor.empty()) return value;
    count(value, depth, value.where);
    return anchors_[anchor] = value;
  }

  Yaml expanded(const std::string& anchor, int depth) {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end())
      fail(last_, fmt::format("no anchor before this alias is called {}", quote(anchor)));
    count(found->second, depth, last_);
    return found->second;
  }

  /// Parses the entries of a map. Its own keys override those merged with "<<", and earlier merged maps
  /// override later ones.
  std::vector<Yaml> entries(int depth) {
    std::vector<Yaml> own;
    std::vector<Yaml> merged;
    std::set<std::string> keys;
    for (Event event = next(); event->type != FYET_MAPPING_END; event = next()) {
      const Yaml key = value_of(event, depth);
      Yaml value = value_of(next(), depth);
      if (!key.items.empty())
        fail(key.where, "a key must be a plain text; put a value with {…} or […] in quotes");
      if (key.text == "<<") {
        for (const Yaml& map : value.is == Yaml::Type::list ? value.items : std::vector{value}) {
          if (map.is != Yaml::Type::map) fail(key.where, "\"<<\" needs a map, or a list of maps");
          merged.append_range(map.items);
        }
        continue;
      }
      if (!keys.insert(key.text).second)
        fail(key.where, fmt::format("the key {} is there twice", quote(key.text)));
      value.key = key.text;
      value.where = key.where;
      own.push_back(std::move(value));
    }
    for (Yaml& entry : merged)
      if (keys.insert(entry.key).second) own.push_back(std::move(entry));
    return own;
  }

  std::string file_;
  std::unique_ptr<fy_diag, decltype(&fy_diag_destroy)> errors_{nullptr, fy_diag_destroy};
  std::unique_ptr<fy_parser, decltype(&fy_parser_destroy)> parser_{nullptr, fy_parser_destroy};
  std::map<std::string, Yaml> anchors_;
  Location last_;
  std::size_t values_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace

const Yaml& Yaml::operator[](std::string_view name) const {
  static const Yaml kNull;
  const auto found = std::ranges::find(items, name, &Yaml::key);
  return is == Type::map && found != items.end() ? *found : kNull;
}

Yaml parse_yaml(const std::string& text, const std::string& file) {
  check_encoding(text, file);
  return YamlParser(text, file).parse();
}

}  // namespace hearsay::scenario::compose
