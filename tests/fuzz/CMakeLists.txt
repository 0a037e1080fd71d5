# fuzzer(NAME USES libraries...): the libFuzzer program fuzz_NAME of NAME.cpp; its seeds are corpus/NAME/.
add_custom_target(fuzzers)

function(fuzzer name)
  cmake_parse_arguments(FUZZER "" "" "USES" ${ARGN})
  add_executable(fuzz_${name} ${name}.cpp)
  target_link_libraries(fuzz_${name} PRIVATE ${FUZZER_USES} hearsay_options)
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  add_dependencies(fuzzers fuzz_${name})
endfunction()

fuzzer(scenario USES hearsay_faults hearsay_protocol hearsay_verdict)
fuzzer(node USES hearsay_http_nodes PkgConfig::EVENT)
fuzzer(baseline USES hearsay_baseline)
fuzzer(messages USES hearsay_harness)
fuzzer(logs USES hearsay_drafting)
fuzzer(traces USES hearsay_checks)
fuzzer(nights USES hearsay_report)
