#include "actors/store/holdings/pieces/piece_keys.hpp"

#include "actors/model/encryption/archive_keys.hpp"
#include "actors/support/domain.hpp"

namespace weir {

piece_keys piece_keys_of(std::shared_ptr<records::record_store> store, std::shared_ptr<archive_context> archive) {
  if (!archive)
    return {};
  return [store = std::move(store), archive = std::move(archive)](const piece& p) -> result<age::identity> {
    auto found = identity_of(*store->snapshot(), *archive, p);
    if (found || found.error().code == errc::precondition)
      return found;
    return fail(errc::precondition, "The key of the encrypted piece cannot be read. " + found.error().message,
                p.cid.text());
  };
}

piece_keys piece_keys_of(const domain& d) {
  return piece_keys_of(d.commits.records, d.archive);
}

result<age::identity> find_piece_key(const piece_keys& keys, const piece& p) {
  if (!keys)
    return fail(errc::precondition, "An encrypted piece needs the keys of a running node.", p.cid.text());
  return keys(p);
}

} // namespace weir
