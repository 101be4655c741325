#pragma once
// Carries out the steps of fill_plan.hpp for one vault. It runs in the turns of the service `vaults`, and commits what
// `vault_session` has done.
#include "actors/support/service/service.hpp"
#include "actors/vaults/vault_session.hpp"

#include <functional>
#include <map>
#include <memory>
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
  /// Asks for a survey, and for another try with the files that have failed.
  void retry();
  /// Asks for a survey that relies on no earlier reading or failure.
  void start_over();
  /// Ends when the piece's file was read back and the result is recorded, or when that has turned out impossible.
  task<nothing> check(const cid& piece);
  void cancel();

  /// One pass. The vault's errors go into its record, and it asks for the next pass itself.
  task<nothing> run();

private:
  using survey_ptr = std::shared_ptr<const session_survey>;
  using record_change = std::function<void(vault&)>;

  task<bool> has_work(vault record);
  task<nothing> work();
  task<survey_ptr> survey();
  task<nothing> carry_out(survey_ptr found, fill_step step);
  task<nothing> free(survey_ptr found, std::vector<expired_file> files);
  task<nothing> fill(survey_ptr found, std::vector<piece> pieces);
  task<copy_outcome> copy(survey_ptr found, piece p);
  task<nothing> write_part(survey_ptr found, fill_step step);
  task<nothing> carry(std::vector<cid> pieces);
  task<nothing> verify(survey_ptr found, fill_step step);
  /// A refusal of this one file is no error.
  task<nothing> verify_file(surveyed_file stored, bool reads_range, std::uint64_t check_number, piece_changes* changes);
  /// An error if the vault is gone, so that it is not taken for that of one file.
  task<nothing> check_attached(survey_ptr found, error why);
  task<nothing> record_interruption(vault before, attachment found, bool is_absent);
  task<nothing> record(piece_changes changes, record_change change = {});
  bool has_passed(unix_ms since, std::chrono::milliseconds time) const;
  void forget_failures();
  void end_checks();

  template <class Work>
  auto on_pool(Work work) {
    return owner_.run_blocking(pool_lane::transfer, [session = session_, work] { return work(*session); });
  }

  service& owner_;
  std::string name_;
  std::shared_ptr<vault_session> session_;
  fill_schedule schedule_;
  std::vector<task_promise<nothing>> checks_; ///< wait for the schedule's suspects
  bool is_due_ = true, starts_over_ = false, is_cancelled_ = false, lacks_room_ = false;
  unix_ms seen_{}, surveyed_{}, retried_{};
};

} // namespace weir::vaults
