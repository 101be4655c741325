#include "actors/accounts/credentials/issued_keys.hpp"

#include "actors/accounts/credentials/invitation_codes.hpp"
#include "actors/accounts/credentials/lookup.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/credentials/makers.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir::credentials {

namespace {

/// Lists what the user has issued, and builds the transaction that ends or keeps it.
class issued_key_plan {
public:
  issued_key_plan(const records::reader& state, unix_ms now, const withdrawal& of, bool keeps, transaction_builder& t)
      : state_{state}, now_{now}, of_{of}, keeps_{keeps}, t_{t} {}

  result<std::vector<issued_key>> run() {
    WEIR_CHECK(add_each(&issued_key_plan::add_token)); // first, because it finds the user's tokens
    WEIR_CHECK(add_each(&issued_key_plan::add_password));
    WEIR_CHECK(add_each(&issued_key_plan::add_s3_key));
    WEIR_CHECK(add_each(&issued_key_plan::add_share_link));
    WEIR_CHECK(add_each(&issued_key_plan::add_grant));
    WEIR_CHECK(add_each(&issued_key_plan::add_invitation));
    return std::move(found_);
  }

private:
  template <class Record>
  status add_each(status (issued_key_plan::*add)(const stored<Record>&)) {
    status added;
    WEIR_CHECK(state_.each<Record>([&](const stored<Record>& row) { return (added = (this->*add)(row)).ok(); }));
    return added;
  }

  bool has_expired(unix_ms expires) const { return expires.value != 0 && expires < now_; }

  /// A token of the same name may have existed earlier, so the times are compared.
  bool is_maker(const std::string& maker, unix_ms created) const {
    const auto token = own_token_makers_.find(maker);
    return maker == "user:" + of_.user.value || (token != own_token_makers_.end() && token->second <= created);
  }

  template <class Record>
  void keep(const stored<Record>& row) {
    auto kept = row.value;
    kept.maker = "user:" + operator_owner.value;
    if constexpr (requires { kept.maker_users; })
      std::erase(kept.maker_users, of_.user.value);
    t_.update(row, kept);
  }

  /// A session is not listed. It shares the fate of the password.
  status add_token(const stored<access_token>& row) {
    const auto& token = row.value;
    const auto& makers = token.maker_users;
    if (token.revoked || (token.owner != of_.user && std::ranges::count(makers, of_.user.value) == 0))
      return {};
    if (token.owner == of_.user || has_operator_rights(token)) {
      if (std::ranges::count(of_.keep, token.name) == 0) {
        own_tokens_.insert(token.hash);
        own_token_makers_.emplace("token:" + token.name, token.created);
      }
      return {};
    }
    if (makers.back() == token.owner.value || has_expired(token.expires))
      return {};
    WEIR_TRY(const auto listed, state_.find<accounts::user_key>({token.owner, token.hash}));
    const accounts::api_key key{listed ? listed->value : accounts::user_key{}, token};
    if (!key.listing.session)
      found_.push_back(
          {listed ? "key" : "token", listed ? key.id() : token.name, token.owner, key.listing.label, token.expires});
    if (keeps_)
      keep(row);
    else if (listed)
      accounts::revoke_key(key, t_);
    else
      t_.erase(token).say(event_kind::token_revoked, token.name, token.owner);
    return keeps_ ? status{} : unbind_from_token(state_, token.hash, t_);
  }

  status add_password(const stored<accounts::user>& row) {
    auto account = row.value;
    if (account.admin || account.name == of_.user || account.password_hash.empty()
        || std::ranges::count(account.maker_users, of_.user.value) == 0)
      return {};
    found_.push_back({"password", {}, account.name, {}, {}});
    if (keeps_) {
      keep(row);
      return {};
    }
    account.password_hash.clear();
    maker{}.mark(account);
    t_.update(row, account).say(event_kind::user_changed, account.name.value, account.name);
    return {};
  }

  template <class Record>
  status add_bound(const stored<Record>& row, const std::string& credential, issued_key shown, event_kind revoked) {
    const auto& record = row.value;
    if (record.owner == of_.user || has_expired(record.expires))
      return {};
    WEIR_TRY(const auto creator, creator_of(state_, record.owner, credential));
    if (!own_tokens_.contains(creator) && !is_maker(record.maker, record.created))
      return {};
    WEIR_TRY(const bool ended, has_ended(state_, record, now_));
    if (ended)
      return {};
    unbind_from_creator(record.owner, credential, t_);
    if (keeps_)
      keep(row);
    else
      t_.erase(record).say(revoked, shown.id, record.owner);
    found_.push_back(std::move(shown));
    return {};
  }

  status add_s3_key(const stored<s3_key>& row) {
    const auto& key = row.value;
    return add_bound(row, s3_key_credential(key.access_key), {"s3", key.access_key, key.owner, key.name, key.expires},
                     event_kind::s3_key_revoked);
  }

  status add_share_link(const stored<share_link>& row) {
    const auto& link = row.value;
    return add_bound(row, share_link_credential(link.hash),
                     {"share", share_view::of(link).id, link.owner, link.path, link.expires},
                     event_kind::share_revoked);
  }

  /// Any owner may grant her own collections, so those grants do not depend on her rights as an admin.
  status add_grant(const stored<collection_grant>& row) {
    const auto& grant = row.value;
    if (!is_maker(grant.maker, grant.created))
      return {};
    WEIR_TRY(const auto target, state_.find<collection>(grant.collection));
    if (!target || target->value.owner == of_.user)
      return {};
    found_.push_back({"grant", grant.collection.value, grant.user, target->value.name, {}});
    if (!keeps_)
      return revoke_grant(state_, grant, t_);
    keep(row);
    return {};
  }

  status add_invitation(const stored<accounts::invitation>& row) {
    auto invitation = row.value;
    if (invitation.created_by != of_.user || !invitation.claimed_by.value.empty() || has_expired(invitation.expires))
      return {};
    found_.push_back({"invitation", accounts::listed_code(invitation), operator_owner, {}, invitation.expires});
    invitation.created_by = operator_owner;
    if (keeps_)
      t_.update(row, invitation);
    else
      t_.remove(row).say(event_kind::invitation_revoked, of_.user.value, operator_owner);
    return {};
  }

  const records::reader& state_;
  unix_ms now_;
  const withdrawal& of_;
  bool keeps_;
  transaction_builder& t_;
  /// The hashes of the user's tokens, and of those with the operator's rights that end with her.
  std::set<std::string> own_tokens_;
  std::map<std::string, unix_ms> own_token_makers_; ///< the same as makers, with the time of their creation
  std::vector<issued_key> found_;
};

} // namespace

result<std::vector<issued_key>> keys_issued_by(const records::reader& state, const withdrawal& of, unix_ms now) {
  transaction_builder unused;
  return issued_key_plan{state, now, of, false, unused}.run();
}

result<std::vector<issued_key>> end_issued_keys(const records::reader& state, const withdrawal& of, unix_ms now,
                                                records::transaction_builder& t) {
  if (!of.is_reversible)
    return issued_key_plan{state, now, of, false, t}.run();
  WEIR_TRY(auto all, keys_issued_by(state, of, now));
  std::erase_if(all, [](const issued_key& each) { return each.owner != operator_owner; });
  return all;
}

status keep_issued_keys(const records::reader& state, const withdrawal& of, unix_ms now,
                        records::transaction_builder& t) {
  WEIR_CHECK(issued_key_plan(state, now, of, true, t).run());
  return {};
}

} // namespace weir::credentials
