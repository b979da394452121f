"""`run` uses the process that has greeted again, which saves one start of a program."""

import pytest

# It notes each call under the number of its process.  $FAULT runs before each `start`.
ENGINE = """#!/bin/sh
echo >>starts
number=1
until mkdir process$number 2>/dev/null; do number=$((number + 1)); done
while read -r line; do
    echo "$line" >>calls$number
    case $line in
    *'"hello"'*) echo '{"protocol":1,"cannot":[],"name":"idle","version":"1","messages":{}}'
        eval "$GREETED" ;;
    *'"start"'*) eval "$FAULT"; echo '{}' ;;
    *) echo '{}' ;;
    esac
done
echo end >>calls$number
"""


def run(t, *names, **variables):
    files = [t.write(f"{name}.scenario", "cluster 1\nadvance 1ms\n") for name in names]
    return t.wavetank("run", "--engine", f"sh {t.write('idle.sh', ENGINE)}", *files, env=variables)


@pytest.mark.parametrize("names", ["a", "abc"])
def test_a_passing_run_starts_the_program_twice(t, names):
    run(t, *names).expect(0)
    assert len(t.read("starts")) == 2 * len(names)
    calls = {t.read(f"calls{number + 1}") for number in range(2 * len(names))}
    assert len(calls) == 1 and calls.pop().endswith("end\n")


@pytest.mark.parametrize("number", [1, 2])
def test_a_crash_in_only_one_of_the_two_processes_fails(t, number):
    result = run(t, "a", FAULT=f"[ $number != {number} ] || exit 7")
    result.expect(1, out="not deterministic", not_out="code 0")


def test_the_report_of_a_crash_has_its_exit_code(t):
    run(t, "a", FAULT="exit 7").expect(1, out="ended with code 7", not_out="deterministic")


def test_a_process_that_has_ended_while_it_waited_is_replaced(t):
    run(t, "a", GREETED="[ $number != 1 ] || exit 0").expect(0)
    assert len(t.read("starts")) == 3


def test_in_the_log_each_run_follows_the_greeting_of_its_process(t):
    t.write("a.scenario", "cluster 1\n")
    engine = f"sh {t.write('idle.sh', ENGINE)}"
    t.wavetank("run", "--engine", engine, "--engine-log", "log", "a.scenario").expect(0)
    assert [part.count('"start"') for part in t.read("log").split('"hello"')[-2:]] == [1, 1]
