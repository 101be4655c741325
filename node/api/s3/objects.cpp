// Writing, copying and deleting objects.
#include "adapters/http/ranges.hpp"
#include "node/api/s3/receive.hpp"
#include "storage/records/transaction_batch.hpp"

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

constexpr std::size_t max_deleted_keys = 1000;

/// The copy shares the source's content, so no bytes are read, even of an offloaded object.
status copy_object(const s3_call& c, const collection& into, const entry_condition& condition) {
  WEIR_TRY(auto copy, copy_source(c));
  const auto directive = c.request().header("x-amz-metadata-directive").value_or("COPY");
  if (directive == "REPLACE") {
    WEIR_TRY(auto headers, stored_headers(c));
    std::erase_if(copy.headers, [](const entry_header& header) { return !header.name.starts_with("x-amz-checksum-"); });
    copy.headers.insert(copy.headers.end(), headers.begin(), headers.end());
  } else if (directive != "COPY") {
    return s3_error("InvalidArgument", "x-amz-metadata-directive must be COPY or REPLACE.");
  } else if (copy.collection == into.id && copy.path == c.key) {
    return s3_error("InvalidRequest", "An object can be copied onto itself only to replace its metadata.");
  }
  copy.collection = into.id;
  copy.path = c.key;
  auto respond = [](const s3_call& call, const collection_entry& entry) {
    xml_writer out{"CopyObjectResult"};
    call.respond(out.text("LastModified", iso_time(entry.modified)).text("ETag", http::entity_tag(entry.etag)));
  };
  auto build = [copy, condition](const records::reader& r, const collections::change_time& when,
                                 collection_entry& out) {
    out = copy;
    out.modified = when.time;
    return collections::put_entry(r, out, condition, when);
  };
  return edit_collection(c, c.then<collection_entry>(respond), build);
}

struct deleted_key {
  std::string key, etag;
  status outcome{};
};

/// A key that does not exist counts as deleted. A key that has an error already is skipped.
status delete_keys(const s3_call& c, const collection_id& from, std::vector<deleted_key> keys,
                   const reply<std::vector<deleted_key>>& done) {
  auto build = [from, keys = std::move(keys)](const records::reader& r, const collections::change_time& when,
                                              std::vector<deleted_key>& out) -> result<transaction_builder> {
    out = keys;
    records::transaction_batch batch{r};
    for (auto& item : out) {
      if (const auto held = collections::check_condition(batch, from, item.key, {false, item.etag});
          !held && held.error().code != errc::not_found)
        item.outcome = held;
      if (item.outcome)
        item.outcome = batch.add(collections::remove_entry(batch, from, item.key, false, when));
    }
    return std::move(batch).take();
  };
  return edit_collection(c, done, std::move(build));
}

} // namespace

status put_object(const s3_call& c) {
  WEIR_TRY(const auto into, c.find_bucket());
  WEIR_TRY(const auto condition, write_condition(c));
  if (c.request().params.has("partNumber"))
    return s3_error("InvalidArgument", "partNumber must be sent together with uploadId.");
  if (c.request().fields.has("x-amz-copy-source"))
    return copy_object(c, into, condition);
  if (!c.request().fields.has("content-length") && !c.request().has_body)
    return s3_error("MissingContentLength", "The request must have a Content-Length header.");
  WEIR_TRY(auto headers, stored_headers(c));
  WEIR_TRY(const auto payload, payload_reader::create(c.request(), c.payload_hash, c.chain, true));
  WEIR_TRY(auto object,
           prepare_object(c, into, c.key, std::move(headers), condition, payload->declared_size().value_or(0)));
  receive_payload(
      c, payload,
      [object = std::move(object)](const s3_call& call, object_upload& upload, const entry_header& checksum) {
        auto verified = object;
        if (!checksum.name.empty())
          verified.entry.headers.push_back(checksum);
        auto respond = [checksum](const s3_call& same, const collection_entry& entry) {
          auto fields = upload_headers(entry.etag, checksum);
          fields.add("x-amz-meta-cid", entry.cid.text());
          same.respond(200, std::move(fields));
        };
        upload.finish(std::move(verified), call.then<collection_entry>(respond));
      });
  return {};
}

status delete_object(const s3_call& c) {
  WEIR_TRY(const auto from, c.find_bucket());
  auto respond = [](const s3_call& call, const std::vector<deleted_key>& keys) {
    keys[0].outcome ? call.respond(204) : call.refuse(keys[0].outcome.error());
  };
  return delete_keys(c, from.id, {{c.key, unquoted(c.request().header("if-match").value_or(""))}},
                     c.then<std::vector<deleted_key>>(respond));
}

status delete_objects(const s3_call& c) {
  WEIR_TRY(const auto from, c.find_bucket());
  return c.read_xml("Delete", true, [c, id = from.id](const pugi::xml_node& root) -> status {
    std::vector<deleted_key> keys;
    for (const auto& object : root.children("Object")) {
      auto& item = keys.emplace_back(deleted_key{object.child_value("Key"), unquoted(object.child_value("ETag"))});
      if (const std::string_view version = object.child_value("VersionId"); !version.empty() && version != "null")
        item.outcome = s3_error("NotImplemented", "Objects have no versions.");
    }
    if (keys.empty() || keys.size() > max_deleted_keys)
      return s3_error("MalformedXML", "A request must delete between 1 and 1000 objects.");
    auto respond = [quiet = root.child("Quiet").text().as_bool()](const s3_call& call,
                                                                  const std::vector<deleted_key>& outcomes) {
      xml_writer out{"DeleteResult"};
      for (const auto& item : outcomes) {
        if (!item.outcome) {
          out.open("Error").text("Key", item.key).text("Code", code_of(item.outcome.error(), "NoSuchBucket").name);
          out.text("Message", item.outcome.error().message).close();
        } else if (!quiet) {
          out.open("Deleted").text("Key", item.key).close();
        }
      }
      call.respond(out);
    };
    return delete_keys(c, id, std::move(keys), c.then<std::vector<deleted_key>>(respond));
  });
}

/// Objects cannot be tagged. The AWS CLI asks for the tags before it copies a large object.
status get_object_tagging(const s3_call& c) {
  WEIR_TRY(const auto parent, c.find_bucket());
  WEIR_CHECK(collections::get_entry(*c.newest(), parent.id, c.key));
  xml_writer out{"Tagging"};
  c.respond(out.open("TagSet"));
  return {};
}

} // namespace weir::api::s3
