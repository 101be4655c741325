#include "storage/records/format/entry_compression.hpp"

#include "storage/records/format/journal_entry.hpp"

#include <zstd.h>

namespace weir::records {

namespace {

constexpr char compressed_transaction_version = 2;

} // namespace

void compress_transaction(std::string& text, std::size_t from) {
  constexpr int level = 1;
  const auto size = text.size() - from;
  if (size > max_journal_entry)
    return;
  std::string frame(size - size / 8, '\0');
  const auto used = ZSTD_compress(frame.data(), frame.size(), text.data() + from, size, level);
  if (ZSTD_isError(used) != 0)
    return;
  text.resize(from);
  text.append(1, compressed_transaction_version).append(frame, 0, used);
}

bool is_compressed_transaction(std::string_view stored) {
  return stored.starts_with(compressed_transaction_version);
}

std::optional<std::string> decompress_transaction(std::string_view stored) {
  const auto frame = stored.substr(1);
  const auto size = ZSTD_getFrameContentSize(frame.data(), frame.size()); // its errors are huge numbers
  if (size > max_journal_entry)
    return std::nullopt;
  std::string plain(size, '\0');
  if (ZSTD_decompress(plain.data(), plain.size(), frame.data(), frame.size()) != size)
    return std::nullopt;
  return plain;
}

} // namespace weir::records
