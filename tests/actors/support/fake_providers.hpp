#pragma once
// Storage providers in memory, each with its manners, behind the carrier's and
// the fetcher's interfaces.
#include "messages/actors/fetch.hpp"
#include "storage/ipld/block_io.hpp"

#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <set>

#include <caf/typed_event_based_actor.hpp>

namespace weir::test {

struct fake_provider {
  address id;
  token_amount price{1'000'000};
  std::uint64_t min_piece = 256, max_piece = 32ull << 30;
  std::string refuse_with; ///< its words; empty accepts
  bool offline = false;
  bool loses_answers = false;   ///< takes the proposal, nobody hears of it
  bool loses_proposals = false; ///< hangs before taking it
  bool lies = false;            ///< retrieval gives other bytes
  bool hides = false;           ///< retrieval answers not found
  bool checks = false;          ///< fails deals whose bytes are not the piece
  std::map<deal_uuid, deal> taken;
  std::map<deal_uuid, int> proposals; ///< how often each arrived
  std::map<cid, bytes> pieces;
};

struct provider_world {
  std::map<address, fake_provider> all;
  std::filesystem::path piece_folder; ///< where "downloads" come from
  bool dead = false;                  ///< whoever asks is dead: nothing reaches a provider
  int asked_status = 0;
  int ranges = 0;

  fake_provider& add(std::uint64_t id);
  std::vector<deal> taken() const;
};

using provider_world_ptr = std::shared_ptr<provider_world>;

inline bytes read_whole(const std::filesystem::path& path) {
  std::ifstream in{path, std::ios::binary};
  return {std::istreambuf_iterator<char>{in}, {}};
}

deal_carrier_actor::behavior_type fake_carrier(deal_carrier_actor::pointer, provider_world_ptr w);

fetcher_actor::behavior_type fake_fetcher(fetcher_actor::pointer, provider_world_ptr w);

} // namespace weir::test
