// NAT-PMP (RFC 6886) through libnatpmp.
#include "adapters/port_mapping/nat_router.hpp"

#include <array>
#include <natpmp.h>

#include <arpa/inet.h>
#include <poll.h>

namespace weir::port_mapping {

namespace {

std::string ip4_text(const in_addr& address) {
  std::array<char, INET_ADDRSTRLEN> text{};
  return inet_ntop(AF_INET, &address, text.data(), text.size());
}

class natpmp_router final : public nat_router {
public:
  natpmp_router() { client_.s = -1; }
  natpmp_router(const natpmp_router&) = delete;
  natpmp_router& operator=(const natpmp_router&) = delete;
  ~natpmp_router() override {
    if (client_.s >= 0)
      closenatpmp(&client_);
  }

  status connect() {
    sockaddr_in own{};
    socklen_t size = sizeof own;
    if (initnatpmp(&client_, 0, 0) != 0 || getsockname(client_.s, reinterpret_cast<sockaddr*>(&own), &size) != 0)
      return fail(errc::not_found, "The machine has no default gateway for NAT-PMP.");
    local_ip_ = ip4_text(own.sin_addr);
    if (!outside_ip())
      return fail(errc::not_found, "The default gateway does not answer NAT-PMP.");
    return {};
  }

  bool serves(const std::string& ip) const override { return ip == local_ip_; }

  result<port_lease> map(const local_port& port, std::uint16_t wanted, std::chrono::seconds lifetime) override {
    WEIR_TRY(auto ip, outside_ip());
    WEIR_TRY(const auto response, request_mapping(port, wanted, lifetime));
    const auto& granted = response.pnu.newportmapping;
    if (granted.privateport != port.number || granted.mappedpublicport == 0 || granted.lifetime == 0)
      return fail(errc::protocol, "The router's NAT-PMP response has no valid mapping.");
    return port_lease{std::move(ip), granted.mappedpublicport, std::chrono::seconds{granted.lifetime}};
  }

  void unmap(const local_port& port, const port_lease& /* lease */) override {
    std::ignore = request_mapping(port, 0, {});
  }

private:
  result<std::string> outside_ip() {
    WEIR_TRY(const auto response, await_response(sendpublicaddressrequest(&client_), NATPMP_RESPTYPE_PUBLICADDRESS));
    return ip4_text(response.pnu.publicaddress.addr);
  }

  result<natpmpresp_t> request_mapping(const local_port& port, std::uint16_t wanted, std::chrono::seconds lifetime) {
    return await_response(sendnewportmappingrequest(&client_, port.is_udp ? NATPMP_PROTOCOL_UDP : NATPMP_PROTOCOL_TCP,
                                                    port.number, wanted, static_cast<std::uint32_t>(lifetime.count())),
                          port.is_udp ? NATPMP_RESPTYPE_UDPPORTMAPPING : NATPMP_RESPTYPE_TCPPORTMAPPING);
  }

  /// The library repeats the request by itself, but would go on for two minutes.
  result<natpmpresp_t> await_response(int sent, int type) {
    constexpr int max_waits = 16, wait_ms = 250;
    for (int waits = 0; sent >= 0 && waits < max_waits; ++waits) {
      pollfd readable{client_.s, POLLIN, 0};
      poll(&readable, 1, wait_ms);
      natpmpresp_t response{};
      const int code = readnatpmpresponseorretry(&client_, &response);
      if (code == 0 && response.type == type)
        return response;
      if (code == 0) // It was a second answer to an earlier request.
        client_.has_pending_request = 1;
      else if (code == NATPMP_ERR_NOTAUTHORIZED)
        return fail(errc::forbidden, "The router does not allow NAT-PMP mappings.");
      else if (code != NATPMP_TRYAGAIN)
        return fail(errc::unreachable, "The router refused the NAT-PMP request.", std::to_string(code));
    }
    return fail(errc::timeout, "The router did not answer the NAT-PMP request.");
  }

  natpmp_t client_{};
  std::string local_ip_;
};

} // namespace

result<std::unique_ptr<nat_router>> find_natpmp_router() {
  auto router = std::make_unique<natpmp_router>();
  WEIR_CHECK(router->connect());
  return std::unique_ptr<nat_router>{std::move(router)};
}

} // namespace weir::port_mapping
