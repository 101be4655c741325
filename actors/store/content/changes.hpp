#pragma once
// What owners ask of their contents, as transactions.
#include "actors/model/checks/options.hpp"
#include "actors/model/contents/clock_reading.hpp"
#include "actors/model/contents/options.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"
#include "actors/support/types.hpp"
#include "messages/actors/content.hpp"

namespace weir {

/// What the owner asked for as one transaction each; plain logic. The changed
/// record goes to `out`. errc::not_found also for somebody else's content;
/// errc::precondition for one that FFS keeps.
result<transaction_builder> change(const records::reader& state, const change_content& wanted,
                                   const content_options& limits, content& out);
/// A new content whose bytes are here; nothing when it was made before.
result<transaction_builder> create(const records::reader& state, const records::record_store& local,
                                   const content& made);
/// The same without `accounts::charge`, for a caller that charges a larger transaction.
result<transaction_builder> create_uncharged(const records::reader& state, const content& made);
result<transaction_builder> offload(const records::reader& state, const offload_content& wanted, content& out);
/// errc::precondition when the owner is an instance whose CidConfig keeps the CID: what is kept so goes by `instead`.
status check_not_kept(const records::reader& state, const owner_id& owner, const cid& id, const std::string& instead);
result<transaction_builder> remove(const records::reader& state, const remove_content& wanted, epoch now,
                                   const clock_reading& time, content& out);

} // namespace weir
