// The stored setting `data-reduction`, and the bytes that the node rents.
#include "actors/model/encryption/data_reduction.hpp"

#include "actors/model/deals/deal_records.hpp"
#include "actors/store/encryption/encryption_service.hpp"
#include "node/operations/core/operation.hpp"

#include <cstdint>
#include <optional>

namespace weir::api::data_reduction_ops {

struct warm_sizes {
  std::uint64_t rented = 0, uncompressed = 0;
  void describe(schema::builder& f) {
    f.named("WarmSizes");
    f("rented", rented, "The bytes of all warm copies, including those being sent.").in(schema::unit::bytes);
    f("uncompressed", uncompressed, "What those copies would have without compression.").in(schema::unit::bytes);
  }
};

struct setting_view {
  bool enabled = false;
  std::optional<warm_sizes> sizes{};
  void describe(schema::builder& f) {
    f.named("DataReduction");
    f("enabled", enabled, "Whether new encrypted warm pieces get it.");
    f("sizes", sizes, "Only for the operator.");
  }
};

result<warm_sizes> read_warm_sizes(const records::reader& state) {
  warm_sizes sizes;
  status failed;
  WEIR_CHECK(state.each<deal>([&](const records::stored<deal>& d) {
    if (!d.value.is_warm() || !is_good(d.value.state))
      return true;
    const auto p = state.get<piece>(d.value.piece);
    if (!p) {
      failed = p.error();
      return false;
    }
    sizes.rented += d.value.warm.size;
    sizes.uncompressed += d.value.warm.size + (p->value.plain_size() - p->value.file_size());
    return true;
  }));
  if (!failed)
    return failed.error();
  return sizes;
}

task<setting_view> get(const context& c, const no_request& /* request */) {
  const auto read = [state = c.newest(), archive = c.node->actors.archive,
                     is_admin = c.who.admin]() -> result<setting_view> {
    setting_view view;
    WEIR_TRY(view.enabled, is_data_reduction_on(*state, archive.get()));
    if (is_admin) {
      WEIR_TRY(view.sizes, read_warm_sizes(*state));
    }
    return view;
  };
  return c.run_blocking(pool_lane::read, read);
}

struct set_request {
  bool enabled = false;
  void describe(schema::builder& f) { f("enabled", enabled, "Whether new encrypted warm pieces get it.").required(); }
};

task<setting_view> set(const context& c, const set_request& q) {
  WEIR_AWAIT_CHECK(c.ask(set_data_reduction{q.enabled}));
  WEIR_AWAIT(auto view, get(c, no_request{}));
  co_return view;
}

operations table() {
  return {
      define<get>("dataReduction.get", "GET /data-reduction", allow::reader,
                  "Show whether new encrypted warm pieces hold fewer bytes than their data, and the rented bytes."),
      define<set>("dataReduction.set", "PUT /data-reduction", allow::admin,
                  "Turn data reduction on or off. Existing pieces stay as they are."),
  };
}

} // namespace weir::api::data_reduction_ops
