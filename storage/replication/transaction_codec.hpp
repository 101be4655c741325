#pragma once
// An installed path of storage/records/transaction_codec.hpp.
#include "storage/records/transaction_codec.hpp"
