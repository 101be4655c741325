#pragma once
// Brings one vault to its wanted state: due deletions, then the pieces, then the catalog, then checks. It runs in the
// turns of the service `vaults`, decides what is due, and commits what `vault_session` has done.
#include "actors/recovery/vaults/vault_session.hpp"
#include "actors/support/service/service.hpp"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace weir::vaults {

/// In one transaction.
inline constexpr std::size_t max_changed_pieces = 2000;

class vault_filler {
public:
  vault_filler(service& owner, std::string name, std::shared_ptr<vault_session> session)
      : owner_{owner}, name_{std::move(name)}, session_{std::move(session)} {}

  /// Asks for a survey, and with `wants_part` for a part with the present records.
  void wake(bool wants_part);
  /// Asks for a survey that relies on no earlier reading or failure.
  void start_over();
  /// Asks for a check of the piece's file.
  void suspect(const cid& piece);
  void cancel();

  /// One pass. The vault's errors go into its record, and it asks for the next pass itself.
  task<nothing> run();

private:
  using survey_ptr = std::shared_ptr<const vault_survey>;
  using record_change = std::function<void(vault&)>;

  task<bool> has_work(vault record);
  task<nothing> work();
  /// These return whether they have done something, after which the vault is surveyed again.
  task<bool> delete_expired(survey_ptr found);
  task<bool> copy_pieces(survey_ptr found);
  task<bool> verify_pieces(survey_ptr found);
  task<copy_outcome> copy(survey_ptr found, piece p);
  task<bool> needs_part(survey_ptr found);
  task<nothing> write_part(survey_ptr found);
  std::vector<surveyed_file> files_to_verify(const vault_survey& found);
  task<nothing> record_interruption(vault before, problem why, bool is_absent);
  task<nothing> record(piece_changes changes, record_change change = {});
  problem problem_of(const vault_survey& found) const;
  bool has_passed(unix_ms since, std::chrono::milliseconds time) const;

  template <class Work>
  auto on_pool(Work work) {
    return owner_.run_blocking(pool_lane::transfer, [session = session_, work] { return work(*session); });
  }

  service& owner_;
  std::string name_;
  std::shared_ptr<vault_session> session_;
  bool is_due_ = true, starts_over_ = false, is_cancelled_ = false, has_new_pieces_ = true;
  revision wanted_{};   ///< the next part must have this revision
  revision reviewed_{}; ///< the last that a part was written or deferred for
  unix_ms seen_{}, surveyed_{}, part_reviewed_{}, hour_began_{};
  unix_ms waiting_since_{}; ///< for a packing; 0 if the part does not wait
  unsigned parts_in_hour_ = 0;
  std::map<cid, std::string> unavailable_; ///< pieces that no source has given, until the next hourly survey
  std::set<cid> suspects_;
};

} // namespace weir::vaults
