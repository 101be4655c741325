#include "actors/support/schema/shown_records.hpp"
#include "actors/model/queue/job_records.hpp"

namespace weir {

shown_records shown_queue_records() {
  return {
      show_fields<queue::queue_job>({"owner name settings paused running due"}, allow::account_reader,
                                    shown::to_key_owner),
      show_fields<queue::queue_run>({"owner job number trigger state started finished message"}, allow::account_reader,
                                    shown::to_key_owner),
  };
}

} // namespace weir
