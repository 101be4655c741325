#include "adapters/datasets/s3_store.hpp"

#include "adapters/http/url.hpp"
#include "adapters/s3/s3_redirect.hpp"
#include "adapters/s3/s3_xml.hpp"
#include "storage/datasets/source_folder.hpp"
#include "storage/hash/digest.hpp"

#include <algorithm>
#include <charconv>
#include <ctime>
#include <random>
#include <thread>

#include <fcntl.h>

namespace weir::datasets {

namespace s3 {

/// 64 GiB are 4,096 parts, and S3 allows 10,000.
constexpr std::uint64_t part_size = 16 << 20;
/// The waits double from 0.2 to 20 seconds, and last 43 to 85 seconds together. An endpoint that has never answered is
/// probably misconfigured, and gets at most 3 seconds.
constexpr int max_retries = 10, max_retries_unanswered = 4, max_redirects = 3;
constexpr std::chrono::milliseconds first_wait{200}, max_wait{20'000}, cancel_interval{50};

bool is_temporary(const http::client_response& answer) {
  return (answer.status >= 500 && answer.status != 501) || answer.status == 429 || answer.status == 408
         || hot::xml_text(answer.body, "Code") == "RequestTimeout";
}

/// The first 8 bytes of the ETag's hash. Listings and responses may differ in its quotes.
std::int64_t version_of(std::string etag) {
  std::erase(etag, '"');
  const auto digest = sha2_256(as_bytes(etag));
  std::uint64_t version = 0;
  for (std::size_t i = 0; i < 8; ++i)
    version = version << 8 | digest[i];
  return static_cast<std::int64_t>(version | 1);
}

/// Reads "2024-01-02T03:04:05.000Z" as nanoseconds. The part below a second comes from the ETag, so that a rescan sees
/// an object that was replaced within a second.
std::int64_t modified_at(const std::string& text, std::int64_t version) {
  std::tm parts{};
  const auto seconds = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts) == nullptr ? 0 : ::timegm(&parts);
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(seconds) * 1'000'000'000
                                   + static_cast<std::uint64_t>(version) % 1'000'000'000);
}

/// Only what concerns one object is an error that a data set can skip.
error refusal(const http::client_response& answer, const std::string& path) {
  const auto code = hot::xml_text(answer.body, "Code");
  const auto kind = code == "NoSuchKey"                                      ? errc::not_found
                    : code == "AccessDenied" || code == "InvalidObjectState" ? errc::forbidden
                    : answer.status == 416                                   ? errc::changed
                                                                             : errc::io;
  return fail(kind,
              "S3 answered " + std::to_string(answer.status) + " " + hot::words(code, 64) + ": "
                  + hot::words(hot::xml_text(answer.body, "Message"))
                  + (answer.status / 100 == 3 ? " Set `url` and `region` in [dataset_s3] to those of the bucket." : ""),
              path);
}

result<http::owned_bytes> read_part(int fd, const file_prefix& file, std::uint64_t offset) {
  bytes part(std::min(part_size, file.size - offset));
  WEIR_TRY(const auto got, read_at(fd, part, offset, file.path));
  if (got != part.size())
    return fail(errc::corrupt, "The CAR's file is truncated.", file.path);
  return http::owned_bytes{std::move(part)};
}

} // namespace s3

result<s3_location> s3_location::parse(std::string_view text) {
  const auto rest = is_remote_source(text) ? text.substr(5) : std::string_view{};
  s3_location found{std::string{rest.substr(0, rest.find('/'))}, {}};
  if (found.bucket.size() < 3
      || found.bucket.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-") != std::string::npos)
    return fail(errc::invalid_argument, "An S3 location must be s3://BUCKET or s3://BUCKET/PREFIX.", std::string{text});
  found.prefix = rest.substr(std::min(rest.size(), found.bucket.size() + 1));
  if (!found.prefix.empty() && !found.prefix.ends_with('/'))
    found.prefix += '/';
  return found;
}

http::client_request s3_store::request(const std::string& verb, const std::optional<std::string>& name,
                                       query parameters, http::owned_bytes body) const {
  hot::signed_request what{verb, "/" + location_.bucket, std::move(parameters), {}, to_hex(sha2_256(body.view))};
  if (name)
    what.path += "/" + http::percent_encode(location_.prefix + *name, true);
  if (const auto& who = endpoint_.who; !who.access_key.empty()) {
    const hot::signing how{
        {who.access_key, who.secret_key, {}}, endpoint_.region, "s3", hot::amz_time(std::time(nullptr))};
    what.fields.set("Host", http::parse_url(endpoint_.url).value_or({}).authority);
    what.fields.set("x-amz-date", how.time);
    what.fields.set("x-amz-content-sha256", what.payload_hash);
    if (!who.session_token.empty())
      what.fields.set("x-amz-security-token", who.session_token);
    what.fields.set("Authorization", hot::sign(what, how));
  }
  return {.verb = verb,
          .url = endpoint_.url + what.path + (what.query.empty() ? "" : "?" + hot::canonical_query(what)),
          .fields = std::move(what.fields),
          .body = std::move(body)};
}

result<http::client_response> s3_store::send(const std::string& verb, const std::optional<std::string>& name,
                                             const query& parameters, const http::owned_bytes& body,
                                             std::optional<http::byte_range> range) {
  const auto path = "s3://" + location_.bucket + "/" + printable_path(location_.prefix + name.value_or(""));
  for (int retries = 0, redirects = 0;;) {
    auto what = request(verb, name, parameters, body);
    what.range = range;
    auto answer = client_->fetch(std::move(what));
    has_answered_ = has_answered_ || answer.ok();
    if (answer && answer->status / 100 == 2)
      return answer;
    if (!answer && answer.error().code == errc::cancelled)
      return answer.error();
    if (answer && !s3::is_temporary(*answer)) {
      if (redirects++ == s3::max_redirects)
        return s3::refusal(*answer, path);
      if (auto moved = redirected_endpoint(endpoint_, location_.bucket, *answer))
        endpoint_ = *std::move(moved);
      else if ((answer->status != 400 && answer->status != 403) || !reload_credentials())
        return s3::refusal(*answer, path);
    } else if (retries < (has_answered_ ? s3::max_retries : s3::max_retries_unanswered)) {
      WEIR_CHECK(back_off(retries++));
    } else {
      return answer ? s3::refusal(*answer, path) : fail(errc::io, "S3 did not answer: " + answer.error().message, path);
    }
  }
}

bool s3_store::reload_credentials() {
  const auto now = endpoint_.reload ? endpoint_.reload() : endpoint_.who;
  return now && std::exchange(endpoint_.who, *now) != *now;
}

status s3_store::back_off(int retry) {
  const auto longest = std::min(s3::first_wait * (1 << retry), s3::max_wait);
  // The jitter keeps the workers from retrying at the same moment.
  const auto end = std::chrono::steady_clock::now() + longest / 2 + longest * (std::random_device{}() % 500) / 1000;
  while (std::chrono::steady_clock::now() < end) {
    if (net_.cancelled())
      return fail(errc::cancelled);
    WEIR_CHECK(check_cancelled ? check_cancelled() : status{});
    std::this_thread::sleep_for(s3::cancel_interval);
  }
  return {};
}

status s3_store::list(const std::string& folder, const std::function<status(remote_item)>& visit) {
  const auto prefix = location_.prefix + unescape_name(folder) + (folder.empty() ? "" : "/");
  std::string token;
  do {
    query parameters{{"list-type", "2"}, {"delimiter", "/"}, {"encoding-type", "url"}, {"prefix", prefix}};
    if (!token.empty())
      parameters.emplace_back("continuation-token", token);
    WEIR_TRY(const auto page, send("GET", std::nullopt, parameters));
    const bool encoded = hot::xml_text(page.body, "EncodingType") == "url";
    const auto name_in = [&](std::string_view element, std::string_view member) -> result<std::string> {
      const auto text = hot::xml_text(element, member);
      WEIR_TRY(const auto key, encoded ? http::percent_decode(text, true) : text);
      if (!key.starts_with(prefix))
        return fail(errc::protocol, "S3 listed a key outside of the prefix.", printable_path(key));
      return escape_name(std::string_view{key}.substr(prefix.size()));
    };
    for (const auto element : hot::xml_elements(page.body, "CommonPrefixes")) {
      WEIR_TRY(const auto name, name_in(element, "Prefix"));
      WEIR_CHECK(visit({name.substr(0, name.rfind('/')), true}));
    }
    for (const auto element : hot::xml_elements(page.body, "Contents")) {
      WEIR_TRY(auto name, name_in(element, "Key"));
      remote_item item{std::move(name)};
      const auto size = hot::xml_text(element, "Size");
      if (std::from_chars(size.data(), size.data() + size.size(), item.size).ec != std::errc{})
        return fail(errc::protocol, "S3 listed an object without a size.", printable_path(item.name));
      item.version = s3::version_of(hot::xml_text(element, "ETag"));
      item.mtime = s3::modified_at(hot::xml_text(element, "LastModified"), item.version);
      if (!item.name.empty()) // otherwise it is the marker of the folder itself
        WEIR_CHECK(visit(std::move(item)));
    }
    const auto truncated = hot::xml_text(page.body, "IsTruncated");
    const auto previous =
        std::exchange(token, truncated == "true" ? hot::xml_text(page.body, "NextContinuationToken") : "");
    if (truncated != "false" && (token.empty() || token == previous))
      return fail(errc::protocol, "The server's answer is not a complete S3 listing (ListObjectsV2).", endpoint_.url);
  } while (!token.empty());
  return {};
}

status s3_store::read(const list_entry& entry, const std::function<status(bytes_view)>& sink) {
  for (std::uint64_t done = 0; done < entry.length;) {
    const http::byte_range range{entry.offset + done, std::min(s3::part_size, entry.length - done)};
    WEIR_TRY(const auto part, send("GET", unescape_name(entry.path), {}, {}, range));
    if (part.body.size() != range.length
        || (entry.ctime != 0 && s3::version_of(std::string{part.fields.get("ETag").value_or("")}) != entry.ctime))
      return changed_since_scan("s3://" + location_.bucket + "/" + printable_path(location_.prefix + entry.path));
    WEIR_CHECK(sink(as_bytes(part.body)));
    done += range.length;
  }
  return {};
}

status s3_store::upload_parts(const std::string& name, const std::string& id, int fd, const file_prefix& file) {
  std::string parts;
  for (std::uint64_t offset = 0; offset < file.size; offset += s3::part_size) {
    const auto number = std::to_string(offset / s3::part_size + 1);
    WEIR_TRY(const auto part, s3::read_part(fd, file, offset));
    WEIR_TRY(const auto answer, send("PUT", name, {{"partNumber", number}, {"uploadId", id}}, part));
    parts += "<Part><PartNumber>" + number + "</PartNumber><ETag>"
             + hot::xml_escape(answer.fields.get("ETag").value_or("")) + "</ETag></Part>";
  }
  WEIR_TRY(const auto answer,
           send("POST", name, {{"uploadId", id}}, "<CompleteMultipartUpload>" + parts + "</CompleteMultipartUpload>"));
  // S3 can report a failure after it has sent the status 200.
  return answer.body.find("<Error>") == std::string::npos ? status{} : s3::refusal(answer, name);
}

status s3_store::upload(const std::string& name, const file_prefix& file) {
  WEIR_TRY(const auto in, open_descriptor(file.path, O_RDONLY));
  if (file.size <= s3::part_size) {
    WEIR_TRY(const auto body, s3::read_part(in.get(), file, 0));
    WEIR_CHECK(send("PUT", name, {}, body));
    return {};
  }
  WEIR_TRY(const auto started, send("POST", name, {{"uploads", ""}}));
  const auto id = hot::xml_text(started.body, "UploadId");
  auto uploaded = upload_parts(name, id, in.get(), file);
  if (!uploaded)
    (void)send("DELETE", name, {{"uploadId", id}});
  return uploaded;
}

} // namespace weir::datasets
