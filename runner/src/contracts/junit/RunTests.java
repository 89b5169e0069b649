package lectern;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.lang.reflect.AnnotatedElement;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.runners.Suite;

/**
 * Runs the test methods that standard input lists, such as `shapes.SquareTest::area`, each with a time limit.
 *
 * <p>The argument is the report's path. Each of its lines is JSON: the tests that are `running`, the result of one case of
 * a `test`, or why the run was `stopped`. See https://docs.junit.org/current/user-guide/#launcher-api.
 */
public final class RunTests implements TestExecutionListener {
    private static final long CPU_SECONDS = 10;
    /** The limit for what happens between tests, such as starting an application. */
    private static final long SETUP_SECONDS = 30;
    /** A test that waits gets more time, so that a busy machine fails no correct work. */
    private static final long WALL_FACTOR = 3;

    private final Thread testThread = Thread.currentThread();
    private final Set<String> reported = new HashSet<>();
    private final Set<String> wanted;
    private final PrintStream report;
    private TestPlan plan;
    private long seconds;
    private long cpuStart;
    private long wallStart;

    private RunTests(String path) throws IOException {
        wanted = new String(System.in.readAllBytes(), UTF_8).lines().collect(Collectors.toSet());
        report = new PrintStream(new FileOutputStream(path), true, UTF_8);
    }

    public static void main(String[] arguments) throws IOException {
        RunTests run = new RunTests(arguments[0]);
        run.start(List.of(), SETUP_SECONDS);
        new Thread(run::watch).start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> run.stop("The program called System.exit.")));

        try {
            LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                    .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(Path.of("/tmp/classes"))))
                    .filters(EngineFilter.includeEngines("junit-jupiter", "junit-vintage"))
                    .filters((PostDiscoveryFilter) test -> FilterResult.includedIf(run.isWanted(test)))
                    .configurationParameter("junit.jupiter.execution.parallel.enabled", "false")
                    .build(), run);
        } catch (Throwable error) {
            run.report.println("{\"stopped\":" + Json.quote(describe(error)) + "}");
        } finally {
            // Threads that the student's code left behind must not keep the run alive.
            Runtime.getRuntime().halt(0);
        }
    }

    private boolean isWanted(TestDescriptor test) {
        // A suite would run its classes a second time.
        for (TestDescriptor ancestor : test.getAncestors()) {
            TestSource source = ancestor.getSource().orElse(null);
            if (source instanceof ClassSource
                    && ((ClassSource) source).getJavaClass().isAnnotationPresent(Suite.SuiteClasses.class)) {
                return false;
            }
        }
        return method(test.getSource()).map(source -> wanted.contains(id(source))).orElse(true);
    }

    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        plan = started;
    }

    @Override
    public void executionStarted(TestIdentifier node) {
        start(affected(node), owner(node).map(RunTests::timeLimit).orElse(SETUP_SECONDS));
    }

    @Override
    public void executionSkipped(TestIdentifier node, String reason) {
        record(node, false, "Skipped: " + reason);
    }

    @Override
    public void executionFinished(TestIdentifier node, TestExecutionResult result) {
        boolean passed = result.getStatus() == TestExecutionResult.Status.SUCCESSFUL;
        if (!passed || (node.isTest() && owner(node).isPresent())) {
            record(node, passed, result.getThrowable().map(RunTests::describe).orElse(""));
        }
        start(plan.getParent(node).map(this::affected).orElse(List.of()), SETUP_SECONDS);
    }

    private void record(TestIdentifier node, boolean passed, String problem) {
        String title = node.getDisplayName();
        for (String test : affected(node)) {
            boolean addsNothing = passed || !node.isTest() || test.endsWith("::" + title.replaceFirst("\\(.*", ""));
            String output = Json.quote(addsNothing ? problem : title + "\n" + problem);
            report.println("{\"test\":" + Json.quote(test) + ",\"passed\":" + passed + ",\"output\":" + output + "}");
            reported.add(test);
        }
    }

    /** Returns the test methods that fail if this node does. For a class, those are the ones without a result. */
    private List<String> affected(TestIdentifier node) {
        Optional<MethodSource> owner = owner(node);
        if (owner.isPresent()) {
            return List.of(id(owner.get()));
        }

        Stream<String> tests = plan.getDescendants(node).stream().flatMap(it -> owner(it).stream()).map(RunTests::id);
        TestSource source = node.getSource().orElse(null);
        if (source instanceof ClassSource) {
            // JUnit 4 lists no methods for a class that it can't set up.
            String prefix = ((ClassSource) source).getClassName() + "::";
            tests = Stream.concat(tests, wanted.stream().filter(test -> test.startsWith(prefix)));
        }
        return tests.distinct().filter(test -> !reported.contains(test)).collect(Collectors.toList());
    }

    /** Returns the test method that a node is, or is a case of. */
    private Optional<MethodSource> owner(TestIdentifier node) {
        return plan.getParent(node).flatMap(this::owner).or(() -> method(node.getSource()));
    }

    private static Optional<MethodSource> method(Optional<TestSource> source) {
        return source.filter(MethodSource.class::isInstance).map(MethodSource.class::cast);
    }

    private static String id(MethodSource source) {
        return source.getClassName() + "::" + source.getMethodName();
    }

    /** Returns the usual limit, or the test's own timeout if that is longer. */
    private static long timeLimit(MethodSource source) {
        org.junit.Test junit4 = source.getJavaMethod().getAnnotation(org.junit.Test.class);
        long own = Stream.<AnnotatedElement>of(source.getJavaMethod(), source.getJavaClass())
                .map(element -> element.getAnnotation(Timeout.class))
                .filter(Objects::nonNull)
                .map(timeout -> timeout.unit().toSeconds(timeout.value()))
                .findFirst()
                .orElse(junit4 == null ? 0 : junit4.timeout() / 1000);
        return Math.max(CPU_SECONDS, own);
    }

    private synchronized void start(List<String> tests, long limit) {
        report.println(tests.stream().map(Json::quote).collect(Collectors.joining(",", "{\"running\":[", "]}")));
        seconds = limit;
        cpuStart = cpuTime();
        wallStart = System.nanoTime();
    }

    private long cpuTime() {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(testThread.getId());
    }

    private void watch() {
        while (true) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            synchronized (this) {
                if (cpuTime() - cpuStart > TimeUnit.SECONDS.toNanos(seconds)) {
                    stop("Stopped after " + seconds + " s of processor time.");
                } else if (System.nanoTime() - wallStart > TimeUnit.SECONDS.toNanos(seconds * WALL_FACTOR)) {
                    stop("Stopped after " + seconds * WALL_FACTOR + " s.");
                }
            }
        }
    }

    /** Reports where the test is, and ends the process. Java can't stop a single thread. */
    private void stop(String reason) {
        String frames = Stream.of(testThread.getStackTrace()).map(it -> "\n\tat " + it).collect(Collectors.joining());
        report.println("{\"stopped\":" + Json.quote(reason + frames) + "}");
        Runtime.getRuntime().halt(1);
    }

    private static String describe(Throwable error) {
        StringWriter trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        // A stack overflow has a thousand frames.
        return trace.toString().lines().limit(150).collect(Collectors.joining("\n"));
    }
}
