#pragma once
// The wallet's logic (internal to actors/deals; see wallet.hpp).
#include "actors/wallet/outbox.hpp"
#include "actors/wallet/wallet.hpp"
#include "messages/actors/balances.hpp"
#include "messages/actors/payments.hpp"
#include "messages/actors/purse.hpp"

#include <deque>
#include <map>

#include <caf/typed_response_promise.hpp>

namespace weir {

/// How long the wallet waits for an answer of the chain.
inline constexpr std::chrono::seconds chain_time{30};
/// How long what somebody asks to pay may wait for the address's message before it: less than whoever asks waits.
inline constexpr std::chrono::seconds turn_time{45};

/// Asked for the DataCap of an address, it answers as the chain does.
using whole_wallet = wallet_impl::extend_with<paying_wallet_actor>::extend_with<counting_wallet_actor>::extend_with<
    payment_wallet_actor>::extend_with<datacap_chain_actor>;

/// Weir has no BLS keys.
inline bool is_kept_elsewhere(const address& a) {
  return !a.empty() && a.kind() == address::protocol::bls;
}

struct wallet_state {
  explicit wallet_state(whole_wallet::pointer self) : self{self} {}

  void start();
  static std::vector<event_kind> kinds();
  void hear(const event& e);
  void hear(const tick& t);

  // keys
  result<wallet_address> find_default() const;
  caf::typed_response_promise<address> default_address();
  void with_default(std::function<void(const result<address>&)> then);
  caf::typed_response_promise<wallet_address> create(const std::string& name);
  caf::typed_response_promise<wallet_address> import(const import_key& key);
  caf::typed_response_promise<wallet_address> keep(const result<filecoin::secret_key>& key, const std::string& name);
  void take_in(const address& addr, const std::string& name, caf::typed_response_promise<wallet_address> promise);
  void record_key(const address& addr, const std::string& name,
                  std::function<void(const result<wallet_address>&)> done);
  void sign(const signature_request& r, const std::function<void(const result<bytes>&)>& then);
  caf::typed_response_promise<bytes> sign(const signature_request& r);
  caf::typed_response_promise<wallet_address> choose_default(const address& addr);
  void make_default(const address& addr, std::function<void(const result<wallet_address>&)> done);
  void replace_lost_default(const std::vector<address>& with_keys, std::function<void(const status&)> done);

  // new keys that the chain does not know: wallet_fresh_keys.cpp
  using fresh_key_user = std::function<void(const status&)>;
  struct key_scan;
  void with_fresh_key(fresh_key_user then);
  void start_key_scan();
  void scan_keys(const std::shared_ptr<key_scan>& scan);
  void end_key_scan(key_scan& scan);

  // BLS addresses, for which the chain's Lotus node signs
  void sign_elsewhere(const signature_request& r, const std::function<void(const result<bytes>&)>& then);
  caf::typed_response_promise<wallet_address> adopt(const address& addr, const std::string& name);
  status may_sign(const address& addr) const;

  // the seed: wallet_seed.cpp
  struct restoring {
    std::string words;
    filecoin::key_line line;
    std::uint32_t gap = 0, found = 0, at = 0; ///< `found`: one more than the last index that was used
    caf::typed_response_promise<restored_seed> answer;
    ~restoring() { filecoin::wipe_memory(words.data(), words.size()); }
  };
  using restoring_ptr = std::shared_ptr<restoring>;
  result<seed_answer> seed(bool words) const;
  result<exported_key> export_secret(const address& of) const;
  caf::typed_response_promise<restored_seed> restore(const restore_seed& wish);
  status may_restore(const restore_seed& wish, const filecoin::seed_info& what) const;
  void look_for_next(restoring_ptr r);
  void restore_without_used_address(restoring_ptr r);
  void looked(restoring_ptr r, bool used);
  void take_seed(restoring_ptr r, std::uint32_t count);
  void install_seed(restoring_ptr r, std::uint32_t count, bool replaces);

