#include "adapters/warm/contract_reader.hpp"

#include "adapters/warm/contract_replies.hpp"
#include "storage/ethereum/text.hpp"

#include <gtest/gtest.h>

#include <map>
#include <numeric>

namespace weir::warm {

namespace {

using ethereum::abi_reader;
using ethereum::abi_value;
using abi_values = std::vector<abi_value>;

/// Answers each `eth_call` by its selector, in the JSON of Lotus.
struct warm_reader : testing::Test {
  warm_reader() {
    returns("VERSION()", {abi_value::text("1.3.1")});
    for (const char* getter : {"viewContractAddress()", "pdpVerifierAddress()", "paymentsContractAddress()",
                               "serviceProviderRegistry()", "usdfcTokenAddress()"})
      returns(getter, {eth_address{{1}}});
    returns("getPDPConfig()", {240, 20, 5, 0});
  }

  void computes(std::string_view signature, const std::function<abi_values(const abi_reader&)>& reply) {
    handlers[ethereum::selector_of(signature)] = [reply](const abi_reader& in) {
      return R"("result":")" + ethereum::data_text(ethereum::abi_encode(reply(in))) + '"';
    };
  }
  void returns(std::string_view signature, const abi_values& values) {
    computes(signature, [values](const abi_reader&) { return values; });
  }
  void fails(std::string_view signature, const std::string& error_members) {
    handlers[ethereum::selector_of(signature)] = [error_members](const abi_reader&) {
      return R"("error":{)" + error_members + "}";
    };
  }
  void reverts(std::string_view signature, std::string_view contract_error, int code = 3) {
    fails(signature, R"("code":)" + std::to_string(code) + R"(,"message":"message execution failed","data":")"
                         + ethereum::data_text(ethereum::abi_call(contract_error)) + '"');
  }

  result<lotus::json_ptr> answer(const lotus::rpc_call& call) {
    std::string member = R"("result":"0x4cb2f")";
    if (call.method == "ChainHead")
      member = R"("result":{"Height":1000,"Cids":[{"/":")" + piece.text() + R"("}],"Blocks":[{"Timestamp":1}]})";
    if (call.method == "eth_call") {
      const auto params = *json::parse(call.params);
      const auto data = *ethereum::parse_data(params.items.at(0)["data"].text);
      last_block = params.items.at(1).text;
      member = handlers.at({data[0], data[1], data[2], data[3]})(abi_reader{bytes_view{data}.subspan(4)});
    }
    return lotus::parse_answer(R"({"id":1,)" + member + "}", 1);
  }

  static abi_value set_entry(std::uint64_t id, std::size_t words = 13) {
    abi_values members(words, std::uint64_t{0});
    members[0] = members[12] = id;
    return abi_value::tuple(members);
  }

  std::map<ethereum::abi_selector, std::function<std::string(const abi_reader&)>> handlers;
  std::string last_block;
  contract_reader reader{[this](const lotus::rpc_call& call) { return answer(call); }};
  cid piece = *cid::parse("bafkzcibccaczkwakmxi5yn4p4xwck5asr7qyawoizfdhjtakqqrg2tivrdlb2ny");
};

} // namespace

TEST_F(warm_reader, reports_a_chain_without_the_api_or_the_contract) {
  fails("VERSION()", R"("code":1,"message":"module disabled, enable with Fevm.EnableEthRPC")");
  EXPECT_EQ(reader.read(get_prices{}).error().code, errc::unsupported);
  returns("VERSION()", {});
  EXPECT_EQ(reader.read(get_prices{}).error().code, errc::unsupported);
  returns("VERSION()", {abi_value::text("1.30.0")});
  EXPECT_FALSE(reader.read(get_contracts{})->is_known_version);
  returns("VERSION()", {abi_value::text("1.4.0")});
  EXPECT_TRUE(reader.read(get_contracts{true})->is_known_version);
}

TEST_F(warm_reader, reads_the_views_from_the_service_since_release_1_5) {
  reverts("viewContractAddress()", "FunctionNotFound(bytes4)");
  for (const char* version : {"1.5.0", "1.6.0", "1.7.0"}) {
    returns("VERSION()", {abi_value::text(version)});
    const auto found = reader.read(get_contracts{true});
    ASSERT_TRUE(found);
    EXPECT_EQ(found->view, found->service);
    EXPECT_EQ(found->is_known_version, version != std::string_view{"1.7.0"});
  }
}

