#include "results/report/masking.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "base/text.hpp"
#include "results/report/markdown.hpp"
#include "results/report/result_object.hpp"
#include "results/report/xml_text.hpp"
#include "scenario/pattern.hpp"
#include "scenario/secrets.hpp"
#include "scenario/written.hpp"

namespace hearsay::report {
namespace {

/// A sentence may quote a secret, and a format then escapes that sentence. Longer spellings come first.
std::vector<std::string> spellings_of(const std::string& secret) {
  static const scenario::Pattern quotes("\"");
  static const scenario::Pattern closing("&gt;");
  const auto inside = [&](const std::string& quoted) {
    return quoted == secret ? secret : quoted.substr(1, quoted.size() - 2);
  };
  std::set<std::string> all;
  for (const std::string& each : {secret, inside(scenario::toml_string(secret)), inside(shell_word(secret))})
    all.insert({each, markdown_text(each), markup(each),
                closing.replaced(quotes.replaced(markup(each), "&quot;"), ">")});
  std::vector<std::string> sorted(all.begin(), all.end());
  std::ranges::stable_sort(sorted, std::greater(), &std::string::size);
  return sorted;
}

void mask_sentences(nlohmann::ordered_json& value, bool is_sentence,
                    const std::vector<std::string>& secrets) {
  static const scenario::Pattern of_sentences(
      "^(?:text|why|brief|story|log|thresholds|reasons|told|bugs|error|description|what|repeats|warnings|(?:"
      "bounds_)?not_judged)$");
  if (auto* const text = value.get_ptr<std::string*>(); text != nullptr && is_sentence)
    *text = masked(std::move(*text), secrets);
  if (!value.is_structured()) return;
  for (const auto& [key, inner] : value.items())
    mask_sentences(inner, of_sentences.is_in(key) || (is_sentence && key != "signature" && key != "kind"),
                   secrets);
}

}  // namespace

std::string masked(std::string text, const std::vector<std::string>& secrets) {
  for (const std::string& secret : secrets)
    if (text.find(secret.front()) != std::string::npos ||
        std::ispunct(static_cast<unsigned char>(secret.front())) != 0)
      text = scenario::without_secrets(std::move(text), spellings_of(secret));
  return text;
}

std::string masked_json(std::string text, const std::vector<std::string>& secrets) {
  if (secrets.empty()) return text;
  nlohmann::ordered_json json = nlohmann::ordered_json::parse(text);
  mask_sentences(json, false, secrets);
  return json_text(json);
}

}  // namespace hearsay::report
