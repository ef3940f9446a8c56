"""Shows that each check can fail, on small crates that go through the real compiler."""

import subprocess
from dataclasses import replace

from commands import COMPAT, LISTING, check_listing, check_release
from crate import Crate
from items import kind_of
from listing import Entry, Listing, from_text, to_text
from names import UNNAMEABLE
from rules import Rule, violations
from scratch import HIDDEN, OPEN, POINT, WIDER, InScratchFolder, manifest, write

LEAK = "pub fn f() -> inner::A { todo!() }"

# For each module: its released source, its present source, and the one rule that this breaks.
BREAKS = {
    "lost_function": ("pub fn f() {}", "pub(crate) fn f() {}", Rule.LOST),
    "lost_hidden_function": (HIDDEN + "pub fn f() {}", "", Rule.LOST),
    "lost_path": (POINT + "pub mod old { pub use super::A; }", POINT + "pub mod old {}", Rule.LOST),
    "lost_field": (WIDER, POINT, Rule.LOST),
    "lost_variant": (OPEN + "pub enum E { X, Y }", OPEN + "pub enum E { X }", Rule.LOST),
    "lost_method": (POINT + "impl A { pub fn f(&self) {} }", POINT, Rule.LOST),
    "lost_derive": ("#[derive(Clone)]" + POINT, POINT, Rule.LOST),
    "lost_conversion": (POINT + "impl From<A> for u8 { fn from(a: A) -> u8 { a.x } }", POINT, Rule.LOST),
    "lost_send": ("pub struct A(u8);", "pub struct A(std::rc::Rc<u8>);", Rule.LOST),
    "lost_hidden_send": (HIDDEN + "pub struct A(u8);", HIDDEN + "pub struct A(std::rc::Rc<u8>);", Rule.LOST),
    "lost_leaked_field": (LEAK + f"mod inner {{ {WIDER} }}", LEAK + f"mod inner {{ {POINT} }}", Rule.LOST),
    "changed_parameter": ("pub fn f(x: u8) {}", "pub fn f(x: u16) {}", Rule.CHANGED),
    "changed_result": ("pub fn f() -> Option<u8> { None }", "pub fn f() -> Option<i8> { None }", Rule.CHANGED),
    "changed_bound": ("pub fn f<T>(x: T) {}", "pub fn f<T>(x: T) where T: Send {}", Rule.CHANGED),
    "changed_field": (POINT, "pub struct A { pub x: u16 }", Rule.CHANGED),
    "changed_alias": ("type N = u8; pub fn f(x: N) {}", "type N = u16; pub fn f(x: N) {}", Rule.CHANGED),
    "changed_shape": (OPEN + "pub enum E { X }", OPEN + "pub enum E { X() }", Rule.CHANGED),
    "changed_receiver": (
        POINT + "impl A { pub fn f(&self) {} }",
        POINT + "impl A { pub fn f(&mut self) {} }",
        Rule.CHANGED,
    ),
    "no_longer_const": ("pub const fn f() {}", "pub fn f() {}", Rule.CHANGED),
    "gained_field": (POINT, WIDER, Rule.GAINED_MEMBER),
    "gained_hidden_field": (POINT, f"pub struct A {{ pub x: u8, {HIDDEN} pub y: u8 }}", Rule.GAINED_MEMBER),
    "gained_variant": ("pub enum E { X }", "pub enum E { X, Y }", Rule.GAINED_MEMBER),
    "variant_gained_field": (OPEN + "pub enum E { X(u8) }", OPEN + "pub enum E { X(u8, u8) }", Rule.GAINED_MEMBER),
    "hidden_to_grow": (POINT, HIDDEN + WIDER, Rule.GAINED_MEMBER),
    "exported_from_hidden": (
        f"pub use inner::A; {HIDDEN} pub mod inner {{ {POINT} }}",
        f"pub use inner::A; {HIDDEN} pub mod inner {{ {WIDER} }}",
        Rule.GAINED_MEMBER,
    ),
    "sim": (
        HIDDEN + "pub struct TrialOptions { pub x: u8 }",
        HIDDEN + "pub struct TrialOptions { pub x: u8, pub y: u8 }",
        Rule.GAINED_MEMBER,
    ),
    "closed_struct": (POINT, OPEN + POINT, Rule.CLOSED),
    "closed_enum": ("pub enum E { X }", OPEN + "pub enum E { X }", Rule.CLOSED),
    "closed_variant": ("pub enum E { X {} }", f"pub enum E {{ {OPEN} X {{}} }}", Rule.CLOSED),
    "private_field": (POINT, "pub struct A { pub x: u8, y: u8 }", Rule.CLOSED),
    "crate_field": (POINT, "pub struct A { pub x: u8, pub(crate) y: u8 }", Rule.CLOSED),
    "required_method": ("pub trait T {}", "pub trait T { fn f(&self); }", Rule.NEWLY_REQUIRED),
    "lost_default": ("pub trait T { fn f(&self) {} }", "pub trait T { fn f(&self); }", Rule.NEWLY_REQUIRED),
    "new_struct": ("", POINT, Rule.NEWLY_EXHAUSTIVE),
    "new_enum": ("", "pub enum E { X }", Rule.NEWLY_EXHAUSTIVE),
    "new_hidden_struct": ("", HIDDEN + POINT, Rule.NEWLY_EXHAUSTIVE),
    "opened_field": ("pub struct A { x: u8 }", POINT, Rule.NEWLY_EXHAUSTIVE),
    "opened_beside_hidden": (
        f"pub struct A {{ {HIDDEN} pub x: u8, y: u8 }}",
        f"pub struct A {{ {HIDDEN} pub x: u8, pub y: u8 }}",
        Rule.NEWLY_EXHAUSTIVE,
    ),
    "opened": (OPEN + POINT, POINT, Rule.NEWLY_EXHAUSTIVE),
}

