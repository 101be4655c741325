#include "storage/records/journal/journal.hpp"

#include "storage/records/format/layout.hpp"
#include "storage/records/journal/journal_damage.hpp"

#include <algorithm>
#include <charconv>
#include <cstdio>

#include <fcntl.h>

namespace weir::records {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view suffix = ".journal";
constexpr std::string_view temporary = ".tmp"; ///< of a file that is written anew
constexpr std::size_t digits = 20;

std::optional<std::uint64_t> first_of(const std::string& name) {
  std::uint64_t first = 0;
  if (name.size() != digits + suffix.size() || !name.ends_with(suffix))
    return std::nullopt;
  auto end = name.data() + digits;
  auto read = std::from_chars(name.data(), end, first);
  return read.ec == std::errc{} && read.ptr == end && first != 0 ? std::optional{first} : std::nullopt;
}

error damaged(std::uint64_t rev) {
  return layout::needs_repair("The journal is damaged.", "journal/" + std::to_string(rev));
}

error lacks_acknowledged(std::uint64_t last, revision acknowledged) {
  return layout::needs_repair("The journal ends at revision " + std::to_string(last) + ", although revision "
                                  + std::to_string(acknowledged.value) + " was acknowledged.",
                              "journal/" + std::to_string(last + 1));
}

/// Whether no entry begins at `offset`, as after a write that a read-only disk has refused.
bool is_unwritten(int file, std::uint64_t offset, const fs::path& path) {
  std::array<std::uint8_t, 16> head{};
  return read_at(file, head, offset, path) && head == decltype(head){};
}

/// Corrects a single wrong byte in the entry at `offset`; returns whether there was one.
result<bool> correct_entry_at(const fs::path& path, std::uint64_t offset, revision rev) {
  WEIR_TRY(auto source, open_descriptor(path, O_RDONLY));
  bytes data(max_corrected_entry);
  WEIR_TRY(auto size, read_journal_bytes(source.get(), data, offset, path));
  auto fix = find_correction(as_text(data).substr(0, size), rev);
  if (!fix)
    return false;
  WEIR_CHECK(write_correction(path, {offset + fix->offset, fix->value}));
  return true;
}

} // namespace

journal::~journal() {
  if (file_)
    (void)cut_file(file_.get(), end_, folder_); // the zeros behind it do no harm
}

fs::path journal::path_of(std::uint64_t first) const {
  char name[digits + 1];
  std::snprintf(name, sizeof name, "%020llu", static_cast<unsigned long long>(first));
  return folder_ / (std::string{name} + std::string{suffix});
}

result<std::unique_ptr<journal>> journal::open(fs::path folder, revision applied, std::size_t file_size,
                                               const fs::path& mark) {
  std::unique_ptr<journal> made{new journal{std::move(folder), file_size}};
  WEIR_CHECK(make_folder(made->folder_));
  WEIR_CHECK(made->list());
  made->last_ = applied.value;
  revision acknowledged;
  if (!mark.empty())
    acknowledged.value = made->acknowledged_.emplace(mark).read().value_or(sync_position{}).end;
  if (!made->files_.empty())
    WEIR_CHECK(made->find_end(applied, acknowledged));
  else if (!mark.empty() && std::max(applied, acknowledged).value != 0)
    return layout::needs_repair("The journal is missing.", made->folder_.string());
  return made;
}

status journal::list() {
  std::error_code code;
  for (fs::directory_iterator at{folder_, code}, end; !code && at != end; at.increment(code)) {
    if (auto first = first_of(at->path().filename().string()))
      files_.insert(*first);
    else if (at->path().extension() == temporary)
      WEIR_CHECK(remove_file(at->path())); // of a rewriting that did not come to its end
  }
  if (code)
    return os_error(code.value(), "The journal folder cannot be read", folder_);
  return {};
}

