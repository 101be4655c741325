#include "actors/recovery/monitor/part_read_back.hpp"

#include "actors/model/catalog/part_format.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "storage/encrypted/attachments.hpp"
#include "storage/encrypted/piece_reader.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::recovery {

status part_read_back::read_from(const provider_endpoint& from, const piece& p, bool is_whole) const {
  const encrypted::range_reader outer = [&](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
    constexpr std::size_t max_range = 4 << 20;
    for (std::size_t done = 0; done < out.size(); done += max_range) {
      const auto length = static_cast<std::uint32_t>(std::min(max_range, out.size() - done));
      WEIR_TRY(const auto got, outside_.fetch({from, p.cid, offset + done, length}));
      std::ranges::copy(got, out.subspan(done).begin());
    }
    return {};
  };
  bytes front(std::min(encrypted::max_front_size(p.padded_size), p.unpadded_size()));
  WEIR_CHECK(outer(0, front));
  WEIR_TRY(const auto reader, encrypted::piece_reader::open(front, {&keys_.pieces, 1}, p.root));
  const auto plain = reader.plain_reader(outer);
  WEIR_TRY(const auto directory, encrypted::read_directory(plain, reader.envelope().plain_size));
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
  std::ranges::sort(deals, {}, [this](const deal& d) { return failed_.contains(d.provider) || d.check_problem.any(); });
  problem why{errc::unreachable, "It has no active deal."};
  for (const auto& d : deals) {
    const auto holder = outside_.env.look()->get<provider>(d.provider);
    const auto outcome = holder ? read_from(endpoint_for(holder->value), p.value, is_whole) : status{holder.error()};
    if (outcome)
      return problem{};
    if (*outside_.env.stopping)
      return fail(errc::shutting_down, "The node is stopping.");
    failed_.insert(d.provider);
    why.message = filecoin::to_text(d.provider) + ": " + outcome.error().message;
  }
  return why;
}

} // namespace weir::recovery
