#pragma once
// The requests that give a user access to another owner's collection, and end it.
#include "actors/model/credentials/requests.hpp"

namespace weir::credentials {

struct grant_view : collection_grant {
  std::string level;

  static grant_view of(const collection_grant& grant) { return {grant, grant.access()}; }
  void describe(schema::builder& f) {
    f.named("Grant");
    f("collection", collection);
    f("user", user);
    f("access", level).one_of("read write");
    f("created", created);
    f("maker", maker, maker_help);
  }
};

struct grant_request {
  static constexpr auto service = service_ids::credentials;
  std::string id, user;
  void describe(schema::builder& f) {
    f("id", id, "The id or the name of the collection.");
    f("user", user, "The name of the user who has the access.");
  }
};

struct set_grant_request : grant_request {
  using response = grant_view;
  std::string level;
  void describe(schema::builder& f) {
    grant_request::describe(f);
    f("access", level, "`write` has the rights of an append-only key, and needs versions.")
        .one_of("read write")
        .required();
  }
};

struct revoke_grant_request : grant_request {
  using response = nothing;
};

} // namespace weir::credentials
