find_package(GTest 1.12 REQUIRED)
find_package(rapidcheck REQUIRED)
include(GoogleTest)

# What all test programs share: exact laws to compare measured figures with, and precompiled headers. Test
# programs are the greater part of the build, so they must compile fast: hardly optimised, and under the
# sanitizers without line numbers and the most expensive checks of pointers. The modules are built as usual.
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
  target_compile_options(hearsay_test_support PUBLIC -g0 -fno-sanitize=null,alignment,vptr)
  target_compile_definitions(hearsay_test_support PUBLIC HEARSAY_SANITIZED)
endif()
if(HEARSAY_CHOSEN_MODULES)
  compile_together(hearsay_test_support)
endif()

add_custom_target(test_programs)

# The test presets put this folder first on PATH. It has only Python, since the system's other tools may be too old.
file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/python)
file(CREATE_LINK /usr/bin/python3 ${CMAKE_CURRENT_BINARY_DIR}/python/python3 SYMBOLIC)

# tools/lint reads the tests in their groups, but not those that are exempt.
if(HEARSAY_LINT)
  file(STRINGS ${PROJECT_SOURCE_DIR}/tools/lint-exempt not_linted)
  list(TRANSFORM not_linted PREPEND ${PROJECT_SOURCE_DIR}/)
endif()

# tests(MODULE [THREADS] IN group USES libraries...): adds the files tests/MODULE/*.cpp to a test program, and sets
# MODULE_tests to its name. In the debug build each module has its own program. The other presets compile a whole
# group as one file, since most of the time goes into templates that the modules share. The thread sanitizer
# takes only the modules with THREADS. WITH and WITHOUT choose some of the files.
function(tests module)
  cmake_parse_arguments(TESTS "THREADS" "IN" "USES;WITH;WITHOUT" ${ARGN})
  set(program ${module}_tests)
  if(HEARSAY_SANITIZE STREQUAL "thread" AND NOT TESTS_THREADS)
    if(NOT TARGET ${program})
      add_executable(${program} EXCLUDE_FROM_ALL)
    endif()
  elseif(CMAKE_UNITY_BUILD)
    set(program ${TESTS_IN}_tests)
  endif()
  if(NOT TARGET ${program})
    test_program(${program} ${TESTS_IN})
  endif()
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${module}/*.cpp ${CMAKE_CURRENT_SOURCE_DIR}/${module}/*/*_test.cpp)
  list(REMOVE_ITEM sources ${not_linted})
  if(TESTS_WITH)
    list(JOIN TESTS_WITH | pattern)
    list(FILTER sources INCLUDE REGEX "/(${pattern})(_test)?.cpp$")
  elseif(TESTS_WITHOUT)
    list(JOIN TESTS_WITHOUT | pattern)
    list(FILTER sources EXCLUDE REGEX "/(${pattern})_test.cpp$")
  endif()
  target_sources(${program} PRIVATE ${sources})
  target_link_libraries(${program} PRIVATE ${TESTS_USES})
  set(${module}_tests ${program} PARENT_SCOPE)
endfunction()

# tools/test runs the tests without a label. .ci/run adds those with `gate`, and .ci/release those with `slow`.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS slow.txt)
file(STRINGS slow.txt slow REGEX "^[^#]")
list(JOIN slow : slow)
set(not_in_shards *Statistics*)
set(time_of_shard 1800) # Under the sanitizers, the shards have the slow tests, too.
if(NOT HEARSAY_SANITIZE)
  string(APPEND not_in_shards :${slow})
  set(time_of_shard 600)
endif()

# Most tests of commands start whole clusters, so they belong to the gate. These are quick.
set(quick_commands Recognition.* ImageCache.* StoryOfAFailure.* Listed* ExitCode.* Failure.* RunCommand.* Output.* Commands.* Help.* Init.*
                   List.* Options.* Version.* AFailure.* EvidenceOfAFailure.Has*)
list(JOIN quick_commands : quick_commands)

# These files have those tests. They get a program of their own, so that tools/test need not compile the others.
set(quick_files recognized_containers image_cache timeline listed_keys exit_code cli/run output cli/commands failure_folder evidence)

