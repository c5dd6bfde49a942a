package io.silkkv.ops;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import io.silkkv.engine.api.Quantities;
import io.silkkv.engine.tools.NativeLibraries;
import io.silkkv.engine.tools.NativeLibraryException;
import java.util.Arrays;
import java.util.Timer;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The shape of the code base: who may know whom, and what must not creep in. */
@AnalyzeClasses(
    packages = "io.silkkv",
    importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.NoTestJars.class})
class ArchitectureTest {

  private static final String ENGINE = "io.silkkv.engine..";
  private static final String RAFT_SM = "io.silkkv.raftsm..";
  private static final String ROUTER = "io.silkkv.router..";
  private static final String WIRE = "io.silkkv.v1..";
  private static final String NODE = "io.silkkv.node..";
  private static final String REQUEST_PATH = "io.silkkv.node.serve.rpc";
  private static final String CLIENT = "io.silkkv.client..";
  private static final String RESP = "io.silkkv.resp..";
  private static final String TEST_CLUSTER = "io.silkkv.testkit..";
  private static final String OPS = "io.silkkv.ops..";
  private static final String ENGINE_BENCH = "io.silkkv.ops.bench.engine..";
  private static final String ENGINE_COMMANDS = "io.silkkv.ops.engine..";
  private static final String INGEST = "io.silkkv.ops.ingest..";
  private static final String RESTORE = "io.silkkv.ops.restore..";

  /** Generated code follows its generator's rules. */
  private static final DescribedPredicate<JavaClass> HAND_WRITTEN =
      DescribedPredicate.not(resideInAPackage(WIRE)).as("hand-written classes");

  @ArchTest static final ArchRule engineKnowsNoOtherModule = mayKnowOnly(ENGINE);

  @ArchTest static final ArchRule routerKnowsNoOtherModule = mayKnowOnly(ROUTER, WIRE);

  @ArchTest static final ArchRule wireContractKnowsNoOtherModule = mayKnowOnly(WIRE);

  @ArchTest
  static final ArchRule raftSmKnowsEngineAndRouter = mayKnowOnly(RAFT_SM, ENGINE, ROUTER, WIRE);

  @ArchTest static final ArchRule clientKnowsRouter = mayKnowOnly(CLIENT, ROUTER, WIRE);

  @ArchTest static final ArchRule gatewayKnowsClientAndRouter = mayKnowOnly(RESP, CLIENT, ROUTER);

  @ArchTest
  static final ArchRule nodeKnowsRaftSmEngineAndRouter =
      mayKnowOnly(NODE, RAFT_SM, ENGINE, ROUTER, WIRE);

  @ArchTest
  static final ArchRule opsKnowsNodeClientAndRouterAndItsBenchmarksTheEngine =
      mayKnowOnly(OPS, NODE, RESP, CLIENT, ROUTER, WIRE, ENGINE, TEST_CLUSTER);

  /** The SDK, which applications have in place of the client, hides the router. */
  @ArchTest static final ArchRule testClusterKnowsClient = mayKnowOnly(TEST_CLUSTER, CLIENT);

  @ArchTest
  static final ArchRule onlyEngineBenchmarksAndToolsReachPastTheNode =
      noClasses()
          .that()
          .resideInAPackage(OPS)
          .and()
          .resideOutsideOfPackages(ENGINE_BENCH, ENGINE_COMMANDS, INGEST, RESTORE, "..chaos.backup")
          .should()
          .dependOnClassesThat(
              // These three know nothing of an engine's data.
              resideInAPackage(ENGINE)
                  .and(DescribedPredicate.not(equivalentTo(Quantities.class)))
                  .and(DescribedPredicate.not(equivalentTo(NativeLibraries.class)))
                  .and(DescribedPredicate.not(equivalentTo(NativeLibraryException.class))))
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule chaosAndBenchmarksDoNotKnowEachOther =
      slices().matching("io.silkkv.ops.(bench|chaos)..").should().notDependOnEachOther();

