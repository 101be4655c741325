// What other nodes than our devnet's say and lack. Shapes and words: Lotus 1.36 (api/api_full.go, gateway/node.go,
// node/impl/full/dummy.go, chain/index/events.go) and Forest of 2026-08 (src/state_manager, src/rpc/methods).
#include "messages/types/base64.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/market.hpp"
#include "tests/adapters/chain/fake_node.hpp"
#include "tests/storage/filecoin/samples.hpp"

using namespace weir;
namespace market = filecoin::market;

namespace {

using nlohmann::json;

struct real_nodes : test::fake_node {
  std::vector<address> providers() { return *ask<std::vector<address>>(chain, chain::list_miners{}); }
  result<std::vector<market_event>> events(std::int64_t from, std::int64_t to) {
    return ask<std::vector<market_event>>(chain, chain::get_market_events{epoch{from}, epoch{to}});
  }
  static json cid_of(int number) { return tipset(number)["Cids"][0]; }
  static json power_of(int id) { return {{"ID", id}, {"Power", "1233789485318144"}, {"PubKey", "jML8VZM8BBM="}}; }
};

json published_event(std::uint64_t id, std::int64_t height) {
  auto entry = [](const char* key, auto write) {
    filecoin::cbor_writer out;
    write(out);
    return json{{"Flags", 3}, {"Key", key}, {"Codec", 81}, {"Value", base64_encode(out.take())}};
  };
  return {{"entries",
           {entry("$type", [](auto& w) { w.text("deal-published"); }), entry("id", [&](auto& w) { w.uint(id); }),
            entry("client", [](auto& w) { w.uint(1234); }), entry("provider", [](auto& w) { w.uint(1000); })}},
          {"emitter", "f05"},
          {"reverted", false},
          {"height", height},
          {"tipsetKey", json::array()},
          {"msgCid", test::fake_node::tipset(1)["Cids"][0]}};
}

} // namespace

TEST_F(real_nodes, providers_are_those_with_power_and_not_everybody_who_ever_registered) {
  set("StateListMiners", json::array({"f01000", "f01001", "f01002", "f01003"}));
  set("F3GetECPowerTable", json::array({power_of(1000), power_of(1002)}));
  begin();
  EXPECT_EQ(providers(), (std::vector{address::from_id(1000), address::from_id(1002)}));
  EXPECT_EQ(calls_of("StateListMiners"), 0);
}

TEST_F(real_nodes, a_gateway_has_the_table_of_the_newest_certificate) {
  set("F3GetLatestCertificate", {{"GPBFTInstance", 77}, {"ECChain", json::array()}});
  set_made("F3GetPowerTableByInstance", [](const json& p) { return json::array({power_of(p.at(0).get<int>())}); });
  begin();
  EXPECT_EQ(providers(), std::vector{address::from_id(77)});
}

TEST_F(real_nodes, providers_with_recent_deals_are_added_to_an_old_certificate) {
  set("F3GetLatestCertificate", {{"GPBFTInstance", 77}, {"ECChain", json::array({{{"Epoch", 50}}})}});
  set("F3GetPowerTableByInstance", json::array({power_of(77)}));
  set("GetActorEventsRaw", json::array({published_event(1, 8000)}));
  begin();
  listen();
  notify(json::array({change("current", 9000)}));
  ASSERT_TRUE(hears.next().starts_with("c9000"));
  EXPECT_EQ(providers(), (std::vector{address::from_id(77), address::from_id(1000)}));
}

TEST_F(real_nodes, a_network_without_f3_lists_all_miners) {
  set_error("F3GetECPowerTable", 1, "f3 is not running");
  set_error("F3GetLatestCertificate", 1, "f3 is not running");
  set("StateListMiners", json::array({"t01000"}));
  begin();
  EXPECT_EQ(providers(), std::vector{address::from_id(1000)});
  set("F3GetECPowerTable", nullptr);
  EXPECT_EQ(providers(), std::vector{address::from_id(1000)}) << "an empty table";
}

TEST_F(real_nodes, more_events_than_a_node_gives_at_a_time_are_asked_for_in_parts) {
  set_made("GetActorEventsRaw", [](const json& p) -> json {
    auto from = p.at(0)["fromHeight"].get<std::int64_t>(), to = p.at(0)["toHeight"].get<std::int64_t>();
    if (to - from > 2)
      return {{"code", 1},
              {"message", "get events for filter: failed to get events: filter matches too many events, try a more "
                          "restricted filter"}};
    auto list = json::array();
    for (auto at = from; at <= to; ++at)
      list.push_back(published_event(static_cast<std::uint64_t>(100 + at), at));
    return list;
  });
  begin();
  auto got = events(1, 20);
  ASSERT_TRUE(got) << to_string(got.error());
  ASSERT_EQ(got->size(), 20u) << "each once";
  for (std::size_t i = 0; i < got->size(); ++i)
    EXPECT_EQ((*got)[i].id, deal_id{101 + i});
}

