#include "node/cli/commands/add_tree.hpp"

#include "adapters/json/writer.hpp"
#include "node/cli/commands/add_preserved.hpp"
#include "node/cli/commands/file_sender.hpp"
#include "node/cli/commands/placement.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/commands/upload.hpp"
#include "node/cli/tools/input.hpp"
#include "node/cli/tree_walk.hpp"
#include "node/cli/units.hpp"
#include "storage/import/named_source.hpp"

#include <filesystem>
#include <unistd.h>

namespace weir::cli {

namespace {

struct totals {
  std::uint64_t bytes = 0;
  std::uint64_t things = 0;
};

class adding {
public:
  adding(context& c, progress& bar) : c_{c}, bar_{bar}, upload_{c.node()} {}

  result<json::value> run(const std::string& path) {
    if (path == "-")
      return run_input(path, "import");
    WEIR_TRY(auto name, content_name(path));
    if (resolve_source(path).value_or({}).is_stream)
      return run_input(path, name);
    totals all;
    WEIR_CHECK(look_at(path, all));
    WEIR_CHECK(upload_.open(wish(name)));
    bar_.start("adding", all.bytes);
    WEIR_CHECK(is_preserved(c_.given()) ? send_preserved(c_, bar_, path, upload_.path()) : send_all(path));
    WEIR_TRY(auto made, upload_.commit());
    bar_.finish(std::to_string(all.things) + (all.things == 1 ? " file" : " files"));
    return made;
  }

private:
  /// Before anything is sent. All that cannot be kept is named at once: among many old files there may be many.
  status look_at(const std::string& path, totals& all) {
    std::vector<error> flaws; // the first one alone is the answer
    auto tell = [this](const error& e) { c_.note(e.value + "  " + e.message.substr(0, e.message.find(';'))); };
    auto count = [&all](const found_file& f) -> status {
      all.bytes += f.size;
      ++all.things;
      return {};
    };
    std::uint64_t flawed = 0;
    WEIR_CHECK(walk_tree(path, count, [&](const error& e) {
      if (++flawed == 1)
        return flaws.push_back(e);
      if (flawed == 2)
        tell(flaws[0]);
      tell(e);
    }));
    if (flawed < 2)
      return flawed == 0 ? status{} : status{flaws[0]};
    return fail(flaws[0].code,
                "Nothing of it was added: these " + std::to_string(flawed)
                    + " things cannot be kept. Rename them or move them away, then add it again; convmv renames whole "
                      "folders to UTF-8.",
                printable(path));
  }

  /// What comes out of a pipe is one file.
  result<json::value> run_input(const std::string& path, const std::string& name) {
    if (c_.given().has("reference") || is_preserved(c_.given()))
      return fail(errc::usage, "Only files have a place, permissions and times; this is standard input or a pipe.",
                  path);
    WEIR_CHECK(upload_.open(wish(name)));
    bar_.start("adding", 0);
    WEIR_CHECK(send_stream(path, ""));
    WEIR_TRY(auto made, upload_.commit());
    bar_.finish("1 file");
    return made;
  }

  /// Sends a file whose size is not known before its end. "-" is standard input.
  status send_stream(const std::string& source, const std::string& path) {
    file_descriptor file;
    if (source != "-") {
      WEIR_TRY(file, open_stream(source));
    }
    WEIR_CHECK(c_.node().put(upload_.path() + "/files/" + coded(path, true), std::nullopt,
                             [&](std::span<std::uint8_t> into) -> result<std::size_t> {
                               WEIR_TRY(auto n, read_some(file ? file.get() : STDIN_FILENO, into, source));
                               if (path.empty()) // in a folder the bar belongs to the `file_sender`
                                 bar_.update(done_ += n);
                               return n;
                             }));
    return {};
  }

  std::string wish(const std::string& name) const {
    const auto& g = c_.given();
    json::writer w;
    w.begin_object().member("name", g.get("name", name));
    if (g.has("instance"))
      w.member("instance", g.get("instance"));
    if (g.has("bucket"))
      w.member("bucket", g.get("bucket"));
    if (auto copies = parse_number(g.get("copies")); copies)
      w.member("copies", *copies);
    write_placement(w, g);
    w.end_object();
    return w.take();
  }

  status send_all(const std::string& path) {
    file_sender files{c_.node(), upload_.path(), bar_};
    WEIR_CHECK(walk_tree(path, [&](const found_file& f) {
      return f.type != found_file::kind::file ? send_name(f)
             : c_.given().has("reference")    ? refer_to(f)
             : f.unsized                      ? send_stream(f.disk_path, f.path)
                                              : files.send(f);
    }));
    return files.finish();
  }

  /// A link, or an empty folder.
  status send_name(const found_file& f) {
    json::writer w;
    w.begin_object().member("path", f.path);
    if (f.type == found_file::kind::link)
      w.member("target", f.target);
    w.end_object();
    auto where = f.type == found_file::kind::link ? "/symlinks" : "/folders";
    auto answer = c_.node().send("POST", upload_.path() + where, w.take());
    return answer ? status{} : status{answer.error()};
  }

  /// The node reads it where it lies: on this machine, then.
  status refer_to(const found_file& f) {
    WEIR_TRY(auto file, open_found(f)); // what this user may not read is not added
    WEIR_TRY(auto name, whole_name(f.disk_path));
    json::writer w;
    w.begin_object().member("path", f.path).member("file", name).member("size", f.size).end_object();
    auto body = w.take();
    const auto before = done_;
    for (;;) {
      WEIR_TRY(auto answer, c_.node().send("POST", upload_.path() + "/references", body));
      auto more = answer["more"].u64();
      if (!more)
        break;
      bar_.update(before + answer["done"].u64().value_or(0));
      json::writer next;
      body = next.begin_object().member("more", *more).end_object().take();
    }
    bar_.update(done_ += f.size);
    return file.unchanged();
  }

  /// Links on the way to it are gone; one at its end is the node's to refuse.
  static result<std::string> whole_name(const std::string& disk_path) {
    std::error_code code;
    const std::filesystem::path path{disk_path};
    auto folder = std::filesystem::canonical(path.has_parent_path() ? path.parent_path() : ".", code);
    if (code)
      return os_error(code.value(), "This file cannot be read", path);
    return (folder / path.filename()).string();
  }

  context& c_;
  progress& bar_;
  upload upload_;
  std::uint64_t done_ = 0;
};

} // namespace

result<json::value> add_tree(context& c, progress& bar, const std::string& path) {
  return adding{c, bar}.run(path);
}

} // namespace weir::cli
