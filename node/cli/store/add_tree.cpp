#include "node/cli/store/add_tree.hpp"

#include "adapters/json/build.hpp"
#include "adapters/json/writer.hpp"
#include "messages/actors/content.hpp"
#include "node/cli/filecoin/encryption.hpp"
#include "node/cli/filecoin/placement.hpp"
#include "node/cli/store/add_preserved.hpp"
#include "node/cli/store/file_sender.hpp"
#include "node/cli/store/offline/input.hpp"
#include "node/cli/store/upload.hpp"
#include "node/cli/support/copies_warning.hpp"
#include "node/cli/support/path_filter.hpp"
#include "node/cli/support/room_waiter.hpp"
#include "node/cli/tree_walk.hpp"
#include "storage/import/named_source.hpp"
#include "storage/support/real_size.hpp"

#include <filesystem>
#include <unistd.h>

namespace weir::cli {

namespace {

struct totals {
  std::uint64_t bytes = 0;
  std::uint64_t real_bytes = 0; ///< without holes and runs of zeros
  std::uint64_t things = 0;
};

class adding {
public:
  adding(context& c, progress& bar) : c_{c}, bar_{bar}, upload_{c.node()} {}

  result<json::value> run(const std::string& path) {
    WEIR_TRY(excluded_, exclude_rules(c_, path));
    if (path == "-")
      return run_input(path, "import");
    WEIR_TRY(auto name, content_name(path));
    if (resolve_source(path).value_or({}).is_stream)
      return run_input(path, name);
    totals all;
    WEIR_CHECK(look_at(path, all));
    WEIR_TRY(const auto body, upload_request(c_, name));
    WEIR_TRY(auto request, json::parse(body));
    if (all.bytes > max_chunk && !c_.given().has("reference"))
      member_at(request, "size") = json::scalar(all.real_bytes);
    bar_.start("adding", all.bytes);
    // An upload that has lost its room to others starts again, so that it holds none while it waits.
    WEIR_CHECK(room_.run([&]() -> status {
      WEIR_CHECK(upload_.open(request.dump()));
      done_ = 0;
      return is_preserved(c_.given()) ? send_preserved(c_, bar_, path, upload_.path(), excluded_) : send_all(path);
    }));
    WEIR_TRY(auto made, upload_.commit());
    bar_.finish(counted(all.things, "file"));
    return made;
  }

private:
  /// Before anything is sent. All that cannot be kept is named at once: among many old files there may be many.
  status look_at(const std::string& path, totals& all) {
    std::vector<error> flaws; // the first one alone is the answer
    auto tell = [this](const error& e) { c_.note(e.value + "  " + e.message.substr(0, e.message.find(';'))); };
    auto count = [&all](const found_file& f) -> status {
      all.bytes += f.size;
      all.real_bytes += estimate_real_size(f.disk_path, f.size);
      ++all.things;
      return {};
    };
    path_filter filter{excluded_, path};
    noted_paths hidden;
    auto skip = [&](const std::string& inside, bool is_folder) {
      if (filter.skip(inside, is_folder))
        return true;
      if (("/" + inside).find("/.") == inside.rfind('/') + 1) // not below another hidden name
        hidden.add(inside);
      return false;
    };
    std::uint64_t flawed = 0;
    auto on_flaw = [&](const error& e) {
      if (++flawed == 1)
        return flaws.push_back(e);
      if (flawed == 2)
        tell(flaws[0]);
      tell(e);
    };
    WEIR_CHECK(walk_tree(path, count, on_flaw, skip, std::bind_front(&path_filter::add_unstored, &filter)));
    filter.report(c_);
    if (hidden.count > 0 && !c_.given().has("quiet"))
      c_.note("Hidden files are included (" + hidden.text() + "). --exclude '.*' leaves them out.");
    if (flawed < 2)
      return flawed == 0 ? status{} : status{flaws[0]};
    return fail(flaws[0].code,
                "Nothing was added, because these " + std::to_string(flawed)
                    + " paths cannot be stored. Rename, move or --exclude them; convmv renames whole folders to UTF-8.",
                printable(path));
  }

