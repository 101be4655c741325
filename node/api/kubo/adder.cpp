// Imports the files of `add` with Kubo's defaults, so that they get the CIDs that Kubo gives them.
// Each part is a file, folder or symbolic link with its path. Each top-level name is a root, unless all are wrapped.
#include "node/api/kubo/file_decoder.hpp"
#include "node/operations/dag/codecs.hpp"
#include "storage/ipld/path.hpp"
#include "storage/unixfs/directory_builder.hpp"

#include <charconv>

namespace weir::api::kubo {

namespace adding {

struct options : add_settings {
  unixfs::profile profile = unixfs::unixfs_v0_2015();
  unixfs::attributes attr{}; ///< for every file and folder
  cid_encoder encode{};
  bool wrap = false, progress = false, silent = false, empty_folders = true;
  bool preserve_mode = false, preserve_mtime = false;
};

/// Converts the bits of Go's os.FileMode.
std::optional<std::uint32_t> posix_mode(std::int64_t go_mode) {
  const auto mode = static_cast<std::uint32_t>((go_mode & 0777) | (go_mode >> 12 & 06000) | (go_mode >> 11 & 01000));
  return mode != 0 ? std::optional{mode} : std::nullopt;
}

std::optional<unixfs::timestamp> time_of(std::int64_t seconds, std::int64_t nanoseconds) {
  if (seconds == 0)
    return std::nullopt;
  return unixfs::timestamp{seconds, static_cast<std::uint32_t>(std::clamp<std::int64_t>(nanoseconds, 0, 999'999'999))};
}

status read_size(const command& c, std::string_view name, std::size_t& into) {
  WEIR_TRY(const auto value, c.number(name, static_cast<std::int64_t>(into)));
  into = static_cast<std::size_t>(std::max<std::int64_t>(value, 0));
  return {};
}

status read_profile(const command& c, bool has_attributes, bool default_trickle, unixfs::profile& p) {
  WEIR_TRY(p.hash, parse_hash(c.option("hash").value_or("sha2-256")));
  WEIR_TRY(const auto version, c.number("cid-version", p.hash == hash_code::sha2_256 ? 0 : 1));
  p.cid_version = static_cast<int>(std::clamp<std::int64_t>(version, -1, 2));
  WEIR_TRY(p.raw_leaves, c.flag("raw-leaves", version == 1 && !has_attributes));
  if (const auto chunker = c.option("chunker", "s").value_or(""); !chunker.empty() && chunker != "default") {
    WEIR_TRY(p.chunks, unixfs::chunking::parse(chunker));
  }
  WEIR_TRY(const bool trickle, c.flag("trickle", default_trickle, "t"));
  p.layout = trickle ? unixfs::dag_layout::trickle : unixfs::dag_layout::balanced;
  WEIR_TRY(const bool inline_blocks, c.flag("inline"));
  if (inline_blocks) {
    p.inline_limit = 32;
    WEIR_CHECK(read_size(c, "inline-limit", p.inline_limit));
  }
  WEIR_CHECK(read_size(c, "max-file-links", p.file_links));
  WEIR_CHECK(read_size(c, "max-directory-links", p.directory_links));
  WEIR_CHECK(read_size(c, "max-hamt-fanout", p.hamt_fanout));
  return unixfs::check(p);
}

result<options> read_options(const command& c, add_settings settings) {
  WEIR_TRY(const bool no_copy, c.flag("nocopy"));
  if (no_copy || c.option("to-files"))
    return fail(errc::unsupported, "`add` does not support `nocopy` and `to-files`. To leave files in place, use "
                                   "`weir add --reference`.");
  options o{std::move(settings)};
  o.encode = c.encode;
  WEIR_TRY(o.wrap, c.flag("wrap-with-directory", false, "w"));
  WEIR_TRY(o.progress, c.flag("progress", false, "p"));
  WEIR_TRY(o.silent, c.flag("silent"));
  WEIR_TRY(o.empty_folders, c.flag("empty-dirs", true, "E"));
  WEIR_TRY(o.preserve_mode, c.flag("preserve-mode"));
  WEIR_TRY(o.preserve_mtime, c.flag("preserve-mtime"));
  WEIR_TRY(const auto mode, o.has_file_mode ? c.number("mode", 0) : std::int64_t{0});
  WEIR_TRY(const auto seconds, c.number("mtime", 0));
  WEIR_TRY(const auto nanoseconds, c.number("mtime-nsecs", 0));
  o.attr = {posix_mode(mode), time_of(seconds, nanoseconds)};
  WEIR_CHECK(read_profile(c, o.preserve_mode || o.preserve_mtime || !o.attr.empty(), o.trickle, o.profile));
  return o;
}

/// Decodes a part's file name, and resolves "." and ".." as Kubo does, so that the path stays below the root.
std::string path_of(const http::multipart_part& part) {
  const auto raw = part.filename.value_or("");
  const auto decoded = http::percent_decode(raw, true).value_or(raw);
  std::string path;
  std::string_view rest = decoded;
  for (auto name = ipld::take_name(rest); !name.empty(); name = ipld::take_name(rest)) {
    if (name == "..")
      path.erase(path.find('/') == path.npos ? 0 : path.rfind('/'));
    else if (name != ".")
      path.append(path.empty() ? "" : "/").append(name);
  }
  return path;
}

class adder : public file_decoder {
public:
  adder(block_sink& sink, const options& o) : sink_{sink}, options_{o} {}

private:
  /// The client sends a file's attributes in the part's name: "file?mode=0644&mtime=…".
  unixfs::attributes attributes_of(const http::multipart_part& part) const {
    const auto query = http::query::parse(part.name.substr(part.name.find('?') + 1)).value_or({});
    const auto number = [&query](std::string_view name, int base) {
      const auto text = query.get(name).value_or("0");
      std::int64_t value = 0;
      std::from_chars(text.data(), text.data() + text.size(), value, base);
      return value;
    };
    return {options_.preserve_mode ? posix_mode(number("mode", 8)) : options_.attr.mode,
            options_.preserve_mtime ? time_of(number("mtime", 10), number("mtime-nsecs", 10)) : options_.attr.mtime};
  }

