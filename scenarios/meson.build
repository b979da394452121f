# The scenario language.  The catalogue beside it is data, not code.
scenario_files = files(
  'lang/arguments.c',
  'lang/blocks.c',
  'lang/commands/administration.c',
  'lang/commands/clients.c',
  'lang/commands/commands.c',
  'lang/commands/converge.c',
  'lang/commands/describe.c',
  'lang/commands/expectations.c',
  'lang/commands/let.c',
  'lang/commands/link.c',
  'lang/commands/links_and_nodes.c',
  'lang/commands/messages.c',
  'lang/commands/options.c',
  'lang/commands/preset.c',
  'lang/commands/repeat.c',
  'lang/commands/setup.c',
  'lang/commands/show_state.c',
  'lang/commands/time.c',
  'lang/commands/timers.c',
  'lang/commands/with.c',
  'lang/condition_query.c',
  'lang/conditions/cluster.c',
  'lang/conditions/conditions.c',
  'lang/conditions/event_values.c',
  'lang/conditions/history.c',
  'lang/conditions/nodes.c',
  'lang/conditions/replication.c',
  'lang/conditions/requests.c',
  'lang/diagnostics.c',
  'lang/help.c',
  'lang/interpreter.c',
  'lang/let_names.c',
  'lang/lexer.c',
  'lang/match.c',
  'lang/names.c',
  'lang/overrides.c',
  'lang/parser.c',
  'lang/rows.c',
  'lang/scenario.c',
  'lang/selectors.c',
  'lang/simulated_source.c',
  'lang/stepper.c',
  'lang/synonyms.c',
)
scenario_lib = static_library('scenario', scenario_files, include_directories: root,
  link_with: sim_lib)
scenario_dep = declare_dependency(link_with: scenario_lib, include_directories: root)

if check.found()
  foreach t : run_command(find_tests, 'lang/test/*.c', check: true).stdout().split()
    test('language ' + t,
      executable('scenario-test-' + t, 'lang/test' / t + '.c',
        dependencies: [scenario_dep, sim_dep, check]),
      protocol: 'tap', env: tap, suite: 'scenarios')
  endforeach
endif
