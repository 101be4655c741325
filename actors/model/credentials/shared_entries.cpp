#include "actors/model/credentials/shared_entries.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/requests.hpp"

namespace weir::credentials {

namespace {

/// An owner has at most 1,000 links. This runs for each deleted file, so it decodes only those that contain the path.
result<std::vector<stored<share_link>>> links_to(const records::reader& state, const owner_id& owner,
                                                 const collection_entry& entry) {
  std::vector<stored<share_link>> found;
  auto visit = [&](std::string_view, std::string_view value, revision rev) {
    if (value.find(entry.path) == std::string_view::npos)
      return true;
    if (auto link = records::decode<share_link>(value);
        link && link->collection == entry.collection && link->path == entry.path)
      found.push_back({*std::move(link), rev});
    return true;
  };
  WEIR_CHECK(state.scan_raw(table_id::share_links, {records::encode_prefix(owner), {}}, visit));
  return found;
}

} // namespace

status revoke_links_to(const records::reader& state, const owner_id& owner, const collection_entry& deleted,
                       bool only_this_version, transaction_builder& t) {
  WEIR_TRY(const auto links, links_to(state, owner, deleted));
  for (const auto& link : links) {
    if (only_this_version && link.value.content != deleted.content)
      continue;
    t.remove(link).say(event_kind::share_revoked, share_view::of(link.value).id, owner);
    unbind_from_creator(owner, share_link_credential(link.value.hash), t);
  }
  return {};
}

result<transaction_builder> move_links(const records::reader& state, const owner_id& owner,
                                       const collection_entry& from, const collection_entry& to) {
  WEIR_TRY(const auto links, links_to(state, owner, from));
  transaction_builder t;
  for (const auto& link : links) {
    auto moved = link.value;
    moved.collection = to.collection;
    moved.path = to.path;
    t.update(link, moved);
  }
  return t;
}

result<bool> is_file_deleted(const records::reader& state, const share_link& link) {
  WEIR_TRY(const auto current, collections::entries_of(state, link.content));
  if (!current.empty()) // at any path, because earlier releases did not record moves
    return false;
  WEIR_TRY(const auto successor, state.find<collection_entry>({link.collection, link.path}));
  bool deleted = !successor;
  auto visit = [&](const stored<entry_version>& old) {
    if (old.value.entry.content == link.content || old.value.entry.modified < link.created)
      return false;
    deleted = old.value.delete_marker;
    return !deleted;
  };
  if (successor)
    WEIR_CHECK(state.each<entry_version>(visit, {records::encode_prefix(link.collection, link.path), {}}));
  return deleted;
}

} // namespace weir::credentials
