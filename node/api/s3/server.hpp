#pragma once
// The S3 API. A bucket is a collection and an object is an entry of it; see docs/s3.md.
#include "actors/support/schema/type.hpp"
#include "actors/support/service/task.hpp"
#include "adapters/http/exchange.hpp"

#include <span>

namespace weir::api {

struct services;

http::handler s3_handler(services& node);

namespace s3 {

struct s3_call;

enum class resource : std::uint8_t { service, bucket, object };

struct action {
  resource on;
  http::method verb; ///< GET also serves HEAD, unless HEAD has a row before it
  std::string_view subresource;
  task<nothing> (*handler)(const s3_call&);
  const schema::type& (*request)(); ///< of the operation that the action stands for, whose access rule applies
};
std::span<const action> actions();

} // namespace s3

} // namespace weir::api
