#pragma once
#include "adapters/clients/car_feed.hpp"
#include "adapters/s3/s3_client.hpp"

namespace weir::clients {

/// A feed into an object of a bucket, in parts when it is large; at the end it
/// is whole there, or not there. Memory: one part. Letting go of what it
/// returns ends it without a word.
std::shared_ptr<void> upload_s3(std::shared_ptr<s3_client> bucket, std::string key, car_feed_ptr feed,
                                then_status done);
/// What uploads that a stop of the node ended have left in the bucket. Before the first upload.
void drop_left_parts(const std::shared_ptr<s3_client>& bucket);

} // namespace weir::clients
