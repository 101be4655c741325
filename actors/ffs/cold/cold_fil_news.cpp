// What became of the deals that jobs wait for: looked at when an event speaks of them, and with each tick.
#include "actors/ffs/cold/cold_fil_state.hpp"
#include "actors/ffs/jobs/jobs.hpp"
#include "storage/records/loose_contents.hpp"

namespace weir::ffs {

/// Deals say for which piece they are; contents name themselves.
void cold_fil_state::hear(const event& e) {
  if (auto known = by_content.find(content_id{e.subject}); known != by_content.end()) {
    look(known->second);
    return;
  }
  auto named = e.kind == event_kind::provider_selected ? std::string_view{e.subject} : fact_of(e, "piece");
  auto piece_id = cid_of(named);
  if (piece_id.empty() || by_content.empty())
    return;
  auto keys = records::loose_keys_of_piece(*d.look(), piece_id);
  for (std::size_t i = 0; keys && i < keys->size(); ++i)
    if (auto known = by_content.find(std::get<1>((*keys)[i])); known != by_content.end())
      look(known->second);
}

void cold_fil_state::look(waiter_ptr w) {
  if (w->over || w->what.value.empty())
    return;
  auto now = d.clock->now();
  auto seen = look_at_cold(*d.look(), w->what, w->wish, now);
  if (!seen) {
    finish(w, seen.error());
    return;
  }
  tell(w, *seen);
  if (auto answer = judge_cold(*seen, w->wish, now))
    finish(w, *std::move(answer));
}

void cold_fil_state::look_at_all() {
  auto all = waiting; // a look may end it
  for (auto& [which, w] : all)
    look(w);
}

/// Writes what has changed to the job's log, and why it waits to its record.
void cold_fil_state::tell(waiter_ptr w, const cold_view& seen) {
  std::vector<job_note> notes;
  for (auto& x : seen.deals) {
    auto [at, fresh] = w->told.try_emplace(x.uuid, x.state);
    bool news = fresh ? x.round == w->wish.job.value : at->second != x.state;
    at->second = x.state;
    if (news)
      notes.push_back({deal_words(x)});
  }
  if (std::exchange(w->delay, seen.delay.message) != seen.delay.message)
    notes.push_back({.words = seen.delay.message, .waits_for = seen.delay});
  for (const auto& note : notes) {
    auto build = [this, w, note](const records::reader& newest) {
      return note_job(newest, w->wish.instance, w->wish.job, note, {d.clock->now(), d.world.wall()});
    };
    d.commits.commit_or_report(self, "cannot write a job's log", build);
  }
}

} // namespace weir::ffs
