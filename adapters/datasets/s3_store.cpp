#include "adapters/datasets/s3_store.hpp"

#include "adapters/clients/peer.hpp"
#include "adapters/http/url.hpp"
#include "adapters/s3/s3_xml.hpp"
#include "messages/types/times.hpp"
#include "storage/datasets/source_folder.hpp"
#include "storage/hash/digest.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <thread>

#include <fcntl.h>

namespace weir::datasets {

namespace s3 {

/// 64 GiB are 4,096 parts, and S3 allows 10,000.
constexpr std::uint64_t part_size = 16 << 20;
constexpr std::chrono::milliseconds cancel_interval{50};

clients::s3_options options_for(clients::s3_endpoint endpoint, s3_location location) {
  using namespace std::chrono_literals;
  clients::s3_options options;
  static_cast<clients::s3_endpoint&>(options) = std::move(endpoint);
  options.bucket = std::move(location.bucket);
  options.prefix = std::move(location.prefix);
  options.connect_timeout = 10s;
  options.timeout = 0s;
  options.retries = {.first = 200ms, .max = 20s, .attempts = 11};
  return options;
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
  const auto seconds = parse_utc(text, "%Y-%m-%dT%H:%M:%S").value_or(0);
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(seconds) * 1'000'000'000
                                   + static_cast<std::uint64_t>(version) % 1'000'000'000);
}

/// Only what concerns one object is an error that a data set can skip.
error refusal(const http::client_response& answer, const std::string& path) {
  const auto code = clients::xml_text(answer.body, "Code");
  constexpr std::array of_policy{"AccessDenied", "InvalidObjectState", "ObjectLockedByBucketPolicy",
                                 "RetentionPolicyNotMet"};
  const auto kind = code == "NoSuchKey" || code == "NoSuchVersion" ? errc::not_found
                    : std::ranges::contains(of_policy, code)       ? errc::forbidden
                    : answer.status == 416                         ? errc::changed
                                                                   : errc::io;
  return fail(kind,
              "S3 answered " + std::to_string(answer.status) + " " + clients::words(code, 64) + ": "
                  + clients::words(clients::xml_text(answer.body, "Message"))
                  + (answer.status / 100 == 3 ? " Use the URL and the region of the bucket." : ""),
              path);
}

result<std::string> decoded(const pugi::xml_node& listing, const std::string& text) {
  return std::string_view{listing.child_value("EncodingType")} == "url" ? http::percent_decode(text, true) : text;
}

/// The name below `prefix` of an element of a listing.
result<std::string> name_in(const pugi::xml_node& element, const char* member, const std::string& prefix) {
  WEIR_TRY(const auto key, decoded(element.parent(), element.child_value(member)));
  if (!key.starts_with(prefix))
    return fail(errc::protocol, "S3 listed a key outside of the prefix.", printable_path(key));
  return escape_name(std::string_view{key}.substr(prefix.size()));
}

result<std::uint64_t> size_in(const pugi::xml_node& element) {
  const std::string_view text = element.child_value("Size");
  std::uint64_t size = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), size).ec != std::errc{})
    return fail(errc::protocol, "S3 listed an object without a size.", printable_path(element.child_value("Key")));
  return size;
}

status visit_versions(const pugi::xml_node& listing, const std::string& prefix,
                      const std::function<void(object_version)>& visit) {
  for (const auto& element : listing.children()) {
    const bool is_marker = std::string_view{element.name()} == "DeleteMarker";
    if (!is_marker && std::string_view{element.name()} != "Version")
      continue;
    WEIR_TRY(auto name, name_in(element, "Key", prefix));
    WEIR_TRY(const auto size, is_marker ? result<std::uint64_t>{0} : size_in(element));
    if (!name.empty())
      visit({std::move(name), element.child_value("VersionId"), element.child_value("ETag"), size,
             element.child("IsLatest").text().as_bool(), is_marker});
  }
  return {};
}

