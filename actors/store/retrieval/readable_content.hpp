#pragma once
// Whether the retriever may read a content. A caller of `run_read_step` checks it here, as `open_read` does itself.
#include "actors/support/committer.hpp"
#include "messages/actors/content.hpp"

namespace weir {

namespace unixfs {
struct node_info;
}

directory_entry entry_of(std::string name, const unixfs::node_info& info);

/// Returns the content that the request names, or a stand-in if it names a root. errc::not_found if the content is
/// removed or has another owner; errc::precondition if it is unverified, or lacks the local copy that is required.
result<content> find_readable_content(const records::reader& state, const open_read& wanted);

} // namespace weir
