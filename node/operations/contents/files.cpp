// What is inside a content: folder listings and the size of a DAG.
#include "node/operations/contents/files.hpp"

#include "actors/datasets/dataset_contents.hpp"
#include "actors/retrieval/read_source.hpp"
#include "adapters/http/url.hpp"
#include "messages/actors/block_reads.hpp"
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

std::shared_ptr<const void> keep_version(services& node, open_read& wanted) {
  if (wanted.root.empty())
    wanted.root = node.newest()->get<content>(wanted.content).value_or({}).value.cid;
  auto session = std::make_shared<read_session>();
  if (!wanted.root.empty())
    caf::anon_send(caf::actor_cast<block_reader_actor>(node.actors.retriever),
                   run_read_step{lease_step(wanted.root), wanted.from, session});
  return session;
}

void file_request::describe(schema::builder& f) {
  f("id", id, "Content id, or a CID that the caller keeps.");
  f("path", path, "The path inside the content. The default is its root.");
  f("from", from, "Read only from this source. The default is the local copy, else a provider.")
      .one_of("local provider");
}

status open_path(const context& c, const file_request& q, const reply<opened_path>& done) {
  const auto open = done.after<kept_dag>([c, q, done](kept_dag dag) {
    const auto mark = datasets::managed_content(*c.newest(), dag.read.content).value_or({});
    if (mark && !mark->is_index)
      return status{
          fail(errc::precondition, "The content is a CAR of a data set. Use `weir retrieve`.", mark->dataset)};
    dag.read.path = q.path;
    dag.read.from = q.from.empty()      ? read_from::local_or_provider
                    : q.from == "local" ? read_from::local
                                        : read_from::provider;
    auto attach = [dag](const read_ticket& t) { return opened_path{dag, t}; };
    return c.ask(done.from<read_ticket>(attach), slow_ask_time, c.node->actors.retriever, dag.read);
  });
  if (const auto root = cid::parse(q.id)) {
    find_kept(c, *root, open);
    return {};
  }
  WEIR_TRY(const auto found, find_content(c.who, *c.newest(), q.id));
  open(kept_dag{{found.owner, found.id, {}, {}, {}}, found.name});
  return {};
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

struct list_request : file_request {
  page_request page;
  void describe(schema::builder& f) {
    file_request::describe(f);
    page.describe(f, false);
  }
};

struct listed_entry : entry_view {
  file_attributes attributes;
  void describe(schema::builder& f) {
    entry_view::describe(f);
    f.named("Entry");
    f("mode", attributes.mode);
    f("mtime", attributes.modified);
  }
};

struct listing {
  directory_entry self;
  file_attributes attributes;
  std::vector<listed_entry> entries;
  std::string next, encoded_next;
  void describe(schema::builder& f) {
    f.named("Listing");
    f("name", self.name);
    f("type", self.type);
    f("mode", attributes.mode);
    f("mtime", attributes.modified);
    f("entries", entries, "The entries of a folder; for a file, the file itself.");
    f("next", next).nullable();
    f("encodedNext", encoded_next).omit_empty();
  }
};

/// Completes the listing with the permissions and times of the folder and its entries.
status add_attributes(const context& c, const std::shared_ptr<open_ticket>& open, const directory_entry& self,
                      const std::vector<directory_entry>& entries, bool more, const reply<listing>& done) {
  read_attributes request{open->number(), {self.cid}};
  for (const auto& e : entries)
    request.of.push_back(e.cid);
  auto convert = [open, self, entries, more](const std::vector<file_attributes>& known) {
    listing found{self, known.at(0)};
    for (std::size_t i = 0; i < entries.size(); ++i)
      found.entries.push_back({entry_view::of(entries[i]), known.at(i + 1)});
    if (more) {
      found.next = entries.back().name;
      found.encoded_next = encoded_unless_utf8(found.next);
    }
    return found;
  };
  return c.ask(done.from<std::vector<file_attributes>>(convert), slow_ask_time,
               caf::actor_cast<attributes_actor>(c.node->actors.retriever), std::move(request));
}

status list(const context& c, const list_request& q, const reply<listing>& done) {
  return open_path(c, q, done.after<opened_path>([c, page = q.page, done](const opened_path& at) {
    auto open = std::make_shared<open_ticket>(*c.node, at.ticket);
    auto self = at.ticket.entry;
    if (self.name.empty())
      self.name = at.dag.name;
    if (self.type != directory_entry::kind::directory)
      return add_attributes(c, open, self, {self}, false, done);
    auto listed = [c, open, self, limit = page.limit, done](const std::vector<directory_entry>& entries) {
      return add_attributes(c, open, self, entries, entries.size() == limit, done);
    };
    return c.ask(done.after<std::vector<directory_entry>>(listed), slow_ask_time, c.node->actors.retriever,
                 list_folder{open->number(), page.after, page.limit});
  }));
}

struct dag_size {
  directory_entry root;
  std::uint64_t blocks = 0, bytes = 0;
  void describe(schema::builder& f) {
    f("cid", root.cid);
    f("type", root.type);
    f("size", root.size);
    f("blocks", blocks);
    f("dagSize", bytes, "Bytes of all blocks, each counted once.");
  }
};

status continue_count(const context& c, const std::shared_ptr<open_ticket>& open, const directory_entry& root,
                      const reply<dag_size>& done) {
  if (c.is_cancelled())
    return fail(errc::cancelled);
  auto counted = [c, open, root, done](const dag_part& part) -> status {
    if (!part.done)
      return continue_count(c, open, root, done);
    done(dag_size{root, part.blocks, part.bytes});
    return {};
  };
  return c.ask(done.after<dag_part>(counted), slow_ask_time, c.node->actors.retriever,
               read_dag{open->number(), false, false});
}

status count(const context& c, const file_request& q, const reply<dag_size>& done) {
  return open_path(c, q, done.after<opened_path>([c, done](const opened_path& at) {
    return continue_count(c, std::make_shared<open_ticket>(*c.node, at.ticket), at.ticket.entry, done);
  }));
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
