#include "actors/ipfs/pins/requests.hpp"

#include "actors/ipfs/fetches.hpp"
#include "actors/model/ipfs/public_roots.hpp"

#include <array>

namespace weir::ipfs {

void pin_view::describe(schema::builder& f) {
  f.named("Pin");
  f("cid", cid);
  f("mode", mode).one_of("recursive direct");
  f("name", name);
  f("owner", owner);
  f("created", created);
  f("blocks", blocks);
  f("bytes", bytes);
  f("direct", direct).rpc_only();
}

void add_pin_request::describe(schema::builder& f) {
  f("cid", cid, "The CID of a block that this node holds.").required();
  f("mode", mode, "Pin the whole DAG (the default) or only this block.").one_of("recursive direct");
  f("name", name, "A label for the pin.");
  f("direct", direct).rpc_only();
}

void remove_pin_request::describe(schema::builder& f) {
  f("cid", cid, "The pinned CID.").required();
  f("owner", owner, "Remove this owner's pin. Operator only.").in_query();
  f("strict", strict).rpc_only();
}

fetch_view fetch_view::of(const dag_fetch& fetch) {
  constexpr std::array names{"queued", "fetching", "done", "failed"};
  return {fetch, fetch.recursive ? "recursive" : "direct", names.at(static_cast<std::size_t>(fetch.state))};
}

void fetch_view::describe(schema::builder& f) {
  f.named("Fetch");
  f("id", id, "With `asContent`, also the id of the content.");
  f("owner", owner);
  f("cid", cid);
  f("name", name);
  f("mode", mode).one_of("recursive direct");
  f("origins", origins);
  f("public", is_public);
  f("asContent", as_content);
  f("state", state_name).one_of("queued fetching done failed");
  f("blocks", blocks, "Of the DAG so far.");
  f("bytes", bytes);
  f("problem", problem, "Why the fetch failed.");
  f("created", created);
  f("finished", finished);
}

void fetch_reference::describe(schema::builder& f) {
  f("id", id, "Fetch id.");
  f("owner", owner, "The fetch belongs to this owner. Operator only.").in_query();
}

result<stored<dag_fetch>> fetch_reference::find(const caller& who, const records::reader& state) const {
  WEIR_TRY(auto found, state.find<dag_fetch>({who.admin && !owner.value.empty() ? owner : who.owner, id}));
  if (!found)
    return no_such("fetch", id);
  return *std::move(found);
}

void await_fetch_request::describe(schema::builder& f) {
  fetch_reference::describe(f);
  f("blocks", blocks, "Also respond when the fetch has more blocks than this.");
}

public_root_view public_root_view::of(public_root root) {
  root.owner = user_of(root);
  return {std::move(root)};
}

void public_root_view::describe(schema::builder& f) {
  f.named("PublicRoot");
  f("cid", cid);
  f("owner", owner);
  f("content", content, "The id of the content. Empty for a pin.");
  f("recursive", recursive, "False if only the root block is public.");
  f("created", created);
}

void add_public_root_request::describe(schema::builder& f) {
  f("cid", cid, "The CID of one of your pins or contents.").required();
  f("content", content, "The id of the content. The default is your pin of the CID, or else a content with it.");
}

void remove_public_root_request::describe(schema::builder& f) {
  f("cid", cid, "The public CID.").required();
  f("owner", owner, "Withdraw what this owner made public. Operator only.").in_query();
}

pin_object_view pin_object_view::of(const service_pin& pin, const service_pin_status& state) {
  pin_object_view view{request_id_of(pin),
                       std::string{status_name(state.state)},
                       state.details,
                       pin.cid,
                       pin.name,
                       pin.origins,
                       {},
                       content_id{pin.id},
                       state.dag_size,
                       pin.created};
  for (const auto& [key, value] : pin.meta)
    view.meta.emplace_back(key, value);
  return view;
}

void pin_object_view::describe(schema::builder& f) {
  f.named("PinObject");
  f("id", request_id, "The request id of the Pinning Service API.");
  f("status", status).one_of("queued pinning pinned failed");
  f("details", details, "Why it failed.");
  f("cid", cid);
  f("name", name);
  f("origins", origins);
  f("meta", meta);
  f("content", content, "The id of its fetch, and of the content that this becomes.");
  f("dagSize", dag_size, "The bytes of the DAG, once it is pinned.");
  f("created", created);
}

void pin_object_fields::describe(schema::builder& f) {
  f("cid", cid, "The root of the DAG.").required();
  f("name", name, "A label of at most 255 characters.");
  f("origins", origins, "Where to ask first. Those that the node cannot use are skipped.").at_most(max_origins);
  f("meta", meta, "Texts that are stored with the pin object, at most 1000.");
  f("collection", collection, "Put the content into this collection of yours.");
  f("path", path, "The path in the collection.");
  f("overwrite", overwrite, "Replace a file at that path.");
}

void replace_pin_object_request::describe(schema::builder& f) {
  f("id", request_id, "The request id of the pin object to replace.").required();
  pin_object_fields::describe(f);
}

} // namespace weir::ipfs
