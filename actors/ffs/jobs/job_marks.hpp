#pragma once
// What each change of a job writes besides its record: a line of the CID's log,
// the event, its place in the CID's entry (internal to actors/ffs).
#include "actors/ffs/jobs/jobs.hpp"
#include "actors/support/committer.hpp"
#include "messages/types/ffs.hpp"

#include <atomic>

namespace weir::ffs::marks {

/// Orders the lines of one millisecond, whoever writes them: taken when the
/// transaction is built, so what caused another line has the lower number.
inline std::uint32_t next_line() {
  static std::atomic<std::uint32_t> last{0};
  return ++last;
}

inline void log(transaction_builder& t, const job& of, unix_ms time, std::string words) {
  t.add(log_line{of.instance, of.cid, time, of.id, next_line(), std::move(words)});
}

inline void say(transaction_builder& t, event_kind kind, const job& j) {
  records::facts fields{records::fact("cid", j.cid), records::fact("state", std::string{to_string(j.state)}),
                        records::fact("step", std::string{to_string(j.step)})};
  if (j.err.any())
    fields.push_back(records::fact("message", j.err.message));
  t.say(kind, j.id.value, owner_of(j.instance), std::move(fields));
}

inline void end(job& j, job_state how, err_cause why, unix_ms time) {
  j.state = how;
  j.err = std::move(why);
  j.ended = time;
}

inline void unlink(cid_entry& e, const job_id& id) {
  if (e.queued == id)
    e.queued = {};
  if (e.running == id)
    e.running = {};
}

} // namespace weir::ffs::marks

namespace weir::ffs {

/// The line of the log that says that it is stored hot, and the same in the entry of the CID: it can be read from now
/// on, whatever becomes of the job.
result<transaction_builder> reach_hot(const records::reader& state, const instance_id& of, const job_id& id,
                                      const job_end& reached, const std::string& words, job_moment at);

/// Of the contents with this CID no copies are promised any more: their deals run out, and none of them is missed.
status end_promises(const records::reader& state, const instance_id& of, const cid& id, transaction_builder& t);

} // namespace weir::ffs
