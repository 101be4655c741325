#include "storage/datasets/file_list.hpp"

#include "messages/types/ids.hpp"
#include "storage/records/wire.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::datasets {

namespace {

constexpr std::string_view list_magic = "weir file list 1\n";
constexpr std::size_t list_buffer_size = 64 << 10;
constexpr std::size_t max_encoded_entry = 16 << 10; ///< two paths, a link's target and the numbers

constexpr std::uint64_t dropped_flag = 1, known_by_ctime_flag = 2;

const std::string& temporary_list_prefix() {
  static const auto prefix = make_uuid() + ".";
  return prefix;
}

cid list_cid(hash_stream& hash) {
  return cid::v1(codec::raw, hash_code::sha2_256, hash.finish().view());
}

error damaged_list(const std::filesystem::path& path) {
  return fail(errc::corrupt, "A file list of the data set is damaged. Restore it from a backup.", path.string());
}

} // namespace

int compare_paths(std::string_view a, std::string_view b) {
  const auto [left, right] = std::ranges::mismatch(a, b);
  const auto rank = [](auto at, auto end) { return at == end ? -2 : *at == '/' ? -1 : static_cast<std::uint8_t>(*at); };
  return rank(left, a.end()) - rank(right, b.end());
}

bool is_below(std::string_view path, std::string_view folder) {
  return path.size() > folder.size() && (folder.empty() || (path[folder.size()] == '/' && path.starts_with(folder)));
}

std::string_view parent_of(std::string_view path) {
  const auto slash = path.rfind('/');
  return path.substr(0, slash == path.npos ? 0 : slash);
}

