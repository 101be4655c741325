#include "node/api/rpc/listen.hpp"

#include "messages/support/log.hpp"
#include "messages/types/text.hpp"
#include "storage/support/file.hpp"
#include "storage/support/text_file.hpp"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace weir::rpc {

namespace {

constexpr int backlog = 128;

error refused(const std::string& what) {
  return fail(errno == EADDRINUSE ? errc::already_exists : errc::io,
              std::string{"The RPC listener cannot be opened: "} + std::strerror(errno) + ".", what);
}

/// Paths of sockets are short: the folder goes by its descriptor.
status bind_in_folder(int fd, const std::filesystem::path& path) {
  int folder = ::open(path.parent_path().c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0)
    return refused(path);
  ::unlinkat(folder, path.filename().c_str(), 0);
  sockaddr_un where{};
  where.sun_family = AF_UNIX;
  auto name = "/proc/self/fd/" + std::to_string(folder) + "/" + path.filename().string();
  std::strncpy(where.sun_path, name.c_str(), sizeof(where.sun_path) - 1);
  // The mode of the socket becomes that of the file: nobody can come in between.
  bool good = ::fchmod(fd, 0600) == 0 && ::bind(fd, reinterpret_cast<sockaddr*>(&where), sizeof(where)) == 0
              && ::listen(fd, backlog) == 0;
  auto why = good ? status{} : status{refused(path)};
  ::close(folder);
  return why;
}

result<std::string> pem(const std::string& file) {
  auto raw = read_secret_file(file, "PEM file", 1 << 20);
  auto text = raw ? decode_text(*raw) : raw;
  if (!text)
    return fail(errc::invalid_argument, "The certificate or key cannot be read: " + text.error().message,
                raw ? file : raw.error().value);
  if (text->find("-----BEGIN ") == std::string::npos)
    return fail(errc::invalid_argument, "The certificate or key is not a PEM file: it has no -----BEGIN line.", file);
  return *std::move(text);
}

result<kj::Own<kj::TlsContext>> make_tls(const server_options& o, kj::Timer& timer) {
  WEIR_TRY(auto certificate, pem(o.certificate));
  WEIR_TRY(auto key, pem(o.key));
  result<kj::Own<kj::TlsContext>> out = fail(errc::internal);
  auto problem = kj::runCatchingExceptions([&] {
    kj::TlsKeypair pair{kj::TlsPrivateKey{kj::StringPtr{key.c_str()}},
                        kj::TlsCertificate{kj::StringPtr{certificate.c_str()}}};
    kj::TlsContext::Options options;
    options.defaultKeypair = pair;
    options.timer = timer;
    options.acceptTimeout = 10 * kj::SECONDS;
    out = kj::heap<kj::TlsContext>(kj::mv(options));
  });
  if (problem != nullptr) // its words may hold parts of the key
    return fail(errc::invalid_argument, "The certificate and the key must be PEM files that belong together.",
                o.certificate);
  return out;
}

} // namespace

result<kj::Own<kj::ConnectionReceiver>> listen_unix(kj::AsyncIoContext& io, const std::filesystem::path& path) {
  int fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (fd < 0)
    return refused(path);
  if (auto bound = bind_in_folder(fd, path); !bound) {
    ::close(fd);
    return bound.error();
  }
  using provider = kj::LowLevelAsyncIoProvider;
  return io.lowLevelProvider->wrapListenSocketFd(fd, provider::TAKE_OWNERSHIP | provider::ALREADY_CLOEXEC
                                                         | provider::ALREADY_NONBLOCK);
}

result<kj::Own<kj::ConnectionReceiver>> listen_tcp(kj::AsyncIoContext& io, const std::string& host,
                                                   std::uint16_t port) {
  result<kj::Own<kj::ConnectionReceiver>> out = fail(errc::internal);
  auto problem = kj::runCatchingExceptions([&] {
    auto address = io.provider->getNetwork().parseAddress(host.c_str(), port).wait(io.waitScope);
    out = address->listen();
  });
  KJ_IF_MAYBE (e, problem)
    return fail(errc::already_exists, std::string{"The RPC listener cannot be opened: "} + e->getDescription().cStr(),
                host + ":" + std::to_string(port));
  return out;
}

tls_pair::stamp tls_pair::stamp_now() const {
  std::error_code none; // a file that is not there has the oldest time
  return {std::filesystem::last_write_time(options_->certificate, none),
          std::filesystem::last_write_time(options_->key, none)};
}

status tls_pair::read(const server_options& o, kj::Timer& timer) {
  options_ = &o;
  timer_ = &timer;
  auto now = stamp_now();
  WEIR_TRY(context_, make_tls(o, timer));
  read_ = now;
  return {};
}

kj::TlsContext& tls_pair::newest() {
  auto now = stamp_now();
  if (now == read_)
    return *context_;
  if (auto again = read(*options_, *timer_); again)
    spdlog::info("Reloaded the Cap'n Proto certificate");
  else if (std::exchange(refused_, now) != now)
    spdlog::warn("Cannot reload the Cap'n Proto certificate, so the old one stays in use: {}",
                 to_string(again.error()));
  return *context_;
}

} // namespace weir::rpc
