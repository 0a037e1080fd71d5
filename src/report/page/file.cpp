#include "report/page/file.hpp"

#include <zlib.h>

#include <cstdint>
#include <string_view>

#include "base/check.hpp"
#include "report/page/assets.hpp"

namespace hearsay::page {
namespace {

std::string deflated(const std::string& text) {
  constexpr std::size_t kLong = 4'000'000;  // the best compression would take seconds
  constexpr int kQuickLevel = 3;
  const int level = text.size() > kLong ? kQuickLevel : Z_BEST_COMPRESSION;
  uLongf size = compressBound(text.size());
  std::string packed(size, '\0');
  const int result = compress2(reinterpret_cast<Bytef*>(packed.data()), &size,
                               reinterpret_cast<const Bytef*>(text.data()), text.size(), level);
  HEARSAY_CHECK(result == Z_OK, "there is room for the packed text");
  packed.resize(size);
  return packed;
}

std::string base64(std::string_view bytes) {
  constexpr std::string_view kLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string text;
  text.reserve((bytes.size() + 2) / 3 * 4);
  for (std::size_t i = 0; i < bytes.size(); i += 3) {
    std::uint32_t three = 0;
    for (std::size_t k = i; k < i + 3; ++k)
      three = three << 8 | (k < bytes.size() ? static_cast<unsigned char>(bytes[k]) : 0U);
    for (int shift = 18; shift >= 0; shift -= 6) text += kLetters[three >> shift & 63];
  }
  const std::size_t missing = (3 - bytes.size() % 3) % 3;
  return text.replace(text.size() - missing, missing, missing, '=');
}

/// `text` with the first `what` replaced, which must be there.
std::string replaced(std::string text, std::string_view what, const std::string& by) {
  const std::size_t at = text.find(what);
  HEARSAY_CHECK(at != std::string::npos, "the page has its place for " + std::string(what));
  return text.replace(at, what.size(), by);
}

}  // namespace

std::string file_with(const std::string& recording) {
  const std::string style = "<style>" + std::string(kStyle) + "</style>";
  const std::string data =
      "<script type=\"text/plain\" id=\"recording\">" + base64(deflated(recording)) + "</script>\n";
  const std::string script = "<script type=\"module\">" + page::script() + "</script>";
  std::string page = replaced(std::string(kPage), "<link rel=\"stylesheet\" href=\"page.css\">", style);
  return replaced(std::move(page), "<script type=\"module\" src=\"main.js\"></script>", data + script);
}

}  // namespace hearsay::page
