"""Plug-ins: --engine ./mine.so, and the starting point in C."""
import re
import shlex

import pytest
from harness import PROGRAM, ROUGH, check
from c_templates import build_plugin, needs_compiler, shell


@pytest.mark.slow
def test_from_nothing_to_a_picture_of_an_election(t):
    """What `new` tells to type."""
    needs_compiler()
    typed = re.findall(r"^    (.*)$", t.wavetank("new", "--engine", "c", "mine").expect(0).out, re.M)
    out = shell(t, ".", f"set -e; wavetank() {{ {shlex.quote(PROGRAM)} \"$@\"; }}\n" + "\n".join(typed))
    check("1 passed, 0 failed" in out, out)
    check("n1 is elected" in t.read("mine/out/svg/first_1.svg"), "the election has no picture")


def test_a_starting_point_has_a_name_and_overwrites_nothing(t):
    t.wavetank("new", "--engine", "c", "deep/mine").expect(0, out="wrote deep/mine")
    check("my_raft" not in t.read("deep/mine/mine.c"), "it has its name everywhere")
    t.wavetank("new", "--engine", "c", "deep/mine").expect(2, err="exists and is not overwritten")
    t.wavetank("new", "--engine", "c", "My-Raft").expect(2, err="'My-Raft' is no name")
    t.wavetank("new", "--engine", "cobol", "x").expect(2, err=["in 'cobol'", "c, go, goroutines, java, python, rust"])


@pytest.mark.slow
def test_a_plug_in_lives_through_rough_weather(t):
    t.scenario("rough.scenario", ROUGH)
    plug_in = build_plugin(t, "mine")
    for seed in range(1, 6):
        t.wavetank("run", "--no-trace", "--seed", str(seed), "--engine", plug_in,
                   "rough.scenario").expect(0, out="1 passed")


OPTIONAL_CALLS = """
static uint64_t match(const void *self, sim_id id)
{
    return ((const server *)self)->raft->match[id];
}
static void more(void *self, sim_us now, const sim_message *m)
{
    receive(self, now, m);
    sim_outbox_ignored(&((server *)self)->out, "more");
}
static void forget_term(void *self, sim_us now)
{
    server *s = self;
    sim_outbox_begin(&s->out);
    s->raft->term = 0;
    end(s);
}
const sim_engine wavetank_engine = {
    .match = match, .receive_more = more, .shutdown = forget_term, .synchronous_writes = true,
"""


@pytest.mark.slow
def test_optional_calls_reach_the_server_of_a_plug_in(t):
    plug_in = build_plugin(t, "mine", "const sim_engine wavetank_engine = {", OPTIONAL_CALLS)
    t.scenario("all/disk.scenario", "cluster 3\nhold disk n1\n")
    t.scenario("all/calls.scenario", """cluster 3
elect n1
expect n1 sees n2 match 1
heartbeat n1
heartbeat n1
busy n2
expect event deliver ignored more 1 times
shutdown n2
expect violation "monotonic term"
""")
    t.wavetank("run", "--engine", plug_in, "all").expect(0, out=["1 passed", "1 not applicable"])


@pytest.mark.slow
def test_a_trace_names_its_engine_and_replay_asks_for_it(t):
    t.scenario("x.scenario", "cluster 3\nelect n1\n")
    plug_in = build_plugin(t, "mine")
    t.wavetank("run", "--engine", plug_in, "x.scenario").expect(0)
    trace = "out/json/x.trace.jsonl"
    check('"engine":"mine 0.1"' in t.lines(trace)[0], t.lines(trace)[0][:300])
    t.wavetank("replay", trace).expect(2, err=["made with the engine 'mine' 0.1", "--engine"])
    t.wavetank("replay", "--at", "5", trace).expect(0, out="n1")
    t.wavetank("replay", "--engine", plug_in, trace).expect(0, out="the same again")
    t.wavetank("check", trace).expect(0)
    t.write("old.jsonl", t.read(trace).replace("mine 0.1", "mine 0.0", 1))
    t.wavetank("replay", "--engine", plug_in, "old.jsonl").expect(
        1, err="made with version 0.0 of the engine 'mine', this is 0.1")


@pytest.mark.slow
def test_a_scenario_names_an_engine_that_was_given(t):
    t.scenario("x.scenario", "cluster 3\nengine mine\nelect n1\n")
    plug_in = build_plugin(t, "mine")
    t.wavetank("run", "x.scenario").expect(2, err=["there is no engine 'mine'", "native"])
    both = "run", "--engine", plug_in, "--engine", "native", "x.scenario"
    t.wavetank(*both).expect(2, err="no scenario would run on --engine native")
    t.wavetank(*both, t.scenario("any.scenario", "cluster 3\n")).expect(0)
    t.wavetank("run", "--engine", plug_in, "--engine", plug_in, "x.scenario").expect(
        2, err="is given twice")