COMPATIBLE = {
    "new_items": ("", OPEN + POINT + "pub struct B(u8); pub fn f() {}"),
    "new_members": (POINT, "#[derive(Clone)]" + POINT + "impl A { pub fn f(&self) {} }"),
    "open_struct_grows": (OPEN + POINT, OPEN + WIDER),
    "open_enum_grows": (OPEN + "pub enum E { X }", OPEN + "pub enum E { X, Y(u8) }"),
    "hidden_struct_grows": (HIDDEN + POINT, HIDDEN + WIDER),
    "provided_method": ("pub trait T {}", "pub trait T { fn f(&self) {} }"),
    "now_hidden": (POINT, HIDDEN + POINT),
    "now_const": ("pub fn f() {}", "pub const fn f() {}"),
    "moved": (POINT + "pub fn f(a: A) {}", f"mod inner {{ {POINT} }} pub use inner::A; pub fn f(b: A) {{}}"),
    "shorter_path": (f"pub mod inner {{ {POINT} }}", f"pub mod inner {{ {POINT} }} pub use inner::A;"),
    "renamed": (POINT + "pub fn f(a: A) {}", "pub struct B { pub x: u8 } pub type A = B; pub fn f(a: B) {}"),
    "through_alias": ("pub fn f(x: Vec<u8>) {}", "pub type List<T> = Vec<T>; pub fn f(x: List<u8>) {}"),
    "alias_with_default": (
        "pub fn f(x: &Result<u8, ()>) {}",
        "pub type R<'a, T, E = ()> = &'a Result<T, E>; pub fn f(x: R<u8>) {}",
    ),
    "private_field_now_hidden": ("pub struct A { x: u8 }", f"pub struct A {{ {HIDDEN} pub x: u8 }}"),
    "lost_private_conversion": (POINT + "struct B; impl From<B> for A { fn from(_: B) -> A { A { x: 0 } } }", POINT),
}


