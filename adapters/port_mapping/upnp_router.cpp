// UPnP's Internet Gateway Device protocol through miniupnpc.
#include "adapters/port_mapping/nat_router.hpp"

#include <array>
#include <miniupnpc/miniupnpc.h>
#include <miniupnpc/upnpcommands.h>
#include <miniupnpc/upnperrors.h>
#include <random>

namespace weir::port_mapping {

namespace {

error upnp_error(const char* action, int code) {
  const char* name = strupnperror(code);
  return fail(errc::unreachable, "The router refused the UPnP action " + std::string{action} + ".",
              name != nullptr ? name : std::to_string(code));
}

class upnp_router final : public nat_router {
public:
  explicit upnp_router(bool is_ip6) : is_ip6_{is_ip6} {}
  upnp_router(const upnp_router&) = delete;
  upnp_router& operator=(const upnp_router&) = delete;
  ~upnp_router() override { FreeUPNPUrls(&urls_); }

  status discover() {
    constexpr int wait_ms = 1000, multicast_hops = 2;
    int ignored = 0;
    // The empty path keeps the library from asking a local minissdpd, whose answers may be out of date.
    const std::unique_ptr<UPNPDev, void (*)(UPNPDev*)> devices{
        upnpDiscover(wait_ms, nullptr, "", UPNP_LOCAL_PORT_ANY, is_ip6_ ? 1 : 0, multicast_hops, &ignored),
        freeUPNPDevlist};
    std::array<char, 64> own{};
#if MINIUPNPC_API_VERSION >= 18
    const int found = UPNP_GetValidIGD(devices.get(), &urls_, &device_, own.data(), own.size() - 1, nullptr, 0);
#else
    const int found = UPNP_GetValidIGD(devices.get(), &urls_, &device_, own.data(), own.size() - 1);
#endif
    if (found <= 0 || (is_ip6_ ? device_.IPv6FC : device_.first).servicetype[0] == '\0')
      return fail(errc::not_found, "No router answers UPnP.");
    local_ip_ = own.data();
    return {};
  }

  bool serves(const std::string& ip) const override {
    return is_ip6_ || ip == local_ip_;
  }

  result<port_lease> map(const local_port& port, std::uint16_t wanted, std::chrono::seconds lifetime) override {
    return is_ip6_ ? open_pinhole(port, lifetime) : add_mapping(port, wanted, lifetime);
  }

  void unmap(const local_port& port, const port_lease& lease) override {
    if (is_ip6_)
      UPNP_DeletePinhole(urls_.controlURL_6FC, device_.IPv6FC.servicetype, lease.pinhole_id.c_str());
    else
      UPNP_DeletePortMapping(urls_.controlURL, device_.first.servicetype, std::to_string(lease.number).c_str(),
                             port.is_udp ? "UDP" : "TCP", nullptr);
  }

private:
  result<port_lease> add_mapping(const local_port& port, std::uint16_t wanted, std::chrono::seconds lifetime) const {
    constexpr int conflict = 718, only_permanent_leases = 725, max_attempts = 4;
    std::array<char, 64> outside{};
    int code = UPNP_GetExternalIPAddress(urls_.controlURL, device_.first.servicetype, outside.data());
    if (code != UPNPCOMMAND_SUCCESS)
      return upnp_error("GetExternalIPAddress", code);
    auto seconds = std::to_string(lifetime.count());
    for (int attempt = 0; attempt < max_attempts; ++attempt) {
      code = UPNP_AddPortMapping(urls_.controlURL, device_.first.servicetype, std::to_string(wanted).c_str(),
                                 std::to_string(port.number).c_str(), port.ip.c_str(), "weir",
                                 port.is_udp ? "UDP" : "TCP", nullptr, seconds.c_str());
      if (code == UPNPCOMMAND_SUCCESS)
        return port_lease{outside.data(), wanted, lifetime};
      if (code == only_permanent_leases)
        seconds = "0";
      else if (code == conflict)
        wanted = static_cast<std::uint16_t>(10'000 + std::random_device{}() % 50'000);
      else
        break;
    }
    return upnp_error("AddPortMapping", code);
  }

  /// Adding an existing pinhole again renews it.
  result<port_lease> open_pinhole(const local_port& port, std::chrono::seconds lifetime) const {
    std::array<char, 64> id{};
    const int code = UPNP_AddPinhole(urls_.controlURL_6FC, device_.IPv6FC.servicetype, "", "0", port.ip.c_str(),
                                     std::to_string(port.number).c_str(), port.is_udp ? "17" : "6",
                                     std::to_string(lifetime.count()).c_str(), id.data());
    if (code != UPNPCOMMAND_SUCCESS)
      return upnp_error("AddPinhole", code);
    return port_lease{port.ip, port.number, lifetime, id.data()};
  }

  bool is_ip6_;
  UPNPUrls urls_{};
  IGDdatas device_{};
  std::string local_ip_;
};

} // namespace

result<std::unique_ptr<nat_router>> find_upnp_router(bool is_ip6) {
  auto router = std::make_unique<upnp_router>(is_ip6);
  WEIR_CHECK(router->discover());
  return std::unique_ptr<nat_router>{std::move(router)};
}

} // namespace weir::port_mapping