# Most tests take less time than the start of their program, so they run in shards. Property tests use a fixed seed.
function(shards name program count filter cost label)
  math(EXPR last "${count} - 1")
  foreach(shard RANGE ${last})
    add_test(NAME ${name}/${shard} COMMAND ${program} --gtest_filter=${filter})
    set_tests_properties(${name}/${shard} PROPERTIES TIMEOUT ${time_of_shard} COST ${cost} LABELS "${label}" ENVIRONMENT
                         "RC_PARAMS=seed=1;GTEST_TOTAL_SHARDS=${count};GTEST_SHARD_INDEX=${shard}")
  endforeach()
endfunction()

# Makes a program, and tells CTest its tests. Those with Statistics in their names run one by one, and take too long
# for the sanitizers. All groups but `inner` wait for clocks and other programs, so they start first. Nothing runs
# beside LatenciesAgree, since it compares times.
function(test_program program group)
  add_executable(${program} ${HEARSAY_HOT_OBJECTS})
  add_dependencies(test_programs ${program})
  target_link_libraries(${program} PRIVATE hearsay_test_support)
  target_precompile_headers(${program} REUSE_FROM hearsay_test_support)
  set(cost 1000)
  if(group STREQUAL "inner")
    set(cost 0)
  endif()
  if(group STREQUAL "quick_commands")
    shards(${program} ${program} 4 ${quick_commands}-${not_in_shards} ${cost} "")
    shards(${program}/rest ${program} 2 -${quick_commands}:${not_in_shards} ${cost} gate)
  elseif(group STREQUAL "commands")
    shards(${program} ${program} 24 -${not_in_shards} ${cost} gate)
  else()
    shards(${program} ${program} 12 -${not_in_shards} ${cost} "")
  endif()
  if(NOT HEARSAY_SANITIZE)
    set(usual DISCOVERY_MODE PRE_TEST PROPERTIES COST ${cost} ENVIRONMENT RC_PARAMS=seed=1)
    gtest_discover_tests(${program} TEST_FILTER "*Statistics*-*.LatenciesAgree:${slow}" ${usual} TIMEOUT 120 LABELS gate)
    gtest_discover_tests(${program} TEST_FILTER "*.LatenciesAgree" ${usual} TIMEOUT 120 LABELS gate RUN_SERIAL TRUE)
    gtest_discover_tests(${program} TEST_FILTER "${slow}" ${usual} TIMEOUT 600 LABELS slow)
  endif()
endfunction()

tests(house     IN inner)
tests(base      IN inner USES hearsay_base)
tests(scenario  IN inner USES hearsay_scenario)
tests(measure   IN inner USES hearsay_metrics)
tests(faults    IN inner USES hearsay_faults hearsay_protocol)
tests(sim       IN inner USES hearsay_sim hearsay_theory)
tests(engine    IN inner USES hearsay_sim hearsay_theory)
tests(theory    IN inner USES hearsay_theory hearsay_faults hearsay_protocol)
tests(verdict   IN inner USES hearsay_verdict)
tests(regression IN inner USES hearsay_regression)
tests(testgen   IN outer USES hearsay_testgen hearsay_runner)
tests(checks    IN inner USES hearsay_checks ${json})
tests(baseline  IN inner USES hearsay_baseline ${json})
tests(control   IN outer USES hearsay_control hearsay_protocol ${json})
tests(report    IN outer USES hearsay_report ${json} pugixml::pugixml)
tests(page      IN outer USES hearsay_page hearsay_sim ${json})
tests(runner    IN outer USES hearsay_runner THREADS)
tests(store     IN outer USES hearsay_store THREADS)
tests(live      IN outer USES hearsay_http_nodes hearsay_theory ${json} CURL::libcurl PkgConfig::EVENT THREADS)
tests(worlds    IN outer USES hearsay_sim hearsay_http_nodes)
tests(host      IN outer USES hearsay_host)
tests(harness   IN outer USES hearsay_drafting hearsay_harness hearsay_runner)
tests(triage    IN outer USES hearsay_compare hearsay_search ${json})
tests(compare   IN outer USES hearsay_compare hearsay_search ${json})
tests(search    IN outer USES hearsay_compare hearsay_search hearsay_store ${json})
if(CMAKE_UNITY_BUILD)
  tests(cli IN quick_commands USES hearsay_cli ${json} WITH process ${quick_files})
  set(quick_tests ${cli_tests})
  tests(cli IN commands USES hearsay_cli ${json} WITHOUT ${quick_files})
