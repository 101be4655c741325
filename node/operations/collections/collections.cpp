// Collections: create, list, change, remove and commit.
#include "node/operations/collections/collections.hpp"

#include "actors/accounts/credentials/grant_requests.hpp"
#include "actors/model/credentials/grants.hpp"
#include "node/operations/collections/assessed_collections.hpp"

namespace weir::api::collection_ops {

void list_request::describe(schema::builder& f) {
  page_request::describe(f, false);
  f("owner", owner,
    "List this owner's collections. A user gets her own, and those that this owner has granted to her.");
  f("allOwners", all_owners, "List the collections of all owners, by id. Operator only.");
}

/// The cursor is SUFFIX/NAME, or /ID for all owners.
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
    WEIR_TRY(found.items.emplace_back(), collection_view::of(*r, std::move(record.value)));
    return {};
  };
  if (c.who.admin && q.all_owners) {
    WEIR_CHECK(scan_page<collection>(
        *r, range_after(q.after.substr(q.after.find('/') + 1)), q.limit, found,
        [&](const collection& each) {
          return take({each.owner, each.name, {}, each.id});
        },
        [](const collection& each) { return "/" + each.id.value; }));
    return found;
  }
  WEIR_CHECK(scan_page<collection_name>(*r, range, q.limit, found, take,
                                        [](const collection_name& row) { return row.suffix + "/" + row.name; }));
  return found;
}

result<collection_view> view_for(const caller& who, const records::reader& state, const std::string& id) {
  WEIR_TRY(auto found, find_collection(who, state, id));
  WEIR_TRY(auto view, collection_view::of(state, std::move(found)));
  if (credentials::grant_use_of(who))
    view.access = is_append_only(who) ? "write" : "read";
  return view;
}

result<collection_view> settings(const context& c, const collection_request& q) {
  return view_for(c.who, *c.newest(), q.id);
}

result<page<credentials::grant_view>> list_grants(const context& c, const collection_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto grants, credentials::grants_of(*r, parent.id));
  page<credentials::grant_view> found{{}, {}, r->at()};
  for (const auto& grant : grants)
    found.items.push_back(credentials::grant_view::of(grant));
  return found;
}

operations table() {
  return {
      define<collections::create_request>("collections.create", "POST /collections", allow::appender,
                                          "Create a collection.", {.status = 201}),
      define<list_assessed_collections>("collections.list", "GET /collections", allow::reader,
                                        "List your collections, and then those that were granted to you."),
      define<get_assessed_collection>("collections.get", "GET /collections/{id}", allow::reader, "Show a collection."),
      define<settings>("collections.settings", "GET /collections/{id}/settings", allow::reader,
                       "Show a collection without its verdict."),
      define<collections::change_request>("collections.change", "PATCH /collections/{id}", allow::writer,
                                          "Rename a collection or change its settings."),
      define<collections::remove_request>("collections.remove", "DELETE /collections/{id}", allow::writer,
                                          "Remove a collection."),
      define<collections::commit_request>(
          "collections.commit", "POST /collections/{id}/commit", allow::writer,
          "Build and pin a UnixFS folder of the collection's entries.",
          {.description = "The new root replaces the pin of the previous commit. Every entry must be local."}),
      define<list_grants>("collections.grants", "GET /collections/{id}/grants", allow::account_reader,
                          "List the users who have access to a collection."),
      define<credentials::set_grant_request>(
          "collections.grant", "PUT /collections/{id}/grants/{user}", allow::account_admin,
          "Let another user read a collection, or also write to it.",
          {.description = "The user names the collection by its id. What she writes belongs to its owner."}),
      define<credentials::revoke_grant_request>("collections.revoke", "DELETE /collections/{id}/grants/{user}",
                                                allow::account_admin,
                                                "End a user's access, and the S3 keys that she has made for it."),
  };
}

} // namespace weir::api::collection_ops
