#include "node/cli/filecoin/encryption.hpp"

#include "node/cli/filecoin/placement.hpp"
#include "node/cli/secret_input.hpp"

namespace weir::cli {

namespace {

/// The day on which the last plain deal ends, or its epoch if the chain's start is unknown.
std::string plain_until_text(context& c, const json::value& answer) {
  const auto began = chain_began(c);
  return (began == 0 ? "epoch " : "") + day_column("", "plainUntil", began).cell(answer);
}

void print_reencryption_plan(context& c, const json::value& plan) {
  c.line("contents  " + plan["contents"].string());
  if (plan["estimate"].is_object())
    print_estimate(c, plan["estimate"]);
  if (const auto deals = plan["plainDeals"].u64().value_or(0); deals != 0)
    c.line("The plain copies remain with providers until " + plain_until_text(c, plan) + " (" + counted(deals, "deal")
           + "). Anyone can download them until then, and a provider may keep them longer.");
  for (const auto& piece : plan["sharedPieces"].items)
    c.line("Piece " + piece.text
           + " also holds other contents. It is renewed, with the plain copies in it, until those are encrypted or "
             "removed.");
  for (const auto& each : plan["skipped"].items)
    c.line(fill("{name} stays plain. {reason}", each));
  if (const auto more = plan["skippedCount"].u64().value_or(0) - plan["skipped"].items.size(); more != 0)
    c.line(counted(more, "more content") + " cannot be encrypted.");
}

/// Sends the request until all batches are done, and returns the number of contents that were encrypted.
result<std::uint64_t> reencrypt_batches(context& c, json::value body) {
  member_at(body, "yes") = json::parse("true").value_or({});
  for (std::uint64_t total = 0;;) {
    WEIR_TRY(const auto answer, c.node().send("POST", "/contents/reencrypt", body.dump()));
    const auto done = answer["done"].u64().value_or(0), contents = answer["contents"].u64().value_or(0);
    total += done;
    if (done >= contents)
      return total;
    if (done == 0)
      return fail(errc::precondition, counted(contents, "content")
                                          + " could not be encrypted. If the same data is in an offloaded encrypted "
                                            "content, restore that content first.");
    c.note("encrypted " + std::to_string(total) + ", " + std::to_string(contents - done) + " left");
  }
}

result<int> run_reencrypt(context& c) {
  const auto& given = c.given();
  if (given.arguments.empty() == !given.has("all"))
    return fail(errc::usage, "Give either the names of contents and collections, or --all.");
  WEIR_TRY(auto body, json::parse(given.has("all") ? R"({"all":true})" : R"({"names":[]})"));
  for (const auto& name : given.arguments)
    member_at(body, "names").items.push_back(json_string(name));
  WEIR_TRY(auto plan, c.node().send("POST", "/contents/reencrypt", body.dump()));
  if (!c.json())
    print_reencryption_plan(c, plan);
  const bool has_work = plan["contents"].u64().value_or(0) != 0;
  if (has_work && given.has("yes")) {
    WEIR_TRY(const auto done, reencrypt_batches(c, body));
    WEIR_TRY(member_at(plan, "done"), json::parse(std::to_string(done)));
    if (!c.json())
      c.line("encrypted " + counted(done, "content") + "; `weir explain` shows the progress of the new deals");
  } else if (has_work) {
    c.note("Nothing was changed. Pass --yes to encrypt the contents and pay for the new deals.");
  }
  if (c.json())
    c.object(plan);
  return plan["skippedCount"].u64().value_or(0) == 0 ? 0 : 1;
}

/// The text is an identity file for `age -i`.
result<int> print_identities(context& c, const api_request& request) {
  if (!c.given().has("yes"))
    return fail(errc::usage, "Anyone who sees this secret can read all encrypted data. Pass --yes to print it.");
  restrict_output_file();
  return with_printer([](context& out, const json::value& answer) {
    for (const auto& each : answer["identities"].items) {
      out.line("# seed " + each["seed"].text);
      out.line(each["identity"].text);
    }
  })(c, request);
}

} // namespace

result<std::string> chosen_encryption(const context& c) {
  const bool on = c.given().has("encrypt"), off = c.given().has("no-encrypt");
  if (on && off)
    return fail(errc::usage, "Give only one of --encrypt and --no-encrypt.");
  return std::string{on ? "on" : off ? "off" : ""};
}

void warn_of_plain_copies(context& c, const json::value& content) {
  if (!content.has("encryption") || content["encryption"].text == "off")
    return;
  const auto found = c.node().get("/contents/" + coded(content["id"].text) + "/encryption");
  if (found && (*found)["encrypted"].boolean() && (*found)["plainDeals"].u64().value_or(0) != 0)
    c.note("warning: " + printable(content["name"].text)
           + " will be encrypted, but providers already hold the same data unencrypted, at least until "
           + plain_until_text(c, *found) + ".");
}

std::vector<command> encryption_commands() {
  return {
      api_command("encryption", "encryption.get", ""),
      api_command("key export", "encryption.export", "--yes > identity.txt", print_identities),
      {"reencrypt [NAME…]",
       "Move contents, or the files of collections, from plain into encrypted pieces. It shows the cost and how long "
       "the "
       "plain copies remain, and changes nothing without --yes. The exit status is 1 if a content stays plain.",
       "photos --yes",
       run_reencrypt,
       {{"all", "", "select all your contents, except those that were added with --no-encrypt"},
        {"yes", "", "encrypt them, and pay for the new deals"}}},
  };
}

} // namespace weir::cli
