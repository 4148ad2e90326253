# Publishes the lab's page to GitHub Pages, on request. Documentation/site.md says how to set up a fork.
name: site
on:
  workflow_dispatch:
    inputs:
      courses:
        description: The courses, such as "figure2 store"; empty for all
        type: string
permissions:
  contents: read
concurrency:
  group: site
jobs:
  build:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 30
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # The folder belongs to the runner's user, and the container runs as root.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: ./build.sh --deps lab site
      - run: make -j"$(nproc)" site OUT=build/pages
        env:
          COURSES: ${{ inputs.courses }}
      - uses: actions/upload-pages-artifact@v3
        with:
          path: build/pages
  deploy:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v4
