#include "actors/filecoin/deals/maker/deal_intents.hpp"

#include "actors/datasets/replication/provider_limits.hpp"
#include "actors/model/deals/deal_events.hpp"
#include "actors/store/holdings/quota.hpp"
#include "storage/records/groups/belongings.hpp"

namespace weir {

using records::fact;

namespace {

status put_problem(const records::reader& state, const cid& piece_id, const problem& why, transaction_builder& t) {
  WEIR_TRY(auto p, state.find<piece>(piece_id));
  if (!p || (p->value.problem.code == why.code && p->value.problem.message == why.message))
    return {};
  auto after = p->value;
  after.problem = why;
  t.update(*p, after);
  t.say(event_kind::piece_problem, piece_id.text(), {},
        {fact("code", std::string{to_string(why.code)}), fact("message", why.message)});
  return {};
}

token_amount funds_of_all(const std::vector<deal>& deals) {
  token_amount sum;
  for (auto& d : deals)
    sum = sum + funds_of(d);
  return sum;
}

/// True when any of them was not there yet.
result<bool> create_intents(const records::reader& state, const std::vector<deal>& intents, transaction_builder& t) {
  bool fresh = false;
  for (auto& d : intents) {
    WEIR_TRY(auto found, state.find<deal>(d.uuid));
    if (found)
      continue;
    fresh = true;
    t.create(d);
    WEIR_CHECK(say_deal(state, t, event_kind::deal_intended, d));
    if (d.replaces.value.empty())
      continue;
    WEIR_TRY(auto owner, records::owner_of(state, d));
    t.say(event_kind::deal_renewed, d.replaces.value, owner, {fact("piece", d.piece), fact("by", d.uuid)});
  }
  return fresh;
}

void say_selected(transaction_builder& t, const selection& chosen, const owner_id& owner = {}) {
  t.say(event_kind::provider_selected, chosen.piece.text(), owner,
        {fact("wanted", chosen.wanted), fact("chosen", chosen.chosen.size()),
         fact("rejected", chosen.rejections.size())});
}

/// The selection of the round as it is, or a new one.
result<content_selection> selection_of(const records::reader& state, const content_id& own, const std::string& round) {
  WEIR_TRY(auto before, state.find<content_selection>(own));
  if (before && before->value.round == round)
    return std::move(before->value);
  return content_selection{own, round, {}, {}, {}, {}};
}

void set_problem(content_selection& s, const error& why) {
  bool any = why.code != errc::none;
  s.problem = {why.code, any ? why.message : std::string{}};
  s.value = any ? why.value : std::string{};
  s.limit = any ? why.limit : std::string{};
}

void say_problem(const content& c, const error& why, transaction_builder& t) {
  t.say(event_kind::content_problem, c.id.value, c.owner, {fact("message", why.message)});
}

} // namespace

result<transaction_builder> intend_deals(const records::reader& state, const content_id& own, const std::string& round,
                                         const selection& chosen, const std::vector<deal>& intents, const error& why) {
  transaction_builder t;
  WEIR_TRY(auto c, state.get<content>(own));
  if (!c.value.terms.open || c.value.terms.round != round)
    return t;
  WEIR_TRY(bool fresh, create_intents(state, intents, t));
  if (!intents.empty() && !fresh)
    return t; // committed by an earlier try
  WEIR_CHECK(quotas::take_spend(state, own, funds_of_all(intents), t));
  WEIR_CHECK(datasets::record_intents(state, intents, t));
  WEIR_TRY(auto s, selection_of(state, own, round));
  std::erase_if(s.made, [&](const selection& of) { return of.piece == chosen.piece; });
  s.made.push_back(chosen);
  set_problem(s, why);
  t.must_be_unchanged(c);
  t.put(s);
  say_selected(t, chosen, c.value.owner);
  if (s.problem.any())
    say_problem(c.value, why, t);
  return t;
}

result<transaction_builder> show_content_problem(const records::reader& state, const content_id& own,
                                                 const error& why) {
  transaction_builder t;
  WEIR_TRY(auto c, state.get<content>(own));
  WEIR_TRY(auto s, selection_of(state, own, c.value.terms.round));
  if (s.problem.code == why.code && s.problem.message == why.message)
    return t;
  set_problem(s, why);
  t.put(s);
  say_problem(c.value, why, t);
  return t;
}

result<transaction_builder> intend_deals(const records::reader& state, const piece& planned, const selection& chosen,
                                         const std::vector<deal>& intents, const problem& why) {
  transaction_builder t;
  WEIR_TRY(auto p, state.find<piece>(planned.cid));
  if (!p || p->value.state == piece_state::retired || p->value.copies < planned.copies)
    return t;
  WEIR_CHECK(put_problem(state, planned.cid, why, t));
  WEIR_TRY(bool fresh, create_intents(state, intents, t));
  if (fresh)
    t.must_be_unchanged(*p);
  WEIR_TRY(auto before, state.find<selection>(planned.cid));
  if (fresh || !before || before->value.rejections.size() != chosen.rejections.size()) {
    t.put(chosen);
    say_selected(t, chosen);
  }
  return t;
}

result<transaction_builder> show_piece_problem(const records::reader& state, const cid& piece_id, const problem& why) {
  transaction_builder t;
  WEIR_CHECK(put_problem(state, piece_id, why, t));
  return t;
}

} // namespace weir
