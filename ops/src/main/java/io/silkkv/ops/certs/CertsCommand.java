package io.silkkv.ops.certs;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Table;
import io.silkkv.ops.base.Units;
import io.silkkv.ops.certs.CertificateDirectory.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** {@code silkkv certs}: a small CA for those who have none. */
@Command(
    name = "certs",
    description = "Makes CAs, and certificates for nodes, clients and gateways.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "For example:",
      "  silkkv certs init",
      "  silkkv certs node n1 kv1.example.org 10.0.0.1",
      "  silkkv certs client alice"
    })
public final class CertsCommand {
  private static final String FORCE = "Replace the certificate and its key.";

  private final Console console;
  private final Clock clock;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      scope = ScopeType.INHERIT,
      description = "Directory of the CAs and certificates (default: ./certs).")
  private Path dir = Path.of("certs");

  /** How long a new certificate is valid. */
  static final class Validity {
    private static final int DAYS_MAX = 36_500;

    @Option(
        names = "--days",
        paramLabel = "N",
        converter = Units.Days.class,
        description =
            "Days of validity (default: "
                + CertificateDirectory.CA_DAYS
                + " for a CA, else "
                + CertificateDirectory.LEAF_DAYS
                + ").")
    private @Nullable Integer days;

    Duration or(int defaultDays) {
      if (days != null && (days < 1 || days > DAYS_MAX)) {
        throw new OpsException(
            ExitCode.BAD_INPUT, "--days is " + days + ", but must be 1 to " + DAYS_MAX);
      }
      return Duration.ofDays(days == null ? defaultDays : days);
    }
  }

  public CertsCommand(Console console, Clock clock) {
    this.console = console;
    this.clock = clock;
  }

  @Command(
      name = "init",
      description =
          "Makes a CA for nodes, one for clients, and a certificate for the user root. Keeps what exists.",
      mixinStandardHelpOptions = true)
  void init(@Mixin Validity validity) {
    report(
        directory().init(validity.or(CertificateDirectory.CA_DAYS)),
        "Next, for each node: silkkv certs node ID HOST... No node needs the keys of the CAs.");
  }

  @Command(
      name = "node",
      description = "Makes a node's key and certificate.",
      mixinStandardHelpOptions = true)
  void node(
      @Mixin Validity validity,
      @Option(names = "--force", description = FORCE) boolean force,
      @Parameters(index = "0", paramLabel = "ID", description = "The node's id.") String id,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              split = ",",
              hideParamSyntax = true,
              paramLabel = "HOST...",
              description =
                  "DNS names and IP addresses by which nodes and clients reach it. localhost and 127.0.0.1 are added.")
          List<String> hosts) {
    report(
        issue(Subject.node(id, hosts), validity, force),
        "These are the node's tls.cert and tls.key. It also needs tls.ca and tls.client-ca.");
  }

  @Command(
      name = "client",
      description = "Makes a user's key and certificate.",
      mixinStandardHelpOptions = true)
  void client(
      @Mixin Validity validity,
      @Option(names = "--force", description = FORCE) boolean force,
      @Parameters(paramLabel = "USER", description = "The user's name.") String user) {
    report(
        issue(Subject.client(user), validity, force),
        "These are the user's --cert and --key. Permissions come from 'silkkv user'.");
  }

  @Command(
      name = "gateway",
      description =
          "Makes a Redis gateway's key and certificate, which give no permissions in the cluster.",
      mixinStandardHelpOptions = true)
  void gateway(
      @Mixin Validity validity,
      @Option(names = "--force", description = FORCE) boolean force,
      @Parameters(index = "0", paramLabel = "ID", description = "A name for the gateway.")
          String id,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              split = ",",
              hideParamSyntax = true,
              paramLabel = "HOST...",
              description =
                  "DNS names and IP addresses by which Redis clients reach it. localhost and 127.0.0.1 are added.")
          List<String> hosts) {
    report(
        issue(Subject.gateway(id, hosts), validity, force),
        "These are the gateway's --tls-cert and --tls-key. Its clients trust "
            + directory().ca(CertificateKind.GATEWAY)
            + ".");
  }

  @Command(
      name = "kubernetes",
      description =
          "In a pod: makes the Secrets silkkv-node and silkkv-root, and those of their CAs. Keeps what exists. They last as long as the CAs, unless --days is given.",
      mixinStandardHelpOptions = true)
  void kubernetes(
      @Mixin Validity validity,
      @Option(
              names = "--gateway",
              description = "Also make silkkv-gateway, for the Redis gateway, and its CA.")
          boolean gateway)
      throws InterruptedException {
    Duration days = validity.or(CertificateDirectory.CA_DAYS);
    try {
      NamespaceSecrets secrets = NamespaceSecrets.ofThisPod(console.environment());
      Path scratch = Files.createTempDirectory(console.temporaryDirectory(), "silkkv-certs");
      try {
        PodCertificates.provide(secrets, scratch, clock, days, gateway)
            .forEach(name -> console.out().println("created the Secret " + name));
      } finally {
        MoreFiles.deleteRecursively(scratch, RecursiveDeleteOption.ALLOW_INSECURE);
      }
    } catch (IOException e) {
      throw new OpsException(ExitCode.UNAVAILABLE, "cannot make the Secrets: " + e, e);
    }
  }

  private List<Path> issue(Subject subject, Validity validity, boolean force) {
    Path file = directory().certificate(subject);
    if (!force && Files.exists(file)) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          file + " exists; 'silkkv certs renew' extends it, and --force replaces it");
    }
    return directory().issue(subject, validity.or(CertificateDirectory.LEAF_DAYS));
  }

  @Command(
      name = "renew",
      description =
          "Issues all certificates of nodes, clients and gateways again, for the same keys.",
      mixinStandardHelpOptions = true)
  void renew(@Mixin Validity validity) {
    report(
        directory().renew(validity.or(CertificateDirectory.LEAF_DAYS)),
        "Copy each to its node or client. No restart is needed.");
  }

  @Command(
      name = "rotate-ca",
      description = "Adds new CAs, which sign from now on. The old ones stay trusted.",
      mixinStandardHelpOptions = true)
  void rotateCa(@Mixin Validity validity) {
    report(
        directory().rotateCa(validity.or(CertificateDirectory.CA_DAYS)),
        "Copy the .crt files to all nodes and clients. Then run 'silkkv certs renew'.");
  }

  @Command(
      name = "retire-ca",
      description = "Drops the old CAs, once all certificates are renewed.",
      mixinStandardHelpOptions = true)
  void retireCa() {
    report(directory().retireCa(), "Copy them to all nodes and clients.");
  }

  @Command(
      name = "list",
      description = "Shows the certificates; exit code 1 when one cannot be used.",
      mixinStandardHelpOptions = true)
  int list() {
    Table table = new Table("FILE", "NAME", "EXPIRES", "STATE", "HOSTS");
    boolean usable = true;
    for (CertificateDirectory.Entry entry : directory().list()) {
      usable &= entry.state() == State.VALID || entry.state() == State.EXPIRES_SOON;
      table.row(
          String.valueOf(entry.file().getFileName()),
          ByteText.printable(entry.subject().name()),
          entry.expiry(),
          entry.state().name().toLowerCase(Locale.ROOT).replace('_', '-'),
          ByteText.printable(String.join(",", entry.subject().hosts())));
    }
    console.out().print(table);
    return usable ? ExitCode.OK : ExitCode.NOT_FOUND;
  }

  private CertificateDirectory directory() {
    return new CertificateDirectory(dir, clock);
  }

  private void report(List<Path> written, String next) {
    written.forEach(file -> console.out().println("wrote " + file));
    console.err().println(written.isEmpty() ? "Nothing to do in " + dir + "." : next);
  }
}
