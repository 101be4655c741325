#pragma once
// Attachments travel at the end of a plain CAR: its block offsets, its name list, and parts of
// the catalog. They are raw blocks that no root links to, so the whole is still
// one CARv1 and is encrypted with the data. The last block is a directory of
// fixed size, so the size of the plain CAR is enough to find them.
//
//   plain CAR = data CAR, blocks of each attachment (1 MiB each), directory block
//
// A user's block can imitate a directory in a CAR that has none. So an
// attachment proves nothing by being there: verify what it says.
#include "storage/encrypted/block_offsets.hpp"
#include "storage/encrypted/range_reader.hpp"
#include "storage/pieces/piece_file.hpp"

namespace weir::encrypted {

/// Append only. Readers skip kinds that they do not know.
enum class attachment_kind : std::uint8_t {
  block_offsets = 1, ///< see block_offsets.hpp
  catalog = 2,       ///< an age file under the catalog's own identity
  name_list = 3,     ///< see name_list.hpp
};

inline constexpr std::size_t max_attachments = 8;
/// Size of the directory's frame, which ends the plain CAR.
inline constexpr std::size_t directory_frame_size = 126;

struct attachment {
  attachment_kind kind = attachment_kind::block_offsets;
  segment_source content;
};

/// An attachment whose content is in memory.
attachment attachment_of(attachment_kind kind, bytes content);

/// Bytes that an attachment of `size` adds to the plain CAR, not counting the directory.
std::uint64_t attachment_frames_size(std::uint64_t size);
/// The largest attachment whose frames fit `room` bytes.
std::uint64_t max_attachment_size(std::uint64_t room);

/// The plain CAR that is `car` followed by the attachments and their directory. Offsets in `car` do not move.
/// errc::too_large over `max_attachments`. Producing it is errc::changed if a source gives another size than declared.
result<segment_source> with_attachments(segment_source car, std::vector<attachment> attachments);

/// The size that `with_attachments` gives a data CAR of `data_size` with the offsets of `blocks` and, unless
/// `catalog_size` is zero, a catalog part. A planner compares it with `max_plain_size`.
std::uint64_t plain_size_of(std::uint64_t data_size, std::span<const block_offset> blocks,
                            std::uint64_t catalog_size = 0);

struct attachment_entry {
  attachment_kind kind = attachment_kind::block_offsets;
  std::uint64_t size = 0; ///< size of the content
  extent frames;          ///< position of its frames in the plain CAR
};

struct attachment_directory {
  std::uint64_t data_size = 0; ///< size of the data CAR before the attachments
  std::vector<attachment_entry> entries;
};

/// Parses the last `directory_frame_size` bytes of a plain CAR of `plain_size`.
/// errc::not_found if they are not a directory, errc::malformed if its entries are impossible.
result<attachment_directory> decode_directory(bytes_view tail, std::uint64_t plain_size);
/// The content of an attachment from the bytes of `entry.frames`. errc::corrupt.
result<bytes> decode_attachment(const attachment_entry& entry, bytes_view frames);

/// The same two through a blocking reader of the plain CAR. The content is streamed in flat memory.
result<attachment_directory> read_directory(const range_reader& plain, std::uint64_t plain_size);
status read_attachment(const range_reader& plain, const attachment_entry& entry, const byte_sink& out);

} // namespace weir::encrypted
