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
  const auto kind = code == "NoSuchKey"                      ? errc::not_found
                    : std::ranges::contains(of_policy, code) ? errc::forbidden
                    : answer.status == 416                   ? errc::changed
                                                             : errc::io;
  return fail(kind,
              "S3 answered " + std::to_string(answer.status) + " " + clients::words(code, 64) + ": "
                  + clients::words(clients::xml_text(answer.body, "Message"))
                  + (answer.status / 100 == 3 ? " Set `url` and `region` in [dataset_s3] to those of the bucket." : ""),
              path);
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

result<http::client_response> s3_store::send(clients::s3_request request) {
  auto call = session_.begin(std::move(request));
  auto answer = client_->fetch(session_.next_attempt(call));
  while (const auto delay = session_.retry_delay(call, answer)) {
    WEIR_CHECK(sleep(*delay));
    answer = client_->fetch(session_.next_attempt(call));
  }
  if (answer && !clients::is_success(*answer, call.request.wants))
    return s3::refusal(*answer, url_of(call.request.key));
  if (!answer && answer.error().code != errc::cancelled)
    return fail(no_answer, "S3 did not answer: " + answer.error().message, url_of(call.request.key));
  return answer;
}

/// Amazon S3 can forbid overwriting only by a policy that asks for `If-None-Match`. It is not sent unasked, because it
/// also keeps a damaged object from being replaced.
status s3_store::create(clients::s3_request request) {
  const auto plain = send(request);
  if (plain || plain.error().code != errc::forbidden)
    return plain ? status{} : plain.error();
  request.fields.set("If-None-Match", "*");
  return send(std::move(request)) ? status{} : plain.error();
}

status s3_store::sleep(std::chrono::milliseconds time) {
  for (const auto end = std::chrono::steady_clock::now() + time; std::chrono::steady_clock::now() < end;) {
    if (net_.cancelled())
      return fail(errc::cancelled);
    WEIR_CHECK(check_cancelled ? check_cancelled() : status{});
    std::this_thread::sleep_for(s3::cancel_interval);
  }
  return {};
}

status s3_store::list(const std::string& folder, const std::function<status(remote_item)>& visit) {
  const auto prefix = session_.options().prefix + unescape_name(folder) + (folder.empty() ? "" : "/");
  std::string token;
  do {
    clients::s3_query parameters{{"list-type", "2"}, {"delimiter", "/"}, {"encoding-type", "url"}, {"prefix", prefix}};
    if (!token.empty())
      parameters.emplace_back("continuation-token", token);
    WEIR_TRY(const auto page, send({.verb = "GET", .query = parameters}));
    const auto document = clients::parse_xml(page.body);
    const auto listing = document.document_element();
    const bool encoded = std::string_view{listing.child_value("EncodingType")} == "url";
    const auto name_in = [&](const pugi::xml_node& element, const char* member) -> result<std::string> {
      const std::string text = element.child_value(member);
      WEIR_TRY(const auto key, encoded ? http::percent_decode(text, true) : text);
      if (!key.starts_with(prefix))
        return fail(errc::protocol, "S3 listed a key outside of the prefix.", printable_path(key));
      return escape_name(std::string_view{key}.substr(prefix.size()));
    };
    for (const auto& element : listing.children("CommonPrefixes")) {
      WEIR_TRY(const auto name, name_in(element, "Prefix"));
      WEIR_CHECK(visit({name.substr(0, name.rfind('/')), true}));
    }
    for (const auto& element : listing.children("Contents")) {
      WEIR_TRY(auto name, name_in(element, "Key"));
      remote_item item{std::move(name)};
      const std::string_view size = element.child_value("Size");
      if (std::from_chars(size.data(), size.data() + size.size(), item.size).ec != std::errc{})
        return fail(errc::protocol, "S3 listed an object without a size.", printable_path(item.name));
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

status s3_store::read(const list_entry& entry, const std::function<status(bytes_view)>& sink) {
  for (std::uint64_t done = 0; done < entry.length;) {
    const http::byte_range range{entry.offset + done, std::min(s3::part_size, entry.length - done)};
    WEIR_TRY(const auto part, send({.verb = "GET", .key = unescape_name(entry.path), .range = range}));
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
    return create(id.empty() ? clients::s3_request::put(name, std::move(part))
                             : clients::s3_request::finish_parts(name, id, etags));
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

status s3_store::remove(const std::string& name) {
  const auto answer = send({.verb = "DELETE", .key = name});
  return answer || answer.error().code == errc::not_found ? status{} : answer.error();
}

} // namespace weir::datasets
