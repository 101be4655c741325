#include "actors/vaults/vault_creation.hpp"

#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "actors/recovery/catalog/vault_catalog.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <cctype>
#include <cerrno>

#include <unistd.h>

namespace weir::vaults {

namespace {

namespace fs = std::filesystem;

error place_in_use(const std::string& place) {
  return fail(errc::already_exists, "The place has other files, and is no vault. Choose a new folder or prefix in it.",
              place);
}

/// What systems put on an empty disk or share, and the empty folders of an interrupted `vault add`.
bool is_harmless_entry(const fs::path& path) {
  const auto name = path.filename().string();
  std::error_code ignored;
  return name == "lost+found" || name == "System Volume Information" || name == "$RECYCLE.BIN"
         || name.starts_with(".Trash") || name == ".fseventsd" || name == ".Spotlight-V100" || name == ".DS_Store"
         || name.starts_with("._") || name == ".TemporaryItems" || name == "@eaDir" || name == "#recycle"
         || name == "Thumbs.db" || name == "desktop.ini"
         || ((name == "tmp" || name == pieces_folder || name == catalog_folder) && fs::is_directory(path, ignored)
             && fs::is_empty(path, ignored));
}

status check_new_vault(const records::reader& state, const add_vault_request& request) {
  const auto& name = request.name;
  const auto is_allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
  if (name.empty() || name.size() > max_vault_name || name.starts_with('-') || !std::ranges::all_of(name, is_allowed))
    return fail(errc::invalid_argument, "A vault's name must have 1 to 32 letters, digits, '-' or '_'.", name);
  if (request.expect_every_s == 0)
    return fail(errc::invalid_argument, "`expectEvery` must be longer than 0.");
  WEIR_TRY(const auto all, state.list<vault>());
  if (all.size() >= max_vaults
      && std::ranges::none_of(all, [&name](const auto& row) { return row.value.name == name; }))
    return fail(errc::too_large, "The node has too many vaults. Remove one.", {}, std::to_string(max_vaults));
  return {};
}

/// Returns the id of the vault at the place, or nothing if the place is empty.
result<std::string> find_existing_vault(vault_store& store, const file_sizes& top, const vault& record,
                                        std::span<const seed_keys> seeds) {
  WEIR_TRY(const auto parts, list_parts(store));
  bool has_mark = false;
  for (const auto& keys : seeds) {
    WEIR_TRY(const auto mark, read_mark(store, top, keys.catalog));
    if (mark.is_authentic)
      return mark.id;
    has_mark = mark.exists;
  }
  WEIR_TRY(const auto chain, read_newest_chain(store, parts, seeds.front().catalog));
  for (const auto& part : chain)
    if (part.header)
      return vault_id_of(*part.header);
  if (has_mark || !parts.empty())
    return fail(errc::already_exists, "The place has a vault of other seed words. Choose another place.", record.place);
  if (!record.is_folder() && !top.empty())
    return place_in_use(record.place);
  return std::string{};
}

/// A new key is for the vault's own URL, but a new URL never gets the old key unasked.
bucket_endpoint changed_endpoint(bucket_endpoint known, const bucket_endpoint& given) {
  if (!given.url.empty())
    return given;
  if (!given.region.empty())
    known.region = given.region;
  if (!given.credentials_file.empty())
    known.credentials_file = given.credentials_file;
  if (!given.credentials_file.empty() || !given.profile.empty())
    known.profile = given.profile;
  return known;
}

result<std::vector<std::string>> warnings_for(const domain& env, const records::reader& state, const vault& record) {
  std::vector<std::string> found;
  WEIR_TRY(const auto settings, effective_archive_settings(state, env.archive.get()));
  if (!settings.encrypt && !record.allows_plain)
    found.emplace_back("The node does not encrypt new data by default, and the vault leaves plain pieces out. Add it "
                       "with --allow-plain to take them.");
  if (!record.shares_disk.empty())
    found.push_back("The vault is on the file system of " + record.shares_disk
                    + ", so one failure can take both, and it makes nothing safe. Is the disk mounted?");
  return found;
}

} // namespace

status check_vault_folder(const fs::path& folder) {
  std::error_code code;
  if (!fs::is_directory(folder.parent_path(), code))
    return fail(errc::not_found, "The folder above the vault's does not exist. Is the disk mounted?", folder.string());
  const bool exists = fs::exists(folder, code);
  if (!check_outside_data_folders(exists ? folder : folder.parent_path()))
    return fail(errc::invalid_argument, "A vault cannot be inside the data folder of a node.", folder.string());
  for (auto above = folder.parent_path(); above.has_relative_path(); above = above.parent_path())
    if (is_vault_folder(above.string()))
      return fail(errc::invalid_argument, "A vault cannot be inside another vault.", folder.string());
  if (exists && !fs::is_directory(folder, code))
    return fail(errc::invalid_argument, "A vault's place must be a folder.", folder.string());
  if (!exists && ::access(folder.parent_path().c_str(), W_OK | X_OK) != 0)
    return os_error(errno, "The vault's folder cannot be created", folder);
  if (!exists || fs::exists(folder / mark_file, code) || !list_parts(*open_folder_vault(folder)).value_or({}).empty())
    return {};
  for (fs::directory_iterator at{folder, code}, end; !code && at != end; at.increment(code))
    if (!is_harmless_entry(at->path()))
      return place_in_use(folder.string());
  return code ? os_error(code.value(), "The folder could not be read", folder) : status{};
}

result<std::string> find_shared_disk(const domain& env, const records::reader& state, const fs::path& data,
                                     const place_state& place) {
  if (place.device == 0)
    return std::string{};
  std::vector<std::string> folders{fs::absolute(data).lexically_normal().string()};
  WEIR_TRY(const auto jobs, state.list<queue::queue_job>());
  for (const auto& job : jobs)
    if (job.value.settings.kind == "folder" && job.value.settings.source.starts_with('/'))
      folders.push_back(job.value.settings.source);
  for (const auto& folder : folders) {
    WEIR_TRY(const auto opened, env.vaults->open({.place = folder})); // as a vault, because a source can hang too
    if (const auto other = opened->probe(); other && other->device == place.device)
      return folder;
  }
  return std::string{};
}

result<created_vault> create_vault(const domain& env, const fs::path& data, const add_vault_request& request) {
  const auto state = env.look();
  WEIR_CHECK(check_new_vault(*state, request));
  const auto now = env.world.wall();
  vault record{request.name, request.place, {}, request.allows_plain, request.keeps_all, request.expect_every_s, now};
  record.seen = now;
  while (record.place.size() > 1 && record.place.ends_with('/'))
    record.place.pop_back();
  if (env.cluster && record.is_folder())
    return fail(errc::unsupported, "A cluster takes only S3 vaults, because any member may have to read and fill them.",
                record.place);
  if (request.endpoint.is_set() && record.is_folder())
    return fail(errc::invalid_argument, "Only an S3 vault has a URL, a region or credentials.", record.place);
  WEIR_TRY(const auto known, state->find<vault>(record.name));
  const bool stays = known && known->value.place == record.place;
  record.endpoint = stays ? changed_endpoint(known->value.endpoint, request.endpoint) : request.endpoint;
  record.reads_versions = stays && known->value.reads_versions;
  WEIR_TRY(const auto store, env.vaults->open(record));
  WEIR_TRY(const auto keys, current_keys(*env.archive));
  WEIR_TRY(const auto seeds, with_retired_keys(*state, keys));
  WEIR_CHECK(store->probe()); // the calls after it have no time limit
  if (record.is_folder())
    WEIR_CHECK(check_vault_folder(record.place));
  WEIR_TRY(const auto top, store->list({}));
  WEIR_TRY(record.id, find_existing_vault(*store, top, record, seeds));
  WEIR_TRY(const auto others, state->list<vault>());
  for (const auto& other : others)
    if (other.value.id == record.id && other.value.name != record.name)
      return fail(errc::already_exists,
                  "This is the vault " + other.value.name + ". If it has moved, add it under that name.", record.place);
  if (known) {
    const auto& v = known->value;
    const bool has_moved = record.id == v.id && (!stays || record.endpoint != v.endpoint);
    const bool starts_again =
        record.id.empty() && v.is_attached && v.problem.code == errc::corrupt && v.written.value == 0;
    if (!has_moved && !starts_again)
      return fail(errc::already_exists, "A vault has this name already.", record.name);
  }
  const auto protection = store->examine();
  if (record.id.empty() && !protection) // an existing vault is of use even if it can only be read
    return protection.error();
  if (record.id.empty()) {
    record.reads_versions = false;
    record.id = env.world.uuid();
    if (std::error_code code; record.is_folder() && (fs::create_directory(record.place, code), code))
      return os_error(code.value(), "The vault's folder could not be created", record.place);
    WEIR_CHECK(store->prepare());
    WEIR_CHECK(write_mark(*store, record.id, keys.catalog));
  }
  WEIR_TRY(const auto place, store->probe());
  WEIR_TRY(record.shares_disk, find_shared_disk(env, *state, data, place));
  record.allows_plain = record.allows_plain || (known && known->value.allows_plain);
  WEIR_TRY(auto warnings, warnings_for(env, *state, record));
  if (!protection)
    warnings.push_back(protection.error().message);
  return created_vault{std::move(record), std::move(warnings), known.has_value(), protection.value_or({})};
}

} // namespace weir::vaults
