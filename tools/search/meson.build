# The parts of `wavetank fuzz` and `wavetank shrink`.
tools_files += files(
  '../cmd_fuzz.c',
  '../cmd_shrink.c',
  'campaign.c',
  'campaign_inputs.c',
  'campaign_report.c',
  'findings.c',
  'search_worker.c',
  'shard_record.c',
)
