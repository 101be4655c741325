#pragma once
// The operations on collections, for the routes of /api/v1 and for the Estuary and S3 APIs. A field `id` takes the id
// of a collection or the name of one of the caller's. Another owner's collection is errc::not_found.
#include "actors/collections/entries.hpp"
#include "messages/actors/collections.hpp"
#include "messages/types/collections.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api {

result<collection> find_collection(const caller& who, const records::reader& r, const std::string& id);

/// Commits what `build` makes through the collection editor, and replies with the value that it set. `build` takes the
/// newest records, the time and a T. It runs on another thread, and again after each conflict.
template <class T, class Build>
status edit_collection(const context& c, const reply<T>& done, Build build) {
  auto value = std::make_shared<T>();
  const collections::change_time when{c.current_epoch(), c.node->clock()};
  return c.ask(done.template from<nothing>([value](nothing) -> const T& { return *value; }), slow_ask_time,
               c.node->actors.collection_editor,
               edit_collections{[build, when, value](const records::reader& r) { return build(r, when, *value); }});
}

struct collection_view : collection {
  void describe(schema::builder& f);
};

struct collection_entry_view : collection_entry {
  std::string type;                  ///< "file", or "folder" for a group of paths in a listing
  schema::map<std::string> metadata; ///< `headers`, as JSON has them
  std::string verdict{};             ///< set when files are listed or shown

  static collection_entry_view of(const collection_entry& entry);
  void describe(schema::builder& f);
};

struct collection_request {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "The id or the name of the collection."); }
};

struct entry_request : collection_request {
  std::string path;
  void describe(schema::builder& f);
};

struct changed_entries {
  std::uint64_t entries = 0;
  void describe(schema::builder& f) { f("entries", entries, "The number of entries that were changed."); }
};

/// Removes the entries whose path starts with `prefix`, in transactions of 500.
status remove_entries(const context& c, const collection_id& id, const std::string& prefix, bool keep_contents,
                      const reply<changed_entries>& done);

namespace collection_ops {

struct create_request {
  std::string name, description;
  bool allow_duplicate_name = false;
  void describe(schema::builder& f);
};
status create(const context& c, const create_request& q, const reply<collection_view>& done);

struct list_request : page_request {
  owner_id owner; ///< empty: the caller
  void describe(schema::builder& f);
};
/// One owner's collections, by name.
result<page<collection_view>> list(const context& c, const list_request& q);

struct remove_request : collection_request {
  bool force = false;         ///< removes its entries first
  bool keep_contents = false; ///< also those that the entries own
  void describe(schema::builder& f);
};
status remove(const context& c, const remove_request& q, const reply<nothing>& done);

} // namespace collection_ops

} // namespace weir::api
