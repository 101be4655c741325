#pragma once
// A chain in memory, moved by the test: heads, deals, balances, reorganisations.
#include "messages/actors/wallets.hpp"
#include "storage/filecoin/market.hpp"
#include "storage/filecoin/message.hpp"

#include <map>
#include <memory>
#include <set>
#include <vector>

#include <caf/typed_event_based_actor.hpp>

namespace weir::test {

struct chain_world {
  epoch head{1000};
  epoch_delta finality = 5;
  bool down = false;
  bool dead = false;    ///< whoever asks is dead: nothing reaches the chain
  bool syncing = false; ///< questions about accounts are refused
  bool slow = false;    ///< messages wait in the pool until `execute`
  std::string refuses;  ///< the words with which no message is taken
  unsigned rivals = 0;  ///< so many pushes find their nonce taken by another user of the key, a moment before
  std::vector<miner_info> miners;
  bool slow_list = false; ///< the list of miners is given when next somebody asks for the head
  std::size_t lists = 0;  ///< how often it was asked for
  std::vector<caf::typed_response_promise<std::vector<address>>> waiting_lists;
  std::map<deal_id, chain_deal> deals;
  std::vector<market_event> events;
  token_amount balance = *token_amount::parse_fil("100 FIL");
  token_amount escrow, locked;
  token_amount datacap;                     ///< of everybody, bytes
  std::map<address, token_amount> accounts; ///< when there are any, all others have nothing and never had
  std::uint64_t nonce = 0, final_nonce = 0;
  std::map<cid, filecoin::signed_message> pool;
  std::map<cid, message_receipt> landed;
  std::set<cid> replaced;    ///< whose nonces others took
  bool forgetful = false;    ///< what has landed is not found
  std::vector<bytes> pushed; ///< every push, repeated ones too
  std::set<cid> seen_messages;
  std::vector<chain_listener> listeners;
  std::uint64_t last_deal = 0;

  std::vector<address> list() const;
  void list_now() {
    for (auto& p : std::exchange(waiting_lists, {}))
      p.deliver(list());
  }

  std::map<address, miner_power> power; ///< who is not here has told nothing
  std::map<address, sector_counts> sectors;
  std::set<std::pair<address, std::uint64_t>> faulty_sectors; ///< provider and sector number
  std::uint32_t network_version = 25;
  epoch_delta look_back = 0;  ///< for events, as at a gateway; 0: no limit
  bool no_events = false;     ///< events cannot be read in any way
  unsigned deal_failures = 0; ///< this many requests for a deal fail
  std::vector<deal_id> deals_asked;
  std::vector<chain::get_market_events> events_asked;
  std::set<address> known_addresses;  ///< while `accounts` is empty: those whose funds were asked for
  std::map<cid, cid> successors;      ///< of messages that were replaced by fee
  token_amount fee_cap{100}, premium; ///< of every gas estimate

  epoch finalized() const { return head - finality; }

  /// Answers as Lotus does.
  result<cid> push(const bytes& data);
  void execute();
  result<std::optional<message_receipt>> search(const cid& id) const;

  /// As a provider would: the deal is on chain from now on.
  deal_id publish(const deal& d);
  void activate(deal_id id) {
    deals.at(id).sector_start = head + 1;
    events.push_back({market_event::kind::activated, id, 100, deals.at(id).provider.id(), head, {}});
  }
  void slash(deal_id id) {
    events.push_back({market_event::kind::terminated, id, 100, deals.at(id).provider.id(), head, {}});
    deals.erase(id);
  }
  /// A reorganisation takes the publication back.
  void unpublish(deal_id id) {
    deals.erase(id);
    std::erase_if(events, [id](auto& e) { return e.id == id; });
  }
};

using chain_world_ptr = std::shared_ptr<chain_world>;

chain_actor::behavior_type fake_chain(chain_actor::pointer self, chain_world_ptr w);

} // namespace weir::test