  /// What comes out of a pipe is one file.
  result<json::value> run_input(const std::string& path, const std::string& name) {
    if (c_.given().has("reference") || c_.given().has("preserve-mode") || c_.given().has("preserve-mtime"))
      return fail(errc::usage,
                  "--reference, --preserve-mode and --preserve-mtime need files, not standard input or a pipe.", path);
    WEIR_TRY(auto body, upload_request(c_, name));
    WEIR_CHECK(upload_.open(body));
    bar_.start("adding", 0);
    WEIR_CHECK(is_preserved(c_.given()) ? send_preserved(c_, bar_, path, upload_.path(), {}) : send_stream(path, ""));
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

  bool is_excluded(const std::string& inside, bool is_folder) const {
    return !excluded_.empty() && excluded_.excludes(inside, is_folder);
  }

  status send_all(const std::string& path) {
    file_sender files{c_.node(), upload_.path(), bar_};
    auto send = [&](const found_file& f) {
      return f.type != found_file::kind::file ? send_name(f)
             : c_.given().has("reference")    ? refer_to(f)
             : f.unsized                      ? send_stream(f.disk_path, f.path)
                                              : files.send(f);
    };
    WEIR_CHECK(walk_tree(path, send, {}, std::bind_front(&adding::is_excluded, this)));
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
      json::value answer;
      WEIR_CHECK(room_.run([&]() -> status {
        WEIR_TRY(answer, c_.node().send("POST", upload_.path() + "/references", body));
        return {};
      }));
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
      return os_error(code.value(), "The file cannot be read", path);
    return (folder / path.filename()).string();
  }

  context& c_;
  progress& bar_;
  upload upload_;
  ignore_rules excluded_;
  std::uint64_t done_ = 0;
  room_waiter room_{[this](const std::string& why) { bar_.show(why, done_); }};
};

} // namespace

std::vector<option> upload_options(const std::vector<option>& own) {
  std::vector<option> all{{"name", "NAME", "name of the content (default: the file's name)"},
                          {"bucket", "NAME", "put it into this bucket of yours (default: the global bucket)"},
                          {"copies", "N", "number of copies on distinct providers (default: 6, or 2 in warm storage)"},
                          providers_option,
                          exclude_providers_option,
                          allow_padding_option,
                          storage_option,
                          {"ipfs-indexing", "", "warm providers announce its blocks to IPFS; needs --public"},
                          encrypt_option,
                          no_encrypt_option};
  for (const auto& o : own)
    all.emplace_back(o).field = not_sent;
  return all;
}

result<std::string> upload_request(context& c, const std::string& name) {
  if (c.given().get("copies") == "0")
    return fail(errc::usage, "--copies must be at least 1.", "0");
  if (c.given().has("ipfs-indexing") && !c.given().has("public"))
    return fail(
        errc::usage,
        "Only a public content can be announced to IPFS. Use `weir add --public`, or leave out --ipfs-indexing.");
  warn_of_missing_providers(c);
  WEIR_TRY(auto request, request_for(c, "POST /uploads -"));
  member_at(request.body, "name") = json_string(c.given().get("name", name));
  if (c.given().has("public") && c.given().has("encrypt"))
    return fail(errc::usage, "A public content is not encrypted. Leave out --public or --encrypt.");
  if (c.given().has("public")) { // it is declared public only after it has been put in a bucket
    const auto node = c.node().get("/encryption").value_or({});
    if (node["available"].boolean() && (node["encrypt"].boolean() || c.given().has("bucket")))
      member_at(request.body, "encryption") = json_string("off");
  }
  if (c.given().has("instance"))
    member_at(request.body, "instance") = json_string(c.given().get("instance"));
  return request.body.dump();
}

result<json::value> add_tree(context& c, progress& bar, const std::string& path) {
  return adding{c, bar}.run(path);
}

} // namespace weir::cli
