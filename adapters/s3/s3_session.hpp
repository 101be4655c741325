#pragma once
// The part of the S3 client that does no I/O: it makes the requests for one bucket, signs them, and
// decides whether and when each is repeated. s3_client drives it on a loop, and datasets::s3_store on its own thread.
//
// Every request can be repeated: its body is in memory and its SHA-256 is signed, so the server takes nothing damaged.
#include "adapters/s3/parts_book.hpp"
#include "adapters/s3/s3_redirect.hpp"
#include "adapters/s3/s3_rules.hpp"
#include "adapters/s3/sigv4.hpp"
#include "messages/support/retry.hpp"

#include <ctime>

namespace weir::clients {

struct s3_options : s3_endpoint {
  std::string bucket;
  std::string prefix; ///< before every key
  loop::milliseconds connect_timeout{5'000};
  loop::milliseconds quiet{30'000};
  loop::milliseconds timeout{300'000}; ///< for one request, and again for each `part_size` of its body; zero is none
  retry_policy retries{.first = loop::milliseconds{200}, .max = loop::milliseconds{5'000}, .attempts = 5};
  std::shared_ptr<parts_book> parts; ///< null: what a stop leaves in the bucket stays there
  std::size_t part_size = 16 << 20;  ///< bytes, at least; large objects get larger parts
  std::function<std::int64_t()> now = [] { return std::time(nullptr); }; ///< Unix seconds
};

struct s3_request {
  std::string verb;
  std::string key{}; ///< below the prefix; empty for the bucket itself
  s3_query query{};
  http::headers fields{};
  http::owned_bytes body{};
  s3_result wants = s3_result::none;
  std::optional<http::byte_range> range{};

  static s3_request put(std::string key, http::owned_bytes body);
  /// A large object has parts from 1 on, each of at least 5 MiB but the last.
  static s3_request start_parts(std::string key);
  static s3_request put_part(std::string key, std::string upload, std::size_t number, http::owned_bytes body);
  static s3_request finish_parts(std::string key, std::string upload, const std::vector<std::string>& etags);
  static s3_request drop_parts(std::string key, std::string upload);
};

/// One request with all its attempts.
struct s3_call {
  s3_request request;
  std::string payload_hash;
  retry_schedule retries;
  unsigned signed_after = 0; ///< the session's number of corrections at the last attempt
  unsigned corrections = 0;
  std::optional<http::client_response> denial{}; ///< of a write, which is then repeated on a condition
};

class s3_session {
public:
  explicit s3_session(s3_options options);

  const s3_options& options() const { return options_; }

  s3_call begin(s3_request request) const;
  http::client_request next_attempt(s3_call& call) const;
  /// Returns the delay before the next attempt, or nothing if `outcome` is final. If a conditional write fails too,
  /// `outcome` becomes the denial that led to it.
  std::optional<loop::milliseconds> retry_delay(s3_call& call, result<http::client_response>& outcome);

private:
  std::optional<loop::milliseconds> delay_of_same_request(s3_call& call, const result<http::client_response>& outcome);
  /// Adopts the clock, the region or the new credentials that explain a refusal, and returns whether there were any.
  bool correct(const http::client_response& refusal);

  s3_options options_; ///< its URL is an origin
  std::string bucket_path_;
  bool is_virtual_host_ = false;
  std::int64_t clock_offset_ = 0; ///< seconds by which the server's clock is ahead
  unsigned corrections_ = 0;
  bool has_answered_ = false;
};

} // namespace weir::clients
