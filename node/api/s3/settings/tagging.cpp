// The tags of buckets and objects.
#include "node/api/s3/settings.hpp"

#include <algorithm>

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

using tag_list = std::vector<entry_tag>;

/// The service checks tags too, but its error does not tell that the tags are at fault.
result<tag_list> valid_tags(const s3_call& c, tag_list tags, std::size_t max_count) {
  if (const auto checked = collections::check_tags(tags, max_count); !checked)
    return c.refuse_as(errors::invalid_tag, checked.error().message);
  return tags;
}

result<tag_list> tags_in_document(const s3_call& c, const pugi::xml_document& document, std::size_t max_count) {
  const auto set = document.child("Tagging").child("TagSet");
  if (!set)
    return c.refuse_as(errors::malformed_xml, "The tags must be an element Tagging with a TagSet.");
  tag_list tags;
  for (const auto& tag : set.children("Tag"))
    tags.push_back({tag.child_value("Key"), tag.child_value("Value")});
  return valid_tags(c, std::move(tags), max_count);
}

task<tag_list> read_tags(const s3_call& c, std::size_t max_count) {
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("Tagging", true, body));
  co_return tags_in_document(c, body, max_count);
}

nothing respond_with_tags(const s3_call& c, tag_list tags, http::headers fields) {
  std::ranges::sort(tags, {}, &entry_tag::name);
  xml_writer out{"Tagging"};
  out.open("TagSet");
  for (const auto& tag : tags)
    out.open("Tag").text("Key", tag.name).text("Value", tag.value).close();
  return c.respond(out, std::move(fields));
}

task<nothing> store_bucket_tags(const s3_call& c, tag_list tags) {
  WEIR_TRY(const auto found, c.find_bucket());
  collections::policy_change change;
  change.tags = std::move(tags);
  return change_settings(c, found.id, std::move(change)).map([&c](nothing) { return c.respond(204); });
}

task<nothing> store_object_tags(const s3_call& c, tag_list tags, int code) {
  collections::change_version_request change;
  change.tags = std::move(tags);
  return change_version(c, std::move(change), code);
}

} // namespace

result<std::vector<entry_tag>> requested_tags(const s3_call& c) {
  if (const auto text = c.request().header("tagging"); text && c.form) {
    pugi::xml_document document;
    if (!document.load_buffer(text->data(), text->size(), pugi::parse_default | pugi::parse_ws_pcdata_single))
      return c.refuse_as(errors::malformed_xml, "The field `tagging` must be an XML document.");
    return tags_in_document(c, document, collections::max_entry_tags);
  }
  const auto pairs = http::query::parse(c.request().header("x-amz-tagging").value_or(""));
  if (!pairs)
    return fail(errc::invalid_argument, "x-amz-tagging must be percent-encoded like a query: KEY=VALUE&KEY=VALUE.");
  tag_list tags;
  for (const auto& [name, value] : *pairs)
    tags.push_back({name, value});
  return valid_tags(c, std::move(tags), collections::max_entry_tags);
}

task<nothing> change_version(const s3_call& c, collections::change_version_request change, int code) {
  WEIR_TRY(const auto found, find_object(c));
  change.id = found.entry.collection.value;
  change.path = c.key;
  change.version = c.parameter("versionId");
  return call(c, std::move(change)).map([&c, code](const collection_entry& changed) {
    return c.respond(code, version_header(c, changed));
  });
}

task<nothing> get_bucket_tagging(const s3_call& c) {
  WEIR_TRY(auto found, find_settings(c));
  if (found.policy.tags.empty())
    return not_configured(c, "NoSuchTagSet", "tag");
  return respond_with_tags(c, std::move(found.policy.tags), {});
}

task<nothing> put_bucket_tagging(const s3_call& c) {
  WEIR_AWAIT(auto tags, read_tags(c, collections::max_collection_tags));
  WEIR_AWAIT_CHECK(store_bucket_tags(c, std::move(tags)));
  co_return nothing{};
}

task<nothing> delete_bucket_tagging(const s3_call& c) {
  return store_bucket_tags(c, {});
}

task<nothing> get_object_tagging(const s3_call& c) {
  WEIR_TRY(const auto found, find_object(c));
  return respond_with_tags(c, collections::tags_of(found.entry.headers), version_header(c, found.entry));
}

task<nothing> put_object_tagging(const s3_call& c) {
  WEIR_AWAIT(auto tags, read_tags(c, collections::max_entry_tags));
  WEIR_AWAIT_CHECK(store_object_tags(c, std::move(tags), 200));
  co_return nothing{};
}

task<nothing> delete_object_tagging(const s3_call& c) {
  return store_object_tags(c, {}, 204);
}

} // namespace weir::api::s3
