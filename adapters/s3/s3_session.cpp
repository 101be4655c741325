#include "adapters/s3/s3_session.hpp"

#include "adapters/http/retry_after.hpp"
#include "adapters/http/url.hpp"
#include "adapters/s3/s3_xml.hpp"
#include "messages/types/base64.hpp"
#include "storage/hash/md5.hpp"

#include <cstdlib>

namespace weir::clients {

namespace {

constexpr const char* s3_object_type = "application/vnd.ipld.car";
constexpr unsigned max_s3_corrections = 4;
/// An endpoint that has never answered is probably misconfigured.
constexpr unsigned max_unanswered_attempts = 5;
constexpr std::int64_t tolerated_clock_seconds = 240;

} // namespace

s3_request s3_request::put(std::string key, http::owned_bytes body) {
  return {"PUT", std::move(key), {}, {{"Content-Type", s3_object_type}}, std::move(body), s3_result::etag_field};
}

s3_request s3_request::start_parts(std::string key) {
  return {"POST", std::move(key), {{"uploads", ""}}, {{"Content-Type", s3_object_type}}, {}, s3_result::upload_id};
}

s3_request s3_request::put_part(std::string key, std::string upload, std::size_t number, http::owned_bytes body) {
  s3_query query{{"partNumber", std::to_string(number)}, {"uploadId", std::move(upload)}};
  return {"PUT", std::move(key), std::move(query), {}, std::move(body), s3_result::etag_field};
}

s3_request s3_request::finish_parts(std::string key, std::string upload, const std::vector<std::string>& etags) {
  std::string list = "<CompleteMultipartUpload>";
  for (std::size_t i = 0; i < etags.size(); ++i)
    list +=
        "<Part><PartNumber>" + std::to_string(i + 1) + "</PartNumber><ETag>" + xml_escape(etags[i]) + "</ETag></Part>";
  return {"POST",
          std::move(key),
          {{"uploadId", std::move(upload)}},
          {{"Content-Type", "application/xml"}},
          list + "</CompleteMultipartUpload>",
          s3_result::completed_object};
}

s3_request s3_request::drop_parts(std::string key, std::string upload) {
  return {"DELETE", std::move(key), {{"uploadId", std::move(upload)}}};
}

s3_session::s3_session(s3_options options) : options_{std::move(options)} {
  const auto url = s3_url::parse(options_.url).value_or({options_.url, {}}); // the first request reports a wrong one
  const auto bucket = "/" + http::percent_encode(options_.bucket);
  options_.url = url.origin;
  is_virtual_host_ = url.is_virtual_host;
  bucket_path_ = is_virtual_host_ || url.path == bucket ? url.path : url.path + bucket; // consoles show such URLs
}

s3_call s3_session::begin(s3_request request) const {
  auto hash = to_hex(sha2_256(request.body.view));
  if (request.verb == "PUT") { // a bucket with a default retention refuses a write without it
    md5_stream md5;
    md5.update(request.body.view);
    request.fields.set("Content-MD5", base64_encode(md5.current()));
  }
  return {std::move(request), std::move(hash), retry_schedule{options_.retries}};
}

http::client_request s3_session::next_attempt(s3_call& call) const {
  call.signed_after = corrections_;
  const auto& request = call.request;
  auto origin = options_.url;
  if (const auto scheme = origin.find("://"); is_virtual_host_)
    origin.insert(scheme + 3, options_.bucket + ".");
  signed_request what{request.verb, bucket_path_, request.query, request.fields, call.payload_hash};
  if (!request.key.empty())
    what.path += "/" + http::percent_encode(options_.prefix + request.key, true);
  else if (is_virtual_host_)
    what.path += "/";
  if (const auto& who = options_.who; !who.access_key.empty()) {
    const signing how{who, options_.region, "s3", amz_time(options_.now() + clock_offset_)};
    what.fields.set("Host", http::parse_url(origin).value_or({}).authority);
    what.fields.set("x-amz-date", how.time);
    what.fields.set("x-amz-content-sha256", what.payload_hash);
    if (!who.session_token.empty())
      what.fields.set("x-amz-security-token", who.session_token);
    what.fields.set("Authorization", sign(what, how));
  }
  const auto parts = std::max<std::size_t>(1, request.body.view.size() / options_.part_size);
  return {.verb = what.verb,
          .url = origin + what.path + (what.query.empty() ? "" : "?" + canonical_query(what.query)),
          .fields = std::move(what.fields),
          .body = request.body,
          .range = request.range, // need not be signed
          .max_body = 8 << 20,
          .connect_timeout = options_.connect_timeout,
          .stall_timeout = options_.quiet,
          .timeout = options_.timeout * static_cast<std::int64_t>(parts)};
}

/// Amazon S3 can forbid overwriting only by a policy that asks for `If-None-Match`. It is not sent unasked, because it
/// also keeps a damaged object from being replaced, and B2 refuses it.
std::optional<loop::milliseconds> s3_session::retry_delay(s3_call& call, result<http::client_response>& outcome) {
  const auto delay = delay_of_same_request(call, outcome);
  auto& request = call.request;
  if (delay || !outcome || is_success(*outcome, request.wants))
    return delay;
  if (call.denial) {
    outcome = *call.denial;
    return std::nullopt;
  }
  const bool creates = request.wants == s3_result::completed_object || (request.verb == "PUT" && request.query.empty());
  if (!creates || xml_text(outcome->body, "Code") != "AccessDenied")
    return std::nullopt;
  call.denial = *outcome;
  request.fields.set("If-None-Match", "*");
  return loop::milliseconds{0};
}

std::optional<loop::milliseconds> s3_session::delay_of_same_request(s3_call& call,
                                                                    const result<http::client_response>& outcome) {
  if (!outcome) {
    const bool no_answer = outcome.error().code == errc::unreachable || outcome.error().code == errc::timeout;
    const bool hopeful = has_answered_ || call.retries.failures() + 1 < max_unanswered_attempts;
    return no_answer && hopeful ? call.retries.next() : std::nullopt;
  }
  has_answered_ = true;
  if (is_retryable(*outcome, call.request.wants))
    return call.retries.next();
  const bool correctable = outcome->status / 100 == 3 || outcome->status == 400 || outcome->status == 403;
  if (!correctable || call.corrections++ == max_s3_corrections)
    return std::nullopt;
  if (call.signed_after == corrections_ && correct(*outcome)) // otherwise another call has corrected it meanwhile
    ++corrections_;
  return call.signed_after == corrections_ ? std::nullopt : std::optional{loop::milliseconds{0}};
}

bool s3_session::correct(const http::client_response& refusal) {
  if (auto moved = redirected_endpoint(options_, options_.bucket, refusal)) {
    static_cast<s3_endpoint&>(options_) = *std::move(moved);
    return true;
  }
  if (refusal.status / 100 == 3)
    return false;
  // S3 refuses a signature whose time is far from its own. The error code cannot tell, because the response to a HEAD
  // has no body.
  const auto server = http::parse_http_date(refusal.fields.get("Date").value_or(""));
  if (server && std::abs(*server - options_.now() - clock_offset_) > tolerated_clock_seconds) {
    clock_offset_ = *server - options_.now();
    return true;
  }
  const auto current = options_.reload ? options_.reload() : options_.who;
  return current && std::exchange(options_.who, *current) != *current;
}

} // namespace weir::clients
