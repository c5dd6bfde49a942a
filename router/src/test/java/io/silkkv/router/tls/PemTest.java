package io.silkkv.router.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.List;
import java.util.Random;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PemTest {
  @TempDir private Path dir;

  private Path file(String text) throws IOException {
    return Files.writeString(dir.resolve("some.pem"), text);
  }

  private static byte[] sec1(ECPrivateKey key) throws IOException {
    var curve =
        PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKeyAlgorithm().getParameters();
    return new org.bouncycastle.asn1.sec.ECPrivateKey(
            key.getParams().getOrder().bitLength(), key.getS(), curve)
        .getEncoded();
  }

  @Test
  void readsTheTraditionalFormsOfKeys() throws IOException {
    PrivateKey rsa = TestAuthority.keys("RSA", 1024).getPrivate();
    byte[] pkcs1 = PrivateKeyInfo.getInstance(rsa.getEncoded()).getPrivateKey().getOctets();
    assertThat(Pem.privateKey(file(TestAuthority.pem("RSA PRIVATE KEY", pkcs1)))).isEqualTo(rsa);
    for (int bits : List.of(256, 384)) {
      ECPrivateKey ec = (ECPrivateKey) TestAuthority.keys("EC", bits).getPrivate();
      Path file =
          file(
              TestAuthority.pem("EC PARAMETERS", new byte[8])
                  + TestAuthority.pem("EC PRIVATE KEY", sec1(ec)));
      assertThat(((ECPrivateKey) Pem.privateKey(file)).getS()).isEqualTo(ec.getS());
    }
  }

  @Test
  void oneFileMayHoldKeyChainAndTextWithAnyLineEnds() throws IOException {
    var issued = TestAuthority.create(dir, "root").intermediate("middle").issue("leaf");
    String text =
        "Bag Attributes\n"
            + Files.readString(issued.key())
            + "subject=Zoë\n"
            + Files.readString(issued.cert());
    Path both = file(text.replace("\n", "\r\n").strip());
    assertThat(TlsIdentity.load(both, both).chain())
        .map(CertificateNames::commonName)
        .containsExactly("leaf", "middle");
  }

  @Test
  void saysWhatIsWrongWithAFile() throws IOException {
    String ca = Files.readString(TestAuthority.create(dir, "ca").file());
    assertThatThrownBy(() -> Pem.certificates(dir.resolve("x")))
        .hasMessageEndingWith("x: no such file");
    assertThatThrownBy(() -> Pem.certificates(dir)).hasMessageContaining("not a regular file");
    assertThatThrownBy(() -> Pem.certificates(file(""))).hasMessageContaining("BEGIN CERTIFICATE");
    assertThatThrownBy(() -> Pem.certificates(file(ca + ca.substring(0, 99))))
        .hasMessageContaining("truncated");
    assertThatThrownBy(() -> Pem.certificates(file(ca + ca.replace("\nM", "\n?"))))
        .hasMessageContaining("certificate 2 is damaged");
    assertThatThrownBy(() -> Pem.privateKey(file(ca))).hasMessageContaining("BEGIN PRIVATE KEY");
    assertThatThrownBy(
            () -> Pem.privateKey(file(TestAuthority.pem("ENCRYPTED PRIVATE KEY", new byte[9]))))
        .hasMessageContaining("openssl pkey");
    assertThatThrownBy(() -> BearerToken.inFile(file("two secrets")))
        .hasMessageContaining("one word")
        .hasMessageNotContaining("secrets");
  }

  @Test
  void aTokenFileMayHaveAByteOrderMark() throws IOException {
    assertThat(BearerToken.inFile(file("\uFEFFabc\r\n")).authorization()).isEqualTo("Bearer abc");
  }

  @Test
  void aDamagedKeyGivesATypedError() throws IOException {
    Random random = new Random(1);
    for (int length = 0; length < 200; length++) {
      byte[] noise = new byte[length];
      random.nextBytes(noise);
      Path file = file(TestAuthority.pem("EC PRIVATE KEY", noise));
      assertThatThrownBy(() -> Pem.privateKey(file)).isInstanceOf(CredentialFileException.class);
    }
  }
}
