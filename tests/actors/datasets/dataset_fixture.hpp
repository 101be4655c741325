#pragma once
// A node that may read the folder "sources", with outside services that a test fills in before the start.
#include "actors/datasets/dataset_requests.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "tests/actors/support/service_fixture.hpp"

#include <fstream>

namespace weir::test {

struct dataset_fixture : service_fixture {
  const caller alice{owner_id{"alice"}, false, {}, ffs::scope::all, {}, {}};
  const caller bob{owner_id{"bob"}, false, {}, ffs::scope::all, {}, {}};
  temp_dir sources;
  dataset_backends backends;

  void dress(tree_parts& parts) override {
    backends.data_folder = dir.path();
    backends.reference_roots = {sources.path()};
    backends.check_url = [](const std::string& /* url */) { return status{}; };
    parts.datasets = std::make_shared<dataset_backends>(backends);
  }

  /// Writes a source with one file, and returns the request that prepares it in pieces of 64 KiB.
  datasets::new_dataset_request source(const std::string& name, std::size_t size, const owner_id& owner = {}) {
    std::filesystem::create_directory(sources / name);
    std::ofstream{sources / name / "file"} << as_text(random_bytes(size));
    datasets::new_dataset_request q;
    q.wanted.name = name;
    q.wanted.path = sources / name;
    q.wanted.owner = owner;
    q.wanted.deal_size = 64 << 10;
    return q;
  }

  dataset prepare(const std::string& name, std::size_t size, const owner_id& owner = {}) {
    const auto made = request(source(name, size, owner));
    EXPECT_TRUE(made) << to_string(made.error());
    return made ? get<dataset>(made->id) : dataset{};
  }

  template <class Request>
  errc refusal(Request q, const caller& who = local_operator) {
    const auto answer = request(std::move(q), who);
    return answer ? errc::none : answer.error().code;
  }

  bool remove_owner(const service_id& from, const caller& who) {
    const auto outcome = begin_request(from, remove_owner_data{who.owner});
    run();
    return *outcome && (*outcome)->ok();
  }
};

} // namespace weir::test
