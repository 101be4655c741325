#pragma once
// The wallet's class (internal to this folder; see wallet.hpp).
//
// There are two kinds of items. The pass of an address does its next job: a settlement, a need of escrow or an order.
// So an address does one at a time, and addresses do not wait for each other. The pass of an open message searches
// for it on the chain, and pushes or replaces it. Ticks retry what fails.
#include "actors/support/service/service.hpp"
#include "actors/wallet/outbox.hpp"
#include "actors/wallet/wallet.hpp"
#include "messages/actors/purse.hpp"
#include "messages/actors/wallets.hpp"

#include <deque>
#include <map>
#include <set>

namespace weir {

/// How long the wallet waits for an answer of the chain.
inline constexpr std::chrono::seconds chain_time{30};
/// How long what somebody asks to pay may wait for the address's message before it: less than whoever asks waits.
inline constexpr std::chrono::seconds turn_time{45};

/// Weir has no BLS keys.
inline bool is_kept_elsewhere(const address& a) {
  return !a.empty() && a.kind() == address::protocol::bls;
}

class wallet_service final : public service {
public:
  wallet_service(std::shared_ptr<filecoin::keystore> keys, chain_actor chain, wallet_options options);

private:
  struct need {
    escrow_need what;
    task_promise<nothing> answer;
  };
  struct order {
    message_order what;
    std::string id; ///< as requested; each message that is made for it has a record of its own
    task_promise<cid> answer;
  };
  /// What an address has to do. Addresses do not wait for each other.
  struct sender {
    std::deque<need> needs;
    std::deque<std::shared_ptr<order>> orders;
    std::vector<deal_uuid> promised; ///< were answered; their records are looked at before the next answer
    token_amount promised_funds;     ///< what these need
    epoch promised_at = no_epoch;
    std::vector<deal_uuid> verified;   ///< as `promised`, of DataCap
    bool waits = false;                ///< its needs: the message under way may be what they lack
    std::map<deal_id, deal> timed_out; ///< published and never activated; they may still lock funds
    bool settle_paused = false;        ///< until the next tick
  };
  struct pending {
    chain_message message;
    bool known = true;          ///< a chain node may have it
    bool pushing = false;       ///< no other task touches it meanwhile
    bool settled = false;       ///< its nonce is used for good, the chain node cannot say by what: nobody waits for it
    epoch used_at = no_epoch;   ///< since when its nonce is used, while the message is not found
    unsigned unheard = 0;       ///< ticks at which the chain did not have it, or was not asked
    unsigned confirmations = 0; ///< pushes at this fee after which it was in the pool
    bool at_max_fee = false;    ///< it was logged that no replacement fits the limit

    bool landed() const { return message.state == message_state::landed; } ///< a reorganisation may take it back
    /// A chain node has it, so no other message has used its nonce.
    void confirm_known() {
      known = true;
      settled = false;
      used_at = no_epoch;
    }
  };
  struct push_outcome {
    bool is_pooled = false;
    std::optional<error> refusal{}; ///< the message is lost for this reason, and no longer open
  };
  static constexpr std::string_view message_prefix = "message ";
  static std::string item_of(const std::string& message_id) { return std::string{message_prefix} + message_id; }

  // wallet.cpp
  static std::vector<event_kind> kinds();
  status start(const records::reader& state) override;
  void on_event(const event& e) override;
  task<nothing> reconcile(const std::string& key) override;
  status require_chain() const;

  // keys, signatures and balances: wallet_keys.cpp
  result<wallet_address> find_default() const;
  task<address> get_default(const request_context&, const get_default_address&) { return ensure_default(); }
  task<address> ensure_default();
  task<wallet_address> create(const request_context& c, const create_node_address& q);
  task<wallet_address> import_address(const request_context& c, const import_key& q);
  task<wallet_address> add_address(address addr, std::string label);
  task<nothing> record_key(const address& addr, const std::string& label);
  task<bytes> sign_bytes(const request_context&, const signature_request& q) { return sign(q.signer, q.message); }
  task<bytes> sign(address signer, bytes message);
  status may_sign(const address& addr) const;
  task<wallet_address> set_default(const request_context& c, const set_default_address& q);
  task<nothing> make_default(const address& addr);
  task<nothing> replace_lost_default(const std::vector<address>& with_keys);
  task<std::vector<wallet_balance>> balances(const request_context& c, const list_balances& q);
  task<nothing> read_balances(std::vector<wallet_balance>& all, std::size_t& next);

  // new keys that the chain does not know: wallet_fresh_keys.cpp
  struct key_scan;
  task<nothing> await_fresh_key();
  task<nothing> run_key_scans();
  task<nothing> skip_used_keys(std::uint32_t wanted);
  task<nothing> scan_keys(key_scan& scan, const filecoin::key_line& line);

