#pragma once
// The service that cleans up after three months. It runs once a day of the chain.
//
// - It deletes the records of empty and complete buckets (bucket.collected), and of removed contents.
// - A content that never got a copy fails (content.failed). Only the time in which providers were tried counts. Its
//   bytes go only if its owner allowed that.
// - A failed content that providers still keep, or that has its bytes, is taken up again.
// - A lost content whose bytes another one has joins that one's piece (twins.hpp).
#include "actors/buckets/requests.hpp"
#include "actors/model/buckets/rules.hpp"
#include "actors/model/contents/clock_reading.hpp"
#include "actors/support/domain.hpp"

namespace weir {

class service;

/// Fails the set with this key if it has been failing for too long, was never safe, and has no active deal.
result<transaction_builder> fail_contents(const records::reader& state, const std::string& key, epoch now,
                                          const clock_reading& time, const bucket_policy& policy);

std::shared_ptr<service> make_bucket_gc(bucket_policy policy);

} // namespace weir
