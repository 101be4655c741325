// What the wallet sends is paid once, and its fate told when it is certain.
#include "actors/model/wallet/requests.hpp"
#include "messages/actors/purse.hpp"
#include "messages/actors/signing.hpp"
#include "storage/filecoin/address_text.hpp"
#include "tests/actors/support/domain_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

#include <set>

#include <caf/actor_cast.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

namespace weir::test {
namespace {

struct wallet_outbox : domain_fixture {
  wallet_outbox() {
    add_providers(8);
    start();
    own = *ask_service(*this, get_default_address{});
  }
  address make(const std::string& name) { return ask_service(*this, create_node_address{name})->addr; }
  result<cid> send(const address& from, const std::string& fil = "1 FIL", const std::string& order = {}) {
    return ask_service(*this, send_once{order, {"send", from, address::from_id(99), *token_amount::parse_fil(fil)}});
  }
  /// Whoever asks waits while the chain lives on.
  result<cid> send_and_wait(const std::string& fil, int epochs) {
    return ask_service(*this, send_once{{}, {"send", own, address::from_id(99), *token_amount::parse_fil(fil)}},
                       epochs);
  }
  chain_message message(const cid& id) const {
    for (auto& m : all<chain_message>())
      if (m.cid == id)
        return m;
    return {};
  }
  message_state state_of(const cid& id) const { return message(id).state; }

  /// A reorganisation: nobody has the message of 1 FIL any more.
  void take_back(const cid& id) {
    chain->balance = chain->balance + *token_amount::parse_fil("1 FIL");
    chain->landed.erase(id);
    chain->seen_messages.erase(id);
    --chain->nonce;
  }
  void tell_of_reorganisation() { heads({{head_change::kind::revert, {chain->head, {}, 0}}}); }

