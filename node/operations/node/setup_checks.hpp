#pragma once
// The checks of `weir doctor`, as a pure function of what the node observed.
#include "actors/health/support/setup_check.hpp"
#include "actors/support/service/directory.hpp"
#include "adapters/http/client_types.hpp"
#include "node/operations/core/services.hpp"

#include <optional>

namespace weir::api {

using health::check_status;
using health::setup_check;

/// The response to one probe; empty when the probe does not apply.
using probe_response = std::optional<result<http::client_response>>;

struct setup_facts {
  node_options options;
  node_figures figures;
  std::int64_t now = 0; ///< seconds since 1970, when `head` arrived
  probe_response head, token, events, public_url;
  std::optional<result<std::vector<wallet_balance>>> wallets;
  std::optional<result<selection_answer>> providers; ///< for `default_copies` copies of a piece of any size
  std::string recent_backup; ///< outside the data folder, and at most `max_backup_age_days` old; empty if there is none
  std::vector<service_status> services;
  bool has_catalog = false; ///< the records go to providers
  bool needs_vault = false; ///< see piece_copies.hpp
  bool is_warm = false;     ///< new data goes to warm storage by default
};

inline constexpr std::int64_t max_backup_age_days = 7;

std::string_view to_string(check_status status);

/// Whether providers of a real network would be sent to an address that they cannot reach.
bool public_url_is_unusable(const setup_facts& facts);

std::vector<setup_check> check_setup(const setup_facts& facts);

} // namespace weir::api
