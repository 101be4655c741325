// Pins keep blocks on this node, whatever happens to the contents that they belong to.
#include "actors/store/holdings/pins.hpp"

#include "node/operations/ipfs/requests.hpp"

#include <algorithm>

namespace weir::api {

void list_pins_request::describe(schema::builder& f) {
  page_request::describe(f, false);
  f("cid", cid, "Only pins of this CID, in either version, all on one page.");
}

namespace pin_ops {

using ipfs::pin_view;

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
result<page<pin_view>> read_pins(const context& c, const list_pins_request& q) {
  WEIR_CHECK(q.check_present());
  list_pins wanted{.owner = c.who.admin ? owner_id{} : pins_as(c.who.owner), .limit = q.limit};
  const auto& store = *c.node->commits.records;
  if (q.cid)
    return pins_of_cid(store, wanted, *q.cid);
  if (!c.node->actors.keeper)
    return not_in_this_role<keeper_actor>();
  if (!q.after.empty()) {
    const auto separator = q.after.find('@');
    WEIR_TRY(wanted.after, cid::parse(q.after.substr(0, separator)));
    wanted.after_owner =
        separator == std::string::npos ? pins_as(c.who.owner) : owner_id{q.after.substr(separator + 1)};
  }
  page<pin_view> found{{}, {}, store.head()};
  WEIR_TRY(const auto pins, pins_in(store, wanted));
  if (pins.size() == q.limit)
    found.next = pins.back().cid.text() + "@" + pins.back().owner.value;
  std::ranges::transform(pins, std::back_inserter(found.items), pin_view::of);
  return found;
}

task<page<pin_view>> list(const context& c, const list_pins_request& q) {
  return read_page(c, q, true, read_pins);
}

operations table() {
  return {
      define<list>("pins.list", "GET /pins", allow::reader, "List your pins. The operator sees all."),
      define<ipfs::add_pin_request>("pins.add", "POST /pins", allow::writer,
                                    "Pin a block or a DAG that this node holds.", {.status = 201}),
      define<ipfs::remove_pin_request>("pins.remove", "DELETE /pins/{cid}", allow::writer,
                                       "Remove a pin, or cancel its fetch."),
  };
}

} // namespace pin_ops

} // namespace weir::api
