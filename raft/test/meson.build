if check.found()
  foreach t : run_command(find_tests, '*.c', check: true).stdout().split()
    if t != 'bugs' or planted_bugs
      test('raft ' + t.replace('_', ' '),
        executable('raft-test-' + t.replace('_', '-'), t + '.c', dependencies: [raft_dep, check],
          override_options: test_options),
        protocol: 'tap', env: tap, suite: 'raft')
    endif
  endforeach
endif
