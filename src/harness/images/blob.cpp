#include "harness/images/blob.hpp"

#include <archive.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <exception>
#include <fstream>
#include <system_error>
#include <utility>

#include "base/errors.hpp"

namespace hearsay::images {
namespace {

constexpr std::int64_t kBlockOfBlob = 256 << 10;

}  // namespace

/// Adapts a `Stream` to libarchive. Exceptions must not unwind through that C library, so the read callback
/// stores them in `thrown`, and `check` rethrows them.
struct Tar::Reader {
  Stream bytes;
  std::exception_ptr thrown = {};
  std::unique_ptr<archive, decltype(&archive_read_free)> handle{archive_read_new(), archive_read_free};

  void open() {
    const auto read = [](archive*, void* self, const void** block) -> la_ssize_t {
      Reader& reader = *static_cast<Reader*>(self);
      try {
        const std::string_view next = reader.bytes();
        *block = next.data();
        return static_cast<la_ssize_t>(next.size());
      } catch (...) {
        reader.thrown = std::current_exception();
        return -1;
      }
    };
    archive_read_support_format_empty(handle.get());
    check(archive_read_open(handle.get(), this, nullptr, read, nullptr));
  }

  /// Checks a status of libarchive. Returns false at the end of the archive, and throws on an error.
  bool check(int status) const {
    if (thrown) std::rethrow_exception(thrown);
    if (status >= ARCHIVE_WARN) return status != ARCHIVE_EOF;
    const char* const why = archive_error_string(handle.get());
    const int number = archive_errno(handle.get());
    if (number == ENOSPC || number == EDQUOT) throw CannotRun("the disk of the cache is full");
    if (number == EFBIG || number == EIO)
      throw CannotRun("it cannot be unpacked: " + std::generic_category().message(number));
    throw CannotRun(fmt::format("it is damaged, or no tar file with gzip or zstd: {}",
                                why == nullptr ? "it ends early" : why));
  }
};

Stream bytes_of(const Blob& blob) {
  auto file = std::make_shared<std::ifstream>(blob.file, std::ios::binary);
  if (!file->seekg(blob.offset)) throw CannotRun(fmt::format("{} cannot be read", blob.file.string()));
  return [file, left = blob.size, block = std::string(kBlockOfBlob, '\0')]() mutable {
    const std::streamsize size = file->read(block.data(), std::min(left, kBlockOfBlob)).gcount();
    left -= size;
    return std::string_view(block.data(), static_cast<std::size_t>(size));
  };
}

Stream decompressed(Stream packed) {
  const auto reader = std::make_shared<Tar::Reader>(Tar::Reader{std::move(packed)});
  archive_read_support_filter_gzip(reader->handle.get());
  archive_read_support_filter_zstd(reader->handle.get());
  archive_read_support_format_raw(reader->handle.get());
  reader->open();
  archive_entry* entry = nullptr;
  bool has_more = reader->check(archive_read_next_header(reader->handle.get(), &entry));
  return [reader, has_more, all = std::int64_t{0}]() mutable {
    const void* block = nullptr;
    std::size_t size = 0;
    la_int64_t offset = 0;
    has_more =
        has_more && reader->check(archive_read_data_block(reader->handle.get(), &block, &size, &offset));
    all += static_cast<std::int64_t>(size);
    if (all > kMaxBytes) throw CannotRun(fmt::format("it is too large: it may have {} GiB", kMaxBytes >> 30));
    return has_more ? std::string_view(static_cast<const char*>(block), size) : std::string_view();
  };
}

Tar::Tar(Stream bytes) : reader_(std::make_shared<Reader>(Reader{std::move(bytes)})) {
  archive_read_support_format_tar(reader_->handle.get());
  reader_->open();
}

Tar::Tar(const std::filesystem::path& file) : reader_(std::make_shared<Reader>(Reader{{}})) {
  archive_read_support_format_tar(reader_->handle.get());
  reader_->check(archive_read_open_filename(reader_->handle.get(), file.c_str(), kBlockOfBlob));
}

archive_entry* Tar::next() {
  archive_entry* entry = nullptr;
  const int status = archive_read_next_header(reader_->handle.get(), &entry);
  return reader_->check(status == ARCHIVE_RETRY ? ARCHIVE_FATAL : status) ? entry : nullptr;
}

std::int64_t Tar::position() const { return archive_filter_bytes(reader_->handle.get(), 0); }

void Tar::copy_to(int descriptor) {
  reader_->check(archive_read_data_into_fd(reader_->handle.get(), descriptor));
}

Sha256::Sha256() : state_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  if (EVP_DigestInit_ex(static_cast<EVP_MD_CTX*>(state_.get()), EVP_sha256(), nullptr) != 1)
    throw CannotRun("OpenSSL computes no SHA-256 on this machine");
}

void Sha256::add(std::string_view bytes) {
  EVP_DigestUpdate(static_cast<EVP_MD_CTX*>(state_.get()), bytes.data(), bytes.size());
}

std::string Sha256::digest() {
  std::array<unsigned char, 32> bytes = {};
  EVP_DigestFinal_ex(static_cast<EVP_MD_CTX*>(state_.get()), bytes.data(), nullptr);
  return fmt::format("sha256:{:02x}", fmt::join(bytes, ""));
}

std::string digest_of(std::string_view bytes) {
  Sha256 hash;
  hash.add(bytes);
  return hash.digest();
}

bool is_digest(std::string_view text) {
  return text.size() == 71 && text.starts_with("sha256:") &&
         text.find_first_not_of("0123456789abcdef", 7) == std::string_view::npos;
}

}  // namespace hearsay::images
