"""Some libraries refuse a write while their leader has no lease. Its client then tries again."""

from python_engines import edited_engine


def test_it_may_be_retried_and_the_report_blames_no_option(t):
    start = 'cluster 3\nelect n1\npropose n1 "add 9" as w\n'
    run = ("run", "--engine", edited_engine("lacks_lease"))
    t.wavetank(*run, t.scenario("a.scenario", start + "expect w retry\n")).expect(0)
    t.wavetank(*run, t.scenario("b.scenario", start + "settle\nexpect w ok\n")).expect(
        1, out="returned 'no_lease'", not_out="lease_reads"
    )
