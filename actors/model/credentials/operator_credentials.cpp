#include "actors/model/credentials/operator_credentials.hpp"

#include "actors/model/accounts/users.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/cluster/tables.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/makers.hpp"
#include "actors/support/schema/records.hpp"
#include "actors/support/shell_word.hpp"

#include <algorithm>

namespace weir::credentials {

namespace {

/// Lists the credentials, and builds the transaction that a user's withdrawal needs.
class withdrawal_plan {
public:
  withdrawal_plan(const records::reader& state, unix_ms now, const withdrawal& of, transaction_builder& t)
      : state_{state}, now_{now}, of_{of}, t_{t} {}

  result<operator_credentials> run() {
    WEIR_TRY(members_, state_.list<cluster::member>());
    WEIR_CHECK(add_each(&withdrawal_plan::add_token));
    WEIR_CHECK(add_each(&withdrawal_plan::add_password));
    WEIR_CHECK(add_each(&withdrawal_plan::add_join_token));
    for (const auto& name : of_.keep)
      if (std::ranges::count(kept_, name) == 0)
        return fail(errc::invalid_argument,
                    "`keep` must name a credential that would end, and that is not one of the user's own keys. A dry "
                    "run lists them.",
                    name.substr(0, 200));
    std::ranges::sort(found_, {}, &operator_credential::name);
    return std::move(found_);
  }

private:
  enum class fate : std::uint8_t { unaffected, kept, ended };

  template <class Record>
  status add_each(status (withdrawal_plan::*add)(const stored<Record>&)) {
    status added;
    WEIR_CHECK(state_.each<Record>([&](const stored<Record>& row) { return (added = (this->*add)(row)).ok(); }));
    return added;
  }

  bool has_expired(unix_ms expires) const { return expires.value != 0 && expires < now_; }

  /// A kept credential forgets the user, so that what it creates later does not end with her either.
  template <class Record>
  fate decide(const stored<Record>& row, const std::string& name) {
    auto kept = row.value;
    if (std::erase(kept.maker_users, of_.user.value) == 0)
      return fate::unaffected;
    if (std::ranges::count(of_.keep, name) == 0)
      return fate::ended;
    kept_.push_back(name);
    t_.update(row, kept);
    return fate::kept;
  }

  std::string shown_maker(const std::string& maker) const {
    for (const auto& m : members_)
      if (maker == member_maker(m.value.id))
        return member_maker(m.value.name);
    return maker;
  }

  /// The sessions of a user are not listed. They share the name and the fate of her password.
  status add_token(const stored<access_token>& row) {
    const auto& token = row.value;
    if (!has_operator_rights(token) || token.revoked || !token.instance.value.empty() || has_expired(token.expires))
      return {};
    WEIR_TRY(const auto listed, state_.find<accounts::user_key>({token.owner, token.hash}));
    const bool is_sign_in = listed && token.owner == operator_owner;
    const bool is_login = listed && !is_sign_in && listed->value.session;
    const bool is_own = token.owner == of_.user;
    bool ends = is_own || decide(row, is_login ? token.owner.value : token.name) == fate::ended;
    const bool revokes = ends && (!of_.is_reversible || is_sign_in); // else `check_makers_enabled` refuses it
    if (revokes && !listed)
      t_.erase(token).say(event_kind::token_revoked, token.name);
    else if (revokes && !is_own)
      accounts::revoke_key({listed->value, token}, t_);
    ends = ends || (!of_.member.empty() && token.maker == member_maker(of_.member));
    const char* kind = is_sign_in ? "sign-in" : listed ? "key" : token.admin ? "token" : "data-token";
    if (!is_login)
      found_.push_back({kind, token.name, token.owner, shown_maker(token.maker), token.expires,
                        (token.name.starts_with('-') ? "weir token rm -- " : "weir token rm ") + shell_word(token.name),
                        ends});
    return {};
  }

