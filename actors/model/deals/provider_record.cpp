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

bool provider_says(const deal& d, std::string_view words) {
  return d.problem.message.find(words) != std::string::npos; // wording of Boost and Curio
}

/// Boost refuses such a deal. Curio fails it after the download, in the words that it also has for its own delays.
bool refuses_start_delay(const deal& d, epoch now) {
  return provider_says(d, "cannot seal a sector before") || provider_says(d, "start epoch is too far in the future")
         || (provider_says(d, "must be proven on chain by") && now - d.created_at < d.start - now);
}

bool could_not_download(const deal& d) {
  return d.state == deal_state::failed && d.bytes_served == 0
         && (provider_says(d, "data-transfer failed") || provider_says(d, "failed to start data transfer"));
}

/// The URL is taken to be wrong, unless another provider has got the piece for a deal that is no older.
bool had_wrong_url(const deal& ended, const std::vector<deal>& deals) {
  return could_not_download(ended) && std::ranges::none_of(deals, [&ended](const deal& d) {
           return d.provider != ended.provider && !d.is_warm() && d.created_at >= ended.created_at
                  && (d.bytes_served > 0 || d.id != deal_id{});
         });
}

/// A deal that this node had given up was published after all, and has taken the escrow of its successor.
bool was_displaced(const deal& ended, const std::vector<deal>& deals) {
  const auto was_revived = [&ended](const deal& d) {
    const auto in_state = [&d](deal_state s) {
      return std::ranges::find(d.life, static_cast<std::uint8_t>(s), &moment::state);
    };
    const auto given_up = std::min(in_state(deal_state::failed), in_state(deal_state::rejected));
    const auto published = in_state(deal_state::published);
    return given_up < published && published != d.life.end() && published->at >= ended.created_at;
  };
  return ended.state == deal_state::failed && ended.id == deal_id{} && std::ranges::any_of(deals, was_revived);
}

/// A deal belongs to the last incident if it was made before that was known, and has ended in its wake.
bool is_same_incident(const provider& p, const deal& ended, epoch now) {
  return p.incident_at != no_epoch && ended.created_at <= p.incident_at
         && now <= std::max(ended.start, p.incident_at) + epochs_per_day;
}

/// Keeps the provider from being asked again at once, without counting a failure.
void pause_provider(provider& p, const problem& why, epoch until, epoch now) {
  p.problem = why;
  p.deals_failed = recent_failures(p, now);
  p.avoid_until = std::max(p.avoid_until, until);
}

void count_failure(provider& p, const deal& failed, epoch now) {
  p.deals_failed = recent_failures(p, now);
  if (p.deals_failed == 0 || !is_same_incident(p, failed, now)) {
    ++p.deals_failed;
    p.incident_at = now;
  }
}

/// Each failure starts the ban again, so that the deal's replacement goes elsewhere. Only a new incident doubles it.
void blame(provider& p, const deal& ended, const deal_policy& policy, epoch now) {
  if (asks_to_wait(ended.problem.message))
    return pause_provider(p, ended.problem, now + policy.avoid_busy, now);
  p.problem = ended.problem;
  count_failure(p, ended, now);
  p.avoid_until = now + avoid_time(p.deals_failed, policy);
  p.refused_at = now;
}

/// Doubles with each failed attempt at this piece, up to the shortest ban.
epoch_delta pause_for_own_cause(const deal& ended, const std::vector<deal>& deals, const deal_policy& policy) {
  auto pause = policy.avoid_busy;
  for (const auto& d : deals)
    if (d.provider == ended.provider && d.uuid != ended.uuid && !is_good(d.state))
      pause = std::min(pause * 2, policy.avoid_first);
  return pause;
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
    p.refused_at = no_epoch;
    p.avoid_until = std::min(p.avoid_until, now); // it says since when it has done well
  });
}

status blame_provider(const records::reader& state, const deal& before, const deal& ended, const deal_policy& policy,
                      epoch now, transaction_builder& t) {
  WEIR_TRY(bool our_outage, cluster::was_interrupted(state, before));
  if (our_outage && ended.state == deal_state::failed)
    return {};
  WEIR_TRY(const auto deals, deals_of_piece(state, ended.piece));
  if (was_displaced(ended, deals))
    return {};
  const bool is_own_cause = refuses_start_delay(ended, now) || had_wrong_url(ended, deals);
  WEIR_TRY(bool raised, raised_its_price(state, ended));
  bool at_fault = is_at_fault(before, ended, policy);
  return change_provider(state, ended.provider, t, [&](provider& p) {
    if (raised)
      ask_anew(p, now);
    else if (!is_own_cause)
      at_fault ? blame(p, ended, policy, now) : note_refusal(p, now);
    else if (at_fault)
      pause_provider(p, ended.problem, now + pause_for_own_cause(ended, deals, policy), now);
  });
}

void count_lost_copy(provider& holder, const deal& lost, epoch now) {
  count_failure(holder, lost, now);
  holder.avoid_until = std::max(holder.avoid_until, now); // no ban, but failures fade from this epoch on
}

status count_lost_copy(const records::reader& state, const deal& lost, epoch now, transaction_builder& t) {
  return change_provider(state, lost.provider, t, [&](provider& holder) { count_lost_copy(holder, lost, now); });
}

std::string remedy_for(const deal& ended, epoch now) {
  if (refuses_start_delay(ended, now))
    return ended.content.value.empty() ? " (The provider does not accept this node's --start-delay.)"
                                       : " (The provider does not accept the deal's start delay.)";
  if (could_not_download(ended) && !ended.transfer_token.empty())
    return " (It has downloaded nothing from this node. Check --public-url with `weir doctor`.)";
  return {};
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
  if (!offers_the_same(old, after) || (old.lacks_http_retrieval && !after.lacks_http_retrieval))
    t.say(old.reachable && !known.reachable ? event_kind::provider_lost : event_kind::provider_changed, text, {},
          {fact("price", known.price), fact("reachable", known.reachable), fact("message", known.problem.message)});
  return t;
}

} // namespace weir
