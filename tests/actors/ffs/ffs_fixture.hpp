#pragma once
// FFS over the whole domain on the deterministic scheduler: two instances, four
// providers, and what a test does with them.
#include "actors/model/ffs/instances.hpp"
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {

using ffs::job_state;

struct ffs_fixture : domain_fixture {
  instance_id a{"a"}, b{"b"};

  void SetUp() override;

  void make(const instance_id& id);

  ffs::powergate_actor gate_of(const instance_id& id);
  cid stage(const instance_id& of, const bytes& data) { return upload("staged", data, {}, 6, ffs::owner_of(of)).cid; }
  result<ffs::job_id> push(const instance_id& of, const cid& id, const ffs::cid_config& config);
  ffs::job job_of(const instance_id& of, const ffs::job_id& id) { return get<ffs::job>({of, id}); }
  ffs::cid_entry entry(const instance_id& of, const cid& id) { return get<ffs::cid_entry>({of, id}); }

  static ffs::cid_config hot_only();
  static ffs::cid_config both(std::uint32_t copies = 1);
  std::vector<deal> deals_of(const instance_id& of, const cid& id);
};

} // namespace weir::test
