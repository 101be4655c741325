#pragma once
// The contents of a piece as sets, for rules that also need to know how each is placed there.
#include "actors/model/contents/old_place.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <set>

namespace weir {

using records::content_set;

/// `part` is 0 for a group, and `old_part` only if the piece has no other part of the content. Returns false to stop.
using placed_set_visitor = std::function<result<bool>(const content_set& set, std::uint32_t part)>;

/// Visits the groups and then the loose contents, each once. Returns false if the visitor has stopped.
result<bool> each_placed_set(const records::reader& state, const cid& piece_id, const placed_set_visitor& visit);
/// Visits only the loose contents with ids above `after`, in the order of their ids.
result<bool> each_loose_content(const records::reader& state, const cid& piece_id, const content_id& after,
                                const placed_set_visitor& visit);

/// `each_waiting` for sets.
status each_waiting_set(const records::reader& state, const std::function<status(const content_set&)>& visit);

/// The pieces, including an old place, of the content or group that a `content.*` event names. Nothing if the group
/// has been dissolved since, so that the caller has to examine all pieces.
result<std::optional<std::set<cid>>> pieces_of_subject(const records::reader& state, const std::string& subject);

} // namespace weir
