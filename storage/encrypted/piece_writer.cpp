#include "storage/encrypted/piece_writer.hpp"

#include "storage/encrypted/cid_list.hpp"
#include "storage/hash/sha256_many.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include <fcntl.h>
#include <unistd.h>

namespace weir::encrypted {

namespace {

/// Chunks that are hashed together. It divides every group size, so a batch never crosses a group.
constexpr std::size_t batch_chunks = 16;
constexpr std::size_t batch_plain_size = batch_chunks * age::chunk_size;

/// Encrypts a plain CAR batch by batch, and records the digests of the outer blocks.
class outer_encoder {
public:
  /// `commitment` takes the groups, if it is not null. `plain_copy` takes the plain CAR, if it is set.
  outer_encoder(const outer_layout& layout, const age::payload_cipher& cipher, cid_list_file list,
                commp_stream* commitment, byte_sink plain_copy)
      : layout_{layout}, cipher_{cipher}, list_{std::move(list)}, commitment_{commitment}, plain_copy_{
                                                                                               std::move(plain_copy)} {
    frames_.resize(frames_size(0, std::min<std::uint64_t>(batch_chunks, layout.chunks())));
  }

  /// Consumes the source and completes the CID list. Returns the digests of the group nodes.
  result<digest_list> run(const segment_source& source) {
    WEIR_CHECK(source.produce([this](bytes_view data) { return write(data); }));
    if (taken_ != layout_.plain_size())
      return fail(errc::changed, "A content produced fewer bytes than its declared size.");
    WEIR_CHECK(list_.finish(groups_));
    return std::move(groups_);
  }

private:
  status write(bytes_view data) {
    if (data.size() > layout_.plain_size() - taken_)
      return fail(errc::changed, "A content produced more bytes than its declared size.");
    while (!data.empty()) {
      // Whole chunks are encrypted where they are. Only a chunk that spans two calls is copied.
      const bool is_direct = partial_.empty() && data.size() >= age::chunk_size;
      const auto part = data.first(is_direct ? data.size() / age::chunk_size * age::chunk_size
                                             : std::min(data.size(), age::chunk_size - partial_.size()));
      data = data.subspan(part.size());
      taken_ += part.size();
      if (!is_direct)
        partial_.insert(partial_.end(), part.begin(), part.end());
      if (is_direct || partial_.size() == age::chunk_size || taken_ == layout_.plain_size()) {
        WEIR_CHECK(encrypt_chunks(is_direct ? part : bytes_view{partial_}));
        partial_.clear();
      }
    }
    return {};
  }

  /// The frame of a chunk of the open batch.
  std::span<std::uint8_t> frame_of(std::uint64_t chunk) {
    const auto frame = layout_.leaf_frame(chunk);
    const auto batch_start = layout_.leaf_frame(chunk / batch_chunks * batch_chunks).offset;
    return std::span{frames_}.subspan(frame.offset - batch_start, frame.size);
  }

  /// Each chunk is encrypted into its frame, whose CID is filled in when the batch is complete.
  status encrypt_chunks(bytes_view plain) {
    if (plain_copy_)
      WEIR_CHECK(plain_copy_(plain));
    while (!plain.empty()) {
      const auto chunk = plain.first(std::min<std::size_t>(plain.size(), age::chunk_size));
      plain = plain.subspan(chunk.size());
      const auto index = next_chunk_++;
      const bool is_last = next_chunk_ == layout_.chunks();
      const auto block = frame_of(index).last(chunk.size() + age::tag_size);
      WEIR_CHECK(cipher_.encrypt_chunk(index, is_last, chunk, block));
      blocks_.emplace_back(block);
      if (blocks_.size() == batch_chunks || is_last)
        WEIR_CHECK(finish_batch());
    }
    return {};
  }

  status finish_batch() {
    const auto count = blocks_.size();
    const auto first = next_chunk_ - count;
    leaves_.resize(leaves_.size() + count);
    const auto digests = std::span{leaves_}.last(count);
    sha2_256_many(blocks_, digests);
    for (std::size_t i = 0; i < count; ++i)
      std::ranges::copy(frame_prefix(codec::raw, digests[i], blocks_[i].size()), frame_of(first + i).begin());
    blocks_.clear();
    if (commitment_ != nullptr)
      commitment_->update(bytes_view{frames_}.first(frames_size(first, count)));
    const auto group = groups_.size();
    if (leaves_.size() < layout_.chunks_in(group))
      return {};
    WEIR_TRY(const auto node, encode_group_node(layout_, group, leaves_));
    if (commitment_ != nullptr)
      commitment_->update(node.frame);
    WEIR_CHECK(list_.write_leaves(group, leaves_));
    groups_.push_back(node.digest);
    leaves_.clear();
    return {};
  }

  std::size_t frames_size(std::uint64_t first, std::uint64_t count) const {
    return layout_.leaf_frame(first + count - 1).end() - layout_.leaf_frame(first).offset;
  }

