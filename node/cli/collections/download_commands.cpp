// get, retrieve and cat.
#include "adapters/json/writer.hpp"
#include "adapters/routing/paths.hpp"
#include "messages/types/units.hpp"
#include "node/cli/collections/download_scope.hpp"
#include "node/cli/collections/named_tree.hpp"
#include "node/cli/datasets/dataset_tree.hpp"
#include "node/cli/recovery/vault_api.hpp"
#include "node/cli/store/add_tree.hpp"
#include "node/cli/store/downloads/disk_probe.hpp"
#include "node/cli/store/downloads/filtered_tree.hpp"
#include "node/cli/store/downloads/tree_download.hpp"
#include "node/cli/support/mistakes.hpp"
#include "node/cli/support/named_commands.hpp"
#include "node/cli/support/shared.hpp"
#include "storage/datasets/name_escape.hpp"

#include <ostream>

namespace weir::cli {

namespace download_command {

namespace fs = std::filesystem;

/// `summary` has the first members of the object that --json prints.
int report(context& c, progress& bar, const tree_download& download, json::writer& summary, const std::string& out) {
  bar.finish(counted(download.files(), "file") + ", verified"
             + (download.skipped() == 0 ? "" : "; " + std::to_string(download.skipped()) + " already there"));
  if (c.given().has("continue"))
    summary.member("skipped", download.skipped());
  const auto text = summary.end_object().take();
  if (c.json())
    out == "-" ? c.note(text) : c.object(text);
  return 0;
}

status write_top(tree_download& download, const resolved_name& name, const tree_entry& top, const std::string& out) {
  std::error_code missing;
  const bool is_folder = out != "-" && fs::is_directory(out, missing);
  if (top.type == entry_type::folder && out == "-")
    return fail(errc::usage, "A folder cannot be written to standard output. Name a file in it, or pass -o DIR.");
  if (const fs::path named{out}; !is_folder && out != "-" && !is_portable_name(named.filename())
                                 && refuses_name(fs::absolute(named, missing).parent_path(), named.filename()))
    return fail(errc::invalid_path, "The disk does not take this name. Choose another with -o.", out);
  if (top.type == entry_type::folder) // with a slash at its end, a link to a folder is that folder
    return download.write_folder(top, is_folder ? fs::path{out} / "" : fs::path{out});
  WEIR_TRY(const auto to, is_folder ? download.path_in(out, top) : fs::path{out});
  if (top.type == entry_type::link && !name.is_dag() && out != "-") // a link that is named in a DAG gives its target
    return download.write_link(top, to);
  return is_folder ? download.write_file(top, to) : download.write_named_file(top, out);
}

/// For the progress bar; 0 if it is not known. A folder of a DAG does not have the size of its files.
std::uint64_t total_size(context& c, const resolved_name& name, const tree_entry& top) {
  if (!name.is_dag() || top.type != entry_type::folder)
    return top.size.value_or(0);
  const auto& contents = name.answer["contents"].items;
  if (contents.empty() || !name.path.empty())
    return 0;
  return c.node().get("/contents/" + coded(contents.front().text)).value_or({})["size"].u64().value_or(0);
}

result<int> get(context& c) {
  const bool is_for_home = c.given().has(home_option.name);
  if (is_for_home && c.given().has("output"))
    return fail(errc::usage, "Give only one of --home and -o.");
  if (!is_for_home && c.given().get("output").empty()) {
    const auto named = check_is_no_local_path(c, c.argument(0));
    return fail(errc::usage, "The output path is required. Pass -o OUT, or use `weir cat`."
                                 + (named ? "" : " " + named.error().message));
  }
  WEIR_TRY(const auto name, resolve_name(c, c.argument(0)));
  WEIR_TRY(const auto tree, open_named_tree(c, name));
  WEIR_TRY(const auto top, tree->top(c.node()));
  progress bar{c.err(), error_is_terminal() && !c.json()};
  WEIR_TRY(auto scope, download_scope::of(c, name));
  filtered_tree wanted{*tree, std::bind_front(&download_scope::leaves_out, &scope)};
  const bool has_excludes = c.given().has("exclude") || c.given().has("ignore-file");
  bar.start("getting", has_excludes ? 0 : total_size(c, name, top));
  output_sync disks;
  tree_download download{c, wanted, bar, disks};
  download.ask_node_for_room();
  const auto& out = scope.output();
  const bool is_file_of_home = is_for_home && !name.path.empty() && top.type == entry_type::file;
  const auto written =
      disks.finish(is_file_of_home ? download.write_file(top, out) : write_top(download, name, top, out));
  if (written || download.files() > 0)
    scope.report(c);
  if (!written)
    return written.error();
  json::writer w;
  w.begin_object().member("cid", name.cid).member("bytes", download.bytes()).member("files", download.files());
  return report(c, bar, download, w, out);
}

/// Whether `retrieve` has been told how to find a data set without a node.
bool reads_without_node(const context& c) {
  return c.given().has("ipni") || c.given().has("chain") || c.given().has("config");
}

/// A data set wins over other objects of its name, and so does a DNSLink domain.
result<std::unique_ptr<stored_tree>> open_retrieved(context& c) {
  const auto& text = c.argument(0);
  const bool needs_no_name = reads_without_node(c) || text.starts_with("/ipns/") || chosen_providers(c).size() > 1;
  const auto name = needs_no_name ? fail(errc::not_found) : resolve_name(c, text, {.prefer = "dataset"});
  if (!name && name.error().code == errc::invalid_argument)
    return name.error();
  const bool is_known = name && name->kind != "cid" && !name->answer.is_null();
  if (is_known && (name->kind == "dataset" || !routing::is_domain(text.substr(0, text.find('/')))))
    return open_named_tree(c, *name);
  auto set = open_dataset(c, text);
  if (set)
    return open_dataset_tree(*std::move(set));
  if (is_known)
    return open_named_tree(c, *name);
  return set.error();
}

result<int> retrieve(context& c) {
  const auto& given = c.given();
  const bool has_range = given.has("offset") || given.has("length");
  if (has_range && given.has("continue"))
    return fail(errc::usage, "--continue cannot be combined with --offset or --length.");
  byte_range range;
  WEIR_TRY(range.offset, parse_size(given.get("offset", "0")));
  WEIR_TRY(range.max_length, given.has("length") ? parse_size(given.get("length")) : result<std::uint64_t>{UINT64_MAX});
  WEIR_TRY(const auto tree, open_retrieved(c));
  WEIR_TRY(const auto top, tree->top(c.node()));
  const auto named = given.has("output") ? output_name(given) : ".";
  if (top.type != entry_type::file && (named == "-" || has_range))
    return fail(errc::usage, "--offset, --length and standard output need a file. Name a file in the data set.");
  const auto size = top.size.value_or(0);
  if (range.offset > size)
    return fail(errc::invalid_range, "--offset is beyond the end of the file.", std::to_string(range.offset),
                std::to_string(size));
  std::error_code missing;
  const bool into_folder = named != "-" && fs::is_directory(named, missing);

  progress bar{c.err(), error_is_terminal() && !c.json()};
  bar.start("retrieving", std::min(size - range.offset, range.max_length));
  output_sync disks;
  tree_download download{c, *tree, bar, disks};
  WEIR_TRY(const auto out, into_folder ? download.path_in(named, top) : fs::path{named});
  if (!reads_without_node(c))
    download.ask_node_for_room();
  status written;
  if (top.type == entry_type::file)
    written = into_folder ? download.write_file(top, out, range) : download.write_named_file(top, named, range);
  else
    written = top.type == entry_type::folder ? download.write_folder(top, out) : download.write_link(top, out);
  WEIR_CHECK(disks.finish(written));
  json::writer w;
  w.begin_object().member("output", datasets::escape_name(out.string()));
  w.member("files", download.files()).member("bytes", download.bytes());
  return report(c, bar, download, w, named);
}

status print_file(context& c, const std::string& argument) {
  WEIR_TRY(const auto name, resolve_name(c, argument));
  WEIR_TRY(const auto tree, open_named_tree(c, name));
  WEIR_TRY(const auto top, tree->top(c.node()));
  if (top.type == entry_type::folder)
    return fail(errc::invalid_path, "This is a folder. List it with `weir ls`, or download it with `weir get`.",
                argument);
  const auto copied = entry_reader{*tree}.read(c.node(), top, [&](bytes_view data) {
    return c.out() << as_text(data) ? status{} : status{fail(errc::cancelled)};
  });
  return c.out() ? copied : status{}; // `run` reports an output that failed
}

result<int> cat(context& c) {
  for (const auto& argument : c.given().arguments)
    WEIR_CHECK(print_file(c, argument));
  return 0;
}

} // namespace download_command

std::vector<command> download_commands() {
  auto retrieve_options = dataset_source_options();
  retrieve_options.insert(
      retrieve_options.begin(),
      {{"output", "OUT", "an existing folder to write into, a new name, or - for standard output (default: .)"},
       {"offset", "SIZE", "begin at this byte of the file"},
       {"length", "SIZE", "write at most this many bytes of the file"},
       force_option,
       continue_option,
       rename_option,
       all_attributes_option});
  return {
      with_vault_option(
          {"get NAME[@TIME][/PATH]",
           "Download a file or folder with its recorded modes, times and links, verifying every block.",
           "photos@2026-03-01/2024/a.jpg -o a.jpg",
           download_command::get,
           {{"output", "OUT", "file or folder to write, or - for standard output; required without --home"},
            home_option,
            force_option,
            continue_option,
            rename_option,
            exclude_option,
            ignore_file_option,
            all_attributes_option,
            from_option}}),
      with_vault_option({"cat NAME[@TIME][/PATH]…",
                         "Print files to standard output, verifying every block.",
                         "photos/notes.txt",
                         download_command::cat,
                         {from_option}}),
      {"retrieve NAME[@TIME][/PATH]",
       "Download a file or folder into a folder, verifying every block. A data set can also be named by the /ipfs/ or "
       "/ipns/ link of its index or by a DNSLink domain, and can be read without a node.",
       "survey/2024/a.fits --output .", download_command::retrieve, std::move(retrieve_options)},
  };
}

} // namespace weir::cli
