#include "storage/records/groups/belongings.hpp"

#include "storage/records/groups/content_groups.hpp"

namespace weir::records {

result<bool> belongings::ordered(const deal& d) const {
  if (d.content.value.empty())
    return false;
  ++looked_;
  WEIR_TRY(auto of, owner_of(records_, d));
  return of == owner_;
}

result<bool> belongings::has(const deal& d) {
  return d.content.value.empty() ? has(d.piece) : ordered(d);
}

result<bool> belongings::has(const cid& piece) {
  if (auto known = pieces_.find(piece); known != pieces_.end())
    return known->second;
  bool mine = false;
  WEIR_CHECK(each_set_of_piece(records_, piece, [&](const content_set& set) -> result<bool> {
    ++looked_;
    mine = set.sample.owner == owner_;
    return !mine;
  }));
  return pieces_.emplace(piece, mine).first->second;
}

result<owner_id> owner_of(const reader& r, const deal& d) {
  if (d.content.value.empty())
    return owner_id{};
  WEIR_TRY(auto c, r.find<content>(d.content));
  return c ? c->value.owner : owner_id{};
}

result<owner_id> owner_of(const reader& r, const address& wallet) {
  WEIR_TRY(auto held, r.find<wallet_address>(wallet));
  bool tenants = held && !held->value.instance.value.empty();
  return tenants ? ffs::owner_of(held->value.instance) : owner_id{};
}

} // namespace weir::records
