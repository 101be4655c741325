#include "node/runtime/cluster/member_repair.hpp"

#include "actors/cluster/consensus/consensus.hpp"
#include "actors/model/cluster/context.hpp"
#include "adapters/raft/raft_log.hpp"
#include "messages/support/log.hpp"
#include "node/runtime/cluster/folder_origin.hpp"
#include "node/runtime/cluster/founding.hpp"
#include "node/runtime/cluster/joining.hpp"
#include "node/support/folder/folder_parts.hpp"
#include "storage/records/repair/repair.hpp"

#include <fstream>
#include <unistd.h>

namespace weir::cluster {

namespace {

constexpr std::chrono::milliseconds member_check_timeout{2'000};

error with_recovery_hint(const std::string& problem, const error& cause) {
  return fail(cause.code, problem + " " + cause.message
                              + " Start the other members, or run `weir cluster recover-majority` if they are lost.");
}

std::vector<std::string> read_null_separated(const char* path) {
  std::vector<std::string> words;
  std::ifstream in{path};
  for (std::string word; std::getline(in, word, '\0');)
    words.push_back(std::move(word));
  return words;
}

std::vector<char*> as_argument_list(std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1);
  std::ranges::transform(words, pointers.begin(), [](std::string& word) { return word.data(); });
  return pointers;
}

} // namespace

result<bool> repair_records(const data_folder& folder, member_file& file) {
  file.is_duplicate = false;
  if (!file.retired_by.empty() || file.is_removed)
    return stop_reason(file).error();
  std::error_code ignored;
  const auto mark = records::salvage_mark(folder.records());
  if (file.members.size() == 1 && file.members.front().id == file.self)
    WEIR_CHECK(remove_file(mark));
  const bool differs = !file.differs_from.empty() || std::filesystem::exists(mark, ignored);
  // A member whose records are gone still has its log, so it may copy them again.
  if (!differs && !file.needs_copy && has_record_files(folder.root()))
    return false;
  const auto copied = copy_records(folder, file, [&]() -> status {
    if (file.differs_from.empty())
      return {};
    // The log may hold the entries that made the difference.
    WEIR_CHECK(mark_folder_copied(folder.root()));
    return clear_raft_log(*records::make_synced_map(raft_folder(folder.root())));
  });
  if (!copied && differs)
    return with_recovery_hint("The records of this member differ from the cluster's, and must be copied again.",
                              copied.error());
  if (const auto present = check_member_records(folder.root()); !copied && !present && !file.needs_copy)
    return fail(copied.error().code, present.error().message + " " + copied.error().message, present.error().value);
  if (!copied)
    return copied.error();
  return true;
}

result<bytes> open_cluster_secret(const data_folder& folder, const filecoin::key_secret& given, member_file& file,
                                  const std::shared_ptr<records::record_store>& store, const filecoin::keystore& keys) {
  // The keystore is open, so the passphrase is right, and the key folder is not the one that sealed the secret.
  if (auto secret = unseal_cluster_secret(folder, given, file); secret || secret.error().code != errc::corrupt)
    return secret;
  WEIR_TRY(const auto members, store->snapshot()->list<member>(2));
  if (file.members.size() == 1 && members.size() == 1 && members.front().value.id == file.self) {
    spdlog::warn("cluster: the key folder was lost, and no other member has the keys; run `weir wallet restore`");
    WEIR_CHECK(replace_cluster_secret(folder, store, keys, given, file));
    return unseal_cluster_secret(folder, given, file);
  }
  spdlog::warn("cluster: the key folder was lost; fetching the keys from another member");
  auto secret = fetch_cluster_secret(folder, file);
  if (!secret)
    return with_recovery_hint("The key folder of this member was lost, and no other member has sent the keys.",
                              secret.error());
  WEIR_TRY(file.sealed_secret, seal_cluster_secret(folder, given, *secret));
  WEIR_CHECK(write_member_file(folder.root(), file));
  return secret;
}

void ask_member_check(peer_transport& transport, const member_id& peer, std::uint64_t session,
                      std::function<void(const std::function<void(member_file&)>&)> on_refusal,
                      std::function<void()> done) {
  auto answered = [peer, on_refusal = std::move(on_refusal),
                   done = std::move(done)](const result<std::string>& answer) {
    if (answer && *answer == member_check::retired)
      on_refusal([&](member_file& file) { file.retired_by = peer; });
    else if (answer && *answer == member_check::duplicate)
      on_refusal([](member_file& file) { file.is_duplicate = true; });
    else if (answer && *answer == member_check::removed)
      on_refusal([](member_file& file) { file.is_removed = true; });
    if (done)
      done();
  };
  transport.call(peer, member_check::method, std::to_string(session), member_check_timeout, std::move(answered));
}

status stop_reason(const member_file& file) {
  if (!file.retired_by.empty())
    return fail(errc::precondition,
                "The cluster was recovered without this member, which must not run again. Join with a new folder.",
                file.retired_by);
  if (file.is_removed)
    return fail(errc::precondition, removed_member_text, file.self);
  if (file.is_duplicate)
    return fail(errc::data_in_use,
                "Another process is running as this member, from a copy of its folder. Stop one of them. To add a "
                "member, join with a new folder.",
                file.self);
  if (!file.differs_from.empty())
    return fail(errc::corrupt, "The records of this member differ from the cluster's. Start it again: it then copies "
                               "their records.");
  if (file.needs_copy)
    return fail(errc::compacted, "This member fell behind the journal that the others keep. Start it again: it then "
                                 "copies their records.");
  return {};
}

/// The kernel's copy of the environment still has the passphrase, which the start has unset.
void restart_process() {
  auto arguments = read_null_separated("/proc/self/cmdline"), environment = read_null_separated("/proc/self/environ");
  std::error_code ignored;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", ignored);
  ::execve(program.c_str(), as_argument_list(arguments).data(), as_argument_list(environment).data());
}

} // namespace weir::cluster
