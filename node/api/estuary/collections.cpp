// /collections, with the paths of older clients.
#include "node/operations/collections/collections.hpp"

#include "node/api/estuary/objects.hpp"
#include "node/operations/ipfs/own_peer.hpp"

namespace weir::api::estuary {

namespace collection_api {

constexpr std::size_t max_added = 128;

json::value collection_json(const json::value& c) {
  return json::object({{"createdAt", time_text(unix_ms{c["created"].i64().value_or(0)})},
                       {"uuid", c["id"]},
                       {"name", c["name"]},
                       {"description", c["description"]},
                       {"userId", number("user", c["owner"].text)},
                       {"cid", c["cid"].string()}});
}

result<collection> named_collection(const request& r, const records::reader& state) {
  const auto uuid = r.capture("uuid") + (r.capture("uuid").empty() ? r.query("coluuid", "col") : "");
  return collection_by_uuid(r, state, uuid.empty() ? r.body["coluuid"].string() : uuid);
}

status list_after(const request& r, const json::value& so_far, const std::string& after, const answer& done) {
  auto go_on = [r, so_far, done](const json::value& page) -> status {
    auto list = so_far;
    std::ranges::transform(page["items"].items, std::back_inserter(list.items), collection_json);
    if (page.has("next") && list.items.size() < max_items)
      return list_after(r, list, page["next"].text, done);
    done(list);
    return {};
  };
  return invoke(r, "collections.list", json::object({{"limit", 1000}, {"after", after}}),
                done.after<json::value>(go_on));
}

status create(const request& r, const answer& done) {
  const auto arguments =
      json::object({{"name", r.body["name"]}, {"description", r.body["description"]}, {"allowDuplicateName", true}});
  return invoke(r, "collections.create", arguments, done, collection_json);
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

result<json::value> list_folder(const records::reader& state, const collection& parent, const std::string& dir) {
  WEIR_TRY(const auto path, entry_path(dir));
  if (!path.empty() && collections::get_entry(state, parent.id, path))
    return refusal(errc::invalid_argument, "ERR_BAD_REQUEST", "`dir` names a content, not a folder of the collection.");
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

result<json::value> entries(const request& r, const records::reader& state) {
  WEIR_TRY(const auto parent, named_collection(r, state));
  const auto dir = r.query("dir", "colpath");
  if (!dir.empty() || r.x->request().path.starts_with("/collections/fs/"))
    return list_folder(state, parent, dir.empty() ? "/" : dir);
  WEIR_TRY(const auto found, collections::list(state, parent.id, {{}, {}, {}, max_items}));
  auto list = json::array();
  for (const auto& entry : found.entries) {
    WEIR_TRY(const auto linked, state.get<content>(entry.content));
    set(list.items.emplace_back(content_json(linked.value)), "path", "/" + entry.path);
  }
  return list;
}

/// The caller's contents that the body names by id or by CID.
result<std::vector<content>> named_contents(const request& r, const records::reader& state) {
  const auto& ids = r.body.is_array() ? r.body : r.body[r.body.has("contents") ? "contents" : "contentids"];
  const auto count = ids.items.size() + r.body["cids"].items.size();
  if (count == 0 || count > max_added)
    return fail(errc::invalid_argument, "The body must be a list of 1 to 128 content ids.");
  std::vector<content> found;
  for (const auto& id : ids.items) {
    WEIR_TRY(found.emplace_back(), content_by_number(r, state, id.string()));
  }
  for (const auto& text : r.body["cids"].items) {
    WEIR_TRY(const auto root, cid::parse(text.string()));
    WEIR_TRY(const auto same, contents_with_cid(state, root));
    const auto own = std::ranges::find(same, r.who.owner, &content::owner);
    if (own == same.end())
      return no_such("content", {});
    found.push_back(*own);
  }
  return found;
}

status add(const request& r, const answer& done) {
  const auto state = r.newest();
  WEIR_TRY(const auto parent, named_collection(r, *state));
  WEIR_TRY(const auto contents, named_contents(r, *state));
  std::vector<std::pair<std::string, content_id>> paths;
  for (const auto& c : contents) {
    WEIR_TRY(auto path, entry_path(r.query("dir"), c.name));
    paths.emplace_back(std::move(path), c.id);
  }
  return link_contents(r, parent, paths, r.flag("overwrite"), done.with<nothing>(json::object()));
}

/// Older clients send the whole `path` instead of `dir`.
status add_one(const request& r, const answer& done) {
  const auto state = r.newest();
  WEIR_TRY(const auto parent, named_collection(r, *state));
  WEIR_TRY(const auto linked, content_by_number(r, *state, r.query("content")));
  const auto whole = r.query("path");
  WEIR_TRY(const auto path,
           entry_path(r.query("dir", "path"), whole.empty() || whole.ends_with('/') ? linked.name : ""));
  return link_contents(r, parent, {{path, linked.id}}, r.flag("overwrite"), done.with<nothing>(json::object()));
}

status remove(const request& r, const answer& done) {
  WEIR_TRY(const auto parent, named_collection(r, *r.newest()));
  return invoke(r, "collections.remove",
                json::object({{"id", parent.id.value}, {"force", true}, {"keepContents", true}}), done);
}

status remove_contents(const request& r, const answer& done) {
  const auto state = r.newest();
  WEIR_TRY(const auto parent, named_collection(r, *state));
  const auto by = r.body["by"].string(), value = r.body["value"].string();
  if (by != "path" && by != "content_id")
    return refusal(errc::not_found, "ERR_INVALID_FILTER", "`by` must be path or content_id.");
  if (value.empty())
    return refusal(errc::not_found, "ERR_VALUE_REQUIRED", "`value` is required.");
  auto arguments = json::object({{"id", parent.id.value}, {"keepContents", true}});
  if (by == "path") {
    WEIR_TRY(const auto path, entry_path(value));
    set(arguments, "path", path);
    set(arguments, "all", path.empty());
    set(arguments, "recursive", !collections::get_entry(*state, parent.id, path).ok());
  } else {
    WEIR_TRY(const auto linked, content_by_number(r, *state, value));
    set(arguments, "content", linked.id.value);
  }
  return invoke(r, "entries.remove", arguments, done, as_no_body);
}

/// Estuary answers with a PinStatus, although its documentation promises the bare CID.
status commit(const request& r, const answer& done) {
  WEIR_TRY(const auto parent, named_collection(r, *r.newest()));
  WEIR_TRY(const auto self, own_peer::of(*r.node));
  auto pin_status = [addresses = self.addresses](const json::value& c) {
    const auto pin =
        json::object({{"cid", c["cid"]}, {"name", c["name"]}, {"origins", json::array()}, {"meta", json::object()}});
    return json::object({{"requestid", c["id"]},
                         {"status", "pinned"},
                         {"created", time_text(unix_ms{c["committed"].i64().value_or(0)})},
                         {"delegates", json::array_of(addresses)},
                         {"info", json::object()},
                         {"pin", pin}});
  };
  return invoke(r, "collections.commit", json::object({{"id", parent.id.value}}), done, pin_status);
}

} // namespace collection_api

routes collection_routes() {
  using namespace collection_api;
  return {
      {"GET /collections /collections/list", level::read,
       [](auto& r, auto& done) { return list_after(r, json::array(), {}, done); }},
      {"POST /collections /collections/create", level::write, create},
      {"GET /collections/{uuid} /collections/content /collections/content/{uuid} /collections/fs/list", level::read,
       show<entries>},
      {"POST /collections/{uuid} /collections/add-content", level::write, add},
      {"DELETE /collections/{uuid}", level::write, collection_api::remove},
      {"DELETE /collections/{uuid}/contents", level::write, remove_contents},
      {"POST /collections/{uuid}/commit", level::write, commit},
      {"POST /collections/fs/add", level::write, add_one},
  };
}

} // namespace weir::api::estuary
