#include "node/cli/support/collection_owner.hpp"

#include "node/cli/support/resolved_name.hpp"

namespace weir::cli {

namespace {

constexpr const char* collection_owner_help =
    "look for the name among this user's data; needs a grant, or the operator's rights";

} // namespace

void add_owner_option(command& c) {
  const auto has = [&c](const char* placeholder) { return c.arguments.find(placeholder) != std::string::npos; };
  if ((has("COLLECTION") || has("NAME[@TIME]") || c.name == "diff") && c.find_option("owner") == nullptr)
    c.options.push_back({"owner", "OWNER", collection_owner_help, false, {}, not_sent});
}

bool takes_collection_owner(const command& c) {
  const auto* owner = c.find_option("owner");
  return owner != nullptr && owner->help == collection_owner_help;
}

bool sends_collection_name(const command& c) {
  return takes_collection_owner(c) && c.placeholder(0) == "COLLECTION" && c.name != "snapshots";
}

result<std::string> find_collection_id(context& c, const std::string& name) {
  const auto resolved = resolve_name(c, "s3://" + name, {.prefer = "collection", .own = true, .quiet = true});
  if (!resolved)
    return fail(resolved.error().code, resolved.error().message, name);
  const auto& found = *resolved;
  const auto& owner = found.answer["owner"].text;
  if (found.kind != "collection" || (found.name != name && found.id != name) || owner != c.given().get("owner", owner))
    return fail(errc::not_found, "The owner has no collection with this name or id. See `weir collection ls`.", name);
  return found.id;
}

status apply_collection_owner(context& c) {
  auto& given = c.given();
  if (!takes_collection_owner(c.which()) || !given.has("owner"))
    return {};
  if (given.get("owner").empty()) // as from a shell variable that is not set
    return fail(errc::usage, "--owner is empty. Give a user's name, or leave the option out.");
  if (!sends_collection_name(c.which()))
    return {};
  WEIR_TRY(given.arguments[0], find_collection_id(c, given.arguments[0]));
  if (given.has("into")) {
    WEIR_TRY(given.options["into"][0], find_collection_id(c, given.get("into")));
  }
  return {};
}

} // namespace weir::cli
