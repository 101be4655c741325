#pragma once
// Reads ranges of the CARs of data sets without stored CARs straight from their sources. That takes the CAR's outline
// (storage/datasets/car_outline.hpp), and for an encrypted piece also its CID list.
//
// Both are files in `outlines/` of the data set's folder of lists, named by the root of the plain and of the outer CAR.
// They are written whenever the whole CAR is generated, so one that is missing or damaged costs one generation.
// All functions block.
#include "actors/store/holdings/pieces/plain_packs.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/actors/replication.hpp"
#include "storage/datasets/car_generator.hpp"

namespace weir {
class disk_account;
}

namespace weir::datasets {

/// `lists` is the folder of one data set.
std::filesystem::path outline_path(const std::filesystem::path& lists, const cid& root);

/// Writes the outline of the CAR in the file `car`. A failure is only logged, because nothing is lost by it.
void save_outline(disk_account& disk, const std::filesystem::path& lists, const generated_car& made,
                  const std::filesystem::path& car);
/// The same for a copy of the CID list of an encrypted piece.
void save_cid_list(disk_account& disk, const std::filesystem::path& lists, const cid& outer_root,
                   const std::filesystem::path& cid_list);
/// Writes the file of `root` with the parts that `next` returns. An empty part is the last one.
status save_outline_file(disk_account& disk, const std::filesystem::path& lists, const cid& root,
                         const std::function<result<std::string>(std::uint64_t offset)>& next);
/// Deletes the files of CARs that the data set no longer has.
void remove_unused_outlines(const records::reader& state, const std::filesystem::path& lists,
                            const std::string& dataset_id);

struct source_car_parts {
  std::filesystem::path folder; ///< has the folder of lists of each data set
  std::shared_ptr<const dataset_backends> backends;
  piece_keys keys;
  std::shared_ptr<std::atomic<bool>> stopping;
  car_supplier_actor supplier{}; ///< is told when a source fails; may be null
  bool bypasses_cache = false;   ///< see `outlined_car::bypass_cache`
};

enum class car_form : std::uint8_t {
  plain,    ///< must not leave the node if the piece is encrypted
  exported, ///< what providers get: the outer CAR, if the piece is encrypted
};

/// Returns a reader of verified bytes of the CAR, followed by zeros. It reads no source yet. If it fails, ask the
/// supplier for the CAR with `in_ranges`. The reader's errors are those of the source, such as errc::changed.
result<outer_car_reader> open_source_car(const records::reader& state, const source_car_parts& parts, const piece& p,
                                         car_form form);

} // namespace weir::datasets
