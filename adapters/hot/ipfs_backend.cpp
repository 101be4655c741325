// One Kubo node as hot layer.
#include "adapters/hot/backend.hpp"

namespace weir::hot {

namespace {

struct ipfs_backend : backend {
  explicit ipfs_backend(std::shared_ptr<kubo_client> n) : node{std::move(n)} {}

  std::string_view kind() const override { return "ipfs"; }

  void add(const cid& id, const standing& before, const feed_maker& source, loop::milliseconds timeout,
           const holder_ptr& hold, then_status done) override {
    auto feed = source();
    hold->what = feed;
    auto taken = [node = node, id, name = before.how.name, timeout,
                  done = std::move(done)](const result<kubo_import>& got) {
      if (!got || name.empty())
        return done(got ? status{} : status{got.error()});
      node->pin({id, name, timeout}, done); // the import has taken its name away
    };
    node->import_car(id, feed, timeout, taken);
  }
  void pin(const cid& id, const standing& before, loop::milliseconds timeout, const holder_ptr&,
           then<std::uint64_t> done) override {
    node->pin({id, before.pin ? before.how.name : "weir", timeout},
              [node = node, id, done = std::move(done)](const status& how) {
                if (!how)
                  return done(how.error());
                node->dag_size(id, done);
              });
  }
  void state_of(const cid& id, then<standing> done) override {
    node->pin_name(id, "recursive", [node = node, id, done = std::move(done)](const auto& whole) {
      if (!whole)
        return done(whole.error());
      if (*whole)
        return done(standing{true, true, true, {.name = **whole}});
      node->pin_name(id, "direct", [done](const auto& one) {
        if (!one)
          return done(one.error());
        done(standing{.pin = one->has_value(), .how = {.name = one->value_or("")}});
      });
    });
  }
  void unpin(const cid& id, bool shared, then_status done) override {
    shared ? done({}) : void(node->unpin(id, std::move(done)));
  }
  car_reader_ptr open(const cid& id, bool strict, loop::milliseconds timeout) override {
    return read_kubo(*node, id, strict, timeout);
  }

  std::shared_ptr<kubo_client> node;
};

} // namespace

backend_ptr make_ipfs(std::shared_ptr<kubo_client> node) {
  return std::make_shared<ipfs_backend>(std::move(node));
}

} // namespace weir::hot
