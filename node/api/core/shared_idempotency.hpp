#pragma once
// Idempotency keys in a cluster, where a retry may reach another member. A member claims the key in a shared record
// before it runs the request, and puts the response there before it answers.
#include "node/api/core/http_call.hpp"

namespace weir::api {

/// `done` gets the stored response, or the empty string if this member has the claim now.
void claim_shared_key(const http_call& c, const idempotent_write& write, const reply<std::string>& done);
bool has_shared_claim(const http_call& c, const idempotent_write& write);
/// An empty response gives the claim up. `next` runs also if the commit fails, because the write has happened.
void settle_shared_key(const http_call& c, const idempotent_write& write, std::string response,
                       std::function<void()> next);
void forget_old_shared_keys(services& node);

} // namespace weir::api
