#pragma once
// The CIDs of an FFS instance, for the operations and downloads that name one.
#include "node/operations/core/pages.hpp"

namespace weir::api {

struct cid_request {
  weir::cid cid;
  void describe(schema::builder& f) { f("cid", cid, "A CID of the instance, in either version.").required(); }
};

/// errc::not_found when the instance has no config for the CID.
result<ffs::cid_entry> find_cid(const records::reader& r, const instance_id& of, const cid& id);

/// What the retriever must be asked to read the hot copy. errc::not_found, errc::precondition.
result<open_read> hot_read(const records::reader& r, const instance_id& of, const cid& id);
/// The same, after an external hot layer has handed the blocks to this node.
task<open_read> prepare_hot_read(context c, instance_id of, cid id);
/// The step of `prepare_hot_read` that a cluster's leader runs. No API serves it.
const operation& hot_import_operation();

} // namespace weir::api
