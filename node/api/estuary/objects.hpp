#pragma once
// Weir's records as Estuary's objects, and the lookup of both by their integer ids.
#include "node/api/estuary/request.hpp"
#include "node/operations/contents/views.hpp"

namespace weir::api::estuary {

/// A pin that is still being fetched is a content without bytes. errc::forbidden for another user's content.
result<content> content_by_number(const request& r, const records::reader& state, std::string_view text);
/// The contents of a CID in either version, without removed ones.
result<std::vector<content>> contents_with_cid(const records::reader& state, const cid& root);
/// The contents that are public, of one CID or of all.
result<std::vector<content>> public_contents(const records::reader& state, const std::optional<cid>& root = {});
/// Visits the caller's contents that are not removed, newest first, until `visit` returns false.
status each_own_content(const request& r, const records::reader& state,
                        const std::function<result<bool>(const content&)>& visit);
/// Oldest first.
result<std::vector<deal_brief>> deals_of(const records::reader& state, const content& c);

bool has_failed(const deal& d);
/// When the deal reached the state; 0 if it has not.
unix_ms reached_at(const deal& d, deal_state state);

json::value link_json(const cid& id);
json::value content_json(const content& c);
/// A deal can hold many contents, so these take the one through which the caller sees it.
json::value deal_json(const deal& d, const content& of);
json::value deal_status_json(const deal& d, const content& of);
json::value failure_json(const deal& d, const content& of);
json::value ask_json(const provider& p);
/// The result of GET /content/by-cid.
result<json::value> contents_with_deals_json(const records::reader& state, const std::vector<content>& contents);

struct deal_of_content {
  weir::deal deal;
  weir::content content;
};
/// The deals of the contents, newest first and each once.
result<std::vector<deal_of_content>> deals_of(const records::reader& state, const std::vector<content>& contents);
/// The failed ones among them, as `limit` and `before` of the request select them.
result<json::value> failures_json(const request& r, const std::vector<deal_of_content>& deals);
/// Every deal of the node that `keep` accepts.
result<std::vector<deal>> all_deals(const records::reader& state, const std::function<bool(const deal&)>& keep = {});
/// A content of the deal that the caller may see. errc::forbidden if there is none.
result<content> content_of_deal(const request& r, const records::reader& state, const deal& d);

/// Joins Estuary's `dir` and a name into the path of an entry. errc::invalid_argument.
result<std::string> entry_path(const std::string& dir, const std::string& name = {});
/// errc::forbidden for another user's collection.
result<collection> collection_by_uuid(const request& r, const records::reader& state, const std::string& uuid);
/// Puts contents at paths of a collection, all or none.
status link_contents(const request& r, const collection& into,
                     const std::vector<std::pair<std::string, content_id>>& entries, bool overwrite,
                     const reply<nothing>& done);

} // namespace weir::api::estuary
