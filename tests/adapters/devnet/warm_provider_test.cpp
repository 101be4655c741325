// The devnet's warm providers and Ethereum methods, through the wire.
#include "adapters/devnet/warm/contracts/frame.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/ethereum/transaction.hpp"
#include "storage/ethereum/warm_calls.hpp"
#include "storage/ethereum/warm_permissions.hpp"
#include "tests/adapters/devnet/devnet_fixture.hpp"

namespace weir::devnet {

namespace {

using testing::HasSubstr;

struct devnet_warm : devnet_bench {
  eth_address payer = ethereum::address_of(key);
  warm::contracts at{.chain_id = contracts::chain_id,
                     .service = contracts::addresses().service,
                     .payments = contracts::addresses().pay,
                     .token = contracts::addresses().token};
  token_amount ten = *token_amount::parse_fil("10FIL");

  json eth(const std::string& method, json params) {
    const json request{{"jsonrpc", "2.0"}, {"id", 1}, {"method", method}, {"params", std::move(params)}};
    return json::parse(post(net->rpc_url(), request.dump()).body);
  }
  json call_at(const std::string& block, const eth_address& to, std::string_view signature,
               const contracts::abi_values& with) {
    const json call{{"to", ethereum::address_text(to)},
                    {"data", ethereum::data_text(ethereum::abi_call(signature, with))}};
    return eth("eth_call", json::array({call, block}));
  }
  json state() { return get("/devnet/warm"); }
  std::string head_minus(std::uint64_t epochs) {
    return ethereum::quantity_text(uint256::of(state()["head"].get<std::uint64_t>() - epochs));
  }

