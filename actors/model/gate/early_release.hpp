#pragma once
// The gate's rule for `offload-early` (release_gate_local.cpp). Warm copies stand in for a local file before their
// first proof if all of them, at two operators or more, are final and have passed a retrieval check, in sets whose
// proofs are current. Only an early offload starts the check of an unproven copy, so no other file meets the rule.
#include "actors/model/warm/early_copy.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// Whether a copy that has had no retrieval check is accepted, because the caller is about to run one.
enum class first_check : std::uint8_t { pending, required };

/// Applies the rule to each piece of the content. errc::precondition says what is missing.
status check_early_release(const records::reader& state, const content& c, epoch now, first_check check);

} // namespace weir
