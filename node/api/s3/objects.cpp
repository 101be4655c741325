// Writing, copying and deleting objects.
#include "adapters/http/ranges.hpp"
#include "messages/types/text.hpp"
#include "node/api/s3/receive.hpp"

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

/// The conditions on the source were evaluated on a snapshot, so the service checks that it is still the same.
result<collections::copy_one_request> copy_request_of(const s3_call& c, const collection& into,
                                                      const entry_condition& condition) {
  WEIR_TRY(const auto source, copy_source(c));
  collections::copy_one_request copy{{{into.id.value}, c.key}, {}, source.collection.value, source.path, {}, condition};
  for (const auto& field : c.request().fields)
    if (ascii_lower(field.name).starts_with("x-amz-copy-source-if-"))
      copy.source_etag = source.etag;
  const auto directive = c.request().header("x-amz-metadata-directive").value_or("COPY");
  copy.replace_metadata = directive == "REPLACE";
  if (copy.replace_metadata) {
    WEIR_TRY(copy.other_headers, stored_headers(c));
  } else if (directive != "COPY") {
    return fail(errc::invalid_argument, "x-amz-metadata-directive must be COPY or REPLACE.");
  } else if (source.collection == into.id && source.path == c.key) {
    return c.refuse_as(errors::invalid_request, "An object can be copied onto itself only to replace its metadata.");
  }
  return copy;
}

task<nothing> copy_object(const s3_call& c, const collection& into, const entry_condition& condition) {
  WEIR_TRY(auto copy, copy_request_of(c, into, condition));
  return call(c, std::move(copy)).map([&c](const collection_entry& entry) {
    xml_writer out{"CopyObjectResult"};
    return c.respond(out.text("LastModified", iso_time(entry.modified)).text("ETag", http::entity_tag(entry.etag)));
  });
}

task<nothing> store_object(const s3_call& c, std::shared_ptr<payload_reader> payload, new_object object) {
  object_upload upload{c, c.who.owner};
  WEIR_AWAIT_CHECK(receive_payload(c, *payload, upload));
  if (!payload->checksum().name.empty())
    object.entry.headers.push_back(payload->checksum());
  WEIR_AWAIT(const auto entry, upload.finish(std::move(object)));
  auto fields = upload_headers(entry.etag, payload->checksum());
  fields.add("x-amz-meta-cid", entry.cid.text());
  co_return c.respond(200, std::move(fields));
}

void write_delete_error(xml_writer& out, const std::string& key, const error& why) {
  out.open("Error").text("Key", key).text("Code", code_of(why, "NoSuchBucket").name);
  out.text("Message", why.message).close();
}

} // namespace

task<nothing> put_object(const s3_call& c) {
  WEIR_TRY(const auto into, c.find_bucket());
  WEIR_TRY(const auto condition, write_condition(c));
  if (c.request().params.has("partNumber"))
    return fail(errc::invalid_argument, "partNumber must be sent together with uploadId.");
  if (c.request().fields.has("x-amz-copy-source"))
    return copy_object(c, into, condition);
  if (!c.request().fields.has("content-length") && !c.request().has_body)
    return c.refuse_as(errors::missing_content_length, "The request must have a Content-Length header.");
  WEIR_TRY(auto headers, stored_headers(c));
  WEIR_TRY(auto payload, payload_reader::create(c.request(), c.payload_hash, c.chain, true, c.refuse_as));
  WEIR_TRY(auto object,
           prepare_object(c, into, c.key, std::move(headers), condition, payload->declared_size().value_or(0)));
  return store_object(c, std::move(payload), std::move(object));
}

task<nothing> delete_object(const s3_call& c) {
  WEIR_CO_TRY(const auto from, c.find_bucket());
  collections::remove_many_request removal{{from.id.value}};
  removal.entries.push_back({c.key, unquoted(c.request().header("if-match").value_or(""))});
  WEIR_AWAIT(const auto removed, call(c, std::move(removal)));
  if (const auto& outcome = removed.items.at(0); outcome.code != errc::none)
    co_return fail(outcome.code, outcome.message);
  co_return c.respond(204);
}

task<nothing> delete_objects(const s3_call& c) {
  WEIR_CO_TRY(const auto from, c.find_bucket());
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("Delete", true, body));
  const auto root = body.document_element();
  xml_writer out{"DeleteResult"};
  collections::remove_many_request removal{{from.id.value}};
  std::size_t count = 0;
  for (const auto& object : root.children("Object")) {
    ++count;
    if (const std::string_view version = object.child_value("VersionId"); version.empty() || version == "null")
      removal.entries.push_back({object.child_value("Key"), unquoted(object.child_value("ETag"))});
    else
      write_delete_error(out, object.child_value("Key"), fail(errc::unsupported, "Objects have no versions."));
  }
  if (count == 0 || count > collections::max_listed_entries)
    co_return c.refuse_as(errors::malformed_xml, "A request must delete between 1 and 1000 objects.");
  WEIR_AWAIT(const auto removed, call(c, std::move(removal)));
  const bool quiet = root.child("Quiet").text().as_bool();
  for (const auto& item : removed.items) {
    if (item.code != errc::none)
      write_delete_error(out, item.path, fail(item.code, item.message));
    else if (!quiet)
      out.open("Deleted").text("Key", item.path).close();
  }
  co_return c.respond(out);
}

/// Objects cannot be tagged. The AWS CLI asks for the tags before it copies a large object.
task<nothing> get_object_tagging(const s3_call& c) {
  WEIR_TRY(const auto parent, c.find_bucket());
  WEIR_CHECK(collections::get_entry(*c.newest(), parent.id, c.key));
  xml_writer out{"Tagging"};
  return c.respond(out.open("TagSet"));
}

} // namespace weir::api::s3
