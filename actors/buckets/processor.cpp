#include "actors/buckets/processor.hpp"

#include "actors/buckets/completion_steps.hpp"
#include "actors/encryption/encryption_rules.hpp"
#include "actors/pieces/bucket_packing.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/work_queue.hpp"
#include "messages/support/log.hpp"
#include "messages/support/retry.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

using records::fact;

namespace {

using processor_impl = bucket_processor_actor::extend<follows_log>;

/// Packing a full bucket can take long; the builder answers in any case.
constexpr std::chrono::minutes packing_time{24 * 60};

struct processor_state {
  explicit processor_state(processor_impl::pointer self) : self{self} {}

  void start() {
    auto state = d.look();
    auto seen = state->each<bucket>([&](const stored<bucket>& b) {
      if (b.value.state == bucket_state::init && b.value.ready != bucket_ready::open)
        ready.mark(b.value.id);
    });
    if (!seen)
      spdlog::error("bucket_processor: cannot read the bucket records: {}", to_string(seen.error()));
    follow_log(self, d, state->at(), {event_kind::bucket_ready});
    work();
  }

  void work() {
    if (std::exchange(in_work, true))
      return;
    while (auto next = ready.take()) {
      crash_point("bucket.ready");
      pack(*next);
    }
    in_work = false;
  }

  void pack(const bucket_id& id) {
    auto contents = contents_of_bucket(*d.look(), id);
    if (!contents) {
      fail_bucket(id, contents.error());
      return;
    }
    if (contents->empty()) {
      complete(id, std::make_shared<completion>());
      return;
    }
    auto groups = group_by_providers(*std::move(contents));
    for (auto& group : groups) // only the terms are needed, and `build` reads the contents again
      group.contents = std::vector<content>{};
    std::erase_if(groups, [this](const packing_group& group) { return !selector || group.terms.warm; }); // no asks
    await_asks(id, std::make_shared<std::vector<packing_group>>(std::move(groups)));
  }

  /// The selector answers once it has asked every provider, or enough of them. That includes named providers.
  void await_asks(const bucket_id& id, const std::shared_ptr<std::vector<packing_group>>& groups) {
    if (groups->empty())
      return build(id);
    auto& next = groups->back();
    self->request(selector, packing_time, selection_request{{}, 0, next.copies, {}, next.terms.verified, next.terms})
        .then(
            [this, id, groups](const selection_answer& answer) {
              if (answer.chosen.empty() && answer.rejections.empty())
                return fail_bucket(id, fail(errc::no_providers, "No provider is known yet, so the piece size cannot be "
                                                                "chosen. Check the connection to the chain."));
              groups->pop_back();
              await_asks(id, groups);
            },
            [this, id](const caf::error& e) { fail_bucket(id, from_caf(e)); });
  }

  /// Reads the contents again, because some may have been removed during the wait.
  void build(const bucket_id& id) {
    auto contents = contents_of_bucket(*d.look(), id);
    if (!contents)
      return fail_bucket(id, contents.error());
    auto unmarked = unmarked_of(id, *contents);
    if (!unmarked)
      return fail_bucket(id, unmarked.error());
    if (!unmarked->empty())
      return mark_and_build(id, std::make_shared<std::vector<content_id>>(*std::move(unmarked)));
    self->request(builder, packing_time, build_pieces{id, *std::move(contents)})
        .then(
            [this, id](built_pieces& built) {
              if (!built.refused.empty())
                return refuse(id, built);
              complete(id, std::make_shared<completion>(completion{std::move(built)}));
            },
            [this, id](const caf::error& e) { packing_failed(id, from_caf(e)); });
  }

  /// The contents that have to be encrypted, although they did not when they were assigned.
  result<std::vector<content_id>> unmarked_of(const bucket_id& id, const std::vector<content>& contents) const {
    const auto state = d.look();
    WEIR_TRY(const auto b, state->get<bucket>(id));
    std::vector<content_id> unmarked;
    for (const auto& c : contents) {
      WEIR_TRY(const bool encrypt, should_encrypt(*state, d.archive.get(), c, b.value.encryption));
      if (encrypt && !needs_encryption(c))
        unmarked.push_back(c.id);
    }
    if (!unmarked.empty())
      WEIR_CHECK(check_encryption_available(*state, d.archive.get()));
    return unmarked;
  }

  void mark_and_build(const bucket_id& id, const std::shared_ptr<std::vector<content_id>>& unmarked) {
    if (unmarked->empty())
      return build(id);
    constexpr std::size_t marks_per_transaction = 2048;
    const auto rest = unmarked->size() - std::min(unmarked->size(), marks_per_transaction);
    auto mark = [this, id, unmarked, rest](const records::reader& newest) {
      return mark_for_encryption(newest, d.archive.get(), id, std::span{*unmarked}.subspan(rest));
    };
    d.commits.commit(self, mark, [this, id, unmarked, rest](const status& s) {
      unmarked->resize(rest);
      s ? mark_and_build(id, unmarked) : fail_bucket(id, s.error());
    });
  }