  // addresses of instances, and sending: wallet_tenants.cpp
  caf::typed_response_promise<wallet_address> create_for(const create_address& wanted);
  void record_new_key(const create_address& wanted, caf::typed_response_promise<wallet_address> promise);
  caf::typed_response_promise<cid> transfer(send_fil wanted, const std::string& id = {});
  caf::typed_response_promise<cid> pay(message_order what);
  void pay(message_order what, std::function<void(const result<cid>&)> done);
  result<cid> sent_before(message_order& what) const;

  // first funds of new addresses: wallet_funds.cpp
  void look_at_funds(const std::string& id);
  bool awaits_funds(const address& of) const;
  error no_funds_yet(const address& of) const;
  std::optional<chain_message> next_to_fund();
  void fund_next();
  void funded(const address& from, const std::string& id, const result<cid>& sent);

  // balances
  struct gathering;
  caf::typed_response_promise<std::vector<wallet_balance>>
  balances(const std::function<bool(const wallet_address&)>& wanted);
  void ask_more(const std::shared_ptr<gathering>& g);
  template <class Question, class Amount>
  void ask_amount(const std::shared_ptr<gathering>& g, const Question& question, Amount& into);

  // escrow: wallet_escrow.cpp
  struct need {
    address wallet;
    token_amount amount;
    std::vector<deal_uuid> deals;
    caf::typed_response_promise<nothing> answer;
  };
  using need_ptr = std::shared_ptr<need>;
  caf::typed_response_promise<nothing> want_escrow(const escrow_need& n);
  caf::typed_response_promise<cid> add_escrow(const escrow_request& r, const std::string& id = {});
  void look_at_deal(const deal_uuid& id);
  void look_at(const deal& deal_now);
  token_amount reserved(const address& wallet) const;
  void check(need_ptr n);
  void grant(need_ptr n);
  void look_up(need_ptr n);
  void refill(need_ptr n, const token_amount& missing, const token_amount& balance, bool funds_come);
  void ask_again(need_ptr n);
  void refuse(const need& n, const error& e);
  void say_low(const address& wallet, const std::string& words);

  // escrow that is taken back: wallet_withdraw.cpp
  caf::typed_response_promise<cid> withdraw(const withdraw_escrow& r);
  token_amount leaving(const address& wallet) const;
  token_amount needed_for_deals(const address& wallet);

  // escrow of deals that missed their start: wallet_settle.cpp
  void note_timed_out(const deal& x);
  bool can_settle(const address& of);
  void settle(const address& of, std::vector<deal> locked);
  void send_settlement(const address& of, const std::vector<deal>& locked);
  void settle_later(const address& of, const std::vector<deal>& deals);

  // the Ethereum account of the seed: wallet_contracts.cpp
  caf::typed_response_promise<cid> call(const call_contract& r);
  void sign(const filecoin::message& m, const std::function<void(const result<filecoin::signed_message>&)>& then);

  // gas: wallet_fees.cpp
  chain_call within_max_fee(chain_call call) const;
  void replace_if_stuck(const std::string& id);
  void replace(const std::string& id, const filecoin::message& old, chain_call estimate);
  void push_replacement(const std::string& id, const bytes& replacement, const status& committed);

  // DataCap: wallet_datacap.cpp
  caf::typed_response_promise<nothing> want_datacap(const datacap_need& n);
  status enough_datacap(const datacap_need& n, const token_amount& held) const;

