#pragma once
// The service that owns collections, their entries, versions and multipart uploads. It runs on every node.
//
// in:  the requests of requests.hpp, and finished objects from the object store; collection.removed, which discards
//      its multipart uploads; the end of a fetch, whose content goes to the path that its request named;
//      content.removed of a data set's content, whose entries then go too
// out: the events of collections and entries; content.stored for an object
// Survives a restart: the records, including `pending_entry`, and multipart uploads until they expire.
#include "actors/collections/edit_queue.hpp"
#include "actors/collections/entries.hpp"
#include "actors/collections/requests.hpp"
#include "messages/actors/store.hpp"

namespace weir::collections {

/// The first three are null when this node's role takes no uploads.
struct collection_parts {
  object_store_actor objects;
  keeper_actor keeper;
  std::shared_ptr<multipart_store> multiparts;
  version_options versions{};
};

class collection_service : public service {
public:
  explicit collection_service(collection_parts given);
  static collection_service& of(const request_context& c) { return static_cast<collection_service&>(c.owner()); }

  /// Schedules the expiry of an upload that has just begun.
  void watch_upload(const multipart_upload& upload);

  const collection_parts parts;
  edit_queue edits{*this};

private:
  status start(const records::reader& state) override;
  void on_event(const event& e) override;
  task<nothing> reconcile(const std::string& key) override;
  task<nothing> remove_owned(const owner_id& owner) override;

  void mark_if_linked(const records::reader& state, const content_id& id);
  task<nothing> store_built_in_policy();
  task<nothing> expire_uploads();
};

/// Commits what `build` makes, together with other edits, and ends with the value that it set. `build` takes the
/// newest records, the time and a T. It runs again after each conflict.
template <class T, class Build>
task<T> edit(const request_context& c, Build build) {
  auto value = std::make_shared<T>();
  auto with_value = [build = std::move(build), when = change_time{c.env()}, value](const records::reader& r) {
    return build(r, when, *value);
  };
  return collection_service::of(c).edits.add(c.who, std::move(with_value)).map([value](nothing) {
    return std::move(*value);
  });
}

/// Deletes the entries that a file system could not hold beside `path`, in transactions of 500.
task<nothing> displace_entries(const request_context& c, collection_id id, std::string path);

/// Counts what the rules of `policy` would remove from its collection now.
task<prune_outcome> count_due_versions(const request_context& c, collection_policy policy);

// Each of these registers the handlers of one file.
void serve_collections(service& s);
void serve_entries(service& s);
void serve_objects(service& s);
void serve_versions(service& s);

} // namespace weir::collections
