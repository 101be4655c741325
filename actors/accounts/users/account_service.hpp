#pragma once
// The accounts service. It owns users with their passwords and budgets, invitations, provider profiles and serial
// numbers. A user who is marked for deletion is left to the `deletion_service`.
#include "actors/accounts/users/login_limiter.hpp"
#include "actors/accounts/users/provider_requests.hpp"
#include "actors/accounts/users/requests.hpp"
#include "actors/accounts/users/serial_numbers.hpp"
#include "actors/model/accounts/options.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/deals.hpp"

namespace weir::accounts {

/// `chain` is null on a node without a network.
struct account_parts {
  account_options options;
  chain_actor chain;
};

class account_service : public service {
public:
  explicit account_service(account_parts given);
  /// The service that runs a handler.
  static account_service& of(const request_context& c) { return static_cast<account_service&>(c.owner()); }

  task<nothing> assign_numbers(const request_context& c, const number_objects& q);

  const account_parts parts;
  login_limiter logins;

private:
  // Each is defined beside the handlers that it registers.
  void serve_users();
  void serve_logins();
  void serve_invitations();
  void serve_provider_profiles();

  /// Numbers the objects of all waiting requests together, because their transactions would conflict.
  task<nothing> reconcile(const std::string& key) override;
  task<nothing> remove_owned(const owner_id& owner) override;

  std::vector<serial_number> unnumbered_;
};

} // namespace weir::accounts
