#include "actors/collections/requests.hpp"

#include "actors/collections/backup_writes.hpp"
#include "actors/collections/folder_sync/planned_file.hpp"
#include "actors/collections/version_reads.hpp"
#include "actors/model/collections/expiry_rules.hpp"
#include "actors/model/contents/entry_chunker.hpp"
#include "storage/import/extra_attributes.hpp"

namespace weir::collections {

namespace {

schema::map<std::string> metadata_of(const std::vector<entry_header>& headers) {
  schema::map<std::string> metadata;
  for (const auto& header : headers)
    if (!is_internal_header(header))
      metadata.emplace_back(header.name, header.value);
  return metadata;
}

} // namespace

result<collection_view> collection_view::of(const records::reader& state, collection record) {
  collection_view view{std::move(record)};
  WEIR_TRY(view.policy, policy_of(state, view.id));
  WEIR_TRY(view.old, totals_of(state, view.id));
  WEIR_TRY(view.backup, backup_source_of(state, view.id));
  return view;
}

void backup_source::describe(schema::builder& f) {
  f.named("BackupSource");
  f("host", host);
  f("source", source, "The folder on that machine.");
  f("folder", folder, "The folder of the collection that it mirrors. Empty is all of it.");
}

void collection_view::describe(schema::builder& f) {
  f.named("Collection");
  f.record<collection>(*this);
  describe_policy(f, policy);
  f("oldVersions", old.versions, "The number of old versions and delete markers.");
  f("oldVersionsSize", old.size, "The sum of their sizes.");
  f("warning", warning, "Set while versions are dated in the future.").omit_empty();
  f("wouldRemove", would_remove, "After a change with `dryRun`: what its rules would remove at once.").omit_empty();
  f("backup", backup, "Set if it is a backup, whose next run undoes other changes.").omit_empty();
  f("access", access, "`read` or `write` if another owner has granted it to the caller.").omit_empty();
}

collection_entry_view collection_entry_view::of(const collection_entry& entry) {
  collection_entry_view view{entry, "file", metadata_of(entry.headers)};
  view.mtime = header_of(entry.headers, "x-amz-meta-mtime");
  view.file = mode_of(entry.headers);
  view.version_id = version_id_of(entry);
  view.latest = true;
  view.lock = lock_of(entry.headers);
  view.tags = tags_of(entry.headers);
  view.chunker = chunker_of(entry);
  view.writer = writer_of(entry);
  return view;
}

collection_entry_view view_of(const found_version& version) {
  auto view = collection_entry_view::of(version.entry);
  view.latest = version.latest;
  view.delete_marker = version.delete_marker;
  view.replaced = version.replaced;
  if (const auto head = head_when_replaced(version); head.height != no_epoch)
    view.replaced_epoch = head.height;
  return view;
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
  f("asOf", as_of, "With `verdict`: the time of the chain's newest head; 0 if unknown.").omit_empty();
  f("keptUntil", kept_until, "With `verdict`: when providers would no longer have it; 0 if none has.").omit_empty();
  f("offloaded", offloaded, "Only providers have the file.");
  f("files", files, "The number of files below a folder, in a listing with `totals`.");
  f("mtime", mtime, "The file's own modification time, in seconds since 1970.").omit_empty();
  f("mode", file.permissions, "The file's permission bits.").omit_empty();
  f("symlink", file.symlink, "The bytes are the target of a symbolic link.");
  f("version", version_id, "The id of this version. It is `null` for one that was written without versions.")
      .omit_empty();
  f("latest", latest, "This is the newest version of its path.");
  f("deleteMarker", delete_marker, "This version records a deletion, and has no content.");
  f("replaced", replaced, "When a newer version took its place; 0 for the newest.");
  f("lockMode", lock.mode);
  f("lockedUntil", lock.until);
  f("legalHold", lock.legal_hold);
  f("tags", tags);
  f("replacedEpoch", replaced_epoch, "The chain's epoch at `replaced`, if the node knew it.").omit_empty();
  f("needsSource", needs_source, "With `verdict`: the file can get its copies only if it is stored again.")
      .omit_empty();
  f("chunker", chunker, "The `--chunker` with which `weir cid` gives `cid`, unless that is the default.").omit_empty();
  f("writer", writer, "The user who has written this version with a grant.").omit_empty();
  f("warning", warning, "After a write: the next run of a backup will undo it.").omit_empty();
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
  policy.describe(f);
}

void change_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("name", name, "The new name.");
  f("description", description, "The new description.");
  f("encryption", encryption, "Whether providers get the files encrypted that are uploaded from now on.");
  f("storage", storage, "The kind of the copies of the files that are uploaded from now on.");
  policy.describe(f);
  f("dryRun", dry_run, "Change nothing, and count the versions that the new rules would remove.");
}

