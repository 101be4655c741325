#include "node/cli/store/downloads/tree_reads.hpp"

#include "messages/support/retry.hpp"
#include "node/cli/transient_errors.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/hash/md5.hpp"
#include "storage/support/steady_file.hpp"
#include "storage/unixfs/cid_hasher.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <algorithm>
#include <climits>
#include <thread>

namespace weir::cli {

namespace {

constexpr retry_policy read_retries{.first = std::chrono::milliseconds{800}, .attempts = 4};
constexpr unsigned max_exhausted_requests = 8;

/// Checks the bytes of a whole file, which may have changed on their way from the node. It prefers the CID to the MD5,
/// which takes two to three times as long.
class file_checksum {
public:
  explicit file_checksum(const tree_entry& file) : file_{file} {
    const auto id = cid::parse(file.cid);
    if (id && id->codec() == codec::raw && file.size.value_or(UINT64_MAX) <= max_block_size)
      raw_cid_ = *id;
    else if (file.has_default_cid || (id && id->codec() == codec::dag_pb && !file.md5.empty()))
      hasher_.emplace(file.chunker);
  }

  status add(bytes_view data) {
    if (hasher_ && data.size() == file_.size)
      return hasher_->write(data);
    if (raw_cid_ || hasher_)
      unhashed_.insert(unhashed_.end(), data.begin(), data.end());
    else if (!file_.md5.empty())
      md5_.update(data);
    return hasher_ && unhashed_.size() >= hashed_together ? flush() : status{};
  }

  /// `read_again` supplies the file once more.
  status finish(const byte_feed& read_again) {
    WEIR_TRY(const bool matches, hasher_ ? matches_dag(read_again) : result<bool>{matches_block_or_md5()});
    if (matches)
      return {};
    return fail(errc::corrupt, "The download does not match the file's checksum. Run `weir store check`.", file_.path);
  }

private:
  /// Several leaves, which are hashed at once.
  static constexpr std::size_t hashed_together = 4 << 20;

  status flush() {
    auto written = hasher_->write(unhashed_);
    unhashed_.clear();
    return written;
  }

  bool matches_block_or_md5() {
    if (raw_cid_ && verify_block(*raw_cid_, unhashed_))
      return true;
    md5_.update(unhashed_);
    return file_.md5.empty() ? !raw_cid_ : to_hex(md5_.current()) == file_.md5;
  }

  /// An entry with an MD5 does not promise that its CID is the one of an upload. So bytes with another CID are right
  /// too, if that is the CID of bytes with the MD5.
  result<bool> matches_dag(const byte_feed& read_again) {
    WEIR_CHECK(flush());
    WEIR_TRY(const auto made, hasher_->finish());
    if (made == file_.cid || file_.md5.empty())
      return made == file_.cid;
    hasher_.emplace(file_.chunker);
    WEIR_CHECK(read_again([this](bytes_view data) {
      md5_.update(data);
      return hasher_->write(data);
    }));
    WEIR_TRY(const auto made_again, hasher_->finish());
    return made_again == made && to_hex(md5_.current()) == file_.md5;
  }

