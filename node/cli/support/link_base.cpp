#include "node/cli/support/link_base.hpp"

#include "adapters/http/url.hpp"
#include "node/config/options.hpp"

namespace weir::cli {

std::string link_base(context& c) {
  const auto node = c.node().get("/node").value_or({});
  if (!node["apiUrl"].text.empty())
    return node["apiUrl"].text;
  const auto used = http::parse_url(c.node().base());
  if (used && is_loopback(used->authority) && node["config"]["tls-in-front"].text == "true")
    c.note(
        "warning: this link works only on this machine. Set `api-url` to the URL of the proxy, and restart the node.");
  return c.node().base();
}

} // namespace weir::cli
