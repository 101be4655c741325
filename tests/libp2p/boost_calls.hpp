#pragma once
// Boost's requests with their encoding and decoding, over `boost_deals::call`.
#include "adapters/libp2p/deals/boost.hpp"
#include "storage/filecoin/mk12.hpp"

namespace weir::libp2p::boost_deals {

template <class T>
handler<bytes> decoded_by(result<T> (*decode)(bytes_view), handler<T> done) {
  return [decode, done = std::move(done)](const result<bytes>& response) {
    done(response ? decode(*response) : response.error());
  };
}

inline void propose(host& own, const provider& to, const filecoin::mk12::deal_params& deal,
                    handler<filecoin::mk12::deal_response> done) {
  call(own, to, request_kind::proposal, encode(deal),
       decoded_by(filecoin::mk12::decode_deal_response, std::move(done)));
}

inline void query_status(host& own, const provider& to, const filecoin::mk12::status_request& request,
                         handler<filecoin::mk12::status_response> done) {
  call(own, to, request_kind::status, encode(request),
       decoded_by(filecoin::mk12::decode_status_response, std::move(done)));
}

inline void query_ask(host& own, const provider& to, const filecoin::mk12::ask_request& request,
                      handler<filecoin::mk12::ask_response> done) {
  call(own, to, request_kind::ask, encode(request), decoded_by(filecoin::mk12::decode_ask_response, std::move(done)));
}

inline void query_transports(host& own, const provider& to, handler<std::vector<transport>> done) {
  call(own, to, request_kind::transports, {}, decoded_by(decode_transports, std::move(done)));
}

} // namespace weir::libp2p::boost_deals
