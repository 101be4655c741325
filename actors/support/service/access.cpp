#include "actors/support/service/access.hpp"

namespace weir {

status authorize(const caller& who, access rule) {
  if (who.scopes == metrics_scope && rule.needs != access::role::anyone)
    return rule.is_metrics ? status{} : fail(errc::forbidden, "This token can only read /metrics.");
  if (rule.needs == access::role::admin && !who.admin)
    return fail(errc::forbidden, "Only the operator may do this. Use an admin token.");
  if (rule.needs == access::role::account && !who.instance.value.empty())
    return fail(errc::forbidden, "An FFS token has no account. Use a user's API key.");
  if ((who.scopes & rule.scope) == rule.scope || (rule.is_upload && who.scopes == upload_scope))
    return {};
  if (is_append_only(who))
    return rule.is_append ? status{}
                          : fail(errc::forbidden, "This key is append-only: it can only read, and add to collections "
                                                  "that keep versions. Use a key with full access.");
  if (who.instance.value.empty())
    return fail(errc::forbidden, std::string{"This API key is "} + (who.scopes == upload_scope ? "upload" : "read")
                                     + "-only. Use a key of the level `user`.");
  const auto needed = ffs::scopes_text(rule.scope);
  return fail(errc::forbidden, "This token lacks the scope `" + needed + "`.", ffs::scopes_text(who.scopes), needed);
}

error no_such(std::string_view kind, std::string id) {
  return fail(errc::not_found, "There is no such " + std::string{kind} + ".", std::move(id));
}

} // namespace weir