  // making messages: wallet_outbox.cpp
  struct order {
    message_order what;
    std::function<void(const result<chain_message>&)> made; ///< it goes to the chain; or it never will
    std::string id = {};    ///< of what was ordered; each message that is made for it has a record of its own
    unsigned overtaken = 0; ///< how often another user of the key was quicker to take the nonce
  };
  using order_ptr = std::shared_ptr<order>;
  /// What an address has to do. Addresses do not wait for each other.
  struct sender {
    std::deque<need_ptr> needs;
    std::deque<order_ptr> orders;
    std::vector<deal_uuid> promised; ///< were answered; their records are looked at before the next answer
    token_amount promised_funds;     ///< what these need
    epoch promised_at = no_epoch;
    std::vector<deal_uuid> verified;   ///< as `promised`, of DataCap
    bool busy = false;                 ///< a need is looked at, or a message made
    bool waits = false;                ///< its needs: the message under way may be what they lack
    std::map<deal_id, deal> timed_out; ///< published and never activated; they may still lock funds
    bool settle_paused = false;        ///< until the next tick
  };
  void send(order_ptr o);
  void drop(const order_ptr& o);
  void go_on(const address& of);
  void released(const address& of);
  void take_out(order_ptr o);
  void make_message(order_ptr o);
  void sign_message(order_ptr o, const chain_call& call);
  void intend_and_push(order_ptr o, const filecoin::signed_message& signed_one);
  void not_taken(const order_ptr& o, const error& why);
  void finish_order(const order_ptr& o, const result<chain_message>& r);

  // what becomes of them: wallet_pending.cpp
  struct pending {
    chain_message message;
    bool known = true;          ///< a chain node may have it
    bool pushing = false;       ///< left alone meanwhile
    bool settled = false;       ///< its nonce is used for good, the chain node cannot say by what: nobody waits for it
    epoch used_at = no_epoch;   ///< since when its nonce is used, while the message is not found
    unsigned unheard = 0;       ///< ticks at which the chain did not have it, or was not asked
    unsigned confirmations = 0; ///< pushes at this fee after which it was in the pool
    bool at_max_fee = false;    ///< it was logged that no replacement fits the limit

    bool landed() const { return message.state == message_state::landed; } ///< a reorganisation may take it back
  };
  using push_done = std::function<void(const status&)>; ///< an error: it is over, nobody has it
  bool is_held(const address& of) const;
  static bool is_due(pending& m, const tick& t);
  void look_for_landed();
  bool taken_back(const address& of, std::uint64_t next_nonce);
  void search(const std::string& id, const pending& m);
  void found(const std::string& id, const message_receipt& receipt);
  void landed(const std::string& id, epoch at);
  void missed(const std::string& id, const error& why, bool final);
  void push(const std::string& id, bool final, push_done done);
  void pushed(const std::string& id, const push_done& done);
  void not_pushed(const std::string& id, const error& why, bool final, const push_done& done);
  void look_for_traces(const std::string& id, const error& why, const push_done& done);
  void nonce_used(const std::string& id, const error& why, bool final);
  void land_again(const std::string& id, std::function<void()> then);
  void lost(const std::string& id, const std::string& words, std::function<void()> then);
  void closed(const std::string& id);
  void unblock(const address& of);

  static constexpr const char* name = "wallet";
  whole_wallet::pointer self;
  domain d;
  std::shared_ptr<filecoin::keystore> keys;
  chain_actor chain;
  wallet_options options;

  /// What accepted and intended deals will lock.
  struct lock {
    address client;
    token_amount funds;
    std::uint64_t datacap = 0; ///< bytes
  };
  std::map<deal_uuid, lock> unpublished;
  std::set<address> low;
  std::map<address, sender> senders;
  std::map<std::string, pending> open; ///< by id; not known to have landed for good or failed

  std::vector<std::function<void(const result<address>&)>> default_users; ///< wait for the first address's record
  std::vector<fresh_key_user> key_users;                                  ///< wait for the next scan
  bool scanning_keys = false;
  bool keys_scanned = false; ///< a scan of this run has looked a whole gap ahead

  std::map<address, std::string> awaiting; ///< their first funds: the record that orders them
  bool funding = false;                    ///< a message to one of them is being made
  bool funds_rest = false;                 ///< until the next tick: the last one failed
  std::string funds_problem;               ///< why
};

} // namespace weir
