#!/usr/bin/env python3
"""Writes completion for bash, zsh and fish, from what the program's --help says.

    completion.py PROGRAM FOLDER
"""
import pathlib
import re
import subprocess
import sys

BASH = """\
# Completion of hearsay for bash. Made from the program's help.
_hearsay() {{
  local word=${{COMP_WORDS[COMP_CWORD]}} before=${{COMP_WORDS[COMP_CWORD-1]}} words=
  if ((COMP_CWORD == 1)); then
    words="{commands} --help --version"
  else
    case ${{COMP_WORDS[1]}}:$before in
{cases}
    esac
    [[ -z $words ]] && case ${{COMP_WORDS[1]}} in
{options}
    esac
    [[ $word != -* && $words == -* ]] && words=
  fi
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}}
complete -o bashdefault -o default -F _hearsay hearsay
"""

ZSH = """\
#compdef hearsay
# Takes what bash takes.
autoload -Uz bashcompinit && bashcompinit
source {folder}/bash-completion/completions/hearsay
_bash_complete -o bashdefault -o default -F _hearsay
"""


def help_of(program, *words):
    text = subprocess.run([program, *words, "--help"], check=True, capture_output=True, text=True).stdout
    return re.sub(r"\n {20,}", " ", text)  # one option a line


def commands_in(text: str) -> list[tuple[str, str]]:
    """Name and meaning of each command."""
    return re.findall(r"^  ([a-z]+) {10,}(\S.*)$", text, re.M)


def options(text):
    """Name, type and meaning of each option."""
    return re.findall(r"^  (?:-\w,)?--([\w-]+)(?: (\S+))?  +(\S.*)$", text, re.M)


def fish_quote(text):
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'"


def main():
    program, folder = sys.argv[1], pathlib.Path(sys.argv[2])
    commands = commands_in(help_of(program))
    cases, of_commands = [], []
    fish = ["# Completion of hearsay for fish. Made from the program's help."]
    fish += [f"complete -c hearsay -n __fish_use_subcommand -a {name} -d {fish_quote(meaning)}" for name, meaning in commands]
    for command, _ in commands:
        text = help_of(program, command)
        inner = " ".join(name for name, _ in commands_in(text))
        names = inner or " ".join("--" + name for name, _, _ in options(text))
        of_commands.append(f'      {command}) words="{names}" ;;')
        here = f"complete -c hearsay -n '__fish_seen_subcommand_from {command}'"
        fish += [f"{here} -f -a {fish_quote(inner)}"] if inner else []
        for name, kind, meaning in options(text):
            choices = kind.replace("|", " ") if re.fullmatch(r"[a-z]+(\|[a-z]+)+", kind) else ""
            if choices:
                cases.append(f'      {command}:--{name}) words="{choices}" ;;')
            takes = f" -x -a {fish_quote(choices)}" if choices else " -r" if kind else ""
            fish.append(f"{here} -l {name}{takes} -d {fish_quote(meaning)}")
    texts = {
        "bash-completion/completions/hearsay": BASH.format(commands=" ".join(name for name, _ in commands),
                                                           cases="\n".join(cases), options="\n".join(of_commands)),
        "zsh/vendor-completions/_hearsay": ZSH.format(folder="/usr/share"),
        "fish/vendor_completions.d/hearsay.fish": "\n".join(fish) + "\n",
    }
    for name, text in texts.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


if __name__ == "__main__":
    main()
