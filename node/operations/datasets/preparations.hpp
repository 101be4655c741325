#pragma once
// The operations on preparations that Singularity's routes share with the API's own.
#include "actors/datasets/dataset_options.hpp"
#include "messages/actors/datasets.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api {

/// By id, name or the CID of one of its indexes. errc::not_found, also for another owner's. For the CID of an earlier
/// index, `index` and `index_content` of the result are that one's.
result<dataset> visible_dataset(const caller& who, const records::reader& state, const std::string& id);

/// The workers that this node runs; none if its role has no preparation service.
status ask_workers(const context& c, const reply<worker_list>& done);

struct dataset_request {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "The data set's name or id."); }
};

struct new_dataset_request {
  dataset wanted;
  bool no_store = false;
  dataset_options options;
  void describe(schema::builder& f);
};
status create_dataset(const context& c, const new_dataset_request& q, const reply<dataset>& done);

/// `state` is active, paused or removed.
status change_dataset(const context& c, const std::string& id, std::string_view state, bool skip_unreadable,
                      const reply<dataset>& done);

/// What a generation is doing: completed, failed, paused, generating or waiting. `worker` is set to the one that has
/// it.
std::string generation_state(const dataset& set, const generation& g, const worker_list& running, std::string& worker);

} // namespace weir::api
