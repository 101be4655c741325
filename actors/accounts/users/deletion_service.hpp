#pragma once
// Removes the data of users and FFS instances that are marked for deletion. It asks every service to remove its part,
// and then removes the owner's contents and open buckets. The mark is in the owner's record, so the work continues
// after a restart or on the next leader.
//
// in:  user.changed, `await_deletion`
// out: content.removed, bucket.collected, user.deleted
#include "actors/model/accounts/deletion.hpp"
#include "actors/support/service/service.hpp"

namespace weir::accounts {

class deletion_service : public service {
public:
  deletion_service();

private:
  status start(const records::reader& state) override;
  void on_event(const event& e) override;
  task<nothing> reconcile(const std::string& key) override;
  task<nothing> remove_contents(const owner_id& owner);
  task<nothing> wait(const request_context& /* c */, const await_deletion& q) { return await_pass(q.owner.value); }
};

} // namespace weir::accounts
