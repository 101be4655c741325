#pragma once
// Weir's records as Estuary's objects, and the lookup of both by their integer ids.
#include "node/api/estuary/request.hpp"
#include "node/api/estuary/totals.hpp"
#include "node/operations/contents/contents.hpp"

namespace weir::api::estuary {

/// Operations hide another user's object, whereas Estuary answers 403.
error of_another_user(std::string_view kind);

/// A pin that is still being fetched is a content without bytes. errc::forbidden for another user's content.
task<content_with_deals> content_by_number(const request& r, std::string text);
/// Sends the error of a content's lookup.
json::value refuse_content(const request& r, const error& why);

using content_action = task<json::value> (*)(const request&, const content_with_deals&);
task<json::value> serve_content(const request& r, content_action serve);
/// Runs the handler with the content that the path names as {id}.
template <content_action Serve>
task<json::value> with_content(const request& r) {
  return serve_content(r, Serve);
}

/// The contents of a CID in either version that the caller sees.
task<std::vector<content_with_deals>> contents_by_cid(const context& c, std::string_view text);
content_list_request newest_contents(bool with_deals);
/// The contents that are public, of one CID or of all.
result<std::vector<content_with_deals>> public_contents(const records::reader& state,
                                                        const std::optional<cid>& root = {});

inline bool is_on_chain(const deal& d) {
  return chain_id_of(d) != 0 && !has_failed(d);
}
/// A warm copy has no proposal, so it gets a CID that holds its UUID.
cid proposal_cid_of(const deal& d);
/// What the provider has received. The progress of a warm upload is not recorded.
std::uint64_t bytes_sent(const deal& d);
bool is_transferred(const deal& d);

json::value link_json(const cid& id);
json::value content_json(const content& c);
/// An item of GET /content/by-cid.
json::value content_and_deals_json(const content_with_deals& c);
/// A deal can hold many contents, so these take the one through which the caller sees it.
json::value deal_json(const deal& d, const content& of);
json::value deal_status_json(const deal& d, const content& of);
json::value failure_json(const deal& d, const content& of);
/// A ChannelState.
json::value transfer_json(const deal& d);
result<json::value> ask_json(const records::reader& state, const provider& p);

struct deal_of_content {
  weir::deal deal;
  weir::content content;
};
/// The deals of the contents, newest first and each once.
std::vector<deal_of_content> deals_of(const std::vector<content_with_deals>& contents);
/// The failed ones among them, as the page and `before` of the request select them.
result<json::value> failures_json(const request& r, const std::vector<deal_of_content>& deals);

/// The address that pays for the node, once it has one.
result<std::optional<address>> default_address(const records::reader& state);

/// errc::forbidden for another user's collection.
result<collection> collection_by_uuid(const request& r, const records::reader& state, const std::string& uuid);

} // namespace weir::api::estuary