  @ArchTest
  static final ArchRule packagesAreFreeOfCycles =
      slices().matching("io.silkkv.(**)").should().beFreeOfCycles().allowEmptyShould(true);

  /** The roots of these modules only wire their packages together. */
  @ArchTest
  static final ArchRule noPackageUsesTheRootOfItsModule =
      CompositeArchRule.of(keepsOffItsRoot("io.silkkv.engine"))
          .and(keepsOffItsRoot("io.silkkv.raftsm"));

  @ArchTest
  static final ArchRule engineIsFreeOfConsensusAndNetwork =
      noClasses()
          .that()
          .resideInAPackage(ENGINE)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.apache.ratis..", "io.grpc..", "com.google.protobuf..")
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule onlyOnePackageOfANodeImportsNetty =
      noClasses()
          .that()
          .resideInAPackage(NODE)
          .and()
          .resideOutsideOfPackage("io.silkkv.node.net.transport")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.grpc.netty..", "io.netty..");

  @ArchTest
  static final ArchRule onlyOnePackageTreeImportsRatis =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.silkkv.raftsm.ratis..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.ratis..")
          .allowEmptyShould(true);

  /**
   * The file system seam is open to raft-sm and node, whose own files want the same fakes, and to
   * the benchmark of the engine, which gives it files and reads their counters. Ingest writes
   * tables through it.
   */
  @ArchTest
  static final ArchRule engineInternalsStayInside =
      noClasses()
          .that()
          .resideOutsideOfPackage(ENGINE)
          .should()
          .dependOnClassesThat(
              resideInAPackage(ENGINE)
                  .and(
                      DescribedPredicate.not(
                          resideInAnyPackage(
                              "io.silkkv.engine",
                              "io.silkkv.engine.api",
                              "io.silkkv.engine.ingest",
                              "io.silkkv.engine.options",
                              "io.silkkv.engine.rebuild",
                              "io.silkkv.engine.setting",
                              "io.silkkv.engine.tools",
                              "io.silkkv.engine.volume",
                              "io.silkkv.engine.io"))))
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule fileSystemSeamIsForWritersOfEngineFiles =
      noClasses()
          .that()
          .resideOutsideOfPackages(ENGINE, RAFT_SM, NODE, ENGINE_BENCH, INGEST)
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.silkkv.engine.io")
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule onlyOneClassCreatesTheThreadsOfANode =
      noClasses()
          .that()
          .resideInAnyPackage(NODE, RAFT_SM)
          .and()
          .haveNameNotMatching("io\\.silkkv\\.raftsm\\.runtime\\.Threads(\\$\\d+)?")
          .should()
          .callConstructorWhere(
              target(owner(assignableTo(Thread.class).or(assignableTo(ExecutorService.class)))))
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(Executors.class, Timer.class);

  /** A joining node has no shard map yet, by which the others are reached. */
  @ArchTest
  static final ArchRule onlyOnePackageOfANodePollsPeers =
      noClasses()
          .that()
          .resideInAPackage(NODE)
          .and()
          .resideOutsideOfPackage("io.silkkv.node.cluster.peer")
          .and()
          .doNotHaveSimpleName("SeedDiscovery")
          .and()
          // It is a test's admin, and no part of a node.
          .doNotHaveSimpleName("GuestAdmin")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(".*\\$(Admin|Placement|Console)\\w*Stub");

  @ArchTest
  static final ArchRule theRequestPathKnowsNeitherMembershipNorPlacement =
      noClasses()
          .that()
          .resideInAPackage(REQUEST_PATH + "..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.silkkv.node.cluster.member", "io.silkkv.node.cluster.placement");

  @ArchTest
  static final ArchRule eachLayerOfANodeUsesOnlyThoseBelowIt =
      layers(
          "io.silkkv.node",
          "",
          "boot..",
          "observe..",
          "serve..",
          "cluster..",
          "net..",
          "platform..");

