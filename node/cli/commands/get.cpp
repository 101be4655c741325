// get: a file or a folder of a content, out of the node onto the disk. Every
// block was verified by the node. A file appears under its name when it is
// whole; links are made last, so that nothing is written through one. Into a
// folder that is there nothing goes unless all of it can.
#include "node/cli/commands/content_tree.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/crew.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/tools/keep_attributes.hpp"
#include "node/cli/tools/output.hpp"
#include "node/cli/tools/target_check.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <fcntl.h>
#include <filesystem>
#include <ostream>
#include <unistd.h>

namespace weir::cli {

namespace {

namespace fs = std::filesystem;

/// Files that come at the same time: of one from a provider most is waiting.
constexpr std::size_t most_at_once = 8;

struct pending_link {
  fs::path at;
  std::string source; ///< path inside the content
};

/// Nobody has the bytes, or they are damaged; or the node is gone.
bool cannot_be_had(const error& e) {
  return e.code == errc::unreachable || e.code == errc::not_found || e.code == errc::corrupt;
}

class getting {
public:
  /// `name` is an id, or a CID.
  getting(context& c, progress& bar, const std::string& name)
      : c_{c}, bar_{bar}, force_{c.given().has("force")}, tree_{name, c.given().get("from")}, crew_{c.node(),
                                                                                                    most_at_once} {}

  /// What stands at a path of the content, then all below it. What cannot be had of a folder keeps nothing else from
  /// being written, and is named at the end.
  status run(const std::string& path, const std::string& out) {
    WEIR_TRY(auto top, tree_.at(c_.node(), path));
    if (top.type == "dir" && out == "-")
      return fail(errc::usage, "A folder cannot be written to standard output. Name a file in it, or pass -o DIR.");
    if (top.type == "dir")
      WEIR_CHECK(whole_folder(top, path, out));
    else if (std::error_code hidden; fs::is_directory(out, hidden))
      WEIR_CHECK(into(top, path, out));
    else
      WEIR_CHECK(file(c_.node(), top, path, whole_output::open(out, force_)));
    for (const auto& link : links_)
      WEIR_CHECK(or_go_on(c_.node(), link.source, make_link(link)));
    keep_folders();
    return outcome();
  }

  std::uint64_t bytes() const { return done_; }
  std::uint64_t files() const { return files_; }

private:
  /// Last, since each entry that is made changes its folder's time.
  void keep_folders() {
    for (auto at = folders_.rbegin(); at != folders_.rend(); ++at)
      if (auto fd = open_descriptor(at->first, O_RDONLY | O_DIRECTORY | O_NOFOLLOW))
        keep_attributes(fd->get(), at->second, S_IRWXU);
  }

  /// A file into a folder that is there, by the name that it has in the content.
  status into(const content_entry& top, const std::string& path, const fs::path& folder) {
    if (!unixfs::is_safe_name(top.name))
      return fail(errc::invalid_path, "The stored name is not a valid file name. Pass a file name with -o.",
                  printable(top.name));
    WEIR_CHECK(target_check{force_}.file(folder / top.name, top.size));
    return file(c_.node(), top, path, whole_output::inside(folder / top.name, force_));
  }

  status whole_folder(const content_entry& top, const std::string& path, const fs::path& out) {
    if (std::error_code hidden; fs::exists(out, hidden)) {
      target_check places{force_};
      // With a slash behind it, a link to a folder is that folder.
      WEIR_CHECK(check(path, fs::is_directory(out, hidden) ? out / "" : out, places));
      WEIR_CHECK(places.room(out));
    }
    auto listed = folder(top, path, out);
    crew_.finish();
    return listed ? stopped() : listed;
  }

  /// Before the first file is written. What cannot be listed is told by who writes it.
  status check(const std::string& path, const fs::path& out, target_check& places) {
    WEIR_TRY(auto look, places.folder(out));
    if (!look)
      return {};
    auto listed = tree_.each(c_.node(), path, [&](const content_entry& e) -> status {
      WEIR_CHECK(check_name(e));
      const auto to = out / e.name;
      if (e.type == "dir")
        return check(below(path, e.name), to, places);
      if (e.type != "symlink")
        return places.file(to, e.size);
      WEIR_CHECK(check_target_size(e.size, to));
      return places.file(to, 0);
    });
    return listed || !cannot_be_had(listed.error()) ? listed : status{};
  }

  static status check_name(const content_entry& e) {
    if (unixfs::is_safe_name(e.name))
      return {};
    return fail(errc::invalid_path, "The content has an entry whose name is not a valid file name.", printable(e.name));
  }

  status folder(const content_entry& itself, const std::string& path, const fs::path& out) {
    std::error_code wrong;
    fs::create_directories(out, wrong);
    if (wrong)
      return fail(errc::io, "The folder cannot be created: " + wrong.message(), out.string());
    WEIR_TRY(auto attr, tree_.attributes_of(c_.node(), path, itself));
    if (!attr.empty())
      folders_.emplace_back(out, attr);
    return tree_.each(c_.node(), path, [&](const content_entry& e) -> status {
      WEIR_CHECK(check_name(e));
      const auto inside = below(path, e.name);
      return or_go_on(c_.node(), inside, entry(e, inside, out / e.name));
    });
  }

  status entry(const content_entry& e, const std::string& inside, const fs::path& to) {
    if (e.type == "dir")
      return folder(e, inside, to);
    if (e.type == "symlink") {
      links_.push_back({to, inside});
      return {};
    }
    crew_.add([this, e, inside, to](client& node) {
      auto got = stopped() ? or_go_on(node, inside, file(node, e, inside, whole_output::inside(to, force_))) : status{};
      std::lock_guard hold{lock_};
      if (!got && stopped_)
        stopped_ = got;
    });
    return stopped();
  }

