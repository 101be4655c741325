#include "actors/model/deals/provider_record.hpp"

#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/provider_rules.hpp"
#include "actors/model/replicas/transfer_claims.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir {

using records::fact;

namespace {

/// `change` of the provider's own counts; nothing when it is not known.
template <class Change>
status change_provider(const records::reader& state, const address& id, transaction_builder& t, Change change) {
  WEIR_TRY(auto found, state.find<provider>(id));
  if (!found)
    return {};
  auto after = found->value;
  change(after);
  t.update(*found, after);
  return {};
}

/// A provider that refuses the terms of one content, or had less time for them than usual, is none to avoid for the
/// others: only the round that the deal belongs to does not ask it again.
bool is_at_fault(const deal& before, const deal& ended, const deal_policy& policy) {
  if (ended.content.value.empty() || asks_to_wait(ended.problem.message))
    return true;
  bool taken = before.state != deal_state::intended;
  bool hurried = taken && ended.state == deal_state::failed && ended.start - ended.created_at < policy.start_delay;
  return ended.state != deal_state::rejected && !hurried;
}

/// In the words of Boost and Curio. Curio reports a price or size outside of its ask as a failure of its filters.
bool wants_higher_price(const deal& d) {
  // wording of Boost and Curio
  auto says = [&](std::string_view words) { return d.problem.message.find(words) != std::string::npos; };
  return d.state == deal_state::rejected && (says("asking price") || says("failed to apply filters"));
}

/// It raised its price since it was asked for it. One that named the refused price anew is at fault.
result<bool> raised_its_price(const records::reader& state, const deal& refused) {
  if (!wants_higher_price(refused))
    return false;
  WEIR_TRY(auto deals, deals_of_piece(state, refused.piece));
  return std::none_of(deals.begin(), deals.end(), [&](const deal& d) {
    return d.uuid != refused.uuid && d.provider == refused.provider && d.price_per_epoch == refused.price_per_epoch
           && wants_higher_price(d);
  });
}

/// Nobody proposes at the old price until the selector has asked for the new one, with the next tick.
void ask_anew(provider& p, epoch now) {
  p.ask_expiry = now;
  p.asked_at = no_epoch;
}

void blame(provider& p, const problem& why, const deal_policy& policy, epoch now) {
  p.problem = why;
  p.deals_failed = recent_failures(p, now);
  if (asks_to_wait(why.message)) {
    p.avoid_until = now + policy.avoid_busy;
    return;
  }
  ++p.deals_failed;
  p.avoid_until = now + avoid_time(p.deals_failed, policy);
}

/// It counts for how reliable the provider looks, but once: terms that one content asks for again and again make it no
/// worse. Nobody avoids it for that.
void note_refusal(provider& p, epoch now) {
  p.deals_failed = std::max<std::uint64_t>(recent_failures(p, now), 1);
  p.avoid_until = std::max(p.avoid_until, now);
}

} // namespace

status credit_provider(const records::reader& state, const address& id, epoch now, transaction_builder& t) {
  return change_provider(state, id, t, [now](provider& p) {
    ++p.deals_made;
    p.avoid_until = std::min(p.avoid_until, now); // it says since when it has done well
  });
}

status blame_provider(const records::reader& state, const deal& before, const deal& ended, const deal_policy& policy,
                      epoch now, transaction_builder& t) {
  WEIR_TRY(bool our_outage, cluster::was_interrupted(state, before));
  if (our_outage && ended.state == deal_state::failed)
    return {};
  WEIR_TRY(bool raised, raised_its_price(state, ended));
  bool at_fault = is_at_fault(before, ended, policy);
  return change_provider(state, ended.provider, t, [&](provider& p) {
    if (raised)
      ask_anew(p, now);
    else
      at_fault ? blame(p, ended.problem, policy, now) : note_refusal(p, now);
  });
}

result<transaction_builder> note_provider(const records::reader& state, const provider& known, epoch now) {
  transaction_builder t;
  WEIR_TRY(auto before, state.find<provider>(known.id));
  auto text = filecoin::to_text(known.id);
  if (!before) {
    t.create(known);
    t.say(event_kind::provider_seen, text, {}, {fact("price", known.price), fact("reachable", known.reachable)});
    return t;
  }
  auto& old = before->value;
  auto after = learned_of(old, known, now);
  if (!is_worth_keeping(old, after, now))
    return t;
  t.update(*before, after);
  if (!offers_the_same(old, after))
    t.say(old.reachable && !known.reachable ? event_kind::provider_lost : event_kind::provider_changed, text, {},
          {fact("price", known.price), fact("reachable", known.reachable), fact("message", known.problem.message)});
  return t;
}

} // namespace weir
