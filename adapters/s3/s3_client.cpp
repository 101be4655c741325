#include "adapters/s3/s3_client.hpp"

#include "adapters/http/retry_after.hpp"
#include "adapters/http/url.hpp"
#include "adapters/s3/s3_rules.hpp"
#include "adapters/s3/s3_xml.hpp"
#include "adapters/s3/sigv4.hpp"
#include "storage/hash/digest.hpp"

#include <charconv>
#include <cstdlib>

namespace weir::clients {

namespace {

constexpr const char* s3_peer = "The S3 server";
constexpr std::string_view no_such_upload = "NoSuchUpload";

struct order {
  std::string verb;
  std::string key;
  std::vector<std::pair<std::string, std::string>> query;
  http::headers fields;
  std::shared_ptr<const bytes> body = std::make_shared<const bytes>();
  std::string payload_hash;
  std::optional<http::byte_range> range;
  s3_result wants = s3_result::none;
};

bool no_answer(errc code) {
  return code == errc::unreachable || code == errc::timeout;
}

error no_bucket(const std::string& name) {
  return fail(errc::precondition,
              "The bucket '" + name
                  + "' does not exist. Create it on the S3 server, or change `s3-bucket` in the configuration.",
              name);
}

bool nothing_there(const status& how) {
  return !how
         && (how.error().code == errc::not_found || how.error().code == errc::precondition
             || how.error().value == no_such_upload);
}

error refusal(const http::client_response& got, const std::string& bucket) {
  auto code = xml_text(got.body, "Code"), said = xml_text(got.body, "Message");
  if (code == "NoSuchBucket")
    return no_bucket(bucket);
  auto why = code.empty() ? said : code + ": " + said;
  if (got.status < 300)
    return fail(errc::overloaded, "The S3 server returned status " + std::to_string(got.status) + " without a result.",
                words(why));
  if (got.status < 500 && is_transient_s3_code(code))
    return fail(errc::overloaded, "The S3 server reported a temporary error. Retry later.", words(why));
  // Also the answer to a repeated CompleteMultipartUpload whose first answer was lost. Uploading again settles both.
  if (code == no_such_upload)
    return fail(errc::unreachable, "The multipart upload no longer exists on the S3 server.", code);
  if (got.status == 412)
    return fail(errc::changed, "The S3 object changed while it was being read.");
  if (got.status == 403)
    return fail(errc::forbidden, "The S3 server denied access to the bucket. Check `s3-credentials-file`.", words(why));
  return refused(s3_peer, got.status, why);
}

} // namespace

struct s3_client::core : std::enable_shared_from_this<core> {
  core(std::weak_ptr<delays> l, http::client& c, s3_options o)
      : later{std::move(l)}, client{c}, options{std::move(o)} {}

  http::client_request request(const order& what) const {
    auto at = http::parse_url(options.url);
    signed_request s;
    s.verb = what.verb;
    s.path = "/" + http::percent_encode(options.bucket);
    if (!what.key.empty())
      s.path += "/" + http::percent_encode(options.prefix + what.key, true);
    s.query = what.query;
    s.fields = what.fields;
    s.payload_hash = what.payload_hash;
    signing how{options.who, options.region, "s3", amz_time(options.now() + clock_offset)};
    s.fields.set("Host", at ? at->authority : std::string{});
    s.fields.set("x-amz-date", how.time);
    s.fields.set("x-amz-content-sha256", s.payload_hash);
    http::client_request r;
    r.verb = what.verb;
    auto query = canonical_query(s);
    r.url = options.url + s.path + (query.empty() ? "" : "?" + query);
    r.fields = s.fields;
    r.fields.add("Authorization", sign(s, how));
    r.range = what.range; // need not be signed
    r.body = http::owned_bytes{what.body, bytes_view{*what.body}};
    r.max_body = 8 << 20;
    r.connect_timeout = options.connect_timeout;
    r.stall_timeout = options.quiet;
    r.timeout =
        options.timeout * std::max<std::int64_t>(1, static_cast<std::int64_t>(what.body->size() / options.part_size));
    return r;
  }

  /// S3 refuses a signature whose time is far from its own. Adopts the server's clock if that explains the refusal;
  /// the error code cannot tell, because the answer to a HEAD has no body.
  bool correct_clock(const http::client_response& got, std::int64_t signed_with_offset) {
    constexpr std::int64_t tolerated_seconds = 240;
    const auto server = http::parse_http_date(got.fields.get("Date").value_or(""));
    if ((got.status != 400 && got.status != 403) || !server
        || std::abs(*server - options.now() - signed_with_offset) <= tolerated_seconds)
      return false;
    clock_offset = *server - options.now();
    return true;
  }

  void send(const std::shared_ptr<const order>& what, int failures, then<http::client_response> done) {
    client.fetch(request(*what), [self = shared_from_this(), what, failures, offset = clock_offset,
                                  done = std::move(done)](result<http::client_response> got) mutable {
      bool again =
          got ? self->correct_clock(*got, offset) || is_retryable(*got, what->wants) : no_answer(got.error().code);
      auto later = self->later.lock();
      if (!again || failures + 1 >= self->options.again.attempts || !later)
        return done(std::move(got));
      later->after(self->options.again.pause(failures + 1),
                   [self, what, failures, done = std::move(done)] { self->send(what, failures + 1, done); });
    });
  }