  const tree_entry& file_;
  std::optional<cid> raw_cid_; ///< of a file that is one raw block
  std::optional<unixfs::cid_hasher> hasher_;
  bytes unhashed_;
  md5_stream md5_;
};

/// Fills `buffer` with the next bytes, of which there are fewer only at the end of the file.
status read_local_part(steady_file& file, std::uint64_t size, bytes& buffer) {
  buffer.resize(std::min(size, file.size() - file.position()));
  for (std::span rest{buffer}; !rest.empty();) {
    WEIR_TRY(const auto got, file.read(rest));
    rest = rest.subspan(got);
  }
  return {};
}

/// Returns the CID of the next `length` bytes, or of the rest if that is shorter.
result<std::string> hash_local_part(steady_file& file, std::uint64_t length, std::string_view chunker) {
  const auto end = file.position() + std::min(length, file.size() - file.position());
  unixfs::cid_hasher hasher{chunker};
  for (bytes data; file.position() < end;) {
    WEIR_CHECK(read_local_part(file, std::min(unixfs::cid_hasher::best_write_size, end - file.position()), data));
    WEIR_CHECK(hasher.write(data));
  }
  WEIR_CHECK(file.unchanged());
  return hasher.finish();
}

} // namespace

status request_retries::run(const std::function<status()>& attempt, const std::uint64_t& progress) {
  status first;
  for (retry_schedule schedule{read_retries};;) {
    const auto before = progress;
    auto outcome = attempt();
    if (outcome)
      exhausted_ = 0;
    if (outcome || !is_transient(outcome.error()))
      return outcome;
    if (progress != before)
      schedule.reset();
    if (schedule.failures() == 0) // a later error may only say that a provider is avoided after this one
      first = outcome;
    const auto delay = schedule.next();
    if (!delay || exhausted_ >= max_exhausted_requests) {
      ++exhausted_;
      return first;
    }
    std::this_thread::sleep_for(*delay);
  }
}

status entry_reader::read(client& node, const tree_entry& file, const byte_sink& sink, byte_range range,
                          const byte_feed& kept) {
  const bool is_sized = file.size && file.is_unixfs;
  const auto rest = is_sized ? *file.size - std::min(range.offset, *file.size) : UINT64_MAX;
  const auto wanted = std::min(rest, range.max_length);
  const bool is_whole = range.offset == 0 && wanted == rest;
  std::uint64_t done = 0;
  file_checksum checksum{file};
  if (kept)
    WEIR_CHECK(kept([&](bytes_view data) {
      done += data.size();
      return checksum.add(data);
    }));
  const bool is_checked = is_whole && (done > 0 || !node.is_local()); // a local reader verifies each block itself
  status sunk;
  const auto take = [&](bytes_view data) -> status {
    const bool has_excess = data.size() > wanted - done;
    if (has_excess && wanted == rest)
      return fail(errc::corrupt, "The download is longer than the file.", file.path);
    data = data.first(std::min<std::uint64_t>(data.size(), wanted - done));
    if (sunk = sink(data); !sunk)
      return fail(errc::cancelled);
    if (is_checked)
      WEIR_CHECK(checksum.add(data));
    done += data.size();
    return has_excess ? status{fail(errc::cancelled)} : status{};
  };
  const auto attempt = [&]() -> status {
    if (done == wanted)
      return {};
    auto outcome = file.prefetched ? take(bytes_view{*file.prefetched}.subspan(range.offset + done))
                                   : tree_.read(node, file, range.offset + done, wanted - done, take);
    return !outcome && done == wanted && outcome.error().code == errc::cancelled ? status{} : outcome;
  };
  const auto outcome = retries_.run(attempt, done);
  if (!sunk || !outcome)
    return sunk ? outcome : sunk;
  if (is_sized && done != wanted)
    return fail(errc::corrupt, "The download is shorter than the file.", file.path);
  const auto read_again = [&](const byte_sink& again) {
    auto unchecked = file;
    unchecked.cid = unchecked.md5 = {};
    unchecked.has_default_cid = false;
    return read(node, unchecked, again);
  };
  return is_checked ? checksum.finish(std::cref(read_again)) : status{};
}

result<std::string> entry_reader::link_target(client& node, const tree_entry& link) {
  if (link.target)
    return *link.target;
  std::string target;
  WEIR_CHECK(read(node, link, [&](bytes_view data) -> status {
    if (target.size() + data.size() >= PATH_MAX)
      return fail(errc::too_large, "The target of the symbolic link is too long.", link.path,
                  std::to_string(PATH_MAX - 1));
    target += as_text(data);
    return {};
  }));
  return target;
}

result<bool> entry_reader::is_same_file(client& node, const tree_entry& file, const std::filesystem::path& local,
                                        bool trust_cid) {
  WEIR_TRY(auto opened, steady_file::open(local.string()));
  if (file.size && file.is_unixfs && *file.size != opened.size())
    return false;
  if (trust_cid && !file.cid.empty()) {
    // Another CID proves nothing, because the stored file may have other chunks or attributes.
    WEIR_TRY(const auto local_cid, cid_of_local_file(local, file.chunker));
    if (local_cid == file.cid)
      return true;
  }
  return compare(node, file, opened, {});
}

result<bool> entry_reader::has_same_parts(const tree_entry& file, const std::filesystem::path& local) {
  WEIR_TRY(auto opened, steady_file::open(local.string()));
  if (file.size != opened.size())
    return false;
  std::vector<file_part> parts;
  WEIR_CHECK(retries_.run([&]() -> status {
    WEIR_TRY(parts, tree_.parts_of(file));
    return {};
  }));
  for (const auto& part : parts) {
    WEIR_TRY(const auto local_cid, hash_local_part(opened, part.length, file.chunker));
    if (local_cid != part.cid)
      return false;
  }
  return !parts.empty() && opened.position() == opened.size();
}

result<bool> entry_reader::starts_with_file(client& node, const tree_entry& file, const std::filesystem::path& local) {
  WEIR_TRY(auto opened, steady_file::open(local.string()));
  return compare(node, file, opened, {.max_length = opened.size()});
}

result<bool> entry_reader::compare(client& node, const tree_entry& file, steady_file& local, byte_range range) {
  bool differs = false;
  bytes own;
  const auto compare_next = [&](bytes_view data) -> status {
    WEIR_CHECK(read_local_part(local, data.size(), own));
    differs = !std::ranges::equal(own, data);
    return differs ? status{fail(errc::cancelled)} : status{};
  };
  const auto compared = read(node, file, compare_next, range);
  if (!compared && !differs)
    return compared.error();
  WEIR_CHECK(local.unchanged());
  return !differs && local.position() == local.size();
}

bool is_safe_path(std::string_view path) {
  for (std::size_t from = 0; from <= path.size();) {
    const auto end = std::min(path.find('/', from), path.size());
    if (!unixfs::is_safe_name(path.substr(from, end - from)))
      return false;
    from = end + 1;
  }
  return true;
}

result<std::string> cid_of_local_file(const std::filesystem::path& path, std::string_view chunker) {
  WEIR_TRY(auto file, steady_file::open(path.string()));
  return hash_local_part(file, file.size(), chunker);
}

} // namespace weir::cli
