// The wallet's service (see wallet.hpp). It owns the parts of the wallet, and routes requests, events and passes to
// them.
//
// One item creates the seed, and the others are of two kinds. The pass of an address runs its next job: a settlement,
// an escrow request or a payment. So an address runs one job at a time, and addresses do not wait for each other. The
// pass of an open message searches for it on the chain, and pushes or replaces it. Ticks retry what fails.
#include "actors/filecoin/wallet/balance_reader.hpp"
#include "actors/filecoin/wallet/datacap_checker.hpp"
#include "actors/filecoin/wallet/escrow_manager.hpp"
#include "actors/filecoin/wallet/seed_manager.hpp"
#include "actors/filecoin/wallet/wallet.hpp"
#include "actors/model/deals/secret_text.hpp"
#include "actors/model/encryption/seed_words.hpp"
#include "storage/ethereum/transaction.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

namespace {

constexpr const char* seed_item = "seed";

class wallet_service final : public service {
public:
  wallet_service(std::shared_ptr<filecoin::keystore> keys, chain_actor chain, wallet_options options);

private:
  static std::vector<event_kind> kinds();
  status start(const records::reader& state) override;
  void on_event(const event& e) override;
  void on_tick(epoch head) override;
  task<nothing> reconcile(const std::string& key) override;

  schedule_address scheduler();
  message_tracker::listener message_listener();
  void mark_sender(const address& sender);
  task<nothing> run_next_job(address sender);

  task<address> get_default(const request_context&, const get_default_address&) { return addresses_.ensure_default(); }
  task<wallet_address> set_default(const request_context&, const set_default_address& q) {
    return addresses_.set_default(q);
  }
  task<wallet_address> create(const request_context&, const create_node_address& q) { return addresses_.create(q); }
  task<wallet_address> create_for(const request_context&, const create_address& q) {
    return addresses_.create_for_instance(q);
  }
  task<wallet_address> import_address(const request_context&, const import_key& q) {
    return addresses_.import_address(q);
  }
  task<bytes> sign_bytes(const request_context&, const signature_request& q) {
    return signer_.sign(q.signer, q.message);
  }
  task<std::vector<wallet_balance>> balances(const request_context&, const list_balances& q) {
    return balances_.list(q);
  }
  task<seed_answer> seed(const request_context&, const show_seed& q) { return seed_.show(q); }
  task<restored_seed> restore(const request_context&, const restore_seed& q) { return seed_.restore(q); }
  task<nothing> want_escrow(const request_context&, const escrow_need& q) { return escrow_.request(q); }
  task<nothing> want_datacap(const request_context&, const datacap_need& q) { return datacap_.check(q); }
  task<exported_key> export_secret(const request_context&, const export_key& q);
  task<cid> transfer(const request_context&, const send_once& q);
  task<cid> add_escrow(const request_context&, const escrow_once& q);
  task<cid> withdraw(const request_context&, const withdraw_escrow& q);
  task<cid> call(const request_context&, const call_contract& q);

