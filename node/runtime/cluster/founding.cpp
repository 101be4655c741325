#include "node/runtime/cluster/founding.hpp"

#include "actors/cluster/consensus/copy_target.hpp"
#include "actors/cluster/consensus/state_machine.hpp"
#include "adapters/libp2p/core/keys.hpp"
#include "adapters/raft/raft_log.hpp"
#include "node/runtime/cluster/joining.hpp"
#include "node/runtime/cluster/shared_keys.hpp"
#include "node/runtime/startup/first_start.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/records/repair/repair.hpp"
#include "storage/support/checksum.hpp"

#include <fcntl.h>

namespace weir::cluster {

namespace {

/// An export is this line and then frames: a header, the pages of the base, the pages of the journal.
/// A frame is its size and its CRC-32C, each in eight hexadecimal digits, and its bytes.
constexpr std::string_view export_magic = "weir cluster export 1\n";
constexpr std::size_t max_export_frame = 64U << 20U;

struct export_header {
  static constexpr std::uint32_t version = 1;
  bytes cluster_secret;
  std::string network; ///< the folder's file of that name
  revision head;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("clusterSecret", s.cluster_secret);
    v("network", s.network);
    v("head", s.head);
  }
};

std::string frame_head(std::string_view frame) {
  std::array<char, 17> text{};
  std::snprintf(text.data(), text.size(), "%08x%08x", static_cast<unsigned>(frame.size()), crc32c(as_bytes(frame)));
  return text.data();
}

class export_reader {
public:
  explicit export_reader(std::filesystem::path path) : path_{std::move(path)} {}

  status open() {
    WEIR_TRY(file_, open_descriptor(path_, O_RDONLY));
    if (read(export_magic.size()).value_or({}) != export_magic)
      return fail(errc::malformed, "The file was not written by `weir cluster export`.", path_.string());
    return {};
  }

  template <class Frame>
  result<Frame> next() {
    WEIR_TRY(const auto head, read(16));
    const auto size = std::strtoull(head.substr(0, 8).c_str(), nullptr, 16);
    WEIR_TRY(const auto frame, size > max_export_frame ? damaged() : read(size));
    return head == frame_head(frame) ? records::decode<Frame>(frame) : damaged();
  }

private:
  error damaged() const { return fail(errc::corrupt, "The export is damaged or incomplete.", path_.string()); }

  result<std::string> read(std::size_t size) {
    bytes data(size);
    WEIR_TRY(const auto got, read_at(file_.get(), data, offset_, path_));
    if (got != size)
      return damaged();
    offset_ += size;
    return std::string{as_text(data)};
  }

