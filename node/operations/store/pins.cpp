// Pins keep blocks on this node, whatever happens to the contents that they belong to.
#include "actors/content/pins.hpp"

#include "actors/content/content.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/ipfs/pinning.hpp"

#include <algorithm>

namespace weir::api::pin_ops {

constexpr std::size_t max_name = 1024;

struct pin_view : pin {
  std::string mode;
  bool direct = false;

  static pin_view of(const pin& p) { return {p, p.recursive ? "recursive" : "direct", !p.recursive}; }
  void describe(schema::builder& f) {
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
};

struct list_request : page_request {
  std::optional<weir::cid> cid;
  void describe(schema::builder& f) {
    page_request::describe(f, false);
    f("cid", cid, "Only pins of this CID, in either version, all on one page.");
  }
};

result<page<pin_view>> pins_of_cid(const records::record_store& store, list_pins wanted, const cid& id) {
  page<pin_view> found{{}, {}, store.head()};
  for (wanted.limit = 1000;;) {
    WEIR_TRY(const auto some, pins_in(store, wanted));
    for (const auto& p : some)
      if (p.cid.codec() == id.codec() && std::ranges::equal(p.cid.multihash(), id.multihash()))
        found.items.push_back(pin_view::of(p));
    if (some.size() < wanted.limit)
      return found;
    wanted.after = some.back().cid;
    wanted.after_owner = some.back().owner;
  }
}

/// The cursor is CID@OWNER.
status list(const context& c, const list_request& q, const reply<page<pin_view>>& done) {
  WEIR_CHECK(q.check_present());
  list_pins wanted{.owner = c.who.admin ? owner_id{} : pins_as(c.who.owner), .limit = q.limit};
  const auto store = c.node->commits.records;
  if (q.cid)
    return c.in_background(done, false, [store, wanted, id = *q.cid] { return pins_of_cid(*store, wanted, id); });
  if (!q.after.empty()) {
    const auto separator = q.after.find('@');
    WEIR_TRY(wanted.after, cid::parse(q.after.substr(0, separator)));
    wanted.after_owner =
        separator == std::string::npos ? pins_as(c.who.owner) : owner_id{q.after.substr(separator + 1)};
  }
  auto convert = [limit = q.limit, at = store->head()](const pin_list& pins) {
    page<pin_view> found{{}, pins.size() == limit ? pins.back().cid.text() + "@" + pins.back().owner.value : "", at};
    std::ranges::transform(pins, std::back_inserter(found.items), pin_view::of);
    return found;
  };
  return c.ask(done.from<pin_list>(convert), ask_time, c.node->actors.keeper, std::move(wanted));
}

struct add_request {
  weir::cid cid;
  std::string mode, name;
  bool direct = false;
  void describe(schema::builder& f) {
    f("cid", cid, "The CID of a block that this node holds.").required();
    f("mode", mode, "Pin the whole DAG (the default) or only this block.").one_of("recursive direct");
    f("name", name, "A label for the pin.");
    f("direct", direct).rpc_only();
  }
};

status add(const context& c, const add_request& q, const reply<pin_view>& done) {
  if (q.name.size() > max_name)
    return fail(errc::too_large, "The name of a pin is too long.", std::to_string(q.name.size()),
                std::to_string(max_name) + " bytes");
  return pin_local(c, q.cid, !q.direct && q.mode != "direct", q.name, done.from<pin>(pin_view::of));
}

struct remove_request {
  weir::cid cid;
  owner_id owner;
  bool strict = false; ///< Cap'n Proto refuses `owner` from a user, whereas HTTP ignores it
  void describe(schema::builder& f) {
    f("cid", cid, "The pinned CID.").required();
    f("owner", owner, "Remove this owner's pin. Operator only.").in_query();
    f("strict", strict).rpc_only();
  }
};

/// An FFS instance keeps hot data by a pin, which only its config may remove.
status remove(const context& c, const remove_request& q, const reply<nothing>& done) {
  if (q.strict && !q.owner.value.empty() && !c.who.admin)
    return fail(errc::invalid_argument, "Only the operator may name the owner of a pin.", q.owner.value);
  const auto owner = c.who.admin && !q.owner.value.empty() ? q.owner : pins_as(c.who.owner);
  WEIR_CHECK(check_not_kept(*c.newest(), owner, q.cid,
                            "Disable hot storage instead: `weir ffs push CID --set hot.enabled=false --override`."));
  auto unpin = [c, done, request = remove_pin{owner, q.cid}](bool was_fetching) {
    const reply<nothing> removed{[done, was_fetching](const error* failure, const void*) {
      failure == nullptr || (was_fetching && failure->code == errc::not_found) ? done(nothing{}) : done(*failure);
    }};
    return c.ask(removed, ask_time, c.node->actors.keeper, request);
  };
  const auto tenant = tenant_of(owner);
  return remove_pin_fetches(c, tenant.value.empty() ? owner : ffs::owner_of(tenant), q.cid, done.after<bool>(unpin));
}

operations table() {
  return {
      define<list>("pins.list", "GET /pins", allow::reader, "List your pins. The operator sees all."),
      define<add>("pins.add", "POST /pins", allow::writer, "Pin a block or a DAG that this node holds.",
                  {.status = 201}),
      define<remove>("pins.remove", "DELETE /pins/{cid}", allow::writer, "Remove a pin, or cancel its fetch."),
  };
}

} // namespace weir::api::pin_ops
