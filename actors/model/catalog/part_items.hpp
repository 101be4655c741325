#pragma once
// The stream inside a part of the catalog, before compression. Each item is a kind (1 byte), a length (4 bytes, big
// endian) and a body. The first item is the header, and there is only one.
#include "actors/model/catalog/part_format.hpp"

struct ZSTD_CCtx_s;
struct ZSTD_DCtx_s;

namespace weir::recovery {

/// errc::too_large over `max_part_item`.
result<std::string> encode_item(const part_header& header);
result<std::string> encode_item(const mutation& row);
result<std::string> encode_item(extra_kind kind, std::string_view name, bytes_view data);

/// Says that the part has no index rows. Versions that need them refuse this item as too new.
result<std::string> encode_no_indexes_item();

/// Compresses items with zstd, whose window also finds the ids and CIDs that other tables repeat. Its output is items
/// too, so that versions without it refuse the part as too new. It takes about 22 MiB.
class item_compressor {
public:
  /// Returns the items to write in place of `items`, which are often none. The last call has `is_end`.
  result<std::string> compress(std::string_view items, bool is_end);

private:
  std::shared_ptr<ZSTD_CCtx_s> context_;
  std::string slice_;
};

/// Takes the stream in slices of any size, and holds at most two items, one slice and the window of zstd.
/// It skips the index rows of older parts, because the record store derives them.
/// errc::corrupt, errc::too_large, errc::data_too_new, and the errors of the visitor, which must outlive it.
class item_decoder {
public:
  explicit item_decoder(const part_visitor& visitor) : visitor_{&visitor} {}

  status write(bytes_view slice);
  /// Fails if the stream has no header or ends inside an item.
  status finish() const;

private:
  status visit(std::uint8_t kind, std::string_view body);
  status decompress(std::string_view body);

  const part_visitor* visitor_;
  std::string pending_;
  bool has_header_ = false, is_inner_ = false;
  std::shared_ptr<ZSTD_DCtx_s> context_;
  std::unique_ptr<item_decoder> inner_; ///< of an unfinished frame of zstd
};

} // namespace weir::recovery