  // Each part refers only to the service frame and to the parts above it, and reaches the others through callbacks.
  std::shared_ptr<filecoin::keystore> keys_;
  wallet_chain chain_;
  wallet_options options_;
  wallet_signer signer_{*this, chain_, keys_};
  address_book addresses_{*this, chain_, keys_, signer_};
  seed_manager seed_{*this, chain_, keys_, addresses_};
  balance_reader balances_{*this, chain_};
  message_tracker tracker_{*this, chain_, signer_, options_.max_fee, message_listener()};
  message_sender sender_{*this, chain_, signer_, tracker_, options_.max_fee};
  deal_settler settler_{*this, chain_, tracker_, sender_, scheduler()};
  deal_reservations reservations_{*this, [this](const deal& x) { settler_.on_deal(x); }};
  datacap_checker datacap_{chain_, reservations_};
  payment_queue payments_{*this, chain_, sender_, reservations_, scheduler()};
  low_funds_reporter low_funds_{*this};
  instance_funder funder_{*this, chain_, addresses_, tracker_, payments_, low_funds_};
  escrow_manager escrow_{chain_,   options_, tracker_,   sender_,    reservations_,
                         settler_, funder_,  low_funds_, scheduler()};
  std::map<std::string, address> sender_items_; ///< by the key of the item
};

std::vector<event_kind> wallet_service::kinds() {
  using enum event_kind;
  return {deal_intended, deal_proposed,    deal_published,  deal_activated, deal_active,
          deal_rejected, deal_failed,      deal_slashed,    deal_expired,   deal_reverted,
          chain_reorg,   instance_created, deal_unresolved, archive_changed};
}

wallet_service::wallet_service(std::shared_ptr<filecoin::keystore> keys, chain_actor chain, wallet_options options)
    : service{{.events = kinds(), .parallel = max_open_requests}}, keys_{std::move(keys)},
      chain_{*this, std::move(chain)}, options_{std::move(options)} {
  serve(&wallet_service::get_default);
  serve(&wallet_service::set_default);
  serve(&wallet_service::create);
  serve(&wallet_service::create_for);
  serve(&wallet_service::import_address);
  serve(&wallet_service::export_secret);
  serve(&wallet_service::sign_bytes);
  serve(&wallet_service::balances);
  serve(&wallet_service::seed);
  serve(&wallet_service::restore);
  serve(&wallet_service::want_escrow);
  serve(&wallet_service::want_datacap);
  serve(&wallet_service::transfer);
  serve(&wallet_service::add_escrow);
  serve(&wallet_service::withdraw);
  serve(&wallet_service::call);
}

status wallet_service::start(const records::reader& state) {
  addresses_.recover_keys();
  std::ignore = seed_.create_if_needed(); // before the first request; the pass reports a failure and retries
  mark(seed_item);
  auto deals = state.each<deal>([this](const stored<deal>& x) { reservations_.update(x.value); });
  WEIR_TRY(const auto messages, open_messages(state, env().clock->finalized()));
  for (const auto& m : messages)
    if (waits_for_signature(m))
      funder_.resume(m);
    else
      tracker_.resume(m);
  return deals;
}

void wallet_service::on_event(const event& e) {
  if (e.kind == event_kind::chain_reorg)
    tracker_.recheck_landed();
  else if (e.kind == event_kind::instance_created)
    funder_.on_instance_created(e.subject);
  else if (e.kind != event_kind::archive_changed)
    reservations_.refresh(deal_uuid{e.subject});
  else if (e.subject != new_seed_subject) // its own announcement would cause the next one
    mark(seed_item);
}

void wallet_service::on_tick(epoch) {
  const auto finalized = env().clock->finalized();
  tracker_.drop_final(finalized);
  funder_.on_tick();
  settler_.on_tick();
  tracker_.mark_due(finalized);
}

task<nothing> wallet_service::reconcile(const std::string& key) {
  if (key == seed_item) {
    WEIR_CHECK(seed_.create_if_needed());
    return seed_.announce();
  }
  if (message_tracker::is_item(key))
    return tracker_.reconcile(key);
  if (sender_items_.contains(key))
    return run_next_job(sender_items_.at(key));
  return nothing{};
}

schedule_address wallet_service::scheduler() {
  return [this](const address& sender) { mark_sender(sender); };
}

message_tracker::listener wallet_service::message_listener() {
  const auto unblock = [this](const address& sender) {
    escrow_.on_unblocked(sender);
    mark_sender(sender);
  };
  return {.on_unblocked = unblock,
          .on_landed = [this] { funder_.fund_next(); },
          .on_failed = [this](const chain_message& m) { funder_.on_message_failed(m); }};
}

void wallet_service::mark_sender(const address& sender) {
  mark(sender_items_.try_emplace(filecoin::to_text(sender), sender).first->first);
}

/// A settlement goes first, because it may free the escrow that a request lacks. Escrow requests follow, because deals
/// wait for them. A payment waits until the previous message is known to have landed or failed.
task<nothing> wallet_service::run_next_job(address sender) {
  if (settler_.can_settle(sender))
    WEIR_AWAIT_CHECK(settler_.settle(sender));
  else if (escrow_.can_serve(sender))
    WEIR_AWAIT_CHECK(escrow_.serve_next(sender));
  else if (payments_.has_orders(sender) && !tracker_.is_blocked(sender))
    WEIR_AWAIT_CHECK(payments_.serve_next(sender));
  else
    co_return nothing{};
  mark_sender(sender);
  co_return nothing{};
}

task<exported_key> wallet_service::export_secret(const request_context&, const export_key& q) {
  WEIR_TRY(auto key, keys_->load(q.addr));
  return exported_key{secret_text(key)};
}

task<cid> wallet_service::transfer(const request_context&, const send_once& q) {
  auto from = q.what.from;
  if (from.empty()) {
    WEIR_TRY(const auto own, addresses_.find_default());
    from = own.addr;
  }
  // An Ethereum account can sign only this method, even for a plain transfer.
  const std::uint64_t method = from.kind() == address::protocol::delegated ? ethereum::invoke_contract_method : 0;
  return payments_.pay({q.what.purpose, from, q.what.to, q.what.amount, method, {}, q.id});
}

task<cid> wallet_service::add_escrow(const request_context&, const escrow_once& q) {
  if (q.what.amount.zero() || q.what.amount.negative())
    return fail(errc::invalid_argument, "The amount must be greater than zero.", q.what.amount.decimal());
  auto what = escrow_order(q.what.wallet, q.what.amount);
  what.id = q.id;
  return payments_.pay(std::move(what));
}

task<cid> wallet_service::withdraw(const request_context&, const withdraw_escrow& q) {
  if (q.amount && (q.amount->zero() || q.amount->negative()))
    return fail(errc::invalid_argument, "The amount must be greater than zero.", q.amount->decimal());
  auto what = withdrawal_order(q.wallet, q.amount);
  what.id = q.id;
  return payments_.pay(std::move(what));
}

task<cid> wallet_service::call(const request_context&, const call_contract& q) {
  return payments_.pay(
      {q.purpose, q.from, q.to, {}, ethereum::invoke_contract_method, ethereum::invoke_params(q.data), q.id});
}

} // namespace

std::shared_ptr<service> make_wallet(std::shared_ptr<filecoin::keystore> keys, chain_actor chain,
                                     wallet_options options) {
  return std::make_shared<wallet_service>(std::move(keys), std::move(chain), std::move(options));
}

} // namespace weir
