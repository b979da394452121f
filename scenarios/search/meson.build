# The search for failures: random runs, every message order, shrinking.
subdir('orders')
search_dep = declare_dependency()
