// add: streams files and folders to the node, one content per argument.
#include "node/cli/commands/add_preserved.hpp"
#include "node/cli/commands/add_tree.hpp"
#include "node/cli/commands/placement.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/commands/wait.hpp"
#include "node/cli/units.hpp"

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

int add(context& c) {
  const auto& g = c.given();
  if (g.has("copies"))
    if (auto copies = parse_number(g.get("copies")); !copies || *copies == 0)
      return c.fail(fail(errc::usage, "--copies is a number from 1.", g.get("copies")));
  if (g.has("reference") && is_preserved(g))
    return c.fail(fail(errc::usage, "Files that stay where they are keep their mode and time themselves: "
                                    "leave --reference away, or --preserve-mode and --preserve-mtime."));
  if (g.has("name") && g.arguments.size() != 1)
    return c.fail(fail(errc::usage, "--name is for one content; add the others apart."));
  progress bar{c.err(), error_is_terminal() && !c.json()};
  std::vector<std::string> ids;
  for (const auto& path : g.arguments) {
    auto made = add_tree(c, bar, path);
    if (!made)
      return c.fail(made.error());
    c.json() ? c.object(*made) : c.line((*made)["cid"].text + "  " + (*made)["name"].text);
    c.out() << std::flush; // it is safe here, whatever the wait brings
    ids.push_back((*made)["id"].text);
  }
  return g.has("wait") && g.get("wait") != "stored" ? wait_for_all(c, bar, ids) : 0;
}

} // namespace

std::vector<command> add_commands() {
  return {
      {"add",
       "PATH…|-",
       "Add files and folders, or the standard input: one content per argument.",
       "weir add photos --bucket photos --wait active",
       {{"name", "NAME", "what the content is called; the last name of the path otherwise"},
        {"bucket", "NAME", "into this bucket of yours; the global one otherwise"},
        {"copies", "N", "how many copies on distinct providers; 6 otherwise"},
        providers_option,
        exclude_providers_option,
        allow_padding_option,
        {"reference", "",
         "leave the bytes in these files, which the node reads where they lie: on its own machine, below its "
         "--reference-root, and unchanged until they are packed"},
        {"preserve-mode", "",
         "keep permissions, which changes the CID; needs as much space in TMPDIR as the files take"},
        {"preserve-mtime", "", "keep times of modification, in the same way"},
        {"wait",
         "STATE",
         "come back when all are stored, packed or active; each CID is told when it is stored",
         false,
         {"stored", "packed", "active"}}},
       1,
       10000,
       add},
  };
}

} // namespace weir::cli
