#include "actors/wallet/wallet.hpp"

#include "actors/model/deals/plan.hpp"
#include "actors/wallet/wallet_state.hpp"

namespace weir {

std::vector<event_kind> wallet_service::kinds() {
  using enum event_kind;
  return {deal_intended, deal_proposed, deal_published, deal_activated, deal_active,      deal_rejected,  deal_failed,
          deal_slashed,  deal_expired,  deal_reverted,  chain_reorg,    instance_created, deal_unresolved};
}

wallet_service::wallet_service(std::shared_ptr<filecoin::keystore> keys, chain_actor chain, wallet_options options)
    : service{{.events = kinds(), .parallel = max_open_requests}}, keys{std::move(keys)}, chain{std::move(chain)},
      options{std::move(options)} {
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
  if (!std::exchange(has_started, true)) // later, a key without a record may be one that is being created
    for (const auto& addr : keys->list().value_or({}))
      run_detached("recovered keys", record_key(addr, "recovered"));
  auto deals = state.each<deal>([this](const stored<deal>& x) { look_at(x.value); });
  WEIR_TRY(const auto messages, open_messages(state, env().clock->finalized()));
  for (const auto& m : messages)
    if (waits_for_signature(m))
      awaiting[m.to] = m.id;
    else
      open.try_emplace(m.id, pending{.message = m, .settled = is_settled_message(m)});
  return deals;
}

void wallet_service::on_event(const event& e) {
  if (e.kind == event_kind::chain_reorg)
    return look_for_landed();
  if (e.kind != event_kind::instance_created)
    return look_at_deal(deal_uuid{e.subject});
  look_at_funds(e.subject);
  fund_next();
}

task<nothing> wallet_service::reconcile(const std::string& key) {
  if (key.starts_with(message_prefix)) {
    const auto id = key.substr(message_prefix.size());
    WEIR_AWAIT_RESULT(const auto outcome, follow_message(id));
    report_outcome(key, open.contains(id) ? to_status(outcome) : status{});
  } else if (sender_items.contains(key)) {
    WEIR_AWAIT_CHECK(run_next_job(sender_items.at(key)));
  }
  co_return nothing{};
}

status wallet_service::require_chain() const {
  if (!chain)
    return fail(errc::no_network, "No chain is configured. Start the node with --devnet or --chain URL.");
  return {};
}

std::shared_ptr<service> make_wallet(std::shared_ptr<filecoin::keystore> keys, chain_actor chain,
                                     wallet_options options) {
  return std::make_shared<wallet_service>(std::move(keys), std::move(chain), std::move(options));
}

} // namespace weir