status journal::find_end(revision applied, revision acknowledged) {
  auto first = *files_.rbegin();
  auto path = path_of(first);
  WEIR_TRY(auto source, open_descriptor(path, O_RDONLY));
  journal_reader at{std::move(source), path, 0, revision{first - 1}};
  auto last = first - 1;
  for (;;) {
    WEIR_TRY(auto e, at.next());
    if (!e)
      break;
    bool lost = e->rev.value != last + 1; // what was between
    if (lost && e->group.value <= last + 1)
      continue; // its group never was whole
    last = e->rev.value;
    end_ = at.offset();
  }
  if (last < applied.value) // its end is damaged, but the records have it: what comes next begins a file
    return acknowledged > applied ? status{lacks_acknowledged(applied.value, acknowledged)} : status{};
  // What follows is cut off as an interrupted write. One wrong byte must not make a committed entry look like one.
  WEIR_TRY(bool corrected, correct_entry_at(path, end_, revision{last + 1}));
  if (corrected)
    return find_end(applied, acknowledged);
  if (last < acknowledged.value)
    return lacks_acknowledged(last, acknowledged);
  last_ = last;
  WEIR_TRY(file_, open_descriptor(path, O_RDWR));
  unsettled_ = true;
  return settle();
}

bool journal::empty() const {
  std::lock_guard guard{lock_};
  return files_.empty();
}

revision journal::first() const {
  std::lock_guard guard{lock_};
  return revision{files_.empty() ? last_ + 1 : *files_.begin()};
}

std::vector<revision> journal::starts() const {
  std::lock_guard guard{lock_};
  std::vector<revision> out;
  for (auto first : files_)
    out.push_back(revision{first});
  return out;
}

status journal::end_file() {
  if (!file_)
    return {};
  WEIR_CHECK(settle());
  (void)cut_file(file_.get(), end_, folder_); // the zeros behind it do no harm
  file_ = {};
  return {};
}

status journal::begin_file() {
  WEIR_CHECK(end_file());
  auto first = last_ + 1;
  auto path = path_of(first);
  WEIR_TRY(file_, open_descriptor(path, O_RDWR | O_CREAT | O_TRUNC));
  end_ = room_ = 0;
  if (auto named = sync_folder(folder_); !named) {
    file_ = {};
    return named;
  }
  std::lock_guard guard{lock_};
  files_.insert(first);
  return {};
}

/// Nothing is behind what is whole, or that is not known.
status journal::settle() {
  if (!unsettled_)
    return {};
  WEIR_CHECK(cut_file(file_.get(), end_, folder_));
  WEIR_CHECK(sync_file(file_.get(), folder_));
  room_ = end_;
  unsettled_ = false;
  return {};
}

/// A sync that need not note a new length of the file takes a quarter less time. If there is no room for zeros there
/// may be some for what matters.
void journal::make_room(std::uint64_t upto) {
  static constexpr std::array<std::uint8_t, 256 << 10> zeros{};
  room_ = std::max(room_, end_); // never over what is there
  while (room_ < upto && write_all_at(file_.get(), zeros, room_, folder_))
    room_ += zeros.size();
}

status journal::append(std::string_view entries, revision upto) {
  WEIR_CHECK(settle());
  if (!file_ || end_ >= file_size_)
    WEIR_CHECK(begin_file());
  make_room(end_ + entries.size());
  auto done = write_all_at(file_.get(), as_bytes(entries), end_, folder_);
  const bool wrote_nothing = !done && is_unwritten(file_.get(), end_, folder_);
  if (done)
    done = sync_file(file_.get(), folder_);
  if (!done) {
    unsettled_ = true;
    if (settle() || wrote_nothing)
      return done;
    return fail(errc::outcome_unknown, "The commit may or may not have been applied: " + done.error().message,
                folder_.string());
  }
  end_ += entries.size();
  last_ = upto.value;
  if (acknowledged_)
    acknowledged_->write({0, upto.value});
  return {};
}

/// Opened with the lock: a file that is written anew has other offsets.
result<journal::opened> journal::reader_at(std::uint64_t wanted) const {
  std::lock_guard guard{lock_};
  auto file = files_.upper_bound(wanted);
  if (file == files_.begin())
    return fail(errc::compacted, "The requested revision was compacted and is no longer in the journal.",
                std::to_string(wanted - 1), files_.empty() ? "" : std::to_string(*files_.begin()));
  place from{*--file, *file, 0};
  for (auto& known : places_)
    if (known.file == *file && known.rev <= wanted && known.rev > from.rev)
      from = known;
  auto path = path_of(*file);
  WEIR_TRY(auto source, open_descriptor(path, O_RDONLY));
  return opened{{std::move(source), std::move(path), from.offset, revision{from.rev - 1}}, *file, era_};
}

