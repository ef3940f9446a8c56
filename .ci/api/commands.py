"""The checks of the API, each of which prints its findings and says whether it passed."""

import difflib
from collections.abc import Iterable
from pathlib import Path

import callers
from crate import Crate
from entries import list_api, without_documentation
from listing import Listing, from_text, to_text
from merge import merge
from rules import violations
from toolchain import document
from workspace import Workspace

COMPAT = Path("tests/compat")
LISTING = "api.txt"
COMMIT = "commit.txt"
# Lists the tests of a release that use a member crate, and so are not callers of the API.
INTERNAL = "internal.txt"


def released_api(root: Path) -> Listing:
    """All that the releases offer. Where they differ, the earliest counts."""
    files = list((root / COMPAT).glob(f"v*/{LISTING}"))
    if not files:
        raise FileNotFoundError(f"no release in {COMPAT} has an {LISTING}")
    released: Listing = {}
    for file in sorted(files, key=lambda file: [int(number) for number in file.parent.name[1:].split(".")]):
        released = from_text(file.read_text(encoding="utf-8")) | released
    return released


def check_listing(workspace: Workspace, renew: bool) -> bool:
    released = released_api(workspace.root)
    crate = Crate(merge(document(workspace)))
    if crate.leaks:
        print(*sorted(crate.leaks), sep="\n")
        print("error: these expose a whole crate or module of the workspace; re-export each item by name instead")
        return False

    current = list_api(crate, released)
    if broken := violations(released, current):
        print(*broken, sep="\n")
        print(f"error: the API breaks its rules in {len(broken)} places; renewing the listing does not help")
        return False

    file = workspace.root / COMPAT / LISTING
    text = to_text(current)
    if renew:
        file.write_text(text, encoding="utf-8", newline="\n")
    committed = file.read_text(encoding="utf-8")
    if committed != text:
        print(*difflib.unified_diff(committed.splitlines(), text.splitlines(), "listed", "found", n=0), sep="\n")
        print(f"error: the API differs from {COMPAT / LISTING}; if that is meant, run `python3 .ci/api renew`")
        return False
    if undocumented := without_documentation(crate) - {entry.path for entry in released.values()}:
        print(*sorted(undocumented), sep="\n")
        print("error: these new items need a doc comment, or `#[doc(hidden)]` if only the workspace uses them")
        return False
    print(f"The API keeps all {len(released)} released entries, and adds {len(current) - len(released)}.")
    return True


def check_callers(workspace: Workspace) -> bool:
    files = sorted((workspace.root / COMPAT).glob(f"v*/{COMMIT}"))
    if not files:
        raise FileNotFoundError(f"no release in {COMPAT} has a {COMMIT}")
    results = []
    for file in files:
        listed = file.with_name(INTERNAL)
        internal = listed.read_text(encoding="utf-8").splitlines() if listed.exists() else []
        results.append(check_release(workspace, file.read_text(encoding="utf-8").strip(), internal))
    return all(results)


def check_release(workspace: Workspace, commit: str, internal: Iterable[str] = ()) -> bool:
    files = callers.files_in_history(workspace.root, commit)
    if files is None:
        print(f"error: the git history lacks {commit}, which has the callers of a release")
        print("help: run `git fetch --unshallow` in a shallow clone, or else check a full `git clone`")
        return False

    errors = callers.check_programs(callers.without(files, internal), workspace)
    for program, messages in errors.items():
        print(f"{messages}{program} of {commit[:8]} {'no longer compiles' if messages else 'compiles'}")
    return bool(errors) and not any(errors.values())