  status add_password(const stored<accounts::user>& row) {
    auto account = row.value;
    if (!account.admin || account.password_hash.empty())
      return {};
    const auto& name = row.value.name;
    const bool ends = name == of_.user || decide(row, name.value) == fate::ended;
    found_.push_back({"password", name.value, name, account.maker, {}, "weir user demote " + name.value, ends});
    if (!ends || name == of_.user || of_.is_reversible)
      return {};
    account.password_hash.clear();
    maker{}.mark(account);
    t_.update(row, account).say(event_kind::user_changed, name.value, name);
    return {};
  }

  status add_join_token(const stored<cluster::member_invitation>& row) {
    const auto& invitation = row.value;
    if (!invitation.used_by.empty() || has_expired(invitation.expires))
      return {};
    const auto name = join_token_name(invitation.key);
    const bool ends = decide(row, name) == fate::ended;
    if (ends)
      t_.remove(row).say(event_kind::token_revoked, name);
    found_.push_back(
        {"join", name, operator_owner, invitation.maker, invitation.expires, "weir token rm " + name, ends});
    return {};
  }

  const records::reader& state_;
  unix_ms now_;
  const withdrawal& of_;
  transaction_builder& t_;
  std::vector<stored<cluster::member>> members_;
  operator_credentials found_;
  std::vector<std::string> kept_;
};

} // namespace

std::string operator_credential::text() const {
  const std::string what = kind == "password"     ? "the password of the admin "
                           : kind == "sign-in"    ? "the sign-in link "
                           : kind == "join"       ? "the cluster invitation "
                           : kind == "data-token" ? "the token for the operator's data "
                           : kind == "key"        ? "the admin key "
                                                  : "the admin token ";
  const auto colon = maker.find(':');
  if (colon == std::string::npos)
    return what + name + ", of an unknown maker";
  if (maker == member_maker({}))
    return what + name + ", made by a node for its file admin-token";
  return what + name + ", made by the " + maker.substr(0, colon) + " " + maker.substr(colon + 1);
}

void operator_credential::describe(schema::builder& f) {
  f.named("OperatorCredential");
  f("kind", kind, "`join` is an unused invitation to the cluster, and `data-token` a token of the owner `local`.")
      .one_of("token sign-in key password join data-token");
  f("name", name, "For a password, the user's name.");
  f("owner", owner);
  f("maker", maker, "user:NAME, token:NAME, or member:NAME for a node's own token. Empty if it is unknown.");
  f("expires", expires, "0 is never.");
  f("command", command, "The command that ends it.");
  f("ends", ends, "It ends with the user or the member, or is refused while the user is disabled.");
}

result<operator_credentials> list_operator_credentials(const records::reader& state, unix_ms now,
                                                       const withdrawal& of) {
  transaction_builder unused;
  return withdrawal_plan{state, now, of, unused}.run();
}

result<operator_credentials> end_credentials_of_user(const records::reader& state, unix_ms now, const withdrawal& of,
                                                     transaction_builder& t) {
  WEIR_TRY(auto all, withdrawal_plan(state, now, of, t).run());
  WEIR_TRY(const auto account, state.get<accounts::user>(of.user));
  if (!account.value.admin && of.keep.empty() && std::ranges::none_of(all, &operator_credential::ends))
    all.clear();
  return all;
}

status end_token_of_member(const records::reader& state, const std::string& member_id, transaction_builder& t) {
  WEIR_TRY(const auto tokens, state.list<access_token>());
  for (const auto& token : tokens) {
    if (token.value.maker != member_maker(member_id))
      continue;
    t.erase(token.value).say(event_kind::token_revoked, token.value.name);
    WEIR_CHECK(unbind_from_token(state, token.value.hash, t));
  }
  return {};
}

std::string join_token_name(const std::string& key) {
  constexpr std::size_t digits = 12;
  return "join-" + key.substr(0, digits);
}

} // namespace weir::credentials
