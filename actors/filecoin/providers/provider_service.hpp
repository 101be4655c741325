#pragma once
// The service `provider_settings`: what the operator decides about storage providers, pieces and retrieval servers.
// Asks and deal results are written by the selector and the deal actors.
#include "actors/model/accounts/tables.hpp"
#include "actors/support/schema/records.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id provider_settings{"provider_settings"};
} // namespace weir::service_ids

namespace weir {

struct provider_view : provider {
  address operator_id;
  std::string host{}, registered_domain{};
  std::optional<token_amount> rent{};

  static result<provider_view> of(const records::reader& r, const provider& record, const address& operator_id);
  void describe(schema::builder& f) {
    f.named("Provider");
    f.record<provider>(*this);
    f("operator", operator_id, "The lowest id among the providers that the same operator runs.");
    f("host", host, "The host of its first address.");
    f("domain", registered_domain, "The registered domain of that host. Empty for an IP address.");
    f("rent", rent, "The price of a warm provider, in attoUSDFC per TiB and month. The contracts set it.").omit_empty();
  }
};

result<std::vector<provider>> all_providers(const records::reader& r);
/// errc::not_found.
result<provider_view> find_provider(const records::reader& r, const schema::typed_address& id);

struct set_provider_country {
  static constexpr auto service = service_ids::provider_settings;
  using response = provider_view;
  schema::typed_address id;
  std::optional<std::string> country;
  void describe(schema::builder& f) {
    f("addr", id, "Provider id, such as f01234.").required();
    f("country", country, "Two capital letters (ISO 3166-1), or an empty string for none.").required();
  }
};

struct unban_provider {
  static constexpr auto service = service_ids::provider_settings;
  using response = provider_view;
  schema::typed_address id;
  void describe(schema::builder& f) { f("addr", id, "Provider id, such as f01234.").required(); }
};

/// Lets a piece that is mostly padding get its deals.
struct approve_padding {
  static constexpr auto service = service_ids::provider_settings;
  using response = nothing;
  cid piece;
};

struct add_retrieval_server {
  static constexpr auto service = service_ids::provider_settings;
  using response = nothing;
  accounts::retrieval_server server;
};

/// Records that the server with this token is alive. errc::not_found if no server has it.
struct report_retrieval_server {
  static constexpr auto service = service_ids::provider_settings;
  using response = accounts::retrieval_server;
  std::string token_hash;
};

std::shared_ptr<service> make_provider_service();

} // namespace weir
