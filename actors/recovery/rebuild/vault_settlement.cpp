// Brings the records of vaults in line with the vaults that the recovery has read.
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/recovery/rebuild/counted_warning.hpp"
#include "actors/recovery/rebuild/steps.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

using vaults::stored_piece;

/// The catalog's record of this vault, or a new one.
result<vaults::vault> record_of_found_vault(const records::reader& state, const found_vault& found, unix_ms now) {
  WEIR_TRY(const auto all, state.list<vaults::vault>());
  for (const auto& known : all)
    if (known.value.id == found.id)
      return known.value;
  return vaults::vault{.name = "vault-" + found.id.substr(0, 8), .id = found.id, .added = now};
}

result<bool> needs_versions(const records::reader& state, const found_vault& found) {
  for (const auto& [id, file] : found.pieces) {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (p && p->value.state != piece_state::retired && found.store->is_earlier_version(file.path()))
      return true;
  }
  return std::ranges::any_of(found.chain, [&found](const vaults::vault_part& part) {
    return part.header && found.store->is_earlier_version(part.file.path());
  });
}

class vault_settler {
public:
  vault_settler(const step_context& c, bool is_quick) : c_{c}, is_quick_{is_quick} {}

  status settle(const found_vault& found) {
    const auto state = c_.writer.state();
    WEIR_TRY(auto record, record_of_found_vault(*state, found, c_.chain.time));
    record.place = found.place;
    record.is_attached = true;
    record.seen = c_.chain.time;
    if (!found.chain.empty())
      record.written = unix_ms{found.chain.back().file.time};
    if (record.is_folder() || record.endpoint.is_set()) // the old machine's file of credentials is gone
      record.endpoint = record.is_folder() ? vaults::bucket_endpoint{} : found.endpoint;
    WEIR_TRY(record.reads_versions, needs_versions(*state, found));
    if (record.reads_versions)
      c_.found.warn("earlier-versions",
                    "Files of the vault " + found.place
                        + " were deleted or overwritten, and are read from the versions that the bucket has kept. The "
                          "node only reads this vault. Before they expire, run `weir resume`, and add another vault "
                          "with a new key.");
    c_.writer.batch().put(record);
    read_.emplace(record.name, &found);
    for (const auto& text : found.damage)
      c_.found.warn("damaged-catalog",
                    "Vault " + found.place + ": " + text + " Names and runs from its time can be missing.");
    std::size_t count = 0;
    for (const auto& entry : found.pieces) {
      c_.chain.progress("Checking file " + std::to_string(++count) + " of " + std::to_string(found.pieces.size())
                        + " in " + found.place);
      WEIR_CHECK(settle_file(*state, found, record, entry.second));
      WEIR_CHECK(c_.writer.commit_if_full());
    }
    return c_.writer.commit();
  }

  /// The other vaults may have changed since the catalog. The node lists each again when it is attached.
  status finish() {
    WEIR_CHECK(c_.writer.erase_each<stored_piece>([this](const records::reader& state,
                                                         const stored_piece& file) -> result<bool> {
      const auto found = read_.find(file.vault);
      if (found == read_.end() || found->second->pieces.contains(file.piece))
        return found == read_.end();
      WEIR_TRY(const auto p, state.find<piece>(file.piece));
      const auto& chain = found->second->chain;
      const bool is_later = p && !chain.empty() && p->value.created.value > chain.back().file.time; // than an old copy
      if (p && p->value.state != piece_state::retired && !is_later)
        damaged_.add(file.piece.text() + " (missing in " + found->second->place + ")");
      return true;
    }));
    for (auto& [id, remote] : c_.pieces.all())
      remote.is_damaged = remote.is_only_in_vaults() && !intact_.contains(id);
    damaged_.report_to(c_.found, "damaged-piece", "The files of these pieces are damaged or gone",
                       "What they still have intact can be read.");
    return c_.writer.change_each<vaults::vault>([](vaults::vault& v) {
      v.is_read_only = false;
      v.foreign_part.clear();
      v.problem = {};
      v.syncs.served = v.syncs.requested;
      v.checks.served = v.checks.requested;
      v.prunes.served = v.prunes.requested;
      v.through = {};
      v.carried.clear();
      v.accepted_part.clear();
      v.device = v.inode = 0;
      return true;
    });
  }

private:
  status settle_file(const records::reader& state, const found_vault& found, const vaults::vault& in,
                     const vaults::listed_piece& listed) {
    WEIR_TRY(const auto p, state.find<piece>(listed.piece));
    WEIR_TRY(const auto known, state.find<stored_piece>({listed.piece, in.name}));
    if (!p)
      return {};
    auto file =
        known && known->value.size == listed.size ? known->value : stored_piece{listed.piece, in.name, listed.size};
    const bool is_needed = p->value.state != piece_state::retired;
    file.is_damaged = !listed.is_whole;
    file.is_named = true; // a second recovery finds what this one has
    if (is_needed && listed.is_whole && in.is_folder() && !is_quick_) {
      file.checksum = vaults::verify_piece(*found.store, listed, file.checksum).value_or(0);
      file.is_damaged = file.checksum == 0;
      file.checked = c_.chain.time;
    }
    if (!file.is_damaged)
      intact_.insert(listed.piece);
    else if (is_needed)
      damaged_.add(listed.piece.text() + " (" + found.place + "/" + listed.path() + ")");
    c_.writer.batch().put(file);
    return {};
  }

  const step_context& c_;
  bool is_quick_;
  std::map<std::string, const found_vault*> read_; ///< by name
  std::set<cid> intact_;
  counted_warning damaged_;
};

} // namespace

status settle_vaults(const step_context& c, bool is_quick) {
  WEIR_CHECK(c.writer.commit());
  vault_settler settler{c, is_quick};
  for (const auto& found : c.chain.vaults)
    WEIR_CHECK(settler.settle(found));
  WEIR_CHECK(settler.finish());
  if (!c.found.is_read_only)
    return {};
  c.found.warn("read-only",
               "The catalog belongs to the network '" + c.found.network
                   + "', and no --chain was given. So only "
                     "the vault's data is back, and the node packs nothing. To go on with the providers, recover "
                     "again with --chain. To go on with the vault alone, run `weir resume --abandon-providers`.");
  return c.writer.erase_each<deal>(
      [](const records::reader&, const deal&) { return true; }); // nothing shows their state
}

} // namespace weir::recovery
