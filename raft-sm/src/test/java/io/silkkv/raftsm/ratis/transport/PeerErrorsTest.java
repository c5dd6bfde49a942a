package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PeerErrorsTest {
  static List<Exception> errors() {
    var suppressing = new IllegalStateException("first", new CompletionException(new Error("x")));
    suppressing.addSuppressed(new AlreadyClosedException("second"));
    return List.of(
        new ServerNotReadyException("starting"),
        new GroupMismatchException("no such group"),
        new StateMachineException("failed", false),
        new RaftLogIOException("cannot append", new NoSuchFileException("log_1-2")),
        suppressing);
  }

  private static Throwable received(StatusRuntimeException sent) {
    ForeignError.MADE.set(0);
    PeerErrors.filter(sent.getTrailers());
    return GrpcUtil.unwrapThrowable(sent);
  }

  @ParameterizedTest
  @MethodSource("errors")
  void errorsOfRatisAndTheJdkArriveWhole(Exception error) {
    Throwable received = received(GrpcUtil.wrapException(error));

    assertThat(received).hasSameClassAs(error).hasMessage(error.getMessage());
    assertThat(received.getStackTrace()).isEqualTo(error.getStackTrace());
    assertThat(received.getSuppressed()).hasSameSizeAs(error.getSuppressed());
    assertThat(String.valueOf(received.getCause())).isEqualTo(String.valueOf(error.getCause()));
  }

  @Test
  void anErrorWithAForeignCauseKeepsItsTypeAndMessage() {
    var sent =
        GrpcUtil.wrapException(new AlreadyClosedException("closed", new ForeignError("why")));

    assertThat(received(sent)).isInstanceOf(AlreadyClosedException.class).hasMessage("closed");
    assertThat(ForeignError.MADE).hasValue(0);
  }

  @Test
  void aForeignErrorIsNeitherDeserializedNorMadeByItsName() {
    var sent = GrpcUtil.wrapException(new ForeignError("why"), 7, true);

    assertThat(received(sent)).hasMessageContaining("why");
    assertThat(ForeignError.MADE).hasValue(0);
    assertThat(GrpcUtil.getCallId(sent)).isEqualTo(7);
  }

  @Test
  void aDamagedObjectIsDropped() {
    var sent = GrpcUtil.wrapException(new ServerNotReadyException("starting"));
    sent.getTrailers().put(GrpcUtil.EXCEPTION_OBJECT_KEY, new byte[] {1, 2, 3});

    assertThat(received(sent)).isInstanceOf(ServerNotReadyException.class);
    assertThat(sent.getSuppressed()).as("failures of Ratis to read it").isEmpty();
  }
}
