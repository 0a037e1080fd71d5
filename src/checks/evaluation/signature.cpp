#include "checks/evaluation/signature.hpp"

#include <fmt/format.h>
#include <xxhash.h>

#include <algorithm>
#include <cctype>
#include <mutex>
#include <ranges>
#include <set>
#include <utility>

#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "checks/evaluation/same_failure.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using scenario::Pattern;

/// Returns the message field if `line` is logfmt or JSON, and otherwise the whole line.
std::string_view message_of(std::string_view line) {
  static const Pattern field(
      R"re((?:^|[\s{,])"?@?(?:msg|message)(?:"\s*:\s*|=)(?:"((?:[^"\\]|\\.)+)"|'([^']+)'|([^\s"'].*?)(?:\s+[\w.]+=|$)))re");
  const std::vector<std::string_view> found = field.all_in(line);
  return found.empty() ? line : found.front();
}

/// Replaces each word that has a digit by #. The label of an assertion, such as "I2", is kept.
std::string without_numbers(std::string_view text) {
  static const Pattern word(R"(\w*\d\w*(?:µs)?)");
  static const Pattern label(R"(^[A-Z]{1,2}\d{1,2}$)");
  std::string result;
  const char* done = text.data();
  for (const std::string_view match : word.all_in(text)) {
    result.append(done, match.data()).append(label.is_in(match) ? match : "#");
    done = match.data() + match.size();
  }
  return result.append(done, text.data() + text.size());
}

/// Collapses consecutive repeats of a group of words into the last repeat.
std::string folded(std::string_view text) {
  constexpr std::size_t kMaxWords = 6;
  static const Pattern word(R"([^\s,;()\[\]{}"']+)");
  std::vector<std::string_view> words = word.all_in(text);
  std::vector<bool> is_dropped(text.size());
  for (std::size_t first = 0; first < words.size(); ++first)
    for (std::size_t size = 1; size <= kMaxWords && first + 2 * size <= words.size(); ++size)
      if (const auto group = words.begin() + static_cast<std::ptrdiff_t>(first),
          next = group + static_cast<std::ptrdiff_t>(size);
          std::equal(group, next, next)) {
        std::fill(is_dropped.begin() + (group->data() - text.data()),
                  is_dropped.begin() + (next->data() - text.data()), true);
        first += size - 1;
        break;
      }
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i)
    if (!is_dropped[i]) result += text[i];
  return result;
}

/// Removes the timestamp from the start of a line whose numbers have already been replaced by #. A source
/// location, such as "cluster.c:#", also has a number, but is kept.
std::string_view without_stamp(std::string_view text) {
  static const Pattern stamp(
      R"(^(?:(?:\S*#\S*|[[:punct:]]+|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun) )+)");
  static const Pattern place(R"(\S*(?:[A-Za-z]{3}|[^\x00-\x7f])\S*#|#\S*[^\x00-\x7f]\S*)");
  std::size_t begin = 0;
  for (const std::string_view words : stamp.all_in(text)) begin = words.size();
  for (const std::string_view first : place.all_in(text.substr(0, begin)))
    begin = std::min(begin, static_cast<std::size_t>(first.data() - text.data()));
  return text.substr(begin);
}

std::string with_hash_of_rest(std::string text) {
  constexpr std::size_t kMaxKept = 120;
  if (text.size() <= kMaxKept) return text;
  std::size_t end = kMaxKept;
  while (!starts_character(text[end])) --end;
  return fmt::format("{}… {:08x}", text.substr(0, end), XXH32(text.data(), text.size(), 0));
}

std::string on_one_line(std::string_view text) {
  static const Pattern blanks(R"([\x00-\x20\x7f]+)");
  return printable(blanks.replaced(text, " "));
}

/// Returns a mask that hides the registered secrets. A signature is normalized by `masked`, which turns the
/// secret "made-up-42-token" into "made-up-#-token". So the mask also hides that form of each secret.
SecretMask mask_of_signatures() {
  const auto begins_letter = [](unsigned char byte) { return std::isalnum(byte) != 0 || byte >= 0xC0; };
  static std::mutex mutex;
  static std::set<std::string> secrets;
  static SecretMask mask;
  const std::scoped_lock lock(mutex);
  if (std::set<std::string> forms = registered_secrets(); forms != secrets) {
    secrets = forms;
    for (const std::string& secret : secrets)
      for (const auto line : std::views::split(secret, '\n'))
        if (std::string rest = masked(std::string_view(line));
            std::cmp_greater_equal(std::ranges::count_if(rest, begins_letter), kMinSecret))
          forms.insert(std::move(rest));
    mask = SecretMask(forms);
  }
  return mask;
}

