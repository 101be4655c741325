#pragma once
// What a block store is made of (internal to storage/blocks): the order in
// which a block is looked for, checked and put aside.
#include "storage/blocks/block_prefetcher.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/blocks/pack_group.hpp"
#include "storage/blocks/pack_set.hpp"
#include "storage/blocks/read_leases.hpp"
#include "storage/blocks/suspect_places.hpp"
#include "storage/blocks/unusable_copy.hpp"
#include "storage/blocks/verified_set.hpp"
#include "storage/blocks/write_group.hpp"
#include "storage/commp/kernel.hpp"

namespace weir {

struct block_store::state {
  class rotten_copies;
  enum class check_by : std::uint8_t { hash, checksum };
  /// A reader quarantines a damaged copy only in a store without an owner. Maintenance always does.
  enum class read_for : std::uint8_t { reader, maintenance };

  std::unique_ptr<flatfs> files;
  std::unique_ptr<pack_set> packed;
  write_group group;
  pack_group small;
  const std::size_t small_block;
  const block_checksum_function checksum; ///< may be null
  verified_set verified;
  std::mutex packing;       ///< one pack is added or dropped at a time
  std::shared_mutex moving; ///< held by who looks for a packed copy before he writes a loose one
  std::mutex compacting;    ///< held by a whole `compact`, before `packing`
  std::mutex listener_mutex;
  damage_listener listener;
  std::function<bool()> lacks_needed_block; ///< set if the store has an owner
  suspect_places suspects;                  ///< for `review`
  std::shared_ptr<read_leases> leases = std::make_shared<read_leases>();
  /// The last member, so that its thread ends before the others are destroyed. A group fills the hash kernel's lanes.
  block_prefetcher prefetched{std::bind_front(&state::verify_ahead, this), commp::best_kernel().width};

  state(std::unique_ptr<flatfs> f, std::unique_ptr<pack_set> p, const options& o)
      : files{std::move(f)}, packed{std::move(p)}, group{*files, {o.group_blocks, o.group_bytes}},
        small{*packed, {.pack_bytes = o.small_pack_bytes, .note_every = o.small_noted_bytes}},
        small_block{std::min(o.small_block, most_small_block)}, checksum{o.checksum}, verified{o.remembered} {}

  /// Under its name, on its way there, or under its name after all.
  status fetch(bytes_view multihash, bytes& out) const;
  result<std::uint64_t> measure(const cid& id) const;

  bool has_owner() const { return lacks_needed_block != nullptr; }
  /// Whether the outcome of a read shows that one of the store's own copies is damaged.
  bool shows_damage(const status& read) const {
    return !read && (has_owner() ? is_damage(read.error()) : read.error().code == errc::corrupt);
  }
  void report(const cid& id, const std::string& source = {});
  /// Stops serving a packed copy.
  status quarantine(bytes_view multihash, const pack_place& place);
  /// Reports a copy that was quarantined with this outcome, and returns the reader's error.
  error damaged(const cid& id, const status& put_aside, const std::string& source = {});
  error damaged_loose(const cid& id);
  /// The same for a copy that stays in service.
  error suspect(const cid& id, const std::string& source = {});
  static error changed_source(const cid& id, const pack_set::found& where, const error& why);
  status check_once(const cid& id, bytes_view block, std::uint64_t place);
  bool uses_checksum(std::size_t block_size) const {
    return checksum != nullptr && block_size >= min_checksummed_block;
  }
  /// Falls back on the hash, and stores the checksum of a block that passes it.
  status check_by_checksum(const cid& id, bytes_view block) const;

  /// The copy that is found first, as it is.
  status read_unchecked(const cid& id, bytes& out) const;
  /// The copy that a read would give, unless it is in a user's file; its number in `verified`.
  std::optional<std::uint64_t> read_if_unchecked(const cid& id, bytes& out) const;
  /// Reads and verifies the blocks. Leaves missing and damaged ones, and those in users' files, empty.
  void verify_ahead(std::span<const cid> ids, std::span<bytes> blocks);
  /// These two read and verify one copy, and neither report nor change anything. With an owner they try twice.
  status verify_loose(const cid& id, bytes& out);
  status verify_place(const cid& id, const pack_set::found& where, bytes& out, check_by how);
  bool shows_damage(const status& read, const pack_set::found& where) const;
  /// These two also report a damaged copy.
  status read_loose(const cid& id, bytes& out, read_for purpose = read_for::reader);
  status read_place(const cid& id, const pack_set::found& where, bytes& out, check_by how = check_by::hash,
                    read_for purpose = read_for::maintenance);
  /// From the first pack that has it whole.
  status read_packed(const cid& id, bytes& out, check_by how = check_by::hash);
  /// From any copy that is intact.
  status read(const cid& id, bytes& out, check_by how);

  // block_store_review.cpp
  status review_packed(const cid& id, block_review& found);
  status review_loose(const cid& id, block_review& found);
  /// Serves a loose block again if its file in quarantine is intact.
  result<bool> release_from_quarantine(const cid& id);
  /// For a block that could not be copied out of a leaving pack. Damage has been reported, and is no error.
  status skip_damaged(const pack_set::pack& p, const status& read) const;
  /// errc::precondition if the pack may have the last copy of a block that cannot be read.
  status check_may_drop(const pack_set::pack& p) const;

