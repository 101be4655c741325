#pragma once
// Makes again of a damaged record store what can be made. For a node that stands.
#include "storage/records/store.hpp"

namespace weir::records {

/// Opens the store for a node's start. If damage to its tables is known or prevents that, it first repairs them as
/// `open_mended` does, but gives up nothing of the journal. If they cannot be repaired and still open, the damage stays
/// known. Adds a sentence for each repair to `actions`.
result<std::unique_ptr<record_store>> open_and_heal(const std::filesystem::path& folder,
                                                    std::vector<std::string>& actions,
                                                    const store_options& options = {});

/// Opens a store and repairs it, even if `record_store::open` cannot. It corrects single wrong bits in the tables, and
/// rebuilds them after other damage (see rebuild.hpp). errc::corrupt if the store still cannot be opened. A damaged
/// journal beside intact records is dropped up to the damage.
result<std::unique_ptr<record_store>> open_mended(const std::filesystem::path& folder);
result<std::unique_ptr<record_store>> open_mended(const std::filesystem::path& folder,
                                                  std::vector<std::string>& actions);

/// A journal that is gone begins anew behind the records, which may lack what was committed last if the node did not
/// end well. Says whether it did; before `open_mended`.
result<bool> begin_lost_journal(const std::filesystem::path& folder);

/// Closes `store` and opens it with `open_mended`.
status mend(const std::filesystem::path& folder, std::unique_ptr<record_store>& store);

} // namespace weir::records
