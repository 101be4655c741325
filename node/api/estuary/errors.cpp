#include "node/api/estuary/errors.hpp"

#include "adapters/http/message.hpp"

namespace weir::api::estuary {

error_kind kind_of_error(errc code) {
  if (code == errc::disk_full)
    return {400, "ERR_CONTENT_SIZE_OVER_LIMIT"};
  switch (const int status = code == errc::unsupported ? 501 : info(code).http) {
  case 400:
  case 409:
  case 412:
  case 413:
  case 422:
    return {400, "ERR_INVALID_INPUT"};
  case 401:
    return {401, "ERR_INVALID_TOKEN"};
  case 403:
    return {403, "ERR_NOT_AUTHORIZED"};
  case 404:
    return {404, "ERR_RECORD_NOT_FOUND"};
  default:
    return {status, http::reason_of(status)};
  }
}

} // namespace weir::api::estuary
