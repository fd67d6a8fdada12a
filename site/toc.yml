- name: Manual
  href: ../docs/
- name: API reference
  href: ../artifacts/api/
- name: Internals
  href: ../docs/internals/
- name: Changelog
  href: ../CHANGELOG.md
