#include "actors/store/member_copies/held_contents.hpp"

#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/data_replicas.hpp"

namespace weir::cluster {

result<transaction_builder> register_held_contents(const domain& d, const block_ledger& ledger,
                                                   const records::reader& state, const cid& piece_id, bool& more) {
  constexpr std::size_t max_per_step = 256;
  transaction_builder t;
  std::size_t count = 0;
  block_needs needs{*d.cluster, state};
  std::vector<content> unreplicated;
  std::map<object_id, std::vector<content_id>> batched;
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(piece_id));
  for (const auto& key : keys) {
    WEIR_TRY(const auto c, state.find<content>(std::get<1>(key)));
    if (!c || !ledger.holds_anything(c->value.id))
      continue;
    WEIR_TRY(const auto object, find_object_of_content(state, c->value.id));
    WEIR_TRY(const bool needed, needs(c->value));
    WEIR_TRY(const bool registered, is_holder(*d.cluster, state, object));
    if (!needed || registered)
      continue;
    more = count++ == max_per_step;
    if (more)
      break;
    t.must_be_unchanged(*c);
    if (is_batch(object))
      batched[object].push_back(c->value.id);
    else if (is_replicated(state, object))
      WEIR_CHECK(report_gained(*d.cluster, state, object, "its piece was sparse", t));
    else
      unreplicated.push_back(c->value);
  }
  // This member lacks the rest of those batches. The next step records its copies of the contents' own objects.
  for (const auto& [object, ids] : batched)
    WEIR_CHECK(detach_from_batch(*d.cluster, state, object, ids, {}, t));
  more = more || !batched.empty();
  WEIR_CHECK(replicate_contents(d, state, unreplicated, t));
  return t;
}

} // namespace weir::cluster
