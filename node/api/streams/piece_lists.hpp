#pragma once
// The piece lists of data sets, in the form that the client of Filecoin's PoRep market reads: Singularity's list of a
// preparation's pieces. Its providers download each piece from /piece/PIECE_CID, without a token.
#include "node/api/core/http_call.hpp"

namespace weir::api {

/// Serves /piece-list/{dataset}/{scan} on the pieces listener.
void host_piece_list(services& node, const http::exchange_ptr& x);
/// Sends the CAR of a piece that is on a served list, and otherwise calls `not_listed`.
void host_listed_piece(services& node, const http::exchange_ptr& x, const cid& piece_id,
                       std::function<void()> not_listed);

operations piece_list_operations();

} // namespace weir::api
