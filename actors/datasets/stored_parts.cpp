#include "actors/datasets/stored_parts.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "storage/datasets/part_reader.hpp"

#include <fcntl.h>

namespace weir::datasets {

namespace {

result<bytes> read_next_range(const task_environment& env, const piece& p, part_reader& reader) {
  const auto range = reader.wanted();
  const auto path = env.shelf->path_for(p);
  if (const auto file = open_descriptor(path, O_RDONLY)) {
    bytes data(range.length);
    if (auto verified = read_at(file->get(), data, range.offset, path) ? reader.accept(data) : fail(errc::io))
      return verified;
  }
  if (const auto& members = env.d.cluster) {
    const auto request = records::encode(cluster::data_request{p.cid, range.offset, range.length, {}});
    WEIR_TRY(const auto holders, cluster::holders_of(*members, *env.d.look(), cluster::piece_object(p.cid)));
    for (const auto& holder : holders) {
      if (holder.id == members->self || !cluster::is_responsive(*members, holder.id))
        continue;
      const auto data = cluster::call_member(env.d, holder.id, cluster::piece_method, request);
      if (auto verified = data ? reader.accept(as_bytes(*data)) : data.error())
        return verified;
    }
  }
  return fail(errc::not_found, "The file's CAR cannot be read.", p.cid.text());
}

} // namespace

status read_stored_part(const task_environment& env, const std::string& dataset_id, const list_entry& part,
                        const std::function<status(bytes_view)>& sink) {
  WEIR_TRY(const auto place, find_car(*env.d.look(), dataset_id, part.stored_in));
  WEIR_TRY(const auto p, env.d.look()->get<piece>(place.piece));
  auto reader = part_reader::open(
      {part.stored_in, part.stored_as, part.offset, part.length, part.node, part.car_offset, part.car_length});
  if (!reader)
    return fail(errc::not_found, reader.error().message);
  for (reader->select(0, UINT64_MAX); !reader->done();) {
    WEIR_TRY(const auto data, read_next_range(env, p.value, *reader));
    WEIR_CHECK(sink(data));
  }
  return {};
}

} // namespace weir::datasets
