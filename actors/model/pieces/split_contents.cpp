#include "actors/model/pieces/split_contents.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "storage/records/loose_contents.hpp"

namespace weir {

result<std::set<content_id>> find_split_contents(const records::reader& state, const archive_context* archive,
                                                 const piece& p) {
  std::set<content_id> found, seen;
  if (!p.encrypted || archive == nullptr)
    return found;
  std::set<cid> roots;
  WEIR_TRY(const auto keys, records::loose_keys_of_piece(state, p.cid));
  for (const auto& [in, id, part] : keys) {
    WEIR_TRY(const auto at, state.get<placement>({id, part}));
    if (part == old_part || at.value.parts == 1)
      continue;
    WEIR_TRY(const auto c, state.find<content>(id));
    if (!seen.insert(id).second) // a move replaces one part
      found.erase(id);
    else if (c && c->value.state != content_state::removed && !c->value.terms.own)
      found.insert(id);
    if (found.contains(id))
      roots.insert(at.value.root);
  }
  const auto add_if_whole = [&](const records::stored<content>& c) -> result<bool> {
    WEIR_TRY(const auto at, state.find<placement>({c.value.id, 0}));
    if (at && at->value.parts == 1 && at->value.piece == p.cid && c.value.state != content_state::removed
        && !c.value.terms.own)
      found.insert(c.value.id);
    return true;
  };
  for (const auto& root : roots)
    WEIR_CHECK(each_with_cid(state, root, add_if_whole));
  return found;
}

} // namespace weir
