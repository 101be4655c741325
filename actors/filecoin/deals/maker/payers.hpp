#pragma once
// Whose turn it is to count on the money of an address: what one payer pays for is planned one after another, so that
// no two plans count on the same escrow, and nobody waits for the money of somebody else. Plain data.
#include "messages/types/address.hpp"

#include <deque>
#include <map>
#include <optional>

namespace weir {

template <class Key>
class payer_lines {
public:
  /// True when it is the key's turn. Else it stands in the payer's line until it is called.
  bool enter(const address& payer, const Key& key) {
    if (auto at = where_.find(key); at != where_.end() && at->second != payer)
      leave(key);
    if (where_.try_emplace(key, payer).second)
      lines_[payer].push_back(key);
    return lines_[payer].front() == key;
  }

  void leave(const Key& key) {
    auto at = where_.find(key);
    if (at == where_.end())
      return;
    auto line = lines_.find(at->second);
    where_.erase(at);
    bool first = line->second.front() == key;
    std::erase(line->second, key);
    if (line->second.empty())
      lines_.erase(line);
    else if (first)
      called_.push_back(line->second.front());
  }

  /// Whose turn has come since.
  std::optional<Key> called() {
    if (called_.empty())
      return std::nullopt;
    auto key = std::move(called_.front());
    called_.pop_front();
    return key;
  }

private:
  std::map<address, std::deque<Key>> lines_;
  std::map<Key, address> where_;
  std::deque<Key> called_;
};

} // namespace weir
