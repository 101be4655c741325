// Deals, by piece, provider and state.
#include "actors/model/deals/requests.hpp"
#include "node/operations/contents/views.hpp"

namespace weir::api::deal_ops {

struct list_request : page_request {
  std::optional<deal_state> state;
  std::optional<address> provider;
  std::optional<cid> piece;
  void describe(schema::builder& f) {
    page_request::describe(f);
    f("state", state, "Only deals in this state.");
    f("provider", provider, "Only deals with this provider.");
    f("piece", piece, "Only deals of this piece, all on one page.");
  }
};

result<page<deal>> read(const context& c, const list_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  deal_lookup lookup{*r, c.who};
  page<deal> found{{}, {}, r->at()};
  auto take = [&](const deal& d) -> status {
    const bool matches = (!q.state || d.state == *q.state) && (!q.provider || d.provider == *q.provider);
    WEIR_TRY(const bool visible, matches ? lookup.visible(d) : false);
    return visible ? hide_foreign_label(c.who, *r, found.items.emplace_back(d)) : status{};
  };
  if (q.piece) {
    WEIR_TRY(const auto* deals, lookup.of_piece(*q.piece));
    for (const auto& d : *deals)
      WEIR_CHECK(take(d));
    return found;
  }
  WEIR_CHECK(scan_page<deal>(
      *r, range_after(q.after), q.limit, found, take, [](const deal& d) { return d.uuid.value; },
      [&] { return lookup.examined(); }));
  return found;
}

task<page<deal>> list(const context& c, const list_request& q) {
  return read_page(c, q, q.state || q.provider, read);
}

struct get_request {
  deal_uuid uuid;
  std::optional<revision> at;
  void describe(schema::builder& f) {
    f("uuid", uuid, "Deal UUID.");
    describe_revision(f, at);
  }
};

result<deal> get(const context& c, const get_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  WEIR_TRY(auto found, r->find<deal>(q.uuid));
  WEIR_TRY(const bool visible, found ? deal_lookup(*r, c.who).visible(found->value) : false);
  if (!visible)
    return no_such("deal", q.uuid.value);
  WEIR_CHECK(hide_foreign_label(c.who, *r, found->value));
  return std::move(found->value);
}

struct resolve_request {
  deal_uuid uuid;
  std::optional<deal_id> id;
  bool replace = false;
  void describe(schema::builder& f) {
    f("uuid", uuid, "Deal UUID.");
    f("dealId", id, "The deal's id on chain, if it was published.");
    f("replace", replace, "The deal is not on chain: fail it, so that it is replaced.");
  }
};

task<deal> resolve(const context& c, const resolve_request& q) {
  const auto id = q.id.value_or(deal_id{});
  if (q.replace ? q.id.has_value() : id.value == 0)
    co_return fail(errc::invalid_argument,
                   "Give either `dealId`, the deal's id on chain, or `replace`: true if it is not on chain.");
  WEIR_AWAIT_CHECK(c.ask(resolve_deal{q.uuid, id}));
  co_return get(c, {q.uuid});
}

operations table() {
  return {
      define<list>("deals.list", "GET /deals", allow::reader, "List deals.",
                   {.description = "A user sees the deals of pieces that hold one of their contents."}),
      define<get>("deals.get", "GET /deals/{uuid}", allow::reader, "Show a deal and its history."),
      define<resolve>("deals.resolve", "POST /deals/{uuid}/resolve", allow::admin,
                      "Settle a deal whose fate is unknown.")
          .owned_by(service_ids::deal_tracker),
  };
}

} // namespace weir::api::deal_ops
