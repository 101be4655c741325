#include "node/operations/contents/content_paths.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/datasets/dataset_contents.hpp"

#include <algorithm>

namespace weir::api {

void collection_path::describe(schema::builder& f) {
  f.named("CollectionPath");
  f("collection", collection, "The id of the collection.");
  f("name", name, "The name of the collection.");
  f("path", path);
}

result<std::vector<collection_path>> paths_of(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto keys, state.keys<records::content_entries>(id));
  std::vector<collection_path> paths;
  for (const auto& key : keys) {
    WEIR_TRY(const auto parent, collections::get_collection(state, std::get<1>(key)));
    paths.push_back({parent.value.id.value, parent.value.name, std::get<2>(key)});
  }
  return paths;
}

void old_version_path::describe(schema::builder& f) {
  collection_path::describe(f);
  f.named("OldVersionPath");
  f("version", version, "The id of the version.");
}

result<std::vector<old_version_path>> old_versions_of(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto versions, collections::versions_of(state, id));
  std::vector<old_version_path> paths;
  for (const auto& old : versions) {
    WEIR_TRY(const auto parent, collections::get_collection(state, old.entry.collection));
    paths.push_back(
        {{parent.value.id.value, parent.value.name, old.entry.path}, collections::version_id_of(old.entry)});
  }
  return paths;
}

result<bool> is_standalone(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto entries, collections::entries_of(state, id));
  if (std::ranges::any_of(entries, &collection_entry::owns_content))
    return false;
  WEIR_TRY(const auto versions, collections::versions_of(state, id));
  if (std::ranges::any_of(versions, [](const entry_version& old) { return old.entry.owns_content; }))
    return false;
  WEIR_TRY(const auto mark, datasets::managed_content(state, id));
  return !mark;
}

} // namespace weir::api
