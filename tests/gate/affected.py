"""Finds what a change can affect, for tests/run.

affected.py steps BASE    prints the steps for the difference from that commit, one on each line
affected.py tests NAME    prints the arguments of each `cargo test` that runs tests of that crate or journey
"""

import json
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

# A change to one of these can affect every crate.
WORKSPACE_FILES = {"Cargo.toml", "Cargo.lock", "config.toml", ".clippy.toml"}
LIBRARY_FILES = {"Cargo.toml", "Cargo.lock", "deny.toml"}
SCRIPT_SUFFIXES = {".js", ".mjs", ".py"}
# Tests read the examples in these folders.
EXAMPLE_FOLDERS = {"docs", "deploy"}
PRODUCTS = {"restaurant", "tickets"}
# These journeys of tests/all.rs need several features, but are mainly about one crate.
JOURNEYS_OF = {
    "backups": ("mishaps", "restoring"),
    "cashier": ("screens", "touch"),
    "demo": ("demo", "schemes"),
    "exchange": ("partner_goods", "poslog", "set_retail"),
    "fleet": ("supervision",),
    "licence": ("licensing",),
    "till": ("scenarios",),
}


@dataclass(frozen=True)
class Crate:
    name: str
    folder: Path
    programs: tuple[str, ...]
    has_unit_tests: bool


def output_of(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def read_crates() -> list[Crate]:
    workspace = json.loads(output_of("cargo", "metadata", "--no-deps", "--format-version", "1"))
    crates = []
    for package in workspace["packages"]:
        targets = package["targets"]
        crates.append(
            Crate(
                name=package["name"],
                folder=Path(package["manifest_path"]).parent.relative_to(workspace["workspace_root"]),
                programs=tuple(target["name"] for target in targets if target["kind"] == ["test"]),
                has_unit_tests=any(target["kind"] == ["lib"] and target["test"] for target in targets),
            )
        )
    return crates


def feature_module(crate: Crate) -> str | None:
    """Returns the name of the crate's module in tests/by_feature.rs, if it has one."""
    # A product's parts are tested with the product.
    folder = crate.folder.parent if crate.folder.parent.name in PRODUCTS else crate.folder
    found = re.search(rf'"\.\./{folder}/tests/(\w+)/main\.rs"', Path("tests/by_feature.rs").read_text())
    return found[1] if found else None


def test_selections(crate: Crate) -> list[str]:
    targets = [f"--test {program}" for program in crate.programs]
    if crate.has_unit_tests:
        targets.append("--lib")
    selections = []
    if targets:
        # With the package `tests`, the libraries have the features with which they are already built.
        selections.append(f"--package tests --package {crate.name} {' '.join(targets)} --")
    if module := feature_module(crate):
        selections.append(f"--test features -- {module}::")
    if journeys := JOURNEYS_OF.get(crate.name):
        selections.append(f"--test all -- {' '.join(f'{journey}::' for journey in journeys)}")
    return selections


def changed_files(base: str) -> list[Path]:
    changed = output_of("git", "diff", "-z", "--name-only", "--no-renames", base)
    added = output_of("git", "ls-files", "-z", "--others", "--exclude-standard")
    return [Path(name) for name in (changed + added).split("\0") if name]


def owner_of(file: Path, crates: list[Crate]) -> Crate | None:
    owners = [crate for crate in crates if file.is_relative_to(crate.folder)]
    return max(owners, key=lambda crate: len(crate.folder.parts), default=None)


def reaches_other_crates(file: Path, owner: Crate | None) -> bool:
    if owner is None:
        return file.name in WORKSPACE_FILES or file.parts[0] in EXAMPLE_FOLDERS
    return not file.is_relative_to(owner.folder / "tests")


def steps_for(files: list[Path], crates: list[Crate]) -> list[str]:
    """Orders the steps so that those which are most likely to fail come first."""
    owners = {file: owner_of(file, crates) for file in files}
    tested = [crate for crate in crates if crate in owners.values() and test_selections(crate)]
    steps = [f"of {crate.name}" for crate in tested if crate.name not in {"tests", "tidy"}]
    journeys = {file.parts[1].removesuffix(".rs") for file in files if file.parts[0] == "tests"}
    declared = re.findall(r"^mod (\w+);", Path("tests/all.rs").read_text(), re.MULTILINE)
    steps += [f"of {journey}" for journey in declared if journey in journeys]
    steps += ["format", "rules"]
    if any(file.name in LIBRARY_FILES for file in files):
        steps.append("libraries")
    if any(file.suffix in SCRIPT_SUFFIXES for file in files):
        steps.append("scripts")
    # Whole nodes contain every crate, so any quick test can notice a change to the product.
    if any(reaches_other_crates(file, owner) for file, owner in owners.items()):
        steps += ["build", "quick"]
    return steps


def selections_named(name: str, crates: list[Crate]) -> list[str]:
    selections = [selection for crate in crates if crate.name == name for selection in test_selections(crate)]
    if not selections and f"\nmod {name};" in Path("tests/all.rs").read_text():
        selections.append(f"--test all -- {name}::")
    if not selections:
        sys.exit(f"{name} is neither a crate with tests nor a journey of tests/all.rs")
    return selections


def main() -> None:
    match sys.argv[1:]:
        case ["steps", base]:
            print("\n".join(steps_for(changed_files(base), read_crates())))
        case ["tests", name]:
            print("\n".join(selections_named(name, read_crates())))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
