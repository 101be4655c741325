#pragma once
// How handlers open what lies inside a content (node/api/files.cpp).
#include "node/api/bytes.hpp"
#include "node/api/gateway/kept.hpp"

#include "messages/actors/attributes.hpp"

namespace weir::api {

/// What {id} names, for whoever may see it; its path is empty.
void find_root(const call& c, read_from from, std::function<void(const kept_dag&)> then);

/// Opens the path in what {id} names, for whoever may see it: a content by its
/// id, or what the caller keeps by its CID (kept.hpp). `then` gets its name, too;
/// the ticket is the callee's to close.
void open_at(const call& c, std::string path, read_from from,
             std::function<void(const std::string& name, const read_ticket&)> then);

/// Answers with the DAG at the ticket as a CAR, or only its first block, and closes the ticket.
void send_dag(const call& c, const read_ticket& ticket, bool only_root);
/// With the bytes of its first block alone.
void send_block(const call& c, const read_ticket& ticket);

/// Answers with the folder at the ticket, which `read` opened, as a tar archive, and closes the ticket.
void send_tar(const call& c, const open_read& read, const read_ticket& folder, const std::string& name);

/// "file", "dir", "symlink".
std::string_view kind_name(directory_entry::kind k);

/// Permissions and times of `of`, in an open read or the folder there; `then` gets them in this order.
template <class Then>
void ask_attributes(const call& c, std::uint64_t read, std::vector<cid> of, Then then) {
  ask(c, caf::actor_cast<attributes_actor>(c.node->retriever), read_attributes{read, std::move(of)}, std::move(then),
      slow_ask_time);
}

/// Opens the object of an entry, in any folder of a content if it says the path; the caller ends it.
void begin_entry(json::writer& w, const directory_entry& e, std::string_view path = {});

/// GET /contents/{id}/search: name_search.cpp.
void search_names(call c);

/// ?from=local|provider
result<read_from> source_of(const call& c);

} // namespace weir::api
