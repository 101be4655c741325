#include "adapters/datasets/s3_vault.hpp"

#include "messages/types/ids.hpp"
#include "storage/vault/vault_layout.hpp"

#include <algorithm>
#include <array>
#include <mutex>
#include <utility>
#include <vector>

namespace weir::datasets {

namespace {

/// The codes of a server's refusals would mean damage to a vault's readers.
status as_refusal(const status& done) {
  constexpr std::array refusals{errc::forbidden, errc::io, errc::unsupported};
  if (done || !std::ranges::contains(refusals, done.error().code))
    return done;
  return fail(errc::protocol, done.error().message, done.error().value);
}

status read_version(s3_store& client, const std::string& name, const std::string& version, std::uint64_t offset,
                    std::span<std::uint8_t> out) {
  const list_entry range{.path = name, .offset = offset, .length = out.size()};
  const auto append = [&out](bytes_view data) {
    std::ranges::copy(data, out.begin());
    out = out.subspan(data.size());
    return status{};
  };
  auto done = as_refusal(client.read(range, version, append));
  if (done || done.error().code != errc::changed)
    return done;
  return fail(errc::corrupt, "The vault's file is truncated.", done.error().value);
}

bool lacks_versions(const status& listed) {
  return !listed && (listed.error().code == errc::unsupported || listed.error().code == errc::forbidden);
}

/// Tries what ransomware would, on a file of its own. Policies and locks have too many forms to be read instead.
class bucket_trial {
public:
  explicit bucket_trial(s3_store& client) : client_{client} {}

  result<std::string> run() {
    WEIR_CHECK(in_step("refuses a write", write()));
    const auto read = read_back();
    const auto overwritten = read ? write() : read;
    const auto removed = client_.remove(path_);
    WEIR_CHECK(in_step("does not return a range of what it was given", read));
    const auto found = describe(overwritten, removed);
    return found ? *found : "What the bucket protects against is not known. " + found.error().message;
  }

private:
  static constexpr const char* folder = "tmp";
  static constexpr std::size_t max_kept = 16;

  static status in_step(const std::string& what, const status& done) {
    if (done || done.error().code == errc::unreachable || done.error().code == errc::cancelled)
      return done;
    return fail(errc::precondition, "The bucket " + what + ". " + done.error().message, done.error().value);
  }

  status write() {
    return client_.upload(path_, [this](const auto& sink) { return sink(as_bytes(path_)); });
  }

  status read_back() {
    bytes range(path_.size() - 2);
    WEIR_CHECK(read_version(client_, path_, {}, 1, range));
    return as_text(range) == path_.substr(1, range.size()) ? status{} : fail(errc::corrupt, "The bytes differ.");
  }

  /// Only a denial shows a protection. Any other failure is an error.
  static result<bool> is_denied(const status& done) {
    return done || done.error().code == errc::forbidden ? result<bool>{!done} : done.error();
  }

  result<std::string> describe(const status& overwritten, const status& removed) {
    std::vector<object_version> kept;
    const auto listed = client_.list_versions(folder, name_, [&kept](object_version each) {
      if (kept.size() < max_kept)
        kept.push_back(std::move(each));
    });
    if (!listed && !lacks_versions(listed))
      return listed.error();
    if (std::ranges::any_of(kept, [](const auto& each) { return !each.is_latest && !each.is_delete_marker; }))
      return describe_versions(std::move(kept));
    WEIR_TRY(const bool keeps_files, is_denied(removed));
    WEIR_TRY(const bool keeps_bytes, is_denied(overwritten));
    std::string text =
        !keeps_files ? "This key can delete files, so the bucket does not protect the vault against ransomware."
        : keeps_bytes
            ? "This key can neither delete nor overwrite new files, which protects the vault against ransomware."
            : "This key can overwrite files, so the bucket does not protect the vault against ransomware.";
    text += keeps_files ? " No room is freed while it refuses deletions: " + removed.error().message
                        : " Deletions free room.";
    if (!listed && listed.error().code == errc::forbidden)
      text += " This key may not list versions. If the bucket keeps some, they take room, and another key can recover "
              "from them.";
    return text;
  }

