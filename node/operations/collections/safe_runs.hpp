#pragma once
// The operations that judge the runs of a collection, and what it held at an earlier moment.
#include "actors/recovery/runs/safe_runs.hpp"
#include "node/operations/collections/collections.hpp"

namespace weir::api {

/// `state` and `assess` must outlive the judge.
recovery::run_judge make_run_judge(const context& c, const records::reader& state, assessor& assess);

struct run_safety_request : collection_request {
  std::string path;
  void describe(schema::builder& f);
};
task<recovery::run_safety> get_run_safety(const context& c, const run_safety_request& q);

struct moment_request : run_safety_request {
  std::string moment;
  void describe(schema::builder& f);
};
struct moment_safety {
  std::string moment;
  bool is_safe = false;
  void describe(schema::builder& f);
};
task<moment_safety> get_moment_safety(const context& c, const moment_request& q);

} // namespace weir::api
