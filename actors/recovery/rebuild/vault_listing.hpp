#pragma once
// The vaults of a recovery. Their pieces join those of the providers, and their parts join those that pieces carry, so
// an old vault hides nothing newer. A recovery only reads them.
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/recovery/catalog/vault_catalog.hpp"
#include "actors/store/piece_reader/provider_link.hpp"
#include "storage/vault/bucket_access.hpp"

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

namespace weir::recovery {

/// The reads of pieces that a bucket has refused or not answered. Lock `mutex` for the others.
struct refused_reads {
  std::mutex mutex;
  std::set<cid> pieces;
  std::string first_reason;
};

struct found_vault {
  std::string place;
  std::shared_ptr<vaults::vault_store> store;
  vaults::bucket_endpoint endpoint{}; ///< of a bucket
  std::shared_ptr<refused_reads> refused = std::make_shared<refused_reads>();

  // Set by `list_vault`.
  address source{}; ///< for the piece reader
  std::string id{};
  std::vector<vaults::vault_part> chain{}; ///< each header has its `earlier`
  std::map<cid, vaults::listed_piece> pieces{};
  std::vector<std::string> damage{}; ///< a sentence for each file of the catalog that is damaged or gone

  /// Stands where the CID of a part's piece would. It is no piece CID.
  cid id_of(const vaults::part_file& file) const;
};

/// With a time `at`, it takes the newest catalog up to then, and only the pieces that this knows. errc::not_found for a
/// place that has no vault; errc::forbidden if the keys do not open it.
status list_vault(found_vault& vault, std::size_t index, const seed_keys& keys, unix_ms at);

/// Of several copies of one vault, keeps the one with the newest catalog. The records have one place for each vault.
void drop_older_copies(std::vector<found_vault>& vaults, const std::function<void(const std::string&)>& progress);

/// Serves the ranges of the vaults, and passes the others on. `providers` may be empty.
provider_link link_with_vaults(provider_link providers, std::vector<found_vault> vaults);

/// Whether a piece that only vaults have can be trusted to carry a part whose pieces are there. A vault gets the pieces
/// before its own part, so after an interruption a newer part can name pieces that it lacks.
bool is_covered_by_vaults(const catalog_part& carried, std::span<const found_vault> vaults);

} // namespace weir::recovery