def case_of(entry: Entry) -> str:
    return "lost_leaked_field" if entry.path.startswith(UNNAMEABLE) else entry.path.split("::")[1]


def re_exports(crate: Crate, module: str) -> str:
    """The source of a facade's module that offers the same paths as `crate`, each item by name from `hadr_top`."""
    lines = []
    for export in crate.exports:
        parent, _, name = export.path.rpartition("::")
        if parent == module and kind_of(export.item) == "module":
            lines.append(f"{HIDDEN if export.is_hidden else ''}pub mod {name} {{ {re_exports(crate, export.path)} }}")
        elif parent == module:
            lines.append(f"pub use hadr_top{export.path.removeprefix('hadr')};")
    return "\n".join(lines)


class Rules(InScratchFolder):
    def setUp(self) -> None:
        super().setUp()
        self.cases = {name: case[:2] for name, case in BREAKS.items()} | COMPATIBLE
        self.old = "".join(f"pub mod {name} {{ {old} }}" for name, (old, _) in self.cases.items())
        self.new = "".join(f"pub mod {name} {{ {new} }}" for name, (_, new) in self.cases.items())
        self.released = self.api({}, self.old)

    def split(self, source: str) -> Listing:
        """The listing when a member holds `source`, and the facade reaches it through another member."""
        return self.api(self.released, re_exports(self.crate(source), "hadr"), core=source, top="pub use hadr_core::*;")

    def assert_each_change_breaks_its_own_rule(self, current: Listing) -> None:
        found = violations(self.released, current)
        for name in self.cases:
            with self.subTest(name):
                rules = {violation.rule for violation in found if case_of(violation.entry) == name}
                self.assertEqual(rules, {BREAKS[name][2]} if name in BREAKS else set())

    def test_each_change_breaks_its_own_rule_and_no_other(self) -> None:
        self.assertEqual(from_text(to_text(self.released)), self.released)
        self.assert_each_change_breaks_its_own_rule(self.api(self.released, self.new))

    def test_each_change_in_a_member_breaks_its_own_rule_and_no_other(self) -> None:
        self.assert_each_change_breaks_its_own_rule(self.split(self.new))

    def test_moving_everything_to_a_member_changes_no_entry(self) -> None:
        self.assertEqual(to_text(self.split(self.old)), to_text(self.released))


class Renewal(InScratchFolder):
    def setUp(self) -> None:
        super().setUp()
        text = to_text(self.api({}, POINT))
        write(self.root / COMPAT / "v0.4" / LISTING, text)
        write(self.root / COMPAT / LISTING, text)

    def test_an_addition_fails_until_the_listing_is_renewed(self) -> None:
        workspace = self.workspace(POINT + HIDDEN + "pub fn f() {}")
        self.assertFalse(check_listing(workspace, renew=False))
        self.assertIn("+hadr::f: fn () #[hidden]", self.printed.getvalue())
        self.assertTrue(check_listing(workspace, renew=True))
        self.assertTrue(check_listing(workspace, renew=False))

    def test_a_method_that_a_member_adds_to_a_released_type_is_a_difference(self) -> None:
        workspace = self.workspace("pub use hadr_core::A;", core=POINT + "impl A { pub fn f() {} }")
        self.assertFalse(check_listing(workspace, renew=False))
        self.assertIn("+hadr::A::f: fn ()\n", self.printed.getvalue())

    def test_a_new_item_of_a_member_needs_a_doc_comment(self) -> None:
        for comment, passes in [("", False), ("/** Does nothing. */", True)]:
            workspace = self.workspace("pub use hadr_core::A;", core=f"{POINT} impl A {{ {comment} pub fn f() {{}} }}")
            self.assertEqual(check_listing(workspace, renew=True), passes)
        self.assertIn("hadr::A::f\nerror: these new items need", self.printed.getvalue())

    def test_no_later_listing_excuses_a_break(self) -> None:
        write(self.root / COMPAT / "v0.10" / LISTING, to_text(self.api({}, HIDDEN + POINT)))
        write(self.root / COMPAT / LISTING, to_text(self.api({}, HIDDEN + WIDER)))
        self.assertFalse(check_listing(self.checked(), renew=True))
        self.assertFalse(check_listing(self.checked(), renew=False))

    def test_renewal_does_not_excuse_a_leak(self) -> None:
        self.assertFalse(check_listing(self.workspace("pub use hadr_core::*;", core=POINT), renew=True))
        self.assertIn("hadr: pub use hadr_core::*\nerror:", self.printed.getvalue())


