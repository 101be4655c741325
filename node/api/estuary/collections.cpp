// /collections, with the paths of older clients.
#include "node/api/estuary/objects.hpp"
#include "node/api/pinning/pin_objects.hpp"
#include "node/operations/collections/assessed_collections.hpp"
#include "node/operations/ipfs/own_peer.hpp"

namespace weir::api::estuary {

namespace collection_api {

constexpr std::size_t max_added = 128;

json::value collection_json(const collection& c) {
  return json::object({{"createdAt", time_text(c.created)},
                       {"uuid", c.id.value},
                       {"name", c.name},
                       {"description", c.description},
                       {"userId", number("user", c.owner.value)},
                       {"cid", c.cid.empty() ? "" : c.cid.text()}});
}

result<collection> named_collection(const request& r) {
  const auto uuid = r.capture("uuid") + (r.capture("uuid").empty() ? r.query("coluuid", "col") : "");
  return collection_by_uuid(r, *r.newest(), uuid.empty() ? r.body["coluuid"].string() : uuid);
}

task<json::value> list(const request& r) {
  collection_ops::list_request own; // the other routes reach no granted collection
  own.owner = r.who.owner;
  return render_each(r, list_items(r, own), collection_json);
}

task<json::value> create(const request& r) {
  return call(r, collections::create_request{r.body["name"].string(), r.body["description"].string(), true})
      .map(collection_json);
}

json::value listed_json(const collection& parent, const std::string& dir, const std::string& name,
                        const collection_entry* file) {
  auto item = json::object({{"name", name},
                            {"type", file != nullptr ? "file" : "directory"},
                            {"size", file != nullptr ? file->size : 0},
                            {"contId", number("content", file != nullptr ? file->content.value : "")},
                            {"dir", dir},
                            {"coluuid", parent.id.value},
                            {"updatedAt", time_text(file != nullptr ? file->modified : unix_ms{})}});
  if (file != nullptr)
    set(item, "cid", file->cid.text());
  return item;
}

result<json::value> list_folder(const records::reader& state, const collection& parent, const std::string& dir,
                                const std::string& path) {
  const auto prefix = path.empty() ? path : path + "/";
  WEIR_TRY(const auto found, collections::list(state, parent.id, {prefix, "/", {}, max_items}));
  auto list = json::array();
  for (const auto& folder : found.folders)
    list.items.push_back(
        listed_json(parent, dir, folder.substr(prefix.size(), folder.size() - prefix.size() - 1), nullptr));
  for (const auto& entry : found.entries)
    if (entry.path != prefix)
      list.items.push_back(listed_json(parent, dir, entry.path.substr(prefix.size()), &entry));
  return list;
}

result<json::value> list_files(const records::reader& state, const collection& parent) {
  WEIR_TRY(const auto found, collections::list(state, parent.id, {{}, {}, {}, max_items}));
  auto list = json::array();
  for (const auto& entry : found.entries) {
    WEIR_TRY(const auto linked, state.get<content>(entry.content));
    set(list.items.emplace_back(content_json(linked.value)), "path", "/" + entry.path);
  }
  return list;
}

task<json::value> entries(const request& r) {
  WEIR_TRY(const auto parent, named_collection(r));
  auto dir = r.query("dir", "colpath");
  if (dir.empty() && !r.x->request().path.starts_with("/collections/fs/"))
    return render(r, [parent](const records::reader& state) { return list_files(state, parent); });
  dir = dir.empty() ? "/" : dir;
  WEIR_TRY(const auto path, pinning::entry_path(dir));
  if (!path.empty() && collections::get_entry(*r.newest(), parent.id, path))
    return refuse(r, errors::not_a_folder, "`dir` names a content, not a folder of the collection.");
  return render(r, [parent, dir, path](const records::reader& state) { return list_folder(state, parent, dir, path); });
}

/// The caller's contents that the body names by id or by CID.
task<std::vector<content>> named_contents(const request& r) {
  const auto& ids = r.body.is_array() ? r.body : r.body[r.body.has("contents") ? "contents" : "contentids"];
  const auto& cids = r.body["cids"];
  if (const auto count = ids.items.size() + cids.items.size(); count == 0 || count > max_added)
    co_return fail(errc::invalid_argument, "The body must be a list of 1 to 128 content ids.");
  std::vector<content> found;
  for (const auto& id : ids.items) {
    WEIR_AWAIT(found.emplace_back(), content_by_number(r, id.string()));
  }
  for (const auto& text : cids.items) {
    WEIR_AWAIT(const auto own, contents_by_cid(r.as_user(), text.string()));
    if (own.empty())
      co_return no_such("content", {});
    found.push_back(own.front());
  }
  co_return found;
}

task<json::value> add(const request& r) {
  WEIR_CO_TRY(const auto parent, named_collection(r));
  WEIR_AWAIT_RESULT(const auto contents, named_contents(r));
  if (!contents)
    co_return refuse_content(r, contents.error());
  collections::link_many_request q{{parent.id.value}, {}, r.flag("overwrite")};
  for (const auto& c : *contents) {
    WEIR_CO_TRY(auto path, pinning::entry_path(r.query("dir"), c.name));
    q.entries.push_back({std::move(path), c.id});
  }
  WEIR_AWAIT_CHECK(call(r, q));
  co_return json::object();
}

/// Older clients send the whole `path` instead of `dir`.
task<json::value> add_one(const request& r) {
  WEIR_CO_TRY(const auto parent, named_collection(r));
  WEIR_AWAIT_RESULT(const auto linked, content_by_number(r, r.query("content")));
  if (!linked)
    co_return refuse_content(r, linked.error());
  const auto whole = r.query("path");
  WEIR_CO_TRY(const auto path,
              pinning::entry_path(r.query("dir", "path"), whole.empty() || whole.ends_with('/') ? linked->name : ""));
  WEIR_AWAIT_CHECK(call(r, collections::link_request{{{parent.id.value}, path}, linked->id, r.flag("overwrite")}));
  co_return json::object();
}

task<json::value> remove(const request& r) {
  WEIR_TRY(const auto parent, named_collection(r));
  return call(r, collections::remove_request{{parent.id.value}, true, true}).map(answer_with{});
}

task<json::value> remove_contents(const request& r) {
  WEIR_CO_TRY(const auto parent, named_collection(r));
  const auto by = r.body["by"].string(), value = r.body["value"].string();
  if (by != "path" && by != "content_id")
    co_return refuse(r, errors::invalid_filter, "`by` must be path or content_id.");
  if (value.empty())
    co_return refuse(r, errors::value_required, "`value` is required.");
  collections::remove_entries_request q{{parent.id.value}};
  q.keep_contents = true;
  if (by == "path") {
    WEIR_CO_TRY(q.path, pinning::entry_path(value));
    q.all = q.path.empty();
    q.recursive = !collections::get_entry(*r.newest(), parent.id, q.path).ok();
  } else {
    WEIR_AWAIT_RESULT(const auto linked, content_by_number(r, value));
    if (!linked)
      co_return refuse_content(r, linked.error());
    q.content = linked->id;
  }
  WEIR_AWAIT_CHECK(call(r, q));
  co_return json::value{};
}

/// Estuary answers with a PinStatus, although its documentation promises the bare CID.
task<json::value> commit(const request& r) {
  WEIR_CO_TRY(const auto parent, named_collection(r));
  WEIR_AWAIT(const auto self, own_peer::load(r));
  WEIR_AWAIT(const auto c, call(r, collections::commit_request{{parent.id.value}}));
  const auto pin =
      json::object({{"cid", c.cid.text()}, {"name", c.name}, {"origins", json::array()}, {"meta", json::object()}});
  co_return json::object({{"requestid", c.id.value},
                          {"status", "pinned"},
                          {"created", time_text(c.committed)},
                          {"delegates", json::array_of(self.addresses)},
                          {"info", json::object()},
                          {"pin", pin}});
}

} // namespace collection_api

routes collection_routes() {
  using namespace collection_api;
  const error_row path_taken{errc::already_exists, errors::content_in_collection};
  return {
      {"GET /collections /collections/list", level::read, list},
      {"POST /collections /collections/create", level::write, create},
      {"GET /collections/{uuid} /collections/content /collections/content/{uuid} /collections/fs/list", level::read,
       entries},
      route{"POST /collections/{uuid} /collections/add-content", level::write, add}.with_errors({path_taken}),
      {"DELETE /collections/{uuid}", level::write, collection_api::remove},
      {"DELETE /collections/{uuid}/contents", level::write, remove_contents},
      {"POST /collections/{uuid}/commit", level::write, commit},
      route{"POST /collections/fs/add", level::write, add_one}.with_errors({path_taken}),
  };
}

} // namespace weir::api::estuary
