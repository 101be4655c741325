#include "node/runtime/recovery/node_recovery.hpp"

#include "node/runtime/dataset_backends.hpp"
#include "node/runtime/startup/recovery_folder.hpp"
#include "storage/filecoin/keystore.hpp"
#include "storage/records/store.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/data_folder.hpp"
#include "storage/support/folder_checks.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

namespace fs = std::filesystem;

status remove_recovery_tree(const fs::path& path) {
  std::error_code code;
  fs::remove_all(path, code);
  return code ? status{os_error(code.value(), "The folder could not be removed", path)} : status{};
}

/// A node fills `blocks` when it starts, so a folder without that has been used by nothing but a recovery.
status check_recovery_target(const data_folder& folder) {
  auto used = fail(errc::already_exists,
                   "The data folder is that of a node. Recover into a new folder, or rehearse with --dry-run.",
                   folder.root().string());
  if (!is_blank_folder(folder.blocks()) || !is_blank_folder(folder.pieces()) || !is_blank_folder(folder.devnet()))
    return used;
  if (!check_not_interrupted(folder.root()) || (is_blank_folder(folder.records()) && is_blank_folder(folder.keys())))
    return {};
  if (is_blank_folder(folder.records()))
    return used;
  WEIR_TRY(const auto store, records::record_store::open(folder.records()));
  if (store->head() < store->oldest() || store->head().value == 0)
    return used;
  WEIR_TRY(const auto last, store->read_log(revision{store->head().value - 1}, {1, 1}));
  const bool is_recovery =
      !last.empty() && std::ranges::count(last[0]->events, event_kind::node_recovered, &event::kind) > 0;
  return is_recovery ? status{} : status{used};
}

status install_seed_keys(const data_folder& folder, const recovery_request& request, std::uint32_t count) {
  WEIR_CHECK(remove_recovery_tree(folder.keys()));
  WEIR_CHECK(remove_file(folder.keys().string() + ".key"));
  WEIR_TRY(auto keys, filecoin::keystore::open(folder.keys(), request.passphrase));
  WEIR_TRY(const auto seed, keys.take_over(request.words.words, count));
  WEIR_TRY(const auto line, filecoin::key_line::of(request.words.words));
  for (std::uint32_t index = 0; index < count; ++index) {
    WEIR_TRY(const auto key, line.at(index));
    WEIR_CHECK(keys.add(key, filecoin::key_origin{seed.id, index}));
  }
  return {};
}

status install_rebuilt_folders(const fs::path& data) {
  const auto work = work_folder(data);
  for (const auto* name : rebuilt_folders) {
    WEIR_CHECK(remove_recovery_tree(data / name));
    if (std::error_code ignored; fs::exists(work / name, ignored))
      WEIR_CHECK(rename_file(work / name, data / name));
  }
  WEIR_CHECK(sync_folder(data));
  crash_point("recover.installed");
  WEIR_CHECK(remove_recovery_tree(work));
  return sync_folder(data);
}

/// With a `folder`, it also records the network there.
result<rebuilt_node> rebuild_in(const recovery_request& request, const fs::path& work, data_folder* folder) {
  std::unique_ptr<remote_sources> outside;
  if (!request.node.chain.empty()) {
    WEIR_TRY(outside, remote_sources::open(request.node, request.listing, work, request.progress));
  }
  auto from = outside ? outside->get() : sources_without_chain(request.progress);
  for (const auto& place : request.vaults) {
    WEIR_TRY(auto store, open_vault(request.node, place));
    from.vaults.push_back({place, std::move(store), shared_s3_endpoint(request.node)});
  }
  WEIR_TRY(auto rebuilt, rebuild(request.words.words, from, request.options, work));
  if (const auto network = outside ? from.network : rebuilt.found.network; folder != nullptr && !network.empty())
    WEIR_CHECK(folder->belong_to(network, outside ? outside->genesis() : cid{}));
  return rebuilt;
}

result<adopted_deals> adopt_into_folder(const recovery_request& request, data_folder& folder, const fs::path& scratch) {
  WEIR_TRY(const auto outside, remote_sources::open(request.node, request.listing, scratch, request.progress));
  if (!folder.network().empty())
    WEIR_CHECK(folder.belong_to(outside->get().network, outside->genesis()));
  WEIR_TRY(const auto store, records::record_store::open(folder.records()));
  return adopt_deals_of_wallets(outside->get(), *store);
}

} // namespace

result<report> recover_node(const recovery_request& request) {
  WEIR_CHECK(filecoin::key_line::of(request.words.words));
  WEIR_TRY(auto folder, data_folder::open(request.node.data));
  WEIR_CHECK(check_recovery_target(folder));
  const auto work = work_folder(folder.root());
  const bool was_complete = check_not_interrupted(folder.root()).ok();
  WEIR_CHECK(make_folder(work, 0700));
  WEIR_CHECK(remove_file(work / "landmark")); // of an earlier attempt, perhaps with another chain
  auto rebuilt = rebuild_in(request, work, &folder);
  if (!rebuilt) {
    if (was_complete)
      (void)remove_recovery_tree(work);
    return rebuilt.error();
  }
  WEIR_CHECK(install_seed_keys(folder, request, rebuilt->keys));
  crash_point("recover.keys_written");
  WEIR_CHECK(install_rebuilt_folders(folder.root()));
  return std::move(rebuilt->found);
}

result<report> rehearse_recovery(const recovery_request& request, const fs::path& scratch) {
  WEIR_CHECK(filecoin::key_line::of(request.words.words));
  WEIR_TRY(auto rebuilt, rebuild_in(request, scratch, nullptr));
  return std::move(rebuilt.found);
}

result<adopted_deals> adopt_later_deals(const recovery_request& request) {
  WEIR_TRY(auto folder, data_folder::open(request.node.data));
  const auto scratch = folder.root() / "adopting"; // a wrong chain must not leave its checkpoint in the data folder
  WEIR_CHECK(remove_recovery_tree(scratch));
  WEIR_CHECK(make_folder(scratch, 0700));
  auto adopted = adopt_into_folder(request, folder, scratch);
  (void)remove_recovery_tree(scratch);
  return adopted;
}

} // namespace weir::recovery
