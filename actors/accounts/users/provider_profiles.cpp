// What people decide about providers: claims by their operators, suspensions, and deals with a named provider.
#include "actors/accounts/users/account_service.hpp"
#include "actors/model/accounts/tables.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/providers/provider_choices.hpp"
#include "actors/store/content/changes.hpp"
#include "messages/actors/signing.hpp"
#include "messages/types/text.hpp"
#include "storage/ethereum/account.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/keys.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir::accounts {

namespace {

constexpr std::size_t max_profile_text = 200;
constexpr std::uint32_t max_copies_with_named_provider = 64;
constexpr std::chrono::seconds provider_timeout{60};

task<profile_view> commit_profile(const request_context& c, const address& id,
                                  const std::function<status(provider_profile&)>& change) {
  auto build = [id, change](const records::reader& newest, profile_view& after) -> result<transaction_builder> {
    WEIR_TRY(const auto before, newest.find<provider_profile>(id));
    after = {before ? before->value : provider_profile{id}};
    WEIR_CHECK(change(after));
    for (const auto& text : {after.name, after.reason})
      if (text.size() > max_profile_text || !is_utf8(text))
        return fail(errc::invalid_argument, "A name or a reason must be UTF-8 text of at most 200 bytes.");
    transaction_builder t;
    before ? t.update<provider_profile>(*before, after) : t.create<provider_profile>(after);
    t.say(event_kind::provider_changed, id == all_providers_id ? "all" : filecoin::to_text(id), {},
          {records::fact("suspended", after.suspended)});
    return t;
  };
  return c.commit<profile_view>(build, {.patient = false}).map([](profile_view after) {
    crash_point("account.profile_changed");
    return after;
  });
}

bool is_warm_id(const address& id) {
  return !id.empty() && id.kind() == address::protocol::delegated;
}

task<profile_view> change_profile(const request_context& c, const change_provider_profile& q) {
  if (!is_warm_id(q.id) && (q.id.empty() || q.id.kind() != address::protocol::id))
    return fail(errc::invalid_argument,
                "`addr` must be a provider id, such as f01234, or a warm provider's f410 address.");
  return commit_profile(c, q.id, [who = c.who, q](provider_profile& profile) -> status {
    if (!who.sees(profile.owner))
      return fail(errc::forbidden, "Only the operator and the user who has claimed the provider may change it.");
    if (q.suspended && profile.by_operator && !who.admin)
      return fail(errc::forbidden, "The operator has suspended the provider, and only the operator can change that.");
    profile.name = q.name.value_or(profile.name);
    if (q.suspended) {
      profile.suspended = *q.suspended;
      profile.by_operator = profile.suspended && who.admin;
      profile.reason = profile.suspended ? q.reason : "";
    }
    return {};
  });
}

task<challenge_view> claim_challenge(const request_context& c, const get_claim_challenge& q) {
  return account_service::of(c)
      .assign_numbers(c, {{serial_number{"user", c.who.owner.value}}})
      .map([&c, id = q.id](nothing) -> result<challenge_view> {
        WEIR_TRY(const auto number, number_of(*c.newest(), "user", c.who.owner.value));
        const auto text = "---- user " + std::to_string(number) + " owns miner " + filecoin::to_text(id) + " ----";
        return challenge_view{{to_bytes(as_bytes(text))}};
      });
}

/// The id of a warm provider is the address of its account in the registry.
status check_warm_claim(const records::reader& state, const claim_provider& q, bytes_view challenge) {
  WEIR_TRY(const auto known, state.find<provider>(q.id));
  if (!known)
    return no_such("provider", filecoin::to_text(q.id));
  WEIR_TRY(const auto signature, ethereum::ecdsa_signature::from_bytes(q.signature.data));
  WEIR_TRY(const auto signer, ethereum::recover_signer(ethereum::personal_digest(challenge), signature));
  if (signer.to_filecoin() != q.id)
    return fail(errc::signature, "The signature is not that of the provider's account over your challenge.");
  return {};
}

task<nothing> check_miner_claim(const request_context& c, const claim_provider& q, const challenge_view& challenge) {
  const auto& chain = account_service::of(c).parts.chain;
  if (!chain)
    co_return fail(errc::no_network, "A claim is checked on the chain. Start the node with --chain or --devnet.");
  WEIR_CO_TRY(const auto signature, filecoin::signature_from_bytes(q.signature.data));
  const verifying_chain_actor verifier = chain;
  WEIR_AWAIT(const auto miner, c.ask(provider_timeout, chain, chain::get_miner{q.id}));
  WEIR_AWAIT(const auto key, c.ask(provider_timeout, verifier, chain::get_account_key{miner.worker}));
  bool valid = false;
  if (signature.kind == filecoin::signature::type::secp256k1) {
    valid = filecoin::verify(signature, key, challenge.message.data).ok();
  } else { // Weir has no BLS library, so the chain node checks it.
    const chain::verify check{key, challenge.message.data, filecoin::signature_bytes(signature)};
    WEIR_AWAIT(valid, c.ask(provider_timeout, verifier, check));
  }
  if (!valid)
    co_return fail(errc::signature, "The signature is not that of the provider's worker key over your challenge.");
  co_return nothing{};
}

task<profile_view> verify_claim(const request_context& c, const claim_provider& q) {
  WEIR_AWAIT(const auto challenge, claim_challenge(c, {{q.id}}));
  if (is_warm_id(q.id)) {
    WEIR_CO_CHECK(check_warm_claim(*c.newest(), q, challenge.message.data));
  } else {
    WEIR_AWAIT_CHECK(check_miner_claim(c, q, challenge));
  }
  WEIR_AWAIT(auto claimed, commit_profile(c, q.id, [&](provider_profile& profile) {
               profile.owner = c.who.owner;
               profile.name = q.name.empty() ? profile.name : q.name;
               return status{};
             }));
  co_return claimed;
}

task<set_deal_making> switch_deal_making(const request_context& c, const set_deal_making& q) {
  auto apply = [q](provider_profile& all) {
    all.suspended = !q.enabled;
    return status{};
  };
  return commit_profile(c, all_providers_id, apply).map([q](const profile_view&) { return q; });
}

struct copy_plan {
  change_content change;
  std::vector<cid> pieces;
  selection_request selection; ///< asks whether the provider would take the first piece
};

result<copy_plan> plan_copy(const records::reader& state, const caller& who, const add_provider_copy& q) {
  WEIR_TRY(const auto found, state.find<content>(content_id{q.id}));
  if (!found || !who.sees(found->value.owner))
    return no_such("content", q.id);
  const auto& of = found->value;
  std::vector<cid> pieces;
  auto add_piece = [&](const stored<placement>& p) {
    if (std::ranges::count(pieces, p.value.piece) == 0)
      pieces.push_back(p.value.piece);
  };
  WEIR_CHECK(state.each<placement>(add_piece, {records::encode_prefix(of.id), {}}));
  if (pieces.empty())
    return fail(errc::precondition, "The content is not in a piece yet. Close its bucket first.");
  WEIR_TRY(const auto first, state.get<piece>(pieces.front()));
  selection_request wanted{first.value.cid, first.value.padded_size, 1, {}, false, terms_for(first.value.providers)};
  for (const auto& id : pieces) {
    WEIR_TRY(const auto deals, deals_of_piece(state, id));
    for (const auto& d : deals)
      if (is_good(d.state) && d.content == (of.terms.own ? of.id : content_id{}))
        wanted.holders.push_back(d.provider);
  }
  const auto copies = std::max(of.copies, first.value.copies) + 1;
  if (copies > max_copies_with_named_provider)
    return fail(errc::too_large, "The content has the maximum number of copies.");
  if (std::ranges::count(wanted.holders, q.provider) > 0
      || (!wanted.terms.only.empty() && std::ranges::count(wanted.terms.only, q.provider) == 0))
    return fail(errc::precondition, "The provider already has a copy, or is not among the content's providers.");
  wanted.terms.only = {q.provider};
  return copy_plan{{of.owner, of.id, copies, {}}, std::move(pieces), std::move(wanted)};
}

task<content> add_named_copy(const request_context& c, const add_provider_copy& q) {
  WEIR_CO_TRY(const auto plan, plan_copy(*c.newest(), c.who, q));
  WEIR_AWAIT(const auto answer, c.ask(select_providers{plan.selection, provider_timeout}));
  if (answer.chosen.empty()) {
    const auto why = std::ranges::find(answer.rejections, q.provider, &rejection::provider);
    co_return fail(errc::precondition, why == answer.rejections.end() ? "The provider is not eligible." : why->reason);
  }
  auto build = [&](const records::reader& newest, content& changed) -> result<transaction_builder> {
    WEIR_TRY(auto t, weir::change(newest, plan.change, {}, changed));
    for (const auto& id : plan.pieces)
      t.put(preferred_provider{id, q.provider});
    return t;
  };
  WEIR_AWAIT(auto changed, c.commit<content>(build, {.patient = false}));
  crash_point("account.copy_added");
  co_return changed;
}

} // namespace

void account_service::serve_provider_profiles() {
  serve(change_profile);
  serve(claim_challenge);
  serve(verify_claim);
  serve(switch_deal_making);
  serve(add_named_copy);
}

} // namespace weir::accounts
