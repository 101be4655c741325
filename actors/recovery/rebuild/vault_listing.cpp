#include "actors/recovery/rebuild/vault_listing.hpp"

#include "actors/model/vaults/vault_sources.hpp"
#include "storage/encrypted/piece_reader.hpp"
#include "storage/hash/block_cid.hpp"

#include <algorithm>
#include <thread>

namespace weir::recovery {

namespace {

/// Gives each header the parts before it, as a part in a piece has them, and notes those that are damaged or gone.
void link_vault_chain(found_vault& vault) {
  std::vector<earlier_part> earlier;
  for (auto& [file, header] : vault.chain) {
    const auto reached = earlier.empty() ? revision{} : earlier.back().part.through;
    if (!header) {
      vault.damage.push_back("The file " + file.path() + " is damaged.");
      earlier.push_back(
          {vault.id_of(file),
           {1, file.lineage, file.is_base ? revision{} : reached, revision{file.through}, unix_ms{file.time}},
           {}});
      continue;
    }
    if (header->part.after > reached) {
      vault.damage.push_back("A file before " + file.path() + " is missing.");
      earlier.push_back({vault.id_of({.number = file.number - 1}),
                         {1, file.lineage, reached, header->part.after, header->part.time},
                         {}});
    }
    header->earlier = earlier;
    earlier.push_back({vault.id_of(file), header->part, {}});
  }
}

/// Leaves out the pieces that are later than an earlier catalog, and the versions of those that the node has deleted on
/// purpose.
status drop_unneeded_pieces(found_vault& vault, const seed_keys& keys, bool is_earlier_catalog) {
  const auto is_hidden = [&vault, is_whole = vaults::is_whole_chain(vault.chain)](const auto& entry) {
    return is_whole && vault.store->is_earlier_version(entry.second.path());
  };
  if (!is_earlier_catalog && std::ranges::none_of(vault.pieces, is_hidden))
    return {};
  std::map<std::string, bool> is_needed; // by the key of each piece that the catalog knows
  part_visitor visitor;
  visitor.row = [&is_needed](const mutation& row) -> status {
    if (row.table != table_id::pieces)
      return {};
    is_needed[row.key] = false;
    if (row.value) {
      WEIR_TRY(const auto p, records::decode<piece>(*row.value));
      is_needed[row.key] = p.state != piece_state::retired;
    }
    return {};
  };
  for (const auto& part : vault.chain)
    if (part.header)
      WEIR_CHECK(vaults::read_vault_part(*vault.store, part.file, {&keys.catalog, 1}, visitor));
  std::erase_if(vault.pieces, [&](const auto& entry) {
    const auto known = is_needed.find(records::encode_key(entry.first));
    return known == is_needed.end() ? is_earlier_catalog || is_hidden(entry) : !known->second && is_hidden(entry);
  });
  return {};
}

/// The oldest version is the wrong one if the original has expired, and the node has repaired what replaced it. A piece
/// of which no version opens, such as a plain one, keeps the oldest.
void choose_piece_version(vaults::vault_store& store, const vaults::listed_piece& file, const seed_keys& keys) {
  bytes front(encrypted::max_front_size(file.padded_size));
  const auto is_wrong = [&] {
    const auto read = vaults::read_piece(store, file, 0, front);
    return read ? !encrypted::piece_reader::open(front, {&keys.pieces, 1}) : read.error().code == errc::corrupt;
  };
  while (is_wrong())
    if (!store.next_version(file.path()))
      return;
}

result<chunk> read_listed_range(const found_vault& vault, const fetch_range& range) {
  bytes data(range.length);
  const auto done = vaults::read_piece(*vault.store, vault.pieces.at(range.piece), range.offset, data);
  if (done)
    return chunk{std::make_shared<const bytes>(std::move(data))};
  if (vaults::is_refusal(done.error()) || done.error().code == errc::unreachable) {
    const std::lock_guard lock{vault.refused->mutex};
    if (vault.refused->pieces.empty())
      vault.refused->first_reason = done.error().message;
    vault.refused->pieces.insert(range.piece);
  }
  return fail(errc::protocol, done.error().message); // which concerns this piece alone
}

} // namespace

cid found_vault::id_of(const vaults::part_file& file) const {
  return weir::cid_of(cid_format{}, as_bytes(place + "/" + file.path())).value_or({});
}

status list_vault(found_vault& vault, std::size_t index, const seed_keys& keys, unix_ms at) {
  vault.source = vaults::vault_address(std::to_string(index + 1));
  WEIR_TRY(const auto top, vault.store->list({}));
  WEIR_TRY(const auto mark, vaults::read_mark(*vault.store, top, keys.catalog));
  WEIR_TRY(auto parts, vaults::list_parts(*vault.store)); // first, because a running node adds a part after its pieces
  if (!mark.exists && parts.empty())
    return fail(errc::not_found,
                std::string{"The place has no vault. Give the folder or prefix that has vault.json. "}
                    + (vault.place.starts_with('/')
                           ? "Is the disk mounted?"
                           : "If its files were deleted, use a key that may list and read the bucket's versions."),
                vault.place);
  std::erase_if(parts, [at](const vaults::part_file& part) { return at.value != 0 && part.time > at.value; });
  if (at.value != 0 && parts.empty())
    return fail(errc::not_found, "The vault has no catalog that is as old as --at.", vault.place);
  WEIR_TRY(vault.chain, vaults::read_newest_chain(*vault.store, parts, keys.catalog));
  vault.id = mark.is_authentic ? mark.id : "";
  for (const auto& part : vault.chain)
    vault.id = part.header ? vaults::vault_id_of(*part.header) : vault.id;
  if (vault.id.empty())
    return fail(errc::forbidden,
                "These seed words do not open the vault. Check the words, and that it is the right vault.",
                vault.place);
  link_vault_chain(vault);
  WEIR_TRY(vault.pieces, vaults::list_pieces(*vault.store));
  WEIR_CHECK(drop_unneeded_pieces(vault, keys, at.value != 0));
  for (const auto& [id, file] : vault.pieces)
    if (vault.store->is_earlier_version(file.path()))
      choose_piece_version(*vault.store, file, keys);
  return {};
}

void drop_older_copies(std::vector<found_vault>& vaults, const std::function<void(const std::string&)>& progress) {
  const auto newest_part = [](const found_vault& v) { return v.chain.empty() ? 0 : v.chain.back().file.number; };
  std::vector<found_vault> kept;
  for (auto& vault : vaults) {
    const auto twin = std::ranges::find(kept, vault.id, &found_vault::id);
    if (twin == kept.end()) {
      kept.push_back(std::move(vault));
      continue;
    }
    if (newest_part(vault) > newest_part(*twin))
      std::swap(vault, *twin);
    progress("Leaving out " + vault.place + ", which is a copy of " + twin->place + " and has nothing newer");
  }
  vaults = std::move(kept);
}

provider_link link_with_vaults(provider_link providers, std::vector<found_vault> vaults) {
  const auto all = std::make_shared<const std::vector<found_vault>>(std::move(vaults));
  providers.fetch = [all, others = std::move(providers.fetch)](const fetch_range& range,
                                                               const provider_link::callback& done) {
    const auto vault = std::ranges::find(*all, range.from.provider, &found_vault::source);
    if (vault == all->end())
      others(range, done);
    else if (vault->place.starts_with('/'))
      done(read_listed_range(*vault, range));
    else // the reader waits for each request, and has a few dozen open at most
      std::thread{[all, vault, range, done] { done(read_listed_range(*vault, range)); }}.detach();
  };
  return providers;
}

bool is_covered_by_vaults(const catalog_part& carried, std::span<const found_vault> vaults) {
  return std::ranges::any_of(vaults, [&carried](const found_vault& vault) {
    if (!vaults::is_whole_chain(vault.chain)) // then any part is better than none
      return true;
    const auto& newest = *vault.chain.back().header;
    if (carried.lineage == newest.part.lineage)
      return carried.through < newest.part.through;
    return std::ranges::any_of(newest.forks, [&](const fork_point& f) {
      return f.lineage == carried.lineage && carried.through <= f.through;
    });
  });
}

} // namespace weir::recovery
