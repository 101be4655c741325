// The pin queue: DAGs that are fetched from the IPFS network and kept as pins or contents.
#include "actors/ipfs/fetches.hpp"

#include "actors/content/options.hpp"
#include "actors/content/upload.hpp"
#include "node/operations/contents/uploads.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/ipfs/pinning.hpp"

#include <array>

namespace weir::api::fetch_ops {

struct fetch_view : dag_fetch {
  std::string mode, state_name;

  static fetch_view of(const dag_fetch& fetch) {
    constexpr std::array names{"queued", "fetching", "done", "failed"};
    return {fetch, fetch.recursive ? "recursive" : "direct", names.at(static_cast<std::size_t>(fetch.state))};
  }
  void describe(schema::builder& f) {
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
};

struct create_request {
  weir::cid cid;
  std::string name, mode;
  std::vector<std::string> origins;
  bool is_public = false;
  std::optional<upload_request> content;
  void describe(schema::builder& f) {
    f("cid", cid, "The root of the DAG.").required();
    f("name", name, "A label for the pin.");
    f("mode", mode, "Pin the whole DAG (the default), or only this block. Direct is for the operator only.")
        .one_of("recursive direct");
    f("origins", origins, "Where to ask first: multiaddrs that end in /p2p/ID, or URLs of trustless gateways.")
        .at_most(max_origins);
    f("public", is_public, "Serve the DAG to every peer once it is complete.");
    f("content", content, "Keep the DAG as a content that gets deals, instead of as a pin.");
  }
};

status create(const context& c, const create_request& q, const reply<fetch_view>& done) {
  WEIR_TRY(auto fetch, new_fetch(c, q.cid, q.origins));
  fetch.name = q.name;
  fetch.recursive = q.mode != "direct";
  fetch.is_public = q.is_public;
  if (q.content) {
    WEIR_TRY(const auto settings, prepare_upload(c, *q.content));
    fetch.as_content = true;
    fetch.owner = settings.owner;
    fetch.name = settings.name;
    fetch.copies = settings.copies;
    fetch.bucket_name = settings.bucket_name;
    fetch.providers = settings.providers;
    fetch.may_be_dropped = settings.may_be_dropped;
    fetch.allow_padding = settings.allow_padding;
  }
  if (!fetch.name.empty())
    WEIR_CHECK(check_name(fetch.name, content_options{}.max_name));
  return queue_fetch(c, fetch, done.from<dag_fetch>(fetch_view::of));
}

struct list_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

/// The cursor is ID@OWNER.
result<page<fetch_view>> read_fetches(const context& c, const list_request& q) {
  WEIR_CHECK(q.check_present());
  records::scan_range range{c.who.admin ? "" : records::encode_prefix(c.who.owner), {}};
  if (!q.after.empty()) {
    const auto separator = q.after.find('@');
    if (separator == std::string::npos)
      return invalid_cursor(q.after);
    range.after = records::encode_key(std::tuple{q.after.substr(separator + 1), q.after.substr(0, separator)});
  }
  page<fetch_view> found;
  auto take = [&](const dag_fetch& fetch) {
    found.items.push_back(fetch_view::of(fetch));
    return status{};
  };
  auto cursor = [](const dag_fetch& fetch) { return fetch.id + "@" + fetch.owner.value; };
  WEIR_CHECK(scan_page<dag_fetch>(*c.newest(), range, q.limit, found, take, cursor));
  return found;
}

struct fetch_reference {
  std::string id;
  owner_id owner;
  void describe(schema::builder& f) {
    f("id", id, "Fetch id.");
    f("owner", owner, "The fetch belongs to this owner. Operator only.").in_query();
  }
  result<stored<dag_fetch>> find(const caller& who, const records::reader& state) const {
    WEIR_TRY(auto found, state.find<dag_fetch>({who.admin && !owner.value.empty() ? owner : who.owner, id}));
    if (!found)
      return no_such("fetch", id);
    return *std::move(found);
  }
};

result<fetch_view> get(const context& c, const fetch_reference& q) {
  WEIR_TRY(const auto found, q.find(c.who, *c.newest()));
  return fetch_view::of(found.value);
}

status remove(const context& c, const fetch_reference& q, const reply<nothing>& done) {
  WEIR_TRY([[maybe_unused]] const auto exists, q.find(c.who, *c.newest()));
  return c.commit(done, [q, who = c.who](const records::reader& newest, nothing&) -> result<transaction_builder> {
    transaction_builder t;
    if (const auto found = q.find(who, newest))
      remove_fetch(*found, t);
    return t;
  });
}

operations table() {
  return {
      define<create>(
          "fetches.create", "POST /fetches", allow::writer,
          "Fetch a DAG from the IPFS network, and keep it as a pin or a content.",
          {.status = 201, .description = "The fetch is queued. Follow it with GET /watch?kind=fetch&subject=ID."}),
      define<read_fetches>("fetches.list", "GET /fetches", allow::reader,
                           "List your queued, running and recent fetches. The operator sees all."),
      define<get>("fetches.get", "GET /fetches/{id}", allow::reader, "Show a fetch."),
      define<remove>("fetches.remove", "DELETE /fetches/{id}", allow::writer,
                     "Cancel a fetch, or forget a finished one, whose pin or content stays."),
  };
}

} // namespace weir::api::fetch_ops
