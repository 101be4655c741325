// What people decide about providers: claims by their operators, suspensions, and deals with a named provider.
#include "actors/accounts/provider_choices.hpp"
#include "actors/accounts/tables.hpp"
#include "actors/content/content.hpp"
#include "actors/pieces/old_place.hpp"
#include "messages/actors/signing.hpp"
#include "messages/types/text.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "node/operations/contents/uploads.hpp"
#include "node/operations/contents/views.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/keys.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>

namespace weir::api::provider_profile_ops {

using accounts::provider_profile;

constexpr std::size_t max_text = 200;

struct profile_view : provider_profile {
  void describe(schema::builder& f) {
    f.named("ProviderProfile");
    f.record<provider_profile>(*this);
  }
};

struct provider_request {
  address id;
  void describe(schema::builder& f) { f("addr", id, "Provider id, such as f01234.").required(); }
};

status commit_profile(const context& c, const address& id, const std::function<status(provider_profile&)>& change,
                      const reply<profile_view>& done) {
  auto build = [id, change](const records::reader& newest, profile_view& after) -> result<transaction_builder> {
    WEIR_TRY(const auto before, newest.find<provider_profile>(id));
    after = {before ? before->value : provider_profile{id}};
    WEIR_CHECK(change(after));
    for (const auto& text : {after.name, after.reason})
      if (text.size() > max_text || !is_utf8(text))
        return fail(errc::invalid_argument, "A name or a reason must be UTF-8 text of at most 200 bytes.");
    transaction_builder t;
    before ? t.update<provider_profile>(*before, after) : t.create<provider_profile>(after);
    t.say(event_kind::provider_changed, id == accounts::all_providers_id ? "all" : filecoin::to_text(id), {},
          {records::fact("suspended", after.suspended)});
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

result<profile_view> get(const context& c, const provider_request& q) {
  WEIR_TRY(const auto found, c.newest()->find<provider_profile>(q.id));
  profile_view view{found ? found->value : provider_profile{q.id}};
  if (!c.who.sees(view.owner))
    view.owner = {};
  return view;
}

struct change_request : provider_request {
  std::optional<std::string> name;
  std::optional<bool> suspended;
  std::string reason;
  void describe(schema::builder& f) {
    provider_request::describe(f);
    f("name", name, "A name to show beside the id.");
    f("suspended", suspended, "Whether the provider is left out of new deals.");
    f("reason", reason, "Why it is suspended.");
  }
};

status change(const context& c, const change_request& q, const reply<profile_view>& done) {
  if (q.id.empty() || q.id.kind() != address::protocol::id)
    return fail(errc::invalid_argument, "`addr` must be a provider id, such as f01234.");
  auto apply = [who = c.who, q](provider_profile& profile) -> status {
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
  };
  return commit_profile(c, q.id, apply, done);
}

struct challenge_view {
  schema::binary message;
  void describe(schema::builder& f) { f("message", message, "The bytes to sign, in hexadecimal."); }
};

status challenge(const context& c, const provider_request& q, const reply<challenge_view>& done) {
  auto write = [c, q](nothing) -> result<challenge_view> {
    WEIR_TRY(const auto user, number_of(*c.newest(), "user", c.who.owner.value));
    const auto text = "---- user " + std::to_string(user) + " owns miner " + filecoin::to_text(q.id) + " ----";
    return challenge_view{{to_bytes(as_bytes(text))}};
  };
  return assign_numbers(c, {{"user", c.who.owner.value}}, done.from<nothing>(write));
}

struct claim_request : provider_request {
  schema::binary signature;
  std::string name;
  void describe(schema::builder& f) {
    provider_request::describe(f);
    f("signature", signature, "The challenge signed by the worker key, as `lotus wallet sign` prints it.").required();
    f("name", name, "A name to show beside the id.");
  }
};

/// Weir has no BLS library, so the chain node checks all but secp256k1 signatures.
status verify_by_worker(const context& c, const address& provider, const filecoin::signature& signature,
                        const bytes& message, const reply<bool>& done) {
  const auto chain = caf::actor_cast<verifying_chain_actor>(c.node->chain);
  auto verify = [c, chain, signature, message, done](const address& key) -> status {
    if (signature.kind != filecoin::signature::type::secp256k1)
      return c.ask(done, ask_time, chain, chain::verify{key, message, filecoin::signature_bytes(signature)});
    done(filecoin::verify(signature, key, message).ok());
    return {};
  };
  auto find_key = [c, chain, next = done.after<address>(verify)](const miner_info& info) {
    return c.ask(next, ask_time, chain, chain::get_account_key{info.worker});
  };
  return c.ask(done.after<miner_info>(find_key), ask_time, c.node->chain, chain::get_miner{provider});
}

status claim(const context& c, const claim_request& q, const reply<profile_view>& done) {
  if (!c.node->chain)
    return fail(errc::no_network, "A claim is checked on the chain. Start the node with --chain or --devnet.");
  WEIR_TRY(const auto signature, filecoin::signature_from_bytes(q.signature.data));
  auto record = [c, q, done](bool valid) -> status {
    if (!valid)
      return fail(errc::signature, "The signature is not that of the provider's worker key over your challenge.");
    auto apply = [owner = c.who.owner, name = q.name](provider_profile& profile) {
      profile.owner = owner;
      profile.name = name.empty() ? profile.name : name;
      return status{};
    };
    return commit_profile(c, q.id, apply, done);
  };
  auto verify = [c, q, signature, next = done.after<bool>(record)](const challenge_view& signed_text) {
    return verify_by_worker(c, q.id, signature, signed_text.message.data, next);
  };
  return challenge(c, q, done.after<challenge_view>(verify));
}

struct deal_making {
  bool enabled = true;
  void describe(schema::builder& f) { f("enabled", enabled, "Whether new deals are made.").required(); }
};

status set_deal_making(const context& c, const deal_making& q, const reply<deal_making>& done) {
  auto apply = [q](provider_profile& all) {
    all.suspended = !q.enabled;
    return status{};
  };
  return commit_profile(c, accounts::all_providers_id, apply, done.with<profile_view>(q));
}

struct copy_request : content_request {
  address provider;
  void describe(schema::builder& f) {
    content_request::describe(f);
    f("provider", provider, "The provider that gets the copy.").required();
  }
};

status add_copy(const context& c, const copy_request& q, const reply<content>& done) {
  const auto r = c.newest();
  WEIR_TRY(auto found, find_content(c.who, *r, q.id));
  WEIR_TRY(const auto joined, deal_lookup{*r}.join(std::move(found)));
  if (joined.pieces.empty())
    return fail(errc::precondition, "The content is not in a piece yet. Close its bucket first.");
  WEIR_TRY(const auto first, r->get<piece>(joined.pieces.front()));
  selection_request wanted{first.value.cid, first.value.padded_size, 1, {}, false, terms_for(first.value.providers)};
  for (const auto& d : joined.deals)
    if (is_good(d.state))
      wanted.holders.push_back(d.provider);
  const auto copies = std::max(joined.copies, first.value.copies) + 1;
  if (copies > max_content_copies)
    return fail(errc::too_large, "The content has the maximum number of copies.");
  if (std::ranges::count(wanted.holders, q.provider) > 0
      || (!wanted.terms.only.empty() && std::ranges::count(wanted.terms.only, q.provider) == 0))
    return fail(errc::precondition, "The provider already has a copy, or is not among the content's providers.");
  wanted.terms.only = {q.provider};
  auto build = [q, joined, copies](const records::reader& newest, content& changed) -> result<transaction_builder> {
    WEIR_TRY(auto t, weir::change(newest, {joined.owner, joined.id, copies, {}}, {}, changed));
    for (const auto& id : joined.pieces)
      t.put(accounts::preferred_provider{id, q.provider});
    return t;
  };
  auto prefer = [c, q, build, done](const selection_answer& answer) -> status {
    if (!answer.chosen.empty())
      return c.commit(done, build, {.patient = false});
    const auto why = std::ranges::find(answer.rejections, q.provider, &rejection::provider);
    return fail(errc::precondition, why == answer.rejections.end() ? "The provider is not eligible." : why->reason);
  };
  return c.ask(done.after<selection_answer>(prefer), ask_time, c.node->actors.miner_selector, wanted);
}

operations table() {
  return {
      define<get>("providers.profile", "GET /providers/{addr}/profile", allow::account_reader,
                  "Show a provider's name, and whether it is suspended."),
      define<change>("providers.profile.change", "PATCH /providers/{addr}/profile", allow::account_admin,
                     "Name, suspend or resume a provider.",
                     {.description = "For the operator, and for the user who has claimed the provider."}),
      define<challenge>("providers.challenge", "GET /providers/{addr}/claim", allow::account_reader,
                        "Get the message that a provider's worker key must sign for your claim."),
      define<claim>("providers.claim", "POST /providers/{addr}/claim", allow::account_admin,
                    "Claim a provider that you operate."),
      define<set_deal_making>("deals.making", "PUT /deal-making", allow::admin, "Pause or resume making new deals.",
                              {.description = "While it is paused, deals are neither renewed nor replaced."}),
      define<add_copy>("contents.copy", "POST /contents/{id}/copies", allow::admin,
                       "Add one copy of a content, with a named provider.",
                       {.status = 202, .description = "Another provider gets the copy if this one rejects the deal."})
          .owned_by(placement_of::miner_selector),
  };
}

} // namespace weir::api::provider_profile_ops
