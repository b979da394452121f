# The search through every message order.
orders_dep = declare_dependency()
