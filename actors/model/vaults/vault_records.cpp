#include "actors/model/vaults/vault_records.hpp"

#include <algorithm>

namespace weir::vaults {

result<bool> has_vaults(const records::reader& state) {
  WEIR_TRY(const auto first, state.list<vault>(1));
  return !first.empty();
}

result<bool> has_attached_vault(const records::reader& state) {
  WEIR_TRY(const auto all, state.list<vault>());
  return std::ranges::any_of(all, [](const auto& row) { return row.value.is_attached; });
}

result<std::string> find_carrier_target(const records::reader& state, const cid& piece) {
  WEIR_TRY(const auto all, state.list<vault>());
  for (const auto& row : all)
    if (std::ranges::contains(row.value.carried, piece))
      return row.value.name;
  return std::string{};
}

result<std::vector<stored_piece>> files_of_piece(const records::reader& state, const cid& piece) {
  std::vector<stored_piece> found;
  const auto add = [&found](records::stored<stored_piece> row) { found.push_back(std::move(row.value)); };
  WEIR_CHECK(state.each<stored_piece>(add, {records::encode_prefix(piece), {}}));
  return found;
}

result<bool> is_in_vault(const records::reader& state, const cid& piece) {
  WEIR_TRY(const auto files, files_of_piece(state, piece));
  return !files.empty();
}

result<bool> is_intact_in_vault(const records::reader& state, const cid& piece) {
  WEIR_TRY(const auto files, files_of_piece(state, piece));
  return !std::ranges::all_of(files, &stored_piece::is_damaged);
}

} // namespace weir::vaults
