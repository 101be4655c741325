#include "actors/filecoin/wallet/message_tracker.hpp"

#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr unsigned ticks_to_push_again = 10;
/// A settled message is searched as often as the others for this many ticks, and then once a day.
constexpr unsigned ticks_of_frequent_search = 120;

/// A message that the pool confirmed this often is replaced even if the estimate has not risen: a chain node caps its
/// estimates at its own limit, which may be below ours.
constexpr unsigned confirmations_until_forced = 13; // one every ten epochs: an hour

/// Lotus's default for replace-by-fee: a quarter more, plus one.
token_amount outbid(const token_amount& old) {
  return old + old.divided_by(4) + token_amount{1};
}

} // namespace

chain_call within_max_fee(chain_call call, const token_amount& max_fee) {
  auto limit = max_fee.divided_by(static_cast<std::uint64_t>(std::max<std::int64_t>(call.gas_limit, 1)));
  call.gas_fee_cap = std::min(call.gas_fee_cap, limit);
  call.gas_premium = std::min(call.gas_premium, call.gas_fee_cap);
  return call;
}

void message_tracker::resume(const chain_message& m) {
  open_.try_emplace(m.id, pending{.message = m, .settled = is_settled_message(m)});
}

task<message_tracker::push_outcome> message_tracker::push_new(const chain_message& m) {
  auto& entry = open_[m.id];
  entry.message = m;
  entry.known = false;
  WEIR_AWAIT_RESULT(auto pushed, push(entry, false));
  host_.report_outcome(item_of(m.id), to_status(pushed));
  co_return pushed;
}

bool message_tracker::is_blocked(const address& sender) const {
  return std::any_of(open_.begin(), open_.end(),
                     [&](auto& m) { return m.second.message.from == sender && m.second.in_flight(); });
}

bool message_tracker::is_funding(const address& recipient) const {
  return std::any_of(open_.begin(), open_.end(), [&](auto& m) {
    return m.second.message.purpose == first_funds && m.second.message.to == recipient && m.second.in_flight();
  });
}

token_amount message_tracker::pending_withdrawals(const address& wallet) const {
  token_amount sum;
  for (auto& [id, m] : open_)
    if (m.message.from == wallet && m.in_flight())
      sum = sum + withdrawn_by(m.message);
  return sum;
}

bool message_tracker::detect_revert(const address& sender, std::uint64_t next_nonce) {
  bool any = std::any_of(open_.begin(), open_.end(), [&](auto& m) {
    return m.second.landed() && m.second.message.from == sender && m.second.message.nonce >= next_nonce;
  });
  if (any)
    recheck_landed();
  return any;
}

task<nothing> message_tracker::reconcile(const std::string& key) {
  const auto id = key.substr(item_prefix.size());
  WEIR_AWAIT_RESULT(const auto outcome, follow_message(id));
  host_.report_outcome(key, open_.contains(id) ? to_status(outcome) : status{});
  co_return nothing{};
}

void message_tracker::drop_final(epoch finalized) {
  std::erase_if(open_, [&](auto& m) {
    const bool is_final = m.second.landed() && !m.second.pushing && m.second.message.landed_at <= finalized;
    if (is_final)
      host_.report_outcome(item_of(m.first), {});
    return is_final;
  });
}

void message_tracker::mark_due(epoch finalized) {
  for (auto& [id, m] : open_)
    if (!m.pushing && is_due(m, finalized))
      host_.mark(item_of(id));
}

/// A landed message is searched for every few ticks, and at once after a reorganisation. After a start it is not known
/// which messages are final until the chain reports a finalized epoch.
bool message_tracker::is_due(pending& m, epoch finalized) {
  if (m.landed())
    return finalized != no_epoch && m.idle_ticks++ % ticks_to_push_again == 0;
  if (!m.settled)
    return true;
  const auto ticks = ++m.idle_ticks;
  return ticks % (ticks <= ticks_of_frequent_search ? ticks_to_push_again : unsigned{epochs_per_day}) == 0;
}

void message_tracker::recheck_landed() {
  for (auto& [id, m] : open_)
    if (m.landed() && !m.pushing)
      host_.mark(item_of(id));
}

