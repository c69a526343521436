#!/usr/bin/env python3
"""Runs .ci/stages and .ci/total in a small tree."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).parent
METHOD = "    @Test\n    void works() {}\n"


class StagesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        shutil.copytree(HERE, self.root / ".ci")
        shutil.copy(HERE.with_name("pom.xml"), self.root)
        self.write("docs/internals/testing.md", "")

    def write(self, name: str, text: str) -> Path:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)
        return self.root / name

    def source(self, name: str, header: str, body: str = METHOD, module: str = "localstack-tests") -> Path:
        return self.write(f"{module}/src/test/java/{name}.java", f"{header} {{\n{body}}}\n")

    def script(self, name: str, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.root / ".ci" / name, *words], cwd=self.root, capture_output=True, text=True, check=False)

    def test_names_tags_and_superclasses_decide_the_stage(self) -> None:
        self.source("Contract", "abstract class Contract", METHOD + '    @Tag("faults")\n    @Test\n    void survives() {}\n')
        self.source("FastTest", "class FastTest")
        self.source("SlowTest", '@Tag("slow")\nclass SlowTest')
        self.source("PlainIT", "class PlainIT")
        self.source("StoryIT", '@Tag("journey")\nclass StoryIT\n        extends Contract', "")
        self.assertEqual([self.script("stages", "--list", stage).stdout.split() for stage in ("verify", "ci", "qualify")],
                         [["FastTest#works", "StoryIT#works"], ["PlainIT#works", "SlowTest#works"], ["StoryIT#survives"]])
        self.assertEqual(self.script("stages").returncode, 0)

    def test_a_test_of_no_stage_fails_the_check(self) -> None:
        inner = "    class Inner {\n        @Test\n        void works() {}\n    }\n"
        for name, header, body, remedy in [("Checks", "class Checks", METHOD, "with Test or IT"),
                                           ("ATest", '@Tag("fault")\nclass ATest', METHOD, "remove the tag fault"),
                                           ("ATest", '@Tag("journey")\nclass ATest', METHOD, "remove the tag journey"),
                                           ("AnIT", '@Tag("journey")\nclass AnIT', METHOD, "move the journey"),
                                           ("AnIT", '@Tag("sso")\n@Tag("faults")\nclass AnIT', METHOD, "keep one tag"),
                                           ("ATest", "@Disabled\nclass ATest", METHOD, "disabled"),
                                           ("ATest", "abstract class ATest", METHOD, "no class extends it"),
                                           ("ATest", "class ATest", inner, "@Nested")]:
            with self.subTest(remedy):
                file = self.source(name, header, body, "module")
                done = self.script("stages")
                file.unlink()
                self.assertEqual(done.returncode, 1)
                self.assertIn(remedy, done.stderr)

    def test_a_front_door_test_may_not_leave_ci(self) -> None:
        self.write("docs/internals/testing.md", "## Front-door tests\n\n| Swift | `SwiftIT#works` |\n")
        self.source("SwiftIT", "class SwiftIT")
        self.assertEqual(self.script("stages").returncode, 0)
        self.source("SwiftIT", '@Tag("faults")\nclass SwiftIT')
        self.assertIn("CI does not run SwiftIT#works", self.script("stages").stderr)

    def test_the_total_counts_this_run_and_gives_each_reason_once(self) -> None:
        skipped = "<testcase><skipped message='not run: LocalStack needs Python 3.13'/></testcase>"
        self.write("report", f"<testsuite><testcase/>{skipped * 2}<testcase><skipped/></testcase>"
                             "<testcase classname='p.ATest' name='b'><error>boom\n\tat java.base/List.get\n"
                             "\tat io.spillway.ATest.b</error></testcase></testsuite>")
        self.write("module/target/surefire-reports/TEST-Earlier.xml", "<testsuite><testcase/></testsuite>")
        done = self.script("total", "sh", "-c", "sleep 0.1; cp report module/target/surefire-reports/TEST-A.xml; exit 3")
        self.assertEqual((done.returncode, done.stdout.splitlines()[1:]),
                         (3, ["Skipped 2 tests: LocalStack needs Python 3.13", "Failed: ATest#b", "    boom",
                              "    at io.spillway.ATest.b", "1 passed, 1 failed, 3 skipped"]))


if __name__ == "__main__":
    unittest.main()
