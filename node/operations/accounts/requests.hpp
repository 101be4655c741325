#pragma once
// The requests that read accounts, for `call`. The included headers have the requests that change them.
#include "actors/accounts/users/provider_requests.hpp"
#include "actors/accounts/users/requests.hpp"
#include "actors/model/verdict/verdict_fields.hpp"
#include "actors/store/holdings/usage.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api {

/// A page of a list that has no history.
struct present_page_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

struct user_with_usage : accounts::user_view {
  accounts::usage used;
  std::uint64_t old_versions = 0, old_versions_size = 0, settings_bytes = 0, collections = 0;
  token_amount cost{}, rent{}, fees{};
  unix_ms last_write{};
  assessment safety{};
  void describe(schema::builder& f) {
    user_view::describe(f);
    f.named("UserWithUsage");
    f("usedBytes", used.bytes,
      "Of the user's contents and pins, each CID once, with unfinished uploads and unpinned blocks.");
    f("contents", used.contents);
    f("pins", used.pins);
    f("oldVersions", old_versions, "The number of old versions and delete markers in the user's collections.");
    f("oldVersionsSize", old_versions_size, "The sum of their sizes. `usedBytes` counts equal files once.");
    f("settingsBytes", settings_bytes, "The part of `usedBytes` that settings take beyond their allowance.");
    f("collections", collections);
    f("cost", cost, "The user's share of the price of the current market deals, in attoFIL.");
    f("rent", rent, "The user's share of the rent of warm copies, in attoUSDFC per month.");
    f("fees", fees, "The fees of warm pieces that the user has caused in the last 30 days, in attoUSDFC.");
    f("lastWrite", last_write, "When the user last stored a file or completed a run; 0 if never.");
    schema::describe_assessment(f, safety);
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
