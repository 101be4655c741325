#include "actors/buckets/processor.hpp"

#include "actors/model/buckets/succession.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/store/pieces/bucket_packing.hpp"
#include "actors/store/pieces/freed_pages.hpp"
#include "actors/support/service/service.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

/// What a ready bucket holds.
struct bucket_survey {
  std::vector<content_id> contents;
  std::vector<content_id> unmarked; ///< have to be encrypted, although they did not when they were assigned
  std::vector<packing_group> groups;
  completion_order order;
};

status find_unmarked(const records::reader& state, const records::content_set& set, std::vector<content_id>& out) {
  WEIR_TRY(const auto members, records::members_of(state, set));
  for (const auto& c : members) {
    WEIR_TRY(const bool encrypt, should_encrypt(state, nullptr, c.value, encryption_choice::on));
    if (encrypt)
      out.push_back(c.value.id);
  }
  return {};
}

result<bucket_survey> survey_bucket(const records::reader& state, const archive_context* archive, const bucket_id& id) {
  WEIR_TRY(const auto b, state.get<bucket>(id));
  WEIR_TRY(const bool encrypts, resolves_to_encryption(state, archive, b.value.encryption));
  bucket_survey found;
  packing_groups groups;
  WEIR_CHECK(each_waiting_in(state, id, [&](const records::content_set& set) -> status {
    groups.group_of(set.sample);
    WEIR_TRY(auto ids, records::member_ids(state, set));
    found.order.add(set.sample, ids);
    std::ranges::move(ids, std::back_inserter(found.contents));
    const bool is_undecided = encrypts && set.sample.encryption == encryption_choice::inherit;
    return is_undecided ? find_unmarked(state, set, found.unmarked) : status{};
  }));
  found.groups = groups.take();
  return found;
}

/// An item is a bucket's id. One bucket is packed while another waits for providers.
class bucket_processor final : public service {
public:
  bucket_processor(piece_builder_actor builder, bool awaits_asks)
      : service{{.events = {event_kind::bucket_ready, event_kind::bucket_complete, event_kind::bucket_problem},
                 .parallel = 2,
                 .retries = {std::chrono::seconds{5}, std::chrono::minutes{10}},
                 .contents = content_events::per_set}},
        builder_{std::move(builder)}, awaits_asks_{awaits_asks} {}

private:
  static constexpr std::chrono::hours packing_timeout{24};

