#include "node/support/folder/file_check.hpp"

#include "actors/filecoin/wallet/wallet_signer.hpp"
#include "actors/model/cluster/tables.hpp"
#include "adapters/libp2p/core/keys.hpp"
#include "adapters/routing/keyring.hpp"
#include "node/support/folder/folder_parts.hpp"
#include "node/support/folder/landmark.hpp"
#include "node/support/folder/member_file.hpp"
#include "node/support/folder/sharding.hpp"
#include "storage/blocks/flatfs.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/tables.hpp"
#include "storage/support/folder_checks.hpp"

#include <fcntl.h>

namespace weir {

namespace file_check {

namespace fs = std::filesystem;

constexpr const char* run_repair = "Stop the node and run `weir store check --data DIR --repair`.";
constexpr const char* join_again = "Restore it from a backup, or remove this member and join with a new folder.";
constexpr const char* fetch_keys =
    "Stop the member, move `keys` and `keys.key` aside, and start it. It then fetches the keys from another member. "
    "If there is none, run `weir wallet restore` with the seed words.";
constexpr const char* restore_keys = "Restore it from a backup. Otherwise stop the node, move `keys` and `keys.key` "
                                     "aside, start it and run `weir wallet restore` with the seed words.";

bool exists(const fs::path& path) {
  std::error_code code;
  return fs::exists(path, code) || code;
}

void note(damaged_files& found, std::string file, const status& outcome, std::string remedy) {
  if (!outcome)
    found.push_back({std::move(file), outcome.error().message, std::move(remedy)});
}

template <class T>
status outcome_of(const result<T>& made) {
  return made ? status{} : made.error();
}

template <class Predicate>
status check_text(const fs::path& path, Predicate is_valid) {
  WEIR_TRY(const auto text, read_small_file(path));
  return is_valid(text) ? status{} : fail(errc::corrupt, "The file is damaged.");
}

status check_version(const fs::path& data) {
  return check_text(data / "version", [](std::string_view text) {
    const auto line = text.substr(0, text.find('\n'));
    return line.find_first_of("123456789") == 0 && line.find_first_not_of("0123456789") == std::string_view::npos;
  });
}

status check_sharding(const fs::path& data) {
  const auto is_valid = [](const std::string& text) { return flatfs_sharding::parse(text).ok(); };
  if (is_blank_folder(data / "blocks"))
    return {};
  WEIR_CHECK(check_text(data / "blocks" / "SHARDING", is_valid));
  return check_sharding_fits(data / "blocks");
}

status read_through(const fs::path& path) {
  WEIR_TRY(const auto file, open_descriptor(path, O_RDONLY));
  bytes buffer(1U << 16U);
  for (std::uint64_t offset = 0;; offset += buffer.size()) {
    WEIR_TRY(const auto size, read_at(file.get(), buffer, offset, path));
    if (size < buffer.size())
      return {};
  }
}

/// The node writes these again when they are missing.
damaged_files check_replaceable_files(const fs::path& data) {
  damaged_files found;
  if (file_check::exists(data / "network"))
    note(found, "network", check_text(data / "network", is_network_text), run_repair);
  if (file_check::exists(data / "landmark"))
    note(found, "landmark", outcome_of(load_landmark(data)), run_repair);
  if (file_check::exists(data / "pins")) // each start replaces the lines that it cannot parse
    note(found, "pins", read_through(data / "pins"), run_repair);
  return found;
}

/// Returns nothing if the keys have no lock yet, or if their passphrase is not known.
std::optional<filecoin::key_lock> check_key_lock(const fs::path& data, const filecoin::key_secret& passphrase,
                                                 damaged_files& found) {
  const char* remedy = is_member_folder(data) ? fetch_keys : restore_keys;
  if (!file_check::exists(data / "keys" / "lock")) { // opening would create it
    if (file_check::exists(data / "keys" / "seed"))
      note(found, "keys/lock", fail(errc::not_found, "The file is missing."), remedy);
    return std::nullopt;
  }
  const bool is_sealed = needs_passphrase(data);
  if (is_sealed && passphrase.words.empty())
    return std::nullopt;
  // A passphrase that is given to a lock without one would replace the key file.
  auto lock =
      filecoin::key_lock::open(data / "keys", data / "keys.key", is_sealed ? passphrase : filecoin::key_secret{});
  if (lock)
    return *std::move(lock);
  note(found, is_sealed || lock.error().value.ends_with("/lock") ? "keys/lock" : "keys.key", lock.error(), remedy);
  return std::nullopt;
}

result<std::string> read_peer_id(const fs::path& file) {
  if (!file_check::exists(file)) // loading would create it
    return fail(errc::not_found, "The file is missing.");
  WEIR_TRY(const auto identity, libp2p::identity::load_or_create(file));
  return identity.id().text();
}

void check_membership(const fs::path& data, const std::optional<filecoin::key_lock>& lock, damaged_files& found) {
  const auto peer = read_peer_id(data / "swarm.key");
  const auto member = cluster::read_member_file(data);
  if (member && !*member) {
    if (file_check::exists(data / "swarm.key"))
      note(found, "swarm.key", outcome_of(peer), "Restore it from a backup, or delete it to get a new peer id.");
    return;
  }
  note(found, "swarm.key", outcome_of(peer), join_again);
  note(found, "cluster/member", outcome_of(member), join_again);
  if (!member)
    return;
  if (peer && *peer != (*member)->self)
    note(found, "cluster/member", fail(errc::corrupt, "Its peer id is not that of swarm.key."), join_again);
  else if (lock && !cluster::unseal_cluster_secret(*lock, **member))
    note(found, "cluster/member", fail(errc::corrupt, "The cluster's secret cannot be decrypted."),
         "Start the member again. It then fetches the secret from another member, or makes a new one if it is alone.");
}

status check_name_key(const fs::path& file, const std::string& name) {
  WEIR_TRY(auto text, read_small_file(file));
  auto key = to_bytes(as_bytes(text));
  const bool is_right = routing::name_of_private_key(key).value_or("") == name;
  filecoin::wipe_memory(text.data(), text.size());
  filecoin::wipe_memory(key.data(), key.size());
  return is_right ? status{} : fail(errc::corrupt, "The file is damaged.");
}

} // namespace file_check

bool needs_passphrase(const std::filesystem::path& data) {
  return read_small_file(data / "keys" / "lock").value_or("").find(" scrypt ") != std::string::npos;
}

damaged_files check_folder_files(const std::filesystem::path& data, const filecoin::key_secret& passphrase) {
  using namespace file_check;
  auto found = check_replaceable_files(data);
  note(found, "version", check_version(data), run_repair);
  note(found, "blocks/SHARDING", check_sharding(data), run_repair);
  const auto lock = check_key_lock(data, passphrase, found);
  check_membership(data, lock, found);
  return found;
}

damaged_files check_key_files(const std::filesystem::path& data, const records::reader& state,
                              const filecoin::keystore* keys) {
  using namespace file_check;
  damaged_files found;
  const bool is_member = is_member_folder(data);
  // The check of the records reports those that cannot be read.
  if (const auto members = state.list<cluster::member>(2); !is_member && members && members->size() > 1)
    note(found, "cluster/member", fail(errc::not_found, "The file is missing."),
         std::string{join_again} + " If no other member is left, run `weir cluster recover-majority`.");
  std::ignore = state.each<wallet_address>([&](const records::stored<wallet_address>& wallet) {
    const auto& addr = wallet.value.addr;
    if (keys == nullptr || is_kept_elsewhere(addr))
      return;
    // The record of an address stays after its key is given up, and another address then pays.
    if (const auto key = keys->load(addr); !key && (wallet.value.is_default || key.error().code != errc::not_found))
      note(found, "keys/" + filecoin::to_text(addr), key.error(),
           is_member
               ? fetch_keys
               : "Run `weir wallet restore` with the seed words, or `weir wallet import` if the key was imported.");
  });
  std::ignore = state.each<ipns_key>([&](const records::stored<ipns_key>& key) {
    const auto file = "ipns/" + key.value.name + ".key";
    note(found, file, check_name_key(data / file, key.value.name),
         "Restore it from a backup or from another member, or give up the name with `weir name key rm "
             + key.value.label + "`.");
  });
  return found;
}

status repair_format_files(const std::filesystem::path& data, const std::function<void(const std::string&)>& report) {
  using namespace file_check;
  const auto has = [&data](const char* name) { return file_check::exists(data / name); };
  if (has("blocks") + has("records") + has("keys") < 2)
    return {}; // not the folder of a node
  if (!check_version(data)) {
    WEIR_CHECK(write_file_durably(data / "version", as_bytes(std::to_string(data_folder::format_version) + "\n")));
    report("The file `version` was damaged or missing and has been rewritten.");
  }
  if (!check_sharding(data)) {
    const auto found = infer_sharding(data / "blocks").text();
    WEIR_CHECK(write_file_durably(data / "blocks" / "SHARDING", as_bytes(found + "\n")));
    report("The file blocks/SHARDING was damaged or missing and has been rewritten as " + found + ".");
  }
  return {};
}

result<std::vector<std::string>> repair_files(const std::filesystem::path& data) {
  std::vector<std::string> actions;
  for (const auto& damaged : file_check::check_replaceable_files(data)) {
    WEIR_CHECK(rename_file(data / damaged.file, data / (damaged.file + ".damaged")));
    actions.push_back("The file `" + damaged.file + "` was damaged and is kept as `" + damaged.file
                      + ".damaged`. The node writes it again.");
  }
  return actions;
}

error with_file_remedy(const std::filesystem::path& data, error failure) {
  const auto code = failure.code;
  if (code != errc::io && code != errc::corrupt && code != errc::malformed && code != errc::precondition
      && code != errc::unsupported)
    return failure;
  for (const auto& damaged : check_folder_files(data))
    if (damaged.file != "version") // the data folder's own error has the remedy
      failure.message += " `" + damaged.file + "` is damaged or missing. " + damaged.remedy;
  return failure;
}

} // namespace weir
