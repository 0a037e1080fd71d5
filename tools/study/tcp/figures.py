"""The figures of the study, from the lines of probe.py and flow.py."""
import collections
import statistics
from typing import Iterable

LOSSES = (0, 5, 15, 25)  # in percent
LIMITS = (100, 300, 900, 2500)  # in ms; TCP's timers make few times near these


def median_of(test: str) -> tuple[str, str]:
    """A test may have its unit after a colon."""
    name, _, unit = test.partition(":")
    return name, f"median {unit.replace('-', ' ') or 'ms'}"


def figures_of(lines: Iterable[str], loss: int) -> dict[tuple[str, str], float]:
    """Returns each figure by its test and its name."""
    times = collections.defaultdict(list)
    for line in lines:
        if line.strip() == "done":
            break
        if not line.startswith("up "):
            test, time = line.split()
            times[test].append(float(time))
    else:
        raise SystemExit(f"the probe did not finish at a loss of {loss}%")
    if loss == 0:
        return {median_of(test): statistics.median(each) for test, each in times.items()}
    return {(test, f"% over {limit} ms"): 100 * sum(time > limit for time in each) / len(each)
            for test, each in times.items() for limit in LIMITS}
