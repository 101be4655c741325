// The simulated contracts on the points where a client of the real ones can go wrong.
#include "adapters/devnet/warm/contracts/frame.hpp"
#include "storage/ethereum/warm_calls.hpp"
#include "storage/ethereum/warm_permissions.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <gtest/gtest.h>

namespace weir::devnet::contracts {

namespace {

constexpr std::uint64_t month = warm::epochs_per_month, period = 240;

token_amount micro_usdfc(std::uint64_t millionths) {
  return token_amount{millionths} * token_amount{1'000'000'000'000};
}

eth_address numbered_address(std::uint8_t number) {
  eth_address out;
  out.data.fill(number);
  return out;
}

cid piece_filled_with(std::uint8_t fill) {
  return piece_cid_v2(commp_of(bytes(1000, fill)));
}

/// The helpers that send a call return the name of its error, or "ok".
struct warm_contracts : testing::Test {
  filecoin::secret_key key = *filecoin::secret_key::from_bytes(bytes(32, 7));
  eth_address payer = ethereum::address_of(key), owner = numbered_address(9);
  shared_state state = deploy(owner, {numbered_address(1), numbered_address(2), numbered_address(3)}, false);
  warm::contracts at{.chain_id = chain_id,
                     .service = addresses().service,
                     .view = state->view_address(),
                     .verifier = addresses().verifier,
                     .payments = addresses().pay,
                     .token = addresses().token};
  warm::allowance allowed{
      .approved = true, .rate = micro_usdfc(1000), .lockup = micro_usdfc(100'000'000), .max_lockup_epochs = month};
  std::uint64_t now = 100;
  bytes returned;

  warm_contracts() { send(owner, at.token, "mint(address,uint256)", {payer, word_of(micro_usdfc(100'000'000))}); }

  void advance(std::uint64_t epochs) { run_providers(state, now += epochs); }

  std::string send(const eth_address& from, const ethereum::contract_call& call) {
    auto done = invoke(state, {.number = now, .timestamp = now * 30}, from, call.to, call.data);
    returned = done.returned;
    return done.reverted ? done.reverted->reason : "ok";
  }
  std::string send(const eth_address& from, const eth_address& to, std::string_view signature, const abi_values& with) {
    return send(from, {to, ethereum::abi_call(signature, with)});
  }
  /// Valid until the next call.
  abi_reader read(const eth_address& to, std::string_view signature, const abi_values& with) {
    EXPECT_EQ(send({}, to, signature, with), "ok") << signature;
    return abi_reader{returned};
  }

  ethereum::contract_call deposit_of(std::uint64_t millionths, std::uint64_t deadline = UINT32_MAX) {
    const warm::permit_terms terms{read(at.token, "name()", {}).text(0), "1",
                                   read(at.token, "nonces(address)", {payer}).word(0)};
    return *ethereum::deposit_call(key, at, terms, micro_usdfc(millionths), deadline, allowed);
  }
  void deposit(std::uint64_t millionths) { ASSERT_EQ(send(payer, deposit_of(millionths)), "ok"); }

  std::string add_with(std::uint8_t provider, std::uint64_t set, const cid& piece, const bytes& permission) {
    return send(numbered_address(provider), at.verifier, "addPieces(uint256,address,(bytes)[],bytes)",
                {set, set == 0 ? at.service : eth_address{},
                 abi_value::array({abi_value::tuple({abi_value::blob(piece.data())})}), abi_value::blob(permission)});
  }
  /// The client's id of the set is 100 times the provider's number, unless another is given.
  std::string create(std::uint8_t provider, std::uint64_t client_id = 0) {
    client_id = client_id != 0 ? client_id : provider * 100U;
    const auto piece = piece_filled_with(1);
    return add_with(provider, 0, piece,
                    ethereum::permit_creation_and_addition(key, at, uint256::of(client_id),
                                                           state->providers.at(provider).payee, {{"source", "weir"}},
                                                           uint256::of(client_id + 1), {piece}));
  }
  /// To the set 1 of the provider 1.
  std::string add(std::uint64_t nonce, const cid& piece = piece_filled_with(2)) {
    return add_with(1, 1, piece, ethereum::permit_addition(key, at, uint256::of(100), uint256::of(nonce), {piece}));
  }
  std::string remove(std::uint64_t piece) {
    return send(
        numbered_address(1), at.verifier, "schedulePieceDeletions(uint256,uint256[],bytes)",
        {1, number_list({piece}), abi_value::blob(ethereum::permit_removal(key, at, uint256::of(100), {piece}))});
  }
  std::string end_at_once() {
    return send(numbered_address(1), at.service, "terminateService(uint256,bytes)",
                {1, abi_value::blob(ethereum::permit_termination(key, at, 1))});
  }
  void silence(bool on) { send(owner, at.service, "devnetSetSilent(uint256,bool)", {1, abi_value::boolean(on)}); }

