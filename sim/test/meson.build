if check.found()
  plain = {'dependencies': [sim_dep, check]}
  # A few requests share their texts, so that those go soon.
  freed_texts = {'sources': files('../node/records.c'), 'c_args': ['-DSIM_REQUEST_CHUNK=8'],
    'include_directories': root, 'link_with': sim_files_lib, 'dependencies': check}
  foreach t : run_command(find_tests, '*.c', check: true).stdout().split()
    test('sim ' + t.replace('_', ' '),
      executable('sim-test-' + t.replace('_', '-'), t + '.c', override_options: test_options,
        kwargs: t == 'freed_texts' ? freed_texts : plain),
      protocol: 'tap', env: tap, suite: 'sim')
  endforeach
endif
