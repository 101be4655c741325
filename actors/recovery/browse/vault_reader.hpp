#pragma once
// Reads names and files from a vault with only the seed words. It writes nothing, and holds the catalog in memory.
// Thread-safe; every function blocks.
#include "actors/recovery/browse/catalog_rows.hpp"
#include "actors/recovery/browse/vault_pieces.hpp"
#include "actors/recovery/runs/whole_runs.hpp"
#include "storage/ipld/block_io.hpp"

namespace weir::recovery {

class vault_reader {
public:
  /// `vault` needs its place and its store. The errors of `list_vault`.
  static result<std::shared_ptr<vault_reader>> open(found_vault vault, const std::string& words);

  /// As the vault's newest catalog has them. They can name files whose pieces the vault lacks.
  std::shared_ptr<const records::reader> records() const { return rows_; }
  /// A sentence for each file of the catalog that is damaged or gone.
  const std::vector<std::string>& damage() const { return vault_.damage; }

  /// The blocks of a content, for one thread. It must not outlive the reader.
  result<std::unique_ptr<block_source>> blocks_of(const content_id& id);

  /// The newest run that is whole at and below `path`, with the pieces that the vault has.
  result<whole_run_search> find_whole_run(const collection_id& id, const std::string& path) const;

private:
  result<bool> has_files_of(const sync_run& run, const std::string& path) const;

  found_vault vault_;
  std::shared_ptr<catalog_rows> rows_ = std::make_shared<catalog_rows>();
  std::optional<vault_pieces> pieces_;
};

} // namespace weir::recovery
