cmake_minimum_required(VERSION 3.25)
project(hearsay VERSION 0.1.0 DESCRIPTION "Fault-injection chaos testing for gossip" LANGUAGES CXX)

include(cmake/rooms.cmake)

# The rooms, one a line: the name, then the rooms that it uses and the libraries that it owns. tests/house
# checks that all includes follow these arrows.
room(base     HOT FOLDER src/base      USES fmt::fmt PkgConfig::XXHASH)
room(scenario     FOLDER src/scenario  USES base OWNS tomlplusplus::tomlplusplus)
room(protocol HOT FOLDER src/protocol  USES base scenario)
room(wire     HOT FOLDER src/wire      USES base protocol OWNS nlohmann_json::nlohmann_json)
room(measure  HOT FOLDER src/measure   USES base)
room(faults   HOT FOLDER faults        USES base scenario measure)
room(run      HOT FOLDER src/run       USES base scenario measure faults protocol wire)
room(control      FOLDER src/control   USES base scenario measure faults OWNS nlohmann_json::nlohmann_json)
room(columns  HOT FOLDER src/columns   USES base scenario measure faults run)
room(sim      HOT FOLDER src/sim       USES run columns)
room(repeat       FOLDER src/repeat    USES run OWNS Threads::Threads)
room(theory       FOLDER src/theory    USES base scenario)
room(verdict      FOLDER src/verdict   USES base scenario measure OWNS Boost::headers)
room(baseline     FOLDER src/baseline  USES base scenario measure verdict OWNS nlohmann_json::nlohmann_json)
room(store        FOLDER src/store     USES base measure OWNS PkgConfig::SQLITE)
room(report       FOLDER src/report    USES base scenario measure verdict
                  OWNS nlohmann_json::nlohmann_json pugixml::pugixml)
room(page         FOLDER src/page      USES base scenario measure faults run report
                  OWNS nlohmann_json::nlohmann_json ZLIB::ZLIB)
room(live         FOLDER src/live      USES run control page OWNS PkgConfig::EVENT CURL::libcurl)

room(processes HOT FOLDER src/processes USES base scenario measure faults run OWNS nlohmann_json::nlohmann_json)

# These rooms only read and write a few files and requests.
if(NOT HEARSAY_TWO_FILES)
  foreach(name scenario control baseline)
    target_link_libraries(hearsay_${name} PRIVATE hearsay_unhurried)
  endforeach()
endif()

# The page consists of plain JavaScript modules, which are compiled into the program.
set(page ${PROJECT_BINARY_DIR}/generated/page.cpp)
file(GLOB page_files CONFIGURE_DEPENDS src/page/*.html src/page/*.css src/page/*.js)
add_custom_command(OUTPUT ${page} DEPENDS ${page_files} cmake/page.cmake
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR}/src/page -DOUTPUT=${page}
          -P ${PROJECT_SOURCE_DIR}/cmake/page.cmake)
get_target_property(page_library hearsay_page NAME)
target_sources(${page_library} PRIVATE ${page})
set_source_files_properties(${page} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # lint does not make it

add_subdirectory(src/cli)
add_subdirectory(tools/bench)
add_subdirectory(tools/study)

install(DIRECTORY scenarios/ DESTINATION ${CMAKE_INSTALL_DATADIR}/hearsay/scenarios)
install(DIRECTORY examples/ DESTINATION ${CMAKE_INSTALL_DATADIR}/hearsay/examples USE_SOURCE_PERMISSIONS)

# tools/package makes the package, and the files in share.
install(DIRECTORY ${PROJECT_BINARY_DIR}/share/ DESTINATION ${CMAKE_INSTALL_DATADIR} OPTIONAL)
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT "The Hearsay authors <hearsay@localhost>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
include(CPack)

if(BUILD_TESTING)
  add_subdirectory(tests)
endif()

if(HEARSAY_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
