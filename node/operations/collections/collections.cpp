// Collections: create, list, change, remove and commit.
#include "node/operations/collections/collections.hpp"

#include "actors/content/pins.hpp"
#include "node/operations/collections/assessed_collections.hpp"
#include "node/operations/collections/objects.hpp"

namespace weir::api {

result<collection> find_collection(const caller& who, const records::reader& r, const std::string& id) {
  constexpr std::size_t uuid_size = 36;
  if (id.size() == uuid_size) {
    WEIR_TRY(auto by_id, r.find<collection>(collection_id{id}));
    if (by_id && who.sees(by_id->value.owner))
      return std::move(by_id->value);
  }
  WEIR_TRY(auto by_name, collections::find_by_name(r, who.owner, id));
  if (!by_name)
    return no_such("collection", id);
  return *std::move(by_name);
}

void collection_view::describe(schema::builder& f) {
  f.named("Collection");
  collection::fields(*this, f);
}

namespace collection_ops {

void create_request::describe(schema::builder& f) {
  f("name", name, "The name of the collection. S3 clients see it as a bucket of this name.").required();
  f("description", description, "What the collection is for.");
  f("allowDuplicateName", allow_duplicate_name, "Create it even if the name is taken. Only its id will find it.");
}

status create(const context& c, const create_request& q, const reply<collection_view>& done) {
  collection made;
  made.id = collection_id{c.node->world.uuid()};
  made.owner = c.who.owner;
  made.name = q.name;
  made.description = q.description;
  made.created = c.node->clock();
  return edit_collection(c, done, [made, q](const records::reader& r, const auto&, collection_view& out) {
    out = {made};
    return collections::create_collection(r, made, q.allow_duplicate_name);
  });
}

void list_request::describe(schema::builder& f) {
  page_request::describe(f, false);
  f("owner", owner, "List this owner's collections. Operator only.");
}

/// The cursor is SUFFIX/NAME.
result<page<collection_view>> list(const context& c, const list_request& q) {
  const auto owner = c.who.admin && !q.owner.value.empty() ? q.owner : c.who.owner;
  records::scan_range range{records::encode_prefix(owner), {}};
  if (const auto slash = q.after.find('/'); slash != std::string::npos)
    range.after = records::encode_key(std::tuple{owner, q.after.substr(slash + 1), q.after.substr(0, slash)});
  else if (!q.after.empty())
    return invalid_cursor(q.after);
  const auto r = c.newest();
  page<collection_view> found;
  auto take = [&](const collection_name& row) -> status {
    WEIR_TRY(auto record, collections::get_collection(*r, row.id));
    found.items.push_back({std::move(record.value)});
    return {};
  };
  WEIR_CHECK(scan_page<collection_name>(*r, range, q.limit, found, take,
                                        [](const collection_name& row) { return row.suffix + "/" + row.name; }));
  return found;
}

struct change_request : collection_request {
  std::string name;
  std::optional<std::string> description;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("name", name, "The new name.");
    f("description", description, "The new description.");
  }
};

status change(const context& c, const change_request& q, const reply<collection_view>& done) {
  WEIR_TRY(const auto found, find_collection(c.who, *c.newest(), q.id));
  return edit_collection(c, done, [id = found.id, q](const records::reader& r, const auto&, collection_view& out) {
    return collections::change_collection(r, id, [&](collection& changed) {
      changed.name = q.name.empty() ? changed.name : q.name;
      changed.description = q.description.value_or(changed.description);
      out = {changed};
    });
  });
}

constexpr std::string_view pin_label = "collection ";

/// Removes the pin that a commit made for `root`, unless a collection of the owner still has that root.
status unpin(const context& c, const owner_id& owner, const cid& root, const reply<nothing>& done) {
  WEIR_TRY(const auto pinned, find_pin(*c.node->commits.records, pins_as(owner), root));
  bool needed = !pinned || !pinned->name.starts_with(pin_label) || !c.node->actors.keeper;
  const auto r = c.newest();
  auto has_root = [&](const stored<collection_name>& row) {
    const auto other = collections::get_collection(*r, row.value.id);
    needed = !other || other->value.cid == root;
    return !needed;
  };
  if (!needed)
    WEIR_CHECK(r->each<collection_name>(has_root, {records::encode_prefix(owner), {}}));
  if (needed) {
    done(nothing{});
    return {};
  }
  // A concurrent commit may have removed the pin already.
  const reply<nothing> any_outcome{[done](const error*, const void*) { done(nothing{}); }};
  return c.ask(any_outcome, slow_ask_time, c.node->actors.keeper, remove_pin{pins_as(owner), root});
}

void remove_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("force", force, "Remove its entries first, and the contents that were uploaded into it.").in_query();
  f("keepContents", keep_contents, "Remove no content.").in_query();
}

