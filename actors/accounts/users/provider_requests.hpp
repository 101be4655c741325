#pragma once
// The requests of the accounts service about providers: claims by their operators, suspensions, and deals with a named
// provider.
#include "actors/accounts/users/requests.hpp"
#include "actors/support/schema/records.hpp"
#include "messages/types/accounts.hpp"

namespace weir::accounts {

struct profile_view : provider_profile {
  void describe(schema::builder& f) {
    f.named("ProviderProfile");
    f.record<provider_profile>(*this);
  }
};

struct provider_request {
  address id;
  void describe(schema::builder& f) { f("addr", id, "Provider id, such as f01234.").required(); }
};

struct change_provider_profile : provider_request {
  static constexpr auto service = service_ids::accounts;
  using response = profile_view;
  std::optional<std::string> name;
  std::optional<bool> suspended;
  std::string reason;
  void describe(schema::builder& f) {
    provider_request::describe(f);
    f("name", name, "A name to show beside the id.");
    f("suspended", suspended, "Whether the provider is left out of new deals.");
    f("reason", reason, "Why it is suspended.");
  }
};

struct challenge_view {
  schema::binary message;
  void describe(schema::builder& f) { f("message", message, "The bytes to sign, in hexadecimal."); }
};

struct get_claim_challenge : provider_request {
  static constexpr auto service = service_ids::accounts;
  using response = challenge_view;
};

struct claim_provider : provider_request {
  static constexpr auto service = service_ids::accounts;
  using response = profile_view;
  schema::binary signature;
  std::string name;
  void describe(schema::builder& f) {
    provider_request::describe(f);
    f("signature", signature, "The challenge signed by the worker key, as `lotus wallet sign` prints it.").required();
    f("name", name, "A name to show beside the id.");
  }
};

struct set_deal_making {
  static constexpr auto service = service_ids::accounts;
  using response = set_deal_making;
  bool enabled = true;
  void describe(schema::builder& f) { f("enabled", enabled, "Whether new deals are made.").required(); }
};

/// Send it on the node that runs the miner selector.
struct add_provider_copy {
  static constexpr auto service = service_ids::accounts;
  using response = content;
  std::string id;
  address provider;
  void describe(schema::builder& f) {
    f("id", id, "Content id.");
    f("provider", provider, "The provider that gets the copy.").required();
  }
};

} // namespace weir::accounts
