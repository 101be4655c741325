#include "actors/model/catalog/part_items.hpp"

#include "storage/records/codec.hpp"
#include "storage/records/derived_indexes.hpp"

#include <zstd.h>

namespace weir::recovery {

namespace {

/// The numbers are part of the format: append only.
enum item_kind : std::uint8_t {
  header_item = 1,
  put_item = 2,
  erase_item = 3,
  extra_item = 4,
  no_indexes_item = 5,
  compressed_item = 6
};

constexpr std::size_t item_prefix_size = 5;
/// The window has 16 MiB, and the hash table an entry for every 16 bytes of it.
constexpr int item_window_log = 24, item_hash_log = 20;

error item_too_large(std::size_t size) {
  return fail(errc::too_large, "An item of the catalog is too large.", std::to_string(size),
              std::to_string(max_part_item));
}

error item_damaged() {
  return fail(errc::corrupt, "A part of the catalog cannot be decoded.");
}

error item_too_new(std::uint64_t number) {
  return fail(errc::data_too_new, "The catalog was written by a newer version of Weir. Run that version.",
              std::to_string(number));
}

result<std::string> frame_item(item_kind kind, std::string_view body) {
  if (body.size() > max_part_item)
    return item_too_large(body.size());
  std::string item;
  item.reserve(item_prefix_size + body.size());
  item.push_back(static_cast<char>(kind));
  for (int shift = 24; shift >= 0; shift -= 8)
    item.push_back(static_cast<char>(body.size() >> shift));
  item.append(body);
  return item;
}

status visit_row_item(const part_visitor& visitor, std::string_view body, bool has_value) {
  records::wire_reader in{body};
  const auto table = in.number();
  mutation row{static_cast<table_id>(table), std::string{in.string()}, std::nullopt};
  if (has_value)
    row.value = std::string{in.string()};
  if (!in.complete() || table > 0xff)
    return item_damaged();
  if (records::table_name(row.table).empty())
    return item_too_new(table);
  return visitor.row && !records::is_index(row.table) ? visitor.row(row) : status{};
}

status visit_extra_item(const part_visitor& visitor, std::string_view body) {
  records::wire_reader in{body};
  const auto kind = in.number();
  const auto name = in.string();
  const auto data = in.string();
  if (!in.complete() || kind == 0)
    return item_damaged();
  if (kind > static_cast<std::uint64_t>(extra_kind::dataset_block))
    return item_too_new(kind);
  return visitor.extra ? visitor.extra(static_cast<extra_kind>(kind), name, as_bytes(data)) : status{};
}

} // namespace

result<std::string> encode_item(const part_header& header) {
  return frame_item(header_item, records::encode(header));
}

result<std::string> encode_item(const mutation& row) {
  records::wire_writer out;
  out.number(static_cast<std::uint64_t>(row.table));
  out.string(row.key);
  if (row.value)
    out.string(*row.value);
  return frame_item(row.value ? put_item : erase_item, out.take());
}

result<std::string> encode_item(extra_kind kind, std::string_view name, bytes_view data) {
  records::wire_writer out;
  out.number(static_cast<std::uint64_t>(kind));
  out.string(name);
  out.string(data);
  return frame_item(extra_item, out.take());
}

result<std::string> encode_no_indexes_item() {
  return frame_item(no_indexes_item, {});
}

result<std::string> item_compressor::compress(std::string_view items, bool is_end) {
  const auto failed = [] { return fail(errc::internal, "A part of the catalog cannot be compressed."); };
  if (!context_) {
    context_.reset(ZSTD_createCCtx(), ZSTD_freeCCtx);
    slice_.resize(ZSTD_CStreamOutSize());
    if (!context_ || ZSTD_isError(ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_windowLog, item_window_log)) != 0
        || ZSTD_isError(ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_hashLog, item_hash_log)) != 0)
      return failed();
  }
  std::string written;
  ZSTD_inBuffer in{items.data(), items.size(), 0};
  for (std::size_t left = 1; is_end ? left != 0 : in.pos < in.size;) {
    ZSTD_outBuffer out{slice_.data(), slice_.size(), 0};
    left = ZSTD_compressStream2(context_.get(), &out, &in, is_end ? ZSTD_e_end : ZSTD_e_continue);
    if (ZSTD_isError(left) != 0)
      return failed();
    WEIR_TRY(const auto item, out.pos == 0 ? std::string{} : frame_item(compressed_item, {slice_.data(), out.pos}));
    written += item;
  }
  return written;
}

status item_decoder::decompress(std::string_view body) {
  if (!context_)
    context_.reset(ZSTD_createDCtx(), ZSTD_freeDCtx);
  if (!inner_) {
    if (!context_ || ZSTD_isError(ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax, item_window_log)) != 0)
      return fail(errc::internal, "The catalog's decompressor cannot be started.");
    inner_ = std::make_unique<item_decoder>(*visitor_);
    inner_->has_header_ = inner_->is_inner_ = true;
  }
  bytes slice(ZSTD_DStreamOutSize());
  ZSTD_inBuffer in{body.data(), body.size(), 0};
  for (bool is_full = true; is_full || in.pos < in.size;) {
    ZSTD_outBuffer out{slice.data(), slice.size(), 0};
    const auto left = ZSTD_decompressStream(context_.get(), &out, &in);
    if (ZSTD_isError(left) != 0)
      return item_damaged();
    WEIR_CHECK(inner_->write(bytes_view{slice}.first(out.pos)));
    if (left == 0)
      return in.pos < in.size ? item_damaged() : std::exchange(inner_, nullptr)->finish();
    is_full = out.pos == out.size;
  }
  return {};
}

status item_decoder::write(bytes_view slice) {
  pending_.append(as_text(slice));
  std::string_view rest = pending_;
  while (rest.size() >= item_prefix_size) {
    std::size_t size = 0;
    for (const auto byte : as_bytes(rest.substr(1, item_prefix_size - 1)))
      size = size << 8 | byte;
    if (size > max_part_item)
      return item_too_large(size);
    if (rest.size() < item_prefix_size + size)
      break;
    WEIR_CHECK(visit(static_cast<std::uint8_t>(rest[0]), rest.substr(item_prefix_size, size)));
    rest.remove_prefix(item_prefix_size + size);
  }
  pending_.erase(0, pending_.size() - rest.size());
  return {};
}

status item_decoder::finish() const {
  if (!has_header_ || !pending_.empty() || inner_)
    return item_damaged();
  return {};
}

status item_decoder::visit(std::uint8_t kind, std::string_view body) {
  if (kind == 0 || (kind == header_item) == has_header_)
    return item_damaged();
  switch (kind) {
  case header_item: {
    WEIR_TRY(const auto header, records::decode<part_header>(body));
    has_header_ = true;
    return visitor_->header ? visitor_->header(header) : status{};
  }
  case put_item:
  case erase_item:
    return visit_row_item(*visitor_, body, kind == put_item);
  case extra_item:
    return visit_extra_item(*visitor_, body);
  case no_indexes_item:
    return body.empty() ? status{} : status{item_damaged()};
  case compressed_item:
    return is_inner_ ? item_damaged() : decompress(body);
  default:
    return item_too_new(kind);
  }
}

} // namespace weir::recovery
