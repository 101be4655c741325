#pragma once
// One bucket of an S3 server, on a loop thread. s3_session signs and repeats the requests.
//
// Errors: unreachable, timeout, overloaded (503 to the last), forbidden (wrong
// keys), not_found, precondition (there is no such bucket), protocol, changed
// (the object is another one by now).
#include "adapters/clients/delays.hpp"
#include "adapters/clients/peer.hpp"
#include "adapters/s3/s3_session.hpp"

namespace weir::clients {

struct s3_object {
  std::string key;
  std::uint64_t size = 0;
  std::string etag; ///< with its quotes
};

class s3_client {
public:
  s3_client(std::shared_ptr<delays> later, http::client& client, s3_options options);

  const s3_options& options() const;

  void put(const std::string& key, bytes body, then_status done);
  void head(const std::string& key, then<s3_object> done);
  /// Exactly these bytes of that very object.
  void get(const s3_object& of, http::byte_range range, then<bytes> done);
  /// Fine when there is none.
  void remove(const std::string& key, then_status done);

  void start_parts(const std::string& key, then<std::string> done);
  void put_part(const std::string& key, const std::string& upload, int number, bytes body, then<std::string> etag);
  void finish_parts(const std::string& key, const std::string& upload, const std::vector<std::string>& etags,
                    then_status done);
  void drop_parts(const std::string& key, const std::string& upload, then_status done);

private:
  struct core;
  std::shared_ptr<core> core_;
};

} // namespace weir::clients
