#!/usr/bin/env python3
"""Runs .ci/qualify in a small repository, whose Maven writes the reports that a test asks for."""

import os
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

MAVEN = """
case "$*" in *-DskipTests*) echo build >>calls; exit ;; esac
mkdir -p module/target/failsafe-reports
report() {
    echo "$1" >>calls
    echo "<testsuite>$2</testsuite>" >"module/target/failsafe-reports/TEST-p.$1.xml"
    echo "[INFO] Tests run: 1, Time elapsed: 1 s -- in p.$1"
}
eval "$BEFORE"
case "$*" in *!p/FirstIT*) ;; *) report FirstIT '<testcase classname="p.FirstIT" name="one"/>' ;; esac
eval "$BETWEEN"
report SecondIT "<testcase classname='p.SecondIT' name='two'>$SECOND</testcase>"
"""


class QualifyTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        for name, script in {"mvnw": MAVEN, ".ci/long": "exec ./mvnw", ".ci/old-tests": "", "spillway": "git remote -v | grep git://",
                             "localstack-tests/bench/run.sh": 'echo "${SOAK:-passed}: heap"'}.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.root / name).chmod(0o755)
        shutil.copy(Path(__file__).with_name("qualify"), self.root / ".ci")
        shutil.copy(Path(__file__).parent.with_name("pom.xml"), self.root)
        (self.root / ".gitignore").write_text(".qualify\ntarget\ncalls\n")
        self.commit()

    def commit(self) -> None:
        subprocess.run("git init -q && git add . && git -c user.name=t -c user.email=t@example.com commit -qm t --allow-empty --no-gpg-sign",
                       shell=True, cwd=self.root, check=True)

    def qualify(self, *words: str, **environment: str) -> dict[str, str]:
        """Returns the result of each step."""
        (self.root / "calls").write_text("")
        done = subprocess.run([self.root / ".ci/qualify", *words], env=os.environ | {"MAVEN_ARGS": ""} | environment,
                              capture_output=True, text=True, check=False)
        self.code, self.calls = done.returncode, (self.root / "calls").read_text().split()
        self.out = done.stdout
        return {line.split()[0]: line.split()[1] for line in done.stdout.splitlines()}

    def test_an_edit_during_a_random_step_does_not_hide_its_failure(self) -> None:
        self.qualify("thrasher", SECOND="<failure/>", BETWEEN="echo >>pom.xml")
        subprocess.run(["git", "checkout", "-q", "pom.xml"], cwd=self.root, check=True)
        self.assertEqual((self.qualify("thrasher")["thrasher"], self.calls), ("FAILED", []))

    def test_it_goes_on_after_failures_and_succeeds_only_when_all_passed_at_this_commit(self) -> None:
        table = self.qualify(SECOND="<failure/>", SOAK="MISSED")
        self.assertEqual([table[step] for step in ("verify", "clone", "faults", "soak")], ["FAILED", "passed", "FAILED", "FAILED"])
        self.assertEqual((self.qualify("faults")["faults"], self.calls, self.code), ("passed", ["SecondIT"], 1))
        self.assertIn("faults: failed earlier: SecondIT#two", self.out)
        self.assertEqual((self.qualify()["thrasher"], self.code), ("FAILED", 1))
        self.qualify("thrasher", "fuzz", "--again")
        self.assertEqual(self.code, 0)
        self.qualify()
        self.assertEqual((self.calls, self.code), ([], 0))
        (self.root / "Product.java").write_text("class Product {}")
        self.commit()
        self.assertEqual((self.qualify("faults")["verify"], self.calls, self.code), ("stale", ["build", "FirstIT", "SecondIT"], 1))

    def test_documents_and_other_tests_outdate_no_step(self) -> None:
        sources = self.root / "module/src/test/java"
        sources.mkdir(parents=True)
        for name, body in {"FirstIT": "\n/** Fixture */\n", "SecondIT": "Fixture fixture;", "Fixture": 'String s = "/boto3/a.py";',
                           "OtherTest": ""}.items():
            (sources / f"{name}.java").write_text(f"class {name} {{ {body} }}\n")
        self.commit()
        self.qualify("sso", "soak")
        for file, line, verdict, repeated in [(self.root / "README.md", "text", "passed", []),
                                              (sources / "OtherTest.java", "// changed", "passed", []),
                                              (sources / "Fixture.java", "// changed", "stale", ["build", "SecondIT"]),
                                              (sources.with_name("resources") / "boto3/a.py", "pass", "stale", ["build", "SecondIT"]),
                                              (sources / "OtherTest.java", '@Tag("slow")', "stale", ["build", "SecondIT"])]:
            with self.subTest(f"{file.name} {line}"):
                file.parent.mkdir(parents=True, exist_ok=True)
                with file.open("a") as text:
                    print(line, file=text)
                self.commit()
                table = self.qualify("--table")
                self.assertEqual((table["sso"], table["soak"]), (verdict, "passed"))
                self.assertEqual((self.qualify("sso", "soak")["sso"], self.calls), ("passed", repeated))

    def test_a_changed_benchmark_outdates_the_soak_but_no_profile(self) -> None:
        self.qualify("sso", "soak")
        (self.root / "localstack-tests/bench/run.sh").write_text("")
        self.commit()
        table = self.qualify("--table")
        self.assertEqual((table["sso"], table["soak"]), ("passed", "stale"))

    def test_another_checkout_continues_from_the_record(self) -> None:
        self.qualify("sso")
        self.qualify("faults", "thrasher", SECOND="<failure/>")
        self.qualify("--record")
        self.commit()
        shutil.rmtree(self.root / ".qualify")
        table = self.qualify("sso", "faults", "thrasher")
        self.assertEqual((table["sso"], table["faults"], table["thrasher"], self.calls), ("passed", "passed", "FAILED", ["build", "SecondIT"]))
        self.qualify("sso", "--again")
        self.assertEqual(self.calls, ["FirstIT", "SecondIT"])
        shutil.rmtree(self.root / ".qualify")
        (self.root / "Product.java").write_text("class Product {}")
        self.commit()
        self.assertEqual(self.qualify("--table")["sso"], "stale")

    def test_the_newer_of_a_local_and_a_recorded_result_counts(self) -> None:
        self.qualify("sso")
        older = (self.root / ".qualify/sso.json").read_text()
        self.qualify("sso", "--again", SECOND="<failure/>")
        self.qualify("--record")
        self.commit()
        (self.root / ".qualify/sso.json").write_text(older)
        self.assertEqual(self.qualify("--table")["sso"], "FAILED")

    def test_edits_beside_a_run_cost_no_other_result(self) -> None:
        self.qualify("--record")
        self.commit()
        self.assertEqual(self.qualify("sso", BETWEEN=".ci/qualify --record")["sso"], "passed")
        self.commit()
        self.qualify("programs", "sso", BETWEEN="echo >>pom.xml")
        subprocess.run(["git", "checkout", "-q", "pom.xml"], cwd=self.root, check=True)
        table = self.qualify("--table")
        self.assertEqual((table["programs"], table["sso"]), ("stale", "passed"))

    def test_new_seeds_hide_neither_a_crash_nor_a_failure_before_an_interruption(self) -> None:
        for fault in ["echo The forked VM terminated; exit", "echo 'seed 7, 9 s, FAILED'; kill $PPID; exit 1"]:
            with self.subTest(fault):
                self.qualify("thrasher", "--again", BEFORE=fault)
                self.assertNotEqual(self.qualify("thrasher")["thrasher"], "passed")

    def test_an_interrupted_profile_resumes_after_its_last_class(self) -> None:
        self.assertEqual(self.qualify("faults", BETWEEN="kill $PPID; exit 1")["faults"], "unfinished")
        self.assertEqual((self.qualify("faults")["faults"], self.calls), ("passed", ["SecondIT"]))

    def test_a_hangup_interrupts_and_what_was_to_be_repeated_stays_due(self) -> None:
        self.addCleanup(signal.signal, signal.SIGHUP, signal.signal(signal.SIGHUP, signal.SIG_DFL))
        self.qualify("sso", "programs")
        table = self.qualify("sso", "programs", "--again", BETWEEN="kill -HUP $PPID; exit 1")
        self.assertEqual((table["sso"], table["programs"]), ("unfinished", "not"))

    def test_every_tagged_class_must_run_and_an_ordered_one_runs_whole(self) -> None:
        sources = self.root / "module/src/test/java"
        sources.mkdir(parents=True)
        (sources / "LoginIT.java").write_text('@Tag("sso") class LoginIT {}')
        (sources / "StoryIT.java").write_text('@TestMethodOrder class StoryIT {\n    @Tag("faults") void last() {} }')
        self.commit()
        table = self.qualify("sso", "faults", "faults-ordered", BEFORE='echo "$*" >>calls')
        self.assertEqual([table[step] for step in ("sso", "faults", "faults-ordered")], ["INCOMPLETE", "passed", "INCOMPLETE"])
        self.assertLessEqual({"-Dit.test=*IT,!StoryIT", "-Dit.test=StoryIT"}, set(self.calls))

    def test_the_profile_faults_may_not_defer_a_test(self) -> None:
        self.assertEqual(self.qualify("faults", SECOND="<skipped message='isTriedWhole is false'/>")["faults"], "INCOMPLETE")

    def test_a_case_without_a_package_counts_for_its_report(self) -> None:
        self.assertEqual(self.qualify("verify", BETWEEN="""report RulesTest '<testcase classname="RulesTest" name="A"/>'""")["verify"], "passed")

    def test_a_step_passes_only_if_its_tests_ran(self) -> None:
        for name, value, verdict in [("SECOND", "<skipped message='isTriedWhole is false'/>", "passed"),
                                     ("BEFORE", "exit", "INCOMPLETE"),
                                     ("SECOND", "<skipped>not run: mounts need root</skipped>", "INCOMPLETE"),
                                     ("BETWEEN", "report AbortedIT", "INCOMPLETE"),
                                     ("BETWEEN", "echo BUILD FAILURE", "FAILED"),
                                     ("BETWEEN", "echo There are test failures", "FAILED"),
                                     ("BETWEEN", "echo >>pom.xml", "stale")]:
            with self.subTest(value):
                self.assertEqual(self.qualify("sso", "--again", **{name: value})["sso"], verdict)
        self.assertEqual((self.qualify("sso"), self.code), ({}, 2))


if __name__ == "__main__":
    unittest.main()
