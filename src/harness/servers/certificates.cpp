#include "harness/servers/certificates.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <algorithm>
#include <ctime>
#include <map>
#include <memory>
#include <mutex>

#include "base/file_status.hpp"

namespace hearsay::harness {

namespace {

std::int64_t read_start(const std::string& path) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> file(BIO_new_file(path.c_str(), "rb"), BIO_free);
  std::int64_t latest = 0;
  const auto take = [&latest](X509* certificate) {
    std::tm start = {};
    if (certificate == nullptr) return false;
    if (ASN1_TIME_to_tm(X509_get0_notBefore(certificate), &start) == 1)
      latest = std::max<std::int64_t>(latest, timegm(&start));
    X509_free(certificate);
    return true;
  };
  if (file && !take(d2i_X509_bio(file.get(), nullptr)) && BIO_reset(file.get()) == 0)
    while (take(PEM_read_bio_X509(file.get(), nullptr, nullptr, nullptr))) {
    }
  ERR_clear_error();
  return latest;
}

}  // namespace

/// Results are cached, since a search calls this after each failing run, and a CA bundle is slow to parse.
std::int64_t start_of_certificates(const std::string& path) {
  constexpr off_t kMaxBytes = 1 << 20;
  static std::mutex mutex;
  static std::map<std::string, std::pair<FileStamp, std::int64_t>> known;
  const struct stat is = status_of_file(path);
  if (!S_ISREG(is.st_mode) || is.st_size > kMaxBytes) return 0;
  const std::scoped_lock lock(mutex);
  if (known[path].first != stamp_of(is)) known[path] = {stamp_of(is), read_start(path)};
  return known[path].second;
}

}  // namespace hearsay::harness
