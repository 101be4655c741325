#pragma once
// What the commands of FFS share.
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

inline const option follow_option{"watch", "", "print the job's log until it ends; exit with 1 unless it succeeds",
                                  false,   {}, not_sent};
inline const option all_instances_option{"all", "", "list those of all instances (operator only)", false, {}, not_sent};

/// Of the CID that is the first argument.
inline std::string cid_path(context& c) {
  return instance_path(c) + "/cids/" + coded(c.argument(0));
}

/// The job's log as it is written, until the job has ended; its end is the exit status.
result<int> follow_job(context& c, const std::string& id);
/// The answer of a call that makes a job: the job, which is followed if that was asked for.
result<int> show_job(context& c, const json::value& made);

/// --config and --set, of a command that takes a CidConfig.
std::vector<option> config_options();
/// Pushes it for this CID, as the options say.
result<int> push_config(context& c, const std::string& cid);

std::vector<command> ffs_cid_commands();
std::vector<command> ffs_config_commands();
std::vector<command> ffs_job_commands();
std::vector<command> ffs_record_commands();
std::vector<command> ffs_wallet_commands();
std::vector<command> ffs_webhook_commands();

} // namespace weir::cli
