#include "actors/accounts/credentials/credential_service.hpp"
#include "actors/accounts/credentials/grant_requests.hpp"
#include "actors/collections/entries.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/credentials/makers.hpp"
#include "messages/types/text.hpp"

namespace weir::credentials {

namespace {

status check_new_grant(const records::reader& state, const collection& target, const collection_grant& grant) {
  if (grant.user == target.owner)
    return fail(errc::invalid_argument, "The user owns this collection, and needs no grant.", grant.user.value);
  WEIR_TRY(const auto policy, collections::policy_of(state, target.id));
  if (grant.can_write && policy.versioning != versioning_state::on)
    return fail(errc::precondition,
                "A write grant needs versions, so that the user cannot destroy a file. Turn them on with `weir "
                "collection change NAME --versions`.",
                target.name);
  WEIR_TRY(const auto all, grants_of(state, target.id));
  if (all.size() >= max_grants && std::ranges::count(all, grant.user, &collection_grant::user) == 0)
    return fail(errc::too_large, "The collection has too many grants. Revoke one first.", {},
                std::to_string(max_grants));
  return {};
}

task<grant_view> on_set_grant(const request_context& c, const set_grant_request& q) {
  WEIR_CO_CHECK(check_lasting(c.who, *c.newest(), "grant access to a collection"));
  const auto build = [&c, &q](const records::reader& state, grant_view& out) -> result<transaction_builder> {
    WEIR_TRY(const auto target, collections::find_collection(c.who, state, q.id));
    WEIR_TRY(const auto account, accounts::find_user(state, owner_id{ascii_lower(q.user)}));
    if (account.value.deleting)
      return fail(errc::precondition, "The user is being deleted.", q.user);
    WEIR_TRY(const auto by, maker_of(c.who, state));
    const collection_grant grant{target.id, account.value.name, q.level == "write", c.now(), by.user_or_name()};
    WEIR_CHECK(check_new_grant(state, target, grant));
    WEIR_TRY(const auto before, state.find<collection_grant>({grant.collection, grant.user}));
    const bool is_unchanged = before && before->value.can_write == grant.can_write;
    out = grant_view::of(is_unchanged ? before->value : grant);
    transaction_builder t;
    if (is_unchanged)
      return t;
    WEIR_TRY(const auto record, collections::get_collection(state, target.id));
    t.update(record, record.value); // so that a concurrent removal of the collection sees the grant
    t.must_be_unchanged(account).put(grant);
    t.say(event_kind::grant_changed, target.id.value, target.owner,
          {records::fact("user", grant.user), records::fact("access", out.level)});
    return t;
  };
  WEIR_AWAIT(auto granted, c.commit<grant_view>(build, {.patient = false}));
  crash_point("credential.created");
  co_return granted;
}

task<nothing> on_revoke_grant(const request_context& c, const revoke_grant_request& q) {
  WEIR_TRY(const auto target, collections::find_collection(c.who, *c.newest(), q.id));
  WEIR_TRY(const auto found, c.newest()->find<collection_grant>({target.id, owner_id{ascii_lower(q.user)}}));
  if (!found)
    return fail(errc::not_found, "The user has no grant for this collection.", q.user);
  return revoke_credential(c, found->value,
                           [grant = found->value](const records::reader& state, transaction_builder& t) {
                             return revoke_grant(state, grant, t);
                           });
}

} // namespace

void credential_service::serve_grants() {
  serve(on_set_grant);
  serve(on_revoke_grant);
}

} // namespace weir::credentials
