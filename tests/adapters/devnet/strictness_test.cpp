// Where the devnet is as strict as Lotus, a public gateway and Curio.
#include "adapters/devnet/chain/durable_chain.hpp"
#include "adapters/devnet/genesis.hpp"
#include "adapters/devnet/provider/deal_book.hpp"
#include "storage/filecoin/rle_plus.hpp"
#include "tests/adapters/devnet/devnet_fixture.hpp"

namespace weir::devnet {
namespace {

using testing::HasSubstr;

struct strict_devnet : devnet_bench {
  profile limits = profile::small;
  options settings() override {
    auto o = devnet_bench::settings();
    o.limits = limits;
    o.providers = 3;
    return o;
  }
  void set(std::uint64_t provider, const std::map<std::string, std::string>& changes) {
    ASSERT_TRUE(net->set_provider(address::from_id(provider), changes).ok());
  }
  /// With limits that the test's piece meets.
  void start_real() {
    limits = profile::real;
    start_with_money();
    set(1000, {{"min-piece", "256"}, {"price", "1"}});
  }
  http::client_response call(const std::string& method, const json& params) {
    return post(net->rpc_url(), json{{"id", 1}, {"method", "Filecoin." + method}, {"params", params}}.dump());
  }
  std::string events(std::int64_t from, std::int64_t to) {
    return call("GetActorEventsRaw", json::array({{{"fromHeight", from}, {"toHeight", to}}})).body;
  }
  std::int64_t head() { return get("/devnet/status")["head"]; }
  json miner(const std::string& id) { return rpc("StateMinerInfo", {id, json::array()}); }
  int piece_status(const mk12::deal_params& d) {
    http::client_request r;
    r.url = provider_url() + "/piece/" + d.proposal.proposal.piece.text();
    return fetch(r)->status;
  }
};

TEST_F(strict_devnet, a_range_of_events_must_end_below_the_head) {
  start();
  EXPECT_THAT(events(0, head() - 1), HasSubstr("\"result\""));
  EXPECT_THAT(events(0, head()), HasSubstr("not found in index"));
  EXPECT_THAT(events(0, head() + 1), HasSubstr("range end is in the future"));
}

TEST_F(strict_devnet, an_operator_serves_several_miners_with_one_endpoint_peer_and_owner) {
  start_with_money();
  set(1001, {{"operator", "acme"}});
  set(1000, {{"operator", "acme"}});
  for (const auto* field : {"Owner", "PeerId", "Multiaddrs"}) {
    EXPECT_EQ(miner("f01001")[field], miner("f01000")[field]) << field;
    EXPECT_NE(miner("f01002")[field], miner("f01000")[field]) << field;
  }
  auto d = changed(params(), [](auto& p) { p.provider = address::from_id(1001); });
  post(provider_url() + "/market/mk12/store", std::string{as_text(mk12::encode(d))}, "application/cbor");
  go(20);
  EXPECT_EQ(deals_in("active", 1), 1U);
  EXPECT_EQ(status_of(d.id).deal->status, "Sealed");
  EXPECT_EQ(piece_status(d), 200);
  set(1001, {{"operator", "off"}});
  EXPECT_NE(miner("f01001")["Owner"], miner("f01000")["Owner"]);
  EXPECT_EQ(piece_status(d), 404);
}

TEST_F(strict_devnet, sealed_only_and_faulty_providers_give_nothing_back) {
  start_with_money();
  auto d = params();
  ASSERT_EQ(refusal_of(d), "accepted");
  go(20);
  set(1000, {{"unsealed", "off"}});
  EXPECT_EQ(piece_status(d), 404);
  EXPECT_EQ(rpc("StateMinerFaults", {"f01000", json::array()}), json::array({0}));
  set(1000, {{"unsealed", "on"}, {"faulty", "on"}});
  EXPECT_EQ(piece_status(d), 404);
  EXPECT_EQ(rpc("StateMinerFaults", {"f01000", json::array()}), json::array({0, 1}));
  EXPECT_EQ(rpc("StateMinerSectorCount", {"f01000", json::array()})["Faulty"], 1);
  json message{{"To", "f01000"},    {"From", "f00"},        {"Value", "0"},    {"GasFeeCap", "0"},
               {"GasPremium", "0"}, {"Method", 1321604665}, {"Params", "gQA="}};
  EXPECT_EQ(rpc("StateCall", {message, json::array()})["MsgRct"]["Return"],
            base64_encode(bytes{0x82, 2, 0x43, 0x82, 0, 0}));
  set(1000, {{"faulty", "off"}});
  EXPECT_EQ(piece_status(d), 200);
}

TEST_F(strict_devnet, a_batch_that_a_crash_saved_in_part_is_published_once) {
  start_with_money();
  set(1000, {{"never-publish", "on"}});
  ASSERT_EQ(refusal_of(params(1)), "accepted");
  ASSERT_EQ(refusal_of(params(2)), "accepted");
  go(2);
  set(1000, {{"never-publish", "off"}});
  go(1); // for its collateral
  ASSERT_EQ(deals_in("publishing"), 2U);
  net.reset();
  auto book = deal_book::open(settings().folder / "amber" / "deals");
  auto unsaved = book->deals().rbegin()->second;
  unsaved.step = deal_step::verified;
  unsaved.message_cid = unsaved.publish_cid = {};
  ASSERT_TRUE(book->save(unsaved).ok());
  start();
  go(20);
  EXPECT_EQ(deals_in("active"), 2U);
}

/// The provider dies after it has saved a deal's message and before it has sent it, and finds the message overdue.
struct overdue_message : strict_devnet {
  void restart_while(const std::string& step, std::uint64_t nonces_lost) {
    start_with_money();
    ASSERT_EQ(refusal_of(params(1)), "accepted");
    const auto log = settings().folder / "chain.log";
    std::uintmax_t size_before = 0;
    for (int i = 0; i < 30 && deals_in(step) == 0; ++i) {
      size_before = std::filesystem::file_size(log);
      go(1);
    }
    ASSERT_EQ(deals_in(step), 1U);
    net.reset();
    std::filesystem::resize_file(log, size_before);
    auto book = deal_book::open(settings().folder / "amber" / "deals");
    auto saved = book->deals().begin()->second;
    saved.since = saved.since - 20;
    saved.message.msg.nonce += nonces_lost;
    saved.message = filecoin::sign(populate(settings()).providers.at(0).key, saved.message.msg);
    saved.message_cid = filecoin::signed_message_cid(saved.message);
    ASSERT_TRUE(book->save(saved).ok());
    start();
    go(20);
  }
};

TEST_F(overdue_message, is_sent_again_and_not_replaced) {
  restart_while("activating", 0);
  EXPECT_EQ(deals_in("active"), 1U);
}

TEST_F(overdue_message, is_replaced_if_the_messages_before_it_were_lost) {
  restart_while("activating", 2);
  EXPECT_EQ(deals_in("active"), 1U);
}

TEST_F(strict_devnet, the_real_profile_has_curios_ask_and_hides_why_it_refuses) {
  limits = profile::real;
  start_with_money();
  EXPECT_EQ(get("/devnet/providers")[0]["behaviour"]["price"], "45211226852");
  EXPECT_EQ(refusal_of(params()), "internal server error: failed to apply filters");
  EXPECT_EQ(rpc("StateNetworkVersion", json::array({json::array()})), 29);
  EXPECT_THAT(control("/devnet/datacap", {{"address", "f01000"}, {"bytes", 1 << 20}}).dump(), HasSubstr("version 29"));
}

TEST_F(strict_devnet, an_older_folder_of_the_real_profile_keeps_its_version_and_ask) {
  limits = profile::real;
  auto older = populate(settings()).params;
  older.network_version = 28;
  ASSERT_TRUE(durable_chain::open(settings().folder, older).ok());
  start();
  EXPECT_EQ(rpc("StateNetworkVersion", json::array({json::array()})), 28);
  EXPECT_EQ(get("/devnet/providers")[0]["behaviour"]["price"], "50000000");
}

TEST_F(strict_devnet, the_real_profile_has_the_limits_of_a_gateway) {
  start_real();
  go(2100);
  EXPECT_THAT(events(1, 10), HasSubstr("lookbacks of more than"));
  EXPECT_THAT(events(1000, 1361), HasSubstr("range exceeds"));
  EXPECT_THAT(call("StateMinerFaults", {"f01000", json::array()}).body, HasSubstr("-32601"));
  control("/devnet/gateway", {{"callsPerMinute", 1}});
  call("ChainHead", json::array());
  auto refused = call("ChainHead", json::array());
  EXPECT_EQ(refused.status, 429);
  EXPECT_TRUE(refused.fields.get("Retry-After"));
  go(2);
  EXPECT_EQ(call("ChainHead", json::array()).status, 200);
}

TEST_F(strict_devnet, a_download_is_given_up_silently_and_a_new_deal_joins_it) {
  start_real();
  set(1000, {{"download-tries", "1"}});
  host_status = 401;
  auto d = params(1);
  ASSERT_EQ(refusal_of(d), "accepted");
  go(1);
  host_status = 0;
  ASSERT_EQ(refusal_of(params(2)), "accepted");
  go(5);
  EXPECT_EQ(deals_in("accepted"), 2U);
  EXPECT_EQ(status_of(d.id).deal->status, "Processing");
  EXPECT_EQ(status_of(d.id).deal->problem, "");
}

TEST_F(strict_devnet, a_deal_that_missed_its_start_stays_locked_until_it_is_settled) {
  start_real();
  set(1000, {{"never-seal", "on"}});
  ASSERT_EQ(refusal_of(params()), "accepted");
  go(2900);
  auto locked = [this] {
    return rpc("StateMarketBalance", {filecoin::to_text(key.address()), json::array()})["Locked"];
  };
  EXPECT_NE(locked(), "0");
  filecoin::cbor_writer ids;
  ids.byte_string(filecoin::encode_rle_plus({1}));
  send(address::from_id(5), {}, method::settle_payments, ids.take());
  EXPECT_EQ(locked(), "0");
}

} // namespace
} // namespace weir::devnet
