#include "actors/ffs/instances/deleter.hpp"

#include "actors/ffs/instances/instance_removal.hpp"
#include "actors/model/accounts/deletion.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"

#include <caf/typed_response_promise.hpp>

namespace weir::ffs {

namespace {

constexpr std::chrono::minutes pin_time{15};

struct deleter_state {
  explicit deleter_state(deleter_actor::pointer self) : self{self} {}

  /// The services remove their data of the instance's owner, which they do only once the instance is closed.
  void remove_owned() {
    auto close = [this](const records::reader& newest) {
      return close_instance(newest, of, d.clock->now(), d.world.wall());
    };
    d.commits.commit(self, close, [this](const status& closed) {
      if (!closed)
        return end(closed);
      d.directory->ask(self, service_ids::deletions, {}, accounts::await_deletion{owner_of(of)})
          .then([this](const result<nothing>& removed) { removed ? slice() : end(removed.error()); });
    });
  }

  void slice() {
    auto build = [this](const records::reader& newest) {
      return remove_slice(newest, of, d.clock->now(), d.world.wall(), how);
    };
    d.commits.commit(self, build, [this](const status& s) {
      if (!s)
        end(s);
      else if (how.more)
        slice();
      else if (how.past_erased)
        end({});
      else
        drop_pins({owner_of(of), pins_as(owner_of(of))});
    });
  }

  /// Behind the contents and the jobs, so that nothing pins any more. Those that it made itself, and what jobs forgot.
  void drop_pins(std::vector<owner_id> owners) {
    if (owners.empty() || !keeper)
      return erase_past();
    auto drop = [this, owners](const pin_list& some) mutable {
      if (some.empty()) {
        owners.pop_back();
        return drop_pins(std::move(owners));
      }
      self->request(keeper, pin_time, remove_pin{owners.back(), some.front().cid})
          .then([this, owners](nothing) { drop_pins(owners); }, [this](const caf::error& e) { end(from_caf(e)); });
    };
    self->request(keeper, pin_time, list_pins{owners.back(), {}, {}, 1}).then(drop, [this](const caf::error& e) {
      end(from_caf(e));
    });
  }

  void erase_past() {
    self->request(eraser, deletion_time, atom::remove_v, of.value)
        .then(
            [this](nothing) {
              how = {.past_erased = true};
              slice();
            },
            [this](const caf::error& e) { end(from_caf(e)); });
  }

  void end(const status& s) {
    s ? answer.deliver(nothing{}) : answer.deliver(to_caf(s.error()));
    self->quit();
  }

  static constexpr const char* name = "deleter";
  deleter_actor::pointer self;
  domain d;
  eraser_actor eraser;
  keeper_actor keeper;
  instance_id of;
  deletion how;
  caf::typed_response_promise<nothing> answer;
};

deleter_actor::behavior_type deleter(self_of<deleter_actor, deleter_state> self, domain d, eraser_actor eraser,
                                     keeper_actor keeper, instance_id of) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.eraser = std::move(eraser);
  state.keeper = std::move(keeper);
  state.of = std::move(of);
  self->set_down_handler([self](const caf::down_msg&) { self->quit(); }); // who asked went away
  return {[self](atom::start) {
    if (auto who = self->current_sender())
      self->monitor(caf::actor_cast<caf::actor>(who));
    self->state.answer = self->make_response_promise<nothing>();
    self->state.remove_owned();
    return self->state.answer;
  }};
}

} // namespace

deleter_actor spawn_deleter(caf::actor_system& system, domain d, eraser_actor eraser, keeper_actor keeper,
                            instance_id of) {
  return system.spawn(deleter, std::move(d), std::move(eraser), std::move(keeper), std::move(of));
}

} // namespace weir::ffs
