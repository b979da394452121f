# What the program is made of; the executable itself is made in the top folder, so that it
# stands at build/wavetank.
tools_files = files(
  'bugs.c',
  'check_engine.c',
  'cmd.c',
  'cmd_check.c',
  'cmd_docs.c',
  'cmd_explain.c',
  'cmd_features.c',
  'cmd_help.c',
  'cmd_merge.c',
  'cmd_new.c',
  'cmd_page.c',
  'cmd_render.c',
  'cmd_replay.c',
  'cmd_run.c',
  'cmd_version.c',
  'load.c',
  'load_features.c',
  'main.c',
  'options.c',
  'outside.c',
  'pages/page.c',
  'pages/page_map.c',
  'pages/place.c',
  'pages/rst.c',
  'pages/shared.c',
  'replay/compare.c',
  'replay/debugger.c',
  'replay/debugger_view.c',
  'usage.c',
  'web/page.c',
)
subdir('io')
subdir('run')
subdir('search')
subdir('web')
