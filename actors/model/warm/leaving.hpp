#pragma once
// The rules for ending the rent of a node that has no data left, or has all of it in a vault.
#include "actors/model/vaults/vault_records.hpp"
#include "actors/support/committer.hpp"

namespace weir::warm {

/// Whether any owner has a content or an old version that was not removed. The catalog's markers do not count. It
/// blocks.
result<bool> has_data(const records::reader& state);

/// errc::precondition if the rent pays for anything but the catalog, or the records may be out of date. It blocks.
status check_rent_can_end(const records::reader& state);

/// A vault that has all the data, and so can keep it. errc::precondition says what each one lacks.
result<vaults::vault> find_vault_for_leaving(const records::reader& state);

/// Sets `archive_settings::is_rent_ended`, and with data also `has_left_network`. The transaction is empty if that has
/// this value.
result<transaction_builder> set_rent_ended(const records::reader& state, bool is_ended);

/// Makes a node that was recovered without its chain go on with its vaults, and forgets its account.
result<transaction_builder> abandon_providers(const records::reader& state);

} // namespace weir::warm
