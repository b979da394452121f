# The search through every message order.
orders_lib = static_library('orders', 'every_order.c', 'transcript.c', 'walk.c',
  include_directories: root, link_with: [scenario_lib, run_lib])
orders_dep = declare_dependency(link_with: orders_lib, include_directories: root)

if check.found()
  test('every order against brute force',
    executable('orders-test-brute-force', 'test/brute_force.c', dependencies: [orders_dep, check],
      override_options: test_options),
    protocol: 'tap', env: tap, suite: 'search')
endif
