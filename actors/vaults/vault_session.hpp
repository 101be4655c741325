#pragma once
// The work on the files of one vault, and what is known about them while it stays attached. It commits nothing. Every
// call blocks, and one thread at a time may make one. See docs/internals/vaults.md.
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/recovery/catalog/vault_catalog.hpp"
#include "actors/vaults/fill_plan.hpp"
#include "actors/vaults/piece_copy.hpp"

#include <atomic>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace weir::vaults {

struct session_survey : vault_survey {
  snapshot state{};
  std::string foreign_part{}, shares_disk{};
  std::vector<cid> carried{};
  std::optional<std::vector<vault_run>> corrected_runs{}; ///< set after damage, and after a recovery
  bool is_catalog_whole = false;
};

/// What is at a vault's place.
struct attachment {
  problem why{};           ///< it is not the vault; none if it is
  bool is_emptied = false; ///< the place is the same, and has lost the vault's files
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

  /// Reads the mark. The other calls need an attached vault.
  result<attachment> attach(const vault& record);
  /// Whether the place is as the last survey has found it, with no more room if that was lacking. It reads no file.
  bool is_unchanged(bool lacks_room) const;
  /// The next survey reads the catalog again.
  void forget() { chain_.reset(); }
  /// Whether the node has made a change that counts since the vault's newest part.
  result<bool> has_changes();

  result<session_survey> survey(const std::string& name);
  status remove(const vault& record, const std::string& path);
  result<copy_outcome> copy(const vault& record, const piece& p);
  /// Unless the step is forced, it writes nothing if the part would lose a run and gain none.
  result<part_outcome> write_part(const session_survey& found, const fill_step& step);
  /// Whether the node's own disk can spare this much.
  result<bool> has_room(std::uint64_t size) const;
  /// Returns the file's checksum, or 0 if it is damaged.
  result<std::uint64_t> verify(const surveyed_file& stored);
  /// Reads one range, another each time. Only that of an encrypted piece can be authenticated.
  result<bool> has_intact_range(const surveyed_file& stored);

private:
  status check_running() const;
  status confirm_place(const vault& record) const;
  result<vault_mark> find_mark(const vault& record);
  status read_chain(session_survey& found);
  status read_catalog(session_survey& found);
  status survey_position(session_survey& found);
  void choose_carried(session_survey& found) const;
  status repair_layout(const vault& record);
  bool can_extend(const records::reader& state, const vault& record) const;

  domain env_;
  std::shared_ptr<piece_shelf> shelf_;
  provider_link link_;
  std::filesystem::path data_;
  std::atomic<bool> is_cancelled_ = false;

  std::shared_ptr<vault_store> store_;
  std::optional<seed_keys> keys_;
  file_sizes top_;
  place_state place_;
  std::optional<attachment> other_vault_; ///< is at the place, and is not read again while that is unchanged
  std::vector<part_file> parts_;
  std::optional<std::vector<vault_part>> chain_; ///< the newest, as it was read or written
  revision unchanged_until_{};
  std::string mark_refusal_, catalog_refusal_;
  bool has_sound_mark_ = false, is_prepared_ = false, has_written_ = false;
};

} // namespace weir::vaults
