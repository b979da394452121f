trace_data_files += files(
  'appends.c',
  'breaches.c',
  'calls.c',
  'campaigns.c',
  'commits.c',
  'last_step.c',
  'logs.c',
  'replication.c',
  'review.c',
  'terms.c',
  'timers.c',
  'votes.c',
)
