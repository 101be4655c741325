#pragma once
// The rules on what the node says: its runs, verdicts, totals and conditions, against the model and the true copies.
#include "tests/sim/model/site.hpp"

namespace weir::sim {

class status_rules {
public:
  status_rules(site& where, dice choices) : site_{where}, dice_{choices} {}

  /// Checks the conditions and the backup's runs. False while a run is reading the folder.
  bool check_daily();
  /// Checks every content and the totals, and downloads something.
  void check_contents();
  /// Downloads all that the model has, as far as a copy of it exists.
  void check_everything_is_readable();

private:
  void check_conditions();
  void check_vaults();
  bool check_backup();
  void check_progress_of_runs(std::int64_t safe_run);
  void check_content(const json::value& content);
  void check_totals(const std::vector<json::value>& contents, const std::string& listed_at);
  void check_archive(const archive& stored);
  void check_run(const backup_run& run);
  /// Whether the node has had all the time that the repair of the last fault may take.
  bool has_settled() const;
  bool is_everything_readable() const;
  /// The providers that could take a further copy of each piece. One that has a damaged copy cannot.
  std::int64_t spare_providers(const std::string& content) const;

  site& site_;
  dice dice_;
  std::string alarms_;           ///< the conditions above a notice, at the last check
  int days_without_new_run_ = 0; ///< that became recoverable
  std::int64_t newest_run_ = 0;
  duration newest_run_seen_at_{0};
  std::map<std::string, duration> first_seen_;           ///< by content
  std::map<std::string, duration> failed_all_checks_at_; ///< by provider
};

} // namespace weir::sim
