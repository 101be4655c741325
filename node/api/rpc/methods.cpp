#include "node/api/rpc/methods.hpp"

#include "messages/rpc/weir.capnp.h"
#include "node/operations/core/call.hpp"

#include <algorithm>
#include <sstream>

namespace weir::rpc {

namespace {

/// `options` has `member=field` for a different name, `field:=value` for a value that the parameters can override,
/// and `empty` for a row that applies only when no parameter is set. The first row of a method that applies counts.
struct method_row {
  const char* method;
  std::string_view operation;
  const char* options = "";
};

bound_method bind_method(capnp::InterfaceSchema interface, const method_row& row) {
  const auto* op = api::find_operation(api::core_operations(), row.operation);
  KJ_REQUIRE(op != nullptr, "no such operation", row.method);
  renames names;
  std::vector<std::pair<const schema::field*, std::string>> presets;
  bool empty = false;
  std::istringstream options{row.options};
  for (std::string option; options >> option;) {
    if (const auto preset = option.find(":="); preset != std::string::npos)
      presets.emplace_back(op->request->find(option.substr(0, preset)), option.substr(preset + 2));
    else if (const auto equals = option.find('='); equals != std::string::npos)
      names[option.substr(0, equals)] = option.substr(equals + 1);
    else
      empty = true;
  }
  const auto method = interface.getMethodByName(row.method);
  const auto& response = op->response != nullptr ? *op->response : schema::type_of<api::empty_object>();
  return {method, op, presets, {method.getParamType(), *op->request, names}, {method.getResultType(), response, names},
          empty};
}

std::vector<bound_method> bind_all() {
  std::vector<bound_method> all;
  auto bind = [&](capnp::InterfaceSchema interface, std::initializer_list<method_row> rows) {
    for (const auto& row : rows)
      all.push_back(bind_method(interface, row));
  };
  bind(capnp::Schema::from<wire::Reading>(), {{"listContents", "contents.list", "brief:=1"},
                                              {"getContent", "contents.get"},
                                              {"explainContent", "contents.explain", "next=nextText"},
                                              {"listBuckets", "buckets.list"},
                                              {"getBucket", "buckets.get"},
                                              {"listPieces", "pieces.list", "brief:=1"},
                                              {"getPiece", "pieces.get"},
                                              {"listDeals", "deals.list"},
                                              {"getDeal", "deals.get"},
                                              {"listProviders", "providers.list"},
                                              {"getProvider", "providers.get", "address=addr brief:=1"},
                                              {"verify", "ffs.verify"},
                                              {"listPins", "pins.list"}});
  bind(capnp::Schema::from<wire::Storing>(), {{"changeContent", "contents.change"},
                                              {"removeContent", "contents.remove"},
                                              {"offloadContent", "contents.offload"},
                                              {"restoreContent", "contents.restore"},
                                              {"createBucket", "buckets.create"},
                                              {"closeBucket", "buckets.close"},
                                              {"addPin", "pins.add"},
                                              {"removePin", "pins.remove", "strict:=1"}});
  bind(capnp::Schema::from<wire::InstanceReading>(),
       {{"info", "ffs.instances.get"},
        {"usage", "ffs.instances.get", "usage:=1 used=usage"},
        {"getDefaultConfig", "ffs.config.get"},
        {"validate", "ffs.config.validate"},
        {"getCid", "ffs.cids.get"},
        {"listCids", "ffs.cids.list", "brief:=1"},
        {"getJob", "ffs.jobs.get", "id=job"},
        {"listJobs", "ffs.jobs.list", "jobs=job cids=cid"},
        {"listLog", "ffs.log"},
        {"listDeals", "ffs.deals.list", "cids=cid addresses=address"},
        {"listRetrievals", "ffs.retrievals.list", "empty unpaged:=1 cids=cid"},
        {"listRetrievals", "ffs.retrievals.list", "cids=cid"}});
  bind(capnp::Schema::from<wire::InstanceStoring>(), {{"push", "ffs.cids.push"},
                                                      {"replace", "ffs.cids.replace"},
                                                      {"remove", "ffs.cids.remove"},
                                                      {"cancelJob", "ffs.jobs.cancel", "id=job"},
                                                      {"stageCid", "ffs.cids.stage"}});
  bind(capnp::Schema::from<wire::InstanceWallets>(),
       {{"list", "ffs.wallets.list", "address=addr isDefault=default"},
        {"create", "ffs.wallets.create", "address=addr isDefault=default makeDefault=default"},
        {"chooseDefault", "ffs.wallets.default", "address=addr"},
        {"send", "ffs.wallets.send", "from=addr"},
        {"sign", "ffs.wallets.sign", "address=addr"}});
  bind(capnp::Schema::from<wire::InstanceAdmin>(),
       {{"setDefaultConfig", "ffs.config.set"},
        {"listTokens", "ffs.tokens.list"},
        {"createToken", "ffs.tokens.create", "scopes=scopeList expires=expiresAt text=token"},
        {"revokeToken", "ffs.tokens.revoke"},
        {"listWebhooks", "ffs.webhooks.list"},
        {"createWebhook", "ffs.webhooks.create"},
        {"changeWebhook", "ffs.webhooks.change", "id=hook"},
        {"removeWebhook", "ffs.webhooks.remove", "id=hook"},
        {"testWebhook", "ffs.webhooks.test", "id=hook"}});
  bind(capnp::Schema::from<wire::Manager>(), {{"listInstances", "ffs.instances.list", "brief:=1"},
                                              {"createInstance", "ffs.instances.create"},
                                              {"changeInstance", "ffs.instances.change", "id=instance"},
                                              {"deleteInstance", "ffs.instances.remove", "id=instance"},
                                              {"getDefaultConfig", "ffs.defaults.get"},
                                              {"setDefaultConfig", "ffs.defaults.set"},
                                              {"fund", "ffs.wallets.fund", "address=addr"},
                                              {"listDeals", "ffs.deals.all", "cids=cid addresses=address"},
                                              {"listRetrievals", "ffs.retrievals.all", "cids=cid"},
                                              {"listPinned", "ffs.pinned"},
                                              {"collectStaged", "ffs.gc", "removed=items"},
                                              {"listSchedulers", "ffs.schedulers"}});
  bind(capnp::Schema::from<wire::NodeWallets>(), {{"list", "wallets.list", "address=addr"},
                                                  {"create", "wallets.create", "address=addr"},
                                                  {"importKey", "wallets.import", "address=addr"},
                                                  {"chooseDefault", "wallets.default", "address=addr"},
                                                  {"send", "wallets.send", "from=addr"},
                                                  {"addEscrow", "wallets.escrow", "address=addr"},
                                                  {"withdrawEscrow", "wallets.withdraw", "address=addr amount:=all"}});
  bind(capnp::Schema::from<wire::NodeStore>(),
       {{"stat", "store.stat",
         "looseBlocks=loose.blocks looseBytes=loose.bytes packedBlocks=packed.blocks packedBytes=packed.bytes "
         "packs=packs.files packBytes=packs.bytes referencePacks=packs.references missingPacks=packs.missing"},
        {"check", "store.check"},
        {"collectGarbage", "store.gc"}});
  return all;
}

} // namespace

const std::vector<bound_method>& bound_methods() {
  static const auto all = bind_all();
  return all;
}

const bound_method* find_method(std::uint64_t interface_id, std::uint16_t method_id, capnp::AnyPointer::Reader params) {
  static const auto index = [] {
    std::multimap<std::pair<std::uint64_t, std::uint16_t>, const bound_method*> made;
    for (const auto& m : bound_methods())
      made.emplace(std::pair{m.method.getContainingInterface().getProto().getId(), m.method.getOrdinal()}, &m);
    return made;
  }();
  for (auto [row, end] = index.equal_range({interface_id, method_id}); row != end; ++row) {
    bool applies = true;
    if (row->second->needs_empty_params)
      for (const auto pointer : params.getAs<capnp::AnyStruct>().getPointerSection())
        applies = applies && pointer.isNull();
    if (applies)
      return row->second;
  }
  return nullptr;
}

task<schema::boxed> bound_method::run(const api::context& c, capnp::AnyPointer::Reader from) const {
  WEIR_CHECK(weir::authorize(c.who, operation->allowed));
  if (operation->allowed.needs == weir::access::role::tenant)
    WEIR_CHECK(weir::authorize_instance(c.who, c.instance.value, *c.node->commits.records));
  schema::request_input input{*operation->request};
  for (const auto& [field, value] : presets)
    WEIR_CHECK(input.set(*field, value));
  WEIR_CHECK(params.read(from.getAs<capnp::DynamicStruct>(method.getParamType()), input));
  WEIR_TRY(const auto request, input.finish());
  return api::call_operation(std::make_shared<api::context>(c), *operation, {operation->request, request});
}

void bound_method::write_results(capnp::CallContext<capnp::AnyPointer, capnp::AnyPointer> call,
                                 const schema::boxed& response) const {
  kj::Maybe<capnp::MessageSize> size;
  if (results.is_flat()) // without a size, each response starts with a cleared segment of 8 KiB
    size = capnp::MessageSize{24, 0};
  results.write(call.getResults(size).initAs<capnp::DynamicStruct>(method.getResultType()), response.value.get());
}

} // namespace weir::rpc
