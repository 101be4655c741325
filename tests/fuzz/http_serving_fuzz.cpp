// The input is read as a denylist, as a key in PEM, and as the host, path, query and X-Forwarded-Host of a request to
// the subdomain gateway, one on each line.
#include "adapters/gateway/subdomains.hpp"
#include "adapters/ipfs/denylist.hpp"
#include "adapters/routing/private_key_pem.hpp"
#include "messages/types/text.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

namespace {

void read_denylist(const std::vector<std::string_view>& lines) {
  ipfs::denylist list;
  for (std::size_t i = 0; i < lines.size(); ++i)
    if (!list.add_line(lines[i], i + 1))
      return;
  if (!list.add_line("/ipns/last.example/a*", lines.size() + 1))
    return;
  fuzz::require(list.finish().ok() && list.denies_name("last.example", "ab") == true);
  for (const auto line : lines)
    if (const auto id = cid::parse(line); id && list.denies(*id))
      fuzz::require(list.denies(cid::v1(codec::raw, id->multihash())).has_value());
}

void route_request(std::vector<std::string_view> lines) {
  lines.resize(4);
  http::request r;
  r.host = lines[0];
  r.path = r.raw_path = "/" + std::string{lines[1]};
  r.raw_query = lines[2];
  r.params = http::query::parse(lines[2]).value_or({});
  r.fields.add("X-Forwarded-Host", std::string{lines[3]});
  const auto route = gateway::route_by_host(r, {"gw.example"});
  const auto* response = std::get_if<http::response>(&route);
  const auto location = response != nullptr ? response->fields.get("Location") : std::nullopt;
  if (!location || location->starts_with("/ip"))
    return;
  const auto host = http::parse_host_port(location->substr(7, location->find('/', 7) - 7));
  fuzz::require(host && host->host.ends_with(".gw.example"));
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = as_text(bytes_view{data, size});
  read_denylist(split_views(text, '\n'));
  route_request(split_views(text, '\n'));
  if (const auto key = routing::private_key_from_pem(text))
    fuzz::require(routing::private_key_to_pem(*key).ok());
  return 0;
}
