#pragma once
// A part of the catalog: an age file for the catalog identity, which holds one compressed stream. The stream has a
// header and then rows, each prefixed with its length. Both directions work in flat memory.
#include "actors/model/catalog/catalog_state.hpp"
#include "messages/types/records.hpp"
#include "messages/types/transaction.hpp"
#include "storage/age/identity.hpp"
#include "storage/pieces/piece_file.hpp"

#include <memory>

namespace weir::recovery {

/// Limit of the encoded header, and of one row.
inline constexpr std::size_t max_part_item = 64 << 20;

/// A piece that carries an earlier part. Its deals let a recovery go on from one known deal.
struct earlier_part {
  weir::cid piece;
  catalog_part part;
  std::vector<deal_id> deals;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("part", s.part);
    v("deals", s.deals);
  }
};

struct part_header {
  static constexpr std::uint32_t version = 5; ///< follows 1, because `catalog_part` has the versions of `piece`
  catalog_part part;                          ///< without `size`
  std::string network;
  std::vector<earlier_part> earlier; ///< from the base on; empty in a base
  bucket_id bucket;                  ///< of the piece that carries this part
  std::vector<placement> placements; ///< in that piece, whose CID they cannot name
  std::vector<fork_point> forks{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("part", s.part);
    v("network", s.network);
    v("earlier", s.earlier);
    v("bucket", s.bucket);
    v("placements", s.placements);
    v("forks", s.forks, 5);
  }
};

/// What is not a record. The number is part of the format: append only.
enum class extra_kind : std::uint8_t {
  ipns_key = 1,      ///< the file `ipns/NAME.key`
  dataset_block = 2, ///< a file list or a manifest of a data set, named by its path below `datasets/`
};

class part_writer {
public:
  static result<part_writer> create(const part_header& header, const age::identity& catalog, byte_sink out);
  part_writer(part_writer&&) noexcept;
  part_writer& operator=(part_writer&&) noexcept;
  ~part_writer();

  /// Declares that no index rows follow, so that earlier versions refuse the part.
  status omit_indexes();
  /// Makes the rest of the part about half as large. `has_room_for` cannot be used then.
  status compress_harder();
  /// A record or an index entry as the store has it, or its deletion.
  status add(const mutation& row);
  status add(extra_kind kind, std::string_view name, bytes_view data);
  /// Whether the finished file is sure to have at most `room` bytes, if items with `size` bytes of data are added.
  result<bool> has_room_for(std::uint64_t size, std::uint64_t room);
  status finish();

private:
  struct state;
  explicit part_writer(std::unique_ptr<state> created);

  std::unique_ptr<state> state_;
};

/// An error of a function stops the reading. A null function skips its items.
struct part_visitor {
  std::function<status(const part_header&)> header;
  std::function<status(const mutation&)> row;
  std::function<status(extra_kind, std::string_view name, bytes_view data)> extra;
};

/// `produce` streams the age file. The visitor sees only authentic items, but has seen them all only on success.
/// errc::forbidden if no identity opens it; errc::corrupt, errc::too_large, errc::data_too_new.
status read_part(const std::function<status(const byte_sink&)>& produce, age::identities keys,
                 const part_visitor& visitor);

} // namespace weir::recovery
