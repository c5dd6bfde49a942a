package io.silkkv.router.tls;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's own certificate and its trusted CAs, as loaded and checked together. */
record NodeCertificates(TlsIdentity own, TrustedCas nodes, @Nullable TrustedCas clients) {
  /** Refuses what other nodes would refuse, so that a bad rotation cannot cut a node off. */
  static NodeCertificates load(NodeTls.Files files, List<String> hosts) {
    TrustedCas nodes = TrustedCas.load(files.ca(), "tls.ca");
    Path clientCa = files.clientCa();
    NodeCertificates loaded =
        new NodeCertificates(
            TlsIdentity.load(files.cert(), files.key()),
            nodes,
            clientCa == null ? null : loadClients(clientCa, nodes));
    try {
      loaded.checkOwn(hosts);
    } catch (CertificateException e) {
      throw new CredentialFileException(files.cert(), String.valueOf(e.getMessage()));
    }
    return loaded;
  }

  private static TrustedCas loadClients(Path file, TrustedCas nodes) {
    TrustedCas clients = TrustedCas.load(file, "tls.client-ca");
    if (clients.anchors().stream().anyMatch(nodes::vouchesFor)
        || nodes.anchors().stream().anyMatch(clients::vouchesFor)) {
      throw new CredentialFileException(
          file,
          "tls.client-ca and tls.ca share a CA, or one signed the other, so a client could pass"
              + " for a node; give clients a CA of their own");
    }
    return clients;
  }

  private void checkOwn(List<String> hosts) throws CertificateException {
    checkNode(
        own.chain(),
        (jdk, chain) -> {
          jdk.checkServerTrusted(chain, TrustedCas.ANY_EXCHANGE);
          jdk.checkClientTrusted(chain, TrustedCas.ANY_EXCHANGE);
        });
    for (String host : hosts) {
      String unusable = ClientTls.unusable(host);
      if (unusable != null) {
        throw new CertificateException(unusable);
      }
      if (!CertificateNames.covers(own.leaf(), host)) {
        throw TrustedCas.refusal(
            own.leaf(),
            "does not name this node; add " + host + " to its subject alternative names");
      }
    }
  }

  /** Whether it has every CA of an earlier state. */
  boolean keepsCasOf(NodeCertificates earlier) {
    return nodes.anchors().containsAll(earlier.nodes.anchors())
        && clientAnchors().containsAll(earlier.clientAnchors());
  }

  private List<X509Certificate> clientAnchors() {
    return clients == null ? List.of() : clients.anchors();
  }

  void checkNode(List<X509Certificate> chain, TrustedCas.Validation validation)
      throws CertificateException {
    if (isClient(chain)) {
      throw TrustedCas.refusal(chain.get(0), "is a client's; a node needs one from tls.ca");
    }
    nodes.check(chain, validation);
  }

  /** Asked first: intermediates that are in no file may link the two CAs. */
  private boolean isClient(List<X509Certificate> chain) {
    return clients != null && clients.occursIn(chain);
  }

  Peer identify(List<X509Certificate> chain) {
    try {
      if (clients != null && (isClient(chain) || !nodes.occursIn(chain))) {
        clients.checkCaller(chain);
        return Peer.Client.of(chain.get(0));
      }
      nodes.checkCaller(chain);
      return new Peer.Node(CertificateNames.commonName(chain.get(0)));
    } catch (CertificateException e) {
      return new Peer.Refused(
          e.getMessage() + (clients == null ? " (tls.client-ca is not set)" : ""));
    }
  }
}