  @ArchTest
  static final ArchRule eachPackageOfTheRequestPathUsesOnlyThoseBelowIt =
      layers(REQUEST_PATH, "", "commit", "read write", "view", "wait", "route count", "call");

  /** The two exceptions are for calls that have met a lock. */
  @ArchTest
  static final ArchRule plainReadsAndWritesKnowNoTransactions =
      noClasses()
          .that()
          .resideInAPackage(REQUEST_PATH + ".*")
          .and()
          .resideOutsideOfPackage(REQUEST_PATH + ".commit")
          .and()
          .haveNameNotMatching(".*\\.(LockWaits|ReadLocks)")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.silkkv.node.serve.transaction");

  private static final String CORE = "io\\.silkkv\\.node\\.(NodeCore|\\w+Wiring)";

  @ArchTest
  static final ArchRule onlyNodeCoreKnowsItsStages =
      classes()
          .that()
          .resideInAPackage("io.silkkv.node")
          .and()
          .haveSimpleNameEndingWith("Wiring")
          .should()
          .onlyHaveDependentClassesThat()
          .haveNameMatching(CORE);

  /** What is wired beside it would escape the simulation. */
  @ArchTest
  static final ArchRule onlyNodeCoreWiresServices =
      noClasses()
          .that()
          .resideInAnyPackage("io.silkkv.node", "io.silkkv.node.boot")
          .and()
          .haveNameNotMatching(CORE)
          .should()
          .dependOnClassesThat()
          .areAssignableTo("io.grpc.BindableService");

  @ArchTest
  static final ArchRule namesSayWhatAClassIs =
      noClasses()
          .that(HAND_WRITTEN)
          .should()
          .haveNameMatching(".*(Impl|Util|Utils|Helper|Manager)")
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule publicFieldsAreFinal =
      fields()
          .that()
          .arePublic()
          .and()
          .areDeclaredInClassesThat(HAND_WRITTEN)
          .should()
          .beFinal()
          .allowEmptyShould(true);

  /** The tests of other modules come as jars once those are packaged. */
  static final class NoTestJars implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("-tests.jar");
    }
  }

  /**
   * Each package under a root may use only itself and those of later layers.
   *
   * @param layers the names in each, separated by spaces; the empty name is the root itself, and
   *     one that ends in {@code ..} includes its subpackages
   */
  private static ArchRule layers(String root, String... layers) {
    ArchRule rule =
        classes()
            .that()
            .resideInAPackage(root + "..")
            .should()
            .resideInAnyPackage(packages(root, layers, 0));
    CompositeArchRule all = CompositeArchRule.of(rule);
    for (int i = 0; i < layers.length; i++) {
      for (String own : packages(root, new String[] {layers[i]}, 0)) {
        all =
            all.and(
                classes()
                    .that()
                    .resideInAPackage(own)
                    .should()
                    .onlyDependOnClassesThat(
                        DescribedPredicate.not(resideInAPackage(root + ".."))
                            .or(resideInAPackage(own))
                            .or(resideInAnyPackage(packages(root, layers, i + 1)))));
      }
    }
    return all;
  }

  private static String[] packages(String root, String[] layers, int from) {
    return Arrays.stream(layers, from, layers.length)
        .flatMap(layer -> Arrays.stream(layer.split(" ")))
        .map(name -> name.isEmpty() ? root : root + "." + name)
        .toArray(String[]::new);
  }

  private static ArchRule keepsOffItsRoot(String root) {
    return noClasses()
        .that()
        .resideInAPackage(root + ".*..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(root);
  }

  /** Classes of the module may depend on the module, on the given ones and on what is not ours. */
  private static ArchRule mayKnowOnly(String module, String... others) {
    return classes()
        .that()
        .resideInAPackage(module)
        .should()
        .onlyDependOnClassesThat(
            DescribedPredicate.not(resideInAPackage("io.silkkv.."))
                .or(resideInAPackage(module))
                .or(resideInAnyPackage(others)))
        .allowEmptyShould(true);
  }
}
