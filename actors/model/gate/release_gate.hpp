#pragma once
// Decides whether a copy may be given up. It is the only source of a release_permit. A gate judges one snapshot, so
// make a new one for each try of a transaction, and again when work resumes. It can be used on any thread.
//
// A decision has three outcomes: a permit; no permit because the copy is simply needed; or no permit with a reason,
// because the release is due and the evidence for it is missing. The gate lists that last kind in `domain::held`, and
// the caller asks again when the reason may have ended.
//
// A release that relies on copies at providers has them confirmed first (confirmed_copies.hpp). If only a new check is
// missing, the refusal names the pieces and the gate requests their checks, whose end is the notification
// `check_passed`.
#include "actors/support/domain.hpp"
#include "actors/support/release_permit.hpp"
#include "messages/types/records.hpp"

#include <set>

namespace weir {

class piece_needs;
struct confirmation;
struct twin_evidence;
struct replication;

struct release_decision {
  std::optional<release_permit> permit{};
  std::string held_because{}; ///< empty unless the release is held back
  std::set<cid> to_check{};   ///< set if only new retrieval checks of these pieces are missing
};

struct deal_policy;
namespace cluster {
class block_needs;
}
namespace warm {
struct set_record;
}

/// Where a piece can be read without a provider: its file on any member, or the source that gives its CAR.
enum class local_copy : std::uint8_t { none, file, source };

/// What the caller has found out about a piece, outside the records.
struct warm_evidence {
  bool carries_catalog = false;         ///< a recovery needs the piece although its contents are gone
  local_copy intact = local_copy::none; ///< what was just read
  /// The pieces whose parts of the catalog make up for the one that this piece carries.
  std::vector<cid> catalog_replacements{};
};

struct surplus_copies {
  std::vector<std::pair<deal_uuid, release_permit>> permits{};
  bool is_waiting = false;       ///< a copy is kept for a reason that ends without an event of its piece
  bool needs_local_copy = false; ///< more can be released with `warm_evidence::intact`
};

struct clock_reading;
struct collection_entry;
struct expiring_version; // this and the next: version_release.hpp
struct version_decision;

class release_gate {
public:
  /// All must outlive the gate. For `twins`, see unread_twins.hpp.
  release_gate(const domain& env, const records::reader& state, twin_evidence* twins = nullptr)
      : env_{env}, state_{state}, twins_{twins} {}

  // Local copies: release_gate_local.cpp

  /// The piece's file, which may have no record. `forced` is for `weir offload --force`, and accepts one active deal
  /// without a retrieval check. `is_own_build` says that this node made a file without a record and never used it.
  result<release_decision> piece_file(const cid& piece_id, const deal_policy& policy, bool forced = false,
                                      bool is_own_build = false) const;
  /// The file of a `--no-store` CAR whose providers have downloaded it. Ask only while other work waits for the room.
  /// `source_read` is the outcome of just reading all its bytes from the source. A refusal leaves it to `piece_file`.
  result<release_decision> downloaded_car(const cid& piece_id, const deal_policy& policy,
                                          const status& source_read) const;
  /// The blocks that this node holds for a content that is removed or offloaded. `members` are the contents that `c`
  /// stands for, if it is the sample of a set. `forced` is as for `piece_file`.
  result<release_decision> content_blocks(const content& c, std::span<const content_id> members = {},
                                          bool forced = false) const;

  // The upkeep of pieces: release_gate_pieces.cpp

  /// Retiring a piece whose contents were removed or have failed.
  result<release_decision> unneeded_piece(const piece& p, const piece_needs& needs) const;
  /// Retiring a piece in the transaction that moves its last contents. That gives up no copy at a provider, unless
  /// `for_claims` is the permit with which the contents end their claims on it.
  static result<std::optional<release_permit>> emptied_piece(const records::reader& state, const piece& p,
                                                             const piece_needs& needs,
                                                             const std::optional<release_permit>& for_claims);
  /// The claim that moved contents with a target of `copies` have on their old piece. `keeps_recovery` says that a
  /// recovery would find them in `replacement`, or would not find them in `old` either. It adds what it relied on to
  /// `t`.
  result<release_decision> repacked_piece(const cid& old, const cid& replacement, std::uint32_t copies,
                                          bool keeps_recovery, transaction_builder& t) const;

  // Members of a cluster: release_gate_members.cpp

  /// This member's replica of a pin, content or piece, once a transaction has shown that other members replace it.
  result<release_decision> member_replica(const std::string& object_id) const;
  /// This member's blocks of a content, which its pieces or other members may have taken over. `needs` must read the
  /// same snapshot as the gate.
  result<release_decision> member_blocks(const content_id& id, cluster::block_needs& needs) const;

  // Warm copies: release_gate_warm.cpp

