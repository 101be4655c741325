// What is inside a content: folder listings and the size of a DAG.
#include "node/operations/contents/files.hpp"

#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/store/retrieval/readable_content.hpp"
#include "adapters/http/url.hpp"
#include "node/operations/contents/views.hpp"
#include "storage/ipld/utf8.hpp"

namespace weir::schema {

WEIR_DEFINE_SCHEMA_TYPE(directory_entry::kind, enumeration("file dir symlink"))

void describe(builder& f, file_time& t) {
  f.named("FileTime");
  f("seconds", t.seconds);
  f("nanoseconds", t.nanoseconds);
}

} // namespace weir::schema

namespace weir::api {

open_ticket::~open_ticket() {
  if (!released_ && node_.actors.retriever)
    node_.self->send(node_.actors.retriever, close_read{read_});
}

namespace {

/// A path of the content in a collection that was granted to the caller.
result<std::string> granted_path(const caller& who, const records::reader& state, const content_id& id) {
  WEIR_TRY(auto entries, collections::entries_of(state, id));
  WEIR_TRY(const auto versions, collections::versions_of(state, id));
  for (const auto& old : versions)
    entries.push_back(old.entry);
  for (const auto& entry : entries) {
    WEIR_TRY(const auto through, credentials::caller_with_usable_grant(who, state, entry.collection.value));
    if (through.owner != who.owner)
      return entry.path;
  }
  return no_such("content", id.value);
}

/// The content's own name is the path that it was first stored under, perhaps in another collection. So a reader
/// through a grant gets the path that she can see.
result<content> find_own_or_granted_content(const caller& who, const records::reader& state, const std::string& id) {
  auto found = find_content(who, state, id);
  if (found)
    return found;
  WEIR_TRY(const bool is_granted, credentials::is_content_granted(who, state, content_id{id}));
  if (!is_granted)
    return found;
  WEIR_TRY(auto granted, find_content(local_operator, state, id));
  WEIR_TRY(granted.name, granted_path(who, state, granted.id));
  return granted;
}

status check_not_dataset_car(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto mark, datasets::managed_content(state, id));
  if (mark && !mark->is_index)
    return fail(errc::precondition, "The content is a CAR of a data set. Use `weir retrieve`.", mark->dataset);
  return {};
}

} // namespace

result<content> find_downloadable_content(const caller& who, const records::reader& state, const std::string& id) {
  WEIR_TRY(auto found, find_readable_content(state, {{}, content_id{id}, {}, read_from::local_or_provider, {}}));
  WEIR_TRY(const bool may_read,
           who.sees(found.owner) ? result<bool>{true} : credentials::is_content_granted(who, state, found.id));
  if (!may_read)
    return no_such("content", id);
  if (found.cid.codec() != codec::raw) // the root of such a CAR is a folder
    WEIR_CHECK(check_not_dataset_car(state, found.id));
  return found;
}

task<cid> find_readable_root(context c, std::string id) {
  file_request request;
  request.id = std::move(id);
  WEIR_AWAIT(const auto dag, find_dag(c, request));
  WEIR_CO_TRY(const auto found, find_readable_content(*c.newest(), dag.read));
  co_return found.cid;
}

void file_request::describe(schema::builder& f) {
  f("id", id, "Content id, or a CID that the caller keeps.");
  f("path", path, "The path inside the content. The default is its root.");
  f("from", from, "Read only from this source. The default is the local copy, else a provider.")
      .one_of("local provider");
}

task<kept_dag> find_dag(context c, file_request q) {
  kept_dag dag;
  if (const auto root = cid::parse(q.id)) {
    WEIR_AWAIT(dag, find_kept(c, *root));
  } else {
    WEIR_CO_TRY(const auto found, find_own_or_granted_content(c.who, *c.newest(), q.id));
    dag = kept_dag{{found.owner, found.id, {}, {}, {}}, found.name};
  }
  WEIR_CO_CHECK(check_not_dataset_car(*c.newest(), dag.read.content));
  dag.read.path = q.path;
  dag.read.from = q.from.empty()      ? read_from::local_or_provider
                  : q.from == "local" ? read_from::local
                                      : read_from::provider;
  co_return dag;
}

task<opened_path> open_path(context c, file_request q) {
  WEIR_AWAIT(auto dag, find_dag(c, std::move(q)));
  WEIR_AWAIT(auto ticket, c.ask(slow_ask_time, c.node->actors.retriever, dag.read));
  if (dag.read.path.empty() || dag.read.path.ends_with('/')) // the retriever has used the content's own name
    ticket.entry.name = dag.name;
  co_return opened_path{std::move(dag), std::move(ticket)};
}

std::string encoded_unless_utf8(std::string_view name) {
  return ipld::valid_utf8(name) ? std::string{} : http::percent_encode(name, true);
}

entry_view entry_view::of(const directory_entry& e) {
  return {e, encoded_unless_utf8(e.name), e.unixfs ? std::nullopt : std::optional{false}};
}

void entry_view::describe(schema::builder& f) {
  f("name", entry.name);
  f("type", entry.type);
  f("size", entry.size);
  f("cid", entry.cid);
  f("encodedName", encoded_name, "The percent-encoded name, when it is not valid UTF-8.").omit_empty();
  f("unixfs", unixfs, "False for an IPLD node that is not UnixFS.").omit_empty();
}

namespace file_ops {

task<listing> list(const context& c, const list_request& q) {
  WEIR_AWAIT(const auto at, open_path(c, q));
  const open_ticket open{*c.node, at.ticket};
  listing found{at.ticket.entry};
  std::vector<directory_entry> entries(1, found.self);
  if (found.self.type == directory_entry::kind::directory) {
    WEIR_AWAIT(entries,
               c.ask(slow_ask_time, c.node->actors.retriever, list_folder{open.number(), q.page.after, q.page.limit}));
    if (entries.size() == q.page.limit) {
      found.next = entries.back().name;
      found.encoded_next = encoded_unless_utf8(found.next);
    }
  }
  read_attributes request{open.number(), {found.self.cid}};
  for (const auto& e : entries)
    request.of.push_back(e.cid);
  WEIR_AWAIT(const auto known, c.ask(slow_ask_time, c.node->actors.retriever, std::move(request)));
  found.attributes = known.at(0);
  for (std::size_t i = 0; i < entries.size(); ++i)
    found.entries.push_back({entry_view::of(entries[i]), known.at(i + 1)});
  co_return found;
}

task<dag_size> count(const context& c, const count_request& q) {
  WEIR_AWAIT(const auto at, open_path(c, q));
  const open_ticket open{*c.node, at.ticket};
  while (!c.is_cancelled()) {
    WEIR_AWAIT(const auto part, c.ask(slow_ask_time, c.node->actors.retriever, read_dag{open.number(), false, false}));
    if (part.done)
      co_return dag_size{at.ticket.entry, part.blocks, part.bytes};
  }
  co_return fail(errc::cancelled);
}

operations table() {
  return {
      define<list>("files.list", "GET /contents/{id}/files", allow::reader, "List a folder inside a content.",
                   {.description = "Entries are sorted by name, or by the name's hash in a sharded folder."}),
      define<search_names>(
          "files.search", "GET /contents/{id}/search", allow::reader, "Search for file names inside a content.",
          {.description = "Upper folders come first. A search stops after 100,000 names or 5 seconds."}),
      define<count>("files.count", "GET /contents/{id}/dag", allow::reader, "Count the blocks and bytes of a DAG."),
  };
}

} // namespace file_ops

} // namespace weir::api
