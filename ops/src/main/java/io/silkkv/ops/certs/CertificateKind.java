package io.silkkv.ops.certs;

/** Who a certificate is for. Each has its own CA, so that nobody else can pass for a node. */
public enum CertificateKind {
  NODE("node", "ca"),
  CLIENT("client", "client-ca"),
  GATEWAY("gateway", "gateway-ca");

  private final String word;
  private final String caName;

  CertificateKind(String word, String caName) {
    this.word = word;
    this.caName = caName;
  }

  String word() {
    return word;
  }

  String caName() {
    return caName;
  }
}