  result<std::string> describe_versions(std::vector<object_version> kept) {
    std::ranges::stable_sort(kept, {}, &object_version::is_delete_marker); // a locked file stays hidden
    bool is_locked = false;
    for (auto each = kept.begin(); each != kept.end() && !is_locked; ++each) {
      WEIR_TRY(is_locked, is_denied(client_.remove(path_, each->id)));
    }
    std::string text =
        is_locked
            ? "The bucket keeps versions that this key cannot delete, which protects the vault against ransomware."
            : "The bucket keeps versions, but this key can delete them, so it protects the vault against accidents and "
              "not against ransomware.";
    if (const auto retention = is_locked ? client_.default_retention() : ""; !retention.empty())
      text +=
          " Each file is locked for " + retention + ", counted from when it is written."
          + (retention.ends_with("GOVERNANCE") ? " A key with the right to bypass that mode can still delete it." : "");
    return text + " Deletions free no room until a lifecycle rule expires the old versions.";
  }

  s3_store& client_;
  std::string name_ = "trial-" + make_uuid(), path_ = folder + ("/" + name_);
};

class s3_vault : public vaults::vault_store {
public:
  explicit s3_vault(s3_connector connect) : connect_{std::move(connect)} {}

  result<vaults::file_sizes> list(const std::string& folder) override {
    vaults::file_sizes found;
    const auto add = [&found](const remote_item& item) {
      if (!item.is_folder)
        found.emplace(item.name, item.size);
      return status{};
    };
    WEIR_CHECK(with_client([&](s3_store& client) { return client.list(folder, add); }));
    return found;
  }

  status read(const std::string& name, std::uint64_t offset, std::span<std::uint8_t> out) override {
    return with_client([&](s3_store& client) { return read_version(client, name, {}, offset, out); });
  }

  status write(const std::string& name, const vaults::file_producer& produce) override {
    return with_client([&](s3_store& client) { return client.upload(name, produce); });
  }

  status remove(const std::string& name) override {
    return with_client([&](s3_store& client) { return client.remove(name); });
  }

  status prepare() override { return {}; }

  result<std::string> examine() override {
    std::string found;
    WEIR_CHECK(with_client([&found](s3_store& client) -> status {
      WEIR_TRY(found, bucket_trial{client}.run());
      return {};
    }));
    return found;
  }

protected:
  status with_client(const std::function<status(s3_store&)>& work) {
    constexpr std::size_t max_idle = 32;
    std::unique_lock lock{mutex_};
    WEIR_TRY(const auto client, idle_.empty() ? connect_() : result<std::shared_ptr<s3_store>>{idle_.back()});
    std::erase(idle_, client);
    lock.unlock();
    client->no_answer = errc::unreachable;
    auto done = work(*client);
    lock.lock();
    if (idle_.size() < max_idle)
      idle_.push_back(client);
    return done;
  }

private:
  s3_connector connect_;
  std::mutex mutex_;
  std::vector<std::shared_ptr<s3_store>> idle_;
};

/// The versions of one file that differ, in the order in which they are tried.
struct file_history {
  std::vector<object_version> versions;
  std::size_t chosen = 0;

  const object_version& served() const { return versions[chosen]; }

