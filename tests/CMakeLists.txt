find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)
include(GoogleTest)

# What all test programs share: exact laws to compare measured figures with, and precompiled headers. Test
# programs are the greater part of the build, so they must compile fast: hardly optimised, and under the
# sanitizers without the most expensive checks of pointers. The rooms that they test are built as usual.
add_library(hearsay_test_support STATIC support/exact_binomial.cpp
                                        support/uniformity.cpp support/kolmogorov_smirnov.cpp
                                        support/fisher.cpp support/socket.cpp support/chi_square.cpp
                                        support/junit.cpp)
target_link_libraries(hearsay_test_support PUBLIC hearsay_options GTest::gmock_main rapidcheck fmt::fmt
                                           PRIVATE pugixml::pugixml)
target_compile_options(hearsay_test_support PUBLIC $<$<CONFIG:Release>:-Og>)
target_precompile_headers(hearsay_test_support PRIVATE <gmock/gmock.h> <gtest/gtest.h> <rapidcheck/gtest.h>
                                               <fmt/format.h> <algorithm> <filesystem> <functional> <map> <random>)
target_compile_definitions(hearsay_test_support PUBLIC HEARSAY_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
                                                       HEARSAY_SCENARIOS="${PROJECT_SOURCE_DIR}/scenarios"
                                                       HEARSAY_PROGRAM="$<TARGET_FILE:hearsay>")
if(HEARSAY_SANITIZE)
  target_compile_options(hearsay_test_support PUBLIC -fno-sanitize=null,alignment,vptr)
  target_compile_definitions(hearsay_test_support PUBLIC HEARSAY_SANITIZED)
endif()

add_custom_target(test_programs)