@pytest.mark.slow
@pytest.mark.long
def test_what_is_no_plug_in_is_told(t):
    def refuse(plug_in, *texts):
        t.wavetank("check", "--engine", plug_in, ".").expect(2, err=list(texts))
    refuse("./mine.so", "mine.so", "No such file")
    t.write("text.so", "this is no library")
    refuse("text.so", "text.so")
    refuse(build_plugin(t, "no_engine", "sim_engine wavetank_engine", "sim_engine engine"),
           "is no plug-in: it exports no wavetank_engine")
    refuse(build_plugin(t, "no_version", "wavetank_engine_version", "version"),
           "exports no wavetank_engine_version")
    refuse(build_plugin(t, "old", "= SIM_ENGINE_VERSION", "= 0"), "another version of Wavetank",
           "rebuild it")
    refuse(build_plugin(t, "no_timer", "    .timer = timer,\n"), "its engine has no 'timer'")
    refuse(build_plugin(t, "no_types", "sizeof types / sizeof *types", "0"), "its engine has no 'types'")
    refuse(build_plugin(t, "misnamed", '"match"', '"id"'),
           "a value of AppendEntriesReply cannot be called 'id': that name has a meaning of its own")
    refuse(build_plugin(t, "open_end", "roles[s->raft->role]",
                 "({ sim_role nobody_has_this(void); nobody_has_this(); })"),
           "undefined symbol: nobody_has_this")


@pytest.mark.slow
def test_a_plug_in_that_breaks_ends_its_own_scenario(t):
    t.scenario("a.scenario", "cluster 3\nelect n1\npropose n1 \"add 1\"\nsettle\n")
    t.scenario("b.scenario", "cluster 3\nelect n1\nexpect n1 leader\n")
    begin = "uint64_t raft_propose(raft *r, const void *data, size_t bytes)\n{\n"
    for name, trouble, told in (
            ("asserts", "__assert_fail(\"all is well\", __FILE__, __LINE__, __func__);",
             ["the engine 'asserts' died in propose(): Aborted (node n1)", "Assertion `all is well' failed",
              "What next"]),
            ("ends", "exit(3);", ["the engine's process ended with code 3"]),
            ("hangs", "for (;;) pause();",
             ["the engine 'hangs' did not return from propose() within 1 s"])):
        plug_in = build_plugin(t, name, begin, "#include <assert.h>\n#include <stdio.h>\n"
                        "#include <unistd.h>\n" + begin +
                        f'    fputs("its last words\\n", stderr);\n    {trouble}\n')
        r = t.wavetank("run", "-j1", "--engine-timeout", "1", "--engine", plug_in, "a.scenario",
                       "b.scenario")
        words = "The engine printed\n" if name == "ends" else 'to n1: add 1\n      | '
        r.expect(1, out=["1 passed, 1 failed", words + "its last words\n"] + told)


@pytest.mark.slow
@pytest.mark.long
def test_what_a_plug_in_leaves_wrongly_is_told(t):
    begin = "    sim_outbox_begin(&s->out);\n    raft_receive("
    for name, was, becomes, told in (
            ("again", begin, "    raft_receive(",
             "sends what it has sent before, in receive() of n1: does that call sim_outbox_begin()?"),
            ("typeless", "(uint8_t)m->type", "(uint8_t)(m->type + 9)",
             "sends a message of type 9 in timer() of n1, and its table has 5 types"),
            ("lost", "(sim_id)m->to", "(sim_id)99",
             "sends a RequestVote to node 99 in timer() of n1: there are 1 to 3"),
            ("small", "sizeof *out + m->n * sizeof(sim_entry)", "sizeof *out - 1",
             "sends a RequestVote of ")):
        t.wavetank("check", "--engine", build_plugin(t, name, was, becomes)).expect(
            1, out=f"the engine '{name}' {told}")


@pytest.mark.slow
def test_an_impossible_timer_is_the_plug_ins_mistake(t):
    for name, was, becomes, told in (
            ("turned", "s->config.election_min,", "s->config.election_max + 1,",
             "asks for a timer of at least 300001 and at most 300000 us in start() of n1"),
            ("third", "&s->out, SIM_TIMER_ELECTION,", "&s->out, (sim_timer)7,",
             "names the timer 7 in start() of n1")):
        t.wavetank("check", "--engine", build_plugin(t, name, was, becomes)).expect(
            1, out=f"the engine '{name}' {told}")


@pytest.mark.slow
def test_what_a_plug_in_prints_comes_out(t):
    t.scenario("a.scenario", "cluster 3\nelect n1\n")
    plug_in = build_plugin(t, "talks", "static void save(raft *r, uint64_t term, int vote)\n{\n",
                    "#include <stdio.h>\nstatic void save(raft *r, uint64_t term, int vote)\n{\n"
                    '    printf("%d votes\\n", r->id);\n')
    t.wavetank("run", "--tap", "--engine", plug_in, "a.scenario").expect(0, out="\n# 1 votes\n")
    t.wavetank("run", "--engine", plug_in, "a.scenario").expect(0, err="1 votes\n2 votes\n")