  /// Removes the loose copy of each block that the pack serves; with `verify`, only if the packed copy matches its CID.
  status remove_loose_of(const pack_set::pack_pointer& p, bool verify);
  struct packed_copy {
    cid id;
    pack_place place;
    bytes block;
  };
  status remove_loose_group(const pack_set::pack_pointer& p, std::span<packed_copy> copies, bool verify);
  status add_pack(const std::filesystem::path& file, bool verify, const std::function<status()>& go_on);
  /// After a failure. Once it is listed others may rely on it, who found their blocks there.
  void remove_unlisted(const std::filesystem::path& file) const;
  /// The same as `add_pack` for whoever has locked `packing`.
  status add_alone(const std::filesystem::path& file, bool verify, const std::function<status()>& go_on);

  /// One of the packs serves the block, and goes on to.
  static bool stays_in(const std::vector<pack_set::found>& places);
  /// Looks at the copies that are here until one is good; damaged ones are put
  /// aside. `block`: what the CID says, if it is at hand.
  status compare(const cid& id, std::optional<bytes_view> block, rotten_copies& rotten);
  /// The store has a good copy, loose or packed, that stays.
  result<bool> stays(const cid& id, std::optional<bytes_view> block, rotten_copies& rotten);
  /// Every place of a pack that may serve, those of a damaged one out of the
  /// index. When the damage is found on the way some come twice.
  status each_place(const pack_set::pack& p, const pack_set::on_entry& visit) const;
  /// A good block that the index has lost is served again.
  bool find_again(const pack_set::pack_pointer& p, bytes_view multihash, const pack_place& place) const;
  /// The place serves, no other pack has the block, and `keep` wants it.
  result<bool> needs(const pack_set::pack_pointer& p, bytes_view multihash, const pack_place& place,
                     const keep_rule& keep) const;
  /// `needs` for a pack that is leaving. Another pack's copy counts only after it was read and checked. A damaged one
  /// is repaired from this pack whatever `keep` says, because the contents of a piece have no block references.
  result<bool> must_copy(const pack_set::pack_pointer& p, bytes_view multihash, const pack_place& place,
                         const keep_rule& keep);

  /// From now on whoever puts a block of the pack gets a copy of his own. Both
  /// for whoever has locked `packing`.
  status begin_leaving(const pack_set::pack_pointer& p);
  void stay(const pack_set::pack_pointer& p); ///< after all

  result<std::uint64_t> count_live(const pack_set::pack_pointer& p, const keep_rule& keep,
                                   const std::function<status()>& go_on);
  result<std::filesystem::path> copy_needed(const pack_set::pack_pointer& p, const keep_rule& keep,
                                            const std::function<status()>& go_on);
  status replace_pack(const pack_set::pack_pointer& p, const keep_rule& keep, const std::function<status()>& go_on);

  /// The blocks of a pack that `keep` wants and no other pack has become loose.
  status keep_blocks(const pack_set::pack_pointer& p, const keep_rule& keep);
  status drop_pack(const std::filesystem::path& file, const keep_rule& keep);
  status mend(const cid& id, bytes_view block, const std::filesystem::path& file, std::uint64_t offset);
  /// Writes a verified block over its damaged copy and syncs the file. The caller has locked `packing`.
  status rewrite_block(const cid& id, bytes_view block, const pack_set::pack_pointer& p, std::uint64_t offset);
};

/// What a writer put aside because a good block came for it. Told when that one
/// can be read: who hears it mends other copies with it.
class block_store::state::rotten_copies {
public:
  explicit rotten_copies(state& s) : state_{s} {}
  ~rotten_copies() { tell(); }
  void add(const cid& id) { found_.push_back(id); }
  void tell();

private:
  state& state_;
  std::vector<cid> found_;
};

/// A writer looks for packed copies first, and for loose ones of small blocks.
class block_store::writer_impl : public block_writer {
public:
  explicit writer_impl(state& s) : state_{s} {}

  status commit() override;
  std::uint64_t new_blocks() const override { return new_blocks_; }
  std::uint64_t new_bytes() const override { return new_bytes_; }

private:
  status write(const cid& id, bytes_view block) override;
  /// Nothing when it has to look again. `compared`: with what is here.
  result<std::optional<bool>> add(const cid& id, bytes_view block, bool& compared);

  state& state_;
  std::shared_ptr<write_owner> owner_ = std::make_shared<write_owner>();
  std::shared_ptr<pack_owner> small_owner_ = std::make_shared<pack_owner>();
  bool loose_ = false; ///< some of its blocks are
  status failed_;
  state::rotten_copies rotten_{state_};
  std::uint64_t new_blocks_ = 0, new_bytes_ = 0;
};

/// Tells copies of a block apart for `verified_set`.
inline std::uint64_t number_of(const pack_place& place) {
  return (std::uint64_t{place.pack} << 40) + place.offset + 1;
}

} // namespace weir
