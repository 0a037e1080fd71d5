#include "scenario/placeholders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <utility>

#include "base/errors.hpp"
#include "base/shell.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "scenario/groups.hpp"

namespace hearsay::scenario {
namespace {

constexpr std::string_view kWordCharacters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
constexpr std::size_t kNowhere = std::string_view::npos;

constexpr std::string_view kDigitCharacters = "0123456789";
constexpr std::string_view kBytes = "bytes";
constexpr int kMaxNesting = 32;
constexpr std::size_t kMaxFilled = 16 << 20;

/// A parsed placeholder: {word}, {word+1}, or a word with an argument, as in {peers:each}, {nodes( ):each}
/// and {version:06}.
struct Braces {
  std::string_view word;
  std::size_t end = 0;  ///< The offset just past the closing brace.
  std::optional<std::string_view> text = {};
  std::string_view separator = ",";
  std::uint32_t plus = 0;
};

bool is_list(std::string_view word) { return word == "peers" || word == "nodes"; }

/// Parses a number of at most five digits.
std::optional<std::uint32_t> small_number(std::string_view text) {
  return text.size() > 5 ? std::nullopt : parse_number<std::uint32_t>(text);
}

/// Decodes pairs of hexadecimal digits, so "00 ff" gives two bytes.
std::optional<std::string> bytes_in_hex(std::string_view text) {
  std::string bytes;
  for (text = trimmed(text); !text.empty(); text = trimmed(text.substr(2))) {
    unsigned byte = 0;
    if (text.size() < 2 || std::from_chars(text.data(), text.data() + 2, byte, 16).ptr != text.data() + 2)
      return {};
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

bool may_have_text(std::string_view word) {
  return is_list(word) || word == kTarget || word == "first" || word == "version" || word == kKey ||
         word == kBytes || word == kFounder || word == kJoiner;
}

bool takes_text(std::string_view word, std::string_view text) {
  if (word == "version" || word == kKey)
    return text.size() <= 3 && text.starts_with('0') && small_number(text);
  return word != kBytes || bytes_in_hex(text);
}

/// Parses the braces that open at offset `at`. Returns nothing if they do not have the syntax of a
/// placeholder.
std::optional<Braces> braces_at(std::string_view text, std::size_t at, bool is_command) {
  if (text[at] != '{' || (is_command && at > 0 && text[at - 1] == '$')) return {};
  std::size_t after = text.find_first_not_of(kWordCharacters, at + 1);
  if (after == kNowhere || after == at + 1) return {};
  Braces braces = {text.substr(at + 1, after - at - 1)};
  const bool has_plus = text[after] == '+' && (braces.word == "id" || braces.word == "port");
  if (has_plus || (text[after] == '(' && is_list(braces.word))) {
    constexpr std::size_t kMaxInside = 1'000;
    const std::size_t close = text.substr(0, after + kMaxInside).find(has_plus ? '}' : ')', after);
    if (close == kNowhere) return {};
    const std::string_view inside = braces.separator = text.substr(after + 1, close - after - 1);
    braces.plus = small_number(inside).value_or(0);
    after = has_plus ? close : close + 1;
    if (after == text.size() || (has_plus && !small_number(inside))) return {};
  }
  braces.end = after + 1;
  if (text[after] == '}') return braces;
  if (text[after] != ':' || !may_have_text(braces.word)) return {};
  for (int open = 1; open > 0; ++braces.end) {
    if (braces.end == text.size()) return {};
    if (open > kMaxNesting)
      throw InputError(fmt::format("the placeholder {{{}:…}} has braces that are nested more than {} deep",
                                   braces.word, kMaxNesting));
    open += (text[braces.end] == '{' ? 1 : 0) - (text[braces.end] == '}' ? 1 : 0);
  }
  braces.text = text.substr(after + 1, braces.end - after - 2);
  return takes_text(braces.word, *braces.text) ? std::optional(braces) : std::nullopt;
}

/// Expands the placeholders of one text.
class Filler {
 public:
  /// A command or a file may be a script, in which ${name} is a shell variable and not a placeholder.
  Filler(const PlaceholderValues& with, bool is_command, bool is_file = false)
      : with_(with), is_command_(is_command), is_script_(is_command || is_file) {}

  std::string fill(std::string_view text) {
    add_words(text, with_.node);
    return std::move(text_);
  }

  std::optional<NodeId> unknown_identity() const { return unknown_identity_; }

 private:
  /// Expands `text`, and repeats each word that contains {peer} once per peer.
  void add_words(std::string_view text, NodeId node) {
    for (std::size_t peer = find_peer(text); peer != kNowhere; peer = find_peer(text)) {
      const auto [begin, end] = word_around(text, peer);
      add(text.substr(0, begin), node);
      bool is_first = true;
      for (peer_ = 0; peer_ < with_.nodes; ++peer_) {
        if (peer_ == with_.node || !with_.has_joined(peer_) || !server(peer_).is_member) continue;
        if (!std::exchange(is_first, false)) add(" ", node);
        add(text.substr(begin, end - begin), node);
      }
      text.remove_prefix(end);
    }
    add(text, node);
  }

  // Whether `braces` is a {founder:TEXT} or {joiner:TEXT} whose TEXT has several words. These two expand to
  // TEXT only at the bootstrap node's first start, or only at all other starts. A {peer} in such a TEXT
  // repeats only the word around it, not the whole placeholder.
  static bool has_multiple_words(const Braces& braces) {
    return (braces.word == kFounder || braces.word == kJoiner) && braces.text &&
           braces.text->find_first_of(" \t\r\n") != kNowhere;
  }

  std::size_t find_peer(std::string_view text) const {
    if (with_.server == nullptr) return kNowhere;
    for (std::size_t at = text.find('{'); at != kNowhere; at = text.find('{', at + 1))
      if (const std::optional<Braces> braces = braces_at(text, at, is_script_)) {
        if (braces->word == "peer") return at;
        if (has_multiple_words(*braces)) at = braces->end - 1;
      }
    return kNowhere;
  }

  /// Returns the bounds of the word around offset `at`. A quote whose partner lies outside the word is
  /// excluded.
  std::pair<std::size_t, std::size_t> word_around(std::string_view text, std::size_t at) const {
    const std::string ends = std::string(" \t\r\n").append(is_command_ ? kShellOperators : "");
    std::size_t begin = text.find_last_of(ends, at) + 1;
    std::size_t end = std::min(text.find_first_of(ends, at), text.size());
    for (const char mark : {'\'', '"'}) {
      if (std::ranges::count(text.substr(begin, end - begin), mark) % 2 == 0) continue;
      if (const std::size_t last = text.rfind(mark, end - 1); last > at)
        end = last;
      else
        begin = last + 1;
    }
    return {begin, end};
  }

  void add(std::string_view text, NodeId node) {
    NodeId of_port = node;
    for (std::size_t at = 0; at < text.size();) {
      if (text_.size() > kMaxFilled)
        throw InputError(fmt::format(
            "a text of [nodes] has more than {} MiB once its placeholders are filled", kMaxFilled >> 20));
      const std::optional<Braces> braces = braces_at(text, at, is_script_);
      if (braces && add_placeholder(*braces, braces->word == "port" ? of_port : node)) {
        at = braces->end;
        of_port = text.substr(at).starts_with(":{port") ? node_named_by(braces->word).value_or(node) : node;
      } else {
        if (is_command_) quoting_.pass(text[at]);
        text_ += text[at++];
      }
    }
  }

  const Server& server(NodeId node) const {
    return with_.programs != nullptr ? server_of(*with_.programs, node) : *with_.server;
  }

  /// Whether any server sets `hostname`. Only then is {hostname} a placeholder, since other descriptions may
  /// use it as literal text in a script.
  bool has_hostnames() const {
    return with_.programs != nullptr &&
           std::ranges::any_of(servers_in(*with_.programs),
                               [](const Server* each) { return !each->hostname.empty(); });
  }

  bool is_on_one_host() const { return with_.server != nullptr && with_.server->one_host; }

  std::optional<NodeId> node_named_by(std::string_view word) const {
    if (word == kTarget) return with_.target;
    if (with_.server == nullptr || (word != "first" && word != "peer")) return {};
    return word == "first" ? with_.first : peer_;
  }

  bool add_placeholder(const Braces& braces, NodeId node) {
    if (with_.server != nullptr && is_list(braces.word) && !is_in_list_) {
      add_list(braces);
      return true;
    }
    if (with_.server != nullptr && braces.text && (braces.word == kFounder || braces.word == kJoiner)) {
      if (with_.is_founder == (braces.word == kFounder))
        has_multiple_words(braces) ? add_words(*braces.text, node) : add(*braces.text, node);
      return true;
    }
    const std::string* const own = braces.text ? nullptr : value_of(braces.word, node);
    if (const std::optional<NodeId> other = node_named_by(braces.word); other && own == nullptr) {
      add(braces.text.value_or("{address}"), *other);
      return true;
    }
    const std::optional<std::string> value = is_identity(braces.word) ? identity_of(node)
                                             : own != nullptr         ? *own
                                                                      : text_of(braces, node);
    if (value) text_ += is_command_ ? quoting_.as_text(*value) : *value;
    return value.has_value();
  }

  /// Looks up `name` in the values of `node`, and then in those of the node for which the text is filled.
  /// Returns null if neither has it.
  const std::string* value_of(std::string_view name, NodeId node) const {
    const bool is_other = node != with_.node && with_.programs != nullptr;
    for (const Values* values : {is_other ? &values_of(*with_.programs, node) : &with_.values, &with_.values})
      if (const auto found = values->find(name); found != values->end()) return &found->second;
    return nullptr;
  }

  bool is_identity(std::string_view word) const { return word == kIdentity && with_.identity; }

  std::string identity_of(NodeId node) {
    std::string identity = with_.identity(node);
    if (identity.empty() && !is_in_list_ && !unknown_identity_) unknown_identity_ = node;
    return identity;
  }

  void add_list(const Braces& list) {
    is_in_list_ = true;
    const bool needs_identity =
        std::ranges::any_of(words_in_braces(list.text.value_or(""), is_script_),
                            [this](std::string_view word) { return is_identity(word); });
    bool is_first = true;
    for (NodeId node = 0; node < with_.nodes; ++node) {
      if ((node == with_.node && list.word == "peers") || !server(node).is_member) continue;
      if (needs_identity && with_.identity(node).empty()) continue;
      if (!std::exchange(is_first, false)) add(list.separator, node);
      add(list.text.value_or(is_on_one_host() ? "{address}:{port}" : "{address}"), node);
    }
    is_in_list_ = false;
  }

  NodeId count() const {
    NodeId joined = 0;
    for (NodeId node = 0; node < with_.nodes; ++node)
      joined += with_.has_joined(node) && server(node).is_member ? 1U : 0U;
    return joined;
  }

  std::optional<std::string> text_of(const Braces& braces, NodeId node) const {
    const std::string_view word = braces.word;
    if (with_.server == nullptr) return {};
    if (word == "id") return fmt::to_string(node + braces.plus);
    if (word == "name") return name_of_node(node);
    if (word == "hostname" && has_hostnames()) return hostname_of(*with_.programs, node);
    if (word == "address") return with_.address(node);
    if (word == "port") return fmt::to_string(port_of_node(server(node), node) + braces.plus);
    if (word == "dir") return with_.dir(is_in_list_ ? with_.node : node);
    if (word == "here") return with_.programs == nullptr ? value_of_here({}) : value_of_here(*with_.programs);
    if (word == "count") return fmt::to_string(count());
    if (word == "last") return fmt::to_string(with_.nodes - 1);
    if (word == kBytes && braces.text && !is_command_) return bytes_in_hex(*braces.text);
    const std::uint32_t digits = small_number(braces.text.value_or("")).value_or(1);
    if (word == "version") return fmt::format("{:0{}}", with_.version, digits);
    if (word == kKey && with_.key != 0) return fmt::format("{:0{}}", with_.key, digits);
    return {};
  }

  const PlaceholderValues& with_;
  bool is_command_;
  bool is_script_;
  bool is_in_list_ = false;
  NodeId peer_ = 0;
  std::optional<NodeId> unknown_identity_;
  ShellQuoting quoting_;
  std::string text_;
};

}  // namespace

std::string name_of_node(NodeId node) { return fmt::format("n{}", node); }

std::uint16_t port_of_node(const Server& server, NodeId node) {
  return static_cast<std::uint16_t>(server.port + (server.one_process || server.one_host ? node : 0));
}

std::string filled(std::string_view text, const PlaceholderValues& with) {
  return Filler(with, false).fill(text);
}

std::string filled_command(std::string_view command, const PlaceholderValues& with) {
  return Filler(with, true).fill(command);
}

std::string filled_file(std::string_view text, const PlaceholderValues& with) {
  return Filler(with, false, true).fill(text);
}

std::optional<NodeId> unknown_identity_in(std::string_view text, const PlaceholderValues& with,
                                          bool is_command) {
  Filler filler(with, is_command);
  filler.fill(text);
  return filler.unknown_identity();
}

const std::vector<std::string_view>& placeholders_of_servers() {
  static const std::vector<std::string_view> names = {
      "id", "name", "address", "port", "dir", "count", "last", "first", "peer", "peers", "nodes", "version"};
  return names;
}

std::vector<std::string_view> words_in_braces(std::string_view text, bool is_command) {
  std::vector<std::string_view> words;
  for (std::size_t at = text.find('{'); at != kNowhere; at = text.find('{', at + 1))
    if (const std::optional<Braces> braces = braces_at(text, at, is_command);
        braces && braces->word != kBytes)
      words.push_back(braces->word);
  return words;
}

std::optional<PortAfterList> port_after_list(std::string_view text, bool is_command) {
  for (std::size_t at = text.find('{'); at != kNowhere; at = text.find('{', at + 1)) {
    const std::optional<Braces> list = braces_at(text, at, is_command);
    if (!list || !is_list(list->word) || list->end + 1 >= text.size() || text[list->end] != ':') continue;
    const std::optional<Braces> placeholder = braces_at(text, list->end + 1, is_command);
    const std::size_t end =
        placeholder ? placeholder->end
                    : std::min(text.find_first_not_of(kDigitCharacters, list->end + 1), text.size());
    if (end == list->end + 1) continue;
    return PortAfterList{
        .written = std::string(text.substr(at, end - at)),
        .meant = fmt::format("{}{}{}}}", text.substr(at, list->end - 1 - at), list->text ? "" : ":{address}",
                             text.substr(list->end, end - list->end))};
  }
  return {};
}

bool has_target(const RequestSpec& request, const Values& values) {
  std::string texts = request.text + ' ' + request.body;
  for (const auto& [name, value] : request.headers) texts += ' ' + value;
  return (!values.contains(kTarget) &&
          std::ranges::contains(words_in_braces(texts, request.form == RequestSpec::Form::run), kTarget)) ||
         (request.effect && has_target(*request.effect, values));
}

std::string_view intended_placeholder(std::string_view word, const std::vector<std::string_view>& names) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kPlaceholderAliases = {
      {{"ip", "address"},
       {"host", "address"},
       {"addr", "address"},
       {"node", "name"},
       {"index", "id"},
       {"folder", "dir"}}};
  const std::string small = lower_case(word);
  for (const auto& [said, name] : kPlaceholderAliases)
    if (small == said && std::ranges::contains(names, name)) return name;
  const std::string_view near = nearest(word, names);
  if (near.empty() || small == near) return near;
  const bool is_alike = small.size() > 2 && small[0] == near[0] && small.size() + 1 >= near.size() &&
                        small.size() <= near.size() + 1;
  return is_alike ? near : "";
}

std::string value_of_here(const ProgramConfig& programs) {
  return programs.checkout.empty() ? std::filesystem::current_path().string() : programs.checkout;
}

}  // namespace hearsay::scenario
