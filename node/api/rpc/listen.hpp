#pragma once
// The listeners of the server.
#include "node/api/rpc/server.hpp"

#include <filesystem>
#include <kj/async-io.h>
#include <kj/compat/tls.h>
#include <utility>

namespace weir::rpc {

/// A unix socket that only its owner may connect to; what was there before is replaced.
result<kj::Own<kj::ConnectionReceiver>> listen_unix(kj::AsyncIoContext& io, const std::filesystem::path& path);
result<kj::Own<kj::ConnectionReceiver>> listen_tcp(kj::AsyncIoContext& io, const std::string& host, std::uint16_t port);

/// The certificate and its key. A node runs for years and a certificate lasts for weeks: they are read again when their
/// files have changed.
class tls_pair {
public:
  /// errc::invalid_argument names the file that is none.
  status read(const server_options& o, kj::Timer& timer);
  /// For the next connection. What cannot be read, or is half written, leaves the former ones.
  kj::TlsContext& newest();
  bool given() const { return context_.get() != nullptr; }

private:
  using stamp = std::pair<std::filesystem::file_time_type, std::filesystem::file_time_type>;
  stamp stamp_now() const;

  const server_options* options_ = nullptr;
  kj::Timer* timer_ = nullptr;
  kj::Own<kj::TlsContext> context_;
  stamp read_, refused_;
};

} // namespace weir::rpc
