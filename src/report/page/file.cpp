#include "report/page/file.hpp"

#include <openssl/evp.h>
#include <zlib.h>

#include <string_view>

#include "base/check.hpp"
#include "report/page/assets.hpp"

namespace hearsay::page {
namespace {

std::string deflated(const std::string& text) {
  constexpr std::size_t kLong = 4'000'000;  // Above this size, the best compression takes seconds.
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
  std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');
  const int size =
      EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                      reinterpret_cast<const unsigned char*>(bytes.data()), static_cast<int>(bytes.size()));
  text.resize(static_cast<std::size_t>(size));
  return text;
}

/// Returns `text` with the first occurrence of `what`, which must exist, replaced by `by`.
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