TEST_F(real_nodes, without_events_the_messages_say_what_was_published) {
  set_error("GetActorEventsRaw", 1, "module disabled, enable with Events.EnableActorEventsAPI");
  set("StateListMessages", {cid_of(1), cid_of(2), cid_of(3)});
  auto deal = sign(filecoin::sample::key(), filecoin::sample::proposal());
  auto params = base64_encode(market::encode_publish({deal, deal}));
  set_made("ChainGetMessage", [&](const json& p) -> json {
    bool publishes = p.at(0) != cid_of(2); // that one is AddBalance
    return {{"To", "f05"}, {"Method", publishes ? 4 : 2}, {"Params", publishes ? json(params) : json{}}};
  });
  bool executed = false;
  set_made("StateSearchMsg", [&](const json& p) -> json {
    if (p.at(1) == cid_of(3) && !executed)
      return nullptr;
    auto id = p.at(1) == cid_of(3) ? 43u : executed ? 42u : 41u; // a reorganisation gave the first another one
    return {{"Message", p.at(1)},
            {"Receipt",
             {{"ExitCode", 0},
              {"Return", base64_encode(market::encode(market::published{{deal_id{id}}, {1}}))},
              {"GasUsed", 5}}},
            {"TipSet", json::array()},
            {"Height", 12}};
  });
  begin();
  auto got = events(7, 12);
  ASSERT_TRUE(got) << to_string(got.error());
  ASSERT_EQ(got->size(), 1u) << "of two deals in it one was valid";
  EXPECT_EQ(got->at(0).what, market_event::kind::published);
  EXPECT_EQ(got->at(0).id, deal_id{41});
  EXPECT_EQ(got->at(0).provider, deal.proposal.provider.id());
  EXPECT_EQ(got->at(0).height, epoch{12});
  executed = true;
  auto later = events(7, 13);
  ASSERT_EQ(later->size(), 2u);
  EXPECT_EQ(std::min(later->at(0).id, later->at(1).id), deal_id{42}) << "what is new may change";
  EXPECT_EQ(calls_of("ChainGetMessage"), 5) << "that the second does something else is known";
  set_error("StateListMessages", -32601, "method 'Filecoin.StateListMessages' not found");
  EXPECT_EQ(events(7, 14).error().code, errc::chain_error);
}

TEST_F(real_nodes, forest_says_in_other_words_who_is_unknown) {
  auto client = filecoin::sample::key().address();
  set_error("StateMarketBalance", -32603, "Failed to lookup the id address " + filecoin::to_text(client));
  set_error("StateMinerInfo", -32603, "Miner actor f01000 not found at epoch 5");
  begin();
  EXPECT_TRUE(ask<market_balance>(chain, chain::get_market_balance{client})->escrow.zero());
  EXPECT_EQ(ask<miner_info>(chain, chain::get_miner{address::from_id(1000)}).error().code, errc::not_found);
}

TEST_F(real_nodes, a_gateway_that_is_busy_is_asked_again) {
  int refusals = 2;
  set_made("MpoolGetNonce", [&](const json&) -> json {
    if (refusals-- > 0)
      return {{"code", 1}, {"message", "server busy. rate: Wait(n=3) would exceed context deadline"}};
    return 7;
  });
  begin();
  EXPECT_EQ(*ask<std::uint64_t>(chain, chain::get_nonce{filecoin::sample::key().address()}), 7u);
}

TEST_F(real_nodes, heads_are_asked_for_where_a_proxy_cuts_websockets) {
  cuts_websocket = true;
  set("ChainHead", tipset(5));
  begin();
  listen();
  EXPECT_EQ(hears.next(), "c5 f1");
}

/// Their calls have the same names, and other parameters (api/v0api, api/v2api).
TEST_F(real_nodes, of_other_interfaces_is_said_which_one_is_meant) {
  begin();
  for (auto path : {"/rpc/v0", "/rpc/v2"}) {
    how.url = base + path;
    auto refused = lotus::spawn_lotus_chain(*host, loop, *client, how);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, errc::invalid_argument);
    EXPECT_NE(refused.error().message.find("/rpc/v1"), std::string::npos);
  }
}