/// The finalized state is read, because a machine that is often switched off may never run until the finality of what
/// it has seen itself.
task<bool> message_tracker::is_nonce_used_for_good(std::string id) {
  constexpr epoch_delta reading_interval = 30;
  auto& m = open_.at(id);
  const auto now = host_.current_epoch();
  if (m.used_at == no_epoch || m.is_nonce_final || host_.env().clock->finalized() > m.used_at)
    co_return m.used_at != no_epoch;
  if (m.final_nonce_read_at != no_epoch && now - m.final_nonce_read_at < reading_interval)
    co_return false;
  m.final_nonce_read_at = now;
  const chain::get_nonce request{m.message.from, true};
  WEIR_AWAIT_RESULT(const auto next, chain_.ask(request));
  const auto still = open_.find(id);
  if (still == open_.end())
    co_return false;
  still->second.is_nonce_final = next && *next > still->second.message.nonce;
  co_return still->second.is_nonce_final;
}

/// While this pass runs, only a tick can remove the message, and only if it has landed and is not being pushed.
task<nothing> message_tracker::follow_message(std::string id) {
  if (!chain_ || !open_.contains(id) || open_.at(id).pushing)
    co_return nothing{};
  WEIR_AWAIT(const bool final, is_nonce_used_for_good(id));
  if (!open_.contains(id))
    co_return nothing{};
  WEIR_AWAIT_RESULT(const auto receipt, chain_.ask(chain::search_message{open_.at(id).message.cid}));
  if (!open_.contains(id))
    co_return nothing{};
  auto& m = open_.at(id);
  if (!receipt && fate_in(receipt.error()) == message_fate::unheard)
    co_return receipt.error();
  if (receipt && *receipt) {
    WEIR_AWAIT_CHECK(record_receipt(m, **receipt));
  } else if (!receipt && fate_in(receipt.error()) == message_fate::replaced) {
    WEIR_AWAIT_CHECK(m.landed() ? record_revert(m) : nonce_used(m, receipt.error(), final));
  } else if (!m.settled
             && (m.message.state == message_state::intended || m.used_at != no_epoch || m.landed()
                 || ++m.idle_ticks % ticks_to_push_again == 0)) {
    // The pool may have dropped it, or never had it. The chain recognizes the same bytes.
    WEIR_AWAIT(const auto pushed, push(m, final));
    if (pushed.is_pooled)
      WEIR_AWAIT_CHECK(replace_if_stuck(m));
  }
  co_return nothing{};
}

/// A reorganisation can change the outcome. So a failure counts only when it is final, and after a success the address
/// continues while the message is watched until it is final.
task<nothing> message_tracker::record_receipt(pending& m, const message_receipt& receipt) {
  const bool has_succeeded = receipt.exit_code == 0;
  if (!has_succeeded && host_.env().clock->finalized() < receipt.height) {
    if (m.landed())
      WEIR_AWAIT_CHECK(record_revert(m));
    co_return nothing{};
  }
  const auto id = m.message.id;
  WEIR_AWAIT_CHECK(commit_message(id, [&](const records::reader& state) { return mark_landed(state, id, receipt); }));
  if (!has_succeeded) {
    close_failed(id);
  } else if (open_.contains(id)) {
    m.confirm_known();
    m.confirmations = 0;
    m.at_max_fee = false;
    m.message.state = message_state::landed;
    m.message.landed_at = receipt.height;
    notify_.on_unblocked(m.message.from);
    notify_.on_landed();
  }
  co_return nothing{};
}

/// After an error the message stays open, and is pushed again until the chain reports its outcome.
/// `final`: a search did not find it when the use of its nonce was final.
task<message_tracker::push_outcome> message_tracker::push(pending& m, bool final) {
  const auto id = m.message.id;
  m.pushing = true;
  WEIR_AWAIT_RESULT(auto outcome, try_push(m, final));
  if (const auto at = open_.find(id); at != open_.end())
    at->second.pushing = false;
  co_return outcome;
}

task<message_tracker::push_outcome> message_tracker::try_push(pending& m, bool final) {
  WEIR_AWAIT_RESULT(const auto answer, chain_.ask(chain::push_message{m.message.signed_message}));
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
  if (!m.landed()) // a chain node that lags or forgets may not find a landed message
    WEIR_AWAIT_CHECK(nonce_used(m, why, final));
  co_return outcome;
}

