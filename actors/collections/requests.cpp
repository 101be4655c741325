#include "actors/collections/requests.hpp"

namespace weir::collections {

namespace {

schema::map<std::string> metadata_of(const std::vector<entry_header>& headers) {
  schema::map<std::string> metadata;
  for (const auto& header : headers)
    metadata.emplace_back(header.name, header.value);
  return metadata;
}

} // namespace

void collection_view::describe(schema::builder& f) {
  f.named("Collection");
  f.record<collection>(*this);
}

collection_entry_view collection_entry_view::of(const collection_entry& entry) {
  return {entry, "file", metadata_of(entry.headers)};
}

void collection_entry_view::describe(schema::builder& f) {
  f.named("CollectionEntry");
  f("path", path, "The whole path. That of a folder ends with `/`.");
  f("type", type).one_of("file folder");
  f("size", size);
  f("cid", cid);
  f("content", content);
  f("etag", etag);
  f("modified", modified);
  f("ownsContent", owns_content, "Removing the entry removes the content, unless another entry has it.");
  f("metadata", metadata);
  f("verdict", verdict, "The verdict of the file's content.").omit_empty();
}

multipart_view multipart_view::of(const multipart_upload& upload) {
  return {upload, metadata_of(upload.headers)};
}

void multipart_view::describe(schema::builder& f) {
  f.named("MultipartUpload");
  f("id", id);
  f("path", path);
  f("size", size, "The bytes of the parts that have arrived.");
  f("created", created);
  f("metadata", metadata);
}

void create_request::describe(schema::builder& f) {
  f("name", name, "The name of the collection. S3 clients see it as a bucket of this name.").required();
  f("description", description, "What the collection is for.");
  f("allowDuplicateName", allow_duplicate_name, "Create it even if the name is taken. Only its id will find it.");
  f("encryption", encryption, "Whether providers get its files encrypted. The default is the node's setting.");
  f("storage", storage, "The kind of its files' copies. The default is the node's setting.");
}

void change_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("name", name, "The new name.");
  f("description", description, "The new description.");
  f("encryption", encryption, "Whether providers get the files encrypted that are uploaded from now on.");
  f("storage", storage, "The kind of the copies of the files that are uploaded from now on.");
}

void remove_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("force", force, "Remove its entries first, and the contents that were uploaded into it.").in_query();
  f("keepContents", keep_contents, "Remove no content.").in_query();
}

void entry_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("path", path, "The path in the collection.").required();
}

void link_request::describe(schema::builder& f) {
  entry_request::describe(f);
  f("content", content, "The id of a content of the collection's owner.").required();
  f("overwrite", overwrite, "Replace an entry at the path.");
}

void link_many_request::item::describe(schema::builder& f) {
  f("path", path, "The path in the collection.");
  f("content", content, "The id of a content of the collection's owner.");
}

void link_many_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("entries", entries, "The entries to create.").required().at_most(max_listed_entries);
  f("overwrite", overwrite, "Replace entries at the paths.");
}

void relocate_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("from", from, "The path of an entry, or with `recursive` of a folder.");
  f("to", to, "The new path. An entry keeps its name when this is empty or ends with `/`.");
  f("into", into, "The collection that `to` is in. The default is the same one.");
  f("recursive", recursive, "Treat both paths as folders.");
  f("overwrite", overwrite, "Replace entries at the new paths.");
}

void object_metadata::describe(schema::builder& f) {
  f("contentType", content_type, "The media type that S3 clients get.");
  f("mtime", mtime, "The file's modification time in seconds since 1970, kept as `x-amz-meta-mtime`.");
}

std::vector<entry_header> object_metadata::headers() const {
  std::vector<entry_header> all{{"content-type", content_type}, {"x-amz-meta-mtime", mtime}};
  std::erase_if(all, [](const entry_header& header) { return header.value.empty(); });
  all.insert(all.end(), other_headers.begin(), other_headers.end());
  return all;
}

void copy_one_request::describe(schema::builder& f) {
  entry_request::describe(f);
  f("source", source, "The path of the entry to copy.").required();
  f("sourceCollection", source_collection, "The collection that `source` is in. The default is the same one.");
  f("sourceEtag", source_etag, "Copy only if the source has this ETag.");
  f("ifEtag", condition.etag, "Copy only if the entry at `path` has this ETag, or with `*` any.");
  f("ifAbsent", condition.absent, "Copy only if there is no entry at `path`.");
  f("replaceMetadata", replace_metadata, "Give the copy `contentType` and `mtime` instead of the source's metadata.");
  object_metadata::describe(f);
}

void remove_entries_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("path", path, "The path of an entry, or with `recursive` of a folder.").in_query();
  f("content", content, "Instead of a path: remove every entry that has this content.").in_query();
  f("recursive", recursive, "Remove every entry below the folder.").in_query();
  f("all", all, "Instead of a path: remove every entry of the collection.").in_query();
  f("keepContents", keep_contents, "Keep the contents that were uploaded into the collection.").in_query();
}

void removal_outcomes::item::describe(schema::builder& f) {
  f("path", path);
  f("code", code, "Why the entry stays. It is `none` if the entry is gone.");
  f("message", message).omit_empty();
}

void remove_many_request::item::describe(schema::builder& f) {
  f("path", path, "The path in the collection.");
  f("etag", etag, "Remove the entry only if it has this ETag.");
}

void remove_many_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("entries", entries, "The entries to remove.").required().at_most(max_listed_entries);
}

void begin_multipart_request::describe(schema::builder& f) {
  entry_request::describe(f);
  object_metadata::describe(f);
}

void multipart_request::describe(schema::builder& f) {
  entry_request::describe(f);
  f.fields().back().in_query();
  f("upload", upload, "The id of the multipart upload.");
}

void complete_multipart_request::describe(schema::builder& f) {
  multipart_request::describe(f);
  f("parts", parts, "The file consists of the parts from 1 to this number.").required().range(1, max_parts);
  f("overwrite", overwrite, "Replace an entry at the path.");
}

} // namespace weir::collections
