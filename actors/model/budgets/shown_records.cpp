#include "actors/support/schema/shown_records.hpp"
#include "actors/model/budgets/tables.hpp"
#include "storage/records/groups/belongings.hpp"

namespace weir {

shown_records shown_deal_records() {
  // The deals of whole pieces are the node's.
  auto has_ordered = [](const record_viewer& v, const deal_uuid&, const deal* d) {
    return d != nullptr && v.newest && records::belongings{*v.newest(), v.who.owner}.ordered(*d).value_or(false);
  };
  return {
      show_record<deal>(allow::reader, has_ordered),
      show_record<provider>(allow::reader),
      show_record<selection>(),
      show_record<wallet_address>(),
      show_record<chain_message>(),
      show_fields<budgets::user_budget>({"owner limit period"}, allow::account_reader, shown::to_key_owner),
  };
}

} // namespace weir