  status begin_part(const http::multipart_part& part) override {
    path_ = path_of(part);
    attr_ = attributes_of(part);
    const bool is_folder = part.media_type == "application/x-directory" || part.media_type == "multipart/form-data";
    WEIR_CHECK(enter_root(is_folder));
    if (is_folder && (options_.empty_folders || !attr_.empty()))
      return tree_->add_directory(path_in_root(), attr_);
    is_symlink_ = part.media_type == "application/symlink";
    if (!is_folder && !is_symlink_)
      file_ = std::make_unique<unixfs::file_importer>(sink_, options_.profile, attr_);
    return {};
  }

  /// Finishes the current root if `path_` is outside it, and starts a tree if the part needs one.
  status enter_root(bool is_folder) {
    const auto top = path_.substr(0, path_.find('/'));
    const bool inside = options_.wrap || (top == root_name_ && top != path_);
    if (!inside)
      WEIR_CHECK(end_body());
    options_.wrap = options_.wrap || (is_folder && path_.empty()); // A folder without a name contains all that follows.
    if (tree_ || !(options_.wrap || is_folder || top != path_))
      return {};
    root_name_ = options_.wrap ? "" : top;
    tree_ = std::make_unique<unixfs::directory_builder>(sink_, options_.profile);
    tree_->on_folder([this](std::string_view path, const unixfs::child& node) {
      report(root_name_ + (root_name_.empty() || path.empty() ? "" : "/") + std::string{path}, node.id, node.dag_size);
    });
    return tree_->add_directory("", options_.attr);
  }

  std::string path_in_root() const {
    return root_name_.empty() ? path_ : path_.substr(std::min(root_name_.size() + 1, path_.size()));
  }

  status part_data(bytes_view data) override {
    if (is_symlink_) {
      target_ += as_text(data);
      if (target_.size() > unixfs::directory_limits{}.target_size)
        return fail(errc::too_large, "The target of the symbolic link is too long.", path_);
    } else if (file_) {
      WEIR_CHECK(file_->write(data));
      if (options_.progress)
        output += options_.format({path_, {}, file_->size()});
    }
    return {};
  }

  status end_part() override {
    unixfs::imported node;
    if (std::exchange(is_symlink_, false)) {
      unixfs::node_writer writer{sink_, options_.profile};
      WEIR_TRY(const auto link, writer.put_symlink(std::exchange(target_, {}), attr_));
      node = {link.id, link.file_size, link.dag_size, 1};
    } else if (file_) {
      WEIR_TRY(node, std::exchange(file_, nullptr)->finish());
    } else {
      return {};
    }
    if (path_.empty())
      path_ = node.id.text();
    if (!options_.silent)
      report(path_, node.id, node.dag_size);
    return tree_ ? tree_->add(path_in_root(), node) : end_root(node.id);
  }

  status end_body() override {
    if (!tree_)
      return {};
    WEIR_TRY(const auto root, std::exchange(tree_, nullptr)->finish());
    return end_root(root.id);
  }

  status end_root(const cid& root) { return options_.pin ? add_root(root) : status{}; }

  void report(const std::string& name, const cid& id, std::uint64_t dag_size) {
    output += options_.format({name, options_.encode(id), dag_size});
  }

  block_sink& sink_;
  options options_;
  std::unique_ptr<unixfs::directory_builder> tree_; ///< of the current root, if that is a folder
  std::string root_name_;                           ///< empty for a wrapping folder

  // The current part.
  std::string path_, target_;
  unixfs::attributes attr_;
  std::unique_ptr<unixfs::file_importer> file_;
  bool is_symlink_ = false;
};

} // namespace adding

std::string added_line(const added_file& file) {
  if (file.cid.empty())
    return json_line(json::object({{"Name", file.name}, {"Bytes", file.size}}));
  const auto size = file.is_car ? json::scalar(file.size) : json::scalar(std::to_string(file.size));
  return json_line(json::object({{"Name", file.name}, {"Hash", file.cid}, {"Size", size}}));
}

result<std::shared_ptr<file_decoder>> make_adder(const command& c, block_sink& sink, add_settings settings) {
  WEIR_TRY(const auto options, adding::read_options(c, std::move(settings)));
  return std::shared_ptr<file_decoder>{std::make_shared<adding::adder>(sink, options)};
}

} // namespace weir::api::kubo