  /// The warm copies of a piece that no content needs, or for which enough others are confirmed. It adds what it relied
  /// on to `t`, so that a new need or the loss of another copy conflicts.
  result<surplus_copies> warm_copies(const cid& piece_id, const warm_evidence& evidence, transaction_builder& t) const;
  /// The rented piece of a warm deal that has ended.
  result<release_decision> rented_piece(const deal& ended) const;
  /// A data set of warm storage, with all its deals.
  result<release_decision> warm_set(const warm::set_record& set, const std::vector<deal>& deals) const;

  // Vaults: release_gate_vaults.cpp

  /// A file that a vault's own catalog has not needed since that time. `is_pruning` ends its 30 days. With a chain,
  /// they must have passed by its time too.
  std::optional<release_permit> vault_file(unix_ms unneeded_since, bool is_pruning) const;
  /// Forgetting a vault. errc::precondition if it has the only copy of wanted data, unless `forced`.
  result<release_permit> vault(const std::string& name, bool forced) const;

  // Versions: release_gate_versions.cpp

  /// For a version that its owner removes or overwrites. errc::forbidden while a lock forbids that.
  static result<release_permit> remove_version(const collection_entry& entry, const clock_reading& now,
                                               bool bypass_governance);
  /// The same for every entry and old version that has the content.
  static result<release_permit> remove_versions_of(const records::reader& state, const content_id& id,
                                                   const clock_reading& now);
  /// For a version that a rule ends. A rule can end millions at once, so this lists nothing as held, and the caller
  /// requests the checks.
  result<version_decision> expire_version(const expiring_version& version, const clock_reading& now) const;
  /// Lists the held versions of one collection or job as one item. An empty reason removes the item.
  void list_held_versions(const std::string& subject, std::string because) const;

  // Indexes and catalog parts: release_gate_recovery.cpp

  /// The catalog's service knows this from its survey of the parts.
  struct catalog_evidence {
    bool is_on = false;
    catalog_part newest{};   ///< of the chain that a recovery could read now; it does not exist if there is none
    bool is_current = false; ///< its revisions are those of this node's journal
  };
  /// Ending the replication of an index that a rescan has replaced. `indexes` are all those of its data set.
  result<release_decision> replaced_index(const content_id& id, std::span<const content_id> indexes,
                                          const catalog_evidence& catalog) const;
  /// Removing a CAR that `weir prep prune` has taken out of its data set. The arguments are those of `replaced_index`.
  result<release_decision> pruned_car(const content_id& id, std::span<const content_id> indexes,
                                      const catalog_evidence& catalog) const;
  /// The same for a CAR that no replication has. Ask only in the transaction that takes it out.
  result<release_decision> unreplicated_car(const content_id& id) const;
  /// Removing the marker of a part of the catalog. `replacements` are the pieces of the current, retrievable chain.
  result<release_decision> replaced_marker(const content_id& id, bool is_obsolete,
                                           std::span<const cid> replacements) const;
  /// Removing any marker of the catalog, once the operator has ended the rent of a node without data.
  result<release_decision> ended_catalog() const;
  /// Taking a CAR that exists nowhere out of its data set. `is_forced` is --forget-lost; otherwise newer CARs have all
  /// its paths. `is_damaged` says that the only local file has failed its verification.
  result<release_decision> lost_car(const std::string& dataset_id, const cid& piece_id, bool is_forced,
                                    bool is_damaged) const;
  /// Removing a CAR or an index whose purchase waits. Ask only in the transaction that records a new index, which is
  /// stored on the node and does not refer to it.
  result<release_decision> replaced_changes(const content_id& id) const;
  /// Deleting a CAR that was just generated from its source.
  result<release_decision> generated_car(const std::string& dataset_id, bool is_empty) const;
  /// Removing the CARs, indexes and file lists of a data set, or the CARs of a replication that has none.
  result<release_decision> removed_dataset(const std::string& id) const;
  /// Removing the CARs of a replication without a data set, in the transaction that writes `r`.
  static release_decision ended_replication(const replication& r);

private:
  // These three also update the list of held releases. See held_releases.hpp for the kinds.
  release_decision allow(std::string_view kind, const std::string& subject, release_reason reason) const;
  release_decision hold(std::string_view kind, const std::string& subject, std::string because) const;
  release_decision keep(std::string_view kind, const std::string& subject) const;
  /// Allows the release once the copies are confirmed. There must be enough of them.
  release_decision allow_confirmed(std::string_view kind, const std::string& subject, release_reason reason,
                                   confirmation copies) const;
  /// Requests the checks, and returns the refusal that names them.
  release_decision await_checks(std::set<cid> pieces) const;
  /// The evidence that these pieces have the catalog as safely as a piece with `old_copies` sound copies.
  result<confirmation> confirm_catalog(std::span<const cid> replacements, std::uint32_t old_copies) const;

  /// `warm_copies` after `weir warm end` has kept the data.
  result<surplus_copies> warm_copies_left_for_vault(const piece& p, const std::vector<deal>& deals) const;

  static constexpr const char* awaits_check = "It waits for a new retrieval check of the copies that stay.";

  const domain& env_;
  const records::reader& state_;
  twin_evidence* twins_;
};

} // namespace weir