  std::filesystem::path path_;
  file_descriptor file_;
  std::uint64_t offset_ = 0;
};

result<member_file> require_member_file(const data_folder& folder) {
  WEIR_TRY(auto file, read_member_file(folder.root()));
  if (!file || file->needs_copy)
    return fail(errc::precondition, "The data folder does not hold the state of a cluster.", folder.root().string());
  return *std::move(file);
}

/// A backup that was restored on a new disk has no member file. The new one has no secret, so the next start makes
/// another, as it does after the loss of the key folder.
result<member_file> member_file_for_recovery(const data_folder& folder) {
  WEIR_TRY(const auto file, read_member_file(folder.root()));
  if (std::error_code ignored; file || !std::filesystem::exists(folder.records(), ignored))
    return require_member_file(folder);
  WEIR_TRY(const auto store, records::record_store::open(folder.records()));
  WEIR_TRY(const auto members, store->snapshot()->list<member>(1));
  if (members.empty())
    return require_member_file(folder);
  WEIR_CHECK(make_folder(folder.root() / "cluster", 0700));
  WEIR_TRY(const auto identity, libp2p::identity::load_or_create(folder.root() / "swarm.key"));
  return member_file{.self = identity.id().text()};
}

/// Commits `t` with the removal of all other members, and starts a new log after it.
result<founding_report> become_only_member(const data_folder& folder, records::record_store& store, member_file& file,
                                           member own, records::transaction_builder t) {
  founding_report report{own.id, {}, {}, {}};
  const auto newest = store.snapshot();
  WEIR_TRY(const auto members, newest->list<member>());
  for (const auto& m : members)
    if (m.value.id != own.id) {
      t.erase(m.value).say(event_kind::member_removed, m.value.id, {}, {records::fact("name", m.value.name)});
      WEIR_CHECK(credentials::end_token_of_member(*newest, m.value.id, t));
      report.removed.push_back(m.value);
    }
  WEIR_CHECK(newest->each<member_invitation>([&](const records::stored<member_invitation>& i) { t.erase(i.value); }));
  if (own.joined.value == 0) {
    own.joined = wall_clock();
    t.say(event_kind::member_joined, own.id, {}, {records::fact("name", own.name)});
  }
  own.draining = false;
  t.put(own).put(cluster_level{supported_feature_level});
  WEIR_TRY(const auto position, newest->find<log_position>(log_position::key));
  // A backup has no journal entry.
  WEIR_TRY(const auto last, store.read_log(revision{std::max(store.head(), store.oldest()).value - 1}, {1, 1}));
  WEIR_TRY(const auto done, store.commit(t.take(), std::max(wall_clock(), last.empty() ? unix_ms{} : last[0]->time)));
  report.head = done->rev;
  WEIR_TRY(report.of_operator, credentials::list_operator_credentials(*store.snapshot(), wall_clock()));
  WEIR_CHECK(make_folder(folder.root() / "cluster", 0700));
  WEIR_CHECK(reset_raft_log(*records::make_synced_map(raft_folder(folder.root())), own.id,
                            {(position ? position->value.index : 0) + 1, report.head}));
  WEIR_CHECK(remove_file(records::salvage_mark(folder.records())));
  if (read_copy_target(folder.records()).value_or({}).value != 0)
    WEIR_CHECK(write_copy_target(folder.records(), {}));
  // The records of a backup may lack members that the file knows, and the file those that a copy has brought.
  for (const auto* former : {&file.members, &report.removed})
    for (const auto& m : *former)
      if (m.id != own.id && std::ranges::count(file.retired, m.id) == 0)
        file.retired.push_back(m.id);
  file.retired_by.clear();
  file.is_removed = false;
  file.differs_from.clear();
  file.self = own.id;
  file.members = {std::move(own)};
  WEIR_CHECK(write_member_file(folder.root(), file));
  return report;
}

records::transaction_builder pause_payments(const char* reason) {
  records::transaction_builder t;
  t.put(payment_pause{reason, wall_clock()});
  t.say(event_kind::payments_paused, "cluster", {}, {records::fact("reason", reason)});
  return t;
}

/// An acknowledged write may be in this member's log without the news that it was committed.
/// Returns `founding_report::lost_until`.
result<revision> apply_whole_log(const data_folder& folder, const std::shared_ptr<records::record_store>& store) {
  WEIR_TRY(auto log, read_raft_log(*records::make_synced_map(raft_folder(folder.root()))));
  WEIR_TRY(const auto copy_target, read_copy_target(folder.records()));
  if (const auto needed = std::max(log.snapshot.head, copy_target); store->head() < needed)
    return needed;
  // An interrupted recovery has committed its own transaction, and had applied the log before that.
  const auto report = state_machine{store, 1}.apply({log.snapshot, std::move(log.entries)});
  return report.problem ? result<revision>{*report.problem} : revision{};
}

status import_records(export_reader& source, const std::filesystem::path& into, revision head) {
  WEIR_CHECK(
      records::install_base(into, [&](const records::copy_request&) { return source.next<records::copy_page>(); }));
  WEIR_TRY(const auto store, records::record_store::open(into));
  while (store->head() < head) {
    WEIR_TRY(const auto page, source.next<records::copy_page>());
    WEIR_CHECK(records::replay_journal(*store, page));
  }
  return {};
}

} // namespace

result<member_file> create_cluster(const data_folder& folder, const std::shared_ptr<records::record_store>& store,
                                   const filecoin::keystore& keys, const filecoin::key_secret& given, member own,
                                   const policy_values& policy) {
  filecoin::secret_bytes<32> secret;
  fill_random(secret.data);
  member_file file;
  WEIR_TRY(file.sealed_secret, seal_cluster_secret(folder, given, secret.view()));
  records::transaction_builder t;
  t.put(cluster_identity{make_uuid(), wall_clock()}).put(policy_record{policy_record::cluster_key, policy});
  WEIR_CHECK(shared_keys(secret.view(), keys, folder.root(), store).share_all(t));
  WEIR_CHECK(become_only_member(folder, *store, file, std::move(own), std::move(t)));
  return file;
}

result<founding_report> recover_cluster(const data_folder& folder) {
  WEIR_CHECK(check_cluster_support());
  WEIR_TRY(auto file, member_file_for_recovery(folder));
  WEIR_TRY(const std::shared_ptr<records::record_store> store, records::record_store::open(folder.records()));
  WEIR_TRY(const auto lost_until, apply_whole_log(folder, store));
  if (const bool is_backup = store->head() < store->oldest();
      lost_until.value != 0 && !is_backup && file.members.size() > 1)
    return fail(errc::precondition, "This member was still copying the records. Recover from another member, or use "
                                    "`weir cluster export` and `weir cluster import` if there is none.");
  WEIR_TRY(const auto stored, store->snapshot()->find<member>(file.self));
  auto own = stored ? stored->value : member{};
  own.id = file.self;
  if (!stored)
    own.name = default_member_name(folder);
  WEIR_TRY(auto report, become_only_member(folder, *store, file, std::move(own), pause_payments("recovery")));
  report.lost_until = lost_until;
  return report;
}

