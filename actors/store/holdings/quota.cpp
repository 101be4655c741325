#include "actors/store/holdings/quota.hpp"

#include "actors/store/holdings/usage.hpp"

#include <map>
#include <set>

namespace weir::quotas {

namespace {

using instance_record = std::optional<stored<ffs::instance>>;

/// Nothing was bought: no provider has it, or it never came to the chain.
bool lapsed(const deal& d) {
  return d.state == deal_state::rejected || (d.state == deal_state::failed && d.id.value == 0);
}

token_amount price_of(const deal& d) {
  return d.client_collateral + d.price_per_epoch * token_amount{static_cast<std::uint64_t>(d.end - d.start)};
}

using owned = std::map<address, instance_id>;
using sums = std::map<instance_id, token_amount>;

/// Addresses of these instances.
result<owned> addresses_of(const records::reader& state, const std::set<instance_id>& of) {
  owned own;
  WEIR_CHECK(state.each<wallet_address>([&](const stored<wallet_address>& w) {
    if (of.contains(w.value.instance))
      own.emplace(w.value.addr, w.value.instance);
  }));
  return own;
}

/// Who pays for a content: its owner; when it is gone, the instance whose address does.
result<instance_id> payer_of(const records::reader& state, const deal& d, const owned& own) {
  WEIR_TRY(auto c, state.find<content>(d.content));
  if (c)
    return ffs::instance_of(c->value.owner);
  auto client = own.find(d.client);
  return client == own.end() ? instance_id{} : client->second;
}

status add_promised(const records::reader& state, const owned& own, sums& spend) {
  std::map<content_id, instance_id> payers;
  status failed;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& d) {
    if (d.value.content.value.empty() || d.value.imported || lapsed(d.value))
      return true;
    auto [known, fresh] = payers.try_emplace(d.value.content);
    if (fresh) {
      auto payer = payer_of(state, d.value, own);
      if (!payer)
        failed = payer.error();
      else
        known->second = *payer;
    }
    if (auto of = spend.find(known->second); of != spend.end())
      of->second = of->second + price_of(d.value);
    return failed.ok();
  }));
  return failed;
}

/// To others than the instance itself.
status add_sent(const records::reader& state, const owned& own, sums& spend) {
  return state.each<chain_message>([&](const stored<chain_message>& m) {
    auto from = own.find(m.value.from), to = own.find(m.value.to);
    bool leaves = m.value.purpose == "send" && m.value.state != message_state::failed && from != own.end()
                  && (to == own.end() || to->second != from->second);
    if (leaves)
      spend[from->second] = spend[from->second] + m.value.value;
  });
}

result<sums> spend_of(const records::reader& state, const std::set<instance_id>& of) {
  sums spend;
  for (auto& id : of)
    spend[id] = {};
  WEIR_TRY(auto own, addresses_of(state, of));
  WEIR_CHECK(add_promised(state, own, spend));
  WEIR_CHECK(add_sent(state, own, spend));
  return spend;
}

/// Written anew as it is: whoever else takes something at this moment has to look again.
void take_turn(const stored<ffs::instance>& i, transaction_builder& t) {
  t.update(i, i.value);
}

} // namespace

result<std::uint64_t> bytes_used(const records::reader& state, const records::record_store& local,
                                 const instance_id& of) {
  WEIR_TRY(const auto used, accounts::usage_of(state, local, ffs::owner_of(of)));
  return used.bytes;
}

result<token_amount> spent(const records::reader& state, const instance_id& of) {
  WEIR_TRY(auto spend, spend_of(state, {of}));
  return spend[of];
}

result<std::map<instance_id, use>> used(const records::reader& state, const records::record_store& local,
                                        const std::set<instance_id>& of) {
  std::map<instance_id, use> out;
  if (of.empty())
    return out;
  WEIR_TRY(auto spend, spend_of(state, of));
  for (auto& id : of) {
    auto& u = out[id];
    WEIR_TRY(u.bytes, bytes_used(state, local, id));
    auto count_job = [&u](const stored<ffs::cid_entry>& e) { u.jobs += e.value.queued.value.empty() ? 0 : 1; };
    WEIR_CHECK(state.each<ffs::cid_entry>(count_job, {records::encode_prefix(id), {}}));
    u.spend = spend[id];
  }
  return out;
}

status take_bytes(const records::reader& state, const records::record_store& local, const instance_id& of,
                  const cid& id, std::uint64_t size, transaction_builder& t) {
  return accounts::charge(state, local, ffs::owner_of(of), id, size, t);
}

status take_bytes(const records::reader& state, const records::record_store& local, const owner_id& of, const cid& id,
                  std::uint64_t size, transaction_builder& t) {
  const auto owner = records::account_of_pin(of);
  return accounts::charge(state, local, owner.value.empty() ? of : owner, id, size, t);
}

status take_spend(const records::reader& state, const instance_id& of, const token_amount& more,
                  transaction_builder& t) {
  WEIR_TRY(instance_record i, state.find<ffs::instance>(of));
  if (!i || i->value.limits.spend.zero() || more.zero())
    return {};
  WEIR_TRY(auto before, spent(state, of));
  auto& limit = i->value.limits.spend;
  if (auto sum = before + more; sum > limit)
    return fail(errc::insufficient_funds,
                "The instance would exceed its spending quota of " + limit.fil() + ": " + before.fil()
                    + " is spent or reserved, and this needs " + more.fil() + ", which is " + (sum - limit).fil()
                    + " more than the quota allows.",
                sum.decimal(), limit.decimal());
  take_turn(*i, t);
  return {};
}

status take_spend(const records::reader& state, const content_id& of, const token_amount& more,
                  transaction_builder& t) {
  WEIR_TRY(auto c, state.find<content>(of));
  auto instance = c ? ffs::instance_of(c->value.owner) : instance_id{};
  return instance.value.empty() ? status{} : take_spend(state, instance, more, t);
}

status take_spend(const records::reader& state, const chain_message& m, transaction_builder& t) {
  if (m.purpose != "send")
    return {};
  WEIR_TRY(auto from, state.find<wallet_address>(m.from));
  WEIR_TRY(auto to, state.find<wallet_address>(m.to));
  auto of = from ? from->value.instance : instance_id{};
  if (of.value.empty() || (to && to->value.instance == of))
    return {};
  return take_spend(state, of, m.value, t);
}

} // namespace weir::quotas
