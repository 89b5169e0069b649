// No package, because Java runs a source file only from a folder with its package's name.

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.transform.OutputKeys;
import javax.xml.transform.Transformer;
import javax.xml.transform.TransformerFactory;
import javax.xml.transform.dom.DOMSource;
import javax.xml.transform.stream.StreamResult;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/**
 * Installs what the project in the working folder needs to run its tests offline: its libraries, a link to a JDK, the
 * compiler's options and the compiled driver. The argument is the folder with the driver's sources.
 *
 * <p>Maven resolves parents, properties and versions. See https://maven.apache.org/pom.html.
 */
public final class Prepare {
    private static final Path HOME = Path.of("/opt/lectern/junit");
    /** The driver needs this version of JUnit. It also runs tests that were written for older ones. */
    private static final String OLDEST_JUNIT = "5.11.4";
    private static final int OLDEST_JDK = 11;
    private static final int OLDEST_RELEASE = 8;
    /** The JDK to look for if the project names no version. */
    private static final int USUAL_JDK = 21;
    private static final String COMPILER = "//project/build//plugin[artifactId='maven-compiler-plugin']/configuration";
    private static final Pattern GRADLE_LIBRARY = Pattern.compile(
            "(?im)^\\s*(?:dependencies\\s*\\{\\s*)?"
                    + "(?:test)?(?:implementation|api|compile|compileOnly|runtimeOnly)[ (]+(?:group: *)?"
                    + "['\"]([\\w.-]+)(?::|['\"], *name: *['\"])([\\w.-]+)(?::|['\"], *version: *['\"])([\\w.-]+)['\"]");

    private final XPath xpath = XPathFactory.newInstance().newXPath();
    /** Elements for the generated pom.xml, by their identity. */
    private final Map<String, String> dependencies = new LinkedHashMap<>();
    private final Map<String, String> managed = new LinkedHashMap<>();
    private final Map<String, String> repositories = new LinkedHashMap<>();
    private String junit = OLDEST_JUNIT;
    private int release;
    private String releaseOption = "-source";
    private boolean usesPreview;

    public static void main(String[] arguments) throws Exception {
        Prepare project = new Prepare();
        Files.createDirectories(HOME);

        if (Files.exists(Path.of("pom.xml"))) {
            project.readPom(Path.of("pom.xml"));
        } else {
            for (Path pom : find("pom\\.xml")) {
                project.readPom(pom);
            }
            for (Path build : find("build\\.gradle(\\.kts)?")) {
                project.readGradle(build);
            }
        }

        project.chooseJdk();
        String libraries = project.fetchLibraries();
        Files.writeString(HOME.resolve("libraries"), libraries);
        run(HOME + "/jdk/bin/javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", libraries, "-d", HOME + "/driver",
                arguments[0] + "/Compile.java", arguments[0] + "/Json.java", arguments[0] + "/RunTests.java");
    }

    private void readPom(Path file) throws Exception {
        maven(file, "maven-help-plugin:3.4.0:effective-pom", "-Doutput=/tmp/effective.xml");
        Node pom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File("/tmp/effective.xml"));

        // The project's own modules are compiled with the submission, and its own jars are copied.
        String isOwn = "scope='system' or (artifactId=//project/artifactId and groupId=//project/groupId)";
        collect(pom, "//project/dependencies/dependency[not(" + isOwn + ")]", dependencies);
        collect(pom, "//project/dependencyManagement/*/dependency[not(starts-with(groupId, 'org.junit.'))]", managed);
        collect(pom, "//project/repositories/repository", repositories);

