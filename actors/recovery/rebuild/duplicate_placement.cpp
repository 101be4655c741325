// A content whose bytes an earlier piece has is placed there, and is in no name list. The part of the catalog that is
// written with its bucket still shows it waiting, so the recovery repeats the search.
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/recovery/rebuild/steps.hpp"

#include <algorithm>
#include <map>

namespace weir::recovery {

namespace {

class duplicate_placer {
public:
  explicit duplicate_placer(const step_context& c) : c_{c}, state_{c.writer.state()} {}

  status run() {
    WEIR_CHECK(each_waiting(*state_, [this](const content& waiting) { return place(waiting); }));
    return c_.writer.change_each<piece>([this](piece& p) {
      if (p.state != piece_state::retired || !used_.contains(p.cid))
        return false;
      p.state = piece_state::built;
      return true;
    });
  }

private:
  struct twin_places {
    std::vector<placement> parts;
    bool is_encrypted = false;
    storage_choice storage = storage_choice::inherit;
    /// Its providers answer, it has an active deal, it is not about to be removed, and it is of the wanted kind.
    std::array<bool, 4> merits{};
  };

  /// A removed twin counts too, because its copies can outlast it.
  status consider(const content& twin, const content& waiting, twin_places& best) const {
    if (twin.unverified || twin.terms.own || twin.state < content_state::packed)
      return {};
    WEIR_TRY(auto places, places_of(*state_, twin.id));
    if (!c_.is_stored(places.parts))
      places.parts = parts_before_move(places);
    if (!c_.is_stored(places.parts))
      return {};
    WEIR_TRY(const auto row, state_->get<piece>(places.parts.front().piece));
    const auto& p = row.value;
    if (waiting.encryption == (p.encrypted ? encryption_choice::off : encryption_choice::on))
      return {};
    const auto& remote = c_.pieces.all().at(p.cid);
    const auto is_active = [](const chain_deal& d) { return d.sector_start != no_epoch; };
    const std::array merits{remote.problem.empty(), std::ranges::any_of(remote.deals, is_active),
                            p.state != piece_state::retired, p.providers == waiting.providers};
    if (best.parts.empty() || merits > best.merits)
      best = {std::move(places.parts), p.encrypted, p.providers.storage, merits};
    return {};
  }

  result<twin_places> find_twin(const content& waiting) {
    constexpr std::size_t max_repeated_reads = 3;
    std::tuple key{waiting.cid, waiting.encryption, waiting.providers};
    if (const auto known = searches_.find(key); known != searches_.end())
      return known->second;
    twin_places best;
    std::size_t reads = 0;
    WEIR_CHECK(each_with_cid(*state_, waiting.cid, [&](const records::stored<content>& twin) -> result<bool> {
      ++reads;
      WEIR_CHECK(consider(twin.value, waiting, best));
      return std::ranges::count(best.merits, false) > 0;
    }));
    if (reads > max_repeated_reads)
      searches_.emplace(std::move(key), best);
    return best;
  }

  status place(const content& waiting) {
    if (waiting.state >= content_state::packed || waiting.use != content_use::promise || waiting.terms.own)
      return {};
    WEIR_TRY(auto twin, find_twin(waiting));
    if (twin.parts.empty())
      return {};
    auto packed = waiting;
    packed.providers.storage = twin.storage;
    if (twin.is_encrypted)
      packed.encryption = encryption_choice::on;
    reach(packed, content_state::packed, c_.chain.head, c_.chain.time);
    c_.writer.batch().put(packed, &waiting);
    for (auto& at : twin.parts) {
      at.content = waiting.id;
      c_.writer.batch().put(at, static_cast<const placement*>(nullptr));
      used_.insert(at.piece);
    }
    return c_.writer.commit_if_full();
  }

  const step_context& c_;
  std::shared_ptr<const records::reader> state_;
  std::map<std::tuple<cid, encryption_choice, provider_filter>, twin_places> searches_; ///< only the long ones
  std::set<cid> used_;
};

} // namespace

status place_duplicates(const step_context& c) {
  WEIR_CHECK(c.writer.commit());
  return duplicate_placer{c}.run();
}

} // namespace weir::recovery
