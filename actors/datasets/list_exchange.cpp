#include "actors/datasets/list_exchange.hpp"

#include "actors/datasets/preparation_leases.hpp"
#include "actors/datasets/source_cars.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/service/ask.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "storage/datasets/file_list.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include <set>

#include <fcntl.h>

namespace weir::datasets {

namespace exchange {

namespace fs = std::filesystem;

constexpr const char* get_method = "dataset.list.get";
constexpr const char* put_method = "dataset.list.put";
constexpr const char* outline_method = "dataset.outline.get"; ///< `list` is the root that names the file
/// A shorter part is the last one.
constexpr std::size_t part_size = 4U << 20U;

struct list_part {
  static constexpr std::uint32_t version = 1;
  std::string dataset;
  cid list;
  std::uint64_t offset = 0;
  std::string transfer{}; ///< a UUID that names the receiver's temporary folder
  std::string data{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("dataset", s.dataset);
    v("list", s.list);
    v("offset", s.offset);
    v("transfer", s.transfer);
    v("data", s.data);
  }
};

bool is_uuid_text(const std::string& text) {
  return text.size() == 36 && text.find_first_not_of("0123456789abcdef-") == std::string::npos;
}

result<std::string> read_file_part(const fs::path& path, const list_part& part) {
  WEIR_TRY(const auto file, open_descriptor(path, O_RDONLY));
  WEIR_TRY(const auto size, [&]() -> result<std::uint64_t> {
    std::error_code failed;
    const auto whole = fs::file_size(path, failed);
    return failed ? result<std::uint64_t>{os_error(failed.value(), "A file list cannot be read", path)} : whole;
  }());
  bytes data(std::min<std::uint64_t>(part_size, size - std::min(size, part.offset)));
  WEIR_TRY(const auto got, read_at(file.get(), data, part.offset, path));
  return std::string{as_text(data).substr(0, got)};
}

result<std::string> read_list_part(const fs::path& folder, const list_part& part) {
  return read_file_part(list_path(folder / part.dataset, part.list), part);
}

/// The last part verifies the list and gives it its name.
status write_list_part(const fs::path& folder, const list_part& part) {
  const auto incoming = folder / "incoming" / part.transfer;
  for (const auto& needed : {folder, folder / part.dataset, incoming.parent_path(), incoming})
    WEIR_CHECK(make_folder(needed, 0700));
  const auto path = list_path(incoming, part.list);
  WEIR_TRY(const auto file, open_descriptor(path, O_WRONLY | O_CREAT));
  WEIR_CHECK(write_all_at(file.get(), as_bytes(part.data), part.offset, path));
  if (part.data.size() == part_size)
    return {};
  const auto install = [&]() -> status {
    WEIR_CHECK(sync_file(file.get(), path));
    WEIR_CHECK(list_reader::open(incoming, part.list));
    WEIR_CHECK(rename_file(path, list_path(folder / part.dataset, part.list)));
    return sync_folder(folder / part.dataset);
  };
  auto installed = install();
  std::error_code ignored;
  fs::remove_all(incoming, ignored);
  return installed;
}

status copy_list(const domain& d, const fs::path& folder, const cluster::member_id& peer, list_part part, bool send) {
  part.transfer = d.world.uuid();
  for (bool more = true; more; part.offset += part_size) {
    part.data.clear();
    WEIR_TRY(part.data,
             send ? read_list_part(folder, part) : cluster::call_member(d, peer, get_method, records::encode(part)));
    more = part.data.size() == part_size;
    if (send)
      WEIR_CHECK(cluster::call_member(d, peer, put_method, records::encode(part)));
    else
      WEIR_CHECK(write_list_part(folder, part));
  }
  return {};
}

result<cluster::peer_reply> serve_list(const fs::path& folder, const cluster::peer_request& call) {
  WEIR_TRY(const auto part, records::decode<list_part>(call.body));
  if (!is_uuid_text(part.dataset) || !is_uuid_text(part.transfer) || part.list.empty())
    return fail(errc::invalid_argument, "The request names no file list.");
  cluster::peer_reply reply;
  if (call.method == get_method) {
    WEIR_TRY(reply.body, read_list_part(folder, part));
  } else if (call.method == outline_method) {
    WEIR_TRY(reply.body, read_file_part(outline_path(folder / part.dataset, part.list), part));
  } else {
    WEIR_CHECK(write_list_part(folder, part));
  }
  return reply;
}

cluster::peer_handler::behavior_type list_server(cluster::peer_handler::pointer self, const domain& d,
                                                 const fs::path& folder) {
  prepare(self);
  for (const auto* method : {get_method, put_method, outline_method})
    self->send(d.cluster->peers,
               cluster::register_method{method, cluster::call_policy::members, cluster::peer_handler{self}});
  return {[self, pool = d.pool, folder](const cluster::peer_request& call) {
    auto answer = self->make_response_promise<cluster::peer_reply>();
    pool->run(self, {}, [folder, call] { return serve_list(folder, call); })
        .then([answer](const result<cluster::peer_reply>& served) mutable {
          served ? answer.deliver(*served) : answer.deliver(to_caf(served.error()));
        });
    return answer;
  }};
}

/// Rescans replace the path list and the CAR that waits. A recent list may be of a scan that this member has not seen
/// yet.
void remove_replaced_lists(const fs::path& lists, const dataset& set, const std::vector<stored<generation>>& cars) {
  std::set<fs::path> needed{list_path(lists, set.path_list)};
  for (const auto& car : cars)
    needed.insert(list_path(lists, car.value.manifest));
  const auto recent = fs::file_time_type::clock::now() - std::chrono::days{2};
  std::error_code code, ignored;
  for (fs::directory_iterator it{lists, code}, end; !code && it != end; it.increment(code))
    if (it->path().extension() == ".list" && !needed.contains(it->path()) && it->last_write_time(ignored) < recent)
      fs::remove(it->path(), ignored);
}

} // namespace exchange

status fetch_list(const domain& d, const std::filesystem::path& folder, const std::string& dataset_id,
                  const cid& list) {
  if (std::error_code ignored;
      !d.cluster || list.empty() || std::filesystem::exists(list_path(folder / dataset_id, list), ignored))
    return {};
  return replace_list(d, folder, dataset_id, list);
}

status replace_list(const domain& d, const std::filesystem::path& folder, const std::string& dataset_id,
                    const cid& list) {
  WEIR_TRY(const auto peers, other_core_members(*d.cluster, *d.look()));
  for (const auto& peer : peers)
    if (const auto copied = exchange::copy_list(d, folder, peer, {dataset_id, list}, false);
        copied || copied.error().code == errc::cancelled || copied.error().code == errc::disk_full)
      return copied;
  return fail(errc::unreachable, "No member that is up has this file list of the data set.", list.text());
}

status fetch_outline(const domain& d, disk_account& disk, const std::filesystem::path& folder,
                     const std::string& dataset_id, const cid& root) {
  WEIR_CHECK(make_folder(folder, 0700));
  WEIR_CHECK(make_folder(folder / dataset_id, 0700));
  WEIR_TRY(const auto peers, other_core_members(*d.cluster, *d.look()));
  for (const auto& peer : peers) {
    const auto next = [&](std::uint64_t offset) {
      const exchange::list_part part{dataset_id, root, offset, d.world.uuid()};
      return cluster::call_member(d, peer, exchange::outline_method, records::encode(part));
    };
    if (save_outline_file(disk, folder / dataset_id, root, next))
      return {};
  }
  return fail(errc::unreachable, "No member that is up has the outline of this CAR.", root.text());
}

status share_list(const domain& d, const std::filesystem::path& folder, const std::string& dataset_id,
                  const cid& list) {
  if (!d.cluster)
    return {};
  std::uint32_t copies = 1;
  WEIR_TRY(const auto peers, other_core_members(*d.cluster, *d.look()));
  for (const auto& peer : peers)
    copies += exchange::copy_list(d, folder, peer, {dataset_id, list}, true) ? 1 : 0;
  WEIR_TRY(const auto needed, needed_copies(*d.cluster, *d.look()));
  if (copies < needed)
    return fail(errc::unreachable, "No other member has stored a file list of the data set.", list.text());
  return {};
}

status mirror_lists(const domain& d, const std::filesystem::path& folder) {
  std::error_code code;
  std::vector<std::filesystem::path> present; // listed first, so that the records are at least as new
  for (std::filesystem::directory_iterator it{folder, code}, end; !code && it != end; it.increment(code))
    if (exchange::is_uuid_text(it->path().filename().string()))
      present.push_back(it->path());
  const auto state = d.look();
  for (const auto& path : present)
    if (const auto set = find_dataset(*state, path.filename().string()); !set && set.error().code == errc::not_found)
      std::filesystem::remove_all(path, code);
  status all; // a list that is missing does not hold up other data sets
  WEIR_TRY(const auto sets, state->list<dataset>());
  for (const auto& [set, written] : sets)
    if (set.state == dataset_state::completed) {
      remove_unused_outlines(*state, folder / set.id, set.id);
      if (const auto fetched = fetch_list(d, folder, set.id, set.path_list); !fetched)
        all = fetched;
      const auto generations = generations_of(*state, set.id);
      if (!generations) {
        all = generations.error();
        continue;
      }
      exchange::remove_replaced_lists(folder / set.id, set, *generations);
      for (const auto& [g, revision] : *generations) {
        if (const auto fetched = fetch_list(d, folder, set.id, g.manifest); !fetched) {
          all = fetched;
          break;
        }
        if (g.plan != g.manifest) // the manifest replaces the plan
          std::filesystem::remove(list_path(folder / set.id, g.plan), code);
      }
    }
  return all;
}

cluster::peer_handler spawn_list_server(caf::actor_system& system, const domain& d,
                                        const std::filesystem::path& folder) {
  std::error_code ignored;
  std::filesystem::remove_all(folder / "incoming", ignored);
  return system.spawn(exchange::list_server, d, folder);
}

} // namespace weir::datasets