  /// An answer of the 200s with the wanted result is one; the rest are errors.
  void ask(order what, then<http::client_response> done) {
    what.payload_hash = to_hex(sha2_256(*what.body));
    const auto wants = what.wants;
    send(std::make_shared<const order>(std::move(what)), 0,
         [bucket = options.bucket, wants, done = std::move(done)](result<http::client_response> got) {
           if (got && !is_success(*got, wants))
             return done(refusal(*got, bucket));
           done(std::move(got));
         });
  }
  void ask(order what, then_status done) {
    ask(std::move(what), [done = std::move(done)](const result<http::client_response>& got) {
      done(got ? status{} : status{got.error()});
    });
  }

  /// A HEAD is answered without a word, so that a bucket that is gone looks like an object that is.
  void why_not_there(const error& said, then<s3_object> done) {
    ask({.verb = "HEAD", .key = {}}, [said, name = options.bucket, done = std::move(done)](const status& bucket) {
      done(!bucket && bucket.error().code == errc::not_found ? no_bucket(name) : said);
    });
  }

  std::weak_ptr<delays> later;
  http::client& client;
  s3_options options;
  std::int64_t clock_offset = 0; ///< seconds by which the server's clock is ahead
};

s3_client::s3_client(std::shared_ptr<delays> later, http::client& client, s3_options options)
    : core_{std::make_shared<core>(std::move(later), client, std::move(options))} {}

const s3_options& s3_client::options() const {
  return core_->options;
}

void s3_client::put(const std::string& key, bytes body, then_status done) {
  order what{.verb = "PUT", .key = key, .query = {}, .fields = {{"Content-Type", "application/vnd.ipld.car"}}};
  what.body = std::make_shared<const bytes>(std::move(body));
  what.wants = s3_result::etag_field;
  core_->ask(std::move(what), std::move(done));
}

void s3_client::head(const std::string& key, then<s3_object> done) {
  core_->ask({.verb = "HEAD", .key = key}, [core = core_, key,
                                            done = std::move(done)](const result<http::client_response>& got) {
    if (!got)
      return got.error().code == errc::not_found ? core->why_not_there(got.error(), done) : done(got.error());
    auto length = got->fields.get("Content-Length").value_or("");
    s3_object out{key, 0, std::string{got->fields.get("ETag").value_or("")}};
    auto [end, wrong] = std::from_chars(length.data(), length.data() + length.size(), out.size);
    if (wrong != std::errc{} || end != length.data() + length.size() || out.etag.empty())
      return done(fail(errc::protocol, "The S3 server did not report the size of the object."));
    done(std::move(out));
  });
}

void s3_client::get(const s3_object& of, http::byte_range range, then<bytes> done) {
  order what{.verb = "GET", .key = of.key, .query = {}, .fields = {{"If-Match", of.etag}}};
  what.range = range;
  core_->ask(std::move(what), [range, done = std::move(done)](const result<http::client_response>& got) {
    if (!got)
      return done(got.error());
    if (got->body.size() != range.length)
      return done(fail(errc::protocol, "The S3 server's response does not have the requested length.",
                       std::to_string(got->body.size()), std::to_string(range.length)));
    done(to_bytes(as_bytes(got->body)));
  });
}

void s3_client::remove(const std::string& key, then_status done) {
  core_->ask({.verb = "DELETE", .key = key},
             [done = std::move(done)](const status& how) { done(nothing_there(how) ? status{} : how); });
}

void s3_client::start_parts(const std::string& key, then<std::string> done) {
  order what{
      .verb = "POST", .key = key, .query = {{"uploads", ""}}, .fields = {{"Content-Type", "application/vnd.ipld.car"}}};
  what.wants = s3_result::upload_id;
  core_->ask(std::move(what), [done = std::move(done)](const result<http::client_response>& got) {
    if (!got)
      return done(got.error());
    done(xml_text(got->body, "UploadId"));
  });
}

void s3_client::put_part(const std::string& key, const std::string& upload, int number, bytes body,
                         then<std::string> etag) {
  order what{.verb = "PUT", .key = key, .query = {{"partNumber", std::to_string(number)}, {"uploadId", upload}}};
  what.body = std::make_shared<const bytes>(std::move(body));
  what.wants = s3_result::etag_field;
  core_->ask(std::move(what), [etag = std::move(etag)](const result<http::client_response>& got) {
    if (!got)
      return etag(got.error());
    etag(std::string{got->fields.get("ETag").value_or("")});
  });
}

void s3_client::finish_parts(const std::string& key, const std::string& upload, const std::vector<std::string>& etags,
                             then_status done) {
  std::string list = "<CompleteMultipartUpload>";
  for (std::size_t i = 0; i < etags.size(); ++i)
    list +=
        "<Part><PartNumber>" + std::to_string(i + 1) + "</PartNumber><ETag>" + xml_escape(etags[i]) + "</ETag></Part>";
  list += "</CompleteMultipartUpload>";
  order what{
      .verb = "POST", .key = key, .query = {{"uploadId", upload}}, .fields = {{"Content-Type", "application/xml"}}};
  what.body = std::make_shared<const bytes>(to_bytes(as_bytes(list)));
  what.wants = s3_result::completed_object;
  core_->ask(std::move(what), std::move(done));
}

void s3_client::drop_parts(const std::string& key, const std::string& upload, then_status done) {
  core_->ask({.verb = "DELETE", .key = key, .query = {{"uploadId", upload}}},
             [done = std::move(done)](const status& how) { done(nothing_there(how) ? status{} : how); });
}

} // namespace weir::clients
