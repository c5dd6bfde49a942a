package io.silkkv.router.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;

/** Reads the common name and the alternative names of a certificate. */
final class CertificateNames {
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;
  private static final int SHOWN_CHARS = 200;

  private CertificateNames() {}

  /** The most specific CN; empty when there is none. */
  static String commonName(X509Certificate certificate) {
    try {
      return new LdapName(certificate.getSubjectX500Principal().getName())
          .getRdns().stream()
              .filter(part -> part.getType().equals("CN") && part.getValue() instanceof String)
              .map(part -> (String) part.getValue())
              .reduce("", (general, specific) -> specific);
    } catch (InvalidNameException e) {
      return "";
    }
  }

  static String describe(X509Certificate certificate) {
    return "certificate " + quote(certificate.getSubjectX500Principal());
  }

  /** An unauthenticated peer chooses the name, and it goes into logs. */
  static String quote(X500Principal name) {
    String text = name.getName().replaceAll("\\p{Cc}", "?");
    return "'" + text.substring(0, Math.min(text.length(), SHOWN_CHARS)) + "'";
  }

  /**
   * Whether a subject alternative name matches a host. It finds a node's own mistake early; peers
   * are checked by the JDK, which offers that only within a handshake.
   */
  static boolean covers(X509Certificate certificate, String host) throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names != null
        && names.stream()
            .anyMatch(name -> matches((Integer) name.get(0), name.get(1).toString(), host));
  }

  private static boolean matches(int type, String name, String host) {
    if (!host.contains(":") && !host.matches("[0-9.]+")) {
      String relative = host.replaceFirst("\\.$", "");
      return type == DNS_NAME
          && (name.equalsIgnoreCase(relative)
              || name.equalsIgnoreCase(relative.replaceFirst("^[^.]+", "*")));
    }
    try {
      // Literals: nothing is looked up.
      return type == IP_ADDRESS
          && Arrays.equals(InetAddress.getAllByName(name), InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
