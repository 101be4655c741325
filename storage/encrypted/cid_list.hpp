#pragma once
// The file beside a plain pack that lists the outer CAR's blocks:
//
//   "weir-cid-list/1\n", the SHA-256 digest of each group node, the digest of each chunk's leaf
//
// It needs no checksum: its reader rebuilds the nodes and compares them with the outer root.
#include "storage/encrypted/outer_blocks.hpp"
#include "storage/support/file.hpp"

namespace weir::encrypted {

class cid_list_file {
public:
  static result<cid_list_file> create(const std::filesystem::path& path, const outer_layout& layout);
  /// errc::not_found; errc::malformed for another kind of file.
  static result<cid_list_file> open(const std::filesystem::path& path, const outer_layout& layout);

  status write_leaves(std::uint64_t group, const digest_list& leaves);
  /// Writes the rest of the file and syncs it.
  status finish(const digest_list& groups);

  /// The digests are not verified. errc::malformed if the file is truncated.
  result<digest_list> read_groups() const;
  result<digest_list> read_leaves(std::uint64_t group) const;

  /// The error for digests that do not match the outer root.
  error damaged() const;

private:
  cid_list_file(std::filesystem::path path, file_descriptor file, const outer_layout& layout)
      : path_{std::move(path)}, file_{std::move(file)}, layout_{layout} {}
  std::uint64_t first_leaf_entry(std::uint64_t group) const;
  status write_entries(std::uint64_t first, const digest_list& digests);
  result<digest_list> read_entries(std::uint64_t first, std::uint64_t count) const;

  std::filesystem::path path_;
  file_descriptor file_;
  outer_layout layout_;
};

} // namespace weir::encrypted
