#pragma once
// The routes of ipfs-cluster and of S3 that the clients use, with faults.
#include "adapters/http/ranges.hpp"
#include "storage/hash/digest.hpp"
#include "tests/adapters/hot/hot_fixture.hpp"

#include <set>

namespace weir::test {

class fake_cluster {
public:
  void serve(http::router& routes);

  std::map<std::string, int> pins;                               ///< how often its state was asked for
  std::vector<std::string> states{"pinned", "pinned", "remote"}; ///< of the peers, in the end
  int looks_until = 2;                                           ///< before that they are "pinning"
  int least = 2;
  std::string name = "weir"; ///< of every pin
  std::string more_members;  ///< of every pin, as JSON with a comma at its end
  bool refuse_add = false;
  std::string options;

private:
  static void missing(const http::exchange_ptr& x) {
    x->respond(http::response::json(404, R"({"code":404,"message":"pin is not part of the pinset"})"));
  }
  void allocation(const http::exchange_ptr& x);
  void status(const http::exchange_ptr& x);
  void add(const http::exchange_ptr& x);
};

class fake_s3 {
public:
  void serve(http::router& routes);

  std::map<std::string, std::string> objects;
  std::map<std::string, std::map<int, std::string>> uploads;
  int busy = 0;   ///< so many requests get 503
  int short_ = 0; ///< so many bodies are cut off
  /// Answers that come once each, instead of the real ones: by "VERB query", as in "POST uploadId=u1".
  std::multimap<std::string, std::pair<int, std::string>> faults;
  int requests = 0;
  bool silent = false; ///< parts get no answer
  bool gone = false;   ///< the whole bucket

private:
  static std::string tag(const std::string& data) {
    return "\"" + to_hex(sha2_256(as_bytes(data))).substr(0, 16) + "\"";
  }

  void take(const http::exchange_ptr& x, std::string body);
  void put(const http::exchange_ptr& x, const std::string& key, const std::string& upload, std::string body);
  void finish(const http::exchange_ptr& x, const std::string& key, const std::string& upload);
  void give(const http::exchange_ptr& x, const std::string& key);
};

} // namespace weir::test
