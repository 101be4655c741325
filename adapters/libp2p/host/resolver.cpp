#include "adapters/libp2p/host/resolver.hpp"

#include <algorithm>
#include <cstring>

#include <netdb.h>
#include <resolv.h>

namespace weir::libp2p {

namespace {

result<std::vector<std::string>> lookup_addresses(const std::string& name) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (int code = getaddrinfo(name.c_str(), nullptr, &hints, &found); code != 0)
    return fail(errc::unreachable, std::string{"The DNS lookup failed: "} + gai_strerror(code) + ".", name);
  std::vector<std::string> out;
  for (const auto* next = found; next; next = next->ai_next) {
    sockaddr_storage endpoint{};
    std::memcpy(&endpoint, next->ai_addr, next->ai_addrlen);
    if (auto address = from_socket_address(endpoint))
      out.push_back(address->parts().front().value);
  }
  freeaddrinfo(found);
  return out;
}

result<std::vector<std::string>> lookup_txt(const std::string& name) {
  auto records = query_txt(name, std::nullopt);
  if (!records && records.error().code != errc::malformed)
    return fail(errc::unreachable, "The DNS lookup found no TXT record.", name);
  return records;
}

struct address_resolution {
  const name_service& names;
  peer_info found;
  error failure = fail(errc::unreachable, "DNS has no address for the peer.", found.id.text());
  std::size_t lookups = 0;

  void expand(const multiaddr& address, std::size_t depth) {
    if (!needs_dns(address))
      return found.add(address);
    const auto& [code, name] = address.parts().front();
    if (++lookups > max_dns_lookups || depth > max_dnsaddr_depth)
      return;
    auto answers = code == address_code::dnsaddr ? names.txt_records("_dnsaddr." + name) : names.addresses(name);
    if (!answers) {
      failure = answers.error();
      return;
    }
    for (const auto& answer : *answers) {
      if (code == address_code::dnsaddr)
        follow(answer, depth);
      else
        substitute(address, answer);
    }
  }

  void follow(std::string_view record, std::size_t depth) {
    constexpr std::string_view prefix = "dnsaddr=";
    if (!record.starts_with(prefix))
      return;
    record.remove_prefix(prefix.size());
    if (auto peer = peer_info::parse(record)) {
      if (peer->id == found.id && !peer->addresses.empty())
        expand(peer->addresses.front(), depth + 1);
    } else if (auto address = multiaddr::parse(record)) {
      expand(*address, depth + 1);
    }
  }

  void substitute(const multiaddr& address, const std::string& ip) {
    bool v6 = ip.find(':') != std::string::npos;
    if (address.parts().front().code == (v6 ? address_code::dns4 : address_code::dns6))
      return;
    auto text = address.text();
    auto rest = text.find('/', text.find('/', 1) + 1);
    if (auto resolved = multiaddr::parse((v6 ? "/ip6/" : "/ip4/") + ip + text.substr(std::min(rest, text.size()))))
      found.add(*resolved);
  }
};

} // namespace

result<std::vector<std::string>> query_txt(const std::string& name, const std::optional<sockaddr_in>& server) {
  struct __res_state state {};
  if (res_ninit(&state) != 0)
    return fail(errc::io, "The system's DNS configuration cannot be read.");
  const auto configured = state.nscount;
  if (server) {
    state.nsaddr_list[0] = *server;
    state.nscount = 1;
  }
  bytes response(NS_MAXMSG);
  const int size = res_nquery(&state, name.c_str(), ns_c_in, ns_t_txt, response.data(), NS_MAXMSG);
  const bool absent = state.res_h_errno == HOST_NOT_FOUND || state.res_h_errno == NO_DATA;
  state.nscount = configured; // res_nclose frees this many entries
  res_nclose(&state);
  if (size < 0)
    return absent ? fail(errc::not_found, "DNS has no TXT record for this name.", name)
                  : fail(errc::unreachable, "The DNS lookup failed.", name);
  response.resize(std::min(response.size(), static_cast<std::size_t>(size)));
  return parse_txt_response(response);
}

name_service system_name_service() {
  return {lookup_addresses, lookup_txt};
}

result<std::vector<std::string>> parse_txt_response(bytes_view response) {
  auto invalid = fail(errc::malformed, "The DNS response is invalid.");
  ns_msg message{};
  if (response.empty() || ns_initparse(response.data(), static_cast<int>(response.size()), &message) != 0)
    return invalid;
  std::vector<std::string> out;
  for (int i = 0; i < ns_msg_count(message, ns_s_an); ++i) {
    ns_rr record{};
    if (ns_parserr(&message, ns_s_an, i, &record) != 0)
      return invalid;
    if (record.type != ns_t_txt)
      continue;
    auto& text = out.emplace_back();
    for (bytes_view rest{record.rdata, record.rdlength}; !rest.empty(); rest = rest.subspan(std::size_t{1} + rest[0])) {
      if (rest[0] >= rest.size())
        return invalid;
      text += as_text(rest.subspan(1, rest[0]));
    }
  }
  return out;
}

bool needs_dns(const multiaddr& address) {
  auto code = address.parts().empty() ? 0 : address.parts().front().code;
  return code == address_code::dns || code == address_code::dns4 || code == address_code::dns6
         || code == address_code::dnsaddr;
}

result<std::vector<multiaddr>> resolve_addresses(const name_service& names, const peer_info& peer) {
  address_resolution resolution{names, {peer.id, {}}};
  for (const auto& address : peer.addresses)
    resolution.expand(address, 0);
  if (resolution.found.addresses.empty())
    return resolution.failure;
  return resolution.found.addresses;
}

bool is_peer_list(const multiaddr& address) {
  return address.parts().size() == 1 && address.parts().front().code == address_code::dnsaddr;
}

result<std::vector<peer_info>> list_peers(const name_service& names, const multiaddr& dnsaddr) {
  if (!is_peer_list(dnsaddr))
    return fail(errc::invalid_argument, "A list of peers must have the form /dnsaddr/HOST.", dnsaddr.text());
  constexpr std::string_view prefix = "dnsaddr=";
  auto failure = fail(errc::unreachable, "DNS lists no peer under the name.", dnsaddr.text());
  std::vector<peer_info> peers;
  std::vector<multiaddr> lists{dnsaddr};
  for (std::size_t i = 0; i < lists.size(); ++i) {
    const auto records = names.txt_records("_dnsaddr." + lists[i].parts().front().value);
    if (!records)
      failure = records.error();
    for (const auto& record : records.value_or({})) {
      const auto text = record.starts_with(prefix) ? record.substr(prefix.size()) : "";
      if (const auto peer = peer_info::parse(text); peer && !peer->addresses.empty()) {
        if (const auto known = std::ranges::find(peers, peer->id, &peer_info::id); known != peers.end())
          known->add(peer->addresses.front());
        else if (peers.size() < max_listed_peers)
          peers.push_back(*peer);
      } else if (const auto nested = multiaddr::parse(text); nested && is_peer_list(*nested)) {
        if (lists.size() < max_dns_lookups && std::ranges::count(lists, *nested) == 0)
          lists.push_back(*nested);
      }
    }
  }
  if (peers.empty())
    return failure;
  return peers;
}

} // namespace weir::libp2p
