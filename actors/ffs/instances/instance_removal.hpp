#pragma once
// The transactions that delete an FFS instance, one slice at a time.
#include "actors/model/ffs/instances.hpp"

namespace weir::ffs {

/// The first slice alone: its tokens go and nobody sees it any more.
result<transaction_builder> close_instance(const records::reader& state, const instance_id& id, epoch now,
                                           unix_ms time);
/// Where the deletion of an instance is.
struct deletion {
  bool past_erased =
      false;         ///< the journal says nothing of it any more (eraser.hpp): its own record may go, as the last
  bool more = false; ///< another slice is left
  /// Up to these keys a slice found nothing that is left to do: the next one begins there.
  content_id contents = {}, names = {};
  bucket_id buckets = {};
};
/// One slice of a deletion: first its tokens go and nobody sees it any more, then its contents and their names, then
/// its records. `how` is that of the slice before, or new: then everything is looked through again. An empty
/// transaction without `more` and `past_erased`: it is the journal's turn.
result<transaction_builder> remove_slice(const records::reader& state, const instance_id& id, epoch now, unix_ms time,
                                         deletion& how);

} // namespace weir::ffs
