#pragma once
// One bucket of an S3 server (path style), signed with SigV4. Each request is
// retried with back-off where AWS's SDKs retry it (see s3_rules.hpp), or if no answer comes;
// all of them can be: a body is in memory (one part at most) and its
// SHA-256 is signed, so the server takes nothing that is damaged.
//
// Errors: unreachable, timeout, overloaded (503 to the last), forbidden (wrong
// keys), not_found, precondition (there is no such bucket), protocol, changed
// (the object is another one by now).
#include "adapters/clients/delays.hpp"
#include "adapters/clients/peer.hpp"
#include "adapters/s3/parts_book.hpp"

#include <chrono>

namespace weir::clients {

struct s3_options {
  std::string url; ///< "https://host:9000", without a path
  std::string bucket;
  std::string prefix; ///< before every key
  std::string region = "us-east-1";
  credentials who;
  loop::milliseconds connect_timeout{5'000};
  loop::milliseconds quiet{30'000};
  loop::milliseconds timeout{300'000}; ///< for one request, and again for each `part_size` of its body
  back_off again;
  std::shared_ptr<parts_book> parts;       ///< null: what a stop leaves in the bucket stays there
  std::size_t part_size = 16 << 20;        ///< bytes, at least; large objects get larger parts
  std::function<std::int64_t()> now = [] { ///< Unix seconds
    return std::chrono::duration_cast<std::chrono::seconds>(std::chrono::system_clock::now().time_since_epoch())
        .count();
  };
};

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

  /// A large object: parts from 1 on, each of at least 5 MiB but the last.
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