  address own;
};

TEST_F(wallet_outbox, what_the_chain_does_not_tell_is_not_taken_for_nothing) {
  auto held = [&] { return ask_service(*this, list_balances{})->at(0); };
  EXPECT_EQ(held().balance, chain->balance);
  EXPECT_TRUE(is_told(held().market.escrow));
  chain->down = true;
  EXPECT_FALSE(is_told(held().balance));
  EXPECT_FALSE(is_told(held().market.escrow));
}

TEST_F(wallet_outbox, the_addresses_of_instances_are_not_among_the_nodes) {
  auto theirs = ask_service(*this, create_address{instance_id{"a"}, "initial"})->addr;
  for (int i = 0; i < 20; ++i)
    make("more");
  auto nodes = *ask_service(*this, list_balances{});
  EXPECT_EQ(nodes.size(), 21u);
  for (auto& b : nodes) {
    EXPECT_NE(b.wallet.addr, theirs);
    EXPECT_TRUE(is_told(b.balance) && is_told(b.market.escrow));
  }
  auto asked = *ask_service(*this, list_balances{std::vector{theirs}});
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_EQ(asked[0].wallet.addr, theirs);
}

TEST_F(wallet_outbox, what_is_lacking_is_said_before_anything_is_signed) {
  auto escrow = ask_service(*this, escrow_once{{}, {own, *token_amount::parse_fil("101 FIL")}});
  for (auto& refused : {escrow, send(own, "101 FIL")}) {
    EXPECT_EQ(refused.error().code, errc::insufficient_funds);
    EXPECT_NE(refused.error().message.find("lacks 1.001 FIL"), std::string::npos) << refused.error().message;
  }
  EXPECT_TRUE(all<chain_message>().empty());
}

TEST_F(wallet_outbox, a_message_that_waits_in_the_pool_is_not_lost) {
  chain->slow = true;
  auto id = *send(own);
  live(50);
  EXPECT_GE(chain->pushed.size(), 3u) << "the pool may have forgotten it";
  EXPECT_EQ(state_of(id), message_state::sent);
  chain->execute();
  live(1);
  EXPECT_EQ(state_of(id), message_state::landed);
  EXPECT_EQ(chain->seen_messages.size(), 1u);
}

TEST_F(wallet_outbox, an_address_does_not_wait_for_another) {
  auto other = make("other");
  chain->slow = true;
  auto stuck = *send(own);
  chain->slow = false;
  chain->pool.clear(); // nobody else executes it now
  auto id = *send(other);
  live(1);
  EXPECT_EQ(state_of(id), message_state::landed);
  EXPECT_EQ(state_of(stuck), message_state::sent);
}

TEST_F(wallet_outbox, what_waited_in_vain_for_the_message_before_it_is_never_sent) {
  chain->slow = true;
  ASSERT_TRUE(send(own));
  auto refused = send_and_wait("2 FIL", 4);
  EXPECT_EQ(refused.error().code, errc::overloaded);
  EXPECT_NE(refused.error().message.find("nothing was sent"), std::string::npos) << refused.error().message;
  chain->slow = false;
  chain->execute();
  live(5);
  EXPECT_EQ(chain->balance, *token_amount::parse_fil("99 FIL"));
  EXPECT_TRUE(send(own, "2 FIL"));
}

TEST_F(wallet_outbox, whoever_repeats_an_order_pays_once) {
  auto id = send(own, "1 FIL", "order");
  ASSERT_TRUE(id);
  EXPECT_EQ(*send(own, "1 FIL", "order"), *id);
  restart(); // the answer was lost
  EXPECT_EQ(*send(own, "1 FIL", "order"), *id);
  live(1);
  EXPECT_EQ(chain->balance, *token_amount::parse_fil("99 FIL"));
}

TEST_F(wallet_outbox, an_order_that_failed_is_paid_when_it_is_repeated) {
  chain->refuses = "not enough funds";
  EXPECT_FALSE(send(own, "1 FIL", "order"));
  EXPECT_FALSE(send(own, "1 FIL", "order"));
  chain->refuses.clear();
  auto id = send(own, "1 FIL", "order");
  ASSERT_TRUE(id) << to_string(id.error());
  EXPECT_EQ(*send(own, "1 FIL", "order"), *id);
  EXPECT_EQ(chain->balance, *token_amount::parse_fil("99 FIL"));
}

TEST_F(wallet_outbox, what_the_chain_refuses_is_over) {
  chain->refuses = "failed to check balance: not enough funds (required: 1.2 FIL, balance: 1.1 FIL)";
  auto refused = send(own);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::chain_error);
  auto told = all<chain_message>().at(0);
  EXPECT_EQ(told.state, message_state::failed);
  EXPECT_NE(told.problem.message.find("not enough funds"), std::string::npos) << told.problem.message;
  chain->refuses.clear();
  live(20);
  EXPECT_TRUE(chain->seen_messages.empty()) << "it was told as failed and went out later";
  EXPECT_TRUE(send(own));
}

TEST_F(wallet_outbox, what_the_pool_had_before_it_refused_it_stays_open) {
  chain->slow = true;
  auto id = *send(own);
  chain->refuses = "failed to check balance: not enough funds";
  live(20);
  EXPECT_EQ(state_of(id), message_state::sent);
  chain->execute();
  live(1);
  EXPECT_EQ(state_of(id), message_state::landed);
}

TEST_F(wallet_outbox, a_nonce_that_another_user_of_the_key_was_quicker_to_take_costs_no_payment) {
  chain->rivals = 2;
  auto id = send(own);
  ASSERT_TRUE(id) << to_string(id.error());
  live(1);
  EXPECT_EQ(state_of(*id), message_state::landed);
  EXPECT_EQ(chain->balance, *token_amount::parse_fil("99 FIL"));
  chain->rivals = 2;
  auto ordered = send(own, "1 FIL", "order");
  ASSERT_TRUE(ordered) << to_string(ordered.error());
  EXPECT_EQ(*send(own, "1 FIL", "order"), *ordered) << "paid once";
  live(1);
  EXPECT_EQ(chain->balance, *token_amount::parse_fil("98 FIL"));
  chain->rivals = 100;
  EXPECT_EQ(send(own).error().code, errc::chain_error);
  chain->rivals = 0;
  EXPECT_TRUE(send(own)) << "the address goes on";
}

TEST_F(wallet_outbox, a_message_whose_nonce_another_took_fails_when_that_is_final) {
  chain->slow = true;
  auto id = *send(own);
  chain->pool.clear();
  chain->replaced.insert(id);
  ++chain->nonce;
  live(3);
  EXPECT_EQ(state_of(id), message_state::sent) << "a reorganisation may take the other one back";
  live(static_cast<int>(chain->finality) + 2);
  EXPECT_EQ(state_of(id), message_state::failed);
}

TEST_F(wallet_outbox, a_message_that_the_chain_node_cannot_find_any_more_is_not_called_lost) {
  chain->slow = true;
  auto id = *send(own);
  fell();
  chain->execute();
  chain->forgetful = true;
  start();
  chain->slow = false;
  live(30);
  EXPECT_EQ(state_of(id), message_state::sent);
  auto next = send(own);
  ASSERT_TRUE(next) << "the address goes on";
  chain->forgetful = false;
  live(12);
  EXPECT_EQ(state_of(id), message_state::landed);
  EXPECT_EQ(state_of(*next), message_state::landed);
  EXPECT_EQ(chain->seen_messages.size(), 2u);
}

TEST_F(wallet_outbox, a_message_that_landed_beyond_the_look_back_is_not_pushed_again) {
  chain->slow = true;
  auto id = *send(own);
  fell();
  chain->execute();
  chain->forgetful = true;
  start();
  chain->slow = false;
  live(30);
  const auto pushes = chain->pushed.size();
  live(30);
  restart();
  live(30);
  EXPECT_EQ(chain->pushed.size(), pushes);
  EXPECT_EQ(message(id).problem.code, errc::outcome_unknown);
  chain->forgetful = false;
  live(12);
  EXPECT_EQ(state_of(id), message_state::landed);
  EXPECT_FALSE(message(id).problem.any());
}

TEST_F(wallet_outbox, a_message_whose_nonce_is_used_in_the_final_state_ends_before_finality) {
  chain->finality = 900;
  chain->slow = true;
  auto id = *send(own);
  fell();
  chain->execute();
  chain->forgetful = true;
  chain->final_nonce = chain->nonce;
  start();
  live(15);
  EXPECT_EQ(message(id).problem.code, errc::outcome_unknown);
}

TEST_F(wallet_outbox, a_payment_that_a_reorganisation_takes_back_is_made_again) {
  auto id = *send(own);
  live(1);
  ASSERT_EQ(state_of(id), message_state::landed);
  take_back(id);
  tell_of_reorganisation();
  live(1);
  EXPECT_EQ(chain->balance, *token_amount::parse_fil("99 FIL"));
  EXPECT_EQ(state_of(id), message_state::landed);

  fell();
  take_back(id);
  start();
  live(2);
  EXPECT_EQ(chain->balance, *token_amount::parse_fil("99 FIL")) << "the node was down meanwhile";
  EXPECT_EQ(events(event_kind::message_landed).size(), 3u);
}

TEST_F(wallet_outbox, the_nonce_of_a_payment_that_was_taken_back_is_not_given_to_another) {
  auto id = *send(own);
  live(1);
  take_back(id);
  auto early = send(own, "2 FIL"); // before anybody told of the reorganisation
  EXPECT_EQ(early.error().code, errc::overloaded) << "it would take the place of the other";
  live(2);
  EXPECT_EQ(chain->balance, *token_amount::parse_fil("99 FIL"));
  EXPECT_TRUE(send(own, "2 FIL"));
}

TEST_F(wallet_outbox, a_payment_that_landed_and_fails_after_a_reorganisation_is_told_as_failed) {
  auto id = *send(own);
  live(1);
  chain->landed.at(id).exit_code = 6;
  chain->landed.at(id).height = chain->head;
  tell_of_reorganisation();
  live(static_cast<int>(chain->finality) + 2);
  EXPECT_EQ(state_of(id), message_state::failed);
}

TEST_F(wallet_outbox, what_has_landed_and_is_not_found_for_a_while_holds_nobody_up) {
  chain->finality = 900;
  auto id = *send(own);
  live(1);
  chain->forgetful = true;
  tell_of_reorganisation();
  live(12);
  EXPECT_EQ(state_of(id), message_state::landed);
  EXPECT_TRUE(send(own));
}

TEST_F(wallet_outbox, what_a_wallet_lacks_is_what_has_to_be_added) {
  chain->balance = *token_amount::parse_fil("0.05 FIL");
  escrow_need wanted{own, *token_amount::parse_fil("1 FIL"), {}};
  auto told = ask_service(*this, wanted).error();
  EXPECT_EQ(told.code, errc::insufficient_funds);
  EXPECT_NE(told.message.find("lacks 1.05 FIL"), std::string::npos) << told.message;
  EXPECT_NE(told.message.find("0.1 FIL"), std::string::npos) << "what stays for gas: " << told.message;
  chain->balance = *token_amount::parse_fil("1.1 FIL");
  domain_tree.directory->notify(wanted);
  live(2);
  EXPECT_EQ(chain->escrow, *token_amount::parse_fil("1 FIL"));
}

TEST_F(wallet_outbox, escrow_under_way_is_not_paid_again_after_a_restart) {
  chain->slow = true;
  upload("paid", random_bytes(300'000));
  ASSERT_TRUE(close_global());
  live(3);
  ASSERT_EQ(chain->pool.size(), 1u);
  restart();
  live(3);
  EXPECT_EQ(chain->pool.size(), 1u);
  chain->slow = false;
  chain->execute();
  live(15);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
  EXPECT_EQ(chain->seen_messages.size(), 1u) << "the escrow was filled twice";
}

/// The chain's node with keys of its own. All else goes on to the chain.
struct node_with_keys final : caf::monitorable_actor {
  node_with_keys(caf::actor_config& cfg, caf::strong_actor_ptr behind, const std::set<weir::address>& held)
      : caf::monitorable_actor{cfg}, chain{std::move(behind)}, keys{held} {}

  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* host) override {
    if (!what->content().match_elements<chain::sign>())
      return chain->enqueue(std::move(what), host);
    bool there = keys.contains(what->content().get_as<chain::sign>(0).by);
    auto made = filecoin::signature_bytes({filecoin::signature::type::bls, bytes(96, 7)});
    auto answer = there ? caf::make_message(made) : caf::make_message(to_caf(fail(errc::chain_error, "key not found")));
    what->sender->enqueue(nullptr, what->mid.response_id(), std::move(answer), host);
  }
  caf::strong_actor_ptr chain;
  const std::set<weir::address>& keys;
};

struct bls_address : domain_fixture {
  bls_address() {
    add_providers(8);
    start();
  }
  void dress(tree_parts& parts) override {
    caf::actor_config cfg;
    auto behind = caf::actor_cast<caf::strong_actor_ptr>(parts.chain);
    parts.chain = caf::actor_cast<chain_actor>(caf::make_actor<node_with_keys, caf::strong_actor_ptr>(
        sys.next_actor_id(), sys.node(), &sys, cfg, behind, keys));
  }
  result<wallet_address> take_over() { return ask_service(*this, import_key{"treasury", filecoin::to_text(own)}); }
  std::set<address> keys; ///< that the chain's node has
  address own = *address::from_bytes(*from_hex("03" + std::string(96, 'a')));
};

TEST_F(bls_address, pays_for_deals_that_the_chains_node_signs) {
  keys = {own};
  ASSERT_TRUE(take_over());
  ASSERT_TRUE(ask_service(*this, set_default_address{own}));
  upload("a", random_bytes(50'000));
  ASSERT_TRUE(close_global());
  settle();
  auto deals = all<deal>();
  ASSERT_EQ(deals.size(), 6u);
  for (auto& x : deals) {
    EXPECT_EQ(x.client, own);
    EXPECT_EQ(x.state, deal_state::active);
  }
  ASSERT_FALSE(chain->pushed.empty()) << "nobody filled the escrow";
  auto sent = *filecoin::decode_signed_message(chain->pushed[0]);
  EXPECT_EQ(sent.sig.kind, filecoin::signature::type::bls);
  EXPECT_EQ(all<chain_message>().at(0).cid, filecoin::message_cid(sent.msg));
  restart();
  EXPECT_EQ(*ask_service(*this, get_default_address{}), own) << "its key was taken for lost";
}

TEST_F(bls_address, is_refused_where_nobody_signs_for_it) {
  auto refused = take_over();
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::chain_error);
  EXPECT_NE(refused.error().message.find("key not found"), std::string::npos) << refused.error().message;
  EXPECT_TRUE(all<wallet_address>().empty());
}

} // namespace
} // namespace weir::test
