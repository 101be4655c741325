#include "storage/import/import_log.hpp"

#include "storage/hash/digest.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>
#include <charconv>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir {

namespace fs = std::filesystem;

namespace {

/// Bytes that are read or written at once; far more than the longest line, which has a path.
constexpr std::size_t log_buffer = 1 << 20;
/// With the longest CID.
constexpr std::size_t longest_leaf_line = 512;

using words = std::vector<std::string_view>;

words words_of(std::string_view line) {
  words out;
  while (!line.empty()) {
    auto word = line.substr(0, line.find(' '));
    out.push_back(word);
    line.remove_prefix(std::min(line.size(), word.size() + 1));
  }
  return out;
}

std::optional<std::uint64_t> number(std::string_view word) {
  std::uint64_t value = 0;
  auto [end, code] = std::from_chars(word.data(), word.data() + word.size(), value);
  if (code != std::errc{} || end != word.data() + word.size())
    return std::nullopt;
  return value;
}

/// Each with a space before it.
template <class... Numbers>
void put_numbers(std::string& out, Numbers... numbers) {
  char text[21] = " ";
  (out.append(text, std::to_chars(text + 1, std::end(text), numbers).ptr), ...);
}

/// A file as it was, as it stands behind START: size, times, inode and path.
void put_identity(std::string& out, const std::string& file, const struct stat& info) {
  put_numbers(out, info.st_size, info.st_mtim.tv_sec, info.st_mtim.tv_nsec, info.st_ctim.tv_sec, info.st_ctim.tv_nsec,
              static_cast<long long>(info.st_ino));
  (out += ' ') += to_hex(as_bytes(file));
}

digest_table::key leaf_key(std::string identity, std::uint64_t at) {
  put_numbers(identity, at);
  return digest_table::key_of(sha2_256(as_bytes(identity)));
}

std::optional<std::uint64_t> parse_start(const words& w) {
  return w.size() == 9 && w[0] == "file" ? number(w[1]) : std::nullopt;
}

std::optional<unixfs::child> parse_leaf(const words& w) {
  if (w.size() != 4 || w[0] != "leaf")
    return std::nullopt;
  auto id = cid::parse(w[1]);
  auto dag_size = number(w[2]), file_size = number(w[3]);
  if (!id || !dag_size || !file_size)
    return std::nullopt;
  return unixfs::child{*std::move(id), *dag_size, *file_size};
}

std::optional<set_piece> parse_piece(const words& w) {
  if (w.size() != 7 || w[0] != "piece")
    return std::nullopt;
  auto id = cid::parse(w[1]), root = cid::parse(w[4]);
  auto padded = number(w[2]), payload = number(w[3]), size = number(w[5]), blocks = number(w[6]);
  if (!id || !root || !padded || !payload || !size || !blocks)
    return std::nullopt;
  auto node = piece_root(*id);
  if (!node)
    return std::nullopt;
  return set_piece{*id, {*root, *size, *blocks, {*node, *padded, *payload}}};
}

std::string piece_line(const set_piece& p) {
  return "piece " + p.id.text() + " " + std::to_string(p.car.commp.padded_size) + " "
         + std::to_string(p.car.commp.payload_size) + " " + p.car.root.text() + " " + std::to_string(p.car.size) + " "
         + std::to_string(p.car.blocks) + "\n";
}

} // namespace

import_log::import_log(const fs::path& folder)
    : path_{folder / "unfinished.log"}, leaves_{folder / "unfinished.leaves"} {}

result<std::unique_ptr<import_log>> import_log::open(const fs::path& folder, const std::string& fingerprint,
                                                     bool replace) {
  std::unique_ptr<import_log> log{new import_log{folder}};
  log->first_ = "weir import 1 " + fingerprint + "\n";
  WEIR_CHECK(log->open_alone());
  bytes first(log->first_.size());
  WEIR_CHECK(read_at(log->fd_.get(), first, 0, log->path_));
  WEIR_CHECK(as_text(first) == log->first_ ? log->find_pieces() : log->clear_others(replace));
  WEIR_CHECK(log->forget_from(log->pieces_.size())); // and of what came after the last piece
  return log;
}

/// Two runs would write into the same unfinished piece. Where files cannot be locked (some network file systems)
/// nobody is kept out.
status import_log::open_alone() {
  for (;;) {
    WEIR_TRY(fd_, open_descriptor(path_, O_RDWR | O_CREAT));
    if (::flock(fd_.get(), LOCK_EX | LOCK_NB) < 0 && errno == EWOULDBLOCK)
      return fail(errc::data_in_use,
                  "Another process is writing pieces into this folder. Wait until it ends, or choose another folder.",
                  path_.parent_path().string());
    struct stat mine, named;
    if (::fstat(fd_.get(), &mine) < 0)
      return os_error(errno, "The import log could not be read", path_);
    if (::stat(path_.c_str(), &named) == 0 && named.st_ino == mine.st_ino && named.st_dev == mine.st_dev)
      return {};
    // A run that came to its end has removed it meanwhile.
  }
}