void remove_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("force", force, "Remove its entries and old versions first, and the contents that were uploaded into it.")
      .in_query();
  f("keepContents", keep_contents, "Remove no content.").in_query();
  f("bypassGovernance", bypass_governance, "Also remove versions that are locked in governance mode.").in_query();
}

void entry_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("path", path, "The path in the collection.").required();
}

void describe_as_of(schema::builder& f, std::optional<unix_ms>& as_of) {
  f("asOf", as_of, "Read the collection as it was at this time.").in(schema::unit::time_ms);
}

void version_selector::describe(schema::builder& f) {
  entry_request::describe(f);
  f("version", version, "The id of a version. The default is the current one.");
  describe_as_of(f, as_of);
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
  f("mode", file.permissions, "The file's permission bits, kept in `x-amz-meta-mode`.").range(0, 07777);
  f("symlink", file.symlink, "The bytes are the target of a symbolic link.");
  f("changeStamp", change_stamp, "The file's change time and inode, kept as `x-amz-meta-weir-change`.");
  f("attributes", attributes, "The file's owner and extended attributes, kept as `x-amz-meta-weir-attributes`.");
}

std::vector<entry_header> object_metadata::headers(std::string_view path) const {
  std::vector<entry_header> all{{"content-type", content_type},
                                {"x-amz-meta-mtime", mtime},
                                {std::string{folder_sync::change_stamp_header}, change_stamp},
                                {std::string{extra_attributes_header}, attributes}};
  std::erase_if(all, [](const entry_header& header) { return header.value.empty(); });
  all.insert(all.end(), other_headers.begin(), other_headers.end());
  set_mode(all, file, path.ends_with('/'));
  return all;
}

void copy_one_request::describe(schema::builder& f) {
  entry_request::describe(f);
  f("source", source, "The path of the entry to copy.").required();
  f("sourceCollection", source_collection, "The collection that `source` is in. The default is the same one.");
  f("sourceEtag", source_etag, "Copy only if the source has this ETag.");
  f("ifEtag", condition.etag, "Copy only if the entry at `path` has this ETag, or with `*` any.");
  f("ifAbsent", condition.absent, "Copy only if there is no entry at `path`.");
  f("replaceMetadata", replace_metadata, "Give the copy the metadata of this request instead of the source's.");
  object_metadata::describe(f);
  f("sourceVersion", source_version, "The version of `source` to copy. The default is the current one.");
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
  f("version", version, "The version that was removed, or the delete marker that was added.").omit_empty();
  f("deleteMarker", delete_marker, "`version` is a delete marker.");
}

void remove_many_request::item::describe(schema::builder& f) {
  f("path", path, "The path in the collection.");
  f("etag", etag, "Remove the entry only if it has this ETag.");
  f("version", version, "Remove this version for good.");
}

void remove_many_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("entries", entries, "The entries to remove.").required().at_most(max_listed_entries);
  f("bypassGovernance", bypass_governance, "Also remove versions that are locked in governance mode.");
}

void begin_multipart_request::describe(schema::builder& f) {
  entry_request::describe(f);
  object_metadata::describe(f);
  f("size", size, "The size of the whole file, if it is known. The request fails if the disk has no room for it.");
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
  f("displace", displace, "Delete a file where the path needs a folder, and a folder of the path's own name.");
}

} // namespace weir::collections
