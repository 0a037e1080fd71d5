file(GLOB sources CONFIGURE_DEPENDS *.cpp sim/*.cpp)
add_executable(hearsay-bench ${HEARSAY_HOT_OBJECTS} ${sources})
target_compile_definitions(hearsay-bench PRIVATE HEARSAY_BENCH_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}/sim"
                                                 HEARSAY_BENCH_EXAMPLES="${PROJECT_SOURCE_DIR}/examples")
target_link_libraries(hearsay-bench PRIVATE hearsay_options hearsay_cli fmt::fmt CLI11::CLI11
                      PkgConfig::EVENT CURL::libcurl nlohmann_json::nlohmann_json)
add_dependencies(hearsay-bench hearsay)
set_source_files_properties(main.cpp PROPERTIES COMPILE_OPTIONS -O0) # it only reads the options
