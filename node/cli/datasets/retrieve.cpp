// weir retrieve: a file, a range or a folder of a data set. A file gets its name when it is complete. Links are made
// last, so that nothing is written through one.
#include "adapters/json/writer.hpp"
#include "messages/types/units.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/crew.hpp"
#include "node/cli/datasets/commands.hpp"
#include "node/cli/datasets/dataset_files.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/tools/keep_attributes.hpp"
#include "node/cli/tools/output.hpp"
#include "node/cli/tools/target_check.hpp"
#include "storage/datasets/file_list.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <algorithm>
#include <map>

#include <fcntl.h>

namespace weir::cli {

namespace retrieve_command {

namespace fs = std::filesystem;

constexpr std::size_t parallel_files = 8;
constexpr std::uint64_t max_named_failures = 8;

class retrieval {
public:
  retrieval(context& c, dataset_files& files, progress& bar)
      : c_{c}, files_{files}, bar_{bar}, force_{c.given().has("force")} {}

  status write_range(dataset_files& from, const dataset_file& file, std::uint64_t offset, std::uint64_t length,
                     whole_output& out) {
    if (length > 0)
      WEIR_CHECK(from.read(file.path, offset, length, [&](bytes_view data) -> status {
        WEIR_CHECK(out.write(data));
        const std::lock_guard lock{mutex_};
        bar_.update(bytes += data.size());
        return {};
      }));
    if (!out.part().empty() && length == file.size)
      keep_attributes(out.descriptor(), file.attributes, 0);
    WEIR_CHECK(out.finish_soon());
    const std::lock_guard lock{mutex_};
    ++written;
    return {};
  }

  status write_link(const dataset_file& link, const fs::path& to) {
    WEIR_CHECK(check_replaceable(to));
    WEIR_TRY(const auto folder, open_descriptor(to.has_parent_path() ? to.parent_path() : ".", O_RDONLY | O_DIRECTORY));
    WEIR_CHECK(put_link(folder.get(), datasets::unescape_name(link.target), to.filename().string(), force_));
    ++written;
    return {};
  }

  /// A file that no source has does not stop the others.
  status write_folder(const dataset_file& top, const fs::path& out) {
    WEIR_CHECK(make_plain_folder(out));
    std::vector<std::pair<dataset_file, fs::path>> links, folders;
    if (!top.attributes.empty())
      folders.emplace_back(top, out);
    crew workers{c_.node(), parallel_files};
    const auto listed = files_.list(top.path, true, [&](const dataset_file& entry) -> status {
      WEIR_TRY(const auto to, target_of(entry, top, out));
      if (entry.type == "dir" && !entry.attributes.empty())
        folders.emplace_back(entry, to);
      if (entry.type == "dir")
        return make_plain_folder(to);
      if (entry.type == "symlink")
        links.emplace_back(entry, to);
      else
        workers.add([this, entry, to](client&) { note_outcome(entry, write_file(entry, to)); });
      const std::lock_guard lock{mutex_};
      return fatal_;
    });
    workers.finish();
    if (!listed)
      return listed.error();
    WEIR_CHECK(fatal_);
    for (const auto& [link, to] : links)
      WEIR_CHECK(write_link(link, to));
    for (const auto& [folder, at] : folders) // last, because writing into a folder changes its mtime
      if (const auto opened = open_descriptor(at, O_RDONLY | O_DIRECTORY | O_NOFOLLOW))
        keep_attributes(opened->get(), folder.attributes, S_IRWXU);
    if (failures_ == 0)
      return {};
    return fail(errc::unreachable, counted(failures_, "file") + " could not be retrieved; the others were written."
                                       + failed_paths_ + (failures_ > max_named_failures ? " …" : ""));
  }

  std::uint64_t written = 0, bytes = 0;

private:
  static result<fs::path> target_of(const dataset_file& entry, const dataset_file& top, const fs::path& out) {
    const auto names = split_at(std::string_view{entry.path}.substr(std::min(top.path.size(), entry.path.size())), '/');
    if (!datasets::is_below(entry.path, top.path) || !std::ranges::all_of(names, unixfs::is_safe_name))
      return fail(errc::invalid_path, "The data set has an entry that is not a valid path.", printable(entry.path));
    return out / datasets::unescape_name(join_with(names, "/"));
  }

  /// Refuses a link to a folder.
  status make_plain_folder(const fs::path& at) const {
    WEIR_CHECK(target_check{force_}.folder(at));
    std::error_code code;
    fs::create_directories(at, code);
    return code ? fail(errc::io, "The folder cannot be created: " + code.message() + ".", at.string()) : status{};
  }

