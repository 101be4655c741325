#pragma once
// The requests of the operations on the block store that other front ends call.
#include "actors/disk/store_report.hpp"
#include "actors/support/schema/type.hpp"
#include "messages/actors/store.hpp"

namespace weir::schema {

void describe(builder& f, store_stat& s);
void describe(builder& f, garbage& g);

} // namespace weir::schema

namespace weir::api {

struct store_stat_request {
  using response = store_stat;
  static void describe(schema::builder& /* f */) {}
};

struct collect_garbage_request {
  using response = garbage;
  static void describe(schema::builder& /* f */) {}
};

} // namespace weir::api
