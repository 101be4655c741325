#pragma once
// The reads of preparations that front ends call.
#include "actors/datasets/dataset_requests.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/summary/assessed_datasets.hpp"

namespace weir::schema {
void describe(builder& f, listed_file& file);
} // namespace weir::schema

namespace weir::api {

using datasets::dataset_request;
using datasets::visible_dataset;

struct list_datasets_request {
  using response = api::page<assessed_dataset>;
  page_request page;
  void describe(schema::builder& f) { page.describe(f, false); }
};

struct dataset_rows_request : dataset_request {
  page_request page;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    page.describe(f, false);
  }
};

struct generation_view : generation {
  std::string state;
  void describe(schema::builder& f) {
    f.named("Generation");
    f("index", index);
    f("state", state).one_of("waiting generating paused failed completed");
    f("worker", worker);
    f("scan", scan);
    f("files", files, "Files that end in this CAR.");
    f("bytes", bytes);
    f("dataCid", root);
    f("pieceCid", piece);
    f("pieceSize", piece_size);
    f("carSize", car_size);
    f("content", content);
    f("problem", problem);
  }
};

struct generations_request : dataset_rows_request {
  using response = api::page<generation_view>;
};

struct generation_files_request : dataset_rows_request {
  using response = api::page<listed_file>;
  std::uint32_t index = 0;
  void describe(schema::builder& f) {
    dataset_rows_request::describe(f);
    f("index", index, "The number of the CAR.");
  }
};

} // namespace weir::api
