trace_data_files += files(
  'chrome.c',
  'csv.c',
  'markup.c',
  'mermaid.c',
  'metadata.c',
  'page.c',
  'plantuml.c',
  'shiviz.c',
  'statements.c',
  'summary_text.c',
)