status remove(const context& c, const remove_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto found, find_collection(c.who, *c.newest(), q.id));
  auto remove_empty = [c, done, found](const changed_entries&) {
    return edit_collection(
        c, done.after<nothing>([c, done, found](nothing) { return unpin(c, found.owner, found.cid, done); }),
        [id = found.id](const records::reader& r, const auto&, nothing&) {
          return collections::remove_collection(r, id);
        });
  };
  if (!q.force)
    return remove_empty({});
  return remove_entries(c, found.id, {}, q.keep_contents, done.after<changed_entries>(remove_empty));
}

status record_root(const context& c, const collection& before, const cid& root, const reply<collection_view>& done) {
  auto unpin_previous = [c, done, before](const collection_view& after) {
    return unpin(c, before.owner, before.cid, done.with<nothing>(after));
  };
  auto build = [id = before.id, root](const records::reader& r, const collections::change_time& when,
                                      collection_view& out) {
    return collections::change_collection(r, id, [&](collection& changed) {
      changed.cid = root;
      changed.committed = when.time;
      out = {changed};
    });
  };
  return edit_collection(c, done.after<collection_view>(unpin_previous), build);
}

/// `writer` holds the folders' blocks until the pin does.
status pin_root(const context& c, const collection& found, const cid& root, const object_writer_ptr& writer,
                const reply<collection_view>& done) {
  WEIR_TRY(const auto pinned, find_pin(*c.node->commits.records, pins_as(found.owner), root));
  auto record = [c, done, found, root, writer](const pin&) { return record_root(c, found, root, done); };
  auto label = pinned ? pinned->name : std::string{pin_label} + found.name;
  return c.ask(done.after<pin>(record), slow_ask_time, c.node->actors.keeper,
               add_pin{pins_as(found.owner), root, true, std::move(label)});
}

status commit(const context& c, const collection_request& q, const reply<collection_view>& done) {
  WEIR_TRY(const auto found, find_collection(c.who, *c.newest(), q.id));
  auto write_folders = [c, done, found](const object_writer_ptr& writer) {
    auto keep = [c, done, found, writer](const collection_tree& tree) {
      return pin_root(c, found, tree.root, writer, done);
    };
    return c.ask(done.after<collection_tree>(keep), slow_ask_time, writer->actor(), write_collection_tree{found.id});
  };
  return open_object_writer(c, found.owner, done.after<object_writer_ptr>(write_folders));
}

operations table() {
  return {
      define<create>("collections.create", "POST /collections", allow::writer, "Create a collection.", {.status = 201}),
      define<list_assessed_collections>("collections.list", "GET /collections", allow::reader,
                                        "List your collections."),
      define<get_assessed_collection>("collections.get", "GET /collections/{id}", allow::reader, "Show a collection."),
      define<change>("collections.change", "PATCH /collections/{id}", allow::writer,
                     "Rename a collection or change its description."),
      define<remove>("collections.remove", "DELETE /collections/{id}", allow::writer, "Remove a collection."),
      define<commit>(
          "collections.commit", "POST /collections/{id}/commit", allow::writer,
          "Build and pin a UnixFS folder of the collection's entries.",
          {.description = "The new root replaces the pin of the previous commit. Every entry must be local."}),
  };
}

} // namespace collection_ops

} // namespace weir::api
