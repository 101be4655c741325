#include "adapters/routing/keyring.hpp"

#include "adapters/libp2p/routing/ipns_record.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir::routing {

namespace {

libp2p::ipns::time_point record_time(unix_ms time) {
  return libp2p::ipns::time_point{std::chrono::milliseconds{time.value}};
}

} // namespace

result<std::string> keyring::own_name() {
  const std::scoped_lock lock{mutex_};
  WEIR_TRY(const auto key, libp2p::identity::load_or_create(identity_file_));
  return key.id().ipns_name();
}

result<std::string> keyring::create() {
  const std::scoped_lock lock{mutex_};
  WEIR_CHECK(make_folder(folder_, 0700));
  WEIR_TRY(const auto key, libp2p::identity::load_or_create(folder_ / "new"));
  auto name = key.id().ipns_name();
  WEIR_CHECK(rename_file(folder_ / "new", folder_ / (name + ".key")));
  WEIR_CHECK(sync_folder(folder_));
  return name;
}

status keyring::remove(const std::string& name) {
  const std::scoped_lock lock{mutex_};
  return remove_file(folder_ / (name + ".key"));
}

status keyring::import_key(const bytes& key) {
  WEIR_TRY(const auto name, name_of_private_key(key));
  const std::scoped_lock lock{mutex_};
  WEIR_CHECK(make_folder(folder_, 0700));
  return write_file_durably(folder_ / (name + ".key"), key, 0600);
}

result<bytes> keyring::export_key(const std::string& name) {
  const std::scoped_lock lock{mutex_};
  const auto file = folder_ / (name + ".key");
  const auto content = read_small_file(file, 4096);
  if (!content && content.error().code == errc::not_found)
    return fail(errc::precondition, "This node lacks the private key of the name.", name);
  if (!content)
    return content.error();
  auto key = to_bytes(as_bytes(*content));
  if (name_of_private_key(key).value_or({}) != name)
    return fail(errc::corrupt, "The file of this IPNS key is damaged. Import the key again from a backup.", name);
  return key;
}

result<std::string> name_of_private_key(const bytes& key) {
  const auto decoded = libp2p::decode_private_key(key);
  if (decoded)
    return decoded->id().ipns_name();
  return fail(decoded.error().code == errc::unsupported ? errc::unsupported : errc::invalid_argument,
              decoded.error().message);
}

result<ipns_record> keyring::sign(ipns_record content) {
  const std::scoped_lock lock{mutex_};
  for (const auto& file : {folder_ / (content.name + ".key"), identity_file_}) {
    if (std::error_code ignored; !std::filesystem::exists(file, ignored))
      continue;
    WEIR_TRY(const auto key, libp2p::identity::load_or_create(file));
    if (key.id().ipns_name() != content.name)
      continue;
    WEIR_TRY(content.data,
             libp2p::ipns::create_record(key, {content.value, content.sequence, record_time(content.expires),
                                               std::chrono::seconds{content.ttl_s}}));
    return content;
  }
  return fail(errc::precondition,
              "This node lacks the private key of the name. Restore its file to " + folder_.string() + ".",
              content.name);
}

result<ipns_record> read_record(const std::string& name, const bytes& data, unix_ms now) {
  using namespace std::chrono;
  const auto id = libp2p::peer_id::parse(name);
  const auto entry = id ? libp2p::ipns::validate_record(*id, data, record_time(now)) : id.error();
  if (!entry)
    return fail(errc::invalid_argument, "The IPNS record is not valid for this name: " + entry.error().message, name);
  return ipns_record{.name = name,
                     .value = entry->value,
                     .sequence = entry->sequence,
                     .expires = unix_ms{floor<milliseconds>(entry->expires.time_since_epoch()).count()},
                     .ttl_s = static_cast<std::uint32_t>(std::min<std::int64_t>(entry->ttl / seconds{1}, INT32_MAX)),
                     .lifetime_s = 0,
                     .data = data};
}

} // namespace weir::routing
