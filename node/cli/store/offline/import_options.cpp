#include "node/cli/store/offline/import_options.hpp"

#include "messages/types/units.hpp"
#include "storage/hash/digest.hpp"
#include "storage/import/named_source.hpp"

namespace weir::cli {

namespace {

result<std::uint64_t> hash_named(const std::string& name) {
  if (name == "sha2-256")
    return hash_code::sha2_256;
  if (name == "sha2-512")
    return hash_code::sha2_512;
  if (name == "sha3-256")
    return hash_code::sha3_256;
  if (name == "blake2b-256")
    return hash_code::blake2b_256;
  if (name == "blake3")
    return hash_code::blake3;
  return fail(errc::usage, "--hash must be sha2-256, sha2-512, sha3-256, blake2b-256 or blake3.", name);
}

/// Leaves `into` alone when the option is not there.
template <class T>
status take_number(const parsed& given, std::string_view name, T& into) {
  if (!given.has(name))
    return {};
  auto n = parse_number(given.get(name));
  if (!n)
    return fail(errc::usage, "--" + std::string{name} + " must be a whole number.", given.get(name));
  into = static_cast<T>(*n);
  return {};
}

status take_version(const parsed& given, unixfs::profile& how) {
  if (given.has("cid-version")) {
    how.cid_version = given.get("cid-version") == "0" ? 0 : 1;
    if (!given.has("profile")) // which says it itself, as in Kubo
      how.raw_leaves = how.cid_version == 1;
  }
  if (given.has("hash")) {
    WEIR_TRY(how.hash, hash_named(given.get("hash")));
  }
  if (given.has("raw-leaves"))
    how.raw_leaves = given.get("raw-leaves") == "true";
  return {};
}

status take_attributes(const parsed& given, tree_import_options& out) {
  out.keep_mode = given.has("preserve-mode");
  out.keep_mtime = given.has("preserve-mtime");
  if (!out.keep_mode && !out.keep_mtime)
    return {};
  if (given.get("raw-leaves") == "true")
    return fail(errc::usage, "--raw-leaves cannot be combined with --preserve-mode or --preserve-mtime.");
  out.how.raw_leaves = false;
  return {};
}

status take_inline(const parsed& given, unixfs::profile& how) {
  if (!given.has("inline"))
    return {};
  how.inline_limit = 32;
  return take_number(given, "inline-limit", how.inline_limit);
}

} // namespace

std::vector<option> import_option_table() {
  return {
      profile_option,
      {"cid-version", "0|1", "CID version; without --profile, 0 also turns raw leaves off", false, {"0", "1"}},
      {"raw-leaves", "true|false", "store file data as raw blocks", false, {"true", "false"}},
      {"chunker", "TEXT", "size-BYTES, rabin-MIN-AVG-MAX or buzhash"},
      {"max-file-links", "N", "maximum links in a file node"},
      {"max-directory-links", "N", "entries at which a folder becomes a HAMT; 0 decides by size"},
      {"max-hamt-fanout", "N", "width of a HAMT, a power of two from 8 to 1024"},
      {"hash", "NAME", "sha2-256, sha2-512, sha3-256, blake2b-256 or blake3"},
      {"inline", "", "inline small blocks into their CIDs"},
      {"inline-limit", "BYTES", "largest block to inline, in bytes (default: 32)"},
      {"trickle", "", "use the trickle layout"},
      {"hidden",
       "true|false",
       "include names that begin with a dot (default: true, unless --profile is given)",
       false,
       {"true", "false"}},
      {"preserve-mode", "", "keep permissions"},
      {"preserve-mtime", "", "keep modification times"},
  };
}

result<tree_import_options> import_options_of(const parsed& given) {
  tree_import_options out;
  if (given.has("profile")) {
    auto named = unixfs::find_profile(given.get("profile"));
    if (!named)
      return fail(errc::usage, "--profile must be one of " + named.error().limit + ".", given.get("profile"));
    out.how = *named;
  }
  WEIR_CHECK(take_version(given, out.how));
  if (given.has("chunker")) {
    auto chunks = unixfs::chunking::parse(given.get("chunker"));
    if (!chunks)
      return fail(errc::usage, "--chunker: " + chunks.error().message, given.get("chunker"));
    out.how.chunks = *chunks;
  }
  WEIR_CHECK(take_number(given, "max-file-links", out.how.file_links));
  WEIR_CHECK(take_number(given, "max-directory-links", out.how.directory_links));
  WEIR_CHECK(take_number(given, "max-hamt-fanout", out.how.hamt_fanout));
  WEIR_CHECK(take_inline(given, out.how));
  if (given.has("trickle"))
    out.how.layout = unixfs::dag_layout::trickle;
  out.hidden = given.has("hidden") ? given.get("hidden") == "true" : !given.has("profile");
  WEIR_CHECK(take_attributes(given, out));
  if (auto good = unixfs::check(out.how); !good)
    return fail(errc::usage, good.error().message, good.error().value, good.error().limit);
  return out;
}

void say_left_out(context& c, const std::string& path, const tree_import_options& options) {
  if (const auto source = resolve_source(path); path != "-" && source && source->is_link)
    c.note(path + " is a symbolic link; its target " + source->path.string() + " is read.");
  if (const auto left_out = path == "-" ? 0 : count_left_out(path, options); left_out > 0)
    c.note(std::to_string(left_out) + (left_out == 1 ? " hidden file is" : " hidden files are")
           + " left out. Pass --hidden to include them, as `weir add` does.");
}

} // namespace weir::cli
