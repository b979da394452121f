# The search for failures: random runs, every message order, shrinking.
subdir('orders')
search_lib = static_library('search', 'activity.c', 'blockers.c', 'caller_tactics.c', 'cause_text.c', 'circling.c',
  'crash_cause.c', 'failure_words.c', 'outline.c', 'story.c',
  'fairness.c', 'flat_text.c', 'generator.c', 'guilty_step.c', 'move_text.c',
  'moves.c', 'probe_matcher.c', 'random_run.c', 'reason.c', 'shrinker.c', 'situations.c', 'tactics.c',
  'error_tactics.c',
  'goals.c', 'majority.c', 'missing_step.c', 'own_timers.c', 'probes.c', 'race_tactics.c',
  'line_facts.c', 'shrink_cuts.c', 'shrink_haste.c',
  'shrink_trials.c', 'snapshot_tactics.c', 'text_cost.c', 'verdict.c',
  include_directories: root, link_with: [scenario_lib, run_lib], override_options: fast_options)
search_dep = declare_dependency(link_with: search_lib, include_directories: root,
  dependencies: trace_dep)

if check.found()
  test('random search', executable('test_random_search', 'test/test_random_search.c',
    dependencies: [search_dep, check],
    override_options: test_options), protocol: 'tap', env: tap, suite: 'search')
  foreach t : ['blockers', 'callers', 'depositions', 'fairness', 'shrinker', 'stopped_servers', 'variety'] + (planted_bugs ? ['goals', 'shrink_cost', 'verdicts', 'spellings'] : [])
    test('search ' + t, executable('test_' + t, 'test/test_' + t + '.c',
      dependencies: [search_dep, check],
      override_options: test_options), protocol: 'tap', env: tap, suite: 'search')
  endforeach
endif
