file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_executable(hearsay-study ${HEARSAY_HOT_OBJECTS} ${sources})
target_compile_definitions(hearsay-study PRIVATE HEARSAY_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
target_link_libraries(hearsay-study PRIVATE hearsay_options hearsay_cli fmt::fmt CLI11::CLI11)
optimise(hearsay-study -O1)

add_executable(beacon beacon/beacon.cpp) # A sanitizer would shift the times that tests measure with it.
target_link_options(beacon PRIVATE -static-libgcc) # It starts thousands of times.
