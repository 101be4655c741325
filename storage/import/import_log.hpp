#pragma once
// What an import into pieces needs to go on after an interruption (internal to
// storage/import). One text file, lines of:
//
//   weir import 1 FINGERPRINT
//   file START SIZE MTIME NSEC CTIME NSEC INODE PATH   (PATH in hexadecimal)
//   leaf CID DAG_SIZE FILE_SIZE                        (of that file, from byte START on)
//   piece CID PADDED PAYLOAD ROOT CAR_SIZE BLOCKS
//
// Only what stands before the last whole `piece` line counts: the blocks after
// it were not durable. Whatever does not parse ends the log. It is read line by
// line, and a `digest_table` says where each leaf stands.
#include "storage/import/piece_set.hpp"
#include "storage/support/digest_table.hpp"

namespace weir {

class import_log : public leaf_memory {
public:
  /// One run at a time: errc::data_in_use while another one has the log.
  /// Reads `folder`/unfinished.log if it is of this fingerprint, and goes on
  /// writing behind what counts; else begins a new one. Pieces that a run of
  /// another fingerprint left are errc::already_exists, or go with `replace`.
  static result<std::unique_ptr<import_log>> open(const std::filesystem::path& folder, const std::string& fingerprint,
                                                  bool replace);

  const std::vector<set_piece>& pieces() const { return pieces_; }
  /// Pieces from here on are not believed (their files are not what they were). Before anything is added.
  status forget_from(std::size_t piece);
  /// From now on it recalls the leaves of earlier runs whose block is held.
  status take_leaves(const std::function<result<bool>(const cid&)>& held);
  /// Durable when it returns. Fails also when leaves before it could not be written.
  status add(const set_piece& p);
  /// All is done: the log goes.
  status remove();

  result<std::optional<unixfs::child>> recall(const std::string& file, const struct stat& info,
                                              std::uint64_t at) override;
  void begin(const std::string& file, const struct stat& info, std::uint64_t at) override;
  void learn(const unixfs::child& leaf) override;

private:
  /// Gets a line without its end, and where it begins; false ends the reading.
  using line_visitor = std::function<result<bool>(std::string_view line, std::uint64_t at)>;

  explicit import_log(const std::filesystem::path& folder);
  status open_alone();
  status each_line(const line_visitor& visit) const;
  status find_pieces();
  status clear_others(bool replace) const;
  void write_out();

  std::filesystem::path path_;
  file_descriptor fd_;
  std::string first_;
  std::string text_; ///< not written yet
  status failed_;    ///< then nothing more is written: leaves behind a gap would be taken for those in it
  std::vector<set_piece> pieces_;
  std::vector<std::uint64_t> ends_; ///< of the text behind each piece of earlier runs
  digest_table leaves_;
};

} // namespace weir
