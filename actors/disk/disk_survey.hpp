#pragma once
// Reads from the records what holds the disk's space, and what of it will be freed. These functions block.
#include "actors/model/deals/plan.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"

namespace weir {

struct disk_policy {
  std::uint64_t keep_free = 0; ///< 0: the node offloads nothing by itself
  std::uint64_t bucket_size = 0;
  deal_policy deals;
  piece_options pieces;
  selection_limits limits;
  std::uint64_t min_free = 0; ///< new data leaves this much free
  bool offloads_early = false;
  bool is_member = false;    ///< of a cluster
  bool has_providers = true; ///< without them, only a vault lets the node offload
};

struct disk_survey {
  /// The file of a piece, or without one the blocks of its local contents, such as duplicates.
  struct safe_file {
    cid piece;
    std::uint64_t size = 0;
    std::filesystem::file_time_type written;
    bool is_lacking_in_a_vault = false; ///< such a file goes last, because that vault may be filled from it
  };

  disk_outlook outlook;
  std::vector<safe_file> safe;       ///< can be offloaded now; the oldest first
  std::vector<safe_file> early;      ///< with `offloads_early`: lack only their first proof; the oldest first
  std::vector<safe_file> downloaded; ///< `--no-store` CARs that all their providers have; the oldest first
  std::vector<bucket> closable;      ///< open, and large enough for the providers
  bool is_packing = false;           ///< a closed bucket waits for its packing or is in it
  std::uint64_t releasing = 0;       ///< the blocks of duplicates that go once their twins have been read
};

result<packing_backlog> read_backlog(const records::reader& state);
/// The pieces that another member has built and this one has still to copy. Its blocks stay until then, so for its
/// disk that copy is the packing. A piece that is not allocated yet counts on every member.
result<std::uint64_t> size_of_awaited_pieces(const records::reader& state, piece_shelf& shelf,
                                             const std::string& member);

result<disk_survey> survey_disk(const records::reader& state, piece_shelf& shelf, const disk_policy& policy, epoch now);
/// errc::too_large if a local piece could not be fetched into `room` and the space of all piece files.
result<problem> check_offloading(const records::reader& state, piece_shelf& shelf, std::uint64_t room);
/// The mean time that the active market deals took from their creation, or nothing if there is none.
result<std::optional<epoch_delta>> read_usual_sealing_time(const records::reader& state);
/// With `offloads`, every piece counts as one that must be fetched.
result<std::vector<upkeep_demand>> read_upkeep_demands(const records::reader& state, bool offloads);

} // namespace weir