/// Whoever reads a page wants the next one soon.
void journal::remember(std::uint64_t rev, const opened& at) const {
  std::lock_guard guard{lock_};
  if (at.era == era_)
    places_[next_place_++ % places_.size()] = {rev, at.file, at.reader.offset()};
}

status journal::each(revision after, const visitor& visit) const {
  const auto end = last_.load();
  auto wanted = after.value + 1;
  while (wanted <= end) {
    const auto begun = wanted;
    WEIR_TRY(auto at, reader_at(wanted));
    for (bool more = true; more;) {
      WEIR_TRY(auto e, at.reader.next());
      if (!e)
        break; // goes on in the next file
      if (e->rev.value < wanted)
        continue;
      if (e->rev.value > wanted)
        return damaged(wanted);
      more = visit(*e) && wanted < end;
      ++wanted;
      if (!more) {
        remember(wanted, at);
        return {};
      }
    }
    if (wanted == begun)
      return damaged(wanted);
  }
  return {};
}

status journal::drop_before(revision oldest) {
  std::lock_guard guard{lock_};
  while (files_.size() > 1 && *std::next(files_.begin()) <= oldest.value) {
    WEIR_CHECK(remove_file(path_of(*files_.begin())));
    files_.erase(files_.begin());
  }
  return {};
}

/// What a file is to hold, in memory: it is hardly larger than `file_size_`.
struct journal::rewritten {
  std::string entries;
  std::uint64_t first = 0, last = 0;
  bool changed = false;

  status add(const journal_entry& e, const change& change) {
    last = e.rev.value;
    WEIR_TRY(auto what, change(e));
    changed = changed || !what || *what != e.what;
    if (!what)
      return {};
    first = first == 0 ? last : first;
    auto begun = begin_entry(entries);
    entries += *what;
    seal_entry(entries, begun, e.rev, e.group);
    return {};
  }
};

/// Readers and commits wait only for the new file's name. It may be that nobody needs the old one any more.
status journal::put_in_place(std::uint64_t file, const rewritten& made) {
  auto path = path_of(made.first), written = path;
  written += temporary;
  if (made.first != 0) {
    WEIR_TRY(auto to, open_descriptor(written, O_WRONLY | O_CREAT | O_TRUNC));
    WEIR_CHECK(write_all(to.get(), as_bytes(made.entries), written));
    WEIR_CHECK(sync_file(to.get(), written));
  }
  std::lock_guard guard{lock_};
  if (!files_.contains(file))
    return made.first != 0 ? remove_file(written) : status{};
  places_ = {};
  ++era_;
  if (made.first != 0) {
    WEIR_CHECK(rename_file(written, path));
    WEIR_CHECK(sync_folder(folder_));
    files_.insert(made.first);
  }
  if (made.first != file) {
    WEIR_CHECK(remove_file(path_of(file)));
    files_.erase(file);
  }
  return {};
}

result<revision> journal::rewrite(revision of, const change& change, const std::function<status()>& ready) {
  WEIR_TRY(auto found, reader_at(of.value));
  const auto file = found.file;
  WEIR_TRY(auto source, open_descriptor(path_of(file), O_RDONLY));
  journal_reader at{std::move(source), path_of(file), 0, revision{file - 1}};
  rewritten made{{}, 0, file - 1};
  while (made.last < last_) {
    WEIR_TRY(auto e, at.next());
    if (!e)
      break;
    if (e->rev.value != made.last + 1)
      return damaged(made.last + 1);
    WEIR_CHECK(made.add(*e, change));
  }
  if (!made.changed)
    return revision{made.last};
  if (ready)
    WEIR_CHECK(ready());
  WEIR_CHECK(put_in_place(file, made));
  return revision{made.last};
}

} // namespace weir::records