else()
  tests(cli IN commands USES hearsay_cli ${json})
  set(quick_tests ${cli_tests})
endif()
if(NOT HEARSAY_LINT)
  target_sources(${engine_tests} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/sim/any_scenario.cpp)
endif()

# engine/example_test.cpp includes the exact example of this page.
set(page ${PROJECT_SOURCE_DIR}/docs/contributing/add-a-protocol.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${page})
file(READ ${page} example)
string(REGEX REPLACE ".*```cpp\n([^`]*)```.*" "\\1" example "${example}")
file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/example/flood.cpp CONTENT "${example}")
target_include_directories(${engine_tests} PRIVATE ${CMAKE_CURRENT_BINARY_DIR})

add_executable(example_node ${PROJECT_SOURCE_DIR}/examples/broadcast.cpp)
target_link_libraries(example_node PRIVATE nlohmann_json::nlohmann_json Threads::Threads)
target_compile_options(example_node PRIVATE -O0)
target_compile_definitions(${cli_tests} PRIVATE HEARSAY_EXAMPLE_NODE="$<TARGET_FILE:example_node>")
add_dependencies(${cli_tests} hearsay example_node beacon)

add_executable(truthful programs/truthful.cpp)
target_compile_options(truthful PRIVATE -O0)
target_compile_definitions(${cli_tests} PRIVATE HEARSAY_TRUTHFUL="$<TARGET_FILE:truthful>")
add_dependencies(${cli_tests} truthful)

# tools/test builds only these.
add_custom_target(quick_test_programs)
add_dependencies(quick_test_programs hearsay ${base_tests} ${runner_tests} ${quick_tests})
add_dependencies(${quick_tests} hearsay)

# A library that tampers with the sockets of live nodes, and with trapped calls.
add_library(tamper MODULE cli/preload/tamper.cpp)
target_compile_definitions(${cli_tests} PRIVATE HEARSAY_TAMPER="$<TARGET_FILE:tamper>")
add_dependencies(${cli_tests} tamper)

# Programs that the tests of the host run. No sanitizer may change their system calls.
foreach(program cases confined ends)
  add_executable(host_${program} host/programs/${program}.cpp)
  target_link_libraries(host_${program} PRIVATE Threads::Threads)
  target_compile_options(host_${program} PRIVATE -O0)
  add_dependencies(${host_tests} host_${program})
endforeach()
target_compile_definitions(${host_tests} PRIVATE HEARSAY_HOST_CASES="$<TARGET_FILE:host_cases>"
                                                 HEARSAY_HOST_ENDS="$<TARGET_FILE:host_ends>"
                                                 HEARSAY_HOST_SOCKETS="${CMAKE_CURRENT_SOURCE_DIR}/host/programs/sockets.py"
                                                 HEARSAY_HOST_CONFINED="$<TARGET_FILE:host_confined>")

target_compile_definitions(${cli_tests} PRIVATE HEARSAY_HOST_CONFINED="$<TARGET_FILE:host_confined>")
add_dependencies(${cli_tests} host_confined)

# Tests compile this server themselves, with the sanitizers that they need. The target gives the linter its flags.
add_library(host_locks OBJECT EXCLUDE_FROM_ALL host/programs/locks.cpp)

# A node speaks plain HTTP, so a peer can be written in any language. The test needs the program hearsay,
# which is not built for the thread sanitizer.
if(NOT HEARSAY_SANITIZE STREQUAL "thread")
  add_test(NAME clients/python COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/clients/peer.py $<TARGET_FILE:hearsay>)
  set_tests_properties(clients/python PROPERTIES TIMEOUT 120 COST 1000)
endif()