class Callers(InScratchFolder):
    def setUp(self) -> None:
        super().setUp()
        write(self.root / "tests/main.rs", "#[test] fn builds() { let _ = hadr::A { x: 1 }; }")
        write(self.root / "examples/empty.rs", "fn main() {}")
        self.git("init", "--quiet")
        self.commit = self.release()

    def release(self) -> str:
        self.git("add", "tests", "examples")
        self.git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--quiet", "--message=Release")
        return self.git("rev-parse", "HEAD").decode().strip()

    def git(self, *arguments: str) -> bytes:
        return subprocess.run(["git", *arguments], cwd=self.root, check=True, stdout=subprocess.PIPE).stdout

    def test_a_new_field_breaks_a_released_test(self) -> None:
        for source in (POINT, WIDER):
            workspace = self.workspace("pub use hadr_core::A;", core=source)
            self.assertEqual(check_release(workspace, self.commit), source == POINT)
        self.assertIn("missing field `y`", self.printed.getvalue())

    def test_a_shallow_clone_fails_until_its_history_is_fetched(self) -> None:
        write(self.root / "tests/main.rs", "")
        self.release()
        clone = self.scratch / "shallow"
        self.git("clone", "--quiet", "--depth=1", self.root.as_uri(), str(clone))
        workspace = replace(self.workspace(POINT), root=clone)
        self.assertFalse(check_release(workspace, self.commit))
        self.assertIn("`git fetch --unshallow`", self.printed.getvalue())
        self.git("-C", str(clone), "fetch", "--quiet", "--unshallow")
        self.assertTrue(check_release(workspace, self.commit))

    def test_internal_tests_are_left_out_and_hide_no_error(self) -> None:
        write(self.root / "tests/inner.rs", "use hadr_core::gone::*;")
        write(self.root / "tests/main.rs", "mod inner;\nfn f() { let _ = hadr::A { x:\nhadr_core::ONE\n}; }")
        commit = self.release()
        internal = ["tests/inner.rs", "tests/main.rs:3-3 1"]
        self.assertFalse(check_release(self.workspace(POINT), commit))
        self.assertTrue(check_release(self.workspace(POINT), commit, internal), self.printed.getvalue())
        self.assertFalse(check_release(self.workspace(WIDER), commit, internal))

    def test_a_released_test_finds_the_dependencies_of_members_and_of_tests(self) -> None:
        for name in ("rand", "csv", "tempfile"):
            write(self.scratch / name / "Cargo.toml", manifest(name, "lib.rs", {}))
            write(self.scratch / name / "lib.rs", "pub struct Thing;")
        self.write_crates("pub use hadr_core::f;", core="pub fn f(_: rand::Thing) {}")
        self.extend_manifest("src/core", "rand.path = '../../../rand'\n[dev-dependencies]\ncsv.path = '../../../csv'")
        self.extend_manifest(".", "[dev-dependencies]\ntempfile.path = '../tempfile'")
        write(self.root / "tests/main.rs", "use {csv::Thing, tempfile::Thing as _}; fn f() { hadr::f(rand::Thing) }")
        commit = self.release()
        write(self.root / "tests/main.rs", "")
        workspace = self.checked(with_tests=True)
        self.assertTrue(check_release(workspace, commit), self.printed.getvalue())
        self.assertNotIn("hadr_core", workspace.crates_for_callers())