  struct completion {
    built_pieces built;
    bool has_begun = false; ///< the first step is committed
    std::size_t next = 0;   ///< see `place_next_contents`
  };

  void complete(const bucket_id& id, const std::shared_ptr<completion>& work) {
    auto build = [this, id, work](const records::reader& newest) {
      if (work->has_begun)
        if (auto step = place_next_contents(newest, id, work->built, work->next, d.clock->now(), d.world.wall());
            !step || !step->empty())
          return step;
      return complete_bucket(newest, id, work->built, d.clock->now(), d.world.wall());
    };
    commit_options options;
    options.blocked = [this, id](const error& e) { show_problem(id, e); };
    d.commits.commit(
        self, build,
        [this, id, work](const status& s) {
          if (!s) {
            fail_bucket(id, s.error());
            return;
          }
          crash_point("bucket.complete");
          work->has_begun = true;
          if (const auto b = d.look()->get<bucket>(id); b && b->value.state != bucket_state::complete)
            return complete(id, work);
          crash_point("piece.after_record");
          failures.erase(id);
          finish(id);
        },
        options);
  }

  /// A damaged or oversized content must not hold up the others.
  void packing_failed(const bucket_id& id, const error& e) {
    bool of_content = e.code == errc::not_found || e.code == errc::corrupt;
    content_id culprit{e.value};
    auto known = of_content ? d.look()->find<content>(culprit) : result<std::optional<stored<content>>>{std::nullopt};
    if (!known || !*known) {
      fail_bucket(id, e);
      return;
    }
    if ((*known)->value.state == content_state::removed) // its blocks were deleted while the bucket was being packed
      return again(id);
    put_back(id, culprit, {e.code, e.message, {}, {}}, [this, id] { again(id); });
  }

  void refuse(const bucket_id& id, const built_pieces& built) {
    auto left = std::make_shared<std::size_t>(built.refused.size());
    for (auto& x : built.refused)
      put_back(id, x.content, x.why, [this, id, left] {
        if (--*left == 0)
          again(id);
      });
  }

  void put_back(const bucket_id& id, const content_id& culprit, const error& why, std::function<void()> then) {
    spdlog::warn("content {} of bucket {} cannot be packed: {}", culprit.value, id.value, to_string(why));
    auto build = [this, culprit, why](const records::reader& newest) {
      return requeue(newest, culprit, why, d.clock->now(), d.world.wall());
    };
    d.commits.commit(self, build, [then](const status&) { then(); });
  }

  void again(const bucket_id& id) {
    ready.mark(id);
    finish(id);
  }

  void fail_bucket(const bucket_id& id, const error& e) {
    if (d.stopping->load())
      return;
    spdlog::error("bucket {} cannot be packed, will retry: {}", id.value, to_string(e));
    if (e.code != errc::shutting_down) // the builder died, and is being started anew
      show_problem(id, e);
    constexpr retry_policy retries{std::chrono::seconds{5}, std::chrono::minutes{10}};
    run_after(self, d.commits.timer, retries.delay_after(++failures[id]), [this, id] {
      ready.mark(id);
      work();
    });
    finish(id);
  }

  void show_problem(const bucket_id& id, error e) {
    if (e.code == errc::disk_full)
      e.message = "There is not enough disk space to pack the bucket. Packing will be retried. " + e.message;
    auto build = [id, e](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(auto b, newest.find<bucket>(id));
      if (!b || b->value.problem.message == e.message)
        return t;
      auto after = b->value;
      after.problem = {e.code, e.message};
      t.update(*b, after);
      t.say(event_kind::bucket_problem, id.value, after.owner,
            {fact("code", std::string{to_string(e.code)}), fact("message", e.message)});
      return t;
    };
    d.commits.commit(self, build, [](const status&) {});
  }

  void finish(const bucket_id& id) {
    ready.done(id);
    work();
  }

  static constexpr const char* name = "bucket_processor";
  processor_impl::pointer self;
  domain d;
  piece_builder_actor builder;
  miner_selector_actor selector;  ///< null: do not wait for asks
  bool in_work = false;           ///< what is done at once comes back here: no recursion
  work_queue<bucket_id> ready{2}; ///< one is packed while the next is read
  std::map<bucket_id, unsigned> failures;
};

processor_impl::behavior_type bucket_processor(self_of<processor_impl, processor_state> self, domain d,
                                               piece_builder_actor builder, miner_selector_actor selector) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.builder = std::move(builder);
  state.selector = std::move(selector);
  state.start();
  return {
      log_handler(self, state.d, {event_kind::bucket_ready},
                  [self](const event& e) {
                    self->state.ready.mark(bucket_id{e.subject});
                    self->state.work();
                  }),
      [self](const tick&) { self->state.work(); },
      [self](atom::wake) { self->state.work(); },
  };
}

} // namespace

bucket_processor_actor spawn_bucket_processor(caf::actor_system& system, domain d, piece_builder_actor builder,
                                              miner_selector_actor selector) {
  return system.spawn(bucket_processor, std::move(d), std::move(builder), std::move(selector));
}

} // namespace weir
