#pragma once
// Finds out with which nonce each waiting copy of a data set may be sent, so that no piece is added twice.
// See docs/internals/warm-storage.md.
#include "actors/model/warm/tables.hpp"
#include "actors/support/service/ask_warm.hpp"

#include <map>
#include <set>

namespace weir::warm {

/// A copy that is not on chain by the records.
struct waiting_copy {
  deal copy;
  std::string held_nonce;              ///< of a permission for it that a provider may have; empty if there is none
  std::set<std::uint64_t> taken_ids{}; ///< of the same piece in the same set, which other deals have
};

/// Nothing while another deal's permission for the same piece and set is under way, because the two could not tell
/// their pieces apart.
result<std::optional<waiting_copy>> describe_waiting_copy(const records::reader& state, const deal& copy);

struct copy_standing {
  enum class kind : std::uint8_t {
    unbound,   ///< it may join the next batch
    bound,     ///< it may be sent only with its `held_nonce`
    undecided, ///< another batch has used its nonce, which is not final yet
    landed,    ///< its own nonce shows it
    listed,    ///< the set has the piece at `piece_id`, by a permission that the deal does not record
  };
  kind is = kind::unbound;
  std::uint64_t piece_id = 0;
};

/// For one set, and one reading at a time. What it remembers only saves calls.
class addition_reader {
public:
  struct reading {
    std::uint64_t data_set = 0; ///< 0: it was not created. It need not be final.
    std::string next_nonce;
    std::vector<copy_standing> standings; ///< one for each copy
  };

  addition_reader(caf::scheduled_actor* self, chain_actor chain) : self_{self}, chain_{std::move(chain)} {}

  task<reading> read(set_record set, std::vector<waiting_copy> copies, epoch finalized);
  /// Repeats the last reading without a call. Nothing if a copy holds a nonce or may be in the set already.
  std::optional<reading> recall(const set_record& set, const std::vector<waiting_copy>& copies) const;

private:
  struct nonce_state {
    nonce_use use;
    bool is_final = false;
  };

  task<nonce_use> use_of(const std::string& nonce, epoch at = no_epoch) const;
  task<nonce_state> state_of(std::string nonce, epoch finalized) const;
  task<nothing> skip_used_batches(std::string set);
  task<nothing> list_new_pieces();
  task<copy_standing> standing_of(const waiting_copy* waiting, nonce_state held) const;

  caf::scheduled_actor* self_;
  chain_actor chain_;
  eth_address payer_;
  std::uint64_t data_set_ = 0, next_batch_ = 0, listed_until_ = 0;
  std::map<cid, std::set<std::uint64_t>> listed_;
};

} // namespace weir::warm
