// Planning of the deal maker: from a piece to committed intents.
#include "actors/cluster/consensus/consensus_records.hpp"
#include "actors/deals/maker/maker_state.hpp"
#include "actors/deals/records/needs.hpp"
#include "actors/providers/selection/select.hpp"
#include "actors/support/service/directory.hpp"
#include "actors/warm/records/copies.hpp"
#include "messages/actors/wallets.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/support/crash_point.hpp"

#include <caf/actor_cast.hpp>

namespace weir {

namespace {

constexpr std::chrono::seconds ask_time{120};
constexpr std::chrono::minutes escrow_time{60};
constexpr epoch_delta retry_soon = 10;
constexpr epoch_delta retry_late = 120;

/// What a provider answered to one of these deals is told to who wanted them, and to nobody else.
void add_own_words(selection_answer& answer, const std::vector<deal>& deals) {
  for (auto& r : answer.rejections) {
    const deal* last = nullptr;
    for (auto& d : deals)
      if (d.provider == r.provider && d.problem.any() && (!last || d.created > last->created))
        last = &d;
    if (last && r.code == errc::deal_rejected)
      r.reason += " Its last deal for this data ended with: \"" + last->problem.message + "\".";
  }
}

} // namespace

result<maker_state::plan_ptr> maker_state::plan_for(const promise_key& key) {
  auto state = d.look();
  WEIR_TRY(auto p, state->find<piece>(key.piece));
  if (!p || p->value.state == piece_state::retired)
    return plan_ptr{};
  auto in_hand = std::make_shared<plan_in_hand>();
  in_hand->key = key;
  in_hand->what = std::move(p->value);
  WEIR_TRY(in_hand->present, deals_of_piece(*state, key.piece));
  auto counting = deals_for(key.own, in_hand->present);
  if (key.own.value.empty()) {
    in_hand->copies = in_hand->what.copies;
    in_hand->terms = terms_for(in_hand->what.providers);
    in_hand->plan = plan_deals(in_hand->what, counting, policy, d.clock->now());
    return in_hand;
  }
  WEIR_TRY(auto c, state->find<content>(key.own));
  if (!c || !c->value.terms.own)
    return plan_ptr{};
  in_hand->copies = c->value.copies;
  in_hand->terms = c->value.terms;
  in_hand->plan = plan_deals(c->value, counting, policy, d.clock->now());
  WEIR_CHECK(apply_replication(*in_hand));
  return in_hand;
}

void maker_state::look(const promise_key& key) {
  resume(key);
  blocked_replicas.erase(key);
  for (auto& [id, queues] : awaiting_room)
    queues.remove(key);
  auto in_hand = plan_for(key);
  if (!in_hand || !*in_hand) {
    waiting.erase(key);
    waiting_replicas.erase(key);
    upkeep.clear_obstacle(key);
    in_hand ? planned(key) : give_up(key, in_hand.error());
    return;
  }
  auto p = *in_hand;
  for (auto& x : p->present) {
    note_renewal(x);
    doubt_file(x);
  }
  bool needed = p->plan.wanted > 0 || std::any_of(p->present.begin(), p->present.end(), awaits_bytes);
  bool ready = p->what.local && parts.shelf->has_whole(p->what) && parts.shelf->known_good(p->what.cid) == true;
  if (plan_replica(p, ready))
    return;
  if (needed && !ready)
    bring_back(p);
  else if (!waits_for_copies(p))
    p->plan.wanted == 0 ? nothing_wanted(p) : look_at_leftovers(p);
}

void maker_state::ask_wallet(plan_ptr p) {
  // A plan that waited for the end of a pause would have old start epochs, and miss the deals adopted meanwhile.
  if (const auto pause = d.look()->find<cluster::payment_pause>(cluster::payment_pause::key); pause && *pause)
    return wait_with(p->key, fail(errc::precondition, "Payments are paused since the " + (*pause)->value.reason
                                                          + ", so no deal is made until you run `weir resume`."));
  if (p->terms.warm) { // one account pays for all warm copies, so they share one line
    p->client = address::from_id(0);
    return take_turn(p);
  }
  if (!p->terms.client.empty()) {
    p->client = p->terms.client;
    take_turn(p);
    return;
  }
  self->request(parts.wallet, ask_time, atom::get_v)
      .then(
          [this, p](const address& client) {
            p->client = client;
            take_turn(p);
          },
          [this, p](const caf::error& e) { give_up(p->key, from_caf(e)); });
}

void maker_state::ask_selector(plan_ptr p) {
  if (p->terms.warm)
    return plan_warm(p);
  auto start_delay = policy_for(p->terms, policy).start_delay;
  if (auto room = parts.meter->admit(p->what.unpadded_size() * p->plan.wanted, start_delay);
      !room && is_hosted_here(*p))
    return give_up(p->key, room.error());
  selection_request wanted{p->what.cid, p->what.padded_size, p->plan.wanted, p->plan.exclude, p->terms.verified,
                           p->terms,    p->plan.holders};
  d.directory->ask(self, select_providers::service, {}, select_providers{wanted})
      .then([this, p](const result<selection_answer>& answer) {
        if (!answer)
          return give_up(p->key, answer.error());
        p->answer = *answer;
        add_own_words(p->answer, deals_for(p->key.own, p->present));
        consider_repacking(p);
      });
}

void maker_state::use_selection(const plan_ptr& p) {
  if (p->answer.chosen.empty())
    note_obstacle(*p, budgets::upkeep_reserve::obstacle::providers);
  if (p->answer.chosen.empty() && p->replicated)
    wait_with(p->key, lack_of_providers(p->answer, p->plan.wanted, p->copies));
  else if (p->answer.chosen.empty())
    commit_plan(p, lack_of_providers(p->answer, p->plan.wanted, p->copies));
  else if (is_hosted_here(*p) && parts.piece_url(p->what.cid).empty())
    wait_with(p->key, fail(errc::no_network, "Providers cannot download from this node, so no deal is proposed. Set "
                                             "--public-url to the URL at which they reach the --pieces listener."));
  else if (p->what.awaits_approval || p->lacks_approval)
    await_approval(p);
  else
    ask_collateral(p);
}

void maker_state::ask_collateral(plan_ptr p) {
  self->request(parts.chain, ask_time, chain::get_collateral{p->what.padded_size, p->terms.verified})
      .then(
          [this, p](const collateral_bounds& bounds) {
            p->collateral = bounds;
            ask_escrow(p);
          },
          [this, p](const caf::error& e) { give_up(p->key, from_caf(e)); });
}

/// The intents in full, then the money for all of them at once.
void maker_state::ask_escrow(plan_ptr p) {
  auto renew = p->plan.renew;
  for (auto& to : p->answer.chosen) {
    proposal_facts facts{deal_uuid{d.world.uuid()},
                         p->client,
                         d.world.uuid() + d.world.uuid(),
                         p->collateral,
                         d.clock->now(),
                         d.world.wall()};
    auto intent = make_intent(p->what, to, facts, policy_for(p->terms, policy), p->terms.verified);
    intent.content = p->key.own;
    intent.round = p->terms.round;
    intent.keep_unsealed = p->key.own.value.empty() || p->terms.fast_retrieval;
    if (!is_hosted_here(*p))
      intent.transfer_token.clear();
    set_apart(intent, p->present);
    auto same = std::find_if(renew.begin(), renew.end(), [&](const deal& x) { return x.provider == to.id; });
    if (same == renew.end())
      same = renew.begin();
    if (same != renew.end()) {
      intent.replaces = same->uuid;
      renew.erase(same);
    }
    p->intents.push_back(std::move(intent));
  }
  keep_to_budgets(p);
}

void maker_state::fund_intents(plan_ptr p) {
  token_amount funds;
  std::vector<deal_uuid> ids;
  for (auto& intent : p->intents) {
    funds = funds + funds_of(intent);
    ids.push_back(intent.uuid);
  }
  if (auto may = keep_to_spending_quota(*p, funds); !may) // nothing goes into escrow for what the quota refuses
    return give_up(p->key, may.error());
  p->terms.verified ? ask_datacap(p, funds, ids) : fill_escrow(p, funds, ids);
}

/// FIL is not locked for deals whose DataCap is missing.
void maker_state::ask_datacap(plan_ptr p, const token_amount& funds, const std::vector<deal_uuid>& ids) {
  self->request(caf::actor_cast<datacap_wallet_actor>(parts.wallet), ask_time,
                datacap_need{p->client, p->what.padded_size, ids})
      .then([this, p, funds, ids](nothing) { fill_escrow(p, funds, ids); },
            [this, p](const caf::error& e) { give_up(p->key, from_caf(e)); });
}

void maker_state::fill_escrow(plan_ptr p, const token_amount& funds, const std::vector<deal_uuid>& ids) {
  auto enough = p->answer.chosen.size() >= p->plan.wanted;
  auto why = enough ? error{errc::none} : lack_of_providers(p->answer, p->plan.wanted, p->copies);
  if (p->over_budget.code != errc::none)
    why = p->over_budget;
  watch_money(p);
  self->request(parts.wallet, escrow_time, escrow_need{p->client, funds, ids})
      .then(
          [this, p, why](nothing) {
            p->awaits_money = false;
            commit_plan(p, why);
          },
          [this, p](const caf::error& e) {
            p->awaits_money = false;
            give_up(p->key, from_caf(e));
          });
}

void maker_state::commit_plan(plan_ptr p, const error& why) {
  selection chosen{p->what.cid, d.clock->now(), p->plan.wanted, {}, p->answer.rejections};
  for (auto& to : p->answer.chosen)
    chosen.chosen.push_back(to.id);
  auto build = [p, chosen, why](const records::reader& newest) -> result<transaction_builder> {
    if (p->terms.warm && !p->intents.empty() && newest.get<deal>(p->intents[0].uuid))
      return transaction_builder{}; // committed by an earlier try
    auto t = p->key.own.value.empty() ? intend_deals(newest, p->what, chosen, p->intents, {why.code, why.message})
                                      : intend_deals(newest, p->key.own, p->terms.round, chosen, p->intents, why);
    if (t && !t->empty())
      for (const auto& charge : p->charges)
        t->put(charge);
    if (!t || t->empty())
      return t;
    WEIR_TRY(const bool is_current, warm::claim_sets(newest, p->intents, p->new_sets, *t));
    return is_current ? std::move(*t) : transaction_builder{};
  };
  d.commits.commit(self, build, [this, p, why](const status& s) {
    count_spending(*p);
    s ? committed_plan(p, why) : give_up(p->key, s.error());
  });
}

/// Terms of its own are asked for by a job, which says when to look again. Money can take an hour to come: a plan that
/// was overtaken meanwhile has left no intents, and is made anew.
void maker_state::committed_plan(plan_ptr p, const error& why) {
  crash_point("deal.intended");
  auto state = d.look();
  for (auto& intent : p->intents) {
    if (auto kept = state->find<deal>(intent.uuid); !kept || !*kept) {
      promises.mark(p->key);
      planned(p->key);
      return;
    }
    note_renewal(intent);
    deliver(intent, false);
  }
  if (why.code == errc::over_budget || (why.code != errc::none && (p->key.own.value.empty() || p->replicated))) {
    auto at = d.clock->now() + retry_late;
    for (auto& r : p->answer.rejections)
      if (r.code == errc::deal_rejected)
        at = std::min(at, d.clock->now() + retry_soon);
    try_again_at(p->key, at);
  } else {
    waiting.erase(p->key);
  }
  planned(p->key);
}

/// Not for good: the piece, or the content, shows why, and is tried again. Of a part of the node that died with the
/// question, and is being started anew, there is nothing to show.
void maker_state::put_off(const promise_key& key, const error& e) {
  spdlog::warn("piece {}: deal making is postponed: {}", key.piece.text(), to_string(e));
  try_again_at(key, d.clock->now() + retry_soon);
  release_room(key);
  if (e.code == errc::shutting_down || (e.code == errc::cancelled && waiting_replicas.contains(key)))
    return;
  auto why = e;
  if (why.message.empty())
    why.message = to_string(e.code);
  show_problem(key, why);
}

void maker_state::give_up(const promise_key& key, const error& e) {
  if (d.stopping->load())
    return;
  put_off(key, e);
  planned(key);
}

void maker_state::try_again_at(const promise_key& key, epoch at) {
  waiting[key] = at;
}

/// What has terms of its own is renewed by jobs, unless a replication keeps it.
void maker_state::note_renewal(const deal& x) {
  if (!is_good(x.state) || x.is_warm() || (!x.content.value.empty() && datasets::replication_of(x.round).empty()))
    return;
  auto at = x.end - policy.renew_before;
  auto [from, to] = renewals.equal_range(at);
  const promise_key key{x.piece, x.content};
  if (std::none_of(from, to, [&](auto& known) { return known.second == key; }))
    renewals.emplace(at, key);
}

} // namespace weir