std::string_view name_of(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

std::string join_path(std::string_view folder, std::string_view name) {
  return std::string{folder}.append(folder.empty() ? "" : "/").append(name);
}

std::string encode_entry(const list_entry& entry) {
  records::wire_writer out;
  out.number(static_cast<std::uint64_t>(entry.kind));
  out.string(entry.path);
  out.string(entry.target);
  out.string(entry.node.data());
  out.signed_number(entry.mtime);
  out.signed_number(entry.ctime);
  for (const auto number : {entry.size, entry.offset, entry.length, entry.car_offset, entry.car_length})
    out.number(number);
  const bool has_tail = !entry.stored_in.empty() || entry.dropped || entry.is_known_by_ctime;
  if (entry.mode != 0 || has_tail)
    out.number(entry.mode);
  if (has_tail) {
    out.string(entry.stored_in.data());
    out.string(entry.stored_as);
    out.number((entry.dropped ? dropped_flag : 0) | (entry.is_known_by_ctime ? known_by_ctime_flag : 0));
  }
  return out.take();
}

result<list_entry> decode_entry(std::string_view data) {
  records::wire_reader in{data};
  list_entry entry;
  const auto kind = in.number();
  entry.kind = static_cast<entry_kind>(kind);
  entry.path = in.string();
  entry.target = in.string();
  const auto node = in.string();
  entry.node = node.empty() ? cid{} : cid::from_bytes(as_bytes(node)).value_or({});
  entry.mtime = in.signed_number();
  entry.ctime = in.signed_number();
  for (auto* number : {&entry.size, &entry.offset, &entry.length, &entry.car_offset, &entry.car_length})
    *number = in.number();
  entry.mode = in.at_end() ? 0 : static_cast<std::uint32_t>(in.number());
  if (!in.at_end()) {
    entry.stored_in = cid::from_bytes(as_bytes(in.string())).value_or({});
    entry.stored_as = in.string();
    const auto flags = in.number();
    entry.dropped = (flags & dropped_flag) != 0;
    entry.is_known_by_ctime = (flags & known_by_ctime_flag) != 0;
    if (entry.stored_in.empty() && !entry.dropped && !entry.is_known_by_ctime)
      return fail(errc::corrupt, "An entry of a path list names no CAR.");
  }
  if (!in.complete() || kind > static_cast<std::uint64_t>(entry_kind::symlink) || entry.path.empty()
      || entry.node.empty() != node.empty() || entry.offset > entry.size || entry.length > entry.size - entry.offset)
    return fail(errc::corrupt, "An entry of a file list cannot be decoded.");
  return entry;
}

std::filesystem::path list_path(const std::filesystem::path& folder, const cid& id) {
  return folder / (id.text() + ".list");
}

bool is_list_being_written(const std::filesystem::path& file) {
  return file.filename().string().starts_with(temporary_list_prefix());
}

result<std::unique_ptr<list_writer>> list_writer::create(const std::filesystem::path& folder) {
  auto path = folder / (temporary_list_prefix() + make_uuid() + ".part");
  WEIR_TRY(auto hash, hash_stream::create(hash_code::sha2_256));
  WEIR_TRY(auto file, open_descriptor(path, O_WRONLY | O_CREAT | O_EXCL, 0600));
  return std::make_unique<list_writer>(std::move(path), std::move(file), std::move(hash));
}

list_writer::list_writer(std::filesystem::path path, file_descriptor file, hash_stream hash)
    : path_{std::move(path)}, file_{std::move(file)}, hash_{std::move(hash)}, buffer_{list_magic} {}

list_writer::~list_writer() {
  (void)remove_file(path_);
}

status list_writer::add(const list_entry& entry) {
  const auto encoded = encode_entry(entry);
  put_varint(buffer_, encoded.size());
  buffer_ += encoded;
  return buffer_.size() < list_buffer_size ? status{} : flush();
}

status list_writer::flush() {
  hash_.update(as_bytes(buffer_));
  WEIR_CHECK(write_all(file_.get(), as_bytes(buffer_), path_));
  buffer_.clear();
  return {};
}

result<cid> list_writer::finish() {
  WEIR_CHECK(flush());
  WEIR_CHECK(sync_file(file_.get(), path_));
  auto id = list_cid(hash_);
  WEIR_CHECK(rename_file(path_, list_path(path_.parent_path(), id)));
  WEIR_CHECK(sync_folder(path_.parent_path()));
  return id;
}

result<list_reader> list_reader::open(const std::filesystem::path& folder, const cid& id) {
  list_reader reader;
  reader.path_ = list_path(folder, id);
  WEIR_TRY(auto hash, hash_stream::create(hash_code::sha2_256));
  WEIR_TRY(const auto file, open_descriptor(reader.path_, O_RDONLY));
  bytes buffer(list_buffer_size);
  for (auto got = buffer.size(); got == buffer.size(); reader.size_ += got) {
    WEIR_TRY(got, read_at(file.get(), buffer, reader.size_, reader.path_));
    const auto data = bytes_view{buffer}.first(got);
    if (reader.size_ == 0 && !as_text(data).starts_with(list_magic))
      return damaged_list(reader.path_);
    hash.update(data);
  }
  if (list_cid(hash) != id)
    return damaged_list(reader.path_);
  reader.read_ = list_magic.size();
  return reader;
}

status list_reader::refill() {
  buffer_.erase(buffer_.begin(), buffer_.begin() + static_cast<std::ptrdiff_t>(std::exchange(used_, 0)));
  const auto wanted = std::min<std::uint64_t>(list_buffer_size, size_ - read_);
  buffer_.resize(buffer_.size() + wanted);
  WEIR_TRY(const auto file, open_descriptor(path_, O_RDONLY));
  WEIR_TRY(const auto got, read_at(file.get(), std::span{buffer_}.last(wanted), read_, path_));
  read_ += got;
  return got == wanted ? status{} : damaged_list(path_);
}

result<std::optional<list_entry>> list_reader::next() {
  if (buffer_.size() - used_ < max_encoded_entry && read_ < size_)
    WEIR_CHECK(refill());
  auto rest = bytes_view{buffer_}.subspan(used_);
  if (rest.empty())
    return std::optional<list_entry>{};
  const auto size = take_varint(rest);
  if (!size || *size > rest.size())
    return damaged_list(path_);
  used_ = buffer_.size() - rest.size() + *size;
  WEIR_TRY(auto entry, decode_entry(as_text(rest.first(*size))));
  return std::optional{std::move(entry)};
}

} // namespace weir::datasets
