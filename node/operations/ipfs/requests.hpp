#pragma once
// The requests on pins, fetches and public roots that their handlers in this folder answer. Those that the `pins`
// service answers are in actors/ipfs/pins/requests.hpp.
#include "actors/ipfs/pins/requests.hpp"
#include "node/operations/contents/uploads.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api {

struct list_pins_request : page_request {
  using response = page<ipfs::pin_view>;
  std::optional<weir::cid> cid;
  void describe(schema::builder& f);
};

struct create_fetch_request {
  using response = ipfs::fetch_view;
  weir::cid cid;
  std::string name{}, mode{};
  std::vector<std::string> origins{};
  bool is_public = false;
  std::optional<upload_request> content{};
  void describe(schema::builder& f);
};

struct list_fetches_request : page_request {
  using response = page<ipfs::fetch_view>;
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

struct get_fetch_request : ipfs::fetch_reference {
  using response = ipfs::fetch_view;
};

struct list_public_roots_request : page_request {
  using response = page<ipfs::public_root_view>;
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

struct get_pin_object_request : ipfs::pin_object_reference {
  using response = ipfs::pin_object_view;
};

} // namespace weir::api