# tests(NAME [WAIT] USES libraries... THREADS filter ALONE filter): one program of the files
# tests/NAME/*_test.cpp, each of its tests known to CTest. Most presets compile them as one file. Property
# tests use a fixed seed. Tests with Statistics in their names get the label `statistics`: they take too long
# for the sanitizers. The thread sanitizer runs only the tests that match THREADS, since only these run
# threads. Programs with WAIT wait for clocks and other programs. They start first and together, so that
# computations do not delay them, and the end need not wait for them. Nothing else runs beside the test that
# matches ALONE, since it compares times.
function(tests name)
  cmake_parse_arguments(TESTS "WAIT" "THREADS;ALONE" "USES" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${name}/*.cpp)
  if((HEARSAY_TWO_FILES AND TESTS_USES) OR (CMAKE_UNITY_BUILD AND hearsay_sim IN_LIST TESTS_USES))
    list(PREPEND sources ${HEARSAY_HOT_OBJECTS}) # as in src/cli/CMakeLists.txt
  endif()
  add_executable(${name}_tests ${sources})
  if(NOT HEARSAY_SANITIZE STREQUAL "thread")
    set(TESTS_THREADS *)
  endif()
  if(TESTS_THREADS)
    add_dependencies(test_programs ${name}_tests)
  endif()
  target_include_directories(${name}_tests PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name}_tests PRIVATE ${TESTS_USES} hearsay_test_support)
  target_precompile_headers(${name}_tests REUSE_FROM hearsay_test_support)
  set(cost 0)
  if(TESTS_WAIT)
    set(cost 1000)
  endif()
  if(HEARSAY_SANITIZE)
    tests_in_shards(${name} "${TESTS_THREADS}" ${cost})
    return()
  endif()
  set(known_to_ctest TEST_PREFIX "${name}/" DISCOVERY_MODE PRE_TEST)
  set(properties PROPERTIES TIMEOUT 120 COST ${cost} ENVIRONMENT RC_PARAMS=seed=1)
  gtest_discover_tests(${name}_tests ${known_to_ctest} TEST_FILTER "-*Statistics*" ${properties})
  gtest_discover_tests(${name}_tests ${known_to_ctest} TEST_FILTER "*Statistics*-${TESTS_ALONE}"
                       ${properties} LABELS statistics)
  if(TESTS_ALONE)
    gtest_discover_tests(${name}_tests ${known_to_ctest} TEST_FILTER "${TESTS_ALONE}"
                         ${properties} LABELS statistics RUN_SERIAL TRUE)
  endif()
endfunction()

# Under a sanitizer a program takes long to start. So each start runs a sixth of the tests that match
# `filter`, or a twelfth of those that wait, since these take longest.
function(tests_in_shards name filter cost)
  if(NOT filter)
    return()
  endif()
  set(shards 6)
  if(cost)
    set(shards 12)
  endif()
  math(EXPR last "${shards} - 1")
  foreach(shard RANGE ${last})
    add_test(NAME ${name}/${shard} COMMAND ${name}_tests --gtest_brief=1 --gtest_filter=${filter}-*Statistics*)
    set_tests_properties(${name}/${shard} PROPERTIES TIMEOUT 600 COST ${cost} ENVIRONMENT
                         "RC_PARAMS=seed=1;GTEST_TOTAL_SHARDS=${shards};GTEST_SHARD_INDEX=${shard}")
  endforeach()
endfunction()

tests(house)
tests(base     USES hearsay_base)
tests(scenario USES hearsay_scenario)
tests(measure  USES hearsay_measure)
tests(faults   USES hearsay_faults hearsay_protocol)
tests(sim      USES hearsay_sim hearsay_theory)
tests(run      USES hearsay_sim hearsay_theory)
target_sources(run_tests PRIVATE sim/any_scenario.cpp)

# run/example_test.cpp includes the exact example of this page.
set(page ${PROJECT_SOURCE_DIR}/docs/add-a-protocol.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${page})
file(READ ${page} example)
string(REGEX REPLACE ".*```cpp\n([^`]*)```.*" "\\1" example "${example}")
file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/example/flood.cpp CONTENT "${example}")
target_include_directories(run_tests PRIVATE ${CMAKE_CURRENT_BINARY_DIR})

tests(live WAIT USES hearsay_live hearsay_theory nlohmann_json::nlohmann_json CURL::libcurl
               PkgConfig::EVENT
               THREADS *)
tests(worlds WAIT USES hearsay_sim hearsay_live ALONE *.LatenciesAgree)
tests(repeat   USES hearsay_repeat THREADS *)
tests(control  USES hearsay_control hearsay_protocol nlohmann_json::nlohmann_json)
tests(theory   USES hearsay_theory hearsay_faults hearsay_protocol)
tests(verdict  USES hearsay_verdict)
tests(baseline USES hearsay_baseline)
tests(store    USES hearsay_store THREADS *AtOnce.*)
tests(report   USES hearsay_report nlohmann_json::nlohmann_json pugixml::pugixml)
tests(page     USES hearsay_page hearsay_sim nlohmann_json::nlohmann_json)
tests(processes WAIT USES hearsay_processes)
tests(cli WAIT USES hearsay_cli nlohmann_json::nlohmann_json)
add_executable(example_node ${PROJECT_SOURCE_DIR}/examples/broadcast.cpp)
target_link_libraries(example_node PRIVATE nlohmann_json::nlohmann_json Threads::Threads)
target_compile_options(example_node PRIVATE -O0)
target_compile_features(example_node PRIVATE cxx_std_20)
target_compile_definitions(cli_tests PRIVATE HEARSAY_EXAMPLE_NODE="$<TARGET_FILE:example_node>")
add_dependencies(cli_tests hearsay example_node)

# A node speaks plain HTTP, so a peer can be written in any language. The test needs the program hearsay,
# which is not built for the thread sanitizer.
if(NOT HEARSAY_SANITIZE STREQUAL "thread")
  add_test(NAME clients/python COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/clients/peer.py $<TARGET_FILE:hearsay>)
  set_tests_properties(clients/python PROPERTIES TIMEOUT 120 COST 1000)
endif()

# The program must print what the documents show.
if(NOT HEARSAY_SANITIZE)
  foreach(page README.md docs/guide.md docs/http.md docs/ci.md)
    add_test(NAME ${page} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/docs/check.py $<TARGET_FILE:hearsay> ${PROJECT_SOURCE_DIR}/${page})
    set_tests_properties(${page} PROPERTIES TIMEOUT 600 COST 1000)
  endforeach()
  add_test(NAME docs/reference.md COMMAND bash -c
           "'${PROJECT_SOURCE_DIR}/tools/reference' '$<TARGET_FILE:hearsay>' | diff - '${PROJECT_SOURCE_DIR}/docs/reference.md'")
endif()

# Short runs of each study and of two benchmarks, to check that they still work. They measure speed and time,
# so they do not run under the sanitizers. Their COST makes these long tests start before short ones.
add_test(NAME study/agreement COMMAND hearsay-study agreement --repeat 1)
add_test(NAME study/check COMMAND hearsay-study check --checks 500 --runs 100)
add_test(NAME bench/sim COMMAND hearsay-bench sim --brief --nodes 10000 --total-nodes 20000 --runs 1)
add_test(NAME bench/live COMMAND hearsay-bench live --nodes 10 --messages 3000 --rounds 1)
add_test(NAME study/limit COMMAND hearsay-study limit --searches 2)
add_test(NAME study/verdicts COMMAND hearsay-study verdicts --commands 300)
add_test(NAME study/protocols COMMAND hearsay-study protocols --nodes 100)
set_tests_properties(study/agreement study/check study/limit study/verdicts study/protocols bench/sim bench/live
                     PROPERTIES TIMEOUT 300 COST 100 LABELS statistics)
