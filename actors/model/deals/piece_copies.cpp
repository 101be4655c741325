#include "actors/model/deals/piece_copies.hpp"

#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/vault_copy.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/vaults/vault_sources.hpp"

#include <algorithm>
#include <map>

namespace weir {

deal copy_in_vault(const vaults::stored_piece& file, const vaults::vault& holder) {
  deal copy;
  copy.uuid = deal_uuid{std::string{vault_copy_prefix} + holder.name};
  copy.piece = file.piece;
  copy.provider = vaults::vault_address(holder.name);
  copy.state = file.is_named ? deal_state::active : deal_state::intended;
  copy.created_at = copy.checked_at = epoch{0}; // a vault's checks are dated by the node's clock, in its own records
  copy.end = open_end;
  copy.replaceable = true;
  if (file.is_damaged) {
    copy.written_off = true;
    copy.check_problem = {errc::corrupt, "The file is damaged."};
    copy.check_failed_for = unreadable_after;
  }
  if (!holder.is_attached)
    copy.alert.code = errc::unreachable;
  if (!holder.shares_disk.empty())
    copy.same_operator_as = copy.provider;
  return copy;
}

result<bool> needs_vault(const records::reader& state) {
  WEIR_TRY(const auto settings, state.find<archive_settings>(archive_settings::key));
  return settings && settings->value.needs_vault;
}

result<std::vector<deal>> copies_of_piece(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  if (!is_in_vaults)
    return deals_of_piece(state, piece_id);
  std::vector<deal> copies;
  WEIR_TRY(const auto files, vaults::files_of_piece(state, piece_id));
  for (const auto& file : files) {
    WEIR_TRY(const auto holder, state.find<vaults::vault>(file.vault));
    if (holder)
      copies.push_back(copy_in_vault(file, holder->value));
  }
  return copies;
}

} // namespace weir
