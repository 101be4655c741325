#pragma once
// Where the node listens. Port 0 takes the port of the last run if that is
// free (providers may still know it), else any. What was bound stands in
// DATA/addresses.json while the node runs, and in DATA/listeners.json for the
// next start. Neither is worth a start that fails: on a full disk only a node
// that runs can make room. So what cannot be written is a warning.
#include "messages/types/result.hpp"

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace weir {

class listener_memory {
public:
  explicit listener_memory(const std::filesystem::path& data);

  struct place {
    std::string host;
    std::uint16_t port = 0;
    bool any = false; ///< the port is only a wish
  };
  /// Of HOST:PORT; port 0 becomes the remembered one.
  place place_of(const std::string& name, const std::string& address) const;
  void remember(const std::map<std::string, std::uint16_t>& ports) const;

private:
  std::filesystem::path file_;
  std::map<std::string, std::uint16_t> ports_;
};

/// Whether a URL leads nowhere from outside: to this machine, or into a private network.
bool is_local_url(std::string_view url);

/// {"api":URL,…}, and "swarm" as a list unless it is empty.
std::string addresses_json(const std::map<std::string, std::string>& urls, const std::vector<std::string>& swarm);
/// Durable and whole when it is there.
void write_addresses(const std::filesystem::path& data, const std::map<std::string, std::string>& urls,
                     const std::vector<std::string>& swarm = {});
void remove_addresses(const std::filesystem::path& data);

} // namespace weir
