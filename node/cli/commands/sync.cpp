// sync: uploads the files of a folder that a collection does not have yet.
#include "adapters/json/build.hpp"
#include "messages/types/text.hpp"
#include "node/cli/commands/add_tree.hpp"
#include "node/cli/commands/api_command.hpp"
#include "node/cli/commands/collections.hpp"
#include "node/cli/commands/encryption.hpp"
#include "node/cli/commands/file_sender.hpp"
#include "node/cli/commands/path_filter.hpp"
#include "storage/hash/md5.hpp"
#include "storage/unixfs/file_importer.hpp"

#include <filesystem>
#include <ostream>
#include <unordered_map>

namespace weir::cli::folder_sync {

constexpr std::uint64_t mebibyte = 1 << 20;
constexpr std::uint64_t min_part_size = 8 * mebibyte;
constexpr std::uint64_t max_parts = 10'000;
constexpr std::size_t requests_at_once = 4;

struct remote_file {
  std::uint64_t size = 0;
  std::string mtime, cid;
  bool is_lost = false;
};

struct planned_file {
  found_file local;
  std::string path, mtime;
};

struct sync_plan {
  std::vector<planned_file> files;
  std::uint64_t bytes = 0, unchanged = 0, links = 0;
  std::vector<error> failures; ///< the value of each is the path that cannot be stored
};

error failure_of(const found_file& f, const error& why) {
  return fail(why.code, why.message.empty() ? std::string{info(why.code).title} : why.message, printable(f.disk_path));
}

/// Whether every other file would fail in the same way.
bool ends_sync(errc code) {
  return code == errc::unreachable || code == errc::protocol || code == errc::timeout || code == errc::no_quorum
         || code == errc::unauthenticated || code == errc::forbidden || code == errc::cancelled
         || code == errc::shutting_down;
}

/// A missing permission concerns only this file, unlike a refusal by the node.
result<steady_file> open_local(const found_file& f) {
  auto file = open_found(f);
  if (!file && file.error().code == errc::forbidden)
    file.error().code = errc::io;
  return file;
}

class discarding_sink : public block_sink {
  status write(const cid&, bytes_view) override { return {}; }
};

std::string mtime_of(const found_file& f) {
  struct stat about {};
  if (::stat(f.disk_path.c_str(), &about) != 0)
    return {};
  return std::to_string(about.st_mtim.tv_sec) + "." + std::to_string(1'000'000'000 + about.st_mtim.tv_nsec).substr(1);
}

result<bytes> read_next(steady_file& file, std::uint64_t max) {
  bytes data(std::min(max, file.size() - file.position()));
  for (std::span rest{data}; !rest.empty();) {
    WEIR_TRY(const auto got, file.read(rest));
    rest = rest.subspan(got);
  }
  return data;
}

result<std::string> cid_of_file(const found_file& f) {
  WEIR_TRY(auto file, open_found(f));
  discarding_sink sink;
  unixfs::file_importer importer{sink};
  while (file.position() < file.size()) {
    WEIR_TRY(const auto data, read_next(file, 16 * mebibyte));
    WEIR_CHECK(importer.write(data));
  }
  WEIR_TRY(const auto made, importer.finish());
  return made.id.text();
}

/// A file of the same size counts as unchanged if its modification time is the recorded one, or else its CID.
result<bool> is_unchanged_file(const planned_file& f, const remote_file& remote, bool trust_mtime) {
  if (remote.size != f.local.size || remote.size == 0 || (trust_mtime && !f.mtime.empty() && remote.mtime == f.mtime))
    return remote.size == f.local.size;
  WEIR_TRY(const auto local_cid, cid_of_file(f.local));
  return local_cid == remote.cid;
}

/// `route` is empty for a collection that does not exist yet.
result<sync_plan> make_plan(context& c, const std::string& route, const ignore_rules& excluded) {
  auto folder = c.given().get("to");
  folder += folder.empty() || folder.ends_with('/') ? "" : "/";
  std::unordered_map<std::string, remote_file> remote;
  auto remember = [&](const json::value& entry) {
    remote[entry["path"].text] = {entry["size"].u64().value_or(0), entry["metadata"]["x-amz-meta-mtime"].text,
                                  entry["cid"].text, entry["verdict"].text == "lost"};
    return true;
  };
  if (!route.empty())
    WEIR_CHECK(c.node().each(route + "/entries", {{"path", folder}, {"recursive", "1"}}, remember));
  sync_plan plan;
  auto consider = [&](const found_file& f) -> status {
    if (f.type == found_file::kind::link) {
      ++plan.links;
      c.note("skipped " + printable(f.disk_path) + ": a collection holds only regular files");
    }
    if (f.unsized)
      plan.failures.push_back(failure_of(f, fail(errc::unsupported, "The file does not report its real size.")));
    if (f.type == found_file::kind::link || f.unsized || f.path.empty())
      return {};
    planned_file file{f, folder + f.path + (f.type == found_file::kind::empty_folder ? "/" : ""), mtime_of(f)};
    const auto known = remote.find(file.path);
    const auto same = known == remote.end() || known->second.is_lost
                          ? false
                          : is_unchanged_file(file, known->second, !c.given().has("checksum"));
    if (!same.ok()) {
      plan.failures.push_back(failure_of(f, same.error()));
    } else if (*same) {
      ++plan.unchanged;
    } else {
      plan.bytes += f.size;
      plan.files.push_back(std::move(file));
    }
    return {};
  };
  path_filter filter{excluded, c.argument(0)};
  WEIR_CHECK(walk_tree(
      c.argument(0), consider, [&plan](const error& e) { plan.failures.push_back(e); },
      std::bind_front(&path_filter::skip, &filter)));
  filter.report(c);
  return plan;
}

class sync_sender {
public:
  sync_sender(client& node, std::string route, progress& bar) : node_{node}, route_{std::move(route)}, bar_{bar} {}

  /// Continues after a file that fails, unless the error `ends_sync`.
  status send(const std::vector<planned_file>& files) {
    crew workers{node_, requests_at_once};
    for (const auto& f : files) {
      if (!outcome())
        break;
      if (f.local.size <= min_part_size)
        workers.add([this, &f](client& node) { record(f, send_whole(node, f)); });
      else
        record(f, send_in_parts(f));
    }
    workers.finish();
    return outcome();
  }
  std::uint64_t sent_bytes() const { return sent_; }
  const std::vector<error>& failures() const { return failures_; }

private:
  /// The file is read first, so that one that changes meanwhile is not stored.
  status send_whole(client& node, const planned_file& f) {
    bytes data;
    if (f.local.type == found_file::kind::file) {
      WEIR_TRY(auto file, open_local(f.local));
      WEIR_TRY(data, read_next(file, file.size()));
      WEIR_CHECK(file.unchanged());
    }
    return put(node, route_ + "/data" + query_text({{"path", f.path}, {"mtime", f.mtime}, {"overwrite", "1"}}), data);
  }

  /// The id of an earlier upload of this version of the file, or of a new one.
  result<std::string> find_upload(const planned_file& f) {
    std::string id;
    WEIR_CHECK(node_.each(route_ + "/uploads", {{"prefix", f.path}}, [&](const json::value& upload) {
      if (upload["path"].text == f.path && upload["metadata"]["x-amz-meta-mtime"].text == f.mtime)
        id = upload["id"].text;
      return id.empty();
    }));
    if (!id.empty())
      return id;
    json::value body;
    member_at(body, "path") = json_string(f.path);
    member_at(body, "mtime") = json_string(f.mtime);
    WEIR_TRY(const auto made, node_.send("POST", route_ + "/uploads", body.dump()));
    return made["id"].text;
  }

  status send_in_parts(const planned_file& f) {
    WEIR_TRY(auto file, open_local(f.local));
    WEIR_TRY(const auto id, find_upload(f));
    const auto upload = route_ + "/uploads/" + coded(id), at_path = query_text({{"path", f.path}});
    WEIR_TRY(const auto earlier, node_.get(upload + at_path));
    std::unordered_map<std::uint64_t, std::string> etags;
    for (const auto& part : earlier["parts"].items)
      etags[part["number"].u64().value_or(0)] = part["etag"].text;
    const auto part_size = std::max(min_part_size, (file.size() / max_parts / mebibyte + 1) * mebibyte);
    std::uint64_t parts = 0;
    status sent; // the first error of a part, under `mutex_`
    auto parts_outcome = [this, &sent](const status& part = {}) {
      const std::lock_guard guard{mutex_};
      return sent = sent ? part : sent;
    };
    crew workers{node_, requests_at_once};
    while (file.position() < file.size() && outcome() && parts_outcome()) {
      WEIR_TRY(auto data, read_next(file, part_size));
      md5_stream md5;
      if (etags.contains(++parts))
        md5.update(data);
      auto target = std::string{upload}.append("/parts/").append(std::to_string(parts)).append(at_path);
      if (etags[parts] == to_hex(md5.current()))
        count(data.size(), 0);
      else
        workers.add([this, &parts_outcome, target = std::move(target), data = std::move(data)](client& node) {
          (void)parts_outcome(put(node, target, data));
        });
    }
    workers.finish();
    if (!sent)
      return sent.error();
    WEIR_CHECK(outcome());
    WEIR_CHECK(file.unchanged());
    WEIR_CHECK(node_.send("POST", upload + "/complete" + at_path,
                          R"({"overwrite":true,"parts":)" + std::to_string(parts) + "}"));
    return {};
  }

  status put(client& node, const std::string& target, bytes_view rest) {
    WEIR_CHECK(node.put(target, rest.size(), [&](std::span<std::uint8_t> into) -> result<std::size_t> {
      const auto size = std::min(into.size(), rest.size());
      std::copy_n(rest.begin(), size, into.begin());
      rest = rest.subspan(size);
      count(size, size);
      return size;
    }));
    return {};
  }

  void count(std::uint64_t done, std::uint64_t sent) {
    const std::lock_guard guard{mutex_};
    sent_ += sent;
    bar_.update(done_ += done);
  }
  void record(const planned_file& f, const status& s) {
    const std::lock_guard guard{mutex_};
    if (!s && !ends_sync(s.error().code))
      failures_.push_back(failure_of(f.local, s.error()));
    else if (outcome_)
      outcome_ = s;
  }
  status outcome() {
    const std::lock_guard guard{mutex_};
    return outcome_;
  }

  client& node_;
  std::string route_;
  std::mutex mutex_; ///< of the members below
  progress& bar_;
  std::uint64_t done_ = 0, sent_ = 0;
  std::vector<error> failures_;
  status outcome_; ///< the first error that ends the command
};

result<int> run(context& c) {
  if (std::error_code ignored; !std::filesystem::is_directory(c.argument(0), ignored))
    return fail(errc::invalid_argument, "The first argument must be a folder.", printable(c.argument(0)));
  WEIR_TRY(const auto excluded, exclude_rules(c));
  WEIR_TRY(const auto encryption, chosen_encryption(c));
  const bool dry_run = c.given().has("dry-run");
  auto target = c.node().get("/collections/" + coded(c.argument(1)));
  const bool missing = !target && target.error().code == errc::not_found;
  if (missing)
    target = dry_run ? json::value{} : c.node().send("POST", "/collections", one_member("name", c.argument(1)));
  if (!target)
    return target.error();
  const auto route = missing && dry_run ? std::string{} : "/collections/" + (*target)["id"].text;
  if (!dry_run && !encryption.empty() && (*target)["encryption"].text != encryption) {
    WEIR_CHECK(c.node().send("PATCH", route, one_member("encryption", encryption)));
    if (encryption == "on" && (*target)["entries"].u64().value_or(0) != 0)
      c.note("Files that the collection already has are not changed. `weir reencrypt` encrypts them.");
  }
  if (const auto storage = c.given().get("storage");
      !dry_run && !storage.empty() && (*target)["storage"].text != storage)
    WEIR_CHECK(c.node().send("PATCH", route, one_member("storage", storage)));
  WEIR_TRY(auto plan, make_plan(c, route, excluded));

  auto sent = plan.bytes;
  auto files = plan.files.size();
  for (const auto& f : plan.files)
    if (dry_run && !c.json())
      c.line(f.path);
  if (!dry_run && !plan.files.empty()) {
    progress bar{c.err(), error_is_terminal() && !c.json()};
    bar.start(counted(plan.files.size(), "file"), plan.bytes);
    sync_sender sender{c.node(), route, bar};
    WEIR_CHECK(sender.send(plan.files));
    bar.finish();
    sent = sender.sent_bytes();
    files -= sender.failures().size();
    plan.failures.insert(plan.failures.end(), sender.failures().begin(), sender.failures().end());
  }
  WEIR_TRY(auto summary, json::parse(R"({"files":)" + std::to_string(files) + R"(,"bytes":)" + std::to_string(sent)
                                     + R"(,"unchanged":)" + std::to_string(plan.unchanged) + "}"));
  auto text = (dry_run ? "would send " : "sent ") + counted(files, "file")
              + fill(" ({bytes:size}); {unchanged} unchanged", summary);
  if (plan.links > 0)
    text += "; " + counted(plan.links, "link") + " skipped";
  if (!plan.failures.empty()) {
    auto& failed = member_at(summary, "failed") = json::array();
    for (const auto& e : plan.failures) {
      c.note("not stored: " + e.value + ": " + e.message);
      failed.items.push_back(json::object({{"path", e.value}, {"message", e.message}}));
    }
    text += "; " + counted(plan.failures.size(), "path") + " not stored";
  }
  const int printed = c.print(summary, text);
  return plan.failures.empty() ? printed : 1;
}

} // namespace weir::cli::folder_sync

namespace weir::cli {

command sync_command() {
  return {
      "sync DIR COLLECTION",
      "Upload the new and changed files of a folder to a collection, which is created if needed. An interrupted "
      "large file is resumed. Nothing is removed from the collection. Files that cannot be stored are named, and the "
      "exit status is then 1. The files get deals, which are public unless they are encrypted.",
      "~/Pictures photos",
      folder_sync::run,
      {{"to", "PATH", "put the files below this folder of the collection"},
       {"checksum", "", "compare the bytes of every file, even if its modification time is unchanged"},
       {"encrypt", "", "encrypt what is uploaded into the collection from now on"},
       {"no-encrypt", "", "do not encrypt what is uploaded into the collection from now on"},
       {"storage", "KIND", "market or warm: the kind of the copies of what is uploaded from now on"},
       exclude_option,
       ignore_file_option,
       {"dry-run", "", "list what would be sent, and change nothing"}}};
}

} // namespace weir::cli
