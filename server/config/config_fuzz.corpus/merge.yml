x: &a {cert-file: a, <<: *a}
peer-transport-security:
  <<: [*a, {key-file: b}]
