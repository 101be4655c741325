#include "node/config/listeners.hpp"

#include "adapters/http/public_address.hpp"
#include "adapters/http/url.hpp"
#include "adapters/json/value.hpp"
#include "adapters/json/writer.hpp"
#include "messages/support/log.hpp"
#include "node/config/options.hpp"
#include "storage/support/file.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <unistd.h>

namespace weir {

namespace {

std::filesystem::path addresses_file(const std::filesystem::path& data) {
  return data / "addresses.json";
}

void write_if_possible(const std::filesystem::path& file, const std::string& text) {
  if (auto written = write_file_durably(file, as_bytes(text)); !written)
    spdlog::warn("cannot write the file with the node's listen addresses: {}", to_string(written.error()));
}

/// Writes `text` to DATA/addresses.spare, padded with spaces to one disk block. The file is overwritten in place and
/// never removed, so only the first start needs free space for it.
result<std::filesystem::path> write_spare(const std::filesystem::path& data, std::string text) {
  auto spare = data / "addresses.spare";
  text.resize(std::max<std::size_t>(text.size(), 4096), ' ');
  WEIR_TRY(auto file, open_descriptor(spare, O_WRONLY | O_CREAT, 0644));
  WEIR_CHECK(write_all_at(file.get(), as_bytes(text), 0, spare));
  return spare;
}

/// An address, not a name, that is not of the public internet: providers refuse to call it.
bool is_inside(const std::string& host) {
  sockaddr_in four{};
  sockaddr_in6 six{};
  four.sin_family = AF_INET;
  six.sin6_family = AF_INET6;
  if (::inet_pton(AF_INET, host.c_str(), &four.sin_addr) == 1)
    return !http::is_public(reinterpret_cast<const sockaddr&>(four));
  return ::inet_pton(AF_INET6, host.c_str(), &six.sin6_addr) == 1
         && !http::is_public(reinterpret_cast<const sockaddr&>(six));
}

} // namespace

listener_memory::listener_memory(const std::filesystem::path& data) : file_{data / "listeners.json"} {
  auto text = read_small_file(file_);
  auto known = text ? json::parse(*text) : result<json::value>{json::value{}};
  if (known) // only a convenience: what cannot be read is forgotten
    for (const auto& [name, port] : known->members)
      ports_[name] = static_cast<std::uint16_t>(port.u64().value_or(0));
}

listener_memory::place listener_memory::place_of(const std::string& name, const std::string& address) const {
  auto where = http::parse_host_port(address);
  if (!where)
    return {address, 0, false};
  if (where->port != 0)
    return {where->host, where->port, false};
  auto known = ports_.find(name);
  return {where->host, known == ports_.end() ? std::uint16_t{0} : known->second, true};
}

void listener_memory::remember(const std::map<std::string, std::uint16_t>& ports) const {
  json::writer w;
  w.begin_object();
  for (const auto& [name, port] : ports)
    w.member(name, port);
  w.end_object();
  write_if_possible(file_, w.text());
}

bool is_local_url(std::string_view url) {
  auto where = http::parse_url(url);
  return where && (is_inside(where->host) || is_loopback(where->authority));
}

std::string addresses_json(const std::map<std::string, std::string>& urls, const std::vector<std::string>& swarm) {
  json::writer w;
  w.begin_object();
  for (const auto& [name, url] : urls)
    w.member(name, url);
  if (!swarm.empty()) {
    w.key("swarm").begin_array();
    for (const auto& address : swarm)
      w.value(address);
    w.end_array();
  }
  return w.end_object().take();
}

void write_addresses(const std::filesystem::path& data, const std::map<std::string, std::string>& urls,
                     const std::vector<std::string>& swarm) {
  const auto text = addresses_json(urls, swarm);
  remove_addresses(data); // after a kill it may be a link to the spare
  // A hard link needs no free block. Some file systems have no hard links.
  const auto spare = write_spare(data, text);
  if (!spare || ::link(spare->c_str(), addresses_file(data).c_str()) != 0)
    write_if_possible(addresses_file(data), text);
}

void remove_addresses(const std::filesystem::path& data) {
  std::error_code ignored;
  std::filesystem::remove(addresses_file(data), ignored);
}

} // namespace weir
