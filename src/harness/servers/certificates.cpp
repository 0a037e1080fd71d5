#include "harness/servers/certificates.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <memory>

namespace hearsay::harness {

std::int64_t start_of_certificates(const std::string& path) {
  constexpr std::uintmax_t kMaxBytes = 64 << 10;
  std::error_code error;
  if (std::filesystem::file_size(path, error) > kMaxBytes) return 0;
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

}  // namespace hearsay::harness
