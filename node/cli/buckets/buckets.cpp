// bucket create, close, rm, ls, show.
#include "node/cli/filecoin/encryption.hpp"
#include "node/cli/filecoin/placement.hpp"

namespace weir::cli {

/// The one with this id, or the open one of this name: the caller's own, or that of `--owner`. An operator sees all,
/// and never means another's by the name alone.
result<std::string> find_open_bucket(context& c, const std::string& name) {
  WEIR_TRY(auto called, buckets_called(c.node(), name));
  const bool named = c.given().has("owner");
  WEIR_TRY(auto owner, named ? result<std::string>{c.given().get("owner")} : owner_of_caller(c.node()));
  std::string own, others;
  for (const auto& b : called) {
    const auto& id = b["id"].text;
    if (id == name)
      return id;
    if (b["ready"].text != "open")
      continue;
    if (b["owner"].text == owner || (b["name"].text.empty() && !named))
      own = id; // an owner has one open bucket of a name
    else
      others += (others.empty() ? "" : ", ") + id + " (of " + b["owner"].text + ")";
  }
  if (!own.empty())
    return own;
  if (others.empty())
    return fail(errc::not_found, "No open bucket has this name, and no bucket has this id.", name);
  return fail(errc::usage,
              (named ? "This owner has" : "You have") + std::string{" no open bucket with this name. Other users do: "}
                  + others + ". Give its id, or pass --owner.",
              name);
}

namespace {

/// As `find_open_bucket` knows it: the word alone is the node's own.
std::string shown_name(const json::value& b) {
  const auto& name = b["name"].text;
  return name.empty() ? "global" : name == "global" ? "global (of " + b["owner"].text + ")" : name;
}

/// Replaces the bucket's name in the path with its id.
api_output for_open_bucket(const api_output& output) {
  return [output](context& c, api_request request) -> result<int> {
    WEIR_TRY(auto id, find_open_bucket(c, c.argument(0)));
    request.path.replace(std::string_view{"/buckets/"}.size(), coded(c.argument(0)).size(), coded(id));
    return output(c, request);
  };
}

result<int> flush_buckets(context& c, const api_request& request) {
  WEIR_TRY(const auto answer, request.send(c));
  if (answer.has("warning"))
    c.note("warning: " + answer["warning"].text);
  return c.print(answer, fill("Buckets closed: {closed}", answer));
}

result<int> remove_bucket(context& c, const api_request& request) {
  WEIR_TRY(const auto found, c.given().has("dry-run") ? c.node().get(request.path) : request.send(c));
  if (found["name"].text.empty())
    return fail(errc::precondition, "The global bucket cannot be removed.");
  if (c.json() && !c.given().has("dry-run"))
    c.object(found);
  std::vector<std::string> left;
  if (const auto count = found["count"].u64().value_or(0); count > 0)
    left.push_back(counted(count, "content") + ", to be packed now");
  return report_removal(c, found["id"].text, fill("the bucket '{name}'", found), left);
}

} // namespace

std::vector<command> bucket_commands() {
  const option of_owner{"owner", "OWNER", "use this user's bucket (operator only); see `weir bucket ls --json`",
                        false,   {},      not_sent};
  return {
      api_command("bucket create NAME", "buckets.create size=threshold count=maxCount", "photos --size 1GiB --every 1d",
                  as_line("{id}  is open"),
                  {providers_option, exclude_providers_option, storage_option, encrypt_option, no_encrypt_option}),
      api_command("bucket close BUCKET", "buckets.close", "global",
                  for_open_bucket(as_line("{id}  is closed and will be packed")), {of_owner}),
      api_command("bucket flush", "buckets.flush", "", flush_buckets),
      api_command("bucket rm BUCKET", "buckets.remove", "photos", for_open_bucket(remove_bucket),
                  {of_owner, dry_run_option}),
      api_command("bucket ls", "buckets.list", "",
                  as_table({{"ID", "{id}"},
                            {"NAME", shown_name},
                            {"STATE", "{state}"},
                            {"READY", "{ready}"},
                            {"CONTENTS", "{count}"},
                            {"SIZE", "{size:size}"},
                            {"OF", "{threshold:size}"}})),
      api_command("bucket show BUCKET", "buckets.get", "photos", for_open_bucket(as_fields), {of_owner}),
      estimate_command(),
  };
}

} // namespace weir::cli
