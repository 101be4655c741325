#pragma once
// Runs the retrieval checks that the release gate waits for (actors/model/gate/confirmed_copies.hpp). An item is a
// piece, so requests for it share one check, and a copy that is confirmed already gets none. It runs on every member,
// because each one deletes its own files. A check that this node cannot run fails the pass, which is repeated and in
// time becomes a condition. Survives a restart: nothing, because the gate is asked again.
#include "actors/model/checks/requests.hpp"
#include "actors/store/checks/check_runner.hpp"

namespace weir {

std::shared_ptr<service> make_copy_confirmer(check_parts parts);

} // namespace weir
