#include "actors/disk/regrouper.hpp"

#include "actors/disk/regrouping.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/support/subscription.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

class regrouper final : public service {
public:
  regrouper() : service{{.events = kinds(), .contents = content_events::per_set}} {
    serve(&regrouper::on_merge_request);
  }

private:
  static constexpr const char *all_pieces = "all pieces", *empty_groups = "empty groups",
                              *open_buckets = "open buckets";
  static constexpr std::chrono::milliseconds bucket_delay = std::chrono::minutes{10};
  /// One pass serves the changes of this long.
  static constexpr std::chrono::seconds collection_time{10};

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {content_changed, content_offloaded, content_restored, content_removed, content_active, piece_built,
            piece_placed,    piece_restored,    store_damaged,    member_seen,     member_removed, bucket_filled};
  }

  status start(const records::reader& /* state */) override {
    mark(all_pieces);
    return {};
  }

  task<nothing> on_merge_request(const request_context& /* c */, const merge_open_buckets& /* q */) {
    mark(open_buckets);
    return nothing{};
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::bucket_filled)
      return mark_at(open_buckets, unix_ms{now().value + bucket_delay.count()});
    if (!to_string(e.kind).starts_with("content.")) {
      if (!cid_of(e.subject).empty())
        mark_soon(e.subject);
      return;
    }
    if (const auto pieces = pieces_of_subject(*newest(), e.subject); pieces && *pieces)
      for (const auto& id : **pieces)
        mark_soon(id.text());
  }

  void mark_soon(const std::string& key) {
    if (collected_.empty())
      run_after(self(), env().commits.timer, collection_time, [this] {
        for (const auto& each : std::exchange(collected_, {}))
          mark(each);
      });
    collected_.insert(key);
  }

  status mark_all(const records::reader& state) {
    mark(empty_groups);
    return state.each<piece>([this](const stored<piece>& p) {
      if (p.value.state != piece_state::retired)
        mark(p.value.cid.text());
    });
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == all_pieces)
      return to_result(mark_all(*newest()));
    if (key == open_buckets)
      return merge_buckets();
    return key == empty_groups ? commit_until_empty(remove_empty_groups) : regroup(cid_of(key));
  }

  task<nothing> merge_buckets() {
    std::vector<bucket_id> open;
    WEIR_CO_CHECK(newest()->each<bucket>([&open](const stored<bucket>& b) {
      if (b.value.ready == bucket_ready::open && b.value.count > 1)
        open.push_back(b.value.id);
    }));
    for (const auto& id : open)
      WEIR_AWAIT_CHECK(
          commit_until_empty([id](const records::reader& state) { return merge_waiting_sets(state, id); }));
    co_return nothing{};
  }

  task<nothing> regroup(cid id) {
    content_id cursor;
    do {
      WEIR_AWAIT_CHECK(commit_step([&cursor, id, from = cursor](const records::reader& state) {
        return group_loose_contents(state, id, cursor = from);
      }));
    } while (!cursor.value.empty());
    WEIR_AWAIT_CHECK(commit_until_empty([id](const records::reader& state) { return merge_small_group(state, id); }));
    co_return nothing{};
  }

  task<nothing> commit_until_empty(build_transaction build) {
    for (bool has_written = true; has_written;) {
      WEIR_AWAIT(has_written, commit_step(build));
    }
    co_return nothing{};
  }

  /// Returns whether there was something to write.
  task<bool> commit_step(build_transaction build) {
    if (env().stopping->load())
      co_return fail(errc::shutting_down, "The node is stopping.");
    bool has_written = false;
    const auto noting = [&](const records::reader& state) {
      auto t = build(state);
      has_written = t && !t->empty();
      return t;
    };
    WEIR_AWAIT_CHECK(commit(noting, {.patient = false}));
    if (has_written)
      crash_point("regroup.committed");
    co_return has_written;
  }

  std::set<std::string> collected_;
};

} // namespace

std::shared_ptr<service> make_regrouper() {
  return std::make_shared<regrouper>();
}

} // namespace weir
