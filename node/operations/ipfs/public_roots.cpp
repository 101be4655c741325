// Public roots: the contents and pins that every peer may fetch.
#include "actors/ipfs/public_roots.hpp"

#include "actors/content/pins.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/ipfs/pinning.hpp"
#include "storage/hash/cid_names.hpp"

namespace weir::api::public_root_ops {

struct root_view : public_root {
  static root_view of(public_root root) {
    root.owner = user_of(root);
    return {std::move(root)};
  }
  void describe(schema::builder& f) {
    f.named("PublicRoot");
    f("cid", cid);
    f("owner", owner);
    f("content", content, "The id of the content. Empty for a pin.");
    f("recursive", recursive, "False if only the root block is public.");
    f("created", created);
  }
};

struct list_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

result<page<root_view>> read_roots(const context& c, const list_request& q) {
  WEIR_CHECK(q.check_present());
  const auto after = from_hex(q.after);
  if (!after)
    return invalid_cursor(q.after);
  const auto state = c.newest();
  page<root_view> found;
  auto take = [&](const public_root& root) -> status {
    WEIR_TRY(const bool in_force, is_in_force(*state, root));
    if (in_force && c.who.sees(user_of(root)))
      found.items.push_back(root_view::of(root));
    return {};
  };
  auto cursor = [](const public_root& root) {
    return to_hex(as_bytes(records::table_of<public_root>::encoded_key(root)));
  };
  WEIR_CHECK(scan_page<public_root>(*state, {{}, std::string{as_text(*after)}}, q.limit, found, take, cursor));
  return found;
}

status list(const context& c, const list_request& q, const reply<page<root_view>>& done) {
  return read_page(c, q, done, false, read_roots);
}

struct add_request {
  weir::cid cid;
  content_id content;
  void describe(schema::builder& f) {
    f("cid", cid, "The CID of one of your pins or contents.").required();
    f("content", content, "The id of the content. The default is your pin of the CID, or else a content with it.");
  }
};

result<publish_root> choose_target(const context& c, const add_request& q) {
  const auto state = c.newest();
  const auto names = names_of(q.cid);
  if (q.content.value.empty())
    for (const auto& name : names) {
      WEIR_TRY(const auto pinned, find_pin(*c.node->commits.records, pins_as(c.who.owner), name));
      if (pinned)
        return publish_root{name, pinned->owner, {}};
    }
  for (const auto& name : names) {
    WEIR_TRY(const auto keys, state->keys<records::cid_contents>(name));
    for (const auto& key : keys) {
      WEIR_TRY(const auto found, state->get<content>(std::get<1>(key)));
      const auto& kept = found.value;
      if (kept.state != content_state::removed
          && (q.content.value.empty() ? kept.owner == c.who.owner : kept.id == q.content && c.who.sees(kept.owner)))
        return publish_root{name, kept.owner, kept.id};
    }
  }
  return fail(errc::not_found, "You have no such pin or content with this CID.", q.cid.text());
}

status add(const context& c, const add_request& q, const reply<root_view>& done) {
  WEIR_TRY(const auto target, choose_target(c, q));
  auto read_back = [node = c.node, target](nothing) -> result<root_view> {
    WEIR_TRY(const auto made, node->newest()->get<public_root>({target.cid, target.owner, target.content}));
    return root_view::of(made.value);
  };
  return request_publication(c, target, done.from<nothing>(read_back));
}

struct remove_request {
  weir::cid cid;
  owner_id owner;
  void describe(schema::builder& f) {
    f("cid", cid, "The public CID.").required();
    f("owner", owner, "Withdraw what this owner made public. Operator only.").in_query();
  }
};

status remove(const context& c, const remove_request& q, const reply<nothing>& done) {
  const auto owner = c.who.admin && !q.owner.value.empty() ? q.owner : c.who.owner;
  auto build = [owner, root = q.cid](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto declared, find_public_roots(newest, root));
    for (const auto& record : declared)
      if (user_of(record.value) == owner)
        remove_public_root(record, t);
    return t;
  };
  WEIR_TRY(const auto planned, build(*c.newest()));
  if (planned.empty())
    return fail(errc::not_found, "You have not made this CID public.", q.cid.text());
  return c.commit(done, [build](const records::reader& newest, nothing&) { return build(newest); });
}

operations table() {
  return {
      define<list>("public.list", "GET /public-roots", allow::reader,
                   "List your public pins and contents. The operator sees all."),
      define<add>("public.add", "POST /public-roots", allow::writer,
                  "Make a pin or a content public, so that every peer can fetch it.", {.status = 201}),
      define<remove>("public.remove", "DELETE /public-roots/{cid}", allow::writer,
                     "Make your pin and contents of a CID private again."),
  };
}

} // namespace weir::api::public_root_ops
