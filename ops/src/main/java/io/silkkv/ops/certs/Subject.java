package io.silkkv.ops.certs;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;

/**
 * What a certificate says of its holder.
 *
 * @param name the common name: a node's id or a user's name
 * @param hosts the subject alternative names: DNS names and IP addresses
 */
public record Subject(CertificateKind holder, String name, List<String> hosts) {
  /** Becomes part of a file name. X.509 allows 64 characters. */
  private static final Pattern NAME = Pattern.compile("\\p{Alnum}[\\w.@-]{0,63}");

  private static final String LABEL = "\\p{Alnum}([\\p{Alnum}-]{0,61}\\p{Alnum})?";
  private static final Pattern DNS_NAME =
      Pattern.compile("(?=.{1,253}$)(\\*\\.)?(" + LABEL + "\\.)*(?!\\d+$)" + LABEL);

  /** A node that is reached under these hosts, and over loopback. */
  public static Subject node(String id, List<String> hosts) {
    return server(CertificateKind.NODE, id, hosts);
  }

  /** A gateway for Redis clients that is reached under these hosts, and over loopback. */
  public static Subject gateway(String name, List<String> hosts) {
    return server(CertificateKind.GATEWAY, name, hosts);
  }

  private static Subject server(CertificateKind holder, String name, List<String> hosts) {
    for (String host : hosts) {
      if (!IPAddress.isValid(host) && !DNS_NAME.matcher(host).matches()) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "'"
                + host
                + "' is not a host; give a DNS name or an IP address, without port or brackets");
      }
    }
    return new Subject(
        holder,
        checked(name),
        Stream.concat(hosts.stream(), Stream.of("localhost", "127.0.0.1")).distinct().toList());
  }

  public static Subject client(String user) {
    return new Subject(CertificateKind.CLIENT, checked(user), List.of());
  }

  private static String checked(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "'"
              + name
              + "' is not a name; use 1 to 64 letters, digits and _ . @ -, and begin with a letter or digit");
    }
    return name;
  }

  static Subject of(CertificateKind holder, X509Certificate certificate)
      throws CertificateParsingException {
    RDN[] names =
        X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded())
            .getRDNs(BCStyle.CN);
    Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
    return new Subject(
        holder,
        names.length > 0 && names[0].getFirst().getValue() instanceof ASN1String name
            ? name.getString()
            : "",
        Stream.ofNullable(alternatives)
            .flatMap(Collection::stream)
            .filter(entry ->
                entry.get(0).equals(GeneralName.dNSName)
                    || entry.get(0).equals(GeneralName.iPAddress))
            .map(entry -> String.valueOf(entry.get(1)))
            .toList());
  }
}
