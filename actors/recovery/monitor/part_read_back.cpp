#include "actors/recovery/monitor/part_read_back.hpp"

#include "actors/model/catalog/part_format.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "storage/encrypted/attachments.hpp"
#include "storage/encrypted/plain_car.hpp"

#include <algorithm>

namespace weir::recovery {

status part_read_back::read_from(const std::vector<provider_endpoint>& from, const piece& p, bool is_whole) {
  std::optional<encrypted::piece_reader> opened;
  const auto open = [&](bytes_view front, const address&) -> status {
    WEIR_TRY(opened, encrypted::piece_reader::open(front, {&keys_.pieces, 1}, p.root));
    return {};
  };
  WEIR_CHECK(reader_.read({p.cid, 0, encrypted::max_front_size(p.padded_size), open, {}, from}));
  const auto pack = reader_.plain(p.cid, *opened, from);
  WEIR_TRY(const auto frames, encrypted::find_seek_table(pack, opened->envelope().plain_size));
  const auto plain = encrypted::plain_car_reader(pack, frames);
  WEIR_TRY(const auto directory,
           encrypted::read_directory(plain, frames ? frames->plain_size() : opened->envelope().plain_size));
  const auto entry =
      std::ranges::find(directory.entries, encrypted::attachment_kind::catalog, &encrypted::attachment_entry::kind);
  if (entry == directory.entries.end())
    return fail(errc::corrupt, "The piece has no part of the catalog.");

  bool has_read_enough = false;
  part_visitor visitor;
  visitor.header = [&](const part_header& header) -> status {
    if (header.part.lineage != p.catalog.lineage || header.part.through != p.catalog.through)
      return fail(errc::corrupt, "The piece has another part of the catalog than its record.");
    has_read_enough = !is_whole;
    return has_read_enough ? status{fail(errc::cancelled)} : status{};
  };
  auto outcome = read_part([&](const byte_sink& out) { return encrypted::read_attachment(plain, *entry, out); },
                           {&keys_.catalog, 1}, visitor);
  return has_read_enough ? status{} : outcome;
}

result<problem> part_read_back::read(const cid& piece_id, bool is_whole) {
  WEIR_TRY(const auto p, outside_.env.look()->get<piece>(piece_id));
  WEIR_TRY(auto deals, deals_of_piece(*outside_.env.look(), piece_id));
  std::erase_if(deals, [](const deal& d) { return d.state != deal_state::active; });
  if (deals.empty())
    return problem{errc::unreachable, "It has no active deal."};
  std::ranges::sort(deals, {}, [](const deal& d) { return grade(d).has(doubt::failed_check); });
  std::vector<provider_endpoint> from;
  for (const auto& d : deals)
    if (const auto holder = outside_.env.look()->get<provider>(d.provider))
      from.push_back(endpoint_for(holder->value));
  const auto outcome = read_from(from, p.value, is_whole);
  if (*outside_.env.stopping)
    return fail(errc::shutting_down, "The node is stopping.");
  return outcome ? problem{} : problem{errc::unreachable, outcome.error().message};
}

} // namespace weir::recovery
