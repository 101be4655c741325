// The operation that turns NAME[@TIME][/PATH] into the object that it names.
#include "node/operations/contents/files.hpp"
#include "node/operations/resolve/name_lookup.hpp"
#include "node/operations/resolve/name_summary.hpp"

namespace weir::api {

void name_candidate::describe(schema::builder& f) {
  f.named("NameCandidate");
  f("kind", kind, "`cid` is a CID that no record of the caller has as its root. It may be a block inside one.")
      .one_of("content collection dataset ffs pin cid");
  f("id", id, "Names it in the routes of its kind. It is a CID if several contents match, or an earlier index.");
  f("name", name);
  f("owner", owner);
  f("cid", cid, "The root, or the index of a data set. A collection has none.");
  f("created", created);
}

void name_summary::describe(schema::builder& f) {
  f.named("NameSummary");
  schema::describe_assessment(f, safety);
  f("provisional", safety.is_provisional, "The node has just started, and the verdict awaits the chain's head.");
  f("files", files);
  f("size", size);
  f("contents", contents, "The number of contents that hold the data. The next six fields count them too.");
  f("local", local);
  f("safe", safe);
  f("inProgress", in_progress);
  f("unprotected", unprotected);
  f("atRisk", at_risk);
  f("lost", lost);
  f("example", example, "The id of a content with the worst verdict.");
  f("pieces", pieces, "With `cost`.").omit_empty();
  f("activeDeals", active_deals, "With `cost`.").omit_empty();
  f("cost", cost, "With `cost`: the contents' share of the price of their current deals, in attoFIL.").omit_empty();
  f("rent", rent, "With `cost`: their share of the rent of warm copies, in attoUSDFC per month.").omit_empty();
  f("parts", parts, "With `parts`: the ids of the contents that hold the data.").omit_empty();
  f("names", names, "With `names`. A devnet without a catalog leaves it out.").omit_empty();
  f("oldVersionsCost", old_versions_cost, "With `cost`: the same for the contents that only old versions have.")
      .omit_empty();
  f("oldVersionsRent", old_versions_rent, "With `cost`: the rent of those contents.").omit_empty();
  f("rentedSize", rented_size, "With `cost`: the contents' share of the bytes of all their warm copies.").omit_empty();
  f("oldVersionsRentedSize", old_versions_rented_size,
    "With `cost`: the same for the contents that only old versions have.")
      .omit_empty();
}

void resolved_name::describe(schema::builder& f) {
  name_candidate::describe(f);
  f.named("ResolvedName");
  f("path", path, "The path inside it, which need not exist.");
  f("encodedPath", encoded_path, "The percent-encoded path, when it is not valid UTF-8.").omit_empty();
  f("time", time, "The TIME of the name, in milliseconds since 1970.");
  f("contents", contents, "For the kind `content`: the ids of those that match. They have the same CID.");
  f("others", others, "Objects of other kinds that have the same name. Their ids select them.");
  f("summary", summary).omit_empty();
  f("run", run, "For NAME@whole and NAME@previous: the number of the run, whose end is `time`.").omit_empty();
  f("warning", warning, "The files are a mix of several runs, or there are later changes than the run.").omit_empty();
  f("selector", selector, "If TIME is no instant: `whole`, `previous`, `yesterday`, or a date as 2026-11-21.")
      .omit_empty();
}

void resolve_name_request::describe(schema::builder& f) {
  f("name", name, "NAME[@TIME][/PATH]. NAME is a name, an id, a CID, or a prefix of a CID or of a content's id.")
      .required();
  f("prefer", prefer, "The kind that wins when several have the name. The default is `content`.")
      .one_of("content collection dataset");
  f("wholeName", whole_name, "A name that contains a slash wins over a name with a path.");
  f("owner", owner, "Look only among this owner's names. A user finds only the collections that were granted to her.");
  f("own", own, "Do not fall back on other owners' names, which the operator otherwise does.");
  f("exact", exact, "Accept no prefix, and no name that several contents have.");
  f("summary", summary, "Add the size and the verdict. For a collection they cover only PATH at TIME.");
  f("cost", cost, "Add the summary with its deals and their price.");
  f("parts", parts, "Add the summary with the ids of its contents, unless the name means a collection.");
  f("names", names, "Add the summary, and whether the seed words would recover the names.");
  f("utcOffset", utc_offset, "The seconds by which the time zone of a date in TIME is ahead of UTC.")
      .range(-86'400, 86'400);
}

namespace resolve_ops {

result<resolved_name> read_name(const context& c, const resolve_name_request& q) {
  const auto state = c.newest();
  WEIR_TRY(auto found, look_up_name(c, *state, q));
  found.encoded_path = encoded_unless_utf8(found.path);
  if (q.summary || q.cost || q.parts || q.names) {
    WEIR_TRY(found.summary, summarize_name(c, *state, found, q));
    if (found.kind == "collection" && !c.who.sees(found.owner)) // a grant does not reach the records of contents
      found.summary->example = {};
  }
  return found;
}

task<resolved_name> resolve(const context& c, const resolve_name_request& q) {
  return c.run_blocking(pool_lane::read, [c, q] { return read_name(c, q); });
}

operations table() {
  return {define<resolve>(
      "resolve", "GET /resolve", allow::reader, "Find the content, collection, data set or FFS CID that a name means.",
      {.description = "An id wins over a name, and a name over a prefix. The error for an ambiguous name lists the "
                      "candidates with their dates."})};
}

} // namespace resolve_ops

} // namespace weir::api
