// Keys, signatures and balances of the wallet, and which address is the default one.
#include "actors/deals/secret_text.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "messages/actors/signing.hpp"
#include "storage/filecoin/address_text.hpp"

#include <caf/actor_cast.hpp>

namespace weir {

using records::fact;

namespace {

constexpr std::size_t questions_at_once = 16; ///< the chain node has others to answer

} // namespace

result<wallet_address> wallet_state::find_default() const {
  WEIR_TRY(auto all, d.look()->list<wallet_address>());
  for (auto& w : all)
    if (w.value.is_default)
      return w.value;
  return fail(errc::not_found, "The node has no wallet address yet.");
}

caf::typed_response_promise<address> wallet_state::default_address() {
  auto promise = self->make_response_promise<address>();
  with_default(
      [promise](const result<address>& r) mutable { r ? promise.deliver(*r) : promise.deliver(to_caf(r.error())); });
  return promise;
}

/// It is made when there is none.
void wallet_state::with_default(std::function<void(const result<address>&)> then) {
  if (auto found = find_default())
    return then(found->addr);
  if (!default_users.empty())
    return default_users.push_back(std::move(then));
  keys_scanned = keys_scanned || !keys->seed(); // a seed that is made now has no past
  auto key = keys->make(d.world.random);
  if (!key)
    return then(key.error());
  default_users.push_back(std::move(then));
  record_key(key->address(), "default", [this](const result<wallet_address>& r) {
    for (const auto& user : std::exchange(default_users, {}))
      user(r ? result<address>{r->addr} : result<address>{r.error()});
  });
}

/// The record of a key that is in the keystore.
caf::typed_response_promise<wallet_address> wallet_state::keep(const result<filecoin::secret_key>& key,
                                                               const std::string& label) {
  auto promise = self->make_response_promise<wallet_address>();
  if (!key) {
    promise.deliver(to_caf(key.error()));
    return promise;
  }
  take_in(key->address(), label, promise);
  return promise;
}

/// It is the default one from now on if that cannot sign any more.
void wallet_state::take_in(const address& addr, const std::string& label,
                           caf::typed_response_promise<wallet_address> promise) {
  record_key(addr, label, [this, promise](const result<wallet_address>& r) mutable {
    if (!r) {
      promise.deliver(to_caf(r.error()));
      return;
    }
    replace_lost_default({r->addr}, [this, promise, addr = r->addr](const status& s) mutable {
      auto kept = s ? d.look()->get<wallet_address>(addr) : s.error();
      kept ? promise.deliver(kept->value) : promise.deliver(to_caf(kept.error()));
    });
  });
}

caf::typed_response_promise<wallet_address> wallet_state::create(const std::string& label) {
  auto promise = self->make_response_promise<wallet_address>();
  with_fresh_key([this, label, promise](const status& fresh) mutable {
    auto key = fresh ? keys->make(d.world.random) : result<filecoin::secret_key>{fresh.error()};
    if (key)
      take_in(key->address(), label, promise);
    else
      promise.deliver(to_caf(key.error()));
  });
  return promise;
}

caf::typed_response_promise<wallet_address> wallet_state::import(const import_key& key) {
  if (auto addr = filecoin::parse_address(key.secret); addr && is_kept_elsewhere(*addr))
    return adopt(*addr, key.name);
  auto secret = parse_secret(key.secret);
  // One that was derived here stays derived.
  if (secret && !keys->load(secret->address()))
    if (auto kept = keys->add(*secret); !kept)
      secret = kept.error();
  return keep(secret, key.name);
}

/// The first address is the default one. Called again for a key without a record.
void wallet_state::record_key(const address& addr, const std::string& label,
                              std::function<void(const result<wallet_address>&)> done) {
  auto made = std::make_shared<wallet_address>();
  auto build = [this, addr, label, made](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto found, newest.find<wallet_address>(addr));
    if (found) {
      *made = found->value;
      return t;
    }
    WEIR_TRY(auto others, newest.list<wallet_address>());
    bool first = std::none_of(others.begin(), others.end(), [](auto& w) { return w.value.is_default; });
    *made = {addr, label, first, d.world.wall(), {}};
    t.create(*made);
    t.say(event_kind::wallet_created, filecoin::to_text(addr), {}, {fact("name", label)});
    return t;
  };
  d.commits.commit(self, build,
                   [made, done = std::move(done)](const status& s) {
                     done(s ? result<wallet_address>{*made} : result<wallet_address>{s.error()});
                   },
                   {.patient = false});
}

void wallet_state::sign(const signature_request& r, const std::function<void(const result<bytes>&)>& then) {
  if (is_kept_elsewhere(r.signer))
    return sign_elsewhere(r, then);
  auto key = keys->load(r.signer);
  then(key ? result<bytes>{filecoin::signature_bytes(key->sign(r.message))} : key.error());
}

caf::typed_response_promise<bytes> wallet_state::sign(const signature_request& r) {
  auto promise = self->make_response_promise<bytes>();
  sign(r, [promise](const result<bytes>& s) mutable { s ? promise.deliver(*s) : promise.deliver(to_caf(s.error())); });
  return promise;
}

// BLS addresses: the Lotus node behind the chain has their keys, and signs.