  // the seed: wallet_seed.cpp
  task<seed_answer> seed(const request_context& c, const show_seed& q);
  task<exported_key> export_secret(const request_context& c, const export_key& q);
  task<restored_seed> restore(const request_context& c, const restore_seed& q);
  status may_restore(const restore_seed& wish, const filecoin::seed_info& what) const;
  task<std::uint32_t> count_used_addresses(const restore_seed& q, const filecoin::key_line& line, std::uint32_t count);
  task<bool> is_used(address addr);
  task<bool> retire_replaced_seed(const std::string& words, const filecoin::key_line& line);
  task<nothing> record_restored(const std::vector<address>& addresses, bool replaces);

  // addresses of instances, and sending: wallet_tenants.cpp
  task<wallet_address> create_for(const request_context& c, const create_address& q);
  task<cid> transfer(const request_context& c, const send_once& q);
  task<cid> pay(message_order what);
  result<cid> sent_before(message_order& what) const;

  // first funds of new addresses: wallet_funds.cpp
  void look_at_funds(const std::string& id);
  bool awaits_funds(const address& of) const;
  error no_funds_yet(const address& of) const;
  std::optional<chain_message> next_to_fund();
  void fund_next();
  task<nothing> send_first_funds();

  // escrow: wallet_escrow.cpp
  task<nothing> want_escrow(const request_context& c, const escrow_need& q);
  task<cid> add_escrow(const request_context& c, const escrow_once& q);
  void look_at_deal(const deal_uuid& id);
  void look_at(const deal& deal_now);
  token_amount reserved(const address& wallet) const;
  task<nothing> serve_need(sender& s);
  task<bool> provide_escrow(const escrow_need& n);
  task<nothing> require_account(const address& wallet);
  void say_low(const address& wallet, const std::string& words);

  // escrow that is taken back: wallet_withdraw.cpp
  task<cid> withdraw(const request_context& c, const withdraw_escrow& q);
  token_amount leaving(const address& wallet) const;
  token_amount needed_for_deals(const address& wallet);
  task<cid> send_withdrawal(message_order what, std::string order_id);

  // escrow of deals that missed their start: wallet_settle.cpp
  void note_timed_out(const deal& x);
  bool can_settle(const address& of);
  task<nothing> settle(const address& of);
  void settle_later(const deal& x);

  // the Ethereum account of the seed: wallet_contracts.cpp
  task<cid> call(const request_context& c, const call_contract& q);
  task<filecoin::signed_message> sign_message(filecoin::message m);

  // gas: wallet_fees.cpp
  chain_call within_max_fee(chain_call call) const;
  task<nothing> replace_if_stuck(pending& m);

  // DataCap: wallet_datacap.cpp
  task<nothing> want_datacap(const request_context& c, const datacap_need& n);
  status enough_datacap(const datacap_need& n, const token_amount& held) const;

  // making messages: wallet_outbox.cpp
  void mark_sender(const address& of);
  task<nothing> run_next_job(address of);
  task<nothing> serve_order(sender& s);
  void expire_order(const std::shared_ptr<order>& o);
  task<cid> send_message(message_order what, std::string order_id = {});
  task<filecoin::signed_message> prepare_message(const message_order& what);

  // what becomes of them: wallet_pending.cpp
  void on_tick(epoch head) override;
  bool is_held(const address& of) const;
  static bool is_due(pending& m, epoch finalized);
  void look_for_landed();
  bool taken_back(const address& of, std::uint64_t next_nonce);
  task<nothing> follow_message(std::string id);
  task<nothing> record_receipt(pending& m, const message_receipt& receipt);
  task<push_outcome> push(pending& m, bool final);
  task<push_outcome> try_push(pending& m, bool final);
  task<push_outcome> after_first_refusal(pending& m, const error& why);
  task<nothing> nonce_used(pending& m, const error& why, bool final);
  task<nothing> record_revert(pending& m);
  task<nothing> record_loss(std::string id, std::string reason);
  task<nothing> commit_message(const std::string& id, build_transaction build);
  void closed(const std::string& id);
  void unblock(const address& of);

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
  std::map<std::string, address> sender_items;
  std::map<std::string, pending> open; ///< by id; not known to have landed for good or failed

  std::vector<task_promise<address>> default_users; ///< wait for the first address's record
  std::vector<task_promise<nothing>> key_users;     ///< wait for the next scan
  bool scanning_keys = false, has_started = false;
  bool keys_scanned = false; ///< a scan of this run has looked a whole gap ahead

  std::map<address, std::string> awaiting; ///< their first funds: the record that orders them
  bool funding = false;                    ///< a message to one of them is being made
  bool funds_rest = false;                 ///< until the next tick: the last one failed
  std::string funds_problem;               ///< why
};

} // namespace weir
