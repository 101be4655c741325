#include "actors/model/providers/domains.hpp"

#include "messages/types/text.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <libpsl.h>

#include <algorithm>
#include <memory>
#include <set>

namespace weir {

std::string provider_host(const provider& p) {
  for (const char* protocol : {"/dns", "/ip4/", "/ip6/"})
    for (const auto& text : p.multiaddrs) {
      const auto parsed = filecoin::multiaddr::parse(text);
      if (!parsed || !text.starts_with(protocol))
        continue;
      auto host = ascii_lower(parsed->parts().front().value);
      if (host.ends_with('.'))
        host.pop_back();
      return host;
    }
  return {};
}

std::string provider_domain(const provider& p) {
  // The newer of the system's list and the library's own.
  static const std::unique_ptr<psl_ctx_t, decltype(&psl_free)> suffixes{psl_latest(nullptr), psl_free};
  const auto host = provider_host(p);
  if (host.find(':') != std::string::npos || host.find_first_not_of("0123456789.") == std::string::npos)
    return {};
  const char* const found = psl_registrable_domain(suffixes.get(), host.c_str());
  return found != nullptr ? found : "";
}

std::size_t count_domains(std::span<const provider> providers) {
  std::set<std::string> seen;
  return static_cast<std::size_t>(std::ranges::count_if(providers, [&seen](const provider& p) {
    const auto name = provider_domain(p);
    return name.empty() || seen.insert(name).second;
  }));
}

} // namespace weir
