#include "node/config/access_settings.hpp"

#include "adapters/http/outbound.hpp"
#include "node/config/values.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace {

status into_proxy(node_options& o, const std::string& text) {
  WEIR_CHECK(http::check_proxy(text));
  o.proxy = text;
  return {};
}

status into_estuary_public(node_options& o, const std::string& text) {
  if (text != "open" && text != "token")
    return fail(errc::invalid_argument, "The value must be open or token.", text);
  o.estuary_public = text == "open";
  return {};
}

constexpr auto access_table = std::to_array<setting>({
    {"proxy", "URL|env",
     "send outgoing HTTP through this proxy, or that of https_proxy and http_proxy; none says that there is no proxy",
     "no proxy", into_proxy},
    {"ca-file", "FILE", "PEM file with the certificates of further authorities for outgoing HTTPS", "SSL_CERT_FILE",
     [](node_options& o, const std::string& text) { return into_path(o.ca_file, text); }},
    {"require-token", "", "require a token on loopback too; the commands of the data folder's owner find it",
     "on, and off on a simulated chain",
     [](node_options& o, const std::string& text) { return into_switch(o.require_token, text); }},
    {"estuary-public", "open|token", "whether Estuary's routes for totals, addresses and public CIDs need a token",
     "token, unless the API needs none", into_estuary_public},
});

} // namespace

std::vector<setting> with_access_settings(std::span<const setting> others) {
  std::vector<setting> all{others.begin(), others.end()};
  const auto place = std::ranges::find(all, std::string_view{"tls-in-front"}, &setting::name);
  all.insert(place, access_table.begin(), access_table.end());
  return all;
}

std::map<std::string, std::string> access_settings_in_force(const node_options& options) {
  return {{"proxy", options.proxy.find('@') == std::string::npos ? options.proxy : "(hidden)"},
          {"ca-file", options.ca_file},
          {"require-token", options.require_token.value_or(!options.is_simulated) ? "true" : "false"},
          {"estuary-public", options.estuary_public.value_or(!needs_token(options, options.api)) ? "open" : "token"}};
}

} // namespace weir
