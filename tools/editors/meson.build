# Support for Vim and VS Code.  The program itself generates the two syntax definitions.
vim_dir = 'share/wavetank/editors/vim'
vscode_dir = 'share/wavetank/editors/vscode'
install_data('ftdetect.vim', 'ftplugin.vim', install_dir: vim_dir,
  rename: ['ftdetect/wavetank.vim', 'ftplugin/wavetank.vim'])
install_data('extension.js', 'language-configuration.json', install_dir: vscode_dir)
configure_file(input: 'vscode-package.json', output: 'package.json', install_dir: vscode_dir,
  configuration: {'version': meson.project_version()})
if meson.can_run_host_binaries()
  foreach option, place : {'vim': [vim_dir / 'syntax', 'wavetank.vim'],
      'textmate': [vscode_dir, 'wavetank.tmLanguage.json']}
    custom_target(option, command: [wavetank, 'help', '--' + option], capture: true,
      output: place[1], install: true, install_dir: place[0])
  endforeach
endif
