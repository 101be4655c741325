#include "actors/model/deals/deal_events.hpp"

#include "storage/filecoin/address_text.hpp"
#include "storage/records/groups/belongings.hpp"

namespace weir {

using records::fact;

namespace {

records::facts facts_of(const deal& d) {
  return {fact("piece", d.piece), fact("provider", filecoin::to_text(d.provider)), fact("dealId", d.id),
          fact("start", d.start), fact("end", d.end)};
}

} // namespace

status say_deal(const records::reader& state, transaction_builder& t, event_kind kind, const deal& d) {
  auto fields = facts_of(d);
  if (d.problem.any())
    fields.push_back(fact("message", d.problem.message));
  WEIR_TRY(auto owner, records::owner_of(state, d));
  t.say(kind, d.uuid.value, std::move(owner), std::move(fields));
  return {};
}

} // namespace weir