TEST_F(warm_reader, looks_up_the_view_contract_again_after_it_fails) {
  EXPECT_TRUE(reader.read(get_contracts{})->is_known_version);
  returns("viewContractAddress()", {eth_address{{2}}});
  EXPECT_EQ(reader.read(get_contracts{})->view, eth_address{{1}});
  returns("getPriceList()", {});
  EXPECT_EQ(reader.read(get_prices{}).error().code, errc::protocol);
  EXPECT_EQ(reader.read(get_contracts{})->view, eth_address{{2}});
}

TEST_F(warm_reader, takes_only_the_expected_revert_for_an_answer) {
  for (const int code : {3, 11}) { // 11 also means "actor not found"
    reverts("getRail(uint256)", "RailInactiveOrSettled(uint256)", code);
    EXPECT_FALSE(reader.read(get_rail{uint256::of(1)})->open);
  }
  reverts("getRail(uint256)", "Other()");
  EXPECT_EQ(reader.read(get_rail{uint256::of(1)}).error().code, errc::precondition);

  returns("pieceLive(uint256,uint256)", {1});
  returns("getPieceCid(uint256,uint256)", {abi_value::tuple({abi_value::blob(piece.data())})});
  returns("getScheduledRemovals(uint256)", {abi_value::array({4})});
  reverts("pieceChallengable(uint256,uint256)", "Panic(uint256)");
  const auto state = reader.read(get_piece{1, 4, epoch{255}});
  ASSERT_TRUE(state) << to_string(state.error());
  EXPECT_TRUE(state->live && !state->challenged && state->removal_scheduled);
  EXPECT_EQ(state->piece, piece);
  EXPECT_EQ(last_block, "0xff");
  reverts("pieceChallengable(uint256,uint256)", "Error(string)"); // after a deletion
  EXPECT_TRUE(reader.read(get_piece{1, 4}));
  EXPECT_EQ(last_block, "0x3e7");
}

TEST_F(warm_reader, lists_a_set_that_a_deletion_moves_to_an_earlier_page) {
  std::vector<std::uint64_t> ids(150);
  std::iota(ids.begin(), ids.end(), 1);
  computes("getClientDataSets(address,uint256,uint256)", [&ids](const abi_reader& in) {
    abi_values page;
    for (auto i = in.u64(1); i < std::min<std::uint64_t>(ids.size(), in.u64(1) + in.u64(2)); ++i)
      page.push_back(set_entry(ids[i], 14)); // one member more than Weir knows
    if (ids.front() == 1) {
      ids.front() = ids.back();
      ids.pop_back();
    }
    return abi_values{abi_value::array(page)};
  });
  const auto sets = reader.read(list_data_sets{});
  ASSERT_TRUE(sets) << to_string(sets.error());
  EXPECT_TRUE(std::ranges::equal(*sets, ids, {}, &data_set::id));
}

TEST_F(warm_reader, lists_a_set_whose_rail_is_a_hash_and_leaves_out_one_that_it_cannot_read) {
  abi_values hashed(13, std::uint64_t{0});
  hashed[0] = uint256::max();
  hashed[12] = std::uint64_t{2};
  auto unknown = hashed;
  unknown[12] = uint256::max();
  returns("getClientDataSets(address,uint256,uint256)",
          {abi_value::array({abi_value::tuple(unknown), set_entry(1), abi_value::tuple(hashed)})});
  const auto sets = reader.read(list_data_sets{});
  ASSERT_TRUE(sets) << to_string(sets.error());
  ASSERT_TRUE(std::ranges::equal(*sets, std::array{1U, 2U}, {}, &data_set::id));
  EXPECT_EQ(sets->back().rail, uint256::max());

  computes("getRail(uint256)", [](const abi_reader& in) {
    EXPECT_EQ(in.word(0), uint256::max());
    return abi_values(12, std::uint64_t{0});
  });
  EXPECT_TRUE(reader.read(get_rail{sets->back().rail})->open);
}

