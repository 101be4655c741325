#include "node/runtime/startup/readiness.hpp"

#include "messages/support/log.hpp"
#include "storage/support/file.hpp"

#include <cstddef>
#include <cstdlib>

#include <sys/socket.h>
#include <sys/un.h>

namespace weir {

void notify_ready() {
  const char* variable = std::getenv("NOTIFY_SOCKET");
  const std::string_view name = variable != nullptr ? variable : "", message = "READY=1";
  sockaddr_un to{.sun_family = AF_UNIX, .sun_path = {}};
  if (name.empty() || name.size() >= sizeof to.sun_path)
    return;
  name.copy(to.sun_path, name.size());
  if (name.starts_with('@')) // an abstract socket
    to.sun_path[0] = '\0';
  const file_descriptor socket{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
  if (::sendto(socket.get(), message.data(), message.size(), MSG_NOSIGNAL, reinterpret_cast<sockaddr*>(&to), size) < 0)
    spdlog::warn("systemd cannot be told that the node is ready");
}

} // namespace weir
