#!/usr/bin/env python3
"""Prints a table of what the standard job of CI costs for one small server in each runtime.

    tools/study/runtimes/measure.py build/release/bin/hearsay [c] [go] [python] [node] [java] [dotnet]

The job checks a refactoring against its base: first with an empty cache, then with the runs that this has left.
GCC and Node.js are those of the machine. The others are conda-forge's latest when they are first needed, and
stay in build/conda: delete them there to get newer ones. After a failure, the checkouts stay as well.
"""
import dataclasses
import os
import pathlib
import re
import resource
import shlex
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
OFFLINE = {"GOPROXY": "off", "GOTOOLCHAIN": "local", "DOTNET_CLI_TELEMETRY_OPTOUT": "1",
           "DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE": "1", "DOTNET_GENERATE_ASPNET_CERTIFICATE": "false"}
GCC = "gcc-16" if shutil.which("gcc-16") else "gcc"


@dataclasses.dataclass(frozen=True)
class Runtime:
    title: str
    version: str  # a command that prints it
    source: str
    build: str
    product: str  # the file that the refactoring must change
    command: str
    package: str = ""  # of conda-forge
    programs: str = "bin"  # their folder in that package
    oldest: int = 0  # the major version that the machine must have


RUNTIMES = {
    "c": Runtime("C, GCC", f"{GCC} -dumpfullversion", "server.c",
                 f"{GCC} -std=gnu23 -O2 -g -ffile-prefix-map=\"$PWD\"=. -o server server.c", "server", "./server",
                 oldest=16),
    "go": Runtime("Go", "go version", "server.go", "CGO_ENABLED=0 go build -trimpath server.go", "server", "./server",
                  package="go-nocgo"),
    "python": Runtime("Python", "python3 --version", "server.py", "true", "server.py", "python3 server.py",
                      package="python"),
    "node": Runtime("Node.js", "node --version", "server.mjs", "true", "server.mjs", "node server.mjs", oldest=26),
    "java": Runtime("Java", "java --version", "Server.java", "javac Server.java", "Server.class", "java Server",
                    package="openjdk"),
    "dotnet": Runtime(".NET", "dotnet --list-runtimes", "Server.cs",
                      "dotnet build --configuration Release --output built --disable-build-servers",
                      "built/Server.dll", "dotnet built/Server.dll", package="dotnet-sdk", programs="lib/dotnet"),
}


def run(command: str, folder: pathlib.Path, env: dict[str, str]) -> str:
    """Returns the output of a shell command. Ends the script unless it exits with 0."""
    print(f"{folder}: {command}", file=sys.stderr)
    done = subprocess.run(command, shell=True, cwd=folder, env=env, text=True, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode != 0:
        sys.exit(f"{done.stdout}\nmeasure.py: `{command}` exited with {done.returncode} in {folder}")
    return done.stdout


def install(runtime: Runtime) -> tuple[str, dict[str, str]]:
    """Returns the version of the runtime, and the variables with which commands find it."""
    env = os.environ | OFFLINE
    programs = ROOT / "build" / "toolchain"
    if runtime.package:
        programs = pathlib.Path(run(f"tools/conda {runtime.package}", ROOT, env).splitlines()[-1]).parent
        programs /= runtime.programs
    env["PATH"] = f"{programs}:{env['PATH']}"
    version: str = re.findall(r"\d[\d.]*", run(runtime.version, ROOT, env))[0]
    if int(version.split(".")[0]) < runtime.oldest:
        sys.exit(f"measure.py: needs version {runtime.oldest} or later, but `{runtime.version}` prints {version}")
    return version, env


def build_checkouts(runtime: Runtime, base: pathlib.Path, change: pathlib.Path, env: dict[str, str]) -> None:
    """The change renames one function."""
    source = (HERE / runtime.source).read_text()
    for folder, text in (base, source), (change, source.replace("learn", "remember").replace("Learn", "Remember")):
        shutil.copytree(HERE, folder)
        (folder / runtime.source).write_text(text)
        description = folder / "server.toml"
        description.write_text(description.read_text().replace('"./server ', f'"{runtime.command} '))
        run(runtime.build, folder, env)
    if (base / runtime.product).read_bytes() == (change / runtime.product).read_bytes():
        sys.exit(f"measure.py: the refactoring has not changed {change / runtime.product}")


def processor_seconds(command: str, folder: pathlib.Path, env: dict[str, str]) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    print(run(command, folder, env), file=sys.stderr)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def measure(hearsay: str, runtime: Runtime) -> str:
    """Returns the row of the table."""
    version, env = install(runtime)
    folder = pathlib.Path(tempfile.mkdtemp(prefix="runtimes-"))
    base, change = folder / "base", folder / "change"
    build_checkouts(runtime, base, change, env)
    init = f"{hearsay} init --node server.toml --with standard resilience"
    print(run(init, base, env | {"XDG_CACHE_HOME": str(folder / "cache-of-init")}), file=sys.stderr)
    shutil.copytree(base / "resilience", change / "resilience")
    env["XDG_CACHE_HOME"] = str(folder / "cache")
    check = f"{hearsay} check resilience --against ../base"
    cold = processor_seconds(check, change, env)
    if not any(path.is_file() for path in (folder / "cache" / "hearsay" / "runs").rglob("*")):
        sys.exit(f"measure.py: the check has left no runs in {folder / 'cache'}")
    warm = processor_seconds(check, change, env)
    shutil.rmtree(folder)
    return f"| {runtime.title} {version} | {cold:.0f} s | {warm:.0f} s |"


def main() -> None:
    if len(sys.argv) < 2 or sys.argv[1].startswith("-") or not set(sys.argv[2:]) <= RUNTIMES.keys():
        sys.exit(__doc__)
    if not (program := shutil.which(sys.argv[1])):
        sys.exit(f"measure.py: there is no program {sys.argv[1]}")
    hearsay = shlex.quote(os.path.abspath(program))
    print("| runtime | without a cache | with a warm cache |\n| --- | --: | --: |", flush=True)
    for name in sys.argv[2:] or RUNTIMES:
        print(measure(hearsay, RUNTIMES[name]), flush=True)


if __name__ == "__main__":
    main()
