// Pieces, with their deals, their contents and the last selection of providers.
#include "actors/filecoin/providers/provider_service.hpp"
#include "node/operations/contents/views.hpp"
#include "storage/pieces/piece_cid.hpp"

namespace weir::api::piece_ops {

struct piece_with_deals : piece {
  std::vector<deal_brief> deals;
  void describe(schema::builder& f) {
    f.named("PieceWithDeals");
    f.record<piece>(*this);
    f("deals", deals);
  }
  status hide_other_owners(const caller& who, const records::reader& r) {
    for (auto& d : deals)
      WEIR_CHECK(hide_foreign_label(who, r, d));
    return hide_foreign_root(who, r, *this);
  }
};

struct list_request : page_request {
  std::optional<piece_state> state;
  std::string bucket;
  void describe(schema::builder& f) {
    page_request::describe(f);
    f("state", state, "Only pieces in this state.");
    f("bucket", bucket, "Only pieces of the bucket with this id.");
  }
};

result<page<piece_with_deals>> read(const context& c, const list_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  records::scan_range range;
  if (!q.after.empty()) {
    WEIR_TRY(const auto after, cid::parse(q.after));
    range.after = records::encode_key(after);
  }
  deal_lookup lookup{*r, c.who};
  page<piece_with_deals> found;
  auto take = [&](piece& p) -> status {
    if ((q.state && p.state != *q.state) || (!q.bucket.empty() && p.bucket.value != q.bucket))
      return {};
    WEIR_TRY(const bool visible, lookup.visible(p.cid));
    WEIR_TRY(const auto* deals, visible && !q.brief ? lookup.of_piece(p.cid) : nullptr);
    if (!visible)
      return {};
    found.items.push_back({std::move(p), deals ? *deals : std::vector<deal_brief>{}});
    return found.items.back().hide_other_owners(c.who, *r);
  };
  WEIR_CHECK(scan_page<piece>(
      *r, range, q.limit, found, take, [](const piece& p) { return p.cid.text(); }, [&] { return lookup.examined(); }));
  return found;
}

task<page<piece_with_deals>> list(const context& c, const list_request& q) {
  return read_page(c, q, q.state || !q.bucket.empty(), read);
}

struct placed_content : placement {
  std::string name;
  std::uint64_t size = 0;
  void describe(schema::builder& f) {
    f.named("PlacedContent");
    f("name", name);
    f("size", size);
    f.record<placement>(*this);
  }
};

struct piece_with_contents : piece_with_deals {
  std::vector<placed_content> placed;
  std::optional<weir::selection> selection;
  void describe(schema::builder& f) {
    piece_with_deals::describe(f);
    f.named("PieceWithContents");
    f("contentList", placed, "The contents in the piece that the caller may see.");
    f("selection", selection, "Which providers were last selected, and why the others were not.");
  }
};

struct piece_request {
  weir::cid cid;
  void describe(schema::builder& f) { f("cid", cid, "Piece CID.").required(); }
  weir::cid key() const { return to_piece_cid_v1(cid).value_or(cid); }
};

struct get_request : piece_request {
  std::optional<revision> at;
  void describe(schema::builder& f) {
    piece_request::describe(f);
    describe_revision(f, at);
  }
};

result<piece_with_contents> get(const context& c, const get_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  const auto id = q.key();
  deal_lookup lookup{*r, c.who};
  WEIR_TRY(auto found, r->find<piece>(id));
  WEIR_TRY(const bool visible, lookup.visible(id));
  if (!found || !visible)
    return no_such("piece", q.cid.text());
  WEIR_TRY(const auto* deals, lookup.of_piece(id));
  piece_with_contents view{{std::move(found->value), *deals}};
  WEIR_CHECK(view.hide_other_owners(c.who, *r));
  WEIR_TRY(const auto keys, r->keys<records::piece_contents>(id));
  for (const auto& [same, content_key, part] : keys) {
    WEIR_TRY(const auto inside, r->find<content>(content_key));
    WEIR_TRY(const auto place, r->find<placement>({content_key, part}));
    if (inside && place && c.who.sees(inside->value.owner))
      view.placed.push_back({place->value, inside->value.name, inside->value.size});
  }
  WEIR_TRY(auto selected, r->find<selection>(id));
  if (selected)
    view.selection = std::move(selected->value);
  return view;
}

task<piece_with_contents> approve(const context& c, const piece_request& q) {
  WEIR_AWAIT_CHECK(c.ask(approve_padding{q.key()}));
  co_return get(c, {q});
}

operations table() {
  return {
      define<list>("pieces.list", "GET /pieces", allow::reader, "List pieces with their deals.",
                   {.description = "A user sees the pieces that hold one of their contents."}),
      define<get>("pieces.get", "GET /pieces/{cid}", allow::reader,
                  "Show a piece with its deals, contents and provider selection."),
      define<approve>("pieces.approve", "POST /pieces/{cid}/approve", allow::admin,
                      "Approve deals for a piece that is mostly padding, or whose replacements have stopped."),
  };
}

} // namespace weir::api::piece_ops
