#include "storage/encrypted/cid_list.hpp"

#include <fcntl.h>

namespace weir::encrypted {

namespace {

constexpr std::string_view cid_list_magic = "weir-cid-list/1\n";
constexpr std::size_t cid_list_entry_size = 32;
static_assert(sizeof(sha256_digest) == cid_list_entry_size);

std::uint64_t cid_list_offset(std::uint64_t entry) {
  return cid_list_magic.size() + entry * cid_list_entry_size;
}

} // namespace

result<cid_list_file> cid_list_file::create(const std::filesystem::path& path, const outer_layout& layout) {
  WEIR_TRY(auto file, open_descriptor(path, O_WRONLY | O_CREAT | O_TRUNC));
  return cid_list_file{path, std::move(file), layout};
}

result<cid_list_file> cid_list_file::open(const std::filesystem::path& path, const outer_layout& layout) {
  WEIR_TRY(auto file, open_descriptor(path, O_RDONLY));
  bytes magic(cid_list_magic.size());
  WEIR_CHECK(read_at(file.get(), magic, 0, path));
  cid_list_file list{path, std::move(file), layout};
  if (as_text(magic) != cid_list_magic)
    return list.damaged();
  return list;
}

error cid_list_file::damaged() const {
  return fail(errc::malformed, "The CID list of the encrypted piece is damaged.", path_.string());
}

std::uint64_t cid_list_file::first_leaf_entry(std::uint64_t group) const {
  return layout_.groups() + group * layout_.group_chunks();
}

status cid_list_file::write_entries(std::uint64_t first, const digest_list& digests) {
  const bytes_view data{reinterpret_cast<const std::uint8_t*>(digests.data()), digests.size() * cid_list_entry_size};
  return write_all_at(file_.get(), data, cid_list_offset(first), path_);
}

result<digest_list> cid_list_file::read_entries(std::uint64_t first, std::uint64_t count) const {
  digest_list digests(count);
  const std::span<std::uint8_t> data{reinterpret_cast<std::uint8_t*>(digests.data()), count * cid_list_entry_size};
  WEIR_TRY(const auto size, read_at(file_.get(), data, cid_list_offset(first), path_));
  if (size != data.size())
    return damaged();
  return digests;
}

status cid_list_file::write_leaves(std::uint64_t group, const digest_list& leaves) {
  return write_entries(first_leaf_entry(group), leaves);
}

status cid_list_file::finish(const digest_list& groups) {
  WEIR_CHECK(write_all_at(file_.get(), as_bytes(cid_list_magic), 0, path_));
  WEIR_CHECK(write_entries(0, groups));
  return sync_file(file_.get(), path_);
}

result<digest_list> cid_list_file::read_groups() const {
  return read_entries(0, layout_.groups());
}

result<digest_list> cid_list_file::read_leaves(std::uint64_t group) const {
  return read_entries(first_leaf_entry(group), layout_.chunks_in(group));
}

} // namespace weir::encrypted