        String version = setting(pom, "release");
        if (version.isEmpty()) {
            version = setting(pom, "source");
        } else {
            releaseOption = "--release";
        }
        release = Math.max(release, javaVersion(version));
        usesPreview |= xpath.evaluate(COMPILER, pom).contains("--enable-preview");
        usesPreview |= setting(pom, "enablePreview").equals("true");
    }

    private String setting(Node pom, String name) throws Exception {
        String configured = xpath.evaluate(COMPILER + "/" + name, pom).trim();
        return configured.isEmpty() ? xpath.evaluate("//project/properties/maven.compiler." + name, pom) : configured;
    }

    private void collect(Node pom, String query, Map<String, String> elements) throws Exception {
        Transformer writer = TransformerFactory.newInstance().newTransformer();
        writer.setOutputProperty(OutputKeys.OMIT_XML_DECLARATION, "yes");

        NodeList nodes = (NodeList) xpath.evaluate(query, pom, XPathConstants.NODESET);
        for (int index = 0; index < nodes.getLength(); index++) {
            // XPath would read the whole document again for each node that is still a part of it.
            Node node = nodes.item(index).cloneNode(true);
            String group = xpath.evaluate("groupId", node);
            if (group.startsWith("org.junit.")) {
                add(group, xpath.evaluate("artifactId", node), xpath.evaluate("version", node));
                continue;
            }

            StringWriter xml = new StringWriter();
            writer.transform(new DOMSource(node), new StreamResult(xml));
            elements.putIfAbsent(xpath.evaluate("concat(id, groupId, ':', artifactId, classifier)", node), xml.toString());
        }
    }

    /** Reads the libraries that a Gradle build names with their versions. */
    private void readGradle(Path file) throws IOException {
        Matcher library = GRADLE_LIBRARY.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        while (library.find()) {
            add(library.group(1), library.group(2), library.group(3));
        }
    }

    /** Adds a library. All parts of JUnit get one version, because they don't work together otherwise. */
    private void add(String group, String artifact, String version) {
        if (artifact.matches("junit-platform-(console-standalone|surefire-provider)")) {
            return;
        }
        if (group.equals("org.junit.jupiter") && rank(version) > rank(junit)) {
            junit = version;
        }

        String details = group.startsWith("org.junit.") ? "" : tag("version", version);
        dependencies.put(group + ":" + artifact, dependency(group, artifact, details));
    }

    /** Takes the default JDK if it is new enough, and otherwise the oldest one that is. */
    private void chooseJdk() throws IOException {
        TreeMap<Integer, Path> jdks = new TreeMap<>();
        List<File> homes = new ArrayList<>();
        File[] installed = new File("/usr/lib/jvm").listFiles();
        homes.addAll(installed == null ? List.of() : List.of(installed));
        homes.add(new File(System.getProperty("java.home")));
        for (File home : homes) {
            Path facts = home.toPath().resolve("release");
            if (new File(home, "bin/javac").exists() && Files.exists(facts)) {
                jdks.put(javaVersion(Files.readString(facts).replaceFirst("(?s).*JAVA_VERSION=", "")), home.toPath());
            }
        }

        int usual = Math.max(OLDEST_JDK, Runtime.version().feature());
        Integer version = jdks.ceilingKey(Math.max(usual, release == 0 ? USUAL_JDK : release));
        if (version == null && release > usual) {
            fail("pom.xml asks for Java " + release + ", but the runner has only " + jdks.keySet() + ". Install it under "
                    + "/usr/lib/jvm in a setup.sh, or name an --image such as maven:3-eclipse-temurin-" + release + ".");
        }
        version = version == null ? jdks.lastKey() : version;
        Files.createSymbolicLink(HOME.resolve("jdk"), jdks.get(version));

        List<String> options = new ArrayList<>(List.of("-g", "-parameters", "-nowarn"));
        if (usesPreview) {
            options.addAll(List.of("--enable-preview", "--release", version.toString()));
        } else if (release > 0) {
            String level = Integer.toString(Math.max(OLDEST_RELEASE, release));
            options.addAll(List.of(releaseOption, level));
            options.addAll(releaseOption.equals("-source") ? List.of("-target", level) : List.of());
        }
        if (version >= USUAL_JDK) {
            options.add("-proc:full");
        }
        Files.write(HOME.resolve("options"), options);
    }

    /** Downloads the libraries, and returns their class path. */
    private String fetchLibraries() throws Exception {
        add("org.junit.jupiter", "junit-jupiter", "");
        add("org.junit.platform", "junit-platform-launcher", "");
        add("org.junit.vintage", "junit-vintage-engine", "");
        // JUnit 4 goes last, so that the project's Hamcrest comes before the old one that it brings.
        dependencies.remove("junit:junit");
        add("junit", "junit", "4.13.2");
        String imported = tag("version", junit) + tag("type", "pom") + tag("scope", "import");
        managed.put("org.junit:junit-bom", dependency("org.junit", "junit-bom", imported));

        Path pom = Files.createTempDirectory("libraries").resolve("pom.xml");
        Files.writeString(pom, tag("project", tag("modelVersion", "4.0.0")
                + tag("groupId", "lectern") + tag("artifactId", "tests") + tag("version", "1")
                + tag("repositories", String.join("", repositories.values()))
                + tag("dependencyManagement", tag("dependencies", String.join("", managed.values())))
                + tag("dependencies", String.join("", dependencies.values()))));
        maven(pom, "maven-dependency-plugin:3.6.1:build-classpath", "-Dmdep.outputFile=/tmp/libraries.txt");

        List<Path> jars = new ArrayList<>();
        for (String jar : Files.readString(Path.of("/tmp/libraries.txt")).trim().split(":")) {
            jars.add(Path.of(jar));
        }
        jars.addAll(find("(?!junit|.*-wrapper).*\\.jar"));

        List<String> copies = new ArrayList<>();
        for (Path jar : jars) {
            copies.add(Files.copy(jar, HOME.resolve(copies.size() + "-" + jar.getFileName())).toString());
        }
        return String.join(":", copies);
    }

    /** Finds files by name, outside of build results. A built jar could hold the solution. */
    private static List<Path> find(String name) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("."))) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .filter(file -> !file.toString().matches(".*/(target|build|out|dist|\\.[^/]+)/.*"))
                    .sorted()
                    .collect(Collectors.toList());
        }
    }

    /** Reads a version such as 1.8 or 21.0.2. Returns 0 if there is none. */
    private static int javaVersion(String text) {
        Matcher number = Pattern.compile("(?:1\\.)?(\\d{1,3})").matcher(text);
        return number.find() ? Integer.parseInt(number.group(1)) : 0;
    }

    private static int rank(String version) {
        Matcher numbers = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})").matcher(version);
        return numbers.lookingAt() ? Integer.parseInt(numbers.group(1)) * 1000 + Integer.parseInt(numbers.group(2)) : 0;
    }

    private static String dependency(String group, String artifact, String details) {
        return tag("dependency", tag("groupId", group) + tag("artifactId", artifact) + details);
    }

    private static String tag(String name, String content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }

    private static void maven(Path pom, String goal, String option) throws Exception {
        run("mvn", "-B", "-q", "-f", pom.toString(), "org.apache.maven.plugins:" + goal, option);
    }

    private static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() == 0) {
            return;
        }

        if (output.contains("Non-resolvable parent POM") && output.contains("Could not find artifact")) {
            fail("pom.xml has a parent that is not among the tests' files. Use the folder of the topmost pom.xml "
                    + "as the tests, and delete the other assignments' src/test folders from it. Or, if the project "
                    + "needs no other module, run `mvn help:effective-pom -Doutput=pom.xml` in it, and then delete "
                    + "<parent> from pom.xml.");
        }
        fail(output.split("-> \\[Help")[0]);
    }

    private static void fail(String message) {
        System.out.println(message);
        System.exit(1);
    }
}
