#pragma once
// The way out for all HTTP clients of the process: the proxy, and further certificate authorities. Thread-safe.
#include "messages/types/result.hpp"

#include <string>
#include <string_view>

namespace weir::http {

/// `proxy` is an http or https URL, "env", "none" or empty. An error does not repeat it, because it may hold a
/// password.
status check_proxy(const std::string& proxy);

/// Applies to later requests. It reads `SSL_CERT_FILE` if `ca_file` is empty, and the proxy variables.
status configure_outbound(const std::string& ca_file, const std::string& proxy);

/// Empty for the system's authorities.
std::string outbound_ca_file();

/// The proxy for a request to `url`; empty for a direct one. This machine's usual names and those of `no_proxy` are
/// always direct.
std::string proxy_for(std::string_view url);

/// Says which variable names a proxy for `url` although no proxy was chosen, not even "none". Empty if there is none.
std::string unused_proxy_note(std::string_view url);
/// The same for any URL.
std::string unused_proxy_note();

} // namespace weir::http
