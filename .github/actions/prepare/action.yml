name: prepare
description: Turns the job's Debian container into the machine that the tests expect
runs:
  using: composite
  steps:
    # The runner shares its own engine, which can't mount the container's files. The tests start another.
    - shell: bash
      run: |
        git config --global --add safe.directory '*'
        if mountpoint -q /var/run/docker.sock; then umount /var/run/docker.sock && rm /var/run/docker.sock; fi
    # For the programs that Debian lacks.
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
