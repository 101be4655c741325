#include "actors/store/encryption/encryption_service.hpp"

#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/encryption/reencryption.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

/// Changes one setting of the stored record. The transaction is empty if it has that value.
template <class T>
result<transaction_builder> store_archive_setting(const records::reader& state, T archive_settings::*member, T value,
                                                  const char* name) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<archive_settings>(archive_settings::key));
  auto after = before ? before->value : archive_settings{};
  if (after.*member == value)
    return t;
  after.*member = std::move(value);
  before ? t.update(*before, after) : t.create(after);
  t.say(event_kind::archive_changed, name);
  return t;
}

class encryption_service : public service {
public:
  explicit encryption_service(piece_builder_actor builder) : builder_{std::move(builder)} {
    serve(&encryption_service::on_seed_shown);
    serve(&encryption_service::on_set_data_reduction);
    serve(&encryption_service::on_reencrypt);
  }

private:
  task<nothing> on_seed_shown(const request_context& c, const note_seed_shown& q) {
    auto build = [&q](const records::reader& state) {
      return store_archive_setting(state, &archive_settings::shown_seed, q.seed, "shown-seed");
    };
    return c.commit(build, {.patient = false});
  }

  task<nothing> on_set_data_reduction(const request_context& c, const set_data_reduction& q) {
    if (env().archive && env().archive->options.data_reduction == !q.enabled)
      return fail(errc::precondition,
                  "The node was started with the opposite setting. Remove it from the node's options and "
                  "configuration, and restart the node.",
                  q.enabled ? "no-data-reduction" : "data-reduction");
    auto build = [&q](const records::reader& state) {
      return store_archive_setting(state, &archive_settings::data_reduction, q.enabled, "storage");
    };
    return c.commit(build, {.patient = false});
  }

  task<std::uint64_t> on_reencrypt(const request_context& c, const reencrypt_contents& q) {
    if (std::exchange(is_reencrypting_, true))
      co_return fail(errc::precondition, "Other contents are being encrypted. Try again when that has finished.");
    WEIR_AWAIT_RESULT(auto encrypted, reencrypt(c, q));
    is_reencrypting_ = false;
    co_return encrypted;
  }

  task<std::uint64_t> reencrypt(const request_context& c, const reencrypt_contents& q) {
    // The id of no bucket: the builder then joins no waiting piece, and its temporary files have their own names.
    build_pieces order{bucket_id{env().world.uuid()}, {}};
    auto select = [state = newest(), ids = q.contents] { return contents_to_repack(*state, ids); };
    WEIR_AWAIT(order.contents, c.run_blocking(pool_lane::read, std::move(select)));
    built_pieces built;
    if (!order.contents.empty()) {
      WEIR_AWAIT(built, c.ask(own_timeout, builder_, std::move(order)));
    }
    if (!built.refused.empty())
      co_return fail(built.refused[0].why.code, built.refused[0].why.message, built.refused[0].content.value);
    std::uint64_t encrypted = 0;
    auto build = [&](const records::reader& state) { return move_to_encrypted(state, q.contents, built, encrypted); };
    WEIR_AWAIT_CHECK(c.commit(build));
    crash_point("reencrypt.moved");
    co_return encrypted;
  }

  piece_builder_actor builder_;
  bool is_reencrypting_ = false;
};

} // namespace

std::shared_ptr<service> make_encryption_service(piece_builder_actor builder) {
  return std::make_shared<encryption_service>(std::move(builder));
}

} // namespace weir