status replace_cluster_secret(const data_folder& folder, const std::shared_ptr<records::record_store>& store,
                              const filecoin::keystore& keys, const filecoin::key_secret& given, member_file& file) {
  WEIR_CHECK(apply_whole_log(folder, store));
  filecoin::secret_bytes<32> secret;
  fill_random(secret.data);
  WEIR_TRY(file.sealed_secret, seal_cluster_secret(folder, given, secret.view()));
  records::transaction_builder t;
  WEIR_CHECK(store->snapshot()->each<shared_key>([&](const records::stored<shared_key>& key) { t.erase(key.value); }));
  WEIR_CHECK(shared_keys(secret.view(), keys, folder.root(), store).share_all(t));
  WEIR_TRY(const auto own, store->snapshot()->get<member>(file.self));
  WEIR_CHECK(become_only_member(folder, *store, file, own.value, std::move(t)));
  return {};
}

result<revision> export_cluster(const data_folder& folder, const filecoin::key_secret& given,
                                const std::filesystem::path& file) {
  WEIR_TRY(const auto own, require_member_file(folder));
  WEIR_TRY(const auto store, records::record_store::open(folder.records()));
  export_header header{{}, read_small_file(folder.root() / "network").value_or({}), store->head()};
  WEIR_TRY(header.cluster_secret, unseal_cluster_secret(folder, given, own));
  if (std::error_code ignored; std::filesystem::exists(file, ignored))
    return fail(errc::already_exists, "The file exists. Choose another name.", file.string());
  WEIR_TRY(const auto out, open_descriptor(file, O_WRONLY | O_CREAT | O_EXCL, 0600));
  auto write = [&](const std::string& frame) {
    return write_all(out.get(), as_bytes(frame_head(frame) + frame), file);
  };
  auto read = [&](const records::copy_request& request) { return records::read_copy_page(*store, request); };
  auto write_everything = [&]() -> status {
    WEIR_CHECK(write_all(out.get(), as_bytes(export_magic), file));
    WEIR_CHECK(write(records::encode(header)));
    WEIR_CHECK(
        records::each_base_page(read, [&](const records::copy_page& page) { return write(records::encode(page)); }));
    for (auto at = store->oldest(); at < header.head;) {
      WEIR_TRY(const auto page, read({false, at, 0, {}}));
      if (page.journal.empty())
        return fail(errc::corrupt, "The journal ends early. Run `weir store check`.");
      WEIR_CHECK(write(records::encode(page)));
      at.value += page.journal.size();
    }
    return sync_file(out.get(), file);
  };
  if (const auto written = write_everything(); !written) {
    (void)remove_file(file); // an import would refuse it anyway
    return written.error();
  }
  return header.head;
}

result<founding_report> import_cluster(data_folder& folder, const filecoin::key_secret& given,
                                       const std::filesystem::path& file) {
  WEIR_CHECK(check_cluster_support());
  WEIR_CHECK(check_folder_is_new(folder));
  export_reader source{file};
  WEIR_CHECK(source.open());
  WEIR_TRY(const auto header, source.next<export_header>());
  const auto fresh = folder.root() / "cluster" / "records.new";
  std::error_code ignored;
  std::filesystem::remove_all(fresh.parent_path(), ignored);
  WEIR_CHECK(make_folder(fresh.parent_path(), 0700));
  WEIR_CHECK(import_records(source, fresh, header.head));
  if (!header.network.empty())
    WEIR_CHECK(write_file_durably(folder.root() / "network", as_bytes(header.network)));
  WEIR_TRY(const auto identity, libp2p::identity::load_or_create(folder.root() / "swarm.key"));
  member own;
  own.id = identity.id().text();
  own.name = default_member_name(folder);
  member_file membership;
  WEIR_TRY(membership.sealed_secret, seal_cluster_secret(folder, given, header.cluster_secret));
  WEIR_TRY(auto store, records::record_store::open(fresh));
  WEIR_TRY(auto report, become_only_member(folder, *store, membership, std::move(own), pause_payments("import")));
  store.reset();
  WEIR_CHECK(rename_file(fresh, folder.records())); // last, so that the folder counts as new until then
  WEIR_CHECK(sync_folder(folder.root()));
  return report;
}

} // namespace weir::cluster
