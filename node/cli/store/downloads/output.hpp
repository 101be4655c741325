#pragma once
// A file that a command writes: it gets its name when it is whole, and never
// takes the place of another unless that was asked for, or the other is empty.
// Until then it has a name of its own beside it, which goes when the command
// fails or is interrupted. "-" is standard output.
#include "messages/types/result.hpp"
#include "node/cli/interrupt.hpp"
#include "node/cli/options.hpp"
#include "storage/support/file.hpp"

#include <filesystem>
#include <memory>
#include <optional>

#include <fcntl.h>

namespace weir::cli {

inline const option force_option{"force", "", "overwrite existing files"};

struct output_path {
  std::filesystem::path path;
  int folder = AT_FDCWD; ///< the parent, if it is open; the path may then be longer than PATH_MAX
  bool is_named = false; ///< by the user, so it may be "-", a link or a device

  /// Relative to `folder`.
  std::filesystem::path name() const { return folder == AT_FDCWD ? path : path.filename(); }
};

class whole_output {
public:
  /// What a person named. Links are followed; a pipe or a device is written as
  /// it stands. errc::already_exists, before anything is written; errc::io.
  static result<std::unique_ptr<whole_output>> open(const std::string& path, bool force);
  /// What something else named, in a folder that is filled: with `force` takes the
  /// place of a file or a link. errc::already_exists, of a file at `finish`.
  static result<std::unique_ptr<whole_output>> inside(const std::filesystem::path& path, bool force);
  /// As `inside`, for a caller that has checked what is there. `part` is relative to the folder, which must stay open.
  static result<std::unique_ptr<whole_output>> begin(const output_path& at, bool force);
  /// Without `finish` nothing is left.
  ~whole_output();

  status write(bytes_view data);
  /// On the disk, and under its name.
  status finish();
  /// Under its name; the rest when the system likes. For many files.
  status finish_soon();

  /// Before the first write: uses this file, in the target's folder, in place of its own. It does not delete it.
  void continue_in(std::filesystem::path part, file_descriptor file);

  /// The target, after the links that `open` follows.
  const std::filesystem::path& path() const { return path_; }
  int descriptor() const { return fd_.get(); }
  /// The file until it has its name, for who writes it by a path; empty when
  /// this is standard output, a pipe or a device.
  const std::filesystem::path& part() const { return part_; }
  /// Another last name than it was opened with.
  void call(const std::string& name) { path_.replace_filename(name); }

private:
  whole_output() = default;

  std::filesystem::path path_, part_;
  std::optional<when_interrupted> undo_;
  file_descriptor fd_;
  bool force_ = false, owns_part_ = true;
  int folder_ = AT_FDCWD;
};

/// What -o says; "-" also when that is called /dev/stdout.
std::string output_name(const parsed& given);
/// Before the work: errc::already_exists for a file that is there, without --force; errc::usage for one that is read.
status check_output(const parsed& given);
/// A folder for what has to wait until it is written to `output`: beside the
/// file, since there it must fit, too. errc::not_found when TMPDIR names none.
result<std::filesystem::path> waiting_folder(const std::string& output);
/// errc::already_exists, for a file that only --force replaces.
error already_taken(const std::filesystem::path& path);
/// errc::already_exists when neither a file nor a link may be put here.
status check_replaceable(const std::filesystem::path& path);

/// For a file that is not whole yet: short, and nobody else's.
std::string unfinished_name();
/// Whether the name has the form of an `unfinished_name`, with this suffix.
bool is_temporary_name(std::string_view name, std::string_view suffix = ".part");
/// Moves a finished file to its name in the same folder; both relative to an
/// open folder (AT_FDCWD is the present one). errc::already_exists.
status give_name(int folder, const std::string& part, const std::string& name, bool force);

} // namespace weir::cli
