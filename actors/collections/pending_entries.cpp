#include "actors/collections/pending_entries.hpp"

#include "actors/collections/entries.hpp"
#include "actors/model/collections/tables.hpp"

namespace weir::collections {

status add_pending_entry(const records::reader& state, const caller& who, const content_id& fetched,
                         const ipfs::pin_object_fields& target, transaction_builder& t) {
  const auto into = get_collection(state, target.collection);
  if (!into || into->value.owner != who.owner)
    return no_such("collection", target.collection.value.substr(0, 100));
  WEIR_CHECK(check_path(target.path));
  const bool may_overwrite = authorize(who, allow::writer).ok();
  WEIR_TRY(const auto existing, state.find<collection_entry>({target.collection, target.path}));
  if (existing && target.overwrite && !may_overwrite)
    return fail(errc::forbidden, "An upload-only API key cannot replace a file. Use a key of the level `user`.",
                target.path);
  t.put(pending_entry{who.owner, fetched, target.collection, target.path, target.overwrite && may_overwrite});
  return {};
}

} // namespace weir::collections
