#include "storage/kubo/repository.hpp"

#include "storage/blocks/flatfs.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/block_io.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "storage/records/leveldb/database_folder.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <charconv>

#include <fcntl.h>

namespace weir::kubo {

namespace repository_reading {

namespace fs = std::filesystem;

/// Since this version, blocks are named by their multihash.
constexpr int min_version = 12;
constexpr const char *pin_prefix = "/pins/pin/", *files_root_key = "/local/filesroot";
constexpr const char* empty_folder = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn";

/// A running Kubo holds a POSIX write lock on repo.lock.
status check_not_running(const fs::path& folder) {
  const auto file = open_descriptor(folder / "repo.lock", O_RDONLY);
  if (!file)
    return file.error().code == errc::not_found ? status{} : file.error();
  struct flock holder {};
  holder.l_type = F_RDLCK;
  if (::fcntl(file->get(), F_GETLK, &holder) == 0 && holder.l_type != F_UNLCK)
    return fail(errc::data_in_use, "Kubo is using this repository. Stop it with `ipfs shutdown`.", folder.string());
  return {};
}

status each_file_in(const fs::path& folder, const std::function<status(const fs::directory_entry&)>& visit) {
  std::error_code problem;
  for (fs::directory_iterator at{folder, problem}, end; !problem && at != end; at.increment(problem))
    if (!at->path().filename().string().starts_with('.'))
      WEIR_CHECK(visit(*at));
  return problem ? status{os_error(problem.value(), "The folder cannot be read", folder)} : status{};
}

result<bytes> read_block(const cid& id, const fs::path& file) {
  WEIR_TRY(const auto content, read_small_file(file, max_block_size));
  WEIR_CHECK(verify_block(id, as_bytes(content)));
  return to_bytes(as_bytes(content));
}

error datastore_error(const leveldb::Status& problem) {
  return fail(errc::corrupt, "Kubo's datastore cannot be read: " + problem.ToString());
}

} // namespace repository_reading

result<stored_pin> decode_pin(bytes_view record) {
  auto invalid = fail(errc::malformed, "The record of a pin in Kubo's datastore is damaged.");
  const auto pin = record.size() > repository::max_pin_size ? invalid : ipld::decode_lenient_cbor(record);
  if (!pin)
    return invalid;
  const ipld::value absent;
  const auto member = [&](std::string_view key) { return &(pin->find(key) != nullptr ? *pin->find(key) : absent).is; };
  const auto* root = std::get_if<bytes>(member("cid"));
  const auto* mode = std::get_if<ipld::integer>(member("mode")); // 0 is recursive, and 1 direct
  const auto* name = std::get_if<std::string>(member("name"));
  const auto id = root != nullptr ? cid::from_bytes(*root) : invalid;
  if (!id || mode == nullptr || mode->negative || mode->magnitude > 1)
    return invalid;
  return stored_pin{*id, mode->magnitude == 0, name != nullptr ? *name : ""};
}

result<repository> repository::open(const std::filesystem::path& folder) {
  using namespace repository_reading;
  std::error_code problem;
  const auto text = read_small_file(folder / "version", 64);
  if (!text && text.error().code != errc::not_found)
    return text.error();
  if (!text || !fs::exists(folder / "config", problem))
    return fail(errc::not_found, "This folder is not a Kubo repository, such as ~/.ipfs.", folder.string());
  int version = 0;
  std::from_chars(text->data(), text->data() + text->size(), version);
  if (version < min_version)
    return fail(errc::unsupported, "The repository is too old. Run `ipfs repo migrate` first.", std::to_string(version),
                "version " + std::to_string(min_version));
  if (!fs::exists(folder / "blocks/SHARDING", problem) || !fs::exists(folder / "datastore/CURRENT", problem))
    return fail(errc::unsupported,
                "Only a repository with flatfs and LevelDB, Kubo's default, can be read. Use `ipfs dag export` and "
                "`weir dag import` instead.",
                folder.string());
  WEIR_CHECK(check_not_running(folder));
  return repository{folder};
}

status repository::each_block(const std::function<status(const cid&, const result<bytes>&)>& visit) const {
  using namespace repository_reading;
  const auto visit_file = [&](const fs::directory_entry& file) -> status {
    const auto multihash = flatfs_multihash(file.path().filename().string());
    if (!multihash)
      return {};
    bytes name{1, static_cast<std::uint8_t>(codec::raw)};
    name.insert(name.end(), multihash->begin(), multihash->end());
    const auto id = cid::from_bytes(name);
    if (!id)
      return visit({}, fail(errc::malformed, "The name of the file is not a multihash.", file.path().string()));
    return visit(*id, read_block(*id, file.path()));
  };
  return each_file_in(folder_ / "blocks", [&](const fs::directory_entry& shard) {
    std::error_code problem;
    return shard.is_directory(problem) ? each_file_in(shard.path(), visit_file) : status{};
  });
}

status repository::each_pin(const std::string& files_name,
                            const std::function<status(const result<stored_pin>&)>& visit) const {
  using namespace repository_reading;
  WEIR_CHECK(check_not_running(folder_));
  records::database_folder files{folder_ / "datastore", records::log_use::lazy};
  std::unique_ptr<leveldb::DB> datastore;
  if (const auto outcome = files.open_foreign(datastore); !outcome.ok())
    return datastore_error(outcome);
  leveldb::ReadOptions checked;
  checked.verify_checksums = true;
  const std::unique_ptr<leveldb::Iterator> at{datastore->NewIterator(checked)};
  for (at->Seek(pin_prefix); records::is_on_row(*at) && at->key().starts_with(pin_prefix); at->Next())
    WEIR_CHECK(visit(decode_pin(as_bytes({at->value().data(), at->value().size()}))));
  std::string value;
  const auto found = at->status().ok() ? datastore->Get(checked, files_root_key, &value) : at->status();
  if (!found.ok())
    return found.IsNotFound() ? status{} : datastore_error(found);
  const auto root = cid::from_bytes(as_bytes(value));
  if (!root)
    return visit(root.error());
  const bool is_empty = std::ranges::equal(root->multihash(), cid::parse(empty_folder)->multihash());
  return is_empty ? status{} : visit(stored_pin{*root, true, files_name});
}

result<std::vector<stored_key>> repository::keys() const {
  using namespace repository_reading;
  std::vector<stored_key> found;
  const auto listed = each_file_in(folder_ / "keystore", [&](const fs::directory_entry& file) {
    const auto name = file.path().filename().string();
    if (name.starts_with("key_"))
      if (const auto label = base_decode(multibase::base32, name.substr(4)))
        found.push_back({std::string{as_text(*label)}, read_small_file(file.path(), max_key_size)});
    return status{};
  });
  if (!listed && listed.error().code != errc::not_found)
    return listed.error();
  std::ranges::sort(found, {}, &stored_key::label);
  return found;
}

} // namespace weir::kubo
