#pragma once
// `Idempotency-Key` on writes: the first answer is kept with a hash of the
// request, and given again to whoever repeats it with the same key. Answers
// that hold a secret, those above 499, and errors that the catalogue marks as
// worth another try are not kept. Kept for a day, in a local table: nobody
// watches them, so they are no revision.
#include "node/api/core/http_call.hpp"

namespace weir::api {

inline constexpr std::int64_t answers_kept_ms = 24 * 3600 * 1000;

/// Runs the write, unless this key was answered before. The key of another
/// request is errc::invalid_argument; of one still running errc::conflict.
/// In a cluster, the key of a write that `is_local` stays on this member, so that it needs no majority.
void answer_once(http_call c, std::string_view body, const std::function<void(http_call)>& run, bool is_local = false);

/// Whoever repeats it gets an answer of his own. Fine for a call without a key.
void forget_write(http_call& c);

/// Names what the call orders, the same for whoever repeats it with its key, also where the first answer was lost in a
/// crash: see `send_once::id`. Empty without a key.
std::string order_of(const http_call& c);

/// Keeps the answer of a call that has a key, then sends it.
void remember_answer(http_call c, http::response answer);

/// Drops answers older than a day: at the start of the node, and once an hour while writes come.
void forget_old_answers(services& node);

} // namespace weir::api