# The sentences of the page, against the traces of real runs.
find_program(NODE node)
if(NODE AND NOT HEARSAY_SANITIZE)
  add_test(NAME page/counts COMMAND ${NODE} --no-warnings ${CMAKE_CURRENT_SOURCE_DIR}/page/counts.test.js)
  set_tests_properties(page/counts PROPERTIES TIMEOUT 120 LABELS gate ENVIRONMENT HEARSAY=$<TARGET_FILE:hearsay>)
endif()

# One run of each real server that Debian has, from the description that comes with Hearsay.
if(NOT HEARSAY_SANITIZE)
  set(servers serf redis sentinel nats alertmanager)
  set(binaries serf redis-server redis-server nats-server prometheus-alertmanager)
  foreach(server binary IN ZIP_LISTS servers binaries)
    add_test(NAME servers/${server} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/support/needs servers/${server} ${binary}
                                            $<TARGET_FILE:hearsay> run ${server} --repeat 1)
    set_tests_properties(servers/${server} PROPERTIES TIMEOUT 300 COST 1000 SKIP_RETURN_CODE 77)
  endforeach()
endif()

if(NOT HEARSAY_SANITIZE)
  add_test(NAME tools/setup COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/setup/check)
  set_tests_properties(tools/setup PROPERTIES TIMEOUT 120)
endif()

# The program must print what the documents and the pages of tests/outputs show.
if(NOT HEARSAY_SANITIZE)
  file(GLOB pages CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/*.md ${PROJECT_SOURCE_DIR}/docs/*.md
       ${PROJECT_SOURCE_DIR}/docs/*/*.md ${PROJECT_SOURCE_DIR}/tests/outputs/*.md)
  list(REMOVE_ITEM pages docs/reference.md)
  foreach(page ${pages})
    add_test(NAME ${page} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/docs/check.py $<TARGET_FILE:hearsay> ${PROJECT_SOURCE_DIR}/${page})
    set_tests_properties(${page} PROPERTIES TIMEOUT 1200 COST 1000 LABELS gate)
  endforeach()
  set_tests_properties(docs/tutorial.md docs/maelstrom.md docs/servers.md docs/failures.md docs/recipes.md
                       docs/your-server.md tests/outputs/maelstrom.md tests/outputs/lost-writes.md
                       PROPERTIES LABELS slow)
  add_test(NAME docs/reference.md COMMAND bash -c
           "'${PROJECT_SOURCE_DIR}/tools/reference' '$<TARGET_FILE:hearsay>' | diff - '${PROJECT_SOURCE_DIR}/docs/reference.md'")
endif()

# Short runs of each study and of four benchmarks, to check that they still work. They measure speed and time,
# so they do not run under the sanitizers. Their COST makes these long tests start before short ones.
if(HEARSAY_SANITIZE)
  return()
endif()
add_test(NAME study/agreement COMMAND hearsay-study agreement --repeat 1)
add_test(NAME study/check COMMAND hearsay-study check --checks 500 --runs 100)
add_test(NAME bench/sim COMMAND hearsay-bench sim --brief --nodes 10000 --total-nodes 20000 --runs 1)
add_test(NAME bench/live COMMAND hearsay-bench live --nodes 10 --messages 3000 --rounds 1)
add_test(NAME bench/programs COMMAND hearsay-bench programs --node $<TARGET_FILE:example_node> --runs 1 --rounds 1
                                                           --against $<TARGET_FILE:hearsay>)
add_test(NAME bench/shards COMMAND ${PROJECT_SOURCE_DIR}/tools/bench/shards.py $<TARGET_FILE:hearsay> 10)
add_test(NAME study/limit COMMAND hearsay-study limit --searches 2)
add_test(NAME study/verdicts COMMAND hearsay-study verdicts --commands 300)
add_test(NAME study/protocols COMMAND hearsay-study protocols --nodes 100)
set_tests_properties(study/agreement study/check study/limit study/verdicts study/protocols bench/sim bench/live
                     bench/programs bench/shards PROPERTIES TIMEOUT 300 COST 100 LABELS gate)
set_tests_properties(study/agreement study/check study/limit PROPERTIES LABELS slow)