  /// Takes the versions from the newest on. Of equal ones it keeps the newest, in the place of the oldest.
  void add_older(object_version next) {
    constexpr std::size_t max_versions = 16;
    const auto equal = std::ranges::find_if(versions, [&next](const object_version& each) {
      return !each.etag.empty() && each.etag == next.etag && each.size == next.size;
    });
    if (equal != versions.end()) {
      std::rotate(equal, equal + 1, versions.end());
      return;
    }
    if (versions.size() == max_versions) // the newest and the oldest ones stay
      versions.erase(versions.begin() + 1);
    versions.push_back(std::move(next));
  }
};

/// Weir never changes a piece or a part of the catalog, so the oldest version of each is served first. Only the mark is
/// replaced, when the place is filled again.
class versioned_s3_vault final : public s3_vault {
public:
  versioned_s3_vault(s3_connector connect, bool needs_versions)
      : s3_vault{std::move(connect)}, needs_versions_{needs_versions} {}

  result<vaults::file_sizes> list(const std::string& folder) override {
    WEIR_TRY(auto found, load(folder, {}));
    return has_versions_ ? std::move(found) : s3_vault::list(folder);
  }

  status read(const std::string& name, std::uint64_t offset, std::span<std::uint8_t> out) override {
    if (const auto slash = name.rfind('/'); !served(name))
      if (const auto loaded = load(slash == name.npos ? "" : name.substr(0, slash), name.substr(slash + 1)); !loaded)
        return as_refusal(loaded.error());
    const auto version = served(name);
    const auto id = version && !version->is_latest ? version->id : "";
    return with_client([&](s3_store& client) { return read_version(client, name, id, offset, out); });
  }

  bool is_earlier_version(const std::string& name) override {
    const auto version = served(name);
    return version && !version->is_latest;
  }

  std::optional<std::uint64_t> next_version(const std::string& name) override {
    const std::lock_guard lock{files_mutex_};
    const auto found = files_.find(name);
    if (found == files_.end())
      return std::nullopt;
    auto& file = found->second;
    file.chosen = (file.chosen + 1) % file.versions.size();
    return file.chosen == 0 ? std::nullopt : std::optional{file.served().size};
  }

private:
  std::optional<object_version> served(const std::string& name) {
    const std::lock_guard lock{files_mutex_};
    const auto found = files_.find(name);
    return found == files_.end() ? std::nullopt : std::optional{found->second.served()};
  }

  /// Lists the files of the folder that begin with `start`. Each keeps the version that was chosen.
  result<vaults::file_sizes> load(const std::string& folder, const std::string& start) {
    std::map<std::string, file_history> listed;
    const auto add = [&listed](object_version each) {
      if (!each.is_delete_marker) {
        auto& file = listed[each.name];
        file.add_older(std::move(each));
      }
    };
    const auto list_all = [&](s3_store& client) { return client.list_versions(folder, start, add); };
    const auto done = has_versions_ ? with_client(list_all) : status{};
    if (!done && (needs_versions_ || !lacks_versions(done)))
      return done.error();
    if (!done)
      has_versions_ = false;
    vaults::file_sizes sizes;
    const auto prefix = folder.empty() ? "" : folder + "/";
    const std::lock_guard lock{files_mutex_};
    for (auto& [name, file] : listed) {
      const auto path = prefix + name;
      if (path != vaults::mark_file)
        std::ranges::reverse(file.versions);
      if (const auto known = files_.find(path); known != files_.end() && known->second.chosen != 0) {
        const auto same = std::ranges::find(file.versions, known->second.served().id, &object_version::id);
        file.chosen = static_cast<std::size_t>(same - file.versions.begin()) % file.versions.size();
      }
      sizes.emplace(name, file.served().size);
      files_.insert_or_assign(path, std::move(file));
    }
    return sizes;
  }

  bool needs_versions_;
  std::atomic<bool> has_versions_ = true;
  std::mutex files_mutex_;
  std::map<std::string, file_history> files_;
};

} // namespace

std::shared_ptr<vaults::vault_store> open_s3_vault(s3_connector connect, vaults::earlier_versions versions) {
  if (versions == vaults::earlier_versions::ignored)
    return std::make_shared<s3_vault>(std::move(connect));
  return std::make_shared<versioned_s3_vault>(std::move(connect), versions == vaults::earlier_versions::required);
}

} // namespace weir::datasets
