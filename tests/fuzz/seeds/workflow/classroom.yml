jobs:
  grade:
    strategy: {matrix: {level: [2]}}
    steps:
      - {run: "make LEVEL=${{ matrix.level }}", if: always(), timeout-minutes: 1}
      - id: sum
        uses: classroom-resources/autograding-io-grader@v1
        with: {command: ./sum, input: 1 2, expected-output: 3, comparison-method: exact, max-score: 5}
      - uses: classroom-resources/autograding-grading-reporter@v1
        env: {SUM_RESULTS: "${{ steps.sum.outputs.result }}"}
        with: {runners: sum}
