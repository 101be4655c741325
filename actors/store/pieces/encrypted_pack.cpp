#include "actors/store/pieces/encrypted_pack.hpp"

#include "actors/store/holdings/disk_account.hpp"
#include "storage/encrypted/block_offsets.hpp"
#include "storage/encrypted/name_list.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir {

namespace {

result<bytes> encode_offsets_of(const std::vector<block_index::entry>& blocks) {
  bytes encoded;
  encrypted::block_offsets_encoder encoder{encoded};
  for (const auto& b : blocks)
    WEIR_CHECK(encoder.add({b.block, b.offset, b.length}));
  return encoded;
}

/// Runs `produce` once to learn its size, so that its bytes need not be kept.
result<segment_source> measured_source(std::function<status(const byte_sink&)> produce) {
  std::uint64_t size = 0;
  WEIR_CHECK(produce([&size](bytes_view data) {
    size += data.size();
    return status{};
  }));
  return segment_source{size, std::move(produce)};
}

/// This much of a part of the catalog may take the room that is set aside for the records.
constexpr std::uint64_t unreserved_part_size = 256 << 10;

segment_source followed_by(const segment_source& first, std::string text) {
  const auto size = first.size + text.size();
  return {size, [produce = first.produce, text = std::move(text)](const byte_sink& out) -> status {
            WEIR_CHECK(produce(out));
            return text.empty() ? status{} : out(as_bytes(text));
          }};
}

/// The largest attachment that a plain CAR can gain without outgrowing the piece.
std::uint64_t attachment_room(std::uint64_t plain_size, std::uint64_t padded_size) {
  return encrypted::max_attachment_size(std::max(encrypted::max_plain_size(padded_size), plain_size) - plain_size);
}

/// Asks for a part of the catalog for a plain CAR that has `plain_size` without it. It takes the placements.
result<std::optional<supplied_part>> catalog_part_for(const archive_context& archive, encrypted_pack_order& order,
                                                      std::uint64_t plain_size, const piece_limits& limits,
                                                      disk_account& disk) {
  if (!archive.catalog || !order.may_carry_catalog)
    return std::optional<supplied_part>{};
  WEIR_TRY(const auto padded_size, encrypted::planned_size(plain_size, limits));
  // The part is on the disk twice: in a temporary file and in the piece. A piece of other data can do without it.
  const auto max_optional_size = unreserved_part_size + disk.available() / 2;
  std::uint64_t written = 0;
  const auto admit = [&disk, &written](std::uint64_t size) {
    written += size;
    return written <= unreserved_part_size ? status{} : disk.admit(disk_use::packing, size);
  };
  auto part = archive.catalog->part_for({order.bucket, std::move(order.placements),
                                         std::min(attachment_room(plain_size, padded_size), max_optional_size),
                                         attachment_room(plain_size, limits.most), admit});
  // The packer reads these two codes as damage to a content.
  if (!part && (part.error().code == errc::not_found || part.error().code == errc::corrupt))
    return fail(errc::internal, "The catalog could not be added to the piece. " + part.error().message);
  return part;
}

/// Writes the compressed pack durably, and returns a source that reads it. Nothing if it is not worth keeping.
result<std::optional<segment_source>> write_compressed_pack(const segment_source& plain,
                                                            const encrypted::frame_layout& layout,
                                                            const std::filesystem::path& path) {
  WEIR_TRY(const auto file, open_descriptor(path, O_WRONLY | O_CREAT | O_TRUNC));
  WEIR_TRY(const auto size,
           encrypted::compress_pack(plain, layout, [&](bytes_view data) { return write_all(file.get(), data, path); }));
  if (!size)
    return std::optional<segment_source>{};
  WEIR_CHECK(sync_file(file.get(), path));
  WEIR_TRY(auto read, encrypted::open_range_reader(path));
  return std::optional{encrypted::source_of(std::move(read), *size)};
}

/// Writes the pack and the CID list. Both are removed on an error.
result<encrypted::built_piece> write_pack_files(const segment_source& plain,
                                                const std::optional<encrypted::frame_layout>& compression,
                                                const age::identity& recipient, const std::filesystem::path& cid_list,
                                                const std::filesystem::path& pack, const piece_limits& limits) {
  auto built = [&]() -> result<encrypted::built_piece> {
    WEIR_TRY(const auto compressed,
             compression ? write_compressed_pack(plain, *compression, pack) : std::optional<segment_source>{});
    return compressed ? encrypted::write_piece(*compressed, recipient, cid_list, {}, limits)
                      : encrypted::write_piece(plain, recipient, cid_list, pack, limits);
  }();
  if (!built)
    std::ignore = remove_file(pack);
  return built;
}

} // namespace

result<encrypted_pack> write_encrypted_pack(piece_shelf& shelf, block_index& index, const archive_context& archive,
                                            encrypted_pack_order order, const piece_options& options) {
  WEIR_TRY(const auto keys, current_keys(archive));
  const piece_limits limits{options.min_piece, options.max_piece};
  encrypted_pack made;
  WEIR_TRY(auto offsets, encode_offsets_of(order.blocks()));
  WEIR_TRY(auto names, measured_source(order.write_names));
  std::vector<encrypted::attachment> attachments{
      encrypted::attachment_of(encrypted::attachment_kind::block_offsets, std::move(offsets)),
      {encrypted::attachment_kind::name_list, encrypted::authenticated_name_list(names, keys.catalog)}};
  WEIR_TRY(const auto without_catalog, encrypted::with_attachments(order.car, attachments));
  auto& disk = shelf.ledger().disk();
  WEIR_TRY(auto part, catalog_part_for(archive, order, without_catalog.size, limits, disk));
  disk_room part_room{disk, disk_use::packing};
  if (part) {
    WEIR_CHECK(part_room.grow_to(std::max(part->contents.size, unreserved_part_size) - unreserved_part_size));
    made.record.catalog = part->part;
    attachments.push_back({encrypted::attachment_kind::catalog, std::move(part->contents)});
  }
  WEIR_TRY(const auto so_far, encrypted::with_attachments(order.car, attachments));
  WEIR_TRY(const auto padded_size, encrypted::planned_size(so_far.size, limits));
  const auto list_room = encrypted::max_name_list_size - encrypted::name_list_trailer_size - names.size;
  auto more = order.more_names(std::min(attachment_room(so_far.size, padded_size), list_room));
  attachments[1].content = encrypted::authenticated_name_list(followed_by(names, std::move(more)), keys.catalog);
  WEIR_TRY(const auto plain, encrypted::with_attachments(order.car, std::move(attachments)));

  const auto pack = shelf.unfinished(order.bucket);
  const auto cid_list = shelf.unfinished(bucket_id{order.bucket.value + ".cids"});
  const auto layout = order.compression ? std::optional{order.compression()} : std::nullopt;
  WEIR_TRY(const auto built, write_pack_files(plain, layout, keys.pieces, cid_list, pack, limits));
  made.record.cid = built.id;
  made.record.padded_size = built.padded_size;
  set_envelope(made.record, built.envelope, keys.seed);
  made.record.uncompressed_size = built.envelope.plain_size < plain.size ? plain.size : 0;

  // The dropper finds a piece without a record by its pack, so the pack is named before the list and the index exist.
  made.claim = shelf.claim(built.id);
  WEIR_CHECK(name_piece_file(pack, shelf.path_for(made.record)));
  WEIR_CHECK(name_piece_file(cid_list, shelf.cid_list_path(built.id)));
  WEIR_CHECK(index.add(built.id, order.blocks()));
  shelf.note_good(built.id, true);
  return made;
}

} // namespace weir
