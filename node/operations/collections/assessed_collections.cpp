#include "node/operations/collections/assessed_collections.hpp"

namespace weir::api {

void assessed_collection::describe(schema::builder& f) {
  collection_view::describe(f);
  f.named("CollectionWithVerdict");
  schema::describe_assessment(f, safety);
}

task<assessed_collection> get_assessed_collection(const context& c, const collection_request& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<assessed_collection> {
    const auto state = c.newest();
    WEIR_TRY(const auto found, find_collection(c.who, *state, q.id));
    WEIR_TRY(auto safety, assess(*state, found));
    return assessed_collection{{found}, std::move(safety)};
  });
}

task<page<assessed_collection>> list_assessed_collections(const context& c, const collection_ops::list_request& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<page<assessed_collection>> {
    WEIR_TRY(const auto listed, collection_ops::list(c, q));
    const auto state = c.newest();
    page<assessed_collection> found{{}, listed.next, listed.at};
    for (const auto& each : listed.items) {
      WEIR_TRY(auto safety, assess(*state, each));
      found.items.push_back({each, std::move(safety)});
    }
    return found;
  });
}

result<collection_entry_view> assessed_entry(const records::reader& state, const collection_entry& entry) {
  WEIR_TRY(const auto record, state.get<content>(entry.content));
  WEIR_TRY(const auto safety, assess(state, record.value));
  auto view = collection_entry_view::of(entry);
  view.verdict = to_string(safety.verdict);
  return view;
}

} // namespace weir::api