  outer_layout layout_;
  age::payload_cipher cipher_;
  cid_list_file list_;
  commp_stream* commitment_;
  byte_sink plain_copy_;
  std::uint64_t taken_ = 0, next_chunk_ = 0;
  bytes partial_, frames_;
  std::vector<bytes_view> blocks_; ///< of the open batch, in `frames_`
  digest_list leaves_, groups_;    ///< the leaves of the open group, and the nodes of the finished ones
};

result<built_piece> write_piece_files(const segment_source& plain, const age::identity& recipient,
                                      const std::filesystem::path& cid_list, const std::filesystem::path& plain_copy,
                                      std::uint64_t padded_size) {
  WEIR_TRY(const auto layout, outer_layout::of(plain.size));
  WEIR_TRY(auto file, age::payload_cipher::create(recipient));
  WEIR_TRY(auto list, cid_list_file::create(cid_list, layout));
  file_descriptor pack;
  byte_sink to_pack;
  if (!plain_copy.empty()) {
    WEIR_TRY(pack, open_descriptor(plain_copy, O_WRONLY | O_CREAT | O_TRUNC));
    to_pack = [&](bytes_view data) { return write_all(pack.get(), data, plain_copy); };
  }

  // The front is known last, so zeros hold its place.
  commp_stream commitment;
  commitment.keep_front();
  commitment.update(bytes(layout.front_size()));
  outer_encoder encoder{layout, file.cipher, std::move(list), &commitment, std::move(to_pack)};
  WEIR_TRY(const auto groups, encoder.run(plain));
  WEIR_TRY(const auto front, encode_front(layout, file.header, file.nonce, groups));
  commitment.replace_front(front.data);
  if (pack)
    WEIR_CHECK(sync_file(pack.get(), plain_copy));
  return built_piece{piece_cid_v1(extended_to(commitment.finish(), padded_size).root),
                     padded_size,
                     layout.size(),
                     {front.root, std::move(file.header), std::move(file.nonce), plain.size}};
}

status write_verified_cid_list(const segment_source& plain, const envelope& recorded, age::identities keys,
                               const std::filesystem::path& path) {
  const auto mismatch = [&] {
    return fail(errc::corrupt, "The plain CAR is not the one that the piece encrypts.", recorded.root.text());
  };
  if (plain.size != recorded.plain_size)
    return mismatch();
  WEIR_TRY(const auto layout, outer_layout::of(plain.size));
  WEIR_TRY(const auto cipher, age::payload_cipher::open(recorded.header, recorded.nonce, keys));
  WEIR_TRY(auto list, cid_list_file::create(path, layout));
  outer_encoder encoder{layout, cipher, std::move(list), nullptr, {}};
  WEIR_TRY(const auto groups, encoder.run(plain));
  WEIR_TRY(const auto front, encode_front(layout, recorded.header, recorded.nonce, groups));
  if (front.root != recorded.root)
    return mismatch();
  return {};
}

} // namespace

result<std::uint64_t> planned_size(std::uint64_t plain_size, const piece_limits& limits) {
  WEIR_TRY(const auto layout, outer_layout::of(plain_size));
  const std::uint64_t sizes[] = {layout.size()};
  return planned_piece_size(sizes, limits);
}

result<built_piece> write_piece(const segment_source& plain, const age::identity& recipient,
                                const std::filesystem::path& cid_list, const std::filesystem::path& plain_copy,
                                const piece_limits& limits) {
  WEIR_TRY(const auto padded_size, planned_size(plain.size, limits));
  auto built = write_piece_files(plain, recipient, cid_list, plain_copy, padded_size);
  if (!built) {
    ::unlink(cid_list.c_str());
    if (!plain_copy.empty())
      ::unlink(plain_copy.c_str());
  }
  return built;
}

status rebuild_cid_list(const segment_source& plain, const envelope& recorded, age::identities keys,
                        const std::filesystem::path& cid_list) {
  // The name is unique, because two downloads may find the list missing at the same time.
  auto temporary = cid_list.string() + ".new-XXXXXX";
  const file_descriptor created{::mkostemp(temporary.data(), O_CLOEXEC)};
  if (!created)
    return os_error(errno, "The CID list could not be created", cid_list);
  auto written = write_verified_cid_list(plain, recorded, keys, temporary);
  if (written)
    written = rename_file(temporary, cid_list);
  if (!written) {
    ::unlink(temporary.c_str());
    return written;
  }
  return sync_folder(cid_list.has_parent_path() ? cid_list.parent_path() : std::filesystem::path{"."});
}

segment_source source_of(range_reader read, std::uint64_t size) {
  return {size, [read = std::move(read), size](const byte_sink& out) -> status {
            bytes buffer;
            for (std::uint64_t offset = 0; offset < size; offset += buffer.size()) {
              buffer.resize(std::min<std::uint64_t>(batch_plain_size, size - offset));
              WEIR_CHECK(read(offset, buffer));
              WEIR_CHECK(out(buffer));
            }
            return {};
          }};
}

} // namespace weir::encrypted
