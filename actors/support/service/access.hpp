#pragma once
// Who is calling, and whether that is enough. Every transport decides access with these functions.
#include "messages/types/ffs.hpp"
#include "messages/types/records.hpp"
#include "messages/types/result.hpp"

#include <string>
#include <string_view>

namespace weir {

inline constexpr const char* operator_name = "local";
inline const owner_id operator_owner{operator_name};

struct caller {
  owner_id owner;
  bool admin = false;
  instance_id instance;                   ///< of an FFS token; empty for a user's or the operator's
  std::uint32_t scopes = ffs::scope::all; ///< of an FFS token or an API key
  std::string token_hash;                 ///< names the credential (credentials.hpp); empty without one
  unix_ms expires;                        ///< of the token; 0 is never

  /// Whether the caller may know that something of this owner exists.
  bool sees(const owner_id& of) const { return admin || of == owner; }
  bool sees(const bucket& b) const { return b.global() || sees(b.owner); }
};

// Clang initializes the inline variables of a precompiled header in any order, so none may read another.
inline const caller local_operator{owner_id{operator_name}, true, {}, ffs::scope::all, {}, {}};

/// What an operation requires of its caller.
struct access {
  enum class role : std::uint8_t {
    anyone,  ///< no token is checked
    user,    ///< any caller; the handler shows only what the caller owns
    tenant,  ///< the operator, or a token of the FFS instance that the call names
    admin,   ///< the operator
    account, ///< a user or the operator, but no FFS token
  };
  role needs = role::admin;
  std::uint32_t scope = 0; ///< that an FFS token or an API key must have
  bool is_upload = false;  ///< an upload-only API key is enough
  bool is_append = false;  ///< an append-only key is enough
  bool is_metrics = false; ///< a token for metrics is enough
};

/// The only scope of an upload-only API key.
inline constexpr std::uint32_t upload_scope = ffs::scope::all + 1;
/// The scopes of an append-only key. It lacks `store`, so it is a read-only key wherever a rule does not name it.
inline constexpr std::uint32_t append_scopes = ffs::scope::read | (upload_scope << 1);

/// The only scope of a token for metrics.
inline constexpr std::uint32_t metrics_scope = upload_scope << 2;

inline bool is_append_only(const caller& who) {
  return who.scopes == append_scopes;
}

namespace allow {
inline constexpr access anyone{access::role::anyone};
inline constexpr access reader{access::role::user, ffs::scope::read};
inline constexpr access writer{access::role::user, ffs::scope::store};
inline constexpr access uploader{access::role::user, ffs::scope::store, true};
/// Only for operations whose changes pass `collections::enforce_append_only`.
inline constexpr access appender{access::role::user, ffs::scope::store, false, true};
inline constexpr access account_reader{access::role::account, ffs::scope::read};
inline constexpr access account_admin{access::role::account, ffs::scope::admin};
inline constexpr access tenant_reader{access::role::tenant, ffs::scope::read};
inline constexpr access tenant_writer{access::role::tenant, ffs::scope::store};
inline constexpr access tenant_wallet{access::role::tenant, ffs::scope::wallet};
inline constexpr access tenant_admin{access::role::tenant, ffs::scope::admin};
inline constexpr access admin{access::role::admin};
inline constexpr access metrics_reader{.needs = access::role::admin, .is_metrics = true};
} // namespace allow

/// errc::forbidden when the caller lacks the role or the scope.
status authorize(const caller& who, access rule);
/// errc::not_found: "There is no such `kind`." Also the answer for what belongs to another owner.
error no_such(std::string_view kind, std::string id);

} // namespace weir