void wallet_state::sign_elsewhere(const signature_request& r, const std::function<void(const result<bytes>&)>& then) {
  constexpr const char* who = "Only the Lotus node of --chain can sign for a BLS address, and ";
  if (!chain)
    return then(fail(errc::no_network, std::string{who} + "no chain is configured.", filecoin::to_text(r.signer)));
  self->request(caf::actor_cast<signing_chain_actor>(chain), chain_time, chain::sign{r.signer, r.message})
      .then([then](const bytes& signature) { then(signature); },
            [then, by = r.signer](const caf::error& e) {
              auto why = from_caf(e);
              then(fail(why.code, std::string{who} + "its signing request failed: " + why.message,
                        filecoin::to_text(by)));
            });
}

/// It is tried before the address is taken: the node may lack the key, and the token the right to sign.
caf::typed_response_promise<wallet_address> wallet_state::adopt(const address& addr, const std::string& label) {
  auto promise = self->make_response_promise<wallet_address>();
  sign_elsewhere({addr, to_bytes(as_bytes("weir"))},
                 [this, promise, addr, label](const result<bytes>& signature) mutable {
                   if (signature)
                     take_in(addr, label, promise);
                   else
                     promise.deliver(to_caf(signature.error()));
                 });
  return promise;
}

/// errc::not_found: its key is lost.
status wallet_state::may_sign(const address& addr) const {
  if (is_kept_elsewhere(addr))
    return {};
  auto key = keys->load(addr);
  return key ? status{} : key.error();
}

caf::typed_response_promise<wallet_address> wallet_state::choose_default(const address& addr) {
  auto promise = self->make_response_promise<wallet_address>();
  if (auto able = may_sign(addr); !able) {
    promise.deliver(to_caf(able.error()));
    return promise;
  }
  make_default(addr, [promise](const result<wallet_address>& r) mutable {
    r ? promise.deliver(*r) : promise.deliver(to_caf(r.error()));
  });
  return promise;
}

void wallet_state::make_default(const address& addr, std::function<void(const result<wallet_address>&)> done) {
  auto made = std::make_shared<wallet_address>();
  auto build = [addr, made](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto chosen, newest.get<wallet_address>(addr));
    if (!chosen.value.instance.value.empty())
      return fail(errc::precondition, "The address belongs to an FFS instance and cannot be the node's default.",
                  filecoin::to_text(addr));
    WEIR_TRY(auto all, newest.list<wallet_address>());
    for (auto& w : all) {
      auto after = w.value;
      after.is_default = after.addr == addr;
      if (after.is_default != w.value.is_default)
        t.update(w, after);
    }
    *made = chosen.value;
    made->is_default = true;
    return t;
  };
  d.commits.commit(self, build,
                   [made, done = std::move(done)](const status& s) {
                     done(s ? result<wallet_address>{*made} : result<wallet_address>{s.error()});
                   },
                   {.patient = false});
}

/// A default address whose key is lost can pay nothing, ever: the first of these that is the node's takes its place.
void wallet_state::replace_lost_default(const std::vector<address>& with_keys,
                                        std::function<void(const status&)> done) {
  auto now = find_default();
  if (auto able = now ? may_sign(now->addr) : status{}; able || able.error().code != errc::not_found)
    return done({});
  auto state = d.look();
  for (auto& addr : with_keys)
    if (auto w = state->get<wallet_address>(addr); w && w->value.instance.value.empty())
      return make_default(addr, [done](const result<wallet_address>& r) { done(r ? status{} : r.error()); });
  done({});
}

struct wallet_state::gathering {
  std::vector<wallet_balance> found;
  caf::typed_response_promise<std::vector<wallet_balance>> answer;
  std::size_t asked = 0, open = 0; ///< questions: two for each address
};

caf::typed_response_promise<std::vector<wallet_balance>>
wallet_state::balances(const std::function<bool(const wallet_address&)>& wanted) {
  auto promise = self->make_response_promise<std::vector<wallet_balance>>();
  auto all = d.look()->list<wallet_address>();
  if (!all) {
    promise.deliver(to_caf(all.error()));
    return promise;
  }
  auto g = std::make_shared<gathering>(gathering{{}, promise});
  for (auto& w : *all)
    if (wanted(w.value))
      g->found.push_back({w.value, untold(), {untold(), {}}});
  if (chain)
    ask_more(g);
  else
    promise.deliver(std::move(g->found));
  return promise;
}

void wallet_state::ask_more(const std::shared_ptr<gathering>& g) {
  for (; g->open < questions_at_once && g->asked < 2 * g->found.size(); ++g->asked, ++g->open) {
    auto& b = g->found[g->asked / 2];
    g->asked % 2 == 0 ? ask_amount(g, chain::get_balance{b.wallet.addr}, b.balance)
                      : ask_amount(g, chain::get_market_balance{b.wallet.addr}, b.market);
  }
  if (g->open == 0)
    g->answer.deliver(std::move(g->found));
}

/// An address that the chain never saw has nothing. What is not answered stays untold.
template <class Question, class Amount>
void wallet_state::ask_amount(const std::shared_ptr<gathering>& g, const Question& question, Amount& into) {
  self->request(chain, chain_time, question)
      .then(
          [this, g, &into](const Amount& told) {
            into = told;
            --g->open;
            ask_more(g);
          },
          [this, g, &into](const caf::error& e) {
            if (from_caf(e).code == errc::not_found)
              into = Amount{};
            --g->open;
            ask_more(g);
          });
}

} // namespace weir
