#include "node/api/s3/s3_call.hpp"

#include "actors/collections/folder_sync/planned_file.hpp"
#include "actors/collections/version_reads.hpp"
#include "adapters/http/retry_after.hpp"
#include "messages/types/text.hpp"
#include "node/api/streams/upload_pump.hpp"
#include "storage/hash/md5.hpp"

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

constexpr std::uint64_t max_xml_body = 4 << 20;
/// Tags and attributes, each of which takes about 100 bytes when it is parsed. 10,000 parts with checksums fit.
constexpr std::ptrdiff_t max_xml_markup = 150'000;
constexpr std::string_view kept_headers =
    "cache-control,content-disposition,content-encoding,content-language,content-type,expires";

/// Whether a list of entity tags has this one. S3 also accepts tags without their quotes.
bool lists_etag(std::string_view list, const std::string& etag) {
  return list == "*" || http::has_token(list, "\"" + etag + "\"") || http::has_token(list, etag);
}

/// Removes the coding of the transfer, which the stored bytes do not have.
std::string without_aws_chunked(std::string_view codings) {
  std::string kept;
  for (const auto coding : split_views(codings, ','))
    if (const auto name = http::trimmed(coding); !name.empty() && ascii_lower(name) != "aws-chunked")
      kept.append(kept.empty() ? "" : ",").append(coding);
  return std::string{http::trimmed(kept)};
}

/// Whether the object that the request replaces, or one of its newest versions, has this CID.
result<bool> is_replaced_cid(const s3_call& c, std::string_view text) {
  constexpr std::size_t max_versions = 100;
  const auto state = c.newest();
  WEIR_TRY(const auto into, c.find_bucket(*state, c.bucket));
  bool is_found = false;
  std::size_t seen = 0;
  WEIR_CHECK(collections::each_version(*state, into.id, c.key, [&](const collections::found_version& version) {
    is_found = !version.delete_marker && version.entry.cid.text() == text;
    return !is_found && ++seen < max_versions;
  }));
  return is_found;
}

} // namespace

result<std::uint64_t> s3_call::count(std::string_view name, std::uint64_t otherwise, std::uint64_t max) const {
  const auto text = parameter(name);
  const auto number = text.empty() ? otherwise : parse_unsigned(text);
  if (!number)
    return fail(errc::invalid_argument, std::string{name} + " must be a number that is not negative.");
  return std::min(*number, max);
}

std::string s3_call::encoded(const std::string& text) const {
  return request().params.get("encoding-type") == "url" ? http::percent_encode(text, true) : text;
}

result<collection> s3_call::find_bucket(const records::reader& r, const std::string& name) const {
  auto found = find_collection(who, r, name);
  if (!found && found.error().code == errc::not_found)
    return refuse_as(errors::no_such_bucket, "You have no bucket with this name.");
  return found;
}

task<nothing> s3_call::read_xml(std::string_view root, bool with_checksum, pugi::xml_document& into) const {
  WEIR_CO_TRY(const auto payload, payload_reader::create(request(), payload_hash, chain, with_checksum, refuse_as));
  WEIR_AWAIT(const auto body, collect_body(*this, x, max_xml_body));
  std::string text;
  WEIR_CO_CHECK(payload->feed(as_bytes(body), [&](bytes_view piece) { text += as_text(piece); }));
  md5_stream md5;
  md5.update(as_bytes(text));
  WEIR_CO_CHECK(payload->finish(md5.current()));
  // An attribute has a quote after its "=", unlike a key with that sign.
  const auto attributes =
      std::min(std::ranges::count(text, '='), std::ranges::count(text, '"') + std::ranges::count(text, '\''));
  if (std::ranges::count(text, '<') + attributes > max_xml_markup)
    co_return refuse_as(errors::malformed_xml, "An XML document can have at most 150,000 tags and attributes.");
  if (!into.load_buffer(text.data(), text.size(), pugi::parse_default | pugi::parse_ws_pcdata_single)
      || into.document_element().name() != root)
    co_return refuse_as(errors::malformed_xml,
                        "The body must be an XML document with the root " + std::string{root} + ".");
  co_return nothing{};
}

nothing s3_call::respond(int code, http::headers fields) const {
  x->respond({code, with_response_fields(std::move(fields)), {}});
  return {};
}

