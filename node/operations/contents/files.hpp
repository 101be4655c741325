#pragma once
// Opens what is inside a content, for listings and for the transports' downloads.
#include "messages/actors/attributes.hpp"
#include "node/operations/contents/kept.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::schema {
WEIR_SCHEMA_TYPE(directory_entry::kind)
void describe(builder& f, file_time& t);
} // namespace weir::schema

namespace weir::api {

/// An open read of the retriever. It is closed when this object is destroyed. HTTP thread only.
class open_ticket {
public:
  open_ticket(services& node, const read_ticket& t) : node_{node}, read_{t.read} {}
  open_ticket(const open_ticket&) = delete;
  open_ticket& operator=(const open_ticket&) = delete;
  ~open_ticket();
  std::uint64_t number() const { return read_; }
  /// Leaves closing to another owner.
  void release() { released_ = true; }

private:
  services& node_;
  std::uint64_t read_;
  bool released_ = false;
};

/// Returns the content with this id, if the caller may download it. Any thread may call it.
result<content> find_downloadable_content(const caller& who, const records::reader& state, const std::string& id);
/// The same checks for a content id or a CID that the caller keeps.
task<cid> find_readable_root(context c, std::string id);

/// Names a path inside a content.
struct file_request {
  std::string id, path, from;
  void describe(schema::builder& f);
};

struct opened_path {
  kept_dag dag; ///< its `read` has the path and the source
  read_ticket ticket;
};

/// Finds a content by its id, or anything that the caller keeps by its CID. The result has the path and the source.
task<kept_dag> find_dag(context c, file_request q);

/// Opens the path in what `find_dag` finds. The caller closes the ticket.
task<opened_path> open_path(context c, file_request q);

/// A directory entry. JSON cannot hold a name that is not UTF-8, so its exact bytes follow percent-encoded.
struct entry_view {
  directory_entry entry;
  std::string encoded_name;
  std::optional<bool> unixfs;

  static entry_view of(const directory_entry& e);
  void describe(schema::builder& f);
};

/// Empty for valid UTF-8.
std::string encoded_unless_utf8(std::string_view name);

struct search_request : file_request {
  std::string text;
  std::uint32_t limit = 100;
  void describe(schema::builder& f);
};

struct found_entry : entry_view {
  std::string path, encoded_path;
  void describe(schema::builder& f);
};

struct search_result {
  std::vector<found_entry> entries;
  std::uint64_t examined = 0;
  bool complete = true;
  std::string reason;
  void describe(schema::builder& f);
};

task<search_result> search_names(const context& c, const search_request& q);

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

struct count_request : file_request {
  using response = dag_size;
};

} // namespace file_ops

} // namespace weir::api
