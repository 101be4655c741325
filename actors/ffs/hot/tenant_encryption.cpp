#include "actors/ffs/hot/tenant_encryption.hpp"

#include "actors/ipfs/public_blocks.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/retrieval/block_search.hpp"
#include "messages/types/accounts.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/records/content_groups.hpp"

#include <map>

namespace weir::ffs {

namespace {

error encrypted_by_other_owner(const cid& id) {
  return fail(errc::forbidden, "Another owner stores this data encrypted. Stage the data to store a copy of your own.",
              id.text());
}

/// Finds blocks in the encrypted contents of other owners. It remembers each content and piece that it has seen.
class foreign_encrypted_blocks {
public:
  foreign_encrypted_blocks(std::shared_ptr<records::record_store> records, const archive_context* archive,
                           owner_id tenant)
      : records_{std::move(records)}, archive_{archive}, tenant_{std::move(tenant)} {}

  /// The ledger comes first: a content leaves it only after its placement is committed.
  result<bool> contains(const cid& block) {
    constexpr std::size_t page_size = 256;
    for (content_id after;;) {
      WEIR_TRY(const auto holders, holders_of_block(*records_, block, after, page_size));
      for (const auto& holder : holders) {
        WEIR_TRY(const bool found, is_foreign_content(holder));
        if (found)
          return true;
      }
      if (holders.size() < page_size)
        break;
      after = holders.back();
    }
    WEIR_TRY(const auto places, block_index{records_}.find(block));
    for (const auto& place : places) {
      WEIR_TRY(const bool found, is_foreign_piece(place.piece));
      if (found)
        return true;
    }
    return false;
  }

private:
  result<bool> is_foreign_content(const content_id& id) {
    if (const auto known = contents_.find(id); known != contents_.end())
      return known->second;
    const auto state = records_->snapshot();
    WEIR_TRY(const auto found, state->find<content>(id));
    if (!found || found->value.owner == tenant_)
      return contents_[id] = false;
    WEIR_TRY(const bool encrypted, is_encrypted_content(*state, archive_, found->value));
    return contents_[id] = encrypted;
  }

  result<bool> is_foreign_piece(const cid& id) {
    if (const auto known = pieces_.find(id); known != pieces_.end())
      return known->second;
    const auto state = records_->snapshot();
    WEIR_TRY(const auto found, state->find<piece>(id));
    bool foreign = false;
    if (found && found->value.encrypted) {
      WEIR_TRY(const auto sets, records::sets_of_piece(*state, id));
      for (std::size_t i = 0; i < sets.size() && !foreign; ++i) {
        WEIR_TRY(foreign, is_foreign_content(sets[i].sample.id));
      }
    }
    return pieces_[id] = foreign;
  }

  std::shared_ptr<records::record_store> records_;
  const archive_context* archive_;
  owner_id tenant_;
  std::map<content_id, bool> contents_;
  std::map<cid, bool> pieces_;
};

} // namespace

status check_push_encryption(const records::reader& state, const archive_context* archive, const instance_id& tenant,
                             const cid& root, const cid_config& config) {
  if (config.cold.enabled || config.cold.encryption != encryption_choice::inherit)
    WEIR_CHECK(check_choice_available(state, archive, config.cold.encryption));
  WEIR_TRY(const auto entry, state.find<cid_entry>({tenant, root}));
  bool is_own = entry && entry->value.hot.enabled, is_foreign = false;
  for (const auto& name : names_of(root)) {
    WEIR_TRY(const auto keys, state.keys<records::cid_contents>(name));
    for (const auto& [same, id] : keys) {
      WEIR_TRY(const auto found, state.get<content>(id));
      const auto& c = found.value;
      if (c.state == content_state::removed)
        continue;
      WEIR_TRY(const bool encrypted, is_encrypted_content(state, archive, c));
      // The data of an account looks missing to an instance, and a refusal would show that it is here.
      WEIR_TRY(const auto account, state.find<accounts::user>(c.owner));
      is_own = is_own || c.owner == owner_of(tenant);
      is_foreign = is_foreign || (encrypted && !account);
      if (entry && entry->value.cold.content == id && config.cold.encryption == encryption_choice::on && !encrypted
          && c.state >= content_state::packed && c.state != content_state::failed)
        return fail(errc::precondition,
                    "The CID is already in a plain piece, which stays plain. Push it with cold.encryption=inherit.",
                    root.text());
    }
  }
  if (is_own || !is_foreign)
    return {};
  WEIR_TRY(const auto declared, find_public_roots(state, root));
  return declared.empty() ? status{encrypted_by_other_owner(root)} : status{};
}

status check_no_encrypted_blocks(const std::shared_ptr<records::record_store>& records, const archive_context* archive,
                                 block_source& blocks, const instance_id& tenant, const cid& root,
                                 const std::function<status()>& go_on) {
  const public_blocks published{records};
  foreign_encrypted_blocks foreign{records, archive, owner_of(tenant)};
  bytes block;
  return walk_dag(root, [&](const cid& id, std::vector<cid>& links) -> status {
    WEIR_CHECK(go_on());
    WEIR_TRY(const bool is_foreign, foreign.contains(id));
    if (is_foreign && id.hash_code() != hash_code::identity && !published.contains(id)) {
      block_search own{records, {.owner = owner_of(tenant), .instance = {}}, id};
      if (!own.run(blocks) || !own.found())
        return encrypted_by_other_owner(root);
    }
    if (id.codec() == codec::raw)
      return {};
    WEIR_CHECK(blocks.get(id, block));
    return links_of(id, block, links);
  });
}

} // namespace weir::ffs
