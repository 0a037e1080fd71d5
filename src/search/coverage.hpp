#pragma once

// Records what a search should test (its goals), and what each run has really tested. The summary lists the
// difference under "Not tested".

#include <set>

#include "search/confirm.hpp"
#include "search/recorder.hpp"
#include "testgen/fault_catalog.hpp"

namespace hearsay::search {

/// Adds a goal for each `[[known]]` entry, so that an entry which no run matches is reported.
void want_entries_of(const ProgramUnderTest& program, Recorder& recorder);

/// Adds goals for the features of the description, and for what the description, the options or the build
/// leave untested.
void want_features_of(const ProgramUnderTest& program, const std::set<SanitizerBuild>& builds, bool searches,
                      Recorder& recorder);

void want_faults_of(const testgen::FaultCatalog& catalog, Recorder& recorder);

/// Counts the current run, and the checks that it evaluated. Its faults count as tested only if the cluster
/// was evaluated after them.
void note_coverage(const Test& test, const TestResult& result, const TryPlan& plan, Recorder& recorder);

/// Returns the name under which the coverage summary lists the check that produced `finding`, or "" if it has
/// none.
std::string check_of(const metrics::Finding& finding);

/// Records the kinds of fault that hit in a run without a new failure.
void note_survival(const TestResult& result, record::RunCounts& counts);

/// Returns the kinds of fault of this test. If the test ends without a verdict, other runs that have passed
/// with all these kinds make up for it.
std::set<record::CoverageItem> faults_to_survive(const Test& test);

record::SearchReach reach_of(const Confirmation& run);

}  // namespace hearsay::search
