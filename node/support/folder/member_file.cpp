#include "node/support/folder/member_file.hpp"

#include "messages/types/text.hpp"
#include "storage/records/codec.hpp"

namespace weir::cluster {

namespace {

constexpr const char* cluster_secret_name = "cluster-secret";

result<filecoin::key_lock> open_own_lock(const data_folder& folder, const filecoin::key_secret& given) {
  return filecoin::key_lock::open(folder.keys(), folder.keys().string() + ".key", given);
}

} // namespace

result<std::optional<member_file>> read_member_file(const std::filesystem::path& data) {
  const auto path = data / "cluster" / "member";
  const auto text = read_small_file(path);
  if (!text && text.error().code == errc::not_found)
    return std::optional<member_file>{};
  auto file = text ? records::decode<member_file>(*text) : text.error();
  if (!file)
    return fail(file.error().code, "The member file cannot be read. " + file.error().message, path.string());
  return std::optional{*std::move(file)};
}

status write_member_file(const std::filesystem::path& data, const member_file& file) {
  WEIR_CHECK(make_folder(data / "cluster", 0700));
  return write_file_durably(data / "cluster" / "member", as_bytes(records::encode(file)), 0600);
}

result<std::string> seal_cluster_secret(const data_folder& folder, const filecoin::key_secret& given,
                                        bytes_view secret) {
  WEIR_TRY(const auto lock, open_own_lock(folder, given));
  return lock.seal(cluster_secret_name, as_text(secret));
}

result<bytes> unseal_cluster_secret(const data_folder& folder, const filecoin::key_secret& given,
                                    const member_file& file) {
  WEIR_TRY(const auto lock, open_own_lock(folder, given));
  return unseal_cluster_secret(lock, file);
}

result<bytes> unseal_cluster_secret(const filecoin::key_lock& lock, const member_file& file) {
  WEIR_TRY(const auto secret, lock.unseal(cluster_secret_name, file.sealed_secret));
  return to_bytes(as_bytes(secret));
}

std::string chain_identity(const std::filesystem::path& data) {
  auto text = read_small_file(data / "network", 512).value_or({});
  std::ranges::replace(text, '\n', ' ');
  return std::string{trim_spaces(text)};
}

} // namespace weir::cluster