  status write_file(const dataset_file& entry, const fs::path& to) {
    WEIR_CHECK(target_check{force_}.file(to, entry.size));
    WEIR_TRY(const auto out, whole_output::inside(to, force_));
    return write_range(own_reader(), entry, 0, entry.size, *out);
  }

  dataset_files& own_reader() {
    const std::lock_guard lock{mutex_};
    auto& reader = readers_[std::this_thread::get_id()];
    if (!reader)
      reader = files_.clone();
    return *reader;
  }

  void note_outcome(const dataset_file& entry, const status& outcome) {
    if (outcome)
      return;
    const std::lock_guard lock{mutex_};
    if (outcome.error().code != errc::unreachable && outcome.error().code != errc::not_found)
      fatal_ = outcome;
    else if (++failures_ <= max_named_failures)
      failed_paths_ += " " + entry.path + ": " + outcome.error().message;
  }

  context& c_;
  dataset_files& files_;
  progress& bar_;
  bool force_;
  std::mutex mutex_; ///< of the counters and what follows
  std::map<std::thread::id, std::unique_ptr<dataset_files>> readers_;
  status fatal_;
  std::uint64_t failures_ = 0;
  std::string failed_paths_;
};

result<int> retrieve(context& c) {
  const auto& given = c.given();
  WEIR_TRY(const auto offset, parse_size(given.get("offset", "0")));
  WEIR_TRY(const auto max_length,
           given.has("length") ? parse_size(given.get("length")) : result<std::uint64_t>{UINT64_MAX});
  WEIR_TRY(const auto set, open_dataset(c, c.argument(0)));
  WEIR_TRY(const auto top, set.files->find(set.path));
  const auto named = given.has("output") ? output_name(given) : ".";
  if (top.type != "file" && (named == "-" || given.has("offset") || given.has("length")))
    return fail(errc::usage, "--offset, --length and standard output need a file. Name a file in the data set.");
  if (offset > top.size)
    return fail(errc::invalid_range, "--offset is beyond the end of the file.", std::to_string(offset),
                std::to_string(top.size));
  const auto name = top.path.empty() ? set.name : datasets::unescape_name(datasets::name_of(top.path));
  if (!unixfs::is_safe_name(name))
    return fail(errc::invalid_path, "The data set has an entry that is not a valid path.", printable(name));
  std::error_code code;
  const bool into_folder = named != "-" && fs::is_directory(named, code);
  const auto out = into_folder ? fs::path{named} / name : fs::path{named};
  const auto length = std::min(top.size - offset, max_length);

  progress bar{c.err(), error_is_terminal() && !c.json()};
  bar.start("retrieving", length);
  retrieval work{c, *set.files, bar};
  if (top.type == "file") {
    const bool force = given.has("force");
    if (into_folder)
      WEIR_CHECK(target_check{force}.file(out, length));
    WEIR_TRY(const auto file, into_folder ? whole_output::inside(out, force) : whole_output::open(named, force));
    WEIR_CHECK(work.write_range(*set.files, top, offset, length, *file));
  } else {
    WEIR_CHECK(top.type == "dir" ? work.write_folder(top, out) : work.write_link(top, out));
  }
  bar.finish(counted(work.written, "file") + ", verified");
  const auto summary = json::writer{}
                           .begin_object()
                           .member("output", datasets::escape_name(out.string()))
                           .member("files", work.written)
                           .member("bytes", work.bytes)
                           .end_object()
                           .take();
  if (c.json())
    named == "-" ? c.note(summary) : c.object(summary);
  return 0;
}

} // namespace retrieve_command

status write_dataset(context& c, dataset_files& files, const std::filesystem::path& out, written_dataset& written) {
  WEIR_TRY(const auto top, files.find(""));
  progress bar{c.err(), error_is_terminal() && !c.json()};
  bar.start("extracting", top.size);
  retrieve_command::retrieval work{c, files, bar};
  auto outcome = work.write_folder(top, out);
  written = {work.written, work.bytes};
  return outcome;
}

std::vector<command> retrieve_commands() {
  auto options = dataset_source_options();
  options.insert(
      options.begin(),
      {{"output", "OUT", "an existing folder to write into, a new name, or - for standard output (default: .)"},
       {"offset", "SIZE", "begin at this byte of the file"},
       {"length", "SIZE", "write at most this many bytes of the file"},
       force_option});
  return {{"retrieve DATASET[/PATH]",
           "Download a file or folder of a data set, from the local CARs or from providers, verifying every block. "
           "DATASET is its name or id, the /ipfs/ or /ipns/ link of its index, or a DNSLink domain.",
           "survey/2024/a.fits --output .", retrieve_command::retrieve, std::move(options)}};
}

} // namespace weir::cli