nothing s3_call::respond(xml_writer& document, http::headers fields, int code) const {
  fields.add("Content-Type", "application/xml");
  x->respond({code, with_response_fields(std::move(fields)), document.take()});
  return {};
}

void s3_call::refuse(const error& e) const {
  if (x->begun())
    return x->abort();
  const auto code = refuse_as.code_for(e, request().params.has("uploadId") ? "NoSuchUpload"
                                          : key.empty()                    ? "NoSuchBucket"
                                                                           : "NoSuchKey");
  xml_writer document{"Error"};
  document.text("Code", code.name).text("Message", e.message.empty() ? info(e.code).title : e.message);
  document.text("Resource", http::percent_encode(request().path, true)).text("RequestId", response_id);
  respond(document, {}, code.status);
}

http::headers s3_call::with_response_fields(http::headers fields) const {
  fields.add("x-amz-request-id", response_id);
  for (const auto& field : response_fields)
    fields.add(field.name, field.value);
  return fields;
}

std::string unquoted(std::string_view etag) {
  std::string text{http::trimmed(etag)};
  std::erase(text, '"');
  return text;
}

result<bool> drop_derived_metadata(const s3_call& c, std::vector<entry_header>& headers) {
  constexpr std::string_view cid_header = "x-amz-meta-cid";
  const auto sent_cid = collections::header_of(headers, cid_header);
  WEIR_TRY(const bool is_stale, sent_cid.empty() ? result<bool>{false} : is_replaced_cid(c, sent_cid));
  const auto is_derived = [&](const entry_header& header) {
    return header.name == folder_sync::change_stamp_header || (is_stale && header.name == cid_header);
  };
  return std::erase_if(headers, is_derived) > 0;
}

result<std::vector<entry_header>> stored_headers(const s3_call& c) {
  std::vector<entry_header> headers;
  for (const auto& field : c.request().fields) {
    auto name = ascii_lower(field.name);
    const bool is_metadata = name.starts_with("x-amz-meta-");
    if (!is_metadata && !http::has_token(kept_headers, name))
      continue;
    auto value =
        name == "content-encoding" ? without_aws_chunked(field.value) : std::string{http::trimmed(field.value)};
    if (!is_metadata && value.empty()) // the AWS SDK for Java sends aws-chunked in a field of its own
      continue;
    if (const auto known = std::ranges::find(headers, name, &entry_header::name); known != headers.end())
      known->value += "," + value;
    else
      headers.push_back({std::move(name), std::move(value)});
  }
  WEIR_CHECK(drop_derived_metadata(c, headers));
  if (const auto checked = collections::check_headers(headers); !checked && checked.error().code == errc::too_large)
    return c.refuse_as(errors::metadata_too_large, "The metadata must not exceed " + checked.error().limit + ".");
  return headers;
}

result<entry_condition> write_condition(const s3_call& c) {
  const auto none_match = c.request().header("if-none-match");
  entry_condition condition{none_match == "*", unquoted(c.request().header("if-match").value_or(""))};
  if (!none_match || condition.absent)
    return condition;
  // The ETags are compared now, and the write requires that the object has not changed since.
  const auto state = c.newest();
  WEIR_TRY(const auto into, c.find_bucket(*state, c.bucket));
  WEIR_TRY(const auto current, state->find<collection_entry>({into.id, c.key}));
  if (current && lists_etag(*none_match, current->value.etag))
    return fail(errc::precondition, "If-None-Match has the ETag of the object.");
  if (!current)
    condition.absent = true;
  else if (condition.etag.empty() || condition.etag == "*")
    condition.etag = current->value.etag;
  return condition;
}

read_condition evaluate_conditions(const http::request& r, const std::string& prefix, const collection_entry& entry) {
  const auto modified = entry.modified.value / 1000;
  auto date = [&](const char* name) {
    const auto text = r.header(prefix + name);
    return text ? http::parse_http_date(*text) : std::nullopt;
  };
  const auto match = r.header(prefix + "if-match"), none_match = r.header(prefix + "if-none-match");
  if (match ? !lists_etag(*match, entry.etag) : modified > date("if-unmodified-since").value_or(modified))
    return read_condition::failed;
  if (none_match ? lists_etag(*none_match, entry.etag) : modified <= date("if-modified-since").value_or(-1))
    return read_condition::not_modified;
  return read_condition::holds;
}

} // namespace weir::api::s3
