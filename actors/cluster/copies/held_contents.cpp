#include "actors/cluster/copies/held_contents.hpp"

#include "actors/cluster/objects/data_replicas.hpp"

namespace weir::cluster {

result<transaction_builder> register_held_contents(const domain& d, const block_ledger& ledger,
                                                   const records::reader& state, const cid& piece_id, bool& more) {
  constexpr std::size_t max_per_step = 256;
  transaction_builder t;
  std::size_t count = 0;
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(piece_id));
  for (const auto& key : keys) {
    WEIR_TRY(const auto c, state.find<content>(std::get<1>(key)));
    if (!c || !ledger.holds_anything(c->value.id))
      continue;
    const auto object = content_object(c->value.id);
    WEIR_TRY(const bool needed, needs_block_replicas(*d.cluster, state, c->value));
    WEIR_TRY(const bool registered, is_holder(*d.cluster, state, object));
    if (!needed || registered)
      continue;
    more = count++ == max_per_step;
    if (more)
      break;
    t.must_be_unchanged(*c);
    WEIR_CHECK(is_replicated(state, object) ? report_gained(*d.cluster, state, object, "its piece was sparse", t)
                                            : replicate_content(d, state, c->value, t));
  }
  return t;
}

} // namespace weir::cluster
