#pragma once

// Says what a search should test, and what each run has really tested. The difference is "Not tested".

#include <set>

#include "search/confirm.hpp"
#include "search/recorder.hpp"
#include "testgen/fault_catalog.hpp"

namespace hearsay::search {

void want_entries_of(const ProgramUnderTest& program, Recorder& recorder);

/// Wants what the description has, and names what it, the options or the build leave out.
void want_features_of(const ProgramUnderTest& program, const std::set<SanitizerBuild>& builds, bool searches,
                      Recorder& recorder);

void want_faults_of(const testgen::FaultCatalog& catalog, Recorder& recorder);

/// Counts the present run, and its checks that judged. Its faults count only if it judged a cluster after
/// them.
void note_coverage(const Test& test, const TestResult& result, const TryPlan& plan, Recorder& recorder);

/// Returns the name under which the runs of the check of a failure are counted. It may be empty.
std::string check_of(const metrics::Finding& finding);

/// Notes the faults of a run that passed.
void note_survival(const TestResult& result, record::RunCounts& counts);

/// Returns what other runs must have survived so that this row may stay without a verdict.
std::set<record::CoverageItem> faults_to_survive(const Test& test);

record::SearchReach reach_of(const Confirmation& run);

}  // namespace hearsay::search
