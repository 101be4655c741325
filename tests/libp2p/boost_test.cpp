#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "tests/libp2p/boost_calls.hpp"
#include "tests/libp2p/support.hpp"

namespace weir::libp2p::test {
namespace {

namespace mk12 = filecoin::mk12;

class boost_provider : public testing::Test {
protected:
  /// Answers once `request_size` bytes have arrived, in two parts, and leaves the stream open.
  void serve(const std::string& protocol, std::size_t request_size, const bytes& response) {
    auto answer = [response](const stream_ptr& in) {
      in->write(to_bytes(bytes_view{response}.first(1)));
      in->when_drained(0, [in, response](const status&) {
        in->write(to_bytes(bytes_view{response}.subspan(1)));
        in->read_some(1, never, [in](const auto&) {});
      });
    };
    must(miner->add_protocol(protocol, [answer, request_size, seen = requests](const stream_ptr& in) {
      if (request_size == 0)
        return answer(in);
      in->read_some(request_size, never, [in, answer, seen](const auto& request) {
        seen(must(request).value());
        answer(in);
      });
    }));
  }
  result<std::vector<boost_deals::transport>> transports() {
    return await<std::vector<boost_deals::transport>>([&](auto done) { query_transports(*client, target, done); });
  }

  mailbox<bytes> requests;
  std::unique_ptr<host> client = start_host(1), miner = start_host(2);
  boost_deals::provider target{miner->info(), address_scope::any, never};
};

TEST_F(boost_provider, takes_a_proposal_on_the_older_protocol_and_reports_its_status) {
  mk12::deal_params deal{{1, 2, 3}};
  deal.payload_root = must(cid_of({}, {}));
  auto propose = [&] {
    return await<mk12::deal_response>([&](auto done) { boost_deals::propose(*client, target, deal, done); });
  };
  EXPECT_EQ(code_of(propose()), errc::unsupported);
  serve("/fil/storage/mk/1.2.0", encode(deal).size(), encode(mk12::deal_response{false, "too cheap"}));
  EXPECT_EQ(must(propose()).message, "too cheap");
  EXPECT_EQ(requests.take(), encode(deal));

  mk12::status_request query{deal.id};
  serve("/fil/storage/status/1.2.0", encode(query).size(), encode(mk12::status_response{"unknown deal", deal.id}));
  EXPECT_EQ(must(await<mk12::status_response>([&](auto done) { query_status(*client, target, query, done); })).problem,
            "unknown deal");
  EXPECT_EQ(requests.take(), encode(query));
}

TEST_F(boost_provider, tells_a_proposal_that_was_not_sent_from_one_without_a_response) {
  mk12::deal_params deal{{1, 2, 3}};
  deal.payload_root = must(cid_of({}, {}));
  auto propose = [&](const boost_deals::provider& to) {
    return code_of(await<mk12::deal_response>([&](auto done) { boost_deals::propose(*client, to, deal, done); }));
  };
  EXPECT_EQ(propose({target.peer, address_scope::public_only}), errc::unreachable);
  EXPECT_EQ(propose({{identity_of(9).id(), target.peer.addresses}, address_scope::any}), errc::unreachable);
  must(miner->add_protocol("/fil/storage/mk/1.2.1", [](const stream_ptr&) {}));
  EXPECT_EQ(propose(target), errc::outcome_unknown);
}

TEST_F(boost_provider, lists_its_transports) {
  auto http = address_of("/dns/provider.test/tcp/443/https");
  ipld::map entry{{"Name", {std::string{"http"}}}, {"Addresses", {ipld::list{{http.data()}, {bytes{0xff}}}}}};
  serve("/fil/retrieval/transports/1.0.0", 0,
        must(ipld::encode_dag_cbor({ipld::map{{"Protocols", {ipld::list{{entry}}}}}})));
  auto listed = must(transports());
  EXPECT_EQ(listed.at(0).name, "http");
  EXPECT_EQ(listed.at(0).addresses, std::vector{http});
}

TEST_F(boost_provider, is_cut_off_when_its_response_is_endless_or_late) {
  serve("/fil/retrieval/transports/1.0.0", 0,
        concat(bytes{0x5a, 0, 0x10, 0, 0}, bytes(boost_deals::max_response_size)));
  EXPECT_EQ(code_of(transports()), errc::too_large);
  miner->remove_protocol("/fil/retrieval/transports/1.0.0");
  serve("/fil/retrieval/transports/1.0.0", 0, {0x82, 0x00});
  target.timeout = milliseconds{20};
  EXPECT_EQ(code_of(transports()), errc::timeout);
}

} // namespace
} // namespace weir::libp2p::test
