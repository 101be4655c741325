#pragma once
// The catalog of a vault: a chain of parts of its own, each in a file. Every function blocks.
#include "actors/model/catalog/catalog_state.hpp"
#include "actors/model/catalog/part_format.hpp"
#include "actors/recovery/catalog/part_rows.hpp"
#include "storage/vault/vault_layout.hpp"

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace weir::vaults {

struct vault_part {
  part_file file;
  std::optional<recovery::part_header> header{}; ///< unset if the file is damaged, or does not open
};

/// No piece carries a vault's part, so the header's `bucket` has the vault's id.
inline const std::string& vault_id_of(const recovery::part_header& header) {
  return header.bucket.value;
}

status read_vault_part(vault_store& store, const part_file& file, age::identities keys,
                       const recovery::part_visitor& visitor, const std::function<status()>& check = {});

/// Reads the last of `files` whole, back to the first intact base. Oldest first.
result<std::vector<vault_part>> read_newest_chain(vault_store& store, std::span<const part_file> files,
                                                  const age::identity& key, const std::function<status()>& check = {});

/// Whether the parts are an intact base, and intact increments that follow it without a gap.
bool is_whole_chain(std::span<const vault_part> chain);

/// Whether the node went through the state that the part has. Only then may it write to the part's vault.
result<bool> is_own_history(const records::record_store& store, const catalog_state& own, const vault_part& part);

struct part_order {
  recovery::row_source source;
  recovery::part_header header;      ///< that of a base
  std::span<const vault_part> chain; ///< to extend; a base is written if it is empty, too long or too old
  std::uint64_t number = 0;
  unix_ms
      time{}; ///< for the file's name. The header has the journal's, which keeps the date of a clock that was ahead.
  std::function<status()> confirm; ///< is called before the file gets its name
};

result<vault_part> write_vault_part(vault_store& store, const records::record_store& records, const part_order& order,
                                    const age::identity& key);

} // namespace weir::vaults
