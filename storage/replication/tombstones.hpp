#pragma once
// An installed path of storage/records/tombstones.hpp.
#include "storage/records/tombstones.hpp"