  ethereum::transaction deposit_transaction() {
    const warm::allowance allowed{.approved = true, .rate = ten, .lockup = ten, .max_lockup_epochs = 86'400};
    const auto call =
        *ethereum::deposit_call(key, at, {"USD for Filecoin Community", "1", {}}, ten, UINT32_MAX, allowed);
    return {contracts::chain_id, 0, uint256::of(1000), uint256::of(2000), 50'000'000, call.to, {}, call.data};
  }
  json send_raw(const ethereum::transaction& body) {
    const auto raw = ethereum::encode_transaction(ethereum::sign_transaction(key, body));
    return eth("eth_sendRawTransaction", json::array({ethereum::data_text(raw)}));
  }
  void start_funded() {
    start();
    for (const auto* amount : {"10FIL", "100USDFC"})
      ASSERT_EQ(control("/devnet/fund", {{"address", ethereum::address_text(payer)}, {"amount", amount}}),
                json::object());
  }
  void start_with_deposit() {
    start_funded();
    const auto hash = send_raw(deposit_transaction())["result"];
    go(1);
    ASSERT_EQ(eth("eth_getTransactionReceipt", json::array({hash}))["result"]["status"], "0x1");
  }

  /// A request to warm1.
  http::client_response pdp(const std::string& verb, const std::string& path, const std::string& body = {}) {
    http::client_request request;
    request.verb = verb;
    request.url = state()["providers"][0]["url"].get<std::string>() + path;
    if (verb != "GET")
      request.body = body;
    return fetch(request).value_or({});
  }
  static std::string location(const http::client_response& of) {
    return std::string{of.fields.get("Location").value_or("/none")};
  }
  int upload_as(const cid& id, const std::string& data) {
    return pdp("PUT", location(pdp("POST", "/pdp/piece", json{{"pieceCid", id.text()}}.dump())), data).status;
  }
  cid upload(char fill) {
    const std::string data(1000, fill);
    auto id = piece_cid_v2(commp_of(as_bytes(data)));
    EXPECT_EQ(upload_as(id, data), 204);
    return id;
  }
  std::string addition(const cid& id, const bytes& permission) {
    const json one{{"pieceCid", id.text()}, {"subPieces", json::array({json{{"subPieceCid", id.text()}}})}};
    return json{{"recordKeeper", ethereum::address_text(at.service)},
                {"extraData", ethereum::data_text(permission)},
                {"pieces", json::array({one})}}
        .dump();
  }
  http::client_response create(const cid& id, const warm::metadata& metadata = {}) {
    const auto entry = *ethereum::parse_data(
        call_at("latest", contracts::addresses().registry, "getProvider(uint256)", {1})["result"].get<std::string>());
    const auto payee = ethereum::abi_reader{entry}.tuple(0).tuple(1).address(1);
    return pdp("POST", "/pdp/data-sets/create-and-add",
               addition(id, ethereum::permit_creation_and_addition(key, at, uint256::of(1), payee, metadata,
                                                                   uint256::of(2), {id})));
  }
  http::client_response add(int set, const cid& id, std::uint64_t nonce) {
    return pdp("POST", "/pdp/data-sets/" + std::to_string(set) + "/pieces",
               addition(id, ethereum::permit_addition(key, at, uint256::of(1), uint256::of(nonce), {id})));
  }
  /// The provider notices the set in the second epoch.
  cid start_with_set(int epochs = 2) {
    start_with_deposit();
    auto id = upload('a');
    EXPECT_EQ(create(id).status, 201);
    go(epochs);
    return id;
  }
  int served(const cid& id) { return pdp("GET", "/piece/" + id.text()).status; }
  void set(const std::string& name, const std::string& value) {
    ASSERT_EQ(control("/devnet/providers/warm1", {{name, value}}), json::object());
  }
};

TEST_F(devnet_warm, nothing_of_it_exists_until_it_is_used) {
  start();
  EXPECT_EQ(get("/devnet/providers").size(), 8U);
  EXPECT_FALSE(std::filesystem::exists(settings().folder / "warm"));
  EXPECT_EQ(state()["providers"].size(), 6U);
}

TEST_F(devnet_warm, invalid_controls_change_nothing) {
  start();
  const auto before = state();
  for (const json& body : {json{{"address", filecoin::to_text(key.address())}, {"amount", "1USDFC"}},
                           json{{"address", ethereum::address_text(payer)}, {"amount", "-1USDFC"}},
                           json{{"address", "0x12"}, {"amount", "1USDFC"}}})
    EXPECT_TRUE(control("/devnet/fund", body).contains("code")) << body;
  EXPECT_TRUE(control("/devnet/providers/warm1", {{"offline", "on"}, {"silent", "maybe"}}).contains("code"));
  EXPECT_TRUE(control("/devnet/providers/warm1", {{"terminate", "7"}}).contains("code"));
  EXPECT_TRUE(control("/devnet/providers/warm7", {{"silent", "on"}}).contains("code"));
  EXPECT_TRUE(control("/devnet/warm", {{"setPrice", "1FIL"}}).contains("code"));
  EXPECT_TRUE(control("/devnet/warm", {{"contracts", "9.9.9"}}).contains("code"));
  EXPECT_TRUE(control("/devnet/providers/warm1", {{"block", "5"}, {"skip-ids", "-1"}}).contains("code"));
  EXPECT_EQ(state(), before);
}

TEST_F(devnet_warm, transactions_need_the_senders_signature_for_this_chain) {
  start_funded();
  auto foreign = deposit_transaction();
  foreign.chain_id = 314'159;
  EXPECT_TRUE(send_raw(foreign).contains("error"));
  const auto sent = *ethereum::message_of(ethereum::sign_transaction(key, deposit_transaction()));
  auto push = [&](std::int64_t gas_limit) {
    const json message{{"Version", 0},
                       {"To", filecoin::to_text(sent.msg.to)},
                       {"From", filecoin::to_text(sent.msg.from)},
                       {"Nonce", 0},
                       {"Value", "0"},
                       {"GasLimit", gas_limit},
                       {"GasFeeCap", "2000"},
                       {"GasPremium", "1000"},
                       {"Method", sent.msg.method},
                       {"Params", base64_encode(sent.msg.params)}};
    const json signature{{"Type", 3}, {"Data", base64_encode(sent.sig.data)}};
    return eth("Filecoin.MpoolPush", json::array({json{{"Message", message}, {"Signature", signature}}}));
  };
  EXPECT_THAT(push(sent.msg.gas_limit + 1).dump(), HasSubstr("signature verification failed"));
  EXPECT_TRUE(push(sent.msg.gas_limit).contains("result"));
  go(1);
  EXPECT_EQ(state()["accounts"][0]["funds"], ten.decimal());
}

TEST_F(devnet_warm, calls_see_earlier_state_and_report_reverts) {
  start_with_set(1);
  auto live_at = [&](const std::string& block) {
    return call_at(block, contracts::addresses().verifier, "getNextPieceId(uint256)", {1});
  };
  const auto before = head_minus(1), created = head_minus(0);
  EXPECT_THAT(live_at(created).dump(), HasSubstr("future epoch"));
  go(1000);
  EXPECT_TRUE(live_at(created).contains("result"));
  EXPECT_EQ(live_at(before)["error"]["code"], 3);
  EXPECT_EQ(live_at(before)["error"]["data"], ethereum::data_text(ethereum::abi_call("DataSetNotLive()")));
  EXPECT_THAT(live_at(head_minus(1)).dump(), HasSubstr("null round"));
}

TEST_F(devnet_warm, an_upload_must_match_its_cid_in_bytes_and_in_height) {
  start();
  const std::string data(1000, 'a');
  const auto exact = commp_of(as_bytes(data));
  EXPECT_EQ(upload_as(piece_cid_v2(exact), std::string(1000, 'b')), 400);
  EXPECT_EQ(upload_as(piece_cid_v2(exact), data + '\0'), 400);
  EXPECT_EQ(upload_as(piece_cid_v2(extended_to(exact, 2 * exact.padded_size)), data), 400);
  EXPECT_EQ(pdp("POST", "/pdp/piece", json{{"pieceCid", piece_cid_v1(exact.root).text()}}.dump()).status, 400);
  EXPECT_EQ(pdp("GET", "/pdp/piece?pieceCid=" + piece_cid_v2(exact).text()).status, 404);
  EXPECT_EQ(upload_as(piece_cid_v2(exact), data), 204);
  EXPECT_EQ(pdp("POST", "/pdp/piece", json{{"pieceCid", piece_cid_v2(exact).text()}}.dump()).status, 200);
  EXPECT_EQ(pdp("GET", "/piece/" + piece_cid_v2(exact).text()).body, data);
}

TEST_F(devnet_warm, an_upload_that_is_not_added_is_served_for_two_hours) {
  const auto added = start_with_set(), refused = upload('b');
  EXPECT_THAT(add(1, refused, 2).body, HasSubstr("ClientDataSetAlreadyRegistered"));
  go(239);
  EXPECT_EQ(served(refused), 200);
  go(1);
  EXPECT_EQ(served(refused), 404);
  EXPECT_EQ(served(added), 200);
}

TEST_F(devnet_warm, a_repeated_permission_adds_once_also_while_it_is_pending) {
  start_with_set();
  const auto id = upload('b');
  const auto first = add(1, id, 3);
  EXPECT_EQ(add(1, id, 3).status, 500);
  EXPECT_EQ(json::parse(pdp("GET", location(first)).body)["txStatus"], "pending");
  go(1);
  EXPECT_EQ(json::parse(pdp("GET", location(first)).body)["confirmedPieceIds"], json::array({1}));
  EXPECT_EQ(state()["sets"][0]["pieces"].size(), 2U);
}

TEST_F(devnet_warm, a_provider_notices_sets_and_pieces_an_epoch_late) {
  start_with_set(1);
  EXPECT_EQ(pdp("GET", "/pdp/data-sets/1").status, 404);
  EXPECT_EQ(add(1, upload('b'), 3).status, 404);
  go(1);
  EXPECT_EQ(add(1, upload('b'), 3).status, 201);
  const json removal{{"extraData", ethereum::data_text(ethereum::permit_removal(key, at, uint256::of(1), {1}))}};
  for (const int expected : {404, 200}) {
    go(1);
    EXPECT_EQ(pdp("DELETE", "/pdp/data-sets/1/pieces/1", removal.dump()).status, expected);
  }
  EXPECT_EQ(state()["providers"][0]["offences"], 1);
}

TEST_F(devnet_warm, a_listing_over_many_removed_ids_runs_out_of_gas) {
  start_with_set();
  set("skip-ids", "7000");
  const auto from = [this](std::uint64_t id) {
    return call_at("latest", contracts::addresses().verifier, "getActivePiecesByCursor(uint256,uint256,uint256)",
                   {1, id, 1});
  };
  EXPECT_EQ(from(0)["error"]["data"], "0x");
  EXPECT_TRUE(from(1).contains("result"));
}

TEST_F(devnet_warm, five_additions_to_a_missing_or_ended_set_block_the_client) {
  const auto id = start_with_set();
  set("terminate", "1");
  for (const int number : {1, 2, 1, 2})
    EXPECT_EQ(add(number, id, 3).status, number == 1 ? 409 : 404);
  EXPECT_TRUE(add(1, id, 3).fields.get("Retry-After"));
  EXPECT_EQ(pdp("GET", "/pdp/ping").status, 429);
  EXPECT_EQ(served(id), 200);
  go(10);
  EXPECT_EQ(pdp("GET", "/pdp/ping").status, 200);
}

TEST_F(devnet_warm, removal_and_termination_delete_the_bytes_and_the_set) {
  const auto id = start_with_set();
  go(10);
  auto with = [](const bytes& permission) { return json{{"extraData", ethereum::data_text(permission)}}.dump(); };
  EXPECT_EQ(
      pdp("DELETE", "/pdp/data-sets/1/pieces/0", with(ethereum::permit_removal(key, at, uint256::of(1), {0}))).status,
      200);
  go(300);
  EXPECT_EQ(served(id), 404);
  EXPECT_EQ(pdp("POST", "/pdp/data-sets/1/terminate", with(ethereum::permit_termination(key, at, 2))).status, 202);
  go(1);
  EXPECT_EQ(state()["sets"][0]["end"], 0);
  for (const int expected : {202, 409})
    EXPECT_EQ(pdp("POST", "/pdp/data-sets/1/terminate", with(ethereum::permit_termination(key, at, 1))).status,
              expected);
  go(300);
  EXPECT_EQ(state()["sets"].size(), 0U);
}

TEST_F(devnet_warm, a_held_transaction_survives_a_restart_and_lands_under_another_hash) {
  start_with_deposit();
  set("paused", "on");
  const auto id = upload('a');
  const auto progress = location(create(id, {{"withIPFSIndexing", ""}}));
  go(1000);
  start();
  EXPECT_EQ(json::parse(pdp("GET", progress).body)["txStatus"], "pending");
  EXPECT_EQ(json::parse(pdp("GET", "/pdp/piece/" + id.text() + "/status").body)["indexed"], false);
  set("paused", "off");
  EXPECT_EQ(state()["sets"].size(), 1U);
  EXPECT_EQ(pdp("GET", progress).status, 404);
  EXPECT_EQ(json::parse(pdp("GET", "/pdp/piece/" + id.text() + "/status").body)["indexed"], true);
}

TEST_F(devnet_warm, sets_proofs_and_settings_survive_a_restart) {
  const auto id = start_with_set();
  go(1000);
  set("silent", "on");
  set("approved", "off");
  set("serve", "off");
  control("/devnet/warm", {{"version", "2.0.0"}});
  go(1000);
  const auto before = state();
  EXPECT_EQ(before["sets"][0]["provenPeriods"], 4);
  start();
  for (const auto* part : {"sets", "accounts", "contracts", "version"})
    EXPECT_EQ(state()[part], before[part]);
  EXPECT_EQ(state()["providers"][0]["settings"], before["providers"][0]["settings"]);
  EXPECT_EQ(served(id), 404);
  set("serve", "on");
  EXPECT_EQ(served(id), 200);
}

TEST_F(devnet_warm, a_pull_needs_a_valid_permission_which_is_its_key) {
  const auto held = start_with_set();
  const auto peer = state()["providers"][1]["url"].get<std::string>();
  const auto piece_of = [](std::size_t size) { return piece_cid_v2(commp_of(bytes(size, 1))); };
  const auto pull = [&](int set, std::uint64_t nonce, const std::vector<cid>& ids, const std::string& source) {
    auto pieces = json::array();
    for (const auto& id : ids)
      pieces.push_back({{"pieceCid", id.text()}, {"sourceUrl", source + "/piece/" + id.text()}});
    const auto permission = ethereum::permit_addition(key, at, uint256::of(1), uint256::of(nonce), ids);
    const json body{{"dataSetId", set}, {"extraData", ethereum::data_text(permission)}, {"pieces", pieces}};
    return pdp("POST", "/pdp/piece/pull", body.dump());
  };
  EXPECT_THAT(pull(1, 2, {held}, peer).body, HasSubstr("extraData validation failed")); // the nonce is used
  EXPECT_THAT(pull(1, 3, {held}, peer + "/other").body, HasSubstr("HTTPS"));
  EXPECT_THAT(pull(0, 3, {held}, peer).body, HasSubstr("recordKeeper is required"));
  EXPECT_THAT(pull(1, 3, {held, held}, peer).body, HasSubstr("duplicate"));
  EXPECT_EQ(pull(2, 3, {held}, peer).status, 404);
  EXPECT_THAT(pull(1, 3, {held}, peer).body, HasSubstr("pending"));
  EXPECT_THAT(pull(1, 3, {held}, peer).body, HasSubstr("complete"));
  EXPECT_EQ(state()["sets"][0]["additions"], 1);

  set("fail-pulls", "on");
  EXPECT_EQ(pull(1, 3, {piece_of(200)}, peer).status, 200);
  set("fail-pulls", "off");
  EXPECT_THAT(pull(1, 3, {piece_of(200)}, peer).body, HasSubstr("failed"));

  set("stall-pulls", "on");
  for (std::size_t batch = 0; batch < 3; ++batch) {
    std::vector<cid> ids;
    ids.reserve(40);
    for (std::size_t i = 0; i < 40; ++i)
      ids.push_back(piece_of(300 + 40 * batch + i));
    const auto reply = pull(1, 3, ids, peer);
    EXPECT_EQ(reply.status, batch < 2 ? 200 : 429);
    EXPECT_EQ(reply.fields.get("Retry-After").value_or(""), batch < 2 ? "" : "120");
  }
}

TEST_F(devnet_warm, a_reorganization_takes_a_set_back) {
  start_with_set(1);
  ASSERT_TRUE(net->reorg(1, reverted_messages::return_to_pool).ok());
  EXPECT_EQ(state()["sets"].size(), 0U);
  go(1);
  EXPECT_EQ(state()["sets"].size(), 1U);
  EXPECT_TRUE(
      call_at(head_minus(1), contracts::addresses().verifier, "getNextPieceId(uint256)", {1}).contains("error"));
}

} // namespace

} // namespace weir::devnet
