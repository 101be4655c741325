#pragma once
// The requests that read accounts, for `call`. The included headers have the requests that change them.
#include "actors/holdings/usage.hpp"
#include "actors/users/provider_requests.hpp"
#include "actors/users/requests.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api {

/// A page of a list that has no history.
struct present_page_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

struct user_with_usage : accounts::user_view {
  accounts::usage used;
  void describe(schema::builder& f) {
    user_view::describe(f);
    f.named("UserWithUsage");
    f("usedBytes", used.bytes,
      "Of the user's contents and pins, each CID once, with unfinished uploads and unpinned blocks.");
    f("contents", used.contents);
    f("pins", used.pins);
  }
};

struct list_users : present_page_request {
  using response = page<user_with_usage>;
};

struct get_user : accounts::user_request {
  using response = user_with_usage;
};

struct list_api_keys : accounts::user_request {
  using response = page<credentials::key_view>;
};

struct list_invitations : present_page_request {
  using response = page<accounts::invitation_view>;
};

struct get_provider_profile : accounts::provider_request {
  using response = accounts::profile_view;
};

} // namespace weir::api
