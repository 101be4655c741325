#pragma once
// What nearly every test includes anyway, of whatever room: compiled once for all of them.
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/pch.hpp"
#include "actors/support/schema/records.hpp"
#include "adapters/http/client.hpp"
#include "adapters/http/exchange.hpp"
#include "adapters/json/value.hpp"
#include "storage/car/car_writer.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/pieces/commp.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>

#include <fstream>
#include <future>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <random>
#include <sstream>
#include <thread>