  /// Why no more files are asked for.
  status stopped() {
    std::lock_guard hold{lock_};
    return stopped_;
  }

  /// Fine when the node answers all the same: then others can be had.
  status or_go_on(client& node, const std::string& path, const status& got) {
    if (got || !cannot_be_had(got.error()))
      return got;
    WEIR_CHECK(node.get("/node"));
    std::lock_guard hold{lock_};
    if (lacking_++ == 0)
      first_ = got.error();
    if (lacking_ <= most_named)
      named_ += " " + path + ": " + got.error().message;
    return {};
  }

  status outcome() const {
    if (lacking_ == 0)
      return {};
    return fail(first_.code,
                "Some paths could not be retrieved; the others were written." + named_
                    + (lacking_ > most_named ? " …" : ""),
                first_.value);
  }

  status file(client& node, const content_entry& e, const std::string& path,
              const result<std::unique_ptr<whole_output>>& out) {
    if (!out)
      return out.error();
    unixfs::attributes attr;
    if (!(*out)->part().empty()) {
      WEIR_TRY(attr, tree_.attributes_of(node, path, e));
    }
    WEIR_CHECK(tree_.download(node, path, [&](bytes_view data) -> status {
      WEIR_CHECK((*out)->write(data));
      std::lock_guard hold{lock_};
      bar_.update(done_ += data.size());
      return {};
    }));
    keep_attributes((*out)->descriptor(), attr, 0);
    WEIR_CHECK((*out)->finish_soon());
    std::lock_guard hold{lock_};
    if (!e.unixfs)
      c_.note((path.empty() ? e.cid : path)
              + " is not UnixFS, so only its own block is written. `weir dag export` also writes the blocks that it "
                "links to.");
    ++files_;
    return {};
  }

  status make_link(const pending_link& link) {
    std::string target;
    WEIR_CHECK(tree_.download(c_.node(), link.source, [&](bytes_view data) -> status {
      target += as_text(data);
      return {};
    }));
    WEIR_CHECK(check_replaceable(link.at));
    WEIR_TRY(auto folder, open_descriptor(link.at.parent_path(), O_RDONLY | O_DIRECTORY));
    WEIR_CHECK(put_link(folder.get(), target, link.at.filename().string(), force_));
    ++files_;
    return {};
  }

  context& c_;
  progress& bar_;
  const bool force_;
  const content_tree tree_;
  std::vector<pending_link> links_;
  std::vector<std::pair<fs::path, unixfs::attributes>> folders_; ///< that have any
  std::mutex lock_;                                              ///< of what follows, while files come
  status stopped_;
  static constexpr std::uint64_t most_named = 8;
  std::uint64_t lacking_ = 0; ///< files, and folders that cannot be listed
  std::string named_;         ///< of these, each with its reason
  error first_;
  std::uint64_t done_ = 0;
  std::uint64_t files_ = 0;
  crew crew_; ///< goes first: it uses the others
};

result<int> get_content(context& c) {
  if (c.given().get("output").empty())
    return fail(errc::usage, "The output path is required. Pass -o OUT, or use `weir cat`.");
  auto wanted = take_apart(c.argument(0));
  // Only of a content it is known how much will come. What is pinned or hot comes all the same.
  auto found = contents_of(c.node(), wanted.name);
  if (!found && found.error().code != errc::not_found)
    return found.error();
  auto size = found ? found->front()["size"].u64().value_or(0) : 0;
  progress bar{c.err(), error_is_terminal() && !c.json()};
  bar.start("getting", wanted.path.empty() ? size : 0);
  getting work{c, bar, wanted.name};
  const auto out = output_name(c.given());
  WEIR_CHECK(work.run(wanted.path, out));
  bar.finish(counted(work.files(), "file") + ", verified");
  auto said = "{\"cid\":\"" + (found ? found->front()["cid"].text : wanted.name)
              + "\",\"bytes\":" + std::to_string(work.bytes()) + ",\"files\":" + std::to_string(work.files()) + "}";
  if (c.json())
    out == "-" ? c.note(said) : c.object(said);
  return 0;
}

status print_file(context& c, const std::string& argument) {
  const auto [name, path] = take_apart(argument);
  const content_tree tree{name, c.given().get("from")};
  WEIR_TRY(const auto entry, tree.at(c.node(), path));
  if (entry.type == "dir")
    return fail(errc::invalid_path, "This is a folder. List it with `weir ls`, or download it with `weir get`.",
                argument);
  const auto copied = tree.download(c.node(), path, [&](bytes_view data) {
    return c.out() << as_text(data) ? status{} : status{fail(errc::cancelled)};
  });
  return c.out() ? copied : status{}; // `run` reports an output that failed
}

result<int> print_files(context& c) {
  for (const auto& argument : c.given().arguments)
    WEIR_CHECK(print_file(c, argument));
  return 0;
}

} // namespace

std::vector<command> get_commands() {
  return {
      {"get CID[/PATH]",
       "Download a file or folder, verifying every block.",
       "bafy…/2024/a.jpg -o a.jpg",
       get_content,
       {{"output", "OUT", "file or folder to write, or - for standard output; required"}, force_option, from_option}},
      {"cat CID[/PATH]…",
       "Print files to standard output, verifying every block.",
       "photos/notes.txt",
       print_files,
       {from_option}},
  };
}

} // namespace weir::cli