/// All but the first, as far as they are whole.
status import_log::each_line(const line_visitor& visit) const {
  bytes buffer(log_buffer);
  for (std::uint64_t at = 0;;) {
    WEIR_TRY(auto size, read_at(fd_.get(), buffer, at, path_));
    auto text = as_text(buffer).substr(0, size);
    auto end = text.find('\n');
    if (end == text.npos)
      return {};
    for (; end != text.npos; at += end + 1, text.remove_prefix(end + 1), end = text.find('\n')) {
      WEIR_TRY(bool go_on, at == 0 ? true : visit(text.substr(0, end), at));
      if (!go_on)
        return {};
    }
  }
}

/// Nobody would know them for what they are: they would be taken for pieces of this run, and paid for.
status import_log::clear_others(bool replace) const {
  return each_line([&](std::string_view line, std::uint64_t) -> result<bool> {
    auto piece = parse_piece(words_of(line));
    if (piece && !replace)
      return fail(errc::already_exists,
                  "The folder contains pieces from an unfinished run with a different source or options. Finish that "
                  "run, choose another folder, or pass --force to delete the pieces.",
                  path_.parent_path().string());
    if (piece)
      WEIR_CHECK(remove_file(path_.parent_path() / (piece->id.text() + ".car")));
    return true;
  });
}

status import_log::find_pieces() {
  return each_line([this](std::string_view line, std::uint64_t at) -> result<bool> {
    const auto w = words_of(line);
    auto piece = parse_piece(w);
    if (!piece)
      return parse_leaf(w) || parse_start(w);
    pieces_.push_back(*std::move(piece));
    ends_.push_back(at + line.size() + 1);
    return true;
  });
}

status import_log::forget_from(std::size_t piece) {
  pieces_.resize(piece);
  ends_.resize(piece);
  const auto size = piece == 0 ? 0 : ends_.back();
  if (::ftruncate(fd_.get(), static_cast<off_t>(size)) != 0 || ::lseek(fd_.get(), 0, SEEK_END) < 0)
    return os_error(errno, "The import log could not be truncated", path_);
  text_ = size == 0 ? first_ : "";
  return {};
}

status import_log::take_leaves(const std::function<result<bool>(const cid&)>& held) {
  std::string identity;
  std::uint64_t next = 0; ///< byte of that file
  return each_line([&](std::string_view line, std::uint64_t at) -> result<bool> {
    const auto w = words_of(line);
    if (auto start = parse_start(w)) {
      identity = line.substr(w[0].size() + 1 + w[1].size());
      next = *start;
    } else if (auto leaf = parse_leaf(w)) {
      WEIR_TRY(bool is_held, held(leaf->id));
      if (is_held)
        WEIR_CHECK(leaves_.insert(leaf_key(identity, next), at));
      next += leaf->file_size;
    }
    return true;
  });
}

void import_log::write_out() {
  if (failed_.ok())
    failed_ = write_all(fd_.get(), as_bytes(text_), path_);
  text_.clear();
}

status import_log::add(const set_piece& p) {
  text_ += piece_line(p);
  pieces_.push_back(p);
  write_out();
  WEIR_CHECK(failed_);
  WEIR_CHECK(sync_file(fd_.get(), path_));
  return sync_folder(path_.parent_path());
}

status import_log::remove() {
  return remove_file(path_);
}

result<std::optional<unixfs::child>> import_log::recall(const std::string& file, const struct stat& info,
                                                        std::uint64_t at) {
  const std::optional<unixfs::child> unknown;
  if (leaves_.empty())
    return unknown;
  std::string identity;
  put_identity(identity, file, info);
  WEIR_TRY(auto place, leaves_.find(leaf_key(std::move(identity), at)));
  if (!place)
    return unknown;
  std::uint8_t buffer[longest_leaf_line];
  WEIR_TRY(auto size, read_at(fd_.get(), buffer, *place, path_));
  const auto text = as_text({buffer, size});
  return parse_leaf(words_of(text.substr(0, text.find('\n'))));
}

void import_log::begin(const std::string& file, const struct stat& info, std::uint64_t at) {
  put_numbers(text_ += "file", at);
  put_identity(text_, file, info);
  text_ += '\n';
  if (text_.size() > log_buffer)
    write_out();
}

void import_log::learn(const unixfs::child& leaf) {
  (text_ += "leaf ") += leaf.id.text();
  put_numbers(text_, leaf.dag_size, leaf.file_size);
  text_ += '\n';
  if (text_.size() > log_buffer)
    write_out();
}

} // namespace weir