/// A message that no chain node had before is lost when it is refused, unless the node has kept it: Lotus adds a
/// message to its pool before it broadcasts it, which may fail.
task<message_tracker::push_outcome> message_tracker::after_first_refusal(pending& m, const error& why) {
  push_outcome outcome;
  const bool has_lost_nonce = is_overtaken(fate_in(why));
  if (!has_lost_nonce) {
    WEIR_AWAIT_RESULT(const auto next, chain_.ask(chain::get_nonce{m.message.from}));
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

/// Handles a used nonce. Usually the message itself was just executed, and is found soon. A chain node with a short
/// lookback never finds one that landed while this node was down. That message stays `sent`, is not pushed again, and
/// no longer blocks its address.
task<nothing> message_tracker::nonce_used(pending& m, const error& why, bool final) {
  if (m.used_at == no_epoch)
    m.used_at = host_.current_epoch();
  else if (final && fate_in(why) == message_fate::replaced)
    return record_loss(m.message.id, "Another message used its nonce: " + why.message);
  else if (final && !std::exchange(m.settled, true)) {
    m.idle_ticks = 0;
    notify_.on_unblocked(m.message.from);
    const auto& id = m.message.id;
    return commit_message(id, [id](const records::reader& state) { return mark_settled(state, id); });
  }
  return nothing{};
}

/// Called when the chain node has confirmed that the message is in its pool. From the second time on it is stuck.
task<nothing> message_tracker::replace_if_stuck(pending& m) {
  if (m.confirmations < 2)
    co_return nothing{};
  WEIR_CO_TRY(const auto sent, filecoin::decode_signed_message(m.message.signed_message));
  const auto& old = sent.msg;
  const chain_call unpriced{old.from, old.to, old.value, old.nonce, old.method, old.params, old.gas_limit, {}, {}};
  WEIR_AWAIT(auto estimate, chain_.ask(chain::estimate_gas{unpriced}));
  bool underpriced = estimate.gas_premium > old.gas_premium || estimate.gas_fee_cap > old.gas_fee_cap;
  if (!underpriced && m.confirmations < confirmations_until_forced)
    co_return nothing{};
  estimate.gas_limit = old.gas_limit;
  estimate.gas_premium = std::max(estimate.gas_premium, outbid(old.gas_premium));
  estimate.gas_fee_cap = std::max({estimate.gas_fee_cap, outbid(old.gas_fee_cap), estimate.gas_premium});
  auto call = within_max_fee(std::move(estimate), max_fee_);
  if (call.gas_fee_cap <= old.gas_fee_cap || call.gas_premium < outbid(old.gas_premium)) {
    if (!std::exchange(m.at_max_fee, true))
      spdlog::warn("message {} is stuck, and a higher fee would exceed --max-fee ({}). It waits until gas is cheaper "
                   "or the limit is raised",
                   m.message.cid.text(), max_fee_.fil());
    co_return nothing{};
  }
  WEIR_AWAIT(const auto made, signer_.sign_message(message_of(call)));
  const auto replacement = filecoin::encode(made);
  WEIR_AWAIT_CHECK(
      host_.commit([&](const records::reader& state) { return mark_replaced(state, m.message.id, replacement); }));
  m.message.signed_message = replacement;
  m.confirmations = 0;
  WEIR_AWAIT_CHECK(push(m, false));
  co_return nothing{};
}

/// After a reorganisation the message blocks its address again.
task<nothing> message_tracker::record_revert(pending& m) {
  m.message.state = message_state::intended;
  const auto& id = m.message.id;
  return commit_message(id, [id](const records::reader& state) { return mark_taken_back(state, id); });
}

/// The message stays open if the commit fails, because a restart would push it again.
task<nothing> message_tracker::record_loss(std::string id, std::string reason) {
  WEIR_AWAIT_CHECK(commit_message(id, [&](const records::reader& state) { return mark_lost(state, id, reason); }));
  close_failed(id);
  co_return nothing{};
}

/// Succeeds without a change if the message's record was erased with its owner.
task<nothing> message_tracker::commit_message(const std::string& id, build_transaction build) {
  return host_.commit([id, build = std::move(build)](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(const auto found, state.find<chain_message>(id));
    if (!found)
      return transaction_builder{};
    return build(state);
  });
}

void message_tracker::close_failed(const std::string& id) {
  auto at = open_.find(id);
  if (at == open_.end())
    return;
  auto m = std::move(at->second.message);
  open_.erase(at);
  notify_.on_unblocked(m.from);
  notify_.on_failed(m);
}

} // namespace weir
