#include "node/cli/support/mistakes.hpp"

#include "actors/support/service/access.hpp"
#include "node/cli/support/collection_owner.hpp"
#include "node/cli/support/resolved_name.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace weir::cli {

namespace mistakes {

namespace fs = std::filesystem;

std::string owner_words(const context& c) {
  return c.given().has("owner") ? " --owner " + shell_word(c.given().get("owner")) : "";
}

/// Absolute, without links and without a slash at its end. The file need not exist any more.
std::string full_local_path(std::string text) {
  if (const char* home = std::getenv("HOME"); home != nullptr && (text == "~" || text.starts_with("~/")))
    text.replace(0, 1, home);
  std::error_code ignored;
  auto path = fs::weakly_canonical(fs::absolute(text, ignored), ignored).string();
  return path.erase(path.find_last_not_of('/') + 1);
}

/// NAME/PATH in the collection whose last run read the nearest folder above `path`; empty if there is none.
std::string stored_name_of(context& c, const std::string& path) {
  std::string name;
  std::size_t longest = 0;
  const auto visit = [&](const json::value& collection) {
    for (const char* member : {"lastCompleteRun", "incompleteRun"}) {
      const auto& run = collection[member];
      const auto& source = run["source"].text;
      if (source.size() <= longest || !(path + "/").starts_with(source.ends_with('/') ? source : source + "/"))
        continue;
      longest = source.size();
      name = (fs::path{collection["name"].text + "/" + run["folder"].text + "/"
                       + path.substr(std::min(longest, path.size()))})
                 .lexically_normal()
                 .string();
    }
    return true;
  };
  const auto listed = c.node().each("/collections", {{"owner", c.given().get("owner")}}, visit);
  return listed ? name.erase(name.find_last_not_of('/') + 1) : "";
}

} // namespace mistakes

status check_is_not_in_collection(context& c, const std::string& text) {
  using namespace mistakes;
  const auto answer =
      c.node().get("/resolve" + query_text({{"name", text}, {"own", "1"}, {"owner", c.given().get("owner")}}));
  if (!answer && answer.error().code == errc::not_found && answer.error().value == text && text.find('/') != text.npos)
    return answer.error(); // it tells the operator whose collection this is
  if (!answer || (*answer)["kind"].text != "collection")
    return {};
  const auto name = shell_word((*answer)["name"].text);
  const auto& path = (*answer)["path"].text;
  if (path.empty())
    return fail(errc::not_found,
                "This is a collection, not a content. `weir collection delete " + name + owner_words(c)
                    + "` removes it.",
                text);
  const auto below = c.node().get("/collections/" + coded((*answer)["id"].text) + "/entries"
                                  + query_text({{"path", path}, {"limit", "1"}}));
  const bool is_folder = below && !(*below)["items"].items.empty();
  return fail(errc::not_found,
              "This is a path in a collection. `weir collection rm " + name + " " + shell_word(path)
                  + (is_folder ? " --recursive" : "") + owner_words(c) + "` removes it.",
              text);
}

status check_is_no_local_path(context& c, const std::string& text) {
  using namespace mistakes;
  std::error_code ignored;
  const bool looks_local = text.starts_with("~/") || text.starts_with("./") || text.starts_with("../")
                           || (text.starts_with('/') && !text.starts_with("/ipfs/") && !text.starts_with("/ipns/"));
  if (!looks_local && !fs::exists(text, ignored))
    return {};
  const auto path = full_local_path(text), file = shell_word(fs::path{path}.filename().string());
  const auto stored = stored_name_of(c, path);
  if (stored.empty() && !looks_local)
    return {};
  const std::string problem = "This is a path on this machine, and the command takes a name on the node. ";
  if (stored.empty())
    return fail(errc::not_found,
                problem + "`weir find " + file + owner_words(c) + "` prints the names that `weir get` takes.", text);
  return fail(errc::not_found,
              problem + "Its folder is backed up, so give " + shell_word(stored) + ", as in `weir get "
                  + shell_word(stored) + " -o " + file + owner_words(c) + "`.",
              text);
}

error with_collection_hint(context& c, error e) {
  if (e.code != errc::not_found || !sends_collection_name(c.which()) || c.given().has("owner")
      || e.value != c.argument(0))
    return e;
  const auto found = find_collection_id(c, c.argument(0));
  if (!found && found.error().code == errc::not_found)
    e.message = found.error().message;
  return e;
}

void warn_of_unknown_owner(context& c) {
  const auto owner = c.given().get("owner");
  const bool is_token = c.which().name == "token new";
  if ((!is_token && c.which().name != "s3 key new") || owner.empty() || owner == operator_name
      || owner.starts_with("ffs/"))
    return;
  std::vector<std::string> known;
  const auto collect = [&known](const char* member) {
    return [&known, member](const json::value& item) {
      known.push_back(item[member].text);
      return true;
    };
  };
  if (c.node().get("/users/" + coded(owner)).value_or({})["name"].text == owner
      || !c.node().each("/users", {}, collect("name")) || (!is_token && !c.node().each("/tokens", {}, collect("owner")))
      || std::ranges::count(known, owner) > 0)
    return;
  const auto near = nearest(ascii_lower(owner), std::vector<std::string_view>{known.begin(), known.end()});
  if (is_token && near.empty()) // a token is the usual way to start an owner without an account
    return;
  c.note("warning: there is no user '" + owner + "', so this " + (is_token ? "token" : "key") + " has data of its own. "
         + (near.empty() ? "" : "Did you mean --owner " + near + "? ")
         + "`weir user ls` lists the users, `weir user create` adds one, and `weir "
         + (is_token ? "token rm` revokes the token." : "s3 key rm` revokes the key."));
}

} // namespace weir::cli
