// What becomes of chain messages that were made. One is called lost only when it cannot land any more: whoever hears
// that pays again.
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr unsigned ticks_to_push_again = 10;
/// A settled message is searched as often as the others for this many ticks, and then once a day.
constexpr unsigned ticks_of_frequent_search = 120;

} // namespace

bool wallet_service::is_held(const address& of) const {
  return std::any_of(open.begin(), open.end(),
                     [&](auto& m) { return m.second.message.from == of && !m.second.settled && !m.second.landed(); });
}

void wallet_service::on_tick(epoch) {
  const auto finalized = env().clock->finalized();
  std::erase_if(open, [&](auto& m) {
    const bool is_final = m.second.landed() && !m.second.pushing && m.second.message.landed_at <= finalized;
    if (is_final)
      report_outcome(item_of(m.first), {});
    return is_final;
  });
  funds_rest = false;
  fund_next();
  for (auto& [of, s] : senders) {
    s.settle_paused = false;
    if (!s.timed_out.empty())
      mark_sender(of);
  }
  for (auto& [id, m] : open)
    if (!m.pushing && is_due(m, finalized))
      mark(item_of(id));
}

/// One that has landed is looked for now and then: at once when the chain tells of a reorganisation. Of those from
/// before a start it is not known which are final until the chain says so.
bool wallet_service::is_due(pending& m, epoch finalized) {
  if (m.landed())
    return finalized != no_epoch && m.unheard++ % ticks_to_push_again == 0;
  if (!m.settled)
    return true;
  ++m.unheard;
  return m.unheard % (m.unheard <= ticks_of_frequent_search ? ticks_to_push_again : unsigned{epochs_per_day}) == 0;
}

void wallet_service::look_for_landed() {
  for (auto& [id, m] : open)
    if (m.landed() && !m.pushing)
      mark(item_of(id));
}

/// Whether a message that had landed lost its nonce again. Who would take that now would take its place for ever.
bool wallet_service::taken_back(const address& of, std::uint64_t next_nonce) {
  bool any = std::any_of(open.begin(), open.end(), [&](auto& m) {
    return m.second.landed() && m.second.message.from == of && m.second.message.nonce >= next_nonce;
  });
  if (any)
    look_for_landed();
  return any;
}

/// While this pass runs, only a tick can remove the message, and only if it has landed and is not being pushed.
task<nothing> wallet_service::follow_message(std::string id) {
  if (!chain || !open.contains(id) || open.at(id).pushing)
    co_return nothing{};
  const bool final = open.at(id).used_at != no_epoch && env().clock->finalized() > open.at(id).used_at;
  WEIR_AWAIT_RESULT(const auto receipt, ask(chain_time, chain, chain::search_message{open.at(id).message.cid}));
  if (!open.contains(id))
    co_return nothing{};
  auto& m = open.at(id);
  if (!receipt && fate_in(receipt.error()) == message_fate::unheard)
    co_return receipt.error();
  if (receipt && *receipt) {
    WEIR_AWAIT_CHECK(record_receipt(m, **receipt));
  } else if (!receipt && fate_in(receipt.error()) == message_fate::replaced) {
    WEIR_AWAIT_CHECK(m.landed() ? record_revert(m) : nonce_used(m, receipt.error(), final));
  } else if (!m.settled
             && (m.message.state == message_state::intended || m.used_at != no_epoch || m.landed()
                 || ++m.unheard % ticks_to_push_again == 0)) {
    // The pool may have dropped it, or never had it. The chain recognizes the same bytes.
    WEIR_AWAIT(const auto pushed, push(m, final));
    if (pushed.is_pooled)
      WEIR_AWAIT_CHECK(replace_if_stuck(m));
  }
  co_return nothing{};
}

/// A reorganisation can change the outcome. So a failure counts only when it is final, and after a success the address
/// continues while the message is watched until it is final.
task<nothing> wallet_service::record_receipt(pending& m, const message_receipt& receipt) {
  const bool has_succeeded = receipt.exit_code == 0;
  if (!has_succeeded && env().clock->finalized() < receipt.height) {
    if (m.landed())
      WEIR_AWAIT_CHECK(record_revert(m));
    co_return nothing{};
  }
  const auto id = m.message.id;
  WEIR_AWAIT_CHECK(commit_message(id, [&](const records::reader& state) { return mark_landed(state, id, receipt); }));
  if (!has_succeeded) {
    closed(id);
  } else if (open.contains(id)) {
    m.confirm_known();
    m.confirmations = 0;
    m.at_max_fee = false;
    m.message.state = message_state::landed;
    m.message.landed_at = receipt.height;
    unblock(m.message.from);
    fund_next();
  }
  co_return nothing{};
}

