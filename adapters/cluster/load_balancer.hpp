#pragma once
// Spreads HTTP requests over the healthy members of a cluster. It learns the members from any one of them, and asks
// each for its health once a second. Loop thread only.
#include "adapters/http/client.hpp"
#include "adapters/http/exchange.hpp"
#include "adapters/json/value.hpp"

#include <deque>
#include <map>

namespace weir::cluster {

struct balancer_options {
  std::vector<std::string> seeds; ///< API URLs of some members
  std::string token;              ///< the operator's; used only to ask for members and health
  std::string listener = "api";   ///< as named in addresses.json
  bool remote_clients = false;    ///< members must not take a request without a token for the operator's
};

/// The URL of a member's listener, from an item of the health report that came from `asked_url`. A member that listens
/// on every interface names its loopback address, so from another machine the host of its swarm is used. Empty if there
/// is none.
std::string reachable_url(const json::value& member, const std::string& listener, const std::string& asked_url);

class load_balancer {
public:
  /// Stop `client` before destroying the balancer.
  load_balancer(http::client& client, balancer_options options);

  /// Calls `first_answer` once, when a member has answered or every seed has failed.
  void start(std::function<void(const status&)> first_answer);
  void serve(const http::exchange_ptr& x);

private:
  struct running_request {
    http::exchange_ptr x;
    bool can_move = false; ///< a read that any member can answer
    bool abandoned = false;
    std::weak_ptr<http::call> upstream{};
  };

  struct backend {
    std::string id{}, url{}; ///< empty until it has answered; `url` is that of the balanced listener
    bool is_seed = false, probing = false, reachable = false;
    bool preferred = false; ///< it has the role api, is not draining and hears a majority
    std::map<std::uint64_t, running_request> running{};
    std::size_t timeouts = 0; ///< of its last probes in a row
    std::uint64_t last_used = 0;
  };

  void probe(const std::string& api_url);
  void abandon_requests(backend& silent);
  status learn(const std::string& api_url, const json::value& health);
  std::string choose(const std::vector<std::string>& tried);
  std::string home_member() const;
  void send(const http::exchange_ptr& x, std::vector<std::string> tried, const std::string& only);
  void remember_upload(const std::string& response, const std::string& api_url);

  http::client& client_;
  balancer_options options_;
  loop::timer timer_;
  std::function<void(const status&)> first_answer_;
  std::size_t failed_probes_ = 0;
  std::uint64_t requests_ = 0;
  std::map<std::string, backend> backends_; ///< by the URL of their API
  /// An open upload lives on one member, and so do the parts of a multipart upload.
  std::map<std::string, std::string, std::less<>> uploads_;
  std::deque<std::string> upload_order_;
};

} // namespace weir::cluster
