# What was written against a released state still works.
if planted_bugs and not fuzz and not meson.is_cross_build()
  compat_compiler = cc.cmd_array() + get_option('c_link_args')
  if get_option('b_sanitize') != 'none'
    compat_compiler += '-fsanitize=' + get_option('b_sanitize')
  endif
  if get_option('b_coverage')
    compat_compiler += '--coverage'
  endif
  test('compatibility', python, args: files('released.py'), protocol: 'tap', depends: wavetank,
    env: {'ROOT': meson.project_source_root(), 'WAVETANK': wavetank.full_path(),
      'COMPILER': ' '.join(compat_compiler), 'PYTHONDONTWRITEBYTECODE': '1',
      'PYTHONPATH': meson.project_source_root() / 'tests/cli'},
    priority: 10, suite: ['tree', 'once'])
endif
