// collection create, ls, show, change, files, link, mv, cp, cat, rm, delete, commit; s3 key new, ls, rm.
#include "node/cli/collections/collections.hpp"

#include "node/cli/filecoin/encryption.hpp"
#include "node/cli/filecoin/placement.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/credential_output.hpp"
#include "node/cli/support/link_base.hpp"

namespace weir::cli {

namespace {

/// Lets the user name the content by its CID.
result<int> link_content(context& c, api_request request) {
  WEIR_TRY(const auto contents, contents_of(c.node(), c.argument(1)));
  member_at(request.body, "content") = json_string(contents.front()["id"].text);
  return as_line("{path}  {cid}")(c, request);
}

result<int> remove_collection_entries(context& c, const api_request& request) {
  const bool folder = c.given().has("recursive");
  if (!c.given().has("dry-run"))
    return as_line("entries removed: {entries}")(c, request);
  const auto base = "/collections/" + coded(c.argument(0));
  std::uint64_t count = folder ? 0 : 1;
  if (folder)
    WEIR_CHECK(c.node().each(base + "/entries", {{"path", c.argument(1)}, {"recursive", "1"}},
                             [&](const json::value&) { return ++count > 0; }));
  else
    WEIR_CHECK(c.node().get(base + "/entry" + query_text({{"path", c.argument(1)}})));
  return report_removal(c, c.argument(1), counted(count, "file"), {});
}

result<int> delete_collection(context& c, const api_request& request) {
  WEIR_TRY(const auto found, c.node().get(request.path));
  const auto jobs = c.node().get("/queue/jobs").value_or({}); // not every key may list them
  if (!c.given().has("dry-run"))
    WEIR_CHECK(request.send(c));
  for (const auto& job : jobs["items"].items)
    if (job["kind"].text == "folder" && job["target"].text == found["name"].text
        && job["owner"].text == found["owner"].text)
      c.note(fill(job["origin"].text == "config"
                      ? "warning: the job {name} is declared in the configuration, and creates the collection again."
                      : "Deleting the collection ends the job {name}, which stores {source} in it.",
                  job));
  const auto files = found["files"].u64().value_or(0);
  return report_removal(c, c.argument(0), "the collection with " + counted(files, "file"), {});
}

result<int> share_entry(context& c, const api_request& request) {
  return with_printer([](context& out, const json::value& made) {
    out.line(link_base(out) + made["url"].text);
    note_expiry(out, made);
  })(c, request);
}

std::vector<option> policy_options() {
  return {storage_option,
          encrypt_option,
          no_encrypt_option,
          {"versions", "", "keep replaced and deleted files; all of them without a --keep option"},
          {"no-versions", "", "keep no further versions; those that are kept stay", false, {}, not_sent},
          {"keep-within", "DURATION", "keep every version for this long after it was replaced"},
          expect_every_option,
          providers_option,
          exclude_providers_option,
          {"any-provider", "", "clear both lists of providers", false, {}, not_sent}};
}

/// Applies those of `policy_options` that turn something off.
api_output with_policy(api_output output) {
  return [output = std::move(output)](context& c, api_request request) -> result<int> {
    const auto& given = c.given();
    if (given.has("versions") && given.has("no-versions"))
      return fail(errc::usage, "Give only one of --versions and --no-versions.");
    if (given.has("no-versions"))
      member_at(request.body, "versions").type = json::value::kind::boolean;
    for (const char* list : {"providers", "excludeProviders"})
      if (given.has("any-provider"))
        member_at(request.body, list).type = json::value::kind::array;
    return output(c, request);
  };
}

/// Prints the collection, and its warning on standard error.
api_output with_warning(std::function<void(context&, const json::value&)> print) {
  return [print = std::move(print)](context& c, const api_request& request) -> result<int> {
    WEIR_TRY(const auto answer, request.send(c));
    c.json() ? void(c.print(answer, "")) : print(c, answer);
    if (answer.has("warning"))
      c.note("warning: " + answer["warning"].text);
    return 0;
  };
}

void print_created_collection(context& c, const json::value& made) {
  c.line(fill("{id}  {name}", made));
}

void print_changed_collection(context& c, const json::value& changed) {
  if (changed.has("wouldRemove"))
    print_pruned(c, changed["wouldRemove"]);
  else
    show_members(c, changed, chain_began(c));
}

result<int> print_collection_list(context& c, const api_request& request) {
  std::vector<column> columns{{"NAME", "{name}"},       {"FILES", "{files}"},
                              {"SIZE", "{size:size}"},  {"OLD VERSIONS", "{oldVersionsSize:size}"},
                              {"VERDICT", "{verdict}"}, {"ID", "{id}"},
                              {"COMMITTED", "{cid}"}};
  if (c.given().has("all-owners"))
    columns.insert(columns.begin() + 1, column{"OWNER", "{owner}"});
  else
    columns.emplace_back("GRANTED BY", [](const json::value& each) {
      return each.has("access") ? fill("{owner} ({access})", each) : "";
    });
  return as_table(std::move(columns))(c, request);
}

result<int> grant_access(context& c, api_request request) {
  if (c.given().has("read") == c.given().has("write"))
    return fail(errc::usage, "Give one of --read and --write.");
  member_at(request.body, "access") = json_string(c.given().has("read") ? "read" : "write");
  return as_line("{user}  may {access}")(c, request);
}

std::string size_unless_folder(const json::value& entry) {
  return entry["type"].text == "folder" ? std::string{} : fill("{size:size}", entry);
}

} // namespace

std::vector<command> collection_commands() {
  return {
      api_command("collection create NAME", "collections.create", "photos --versions --keep-monthly 12",
                  with_policy(with_warning(print_created_collection)), policy_options()),
      api_command("collection ls", "collections.list", "", print_collection_list),
      api_command("collection show COLLECTION", "collections.get", "photos"),
      api_command("collection change COLLECTION", "collections.change", "photos --name pictures",
                  with_policy(with_warning(print_changed_collection)), policy_options()),
      api_command("collection files COLLECTION [PATH]", "entries.list search=q", "photos 2026/",
                  as_table({{"PATH", "{path}"}, {"SIZE", size_unless_folder}, {"CID", "{cid}"}})),
      api_command("collection link COLLECTION CONTENT PATH", "entries.link", "photos bafy… 2026/beach.jpg",
                  link_content),
      api_command("collection share COLLECTION PATH", "shares.create", "photos 2026/beach.jpg --expires 1d",
                  share_entry, {{"expires", "DURATION", "how long the link works (default: 7d)"}}),
      api_command("collection shares", "shares.list", "",
                  as_table({{"ID", "{id}"}, {"EXPIRES", "{expires:time}"}, {"PATH", "{path}"}})),
      api_command("collection unshare ID", "shares.revoke", "9b2e41c07a55d3f8", as_line("{0}  revoked the link")),
      api_command(
          "collection grant COLLECTION USER", "collections.grant access", "plans bob --write", grant_access,
          {{"read", "", "let the user list and download its files and their versions", false, {}, not_sent},
           {"write", "", "also let the user add, replace and delete files; versions stay", false, {}, not_sent}}),
      api_command("collection grants COLLECTION", "collections.grants", "plans",
                  as_table({{"USER", "{user}"}, {"ACCESS", "{access}"}, {"SINCE", "{created:time}"}})),
      api_command("collection revoke COLLECTION USER", "collections.revoke", "plans bob",
                  as_line("{1}  has no access any more")),
      api_command("collection mv COLLECTION FROM TO", "entries.move", "photos 2026 archive/2026 --recursive",
                  as_line("entries moved: {entries}")),
      api_command("collection cp COLLECTION FROM TO", "entries.copy", "photos 2026/beach.jpg best/",
                  as_line("entries copied: {entries}")),
      api_command("collection rm COLLECTION PATH", "entries.remove path content all", "photos 2026 --recursive",
                  remove_collection_entries, {dry_run_option}),
      api_command("collection commit COLLECTION", "collections.commit", "photos", as_line("{cid}")),
      api_command("collection delete COLLECTION", "collections.remove", "photos --force", delete_collection,
                  {dry_run_option}),
      sync_command(),
      api_command("s3 key new", "s3.keys.create", "--name backups",
                  with_printer([](context& c, const json::value& key) {
                    c.line("AWS_ACCESS_KEY_ID=" + key["accessKey"].text);
                    c.line("AWS_SECRET_ACCESS_KEY=" + key["secretKey"].text);
                    if (const auto url = c.node().get("/node").value_or({})["s3Url"].text; !url.empty())
                      c.note("The endpoint is " + url);
                    note_expiry(c, key);
                  }))
          .with_summary("Create credentials for the S3 API. The secret key is shown only once."),
      api_command("s3 key ls", "s3.keys.list", "",
                  as_table({{"ACCESS KEY", "{accessKey}"},
                            {"OWNER", "{owner}"},
                            {"READ-ONLY", "{readOnly:yes}"},
                            {"APPEND-ONLY", "{appendOnly:yes}"},
                            {"BUCKET", "{bucket}"},
                            expiry_column(),
                            {"NAME", "{name}"}})),
      api_command("s3 key rm ACCESS_KEY", "s3.keys.revoke", "WEIR…", as_removal("S3 key", "accessKey"),
                  {dry_run_option}),
  };
}

} // namespace weir::cli
