#pragma once
// Descriptions of the stored records, derived from their `fields` lists. States are names, addresses are text, amounts
// are decimal attoFIL and times are milliseconds since 1970. A value that is not set is -1 for an epoch, 0 for a time
// or a deal id, "" for a reference, and the code "none" for a problem.
#include "actors/support/schema/type.hpp"
#include "messages/types/ffs_views.hpp"

namespace weir::schema {

// Each record with the name of its OpenAPI component.
#define WEIR_EACH_SHOWN_RECORD(X)                                                                                      \
  X(problem, "Problem")                                                                                                \
  X(content, "Content")                                                                                                \
  X(bucket, "Bucket")                                                                                                  \
  X(piece, "Piece")                                                                                                    \
  X(placement, "Placement")                                                                                            \
  X(deal, "Deal")                                                                                                      \
  X(provider, "")                                                                                                      \
  X(rejection, "Rejection")                                                                                            \
  X(selection, "Selection")                                                                                            \
  X(wallet_address, "Address")                                                                                         \
  X(chain_message, "")                                                                                                 \
  X(ffs::err_cause, "ErrCause")                                                                                        \
  X(ffs::deal_error, "")                                                                                               \
  X(ffs::quota, "Quota")                                                                                               \
  X(ffs::instance, "")                                                                                                 \
  X(ffs::hot_config, "HotConfig")                                                                                      \
  X(ffs::cold_config, "ColdConfig")                                                                                    \
  X(ffs::cid_config, "CidConfig")                                                                                      \
  X(ffs::hot_info, "")                                                                                                 \
  X(ffs::cold_info, "")                                                                                                \
  X(ffs::cid_entry, "")                                                                                                \
  X(ffs::job, "Job")                                                                                                   \
  X(ffs::log_line, "LogLine")                                                                                          \
  X(ffs::webhook, "")                                                                                                  \
  X(ffs::retrieval, "Retrieval")                                                                                       \
  X(ffs::scheduler_view, "Scheduler")

#define WEIR_EACH_SHOWN_STATE(X)                                                                                       \
  X(content_use, "")                                                                                                   \
  X(bucket_state, "")                                                                                                  \
  X(bucket_ready, "")                                                                                                  \
  X(piece_state, "")                                                                                                   \
  X(ffs::job_state, "JobState")                                                                                        \
  X(ffs::job_cause, "JobCause")                                                                                        \
  X(ffs::job_step, "JobStep")

#define WEIR_DECLARE_(T, name) WEIR_SCHEMA_TYPE(T)
WEIR_EACH_SHOWN_RECORD(WEIR_DECLARE_)
WEIR_EACH_SHOWN_STATE(WEIR_DECLARE_)
#undef WEIR_DECLARE_
WEIR_SCHEMA_TYPE(message_state)
WEIR_SCHEMA_TYPE(deal_terms)

} // namespace weir::schema
