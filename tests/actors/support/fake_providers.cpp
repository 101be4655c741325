#include "tests/actors/support/fake_providers.hpp"

#include "storage/pieces/piece_cid.hpp"
#include "storage/support/file.hpp"

namespace weir::test {

fake_provider& provider_world::add(std::uint64_t id) {
  auto a = address::from_id(id);
  auto& p = all[a];
  p.id = a;
  return p;
}

std::vector<deal> provider_world::taken() const {
  std::vector<deal> found;
  for (auto& [id, p] : all)
    for (auto& [uuid, d] : p.taken)
      found.push_back(d);
  return found;
}

namespace {

/// Not byte by byte: every deal of every test does this.
bytes download(const std::filesystem::path& piece) {
  return to_bytes(as_bytes(read_small_file(piece, 1 << 30).value_or({})));
}

} // namespace

deal_carrier_actor::behavior_type fake_carrier(deal_carrier_actor::pointer, provider_world_ptr w) {
  auto gone = [] { return to_caf(fail(errc::unreachable, "It does not answer.")); };
  return {
      [w, gone](const get_ask& q) -> caf::result<storage_ask> {
        auto& p = w->all.at(q.of.provider);
        if (p.offline)
          return gone();
        return storage_ask{p.price, p.price, p.min_piece, p.max_piece, epoch{100'000'000}};
      },
      [w, gone](const proposal_parcel& parcel) -> caf::result<proposal_answer> {
        auto& p = w->all.at(parcel.to.provider);
        if (p.offline || w->dead)
          return gone();
        if (p.loses_proposals)
          return to_caf(fail(errc::outcome_unknown, "The connection broke."));
        if (++p.proposals[parcel.record.uuid] > 1)
          return proposal_answer{false, "duplicate proposal"};
        if (!p.refuse_with.empty())
          return proposal_answer{false, p.refuse_with};
        p.taken[parcel.record.uuid] = parcel.record;
        p.pieces[parcel.record.piece] = download(w->piece_folder / (parcel.record.piece.text() + ".piece"));
        if (p.loses_answers)
          return to_caf(fail(errc::outcome_unknown, "The connection broke."));
        return proposal_answer{true, {}};
      },
      [w, gone](const get_deal_status& q) -> caf::result<provider_deal_status> {
        auto& p = w->all.at(q.at.provider);
        ++w->asked_status;
        if (p.offline)
          return gone();
        provider_deal_status s;
        s.known = p.taken.contains(q.record.uuid);
        auto& piece = q.record.piece;
        if (p.checks && s.known && piece_cid_v1(commp_of(p.pieces[piece]).root) != piece) {
          s.failed = true;
          s.message = "commP mismatch: expected " + piece.text();
        }
        return s;
      },
  };
}

fetcher_actor::behavior_type fake_fetcher(fetcher_actor::pointer, provider_world_ptr w) {
  auto find = [w](const address& id, const cid& piece) -> result<bytes> {
    auto& p = w->all.at(id);
    if (p.offline)
      return fail(errc::unreachable, "It does not answer.");
    auto found = p.pieces.find(piece);
    if (found == p.pieces.end() || p.hides)
      return fail(errc::not_found, "It has no such piece.");
    auto data = found->second;
    if (p.lies)
      for (auto& b : data)
        b ^= 0x55;
    return data;
  };
  return {
      [w, find](const fetch_range& q) -> caf::result<chunk> {
        ++w->ranges;
        auto data = find(q.from.provider, q.piece);
        if (!data)
          return to_caf(data.error());
        if (q.offset + q.length > data->size())
          return to_caf(fail(errc::protocol, "The range is outside the piece."));
        auto at = data->begin() + static_cast<std::ptrdiff_t>(q.offset);
        return chunk{std::make_shared<bytes>(at, at + q.length)};
      },
  };
}

} // namespace weir::test
