#include "node/operations/core/hot_reads.hpp"

#include "actors/model/ffs/disowned.hpp"
#include "actors/model/ffs/instances.hpp"
#include "node/operations/core/forwarding.hpp"
#include "node/operations/core/instance_actors.hpp"
#include "node/operations/core/known_cid.hpp"

namespace weir::api {

result<ffs::cid_entry> find_cid(const records::reader& r, const instance_id& of, const cid& id) {
  WEIR_TRY(const auto known, ffs::known_as(r, of, id));
  WEIR_TRY(auto found, r.find<ffs::cid_entry>({of, known}));
  if (!found || ffs::is_disowned(found->value))
    return fail(errc::not_found, "The instance does not store this CID.", id.text());
  return std::move(found->value);
}

result<open_read> hot_read(const records::reader& r, const instance_id& of, const cid& id) {
  WEIR_TRY(auto entry, find_cid(r, of, id));
  if (!entry.hot.enabled && entry.config.hot.enabled && !entry.config.hot.allow_unfreeze)
    return fail(errc::precondition,
                "The CID is not in hot storage. If its job has failed, as after a recovery, push a config with "
                "hot.allowUnfreeze=true.",
                id.text());
  if (!entry.hot.enabled)
    return fail(errc::precondition, "The CID is not in hot storage. Push a config that enables it.", id.text());
  return open_read{ffs::owner_of(of), {}, {}, read_from::local, std::move(entry.cid)};
}

namespace {

task<nothing> import_hot(const context& c, const cid_request& q) {
  return c.node->instances->ask(c, ffs::bring_hot{c.instance, q.cid}, slow_ask_time);
}

} // namespace

const operation& hot_import_operation() {
  // GET, because it may be repeated.
  static const auto made = define<import_hot>("ffs.cids.import-hot", "GET /", allow::tenant_reader, "");
  return made;
}

task<open_read> prepare_hot_read(context c, instance_id of, cid id) {
  WEIR_CO_TRY(auto read, hot_read(*c.newest(), of, id));
  WEIR_CO_TRY(const auto entry, find_cid(*c.newest(), of, id));
  if (entry.hot.layer != ffs::own_layer) {
    c.instance = std::move(of);
    const auto request = schema::boxed::make(cid_request{read.root});
    WEIR_AWAIT_CHECK(run_on_leader(hot_import_operation(), c, request));
  }
  co_return read;
}

} // namespace weir::api
