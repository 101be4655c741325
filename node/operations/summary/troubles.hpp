#pragma once
// What needs somebody, by cause: a piece that lacks providers holds up hundreds
// of contents, and is one problem. Kept as it changes; the worst is told first.
#include "messages/types/records.hpp"
#include "node/operations/core/access.hpp"

#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

namespace weir::api {

struct trouble {
  enum class weight : std::uint8_t { waits, ends, fewer, lost };
  std::string kind; ///< content, bucket, piece, config, deal
  std::string subject;
  std::string name;
  owner_id owner;
  weir::problem problem;
  std::string action;
  weight heavy = weight::waits;
};

struct summary_view;

class troubles {
public:
  /// Without a problem it is forgotten.
  void put(const std::string& key, trouble t);
  void forget(const std::string& key);

  /// Sets `attention`, to at most a hundred causes, and `needs`, to how many there are.
  void report(summary_view& into, const caller& who) const;

private:
  struct cause {
    std::map<owner_id, std::set<std::string>> keys; ///< of contents, buckets, and what configs keep
    std::set<std::string> pieces;                   ///< nobody's but the operator's
  };
  struct seen {
    const trouble* first = nullptr; ///< stands for the others
    std::size_t count = 0, pieces = 0;
  };

  seen look(const cause& c, const caller& who) const;

  std::unordered_map<std::string, trouble> all_;
  std::map<std::string, cause> causes_;
};

} // namespace weir::api
