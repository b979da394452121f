feature_sources = ['audit.c', 'matrix.c', 'registry.c', 'tree.c']
feature_lib = static_library('feature', feature_sources,
  include_directories: root, link_with: sim_lib)
feature_dep = declare_dependency(link_with: feature_lib, dependencies: sim_dep,
  include_directories: root)

if check.found()
  feature_env = tap + ['FEATURES_DIR=' + meson.current_source_dir()]
  foreach t : run_command(find_tests, 'test/*.c', check: true).stdout().split()
    t = t.replace('test_', '')
    test('features ' + t,
      executable('test-features-' + t, 'test/test_' + t + '.c',
        dependencies: [feature_dep, check], override_options: test_options),
      protocol: 'tap', env: feature_env, suite: 'features')
  endforeach
endif
