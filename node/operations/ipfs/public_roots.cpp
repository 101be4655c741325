// Public roots: the contents and pins that every peer may fetch.
#include "actors/model/ipfs/public_roots.hpp"

#include "node/operations/ipfs/requests.hpp"

namespace weir::api::public_root_ops {

using root_view = ipfs::public_root_view;

result<page<root_view>> read_roots(const context& c, const list_public_roots_request& q) {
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

task<page<root_view>> list(const context& c, const list_public_roots_request& q) {
  return read_page(c, q, false, read_roots);
}

operations table() {
  return {
      define<list>("public.list", "GET /public-roots", allow::reader,
                   "List your public pins and contents. The operator sees all."),
      define<ipfs::add_public_root_request>("public.add", "POST /public-roots", allow::writer,
                                            "Make a pin or a content public, so that every peer can fetch it.",
                                            {.status = 201}),
      define<ipfs::remove_public_root_request>("public.remove", "DELETE /public-roots/{cid}", allow::writer,
                                               "Make your pin and contents of a CID private again."),
  };
}

} // namespace weir::api::public_root_ops