  abi_reader account() { return read(at.payments, "getAccountInfoIfSettled(address,address)", {at.token, payer}); }
  token_amount rent() { return account().amount(3); }
  token_amount locked() { return account().amount(1) - account().amount(2); }
  std::uint64_t end_epoch() { return read(at.view, "getDataSet(uint256)", {1}).u64(8); }
  bool proven(std::uint64_t number) { return read(at.view, "provenPeriods(uint256,uint256)", {1, number}).boolean(0); }
  bool live() { return read(at.verifier, "dataSetLive(uint256)", {1}).boolean(0); }
  void start_set(std::uint64_t millionths = 10'000'000) {
    deposit(millionths);
    ASSERT_EQ(create(1), "ok");
  }
  void run_out_of_funds(std::uint64_t epochs_in_debt) {
    start_set(125'000);
    advance(3000); // the first settlement refunds the epochs before proving began
    advance(account().u64(0) - now + epochs_in_debt);
  }
};

TEST_F(warm_contracts, a_permit_works_once_and_only_until_its_deadline) {
  EXPECT_EQ(send(payer, deposit_of(1, now * 30 - 1)), "Error(ERC20Permit: expired deadline)");
  const auto call = deposit_of(1);
  EXPECT_EQ(send(owner, call), "SignerMustBeMsgSender");
  EXPECT_EQ(send(payer, call), "ok");
  EXPECT_EQ(send(payer, call), "Error(ERC20Permit: invalid signature)");
  EXPECT_EQ(send(payer, deposit_of(100'000'000)), "Error(ERC20: transfer amount exceeds balance)");
  EXPECT_EQ(account().amount(1), micro_usdfc(1));
  EXPECT_EQ(account().word(0), uint256::max());
}

TEST_F(warm_contracts, set_ids_and_nonces_share_one_space_and_work_once) {
  start_set();
  EXPECT_EQ(add(100), "ClientDataSetAlreadyRegistered");
  EXPECT_EQ(create(2, 101), "ClientDataSetAlreadyRegistered");
  EXPECT_EQ(add(5), "ok");
  EXPECT_EQ(add(5), "ClientDataSetAlreadyRegistered");
  auto used = uint256::of(1);
  used.data[15] = 2; // the next piece id, in the high half
  EXPECT_EQ(read(at.view, "clientNonces(address,uint256)", {payer, 5}).word(0), used);
  EXPECT_EQ(read(at.view, "clientNonces(address,uint256)", {payer, 100}).u64(0), 1U);
  EXPECT_EQ(read(at.view, "clientNonces(address,uint256)", {payer, 6}).u64(0), 0U);
}

TEST_F(warm_contracts, a_permission_binds_its_payee_and_its_pieces) {
  deposit(10'000'000);
  const auto piece = piece_filled_with(1);
  EXPECT_EQ(add_with(1, 0, piece,
                     ethereum::permit_creation_and_addition(key, at, uint256::of(100), numbered_address(1), {},
                                                            uint256::of(101), {piece})),
            "InvalidSignature");
  ASSERT_EQ(create(1), "ok");
  const auto permission = ethereum::permit_addition(key, at, uint256::of(100), uint256::of(5), {piece});
  EXPECT_EQ(add_with(1, 1, piece_filled_with(2), permission), "InvalidSignature");
  EXPECT_EQ(add_with(2, 1, piece, permission), "Error(Only the storage provider can add pieces)");
  EXPECT_EQ(add_with(1, 1, *to_piece_cid_v1(piece), permission), "InvalidCommPv2Prefix");
  EXPECT_EQ(add_with(1, 1, piece, bytes(40, 0xff)), "none");
  EXPECT_EQ(add_with(1, 1, piece, permission), "ok");
}

TEST_F(warm_contracts, a_piece_that_is_added_twice_is_charged_twice) {
  start_set();
  // 0.024 USDFC a month for the set, and 2.5 a TiB for 32 leaves of 31.75 bytes.
  EXPECT_EQ(rent().decimal(), "277777804514");
  EXPECT_EQ(add(5, piece_filled_with(1)), "ok");
  EXPECT_EQ(rent().decimal(), "277777831251");
  const auto page = read(at.verifier, "getActivePiecesByCursor(uint256,uint256,uint256)", {1, 1, 1});
  EXPECT_EQ(page.array(0).tuple(0).blob(0), to_bytes(piece_filled_with(1).data()));
  EXPECT_EQ(page.u64s(1), std::vector<std::uint64_t>{1});
  EXPECT_FALSE(page.boolean(2));
}

TEST_F(warm_contracts, an_exact_deposit_for_two_sets_falls_short) {
  deposit(2 * 124'000);
  ASSERT_EQ(create(1), "ok");
  advance(1);
  EXPECT_EQ(create(2), "InsufficientLockupFunds");
  deposit(52'000);
  EXPECT_EQ(create(2), "ok");
}

TEST_F(warm_contracts, finite_allowances_are_enforced_and_fees_wear_them_down) {
  allowed.max_lockup_epochs = month - 1;
  deposit(10'000'000);
  EXPECT_EQ(create(1), "InsufficientMaxLockupPeriod");
  allowed.max_lockup_epochs = month;
  allowed.rate = token_amount{277'777'804'514};
  start_set();
  EXPECT_EQ(add(5), "OperatorRateAllowanceExceeded");
  EXPECT_EQ(create(2), "InsufficientRateAllowance");
  EXPECT_EQ(read(at.payments, "operatorApprovals(address,address,address)", {at.token, payer, at.service}).amount(2),
            allowed.lockup - micro_usdfc(25'000 + 500 + 300));
}

TEST_F(warm_contracts, a_new_piece_is_challenged_from_the_next_period) {
  start_set();
  EXPECT_EQ(read(at.verifier, "getDataSetLastProvenEpoch(uint256)", {1}).u64(0), now);
  EXPECT_EQ(send({}, at.verifier, "pieceChallengable(uint256,uint256)", {1, 0}), "ArithmeticOverflow()");
  advance(10);
  EXPECT_EQ(read(at.view, "provingActivationEpoch(uint256)", {1}).u64(0), 102U);
  ASSERT_EQ(add(5), "ok");
  EXPECT_FALSE(read(at.verifier, "pieceChallengable(uint256,uint256)", {1, 1}).boolean(0));
  advance(period - 30);
  EXPECT_FALSE(proven(0));
  advance(30);
  EXPECT_TRUE(proven(0));
  EXPECT_TRUE(read(at.verifier, "pieceChallengable(uint256,uint256)", {1, 1}).boolean(0));
}

TEST_F(warm_contracts, only_the_proven_periods_show_a_silent_provider_and_it_is_not_paid) {
  start_set();
  advance(2 * period + 10);
  silence(true);
  const auto funds = account().amount(1);
  advance(3 * period);
  EXPECT_TRUE(read(at.view, "provenThisPeriod(uint256)", {1}).boolean(0));
  EXPECT_EQ(read(at.view, "getDataSetStatus(uint256)", {1}).u64(0), 1U);
  EXPECT_TRUE(live());
  ASSERT_EQ(send(payer, ethereum::settlement_call(at, uint256::of(1), epoch{static_cast<std::int64_t>(now)})), "ok");
  EXPECT_EQ(funds - account().amount(1), rent() * token_amount{2 * period});
  silence(false);
  advance(period);
  std::vector<bool> periods(7);
  for (std::uint64_t number = 0; number < periods.size(); ++number)
    periods[number] = proven(number);
  EXPECT_EQ(periods, (std::vector{true, true, false, false, false, true, false}));
}

TEST_F(warm_contracts, a_removal_takes_effect_in_the_next_period) {
  start_set();
  advance(10);
  EXPECT_EQ(remove(0), "ok");
  EXPECT_EQ(remove(0), "Error(Piece ID already scheduled for removal)");
  EXPECT_FALSE(rent().zero());
  advance(period);
  EXPECT_TRUE(rent().zero());
  EXPECT_FALSE(read(at.verifier, "pieceLive(uint256,uint256)", {1, 0}).boolean(0));
  EXPECT_FALSE(locked().zero()); // the empty set keeps its reserve
  ASSERT_EQ(add(5), "ok");
  advance(2 * period);
  EXPECT_FALSE(proven(1));
  EXPECT_TRUE(proven(2));
}

TEST_F(warm_contracts, a_debtor_cannot_add_until_anybody_deposits) {
  run_out_of_funds(1);
  EXPECT_EQ(add(5), "LockupNotSettledRateChangeNotAllowed");
  EXPECT_EQ(end_at_once(), "LockupPeriodChangeNotAllowedDueToInsufficientFunds");
  const auto amount = word_of(micro_usdfc(1'000'000));
  send(owner, at.token, "mint(address,uint256)", {owner, amount});
  send(owner, at.token, "approve(address,uint256)", {at.payments, amount});
  ASSERT_EQ(send(owner, at.payments, "deposit(address,address,uint256)", {at.token, payer, amount}), "ok");
  EXPECT_EQ(add(5), "ok");
}

TEST_F(warm_contracts, a_debtor_loses_its_set_after_sixty_days) {
  run_out_of_funds(2 * month);
  EXPECT_EQ(end_epoch(), 0U);
  advance(3 * period);
  EXPECT_FALSE(live());
  EXPECT_TRUE(locked().zero());
}

TEST_F(warm_contracts, notice_counts_from_the_last_funded_epoch_and_no_deposit_revives_the_set) {
  run_out_of_funds(1000);
  const auto funded_until = now - 1000;
  EXPECT_EQ(send(owner, at.service, "terminateService(uint256)", {1}), "CallerNotPayerOrPayee");
  ASSERT_EQ(send(numbered_address(1), at.service, "terminateService(uint256)", {1}), "ok");
  EXPECT_EQ(end_epoch(), funded_until + month);
  EXPECT_TRUE(live());
  deposit(10'000'000);
  EXPECT_EQ(add(5), "DataSetPaymentAlreadyTerminated");
  advance(month + period);
  EXPECT_EQ(send({}, at.verifier, "getScheduledRemovals(uint256)", {1}), "DataSetNotLive");
  EXPECT_EQ(read(at.view, "getClientDataSets(address,uint256,uint256)", {payer, 0, 100}).array(0).size(), 0U);
  EXPECT_TRUE(locked().zero());
}

TEST_F(warm_contracts, a_signed_termination_ends_the_rent_at_once) {
  start_set();
  advance(1000);
  ASSERT_EQ(end_at_once(), "ok");
  EXPECT_EQ(end_epoch(), now);
  EXPECT_TRUE(rent().zero());
  advance(period + 1);
  EXPECT_TRUE(locked().zero());
  const auto left = account().amount(1);
  EXPECT_EQ(send(payer, *ethereum::withdrawal_call(at, left + token_amount{1})), "InsufficientUnlockedFunds");
  EXPECT_EQ(send(payer, *ethereum::withdrawal_call(at, left)), "ok");
}

TEST_F(warm_contracts, the_payer_must_settle_after_a_provider_has_vanished) {
  start_set();
  advance(1000);
  silence(true);
  ASSERT_EQ(send(payer, ethereum::termination_call(at, 1)), "ok");
  advance(2 * month);
  EXPECT_FALSE(locked().zero());
  ASSERT_EQ(send(payer, ethereum::settlement_call(at, uint256::of(1), epoch{static_cast<std::int64_t>(now)})), "ok");
  EXPECT_TRUE(locked().zero());
  EXPECT_EQ(send({}, at.payments, "getRail(uint256)", {1}), "RailInactiveOrSettled");
}

TEST_F(warm_contracts, anybody_can_delete_a_set_after_thirty_days_without_a_proof) {
  start_set();
  advance(1000);
  silence(true);
  const abi_values set{1, abi_value::blob({})};
  EXPECT_EQ(send(owner, at.verifier, "deleteDataSet(uint256,bytes)", set), "OnlyStorageProvider");
  advance(month);
  EXPECT_EQ(send(owner, at.verifier, "deleteDataSet(uint256,bytes)", set), "ok");
  EXPECT_FALSE(live());
  EXPECT_TRUE(locked().zero());
}

TEST_F(warm_contracts, a_year_in_one_step_costs_the_rent_of_a_year) {
  start_set();
  advance(2);
  const auto funds = account().amount(1);
  advance(12 * month);
  ASSERT_EQ(send(payer, ethereum::settlement_call(at, uint256::of(1), epoch{static_cast<std::int64_t>(now)})), "ok");
  EXPECT_EQ(funds - account().amount(1), rent() * token_amount{12 * month});
  EXPECT_EQ(state->sets.at(1).proven.size(), 1U);
}

} // namespace

} // namespace weir::devnet::contracts
