#pragma once
// Reads blocks, piece files and block indexes from other members. The data server answers these calls.
#include "actors/model/cluster/context.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/content.hpp"

#include <filesystem>

namespace weir::cluster {

inline constexpr const char* block_method = "data.block";
inline constexpr const char* piece_method = "data.piece";
inline constexpr const char* index_method = "data.index";

inline constexpr std::uint64_t max_piece_range = 8 << 20;
inline constexpr std::size_t max_index_page = 20'000;

/// The body of all three calls.
struct data_request {
  static constexpr std::uint32_t version = 1;
  weir::cid id;                         ///< of the block or piece
  std::uint64_t offset = 0, length = 0; ///< of a range of the piece
  weir::cid after;                      ///< the last block of the previous index page

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("offset", s.offset);
    v("length", s.length);
    v("after", s.after);
  }
};

struct index_page {
  static constexpr std::uint32_t version = 1;
  std::vector<block_index::entry> entries; ///< empty after the last page

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("entries", s.entries);
  }
};

/// A `peer_call` for blocking work, so never for a shared thread of actors.
result<std::string> call_member(const domain& d, const member_id& to, const char* method, std::string body);

/// Asks the responsive members in turn for a block, and verifies it. `first` is asked first, and `done` is told which
/// member had it. errc::not_found.
void read_block_from_members(caf::scheduled_actor* self, const domain& d, const cid& block, const member_id& first,
                             const std::function<void(const result<bytes>&, const member_id&)>& done);

/// Writes `into` and syncs it. The caller verifies the commitment.
void copy_piece_from_member(caf::scheduled_actor* self, const domain& d, const member_id& from, const piece& wanted,
                            const std::filesystem::path& into, const commit_done& done);

using index_received = std::function<void(result<std::vector<block_index::entry>>)>;
/// Reads the whole block index of a piece. errc::not_found if every member has answered that it has none.
void read_index_from_members(caf::scheduled_actor* self, const domain& d, const cid& piece_id,
                             const index_received& done);

} // namespace weir::cluster