TEST_F(warm_reader, a_set_without_readable_metadata_stops_a_recovery_only_if_no_own_set_is_found) {
  const auto texts = [](std::string_view only) { return abi_value::array({abi_value::text(only)}); };
  const auto none = abi_value::array({});
  const auto identity = abi_value::tuple({eth_address{}, eth_address{}, abi_value::text("a"), abi_value::text(""), 1});
  returns("getProviderWithProduct(uint256,uint8)",
          {abi_value::tuple({1, identity, abi_value::tuple({uint256{}, none, 1}), none})});
  returns("getScheduledRemovals(uint256)", {none});
  returns("getDataSetLeafCount(uint256)", {uint256{}});
  returns("getNextPieceId(uint256)", {uint256{}});
  returns("getActivePiecesByCursor(uint256,uint256,uint256)", {none, none, uint256{}});
  computes("getAllDataSetMetadata(uint256)", [&](const abi_reader& in) {
    return in.u64(0) == 2 ? abi_values{texts("source"), texts("weir")} : abi_values{};
  });
  returns("getClientDataSets(address,uint256,uint256)", {abi_value::array({set_entry(1), set_entry(2)})});
  const auto found = reader.read(list_stored_sets{});
  ASSERT_TRUE(found) << to_string(found.error());
  EXPECT_TRUE(found->size() == 1 && found->front().set.id == 2);

  returns("getClientDataSets(address,uint256,uint256)", {abi_value::array({set_entry(1)})});
  EXPECT_EQ(reader.read(list_stored_sets{}).error().code, errc::protocol);
}

TEST_F(warm_reader, refuses_a_page_of_pieces_that_does_not_advance) {
  const auto entry = abi_value::tuple({abi_value::blob(piece.data())});
  returns("getActivePiecesByCursor(uint256,uint256,uint256)", {abi_value::array({entry}), abi_value::array({5}), 1});
  EXPECT_EQ(reader.read(list_pieces{1, 1})->next, 6U);
  EXPECT_EQ(reader.read(list_pieces{1, 6}).error().code, errc::protocol);
}

TEST_F(warm_reader, lists_from_the_first_live_piece_and_by_leaves_when_gas_runs_out) {
  // 150 pieces of 4 leaves, with the ids 10,000, 20,000 and so on.
  const auto entry = abi_value::tuple({abi_value::blob(piece.data())});
  const char* const listing = "getActivePiecesByCursor(uint256,uint256,uint256)";
  returns("getDataSetLeafCount(uint256)", {600});
  returns("getNextPieceId(uint256)", {2'000'000});
  returns("getPieceLeafCount(uint256,uint256)", {4});
  returns("getPieceCid(uint256,uint256)", {entry});
  computes("findPieceIds(uint256,uint256[])", [](const abi_reader& in) {
    const auto leaf = in.u64s(1).at(0);
    return abi_values{abi_value::array({abi_value::tuple({(leaf / 4 + 1) * 10'000, leaf % 4})})};
  });
  computes(listing, [&](const abi_reader& in) {
    return abi_values{abi_value::array({entry}), abi_value::array({in.u64(1)}), 1};
  });
  EXPECT_EQ(reader.read(list_pieces{1, 0})->pieces.at(0).id, 10'000U);

  fails(listing, R"("code":11,"message":"message execution failed","data":"0x")");
  EXPECT_EQ(reader.read(list_pieces{1, 0})->next, 1'010'000U);
  const auto last = reader.read(list_pieces{1, 1'000'001});
  ASSERT_TRUE(last) << to_string(last.error());
  EXPECT_TRUE(last->pieces.size() == 50 && last->pieces[0].id == 1'010'000 && !last->next);

  std::uint64_t leaves = 604;
  computes("getDataSetLeafCount(uint256)", [&leaves](const abi_reader&) { return abi_values{leaves -= 4}; });
  EXPECT_EQ(reader.read(list_pieces{1, 1}).error().code, errc::overloaded);
}

TEST(warm_values, a_period_closes_after_its_last_epoch) {
  EXPECT_EQ(closed_periods(no_epoch, 240, epoch{10'000}), 0U);
  EXPECT_EQ(closed_periods(epoch{100}, 240, epoch{50}), 0U);
  EXPECT_EQ(closed_periods(epoch{100}, 240, epoch{340}), 0U);
  EXPECT_EQ(closed_periods(epoch{100}, 240, epoch{341}), 1U);
  EXPECT_EQ(saturated_epoch(uint256::max()), never);
}

TEST(warm_values, a_service_url_is_plain_http) {
  EXPECT_EQ(checked_service_url("https://sp.example:8443/base//"), "https://sp.example:8443/base");
  for (const char* bad : {"", "sp.example", "ws://sp.example", "file:///x", "https://a@sp.example",
                          "https://sp.example/?a", "https://sp.example/#", "https://sp.example/a b"})
    EXPECT_EQ(checked_service_url(bad), "") << bad;
}

} // namespace weir::warm
