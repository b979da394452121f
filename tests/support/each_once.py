"""Parameters that try each value once, where their product would cost too much."""


def each_once(*lists, also=()):
    """As many tuples as the longest list has values.  The shorter lists start again.

    `also` has further tuples.  Say in a comment how each of them once failed."""
    lists = [list(values) for values in lists]
    count = max(map(len, lists))
    tuples = [tuple(values[i % len(values)] for values in lists) for i in range(count)]
    return tuples + [more for more in also if more not in tuples]
