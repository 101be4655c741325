#pragma once
// The requests of the service `vaults`, and a vault as the API shows it.
#include "actors/model/vaults/vault_records.hpp"
#include "actors/store/piece_reader/vault_fetcher.hpp"
#include "actors/support/schema/records.hpp"

#include <string>
#include <vector>

namespace weir::vaults {

struct vault_run_view : vault_run {
  std::string name{};
  owner_id owner{};
  unix_ms started{};
  void describe(schema::builder& f);
};

struct vault_view : vault {
  std::string state{}, protection{};
  bool is_syncing = false, is_checking = false, is_pruning = false, is_up_to_date = false;
  std::vector<vault_run_view> complete{};
  std::vector<std::string> warnings{}, gaps{};

  /// Blocks.
  static result<vault_view> of(const records::reader& state, const vault& record);
  void describe(schema::builder& f);
};

struct add_vault_request {
  static constexpr auto service = service_ids::vaults;
  using response = vault_view;
  std::string name, place;
  bool allows_plain = false, keeps_all = false;
  std::uint64_t expect_every_s = default_expect_every_s;
  bucket_endpoint endpoint{};
  void describe(schema::builder& f);
};

struct named_vault_request {
  static constexpr auto service = service_ids::vaults;
  std::string name;
  void describe(schema::builder& f);
};

/// Forgets the vault, and deletes none of its files.
struct remove_vault_request : named_vault_request {
  using response = nothing;
  bool is_forced = false;
  void describe(schema::builder& f);
};

/// Closes the open buckets. The answer does not wait for their pieces.
struct sync_vault_request : named_vault_request {
  using response = vault_view;
  bool takes_over = false;
  void describe(schema::builder& f);
};

/// The answer does not wait for the check.
struct check_vault_request : named_vault_request {
  using response = vault_view;
};

struct prunable_files {
  std::uint64_t count = 0, size = 0;
};

/// Ends the 30 days of the files that are no longer needed. The answer does not wait for their deletion.
struct prune_vault_request : named_vault_request {
  using response = prunable_files;
  bool is_dry_run = false;
};

} // namespace weir::vaults
