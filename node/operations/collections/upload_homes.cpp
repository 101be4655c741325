#include "node/operations/collections/upload_homes.hpp"

#include "actors/model/replicas/components.hpp"
#include "storage/records/codec.hpp"

#include <algorithm>

namespace weir::api {

namespace {

constexpr std::chrono::seconds upload_list_timeout{5};

struct upload_list {
  static constexpr std::uint32_t version = 1;
  std::vector<multipart_upload> uploads;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("uploads", s.uploads);
  }
};

result<upload_list> own_uploads(services& node, const upload_key& key) {
  upload_list found;
  if (key.collection.value.empty()) {
    if (node.uploads.find(key.id) != nullptr)
      found.uploads.emplace_back().id = key.id;
    return found;
  }
  WEIR_CHECK(
      collections::each_upload(*node.commits.records, key.collection, key.prefix, {}, {}, [&](multipart_upload upload) {
        if (key.id.empty() || upload.id == key.id)
          found.uploads.push_back(std::move(upload));
        return key.id.empty() || found.uploads.empty();
      }));
  return found;
}

std::vector<cluster::member_id> other_members(const context& c, bool with_silent) {
  std::vector<cluster::member_id> found;
  if (!c.node->cluster || !c.node->cluster->replication || !c.on_http_thread())
    return found;
  const auto reports = components_of(*c.node->cluster).reports();
  for (const auto& [id, report] : *reports)
    if (id != c.node->cluster->self && (report.responsive || with_silent))
      found.push_back(id);
  return found;
}

task<upload_list> ask_for_uploads(const context& c, const cluster::member_id& member, const upload_key& key) {
  const cluster::peer_call call{member, list_uploads_method, records::encode(key), upload_list_timeout};
  return ask_actor(c.self, own_timeout, c.node->cluster->peers, call).map([](const cluster::peer_reply& reply) {
    return records::decode<upload_list>(reply.body);
  });
}

} // namespace

task<cluster::member_id> find_upload_home(context c, upload_key key) {
  WEIR_TRY(const auto own, own_uploads(*c.node, key));
  const auto members = other_members(c, true);
  if (!own.uploads.empty() || members.empty() || key.id.empty())
    return cluster::member_id{};
  const task_promise<cluster::member_id> home;
  auto found = home.get_task();
  const auto unanswered = std::make_shared<std::size_t>(members.size());
  for (const auto& member : members)
    ask_for_uploads(c, member, key).then([home, member, unanswered](const result<upload_list>& answer) {
      if (answer && !answer->uploads.empty())
        home(member);
      else if (--*unanswered == 0)
        home(cluster::member_id{});
    });
  return found;
}

task<std::vector<multipart_upload>> list_multipart_uploads(context c, upload_key key, std::string after_path,
                                                           std::string after_id) {
  WEIR_CO_TRY(auto all, own_uploads(*c.node, key));
  auto& found = all.uploads;
  for (const auto& member : other_members(c, false)) {
    WEIR_AWAIT_RESULT(const auto answer, ask_for_uploads(c, member, key));
    if (answer) // nobody could continue the uploads of a member that is down
      found.insert(found.end(), answer->uploads.begin(), answer->uploads.end());
  }
  std::erase_if(found, [&](const multipart_upload& each) {
    return each.path < after_path || (each.path == after_path && (after_id.empty() || each.id <= after_id));
  });
  std::ranges::sort(found, {}, [](const multipart_upload& each) { return std::tie(each.path, each.id); });
  co_return std::move(found);
}

result<std::string> answer_upload_list(services& node, const std::string& request) {
  WEIR_TRY(const auto key, records::decode<upload_key>(request));
  WEIR_TRY(const auto found, own_uploads(node, key));
  return records::encode(found);
}

} // namespace weir::api