/// After an error the message stays open, and is pushed again until the chain says what became of it.
/// `final`: it was searched in vain when the use of its nonce was final.
task<wallet_service::push_outcome> wallet_service::push(pending& m, bool final) {
  const auto id = m.message.id;
  m.pushing = true;
  WEIR_AWAIT_RESULT(auto outcome, try_push(m, final));
  if (const auto at = open.find(id); at != open.end())
    at->second.pushing = false;
  co_return outcome;
}

task<wallet_service::push_outcome> wallet_service::try_push(pending& m, bool final) {
  WEIR_AWAIT_RESULT(const auto answer, ask(chain_time, chain, chain::push_message{m.message.signed_message}));
  if (answer)
    crash_point("message.pushed");
  const auto fate = answer ? message_fate::pooled : fate_in(answer.error());
  if (m.landed() && fate != message_fate::unheard && fate != message_fate::used)
    WEIR_AWAIT_CHECK(record_revert(m));
  push_outcome outcome;
  if (fate == message_fate::pooled) {
    m.confirm_known(); // whether or not that can be committed
    m.message.cid = signed_cid_of(m.message);
    const auto& id = m.message.id;
    WEIR_AWAIT_CHECK(commit_message(id, [&id](const records::reader& state) { return mark_sent(state, id); }));
    m.message.state = message_state::sent;
    ++m.confirmations;
    outcome.is_pooled = true;
    co_return outcome;
  }
  const auto& why = answer.error();
  if (!m.known || fate != message_fate::used) // that is the usual answer for a message that has landed
    spdlog::warn("message {} could not be pushed: {}", m.message.cid.text(), to_string(why));
  if (!m.known && fate != message_fate::unheard) {
    WEIR_AWAIT(outcome, after_first_refusal(m, why));
    co_return outcome;
  }
  m.known = m.known || why.code != errc::unreachable;
  if (fate != message_fate::used)
    co_return why;
  if (!m.landed()) // a chain node that lags or forgets does not find what is there
    WEIR_AWAIT_CHECK(nonce_used(m, why, final));
  co_return outcome;
}

/// A message that no chain node had before is lost when it is refused, unless the node has kept it: Lotus adds a
/// message to its pool before it broadcasts it, which may fail.
task<wallet_service::push_outcome> wallet_service::after_first_refusal(pending& m, const error& why) {
  push_outcome outcome;
  const bool has_lost_nonce = is_overtaken(fate_in(why));
  if (!has_lost_nonce) {
    WEIR_AWAIT_RESULT(const auto next, ask(chain_time, chain, chain::get_nonce{m.message.from}));
    m.known = !next || *next != m.message.nonce;
    if (m.known)
      co_return outcome;
  }
  const char* reason = has_lost_nonce ? "Another message from the same address used its nonce first: "
                                      : "The chain node rejected the message: ";
  WEIR_AWAIT_CHECK(record_loss(m.message.id, reason + why.message));
  outcome.refusal = why;
  co_return outcome;
}

/// Mostly by itself: it was executed a moment ago, and is found soon. A chain node that looks back a short way only
/// never finds it when it landed while this node was down; it stays `sent` then, is not pushed again, and the address
/// goes on.
task<nothing> wallet_service::nonce_used(pending& m, const error& why, bool final) {
  if (m.used_at == no_epoch)
    m.used_at = current_epoch();
  else if (final && fate_in(why) == message_fate::replaced)
    return record_loss(m.message.id, "Another message used its nonce: " + why.message);
  else if (final && !std::exchange(m.settled, true)) {
    m.unheard = 0;
    unblock(m.message.from);
    const auto& id = m.message.id;
    return commit_message(id, [id](const records::reader& state) { return mark_settled(state, id); });
  }
  return nothing{};
}

/// After a reorganisation the message holds its address again.
task<nothing> wallet_service::record_revert(pending& m) {
  m.message.state = message_state::intended;
  const auto& id = m.message.id;
  return commit_message(id, [id](const records::reader& state) { return mark_taken_back(state, id); });
}

/// The message stays open if the commit fails, because a restart would push it again.
task<nothing> wallet_service::record_loss(std::string id, std::string reason) {
  WEIR_AWAIT_CHECK(commit_message(id, [&](const records::reader& state) { return mark_lost(state, id, reason); }));
  closed(id);
  co_return nothing{};
}

/// Succeeds without a change if the message's record was erased with its owner.
task<nothing> wallet_service::commit_message(const std::string& id, build_transaction build) {
  return commit([id, build = std::move(build)](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(const auto found, state.find<chain_message>(id));
    if (!found)
      return transaction_builder{};
    return build(state);
  });
}

void wallet_service::closed(const std::string& id) {
  auto at = open.find(id);
  if (at == open.end())
    return;
  auto m = std::move(at->second.message);
  open.erase(at);
  unblock(m.from);
  if (m.purpose == first_funds) {
    look_at_funds(id);
    funds_rest = awaiting.contains(m.to); // it failed
  }
  fund_next();
}

void wallet_service::unblock(const address& of) {
  senders[of].waits = false;
  mark_sender(of);
}

} // namespace weir