/// Whether `finding.mark`, a part of the signature, quotes the output of a node or of the user's checker, and
/// so may contain a secret. Otherwise it has only Hearsay's own words.
bool has_quoted_mark(const metrics::Finding& finding) {
  if (finding.mark.empty() || (finding.exit && finding.mark == finding.exit->words)) return false;
  return !names_only_a_symptom(finding) || finding.exit || finding.metric == kBroken ||
         finding.metric == kDisagreements || finding.metric == kObjections;
}

}  // namespace

std::string stem_of(const metrics::Finding& finding) {
  const MetricSpec* const metric = metric_named(finding.metric);
  const std::string kind =
      metric != nullptr && metric->is_loss ? std::string(kLostVersion) : finding.kind.name;
  return finding.mark.empty() ? kind : kind + ": " + finding.mark;
}

std::string signature_of(const metrics::Finding& finding) {
  std::string signature = stem_of(finding);
  if (finding.frame && !finding.frame->empty()) signature.append(kBeforeFrame).append(*finding.frame);
  if (finding.needs_a_fault) signature += *finding.needs_a_fault ? ", after a fault" : ", without faults";
  return signature;
}

bool names_only_a_symptom(const metrics::Finding& finding) {
  return !finding.frame && finding.metric != kReports && finding.metric != kForbidden &&
         finding.metric != kViolations;
}

std::string masked(std::string_view line) {
  constexpr std::size_t kMaxRead = 2'000;
  static const Pattern directories(R"((?:/[^\s/"':]+)+/)");
  static const Pattern ids(R"(\b[[:xdigit:]]{8,}(?:-[[:xdigit:]]{4,})*\b|[\w+/]{16,}={1,2}(?:\B|$))");
  static const Pattern units(
      R"(# (?:[nuµm]?s|sec|(?:milli|micro|nano)?seconds?|min|minutes?|h|hours?|[kKMGT]?i?B|bytes?)\b)");
  static const Pattern lists(R"(#(?:[-+.,:@/ ]*#)+)");
  std::string text = on_one_line(message_of(line.substr(0, kMaxRead)));
  text = without_numbers(ids.replaced(directories.replaced(text, ""), "#"));
  text = lists.replaced(units.replaced(text, "#"), "#");
  return with_hash_of_rest(folded(without_stamp(trimmed(text))));
}

std::string without_data(std::string_view message) {
  static const Pattern quoted(R"(\B(?:"[^"]*"|'[^']*')\B)");
  return masked(quoted.replaced(message, "#"));
}

std::string unmasked(std::string_view text) { return with_hash_of_rest(on_one_line(trimmed(text))); }

std::string_view phrase_of(std::string_view line) {
  constexpr std::size_t kMin = 4;
  constexpr std::size_t kMax = 60;
  constexpr std::size_t kMaxRead = 300;
  const auto is_plain = [](char letter) {
    return letter == ' ' || (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z');
  };
  line = line.substr(0, kMaxRead);
  std::string_view longest;
  for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end + 1) {
    for (end = begin; end < line.size() && is_plain(line[end]);) ++end;
    std::string_view words = line.substr(begin, end - begin);
    // Drop the last word, since it is the start of an id.
    if (end < line.size() && line[end] >= '0' && line[end] <= '9')
      words = words.substr(0, words.rfind(' ') + 1);
    if (trimmed(words).size() > longest.size()) longest = trimmed(words);
  }
  return longest.size() < kMin ? "" : longest.substr(0, kMax);
}

std::string masked_signature(std::string_view signature) {
  return mask_of_signatures().text(signature, SecretMask::Scope::name);
}

void hide_secrets_in_signatures(const scenario::Scenario& scenario, std::vector<metrics::Finding>& findings) {
  std::vector<std::string> named(std::from_range, std::views::keys(scenario.search.known));
  for (const scenario::Expectation& each : scenario.expectations)
    if (each.condition.metric == scenario::MetricId::signature) named.push_back(each.condition.field);
  for (metrics::Finding& finding : findings) {
    metrics::Finding hidden = finding;
    if (has_quoted_mark(finding)) hidden.mark = masked_signature(finding.mark);
    if (finding.frame) hidden.frame = masked_signature(*finding.frame);
    const auto needs_secret = [&](const std::string& signature) {
      return has_signature(finding, signature) && !has_signature(hidden, signature);
    };
    if (std::ranges::none_of(named, needs_secret)) finding = std::move(hidden);
  }
}

}  // namespace hearsay::checks
