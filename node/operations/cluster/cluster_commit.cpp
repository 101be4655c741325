#include "node/operations/cluster/cluster_commit.hpp"

#include "actors/cluster/context.hpp"
#include "actors/support/request.hpp"

namespace weir::api {

namespace {

constexpr std::size_t max_batch_transactions = 256;

struct pending_commit {
  build_transaction build;
  commit_done done;
  unsigned tries = 0;
};

struct open_batch {
  caf::scheduled_actor* self = nullptr;
  cluster::commit_batch request;
  std::vector<pending_commit> commits;
};

thread_local std::weak_ptr<open_batch> filling_batch;

void settle_commit(caf::scheduled_actor* self, const services& node, pending_commit& commit, const status& outcome) {
  if (!outcome && outcome.error().code == errc::conflict && commit.tries > 1)
    commit_in_cluster(self, node, std::move(commit.build), std::move(commit.done), commit.tries - 1);
  else
    commit.done(outcome);
}

void send_batch(const services& node, const std::shared_ptr<open_batch>& batch) {
  if (filling_batch.lock() == batch)
    filling_batch.reset();
  auto answered = [&node, batch](const cluster::batch_outcomes& outcomes) {
    for (std::size_t i = 0; i < batch->commits.size(); ++i)
      settle_commit(batch->self, node, batch->commits[i], outcomes.items.at(i));
  };
  auto failed = [batch](const caf::error& reason) {
    for (const auto& commit : batch->commits)
      commit.done(from_caf(reason));
  };
  request_by(batch->self, node.cluster->consensus,
             caf::infinite, // infinite: consensus answers within its commit timeout
             answered, failed, std::move(batch->request));
}

} // namespace

void commit_in_cluster(caf::scheduled_actor* self, const services& node, build_transaction build, commit_done done,
                       unsigned tries) {
  auto built = build(*node.commits.records->snapshot());
  if (!built || built->empty())
    return done(built ? status{} : status{built.error()});
  auto batch = filling_batch.lock();
  if (!batch || batch->self != self || batch->commits.size() >= max_batch_transactions) {
    filling_batch = batch = std::make_shared<open_batch>();
    batch->self = self;
    request_by(
        self, self, caf::infinite, // infinite: it asks itself
        [&node, batch] { send_batch(node, batch); }, [&node, batch](const caf::error&) { send_batch(node, batch); },
        atom::wake_v);
  }
  batch->request.items.push_back(built->take());
  batch->commits.push_back({std::move(build), std::move(done), tries});
}

} // namespace weir::api
