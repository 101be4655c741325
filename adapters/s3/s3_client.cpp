#include "adapters/s3/s3_client.hpp"

#include "adapters/s3/s3_xml.hpp"

#include <charconv>

namespace weir::clients {

namespace {

constexpr const char* s3_peer = "The S3 server";
constexpr std::string_view no_such_upload = "NoSuchUpload";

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
      : later{std::move(l)}, client{c}, session{std::move(o)} {}

  void send(const std::shared_ptr<s3_call>& call, then<http::client_response> done) {
    client.fetch(session.next_attempt(*call),
                 [self = shared_from_this(), call, done = std::move(done)](result<http::client_response> got) {
                   const auto delay = self->session.retry_delay(*call, got);
                   if (const auto later = self->later.lock(); delay && later)
                     return later->after(*delay, [self, call, done] { self->send(call, done); });
                   if (got && !is_success(*got, call->request.wants))
                     return done(refusal(*got, self->session.options().bucket));
                   done(std::move(got));
                 });
  }

  /// An answer of the 200s with the wanted result is one; the rest are errors.
  void ask(s3_request what, then<http::client_response> done) {
    send(std::make_shared<s3_call>(session.begin(std::move(what))), std::move(done));
  }
  void ask(s3_request what, then_status done) {
    ask(std::move(what), [done = std::move(done)](const result<http::client_response>& got) {
      done(got ? status{} : status{got.error()});
    });
  }

  /// A HEAD is answered without a word, so that a bucket that is gone looks like an object that is.
  void why_not_there(const error& said, then<s3_object> done) {
    ask({.verb = "HEAD", .key = {}},
        [said, name = session.options().bucket, done = std::move(done)](const status& bucket) {
          done(!bucket && bucket.error().code == errc::not_found ? no_bucket(name) : said);
        });
  }

  std::weak_ptr<delays> later;
  http::client& client;
  s3_session session;
};

s3_client::s3_client(std::shared_ptr<delays> later, http::client& client, s3_options options)
    : core_{std::make_shared<core>(std::move(later), client, std::move(options))} {}

const s3_options& s3_client::options() const {
  return core_->session.options();
}

void s3_client::put(const std::string& key, bytes body, then_status done) {
  core_->ask(s3_request::put(key, std::move(body)), std::move(done));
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
  s3_request what{.verb = "GET", .key = of.key, .fields = {{"If-Match", of.etag}}, .range = range};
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
  core_->ask(s3_request::start_parts(key), [done = std::move(done)](const result<http::client_response>& got) {
    if (!got)
      return done(got.error());
    done(xml_text(got->body, "UploadId"));
  });
}

void s3_client::put_part(const std::string& key, const std::string& upload, int number, bytes body,
                         then<std::string> etag) {
  core_->ask(s3_request::put_part(key, upload, static_cast<std::size_t>(number), std::move(body)),
             [etag = std::move(etag)](const result<http::client_response>& got) {
               if (!got)
                 return etag(got.error());
               etag(std::string{got->fields.get("ETag").value_or("")});
             });
}

void s3_client::finish_parts(const std::string& key, const std::string& upload, const std::vector<std::string>& etags,
                             then_status done) {
  core_->ask(s3_request::finish_parts(key, upload, etags), std::move(done));
}

void s3_client::drop_parts(const std::string& key, const std::string& upload, then_status done) {
  core_->ask(s3_request::drop_parts(key, upload),
             [done = std::move(done)](const status& how) { done(nothing_there(how) ? status{} : how); });
}

} // namespace weir::clients
