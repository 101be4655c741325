#pragma once
// Each CAR of a data set is one content with its own deal terms, alone in its piece, so the deal engine needs to know
// nothing of data sets. The blocks of these CARs are in neither the block store nor the block index.
#include "actors/support/committer.hpp"
#include "actors/support/release_permit.hpp"
#include "messages/types/datasets.hpp"

#include <span>

namespace weir::datasets {

/// Nothing for a content that no data set manages.
result<std::optional<dataset_content>> managed_content(const records::reader& state, const content_id& id);
/// errc::precondition for a managed content. `instead` says what to do.
status check_not_managed(const records::reader& state, const content_id& id, std::string_view instead);
/// Whether the piece holds only CARs of data sets, so that its blocks must not be indexed.
result<bool> is_unindexed_piece(const records::reader& state, const cid& piece_id);

/// A CAR whose file is in the folder of pieces.
struct stored_car {
  cid root;
  cid piece;
  std::uint64_t piece_size = 0, car_size = 0, blocks = 0;
  std::shared_ptr<const void> claim{}; ///< keeps the file until its record is committed
  cid outer_root{}; ///< set if the piece is encrypted; `root` and `car_size` are then those of the plain CAR
  piece_cipher cipher{};
};

/// The fields of the piece's record that describe its bytes.
weir::piece piece_of(const stored_car& car);

/// The same for the same arguments, so a repeated step creates no second content.
content_id content_id_for(const std::string& dataset_id, const cid& stored);

/// Records `made` with its pieces, unless it exists and has not failed. The caller sets its id, owner, name, CID, sizes
/// and times.
status add_content(const records::reader& state, content made, const dataset_content& mark,
                   std::span<const stored_car> parts, transaction_builder& t);
/// Its files are deleted afterwards. Its deals run until they end and are not renewed.
status drop_content(const release_permit& permit, const records::reader& state, const content_id& id, epoch now,
                    unix_ms time, transaction_builder& t);

/// A CAR that is asked for by its root or by its piece CID.
struct named_car {
  placement place;
  std::string dataset;
};
/// One for each data set that has it.
result<std::vector<named_car>> cars_named(const records::reader& state, const cid& name);
/// The same within one data set. errc::not_found.
result<placement> find_car(const records::reader& state, const std::string& dataset_id, const cid& name);

/// The marks of the contents that can produce the piece.
result<std::vector<dataset_content>> sources_of_piece(const records::reader& state, const cid& piece_id);
/// Whether `supply_car` has a source for the piece.
result<bool> has_car_source(const records::reader& state, const cid& piece_id);

} // namespace weir::datasets
