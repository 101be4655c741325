// GetObject and HeadObject.
#include "actors/store/retrieval/readable_content.hpp"
#include "adapters/http/ranges.hpp"
#include "node/api/s3/multipart_checksum.hpp"
#include "node/api/s3/object_reader.hpp"
#include "node/api/s3/settings.hpp"

#include <numeric>

#include <sys/stat.h>

namespace weir::api::s3 {

object_reader::object_reader(const s3_call& c, const collection_entry& entry, std::uint64_t offset,
                             std::uint64_t length)
    : call_{c}, unchecked_{entry.cid.codec() == codec::raw ? content_id{} : entry.content},
      file_{*c.node,
            c.x,
            std::make_shared<step_reader>(*c.node, c.node->self, c.who.owner, read_from::local_or_provider, entry.cid),
            entry.cid,
            offset,
            length} {}

task<http::owned_bytes> object_reader::next() {
  // A removal before the reader's lease may be deleting the blocks. A single block is read whole or not at all.
  if (!unchecked_.value.empty()) {
    const open_read wanted{call_.who.owner, std::exchange(unchecked_, {}), {}, read_from::local_or_provider, {}};
    WEIR_CO_CHECK(find_readable_content(*call_.newest(), wanted));
  }
  WEIR_AWAIT_RESULT(auto piece, file_.next());
  if (!piece && piece.error().code == errc::invalid_path)
    co_return call_.refuse_as(errors::invalid_object_state, "The content is a folder. Read it with `weir get`.");
  co_return piece;
}

namespace {

/// The range that the Range header or the parameter partNumber selects.
result<http::range_answer> selected_range(const s3_call& c, const collection_entry& entry) {
  const auto& r = c.request();
  auto range = http::answer_range(r.header("range"), r.header("if-range"), http::entity_tag(entry.etag), entry.size);
  if (const auto text = r.params.get("partNumber")) {
    const auto number = parse_unsigned(*text).value_or(0);
    const auto& sizes = entry.part_sizes;
    if (number == 0 || number > std::max<std::size_t>(sizes.size(), 1) || r.fields.has("range"))
      return c.refuse_as(errors::invalid_part,
                         "partNumber must name a part of the object, and cannot be combined with Range.");
    if (sizes.empty() || entry.size == 0)
      return range;
    const auto end =
        std::accumulate(sizes.begin(), sizes.begin() + static_cast<std::ptrdiff_t>(number), std::uint64_t{0});
    range = http::answer_range("bytes=" + std::to_string(end - sizes[number - 1]) + "-" + std::to_string(end - 1),
                               entry.size);
  }
  if (range.what == http::range_answer::kind::unsatisfiable)
    return fail(errc::invalid_range, "The requested range is outside the object.");
  return range;
}

status add_version_headers(const s3_call& c, const collections::found_version& found, http::headers& fields) {
  WEIR_TRY(const auto policy, collections::policy_of(*c.newest(), found.entry.collection));
  if (policy.versioning != versioning_state::off)
    fields.add("x-amz-version-id", found.id());
  if (found.is_current())
    add_expiration_header(policy, found.entry, fields);
  if (const auto count = collections::tags_of(found.entry.headers).size(); count != 0)
    fields.add("x-amz-tagging-count", std::to_string(count));
  add_lock_headers(found.entry, fields);
  return {};
}

/// s3fs reads a mode as a decimal number, and takes a folder with an octal one for a file of an unknown type.
void adapt_mode_to_client(const s3_call& c, const collection_entry& entry, http::headers& fields) {
  if (!c.request().header("user-agent").value_or("").starts_with("s3fs/"))
    return;
  if (const auto mode = collections::mode_of(entry.headers); mode.permissions) {
    const bool is_folder =
        entry.path.ends_with('/') || collections::header_of(entry.headers, "content-type") == "application/x-directory";
    const std::uint32_t file_type = mode.symlink ? S_IFLNK : S_IFREG;
    const std::uint32_t type = is_folder ? S_IFDIR : file_type;
    fields.set("x-amz-meta-mode", std::to_string(type | *mode.permissions));
  }
}

result<http::headers> object_headers(const s3_call& c, const collections::found_version& found, bool whole) {
  const auto& entry = found.entry;
  // An uploaded page must not run scripts on the node's host name, whose cookies it would share.
  http::headers fields{{"ETag", http::entity_tag(entry.etag)},
                       {"Last-Modified", http_time(entry.modified)},
                       {"Accept-Ranges", "bytes"},
                       {"X-Content-Type-Options", "nosniff"},
                       {"Content-Security-Policy", "sandbox"},
                       {"Weir-Cid", entry.cid.text()}};
  for (const auto& header : entry.headers)
    if (!collections::is_internal_header(header) && !header.name.starts_with("x-amz-checksum-"))
      fields.add(header.name, header.value);
  adapt_mode_to_client(c, entry, fields);
  const auto part = whole ? 0 : parse_unsigned(c.parameter("partNumber")).value_or(0);
  if (c.request().header("x-amz-checksum-mode") == "ENABLED" && (whole || part != 0))
    add_checksum_headers(entry, part, fields);
  WEIR_CHECK(add_version_headers(c, found, fields));
  if (c.request().verb == http::method::head)
    add_restore_headers(c, entry, fields);
  if (!fields.has("x-amz-meta-cid"))
    fields.add("x-amz-meta-cid", entry.cid.text());
  for (const auto& [name, value] : c.request().params)
    if (name.starts_with("response-")
        && http::has_token("cache-control,content-disposition,content-encoding,content-language,content-type,expires",
                           name.substr(9)))
      fields.set(name.substr(9), value);
  if (!fields.has("content-type"))
    fields.add("Content-Type", "binary/octet-stream");
  if (c.request().params.has("partNumber") && !entry.part_sizes.empty())
    fields.add("x-amz-mp-parts-count", std::to_string(entry.part_sizes.size()));
  return fields;
}

task<nothing> send_object(const s3_call& c, const collections::found_version& found) {
  const auto& entry = found.entry;
  const auto condition = evaluate_conditions(c.request(), {}, entry);
  if (condition == read_condition::failed)
    return fail(errc::precondition, "If-Match or If-Unmodified-Since does not hold.");
  if (condition == read_condition::not_modified) {
    WEIR_TRY(auto unchanged, object_headers(c, found, false));
    return c.respond(304, std::move(unchanged));
  }
  WEIR_TRY(const auto range, selected_range(c, entry));
  const bool whole = range.what == http::range_answer::kind::whole;
  WEIR_TRY(auto fields, object_headers(c, found, whole));
  http::head head{whole ? 200 : 206, c.with_response_fields(std::move(fields)), range.length};
  if (!whole)
    head.fields.add("Content-Range", range.field);
  if (range.length == 0 || c.request().verb == http::method::head) {
    http::send_download(c.x, {std::move(head), 0, 0, {}}, {});
    return nothing{};
  }
  const task_promise<nothing> ended;
  auto reader = std::make_shared<object_reader>(c, entry, range.offset, range.length);
  http::send_download(
      c.x, {std::move(head), 0, 0, {}},
      {.read = parts_from(std::move(reader)), .on_error = ended, .on_end = [ended] { ended(nothing{}); }});
  return ended.get_task();
}

} // namespace

task<nothing> get_object(const s3_call& c) {
  for (const auto& [name, value] : c.request().params)
    if (name.starts_with("response-") && !http::is_valid_field(name, value))
      co_return fail(errc::invalid_argument, "A response- parameter must not contain control characters.");
  auto found = find_object(c);
  while (found) {
    WEIR_AWAIT_RESULT(const auto sent, send_object(c, *found));
    if (sent || c.x->begun())
      co_return sent;
    // The object may have been replaced or deleted since it was looked up.
    const auto tried = found->entry.content;
    found = find_object(c);
    if (found && found->entry.content == tried) // a client must not take a missing block for a missing key
      co_return sent.error().code == errc::not_found ? fail(errc::internal, sent.error().message) : sent.error();
  }
  co_return found.error();
}

} // namespace weir::api::s3
