#include "adapters/http/outbound.hpp"

#include "adapters/http/url.hpp"
#include "messages/types/text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <memory>
#include <mutex>

#include <arpa/inet.h>
#include <unistd.h>

namespace weir::http {

namespace outbound {

struct variable {
  std::string name{}, value{};
};

struct settings {
  std::string ca_file, proxy;
  variable for_http, for_https;
  std::vector<std::string> direct_hosts;
};

struct shared_settings {
  std::mutex mutex;
  std::shared_ptr<const settings> value = std::make_shared<settings>();
};

shared_settings& of_process() {
  static shared_settings shared;
  return shared;
}

std::shared_ptr<const settings> current() {
  const std::lock_guard lock{of_process().mutex};
  return of_process().value;
}

variable first_variable(std::initializer_list<const char*> names) {
  for (const char* name : names)
    if (const char* value = std::getenv(name); value != nullptr && *value != '\0')
      return {name, value};
  return {};
}

bool is_proxy_url(std::string text) {
  const auto scheme_end = text.find("://");
  if (const auto at = text.rfind('@'); at != std::string::npos && scheme_end < at)
    text.erase(scheme_end + 3, at - scheme_end - 2);
  const auto parsed = parse_url(text);
  return parsed && parsed->scheme.starts_with("http") && parsed->target == "/";
}

/// Whether `host` is an address in a range such as 10.0.0.0/8.
bool is_in_range(const std::string& host, const std::string& range) {
  const auto slash = range.find('/');
  const int family = host.find(':') == std::string::npos ? AF_INET : AF_INET6;
  std::array<std::uint8_t, 16> address{}, first{};
  unsigned bits = 0;
  if (slash == std::string::npos || ::inet_pton(family, host.c_str(), address.data()) != 1
      || ::inet_pton(family, range.substr(0, slash).c_str(), first.data()) != 1
      || std::from_chars(range.data() + slash + 1, range.data() + range.size(), bits).ec != std::errc{} || bits > 128)
    return false;
  for (unsigned i = 0; i < bits; ++i)
    if (((address.at(i / 8) ^ first.at(i / 8)) & (0x80U >> (i % 8))) != 0)
      return false;
  return true;
}

/// The variable that applies to the URL; null if the URL is always requested directly.
const variable* variable_for(const settings& s, std::string_view text) {
  const auto to = parse_url(text);
  if (!to)
    return nullptr;
  const auto host = ascii_lower(to->host);
  const bool is_direct = std::ranges::any_of(s.direct_hosts, [&host](const std::string& entry) {
    return entry == "*" || host == entry || host.ends_with("." + entry) || is_in_range(host, entry);
  });
  if (is_direct)
    return nullptr;
  return to->scheme == "https" || to->scheme == "wss" ? &s.for_https : &s.for_http;
}

std::string note_of(const settings& s, const variable* found) {
  if (!s.proxy.empty() || found == nullptr || found->name.empty())
    return {};
  return "The variable " + found->name + " is set, but Weir uses it only with --proxy env.";
}

} // namespace outbound

status check_proxy(const std::string& proxy) {
  if (proxy.empty() || proxy == "env" || proxy == "none" || outbound::is_proxy_url(proxy))
    return {};
  return fail(errc::usage, "The proxy must be an http or https URL, as in http://proxy:3128, or env, or none.");
}

status configure_outbound(const std::string& ca_file, const std::string& proxy) {
  using outbound::first_variable;
  WEIR_CHECK(check_proxy(proxy));
  if (!ca_file.empty() && ::access(ca_file.c_str(), R_OK) != 0)
    return fail(errc::usage, "The file of --ca-file cannot be read.", ca_file);
  outbound::settings s{ca_file.empty() ? first_variable({"SSL_CERT_FILE"}).value : ca_file,
                       proxy,
                       first_variable({"http_proxy", "HTTP_PROXY", "all_proxy", "ALL_PROXY"}),
                       first_variable({"https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"}),
                       {"localhost", "127.0.0.1", "::1"}};
  for (auto* each : {&s.for_http, &s.for_https}) {
    if (!each->value.empty() && each->value.find("://") == std::string::npos)
      each->value = "http://" + each->value;
    if (proxy == "env" && !check_proxy(each->value))
      return fail(errc::usage, "The variable " + each->name + " must be an http or https URL for --proxy env.");
  }
  const auto no_proxy = first_variable({"no_proxy", "NO_PROXY"}).value;
  for (const auto& part : split_at(no_proxy, ',')) {
    auto entry = ascii_lower(std::string{trim_spaces(part)});
    if (entry != "*")
      entry.erase(0, entry.find_first_not_of("*."));
    if (!entry.empty())
      s.direct_hosts.push_back(std::move(entry));
  }
  const std::lock_guard lock{outbound::of_process().mutex};
  outbound::of_process().value = std::make_shared<outbound::settings>(std::move(s));
  return {};
}

std::string outbound_ca_file() {
  return outbound::current()->ca_file;
}

std::string proxy_for(std::string_view url) {
  const auto s = outbound::current();
  const auto* found = s->proxy.empty() || s->proxy == "none" ? nullptr : outbound::variable_for(*s, url);
  if (found == nullptr)
    return {};
  return s->proxy == "env" ? found->value : s->proxy;
}

std::string unused_proxy_note(std::string_view url) {
  const auto s = outbound::current();
  return outbound::note_of(*s, outbound::variable_for(*s, url));
}

std::string unused_proxy_note() {
  const auto s = outbound::current();
  return outbound::note_of(*s, s->for_https.name.empty() ? &s->for_http : &s->for_https);
}

} // namespace weir::http
