#pragma once
// Estuary's errors. The status and the reason follow from the code of Weir's error, unless a route knows better.
#include "messages/types/error.hpp"

#include <string_view>

namespace weir::api::estuary {

struct error_kind {
  int status = 0;
  std::string_view reason;
};

namespace errors {
inline constexpr error_kind auth_missing{401, "ERR_AUTH_MISSING"};
inline constexpr error_kind auth_missing_bearer{401, "ERR_AUTH_MISSING_BEARER"};
inline constexpr error_kind content_in_collection{400, "ERR_CONTENT_IN_COLLECTION"};
inline constexpr error_kind content_not_found{404, "ERR_CONTENT_NOT_FOUND"};
inline constexpr error_kind invalid_address{401, "invalid address in request body"};
inline constexpr error_kind invalid_auth{401, "ERR_INVALID_AUTH"};
inline constexpr error_kind invalid_claim{400, "ERR_INVALID_MINER_CLAIM_SIG"};
inline constexpr error_kind invalid_filter{404, "ERR_INVALID_FILTER"};
inline constexpr error_kind invalid_invite{404, "ERR_INVALID_INVITE"};
inline constexpr error_kind invalid_password{403, "ERR_INVALID_PASSWORD"};
inline constexpr error_kind invalid_query{400, "ERR_INVALID_QUERY_PARAM_VALUE"};
inline constexpr error_kind invite_used{400, "ERR_INVITE_ALREADY_USED"};
inline constexpr error_kind miner_not_owned{401, "ERR_MINER_NOT_OWNED"};
inline constexpr error_kind not_a_folder{400, "ERR_BAD_REQUEST"};
inline constexpr error_kind retrievals_failed{418, "all retrievals failed"};
inline constexpr error_kind token_expired{401, "ERR_TOKEN_EXPIRED"};
inline constexpr error_kind unknown_server{401, "ERR_NOT_AUTHORIZED"};
inline constexpr error_kind unsupported_content_type{415, "ERR_UNSUPPORTED_CONTENT_TYPE"};
inline constexpr error_kind username_taken{400, "ERR_USERNAME_TAKEN"};
inline constexpr error_kind value_required{404, "ERR_VALUE_REQUIRED"};
} // namespace errors

/// What one of Weir's codes means on a route.
struct error_row {
  errc code;
  error_kind kind;
};

/// What the code means on all other routes.
error_kind kind_of_error(errc code);

} // namespace weir::api::estuary
