# The examples of the documentation are built and run, so that they stay true.
docs_programs = [] # what the Python tests need
if check.found()
  partitioned_leader = executable('partitioned_leader', 'examples/partitioned_leader.c',
    dependencies: [c_tests_dep, check])
  # It has no tags, and fails if no case runs, so the setup `slow` must not select by tags here.
  test('example partitioned_leader', find_program('env'), protocol: 'tap', env: tap,
    args: ['-u', 'CK_INCLUDE_TAGS', partitioned_leader], suite: 'docs')
  docs_programs += partitioned_leader
endif

# The core alone, as docs/reference/core.md builds it.
test('example three_servers', executable('three_servers', 'examples/three_servers.c',
  dependencies: raft_dep), suite: 'docs')

# The bank in processes of its own, killed and started again under load; its recording.
if not meson.is_cross_build()
  bank_server = executable('bank-server', 'examples/bank/server.c', 'examples/bank/bank.c',
    'examples/bank/datagram.c', 'examples/bank/journal.c', 'examples/bank/recording.c',
    dependencies: raft_dep)
  bank_client = executable('bank-client', 'examples/bank/client.c')
  docs_programs += [bank_server, bank_client]
endif

# The manual page and what bash completes, as the program's own tables have them.
if meson.can_run_host_binaries()
  foreach option, place : {'man': [get_option('mandir') / 'man1', 'wavetank.1'],
      'completion': [get_option('datadir') / 'bash-completion/completions', 'wavetank']}
    custom_target(option, command: [wavetank, 'help', '--' + option], capture: true,
      output: place[1], install: true, install_dir: place[0])
  endforeach
endif