  status start(const records::reader& state) override {
    return state.each<bucket>([this](const stored<bucket>& b) {
      if (b.value.state == bucket_state::init && b.value.ready != bucket_ready::open)
        mark(b.value.id.value);
    });
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::bucket_ready)
      mark(e.subject);
    else
      for (const auto& id : std::exchange(awaiting_overflow_, {}))
        mark(id);
  }

  task<nothing> reconcile(const std::string& key) override {
    const bucket_id id{key};
    WEIR_CO_TRY(const auto b, newest()->find<bucket>(id));
    if (!b || b->value.state == bucket_state::complete || b->value.ready == bucket_ready::open)
      co_return nothing{};
    WEIR_CO_TRY(const bool must_wait, awaits_overflow(*newest(), b->value));
    if (must_wait) {
      awaiting_overflow_.insert(key);
      co_return nothing{};
    }
    crash_point("bucket.ready");
    WEIR_AWAIT_RESULT(auto packed, pack_in_turn(id));
    // With errc::shutting_down, the builder has died and is being restarted.
    if (!packed && packed.error().code != errc::shutting_down && !*env().stopping)
      show_problem(id, packed.error());
    co_return packed;
  }

  /// Waits for the previous bucket, so that only one bucket's plan and placements are in memory.
  task<nothing> pack_in_turn(const bucket_id& id) {
    if (is_node_read_only(*newest()))
      co_return fail(errc::precondition, read_only_node);
    if (awaits_asks_)
      WEIR_AWAIT_CHECK(await_asks(id));
    const task_promise<nothing> done;
    WEIR_AWAIT_CHECK(std::exchange(last_turn_, done.get_task()));
    WEIR_AWAIT_RESULT(auto packed, pack(id));
    release_freed_pages();
    done(nothing{});
    co_return packed;
  }

  task<nothing> pack(const bucket_id& id) {
    WEIR_AWAIT(auto waiting, survey(id));
    WEIR_AWAIT_CHECK(mark_encrypted(id, waiting.unmarked));
    WEIR_AWAIT(auto built, build(id, std::move(waiting.contents)));
    release_freed_pages();
    WEIR_AWAIT_CHECK(carry_overflow(id, std::exchange(built.overflow, {})));
    if (built.refused.empty())
      WEIR_AWAIT_CHECK(complete(id, std::move(built), std::move(waiting.order)));
    else
      WEIR_AWAIT_CHECK(retry_without(id, built.refused));
    co_return nothing{};
  }

  task<bucket_survey> survey(const bucket_id& id) {
    return run_blocking(pool_lane::read, [state = newest(), archive = env().archive, id] {
      return survey_bucket(*state, archive.get(), id);
    });
  }

  /// The selector answers once it has asked every provider, or enough of them. That includes named providers.
  task<nothing> await_asks(const bucket_id& id) {
    WEIR_AWAIT(const auto waiting, survey(id));
    for (const auto& group : waiting.groups) {
      if (group.terms.warm)
        continue;
      const selection_request request{{}, 0, group.copies, {}, group.terms.verified, group.terms};
      WEIR_AWAIT(const auto answer, ask(select_providers{request, packing_timeout}));
      if (answer.chosen.empty() && answer.rejections.empty())
        co_return fail(errc::no_providers, "No provider is known yet, so the piece size cannot be chosen. Check the "
                                           "connection to the chain.");
    }
    co_return nothing{};
  }

  task<nothing> mark_encrypted(const bucket_id& id, std::span<const content_id> contents) {
    constexpr std::size_t marks_per_transaction = 2048;
    while (!contents.empty()) {
      const auto next = contents.first(std::min(contents.size(), marks_per_transaction));
      WEIR_AWAIT_CHECK(commit(
          [&](const records::reader& state) { return mark_for_encryption(state, env().archive.get(), id, next); }));
      contents = contents.subspan(next.size());
    }
    co_return nothing{};
  }

  /// A content with a missing or damaged block is returned as refused.
  task<built_pieces> build(const bucket_id& id, std::vector<content_id> contents) {
    if (contents.empty())
      co_return built_pieces{};
    build_pieces order{id, {}, std::move(contents)};
    WEIR_AWAIT_RESULT(auto built, ask(packing_timeout, builder_, std::move(order)));
    if (built || (built.error().code != errc::not_found && built.error().code != errc::corrupt))
      co_return std::move(built);
    WEIR_CO_TRY(const auto damaged, newest()->find<content>(content_id{built.error().value}));
    if (!damaged)
      co_return built.error();
    built_pieces none;
    none.refused.push_back({damaged->value.id, fail(built.error().code, built.error().message)});
    co_return none;
  }

  /// This comes before the placements, so that a bucket that is packed again after a crash gives the same full pieces.
  task<nothing> carry_overflow(const bucket_id& id, std::vector<content_id> contents) {
    for (std::span rest{contents}; !rest.empty();) {
      const auto next = rest.first(std::min(rest.size(), records::max_contents_per_transaction));
      const carry_overflow_request request{id, {next.begin(), next.end()}};
      WEIR_AWAIT_CHECK(ask(request));
      crash_point("bucket.overflow");
      rest = rest.subspan(next.size());
    }
    co_return nothing{};
  }

  task<nothing> retry_without(const bucket_id& id, const std::vector<unpackable>& refused) {
    for (const auto& each : refused) {
      WEIR_CO_TRY(const auto c, newest()->find<content>(each.content));
      if (!c || c->value.state == content_state::removed) // its blocks were deleted during the packing
        continue;
      spdlog::warn("content {} of bucket {} cannot be packed: {}", each.content.value, id.value, to_string(each.why));
      WEIR_AWAIT_CHECK(commit([&](const records::reader& state) {
        return requeue(state, each.content, each.why, current_epoch(), now());
      }));
    }
    mark(id.value);
    co_return nothing{};
  }

  task<nothing> complete(const bucket_id& id, built_pieces built, completion_order order) {
    completion_steps steps{id, std::move(built), std::move(order)};
    commit_options options;
    options.blocked = [this, id](const error& e) { show_problem(id, e); };
    const auto next = [&](const records::reader& state) { return steps.build(state, current_epoch(), now()); };
    do {
      WEIR_AWAIT_CHECK(commit(next, options));
      crash_point("bucket.complete");
    } while (steps.advance());
    crash_point("piece.after_record");
    co_return nothing{};
  }

  /// The pass does not wait for this commit, which a full disk can delay for long.
  void show_problem(const bucket_id& id, const error& why) {
    commit([id, why](const records::reader& state) {
      return set_bucket_problem(state, id, why);
    }).then([id](const result<nothing>& shown) {
      if (!shown)
        spdlog::warn("bucket {}: cannot record its problem: {}", id.value, to_string(shown.error()));
    });
  }

  piece_builder_actor builder_;
  bool awaits_asks_;
  std::set<std::string> awaiting_overflow_; ///< closed buckets whose full predecessors are not packed yet
  task<nothing> last_turn_{nothing{}};
};

} // namespace

std::shared_ptr<service> make_bucket_processor(piece_builder_actor builder, bool awaits_asks) {
  return std::make_shared<bucket_processor>(std::move(builder), awaits_asks);
}

} // namespace weir
