// add: streams files and folders to the node, one content per argument.
#include "node/cli/filecoin/encryption.hpp"
#include "node/cli/ipfs/ipfs.hpp"
#include "node/cli/store/add_preserved.hpp"
#include "node/cli/store/add_tree.hpp"
#include "node/cli/store/offline/import_options.hpp"
#include "node/cli/store/wait.hpp"
#include "node/cli/support/shared.hpp"

#include <filesystem>
#include <ostream>

namespace weir::cli {

namespace {

/// Each in turn: what got there before its turn does not hold up the rest.
int wait_for_all(context& c, progress& bar, const std::vector<std::string>& ids) {
  int worst = 0;
  for (const auto& id : ids) {
    auto reached = wait_for_state(c, bar, id, c.given().get("wait"));
    if (reached)
      continue;
    worst = c.fail(reached.error());
    if (reached.error().code != errc::precondition)
      break; // the node is gone, not the content
  }
  return worst;
}

/// A local path of that name takes precedence.
bool is_ipfs_path(const std::string& path) {
  std::error_code unreadable;
  return path.starts_with("/ipfs/") && !std::filesystem::exists(std::filesystem::symlink_status(path, unreadable));
}

result<json::value> add_from_network(context& c, progress& bar, const std::string& path) {
  const auto named = take_apart(path);
  if (!named.path.empty())
    return fail(errc::usage, "A DAG is added from the network by its own CID, without a path below it.", path);
  for (const char* option : {"exclude", "ignore-file", "profile", "reference", "preserve-mode", "preserve-mtime"})
    if (c.given().has(option))
      return fail(errc::usage, std::string{"--"} + option + " applies only to local files.", path);
  WEIR_TRY(const auto settings, upload_request(c, named.name));
  json::value body;
  member_at(body, "cid") = json_string(named.name);
  WEIR_TRY(member_at(body, "content"), json::parse(settings));
  WEIR_TRY(const auto queued, start_fetch(c, std::move(body)));
  WEIR_TRY(const auto fetched, wait_for_fetch(c, bar, queued));
  return c.node().get("/contents/" + coded(fetched["id"].text));
}

result<json::value> add_local(context& c, progress& bar, const std::string& path) {
  WEIR_TRY(auto made, add_tree(c, bar, path));
  if (c.given().has("public"))
    WEIR_CHECK(publish_cid(c, made["cid"].text, made["id"].text));
  return made;
}

result<int> add(context& c) {
  const auto& g = c.given();
  if (g.has("reference") && is_preserved(g))
    return fail(errc::usage, "--reference cannot be combined with --preserve-mode, --preserve-mtime or --profile.");
  if (g.has("name") && g.arguments.size() != 1)
    return fail(errc::usage, "--name needs exactly one path. Add the others separately.");
  std::ostream discarded{nullptr};
  progress bar{g.has("quiet") ? discarded : c.err(), error_is_terminal() && !c.json()};
  std::vector<std::string> ids;
  for (const auto& path : g.arguments) {
    WEIR_TRY(const auto made, is_ipfs_path(path) ? add_from_network(c, bar, path) : add_local(c, bar, path));
    c.print(made, fill(g.has("quiet") ? "{cid}" : "{cid}  {name}", made));
    c.out() << std::flush; // it is safe here, whatever the wait brings
    warn_of_plain_copies(c, made);
    ids.push_back(made["id"].text);
  }
  return g.has("wait") && g.get("wait") != "stored" ? wait_for_all(c, bar, ids) : 0;
}

} // namespace

std::vector<command> add_commands() {
  return {
      {"add PATH…|-",
       "Add files, folders, standard input, or /ipfs/CID from the network. Each argument becomes one content.",
       "photos --exclude '*.tmp' --wait active", add,
       upload_options(
           {{"recursive", "", "has no effect: folders are always added recursively"},
            {"quiet", "", "print only the CIDs and warnings"},
            public_option,
            origin_option,
            exclude_option,
            ignore_file_option,
            profile_option,
            {"reference", "",
             "let the node read the files in place; they must be on its machine, below its --reference-root, and stay "
             "unchanged until they are packed"},
            {"preserve-mode", "",
             "keep permissions, which changes the CID; needs as much space in TMPDIR as the files take"},
            {"preserve-mtime", "", "keep modification times, with the same effects"},
            {"wait", "STATE", "wait until the contents reach this state", false, {"stored", "packed", "active"}}})}};
}

} // namespace weir::cli