clients::s3_query query_for(const std::string& version) {
  return version.empty() ? clients::s3_query{} : clients::s3_query{{"versionId", version}};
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

s3_store::s3_store(web& net, clients::s3_endpoint endpoint, s3_location location)
    : net_{net}, client_{net.client()}, session_{s3::options_for(std::move(endpoint), std::move(location))} {}

std::string s3_store::url_of(const std::string& name) const {
  return "s3://" + session_.options().bucket + "/" + printable_path(session_.options().prefix + name);
}

std::string s3_store::prefix_of(const std::string& folder) const {
  return session_.options().prefix + unescape_name(folder) + (folder.empty() ? "" : "/");
}

result<http::client_response> s3_store::attempt(clients::s3_call& call) {
  auto request = session_.next_attempt(call);
  if (pace && !request.body.view.empty()) {
    const auto read = [this, rest = call.request.body.view](std::span<std::uint8_t> into) mutable {
      const auto slice = rest.first(std::min(rest.size(), into.size()));
      if (!sleep(pace(slice.size())))
        return http::upload_step::failed();
      std::ranges::copy(slice, into.begin());
      rest = rest.subspan(slice.size());
      return slice.empty() ? http::upload_step::end() : http::upload_step::bytes(slice.size());
    };
    request.source = http::upload{read, request.body.view.size()};
    request.body = {};
  }
  return client_->fetch(std::move(request));
}

result<http::client_response> s3_store::exchange(clients::s3_request request) {
  auto call = session_.begin(std::move(request));
  auto answer = attempt(call);
  while (const auto delay = session_.retry_delay(call, answer)) {
    WEIR_CHECK(sleep(*delay));
    answer = attempt(call);
  }
  if (!answer && answer.error().code != errc::cancelled)
    return fail(no_answer, "S3 did not answer: " + answer.error().message, url_of(call.request.key));
  return answer;
}

result<http::client_response> s3_store::send(clients::s3_request request) {
  const auto name = request.key;
  const auto wants = request.wants;
  auto answer = exchange(std::move(request));
  if (answer && !clients::is_success(*answer, wants))
    return s3::refusal(*answer, url_of(name));
  return answer;
}

status s3_store::sleep(std::chrono::milliseconds time) {
  for (const auto end = std::chrono::steady_clock::now() + time; std::chrono::steady_clock::now() < end;) {
    if (net_.cancelled())
      return fail(errc::cancelled);
    WEIR_CHECK(check_cancelled ? check_cancelled() : status{});
    std::this_thread::sleep_until(std::min(end, std::chrono::steady_clock::now() + s3::cancel_interval));
  }
  return {};
}

status s3_store::list(const std::string& folder, const std::function<status(remote_item)>& visit) {
  const auto prefix = prefix_of(folder);
  std::string token;
  do {
    clients::s3_query parameters{{"list-type", "2"}, {"delimiter", "/"}, {"encoding-type", "url"}, {"prefix", prefix}};
    if (!token.empty())
      parameters.emplace_back("continuation-token", token);
    WEIR_TRY(const auto page, send({.verb = "GET", .query = parameters}));
    const auto document = clients::parse_xml(page.body);
    const auto listing = document.document_element();
    for (const auto& element : listing.children("CommonPrefixes")) {
      WEIR_TRY(const auto name, s3::name_in(element, "Prefix", prefix));
      WEIR_CHECK(visit({name.substr(0, name.rfind('/')), true}));
    }
    for (const auto& element : listing.children("Contents")) {
      WEIR_TRY(auto name, s3::name_in(element, "Key", prefix));
      remote_item item{std::move(name)};
      WEIR_TRY(item.size, s3::size_in(element));
      item.version = s3::version_of(element.child_value("ETag"));
      item.mtime = s3::modified_at(element.child_value("LastModified"), item.version);
      if (!item.name.empty()) // otherwise it is the marker of the folder itself
        WEIR_CHECK(visit(std::move(item)));
    }
    const std::string_view truncated = listing.child_value("IsTruncated");
    const auto previous = std::exchange(token, truncated == "true" ? listing.child_value("NextContinuationToken") : "");
    if (truncated != "false" && (token.empty() || token == previous))
      return fail(errc::protocol, "The server's answer is not a complete S3 listing (ListObjectsV2).",
                  session_.options().url);
  } while (!token.empty());
  return {};
}

status s3_store::list_versions(const std::string& folder, const std::string& start,
                               const std::function<void(object_version)>& visit) {
  const auto prefix = prefix_of(folder);
  for (clients::s3_query markers;;) {
    clients::s3_query parameters{
        {"versions", ""}, {"delimiter", "/"}, {"encoding-type", "url"}, {"prefix", prefix + unescape_name(start)}};
    parameters.insert(parameters.end(), markers.begin(), markers.end());
    WEIR_TRY(const auto page, exchange({.verb = "GET", .query = parameters}));
    const auto document = clients::parse_xml(page.body);
    const auto listing = document.child("ListVersionsResult");
    if (page.status >= 300) {
      auto why = s3::refusal(page, url_of(folder));
      if (markers.empty() && !clients::is_retryable(page, {}))
        why.code = page.status == 403 ? errc::forbidden : errc::unsupported;
      return why;
    }
    if (markers.empty() && !document.child("ListBucketResult").empty()) // it has ignored the parameter
      return fail(errc::unsupported, "The server does not list versions.", url_of(folder));
    WEIR_CHECK(s3::visit_versions(listing, prefix, visit));
    if (std::string_view{listing.child_value("IsTruncated")} == "false")
      return {};
    WEIR_TRY(const auto key, s3::decoded(listing, listing.child_value("NextKeyMarker")));
    clients::s3_query next{{"key-marker", key}};
    if (const std::string id = listing.child_value("NextVersionIdMarker"); !id.empty())
      next.emplace_back("version-id-marker", id);
    if (key.empty() || std::exchange(markers, next) == next)
      return fail(errc::protocol, "The server's answer is not a complete S3 listing (ListObjectVersions).",
                  session_.options().url);
  }
}

std::string s3_store::default_retention() {
  const auto body = send({.verb = "GET", .query = {{"object-lock", ""}}}).value_or({}).body;
  const auto mode = clients::xml_text(body, "Mode"), days = clients::xml_text(body, "Days");
  const auto period = days.empty() ? clients::xml_text(body, "Years") + " year" : days + " day";
  return mode.empty() ? ""
                      : clients::words(period + (period.starts_with("1 ") ? "" : "s") + " in the mode " + mode, 64);
}

status s3_store::read(const list_entry& entry, const std::function<status(bytes_view)>& sink) {
  return read(entry, {}, sink);
}

status s3_store::read(const list_entry& entry, const std::string& version,
                      const std::function<status(bytes_view)>& sink) {
  for (std::uint64_t done = 0; done < entry.length;) {
    const http::byte_range range{entry.offset + done, std::min(s3::part_size, entry.length - done)};
    WEIR_TRY(const auto part,
             send({.verb = "GET", .key = unescape_name(entry.path), .query = s3::query_for(version), .range = range}));
    if (part.body.size() != range.length
        || (entry.ctime != 0 && s3::version_of(std::string{part.fields.get("ETag").value_or("")}) != entry.ctime))
      return changed_since_scan(url_of(entry.path));
    WEIR_CHECK(sink(as_bytes(part.body)));
    done += range.length;
  }
  return {};
}

status s3_store::upload(const std::string& name, const vaults::file_producer& produce) {
  std::string id;
  std::vector<std::string> etags;
  bytes part;
  const auto send_part = [&]() -> status {
    if (id.empty()) {
      WEIR_TRY(const auto started, send(clients::s3_request::start_parts(name)));
      id = clients::xml_text(started.body, "UploadId");
    }
    WEIR_TRY(const auto answer,
             send(clients::s3_request::put_part(name, id, etags.size() + 1, std::exchange(part, {}))));
    etags.emplace_back(answer.fields.get("ETag").value_or(""));
    return {};
  };
  const auto append = [&](bytes_view data) -> status {
    while (!data.empty()) {
      if (part.size() == s3::part_size)
        WEIR_CHECK(send_part());
      const auto next = data.first(std::min<std::size_t>(data.size(), s3::part_size - part.size()));
      part.insert(part.end(), next.begin(), next.end());
      data = data.subspan(next.size());
    }
    return {};
  };
  auto uploaded = [&]() -> status {
    WEIR_CHECK(produce(append));
    if (!id.empty())
      WEIR_CHECK(send_part());
    WEIR_CHECK(send(id.empty() ? clients::s3_request::put(name, std::move(part))
                               : clients::s3_request::finish_parts(name, id, etags)));
    return {};
  }();
  if (!uploaded && !id.empty())
    (void)send(clients::s3_request::drop_parts(name, id));
  return uploaded;
}

status s3_store::upload(const std::string& name, const file_prefix& file) {
  WEIR_TRY(const auto in, open_descriptor(file.path, O_RDONLY));
  return upload(name, [&](const auto& sink) -> status {
    constexpr std::uint64_t slice_size = 1 << 20;
    bytes slice;
    for (std::uint64_t offset = 0; offset < file.size; offset += slice.size()) {
      slice.resize(std::min(slice_size, file.size - offset));
      WEIR_TRY(const auto got, read_at(in.get(), slice, offset, file.path));
      if (got != slice.size())
        return fail(errc::corrupt, "The CAR's file is truncated.", file.path);
      WEIR_CHECK(sink(slice));
    }
    return {};
  });
}

status s3_store::remove(const std::string& name, const std::string& version) {
  WEIR_TRY(const auto answer, exchange({.verb = "DELETE", .key = name, .query = s3::query_for(version)}));
  auto why = s3::refusal(answer, url_of(name));
  if (!version.empty() && answer.status == 400 && !clients::is_retryable(answer, {})) // MinIO's answer for a lock
    why.code = errc::forbidden;
  return answer.status < 300 || why.code == errc::not_found ? status{} : why;
}

} // namespace weir::datasets
