- name: Manual
  href: ../docs/
- name: API reference
  href: ../artifacts/api/
- name: Changelog
  href: ../CHANGELOG.md
