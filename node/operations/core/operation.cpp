#include "node/operations/core/operation.hpp"

#include <algorithm>

namespace weir::api {

// Each file that defines operations has one of these functions. Their order is that of the references.
#define WEIR_EACH_OPERATION_GROUP(X)                                                                                   \
  X(node)                                                                                                              \
  X(summary)                                                                                                           \
  X(condition)                                                                                                         \
  X(resolve)                                                                                                           \
  X(content)                                                                                                           \
  X(evidence)                                                                                                          \
  X(file)                                                                                                              \
  X(upload)                                                                                                            \
  X(collection)                                                                                                        \
  X(entry)                                                                                                             \
  X(version)                                                                                                           \
  X(local_copy)                                                                                                        \
  X(sync_run)                                                                                                          \
  X(multipart)                                                                                                         \
  X(s3_key)                                                                                                            \
  X(share)                                                                                                             \
  X(bucket)                                                                                                            \
  X(encryption)                                                                                                        \
  X(data_reduction)                                                                                                    \
  X(estimate)                                                                                                          \
  X(piece)                                                                                                             \
  X(deal)                                                                                                              \
  X(deal_refresh)                                                                                                      \
  X(provider)                                                                                                          \
  X(provider_profile)                                                                                                  \
  X(store)                                                                                                             \
  X(queue)                                                                                                             \
  X(backup)                                                                                                            \
  X(vault)                                                                                                             \
  X(dag)                                                                                                               \
  X(pin)                                                                                                               \
  X(fetch)                                                                                                             \
  X(public_root)                                                                                                       \
  X(swarm)                                                                                                             \
  X(name)                                                                                                              \
  X(denylist)                                                                                                          \
  X(routing)                                                                                                           \
  X(member)                                                                                                            \
  X(dataset)                                                                                                           \
  X(dataset_file)                                                                                                      \
  X(replication)                                                                                                       \
  X(single_deal)                                                                                                       \
  X(ranking)                                                                                                           \
  X(wallet)                                                                                                            \
  X(warm)                                                                                                              \
  X(seed)                                                                                                              \
  X(token)                                                                                                             \
  X(user)                                                                                                              \
  X(api_key)                                                                                                           \
  X(login)                                                                                                             \
  X(invitation)                                                                                                        \
  X(event)                                                                                                             \
  X(ffs_instance)                                                                                                      \
  X(ffs_token)                                                                                                         \
  X(ffs_config)                                                                                                        \
  X(ffs_cid)                                                                                                           \
  X(ffs_job)                                                                                                           \
  X(ffs_record)                                                                                                        \
  X(ffs_staging)                                                                                                       \
  X(ffs_wallet)                                                                                                        \
  X(ffs_webhook)                                                                                                       \
  X(cluster_pin)                                                                                                       \
  X(cluster_status)                                                                                                    \
  X(cluster_audit)                                                                                                     \
  X(devnet)

#define WEIR_DECLARE_GROUP_(group)                                                                                     \
  namespace group##_ops {                                                                                              \
    operations table();                                                                                                \
  }
WEIR_EACH_OPERATION_GROUP(WEIR_DECLARE_GROUP_)
#undef WEIR_DECLARE_GROUP_

const operations& core_operations() {
  static const operations all = [] {
    operations found;
#define WEIR_GROUP_TABLE_(group) group##_ops::table(),
    for (const auto& group : {WEIR_EACH_OPERATION_GROUP(WEIR_GROUP_TABLE_)})
      found.insert(found.end(), group.begin(), group.end());
#undef WEIR_GROUP_TABLE_
    return found;
  }();
  return all;
}

const operation* find_operation(const operations& among, std::string_view name) {
  const auto found = std::ranges::find(among, name, &operation::name);
  return found == among.end() ? nullptr : &*found;
}

task<schema::boxed> box_response(weir::detail::erased_task&& response, const schema::type* type) {
  const auto box = [type](weir::detail::erased_result& ended) {
    ended = weir::detail::task_outcome<schema::boxed>{type != nullptr ? schema::boxed{type, ended.share_value()}
                                                                      : schema::boxed{}};
  };
  return task<schema::boxed>{response.converted(weir::detail::erased_callback::of(box))};
}

operation make_operation(std::string_view name, std::string_view route, access allowed, std::string_view summary,
                         const operation_details& details, const schema::type& request, const schema::type* response,
                         operation_function run) {
  const auto space = route.find(' ');
  operation made{details, name, route.substr(0, space), route.substr(space + 1), allowed, summary, &request, response};
  made.run = run;
  if (response == nullptr && details.produces.empty() && details.status == 200)
    made.status = 204;
  return made;
}

field_place operation::place_of(const schema::field& f) const {
  if (f.is_rpc_only)
    return field_place::none;
  for (auto open = path.find('{'); open != std::string_view::npos; open = path.find('{', open + 1))
    if (path.substr(open + 1, path.find_first_of("*}", open) - open - 1) == f.name)
      return field_place::path;
  return f.is_in_query || !has_json_body() ? field_place::query : field_place::body;
}

} // namespace weir::api
