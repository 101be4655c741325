#pragma once
// The work on the files of one vault, and what is known about them while it stays attached. It commits nothing. Every
// call blocks, and one thread at a time may make one. See docs/internals/vaults.md.
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/recovery/vaults/piece_copy.hpp"
#include "actors/recovery/vaults/piece_survey.hpp"
#include "actors/recovery/vaults/vault_catalog.hpp"

#include <atomic>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace weir::vaults {

/// A vault, and the records at one revision.
struct vault_survey : piece_survey {
  snapshot state{};
  vault record{};
  std::string foreign_part{};
  problem read_only{}; ///< why nothing may be written
};

struct part_outcome {
  std::vector<vault_run> runs{};
  unix_ms time{};           ///< of the new part; 0 if none was written
  bool is_outdated = false; ///< it needs a newer survey
};

class vault_session {
public:
  vault_session(domain env, std::shared_ptr<piece_shelf> shelf, provider_link link, std::filesystem::path data)
      : env_{std::move(env)}, shelf_{std::move(shelf)}, link_{std::move(link)}, data_{std::move(data)} {}

  /// Ends the running call soon. Any thread may call it.
  void cancel() { is_cancelled_ = true; }

  /// Reads the mark. Returns why the vault is absent, or no problem. The other calls need an attached vault.
  result<problem> attach(const vault& record);
  /// The next survey reads the catalog again.
  void forget() { chain_.reset(); }
  /// Whether the node has made a change that counts since the vault's newest part.
  result<bool> has_changes();

  result<vault_survey> survey(const std::string& name);
  /// Deletes the pieces and the replaced parts whose time has come.
  result<piece_changes> delete_expired(const vault_survey& found);
  result<copy_outcome> copy(const vault& record, const piece& p);
  /// Whether the vault's catalog is damaged, of another lineage, or older than the revision.
  bool lacks(const vault_survey& found, revision wanted) const;
  /// Writes nothing if the part would lose a run. With `has_new_pieces` it reviews the unchanged collections too.
  result<part_outcome> write_part(const vault_survey& found, bool has_new_pieces);
  /// Returns the file's checksum, or 0 if it is damaged.
  result<std::uint64_t> verify(const surveyed_file& stored);

private:
  status check_running() const;
  status confirm_place(const vault& record) const;
  status read_catalog(vault_survey& found);
  status repair_layout(const vault& record);
  bool can_extend(const records::reader& state) const;

  domain env_;
  std::shared_ptr<piece_shelf> shelf_;
  provider_link link_;
  std::filesystem::path data_;
  std::atomic<bool> is_cancelled_ = false;

  std::shared_ptr<vault_store> store_;
  std::optional<seed_keys> keys_;
  file_sizes top_;
  std::vector<part_file> parts_;
  std::optional<std::vector<vault_part>> chain_; ///< the newest, as it was read or written
  revision unchanged_until_{};
  bool has_sound_mark_ = false, is_prepared_ = false, refuses_deletions_ = false;
};

/// Whether a bucket that was closed until then waits for its packing, or is in it.
result<bool> is_packing(const records::reader& state, epoch closed_until);

} // namespace weir::vaults
